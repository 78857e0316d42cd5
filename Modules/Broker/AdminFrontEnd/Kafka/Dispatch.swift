// SPDX-License-Identifier: Apache-2.0

package import KafkaFrontEnd
internal import KafkaProtocol
internal import Primitives
package import Shard

extension KafkaService {
    /// Makes a service with all of Kafka's APIs the front end of `shard`.
    package static func serve(on shard: BrokerShard, shared: Shared = Shared()) {
        let trimming: Trimming = { DeleteRecordsHandler(shard: $0).trim($1, then: $2) }
        KafkaService(on: shard, shared: shared, trimming: trimming) { shard, context, reader throws(DecodeError) in
            try AdminDispatcher(shard: shard).dispatch(context, &reader)
        }
    }
}

/// Hands each administrative request to the handler of its API.
private struct AdminDispatcher {
    let shard: BrokerShard

    func dispatch(_ context: RequestContext, _ reader: inout ByteReader) throws(DecodeError) {
        switch context.api {
        case .describeGroups: try perform(context, &reader, by: DescribeGroupsHandler(shard: shard).handle)
        case .consumerGroupDescribe:
            try perform(context, &reader, by: ConsumerGroupDescribeHandler(shard: shard).handle)
        case .shareGroupDescribe: try perform(context, &reader, by: ShareGroupDescribeHandler(shard: shard).handle)
        case .listGroups: try context.pass(&reader, to: ListGroupsHandler(shard: shard).handle)
        case .describeAcls: try perform(context, &reader, by: DescribeAclsHandler(shard: shard).handle)
        case .createAcls: try perform(context, &reader, by: CreateAclsHandler(shard: shard).handle)
        case .deleteAcls: try perform(context, &reader, by: DeleteAclsHandler(shard: shard).handle)
        case .describeUserScramCredentials:
            try perform(context, &reader, by: DescribeUserScramCredentialsHandler(shard: shard).handle)
        case .alterUserScramCredentials:
            try perform(context, &reader, by: AlterUserScramCredentialsHandler(shard: shard).handle)
        case .createTopics: try perform(context, &reader, by: CreateTopicsHandler(shard: shard).handle)
        case .deleteTopics: try perform(context, &reader, by: DeleteTopicsHandler(shard: shard).handle)
        case .deleteRecords: try perform(context, &reader, by: DeleteRecordsHandler(shard: shard).handle)
        case .describeTransactions: try perform(context, &reader, by: DescribeTransactionsHandler(shard: shard).handle)
        case .listTransactions: try context.pass(&reader, to: ListTransactionsHandler(shard: shard).handle)
        case .describeConfigs: try perform(context, &reader, by: DescribeConfigsHandler(shard: shard).handle)
        case .alterConfigs: try perform(context, &reader, by: AlterConfigsHandler(shard: shard).handle)
        case .alterReplicaLogDirs: try context.pass(&reader, to: AlterReplicaLogDirsHandler(shard: shard).handle)
        case .describeLogDirs: try context.pass(&reader, to: DescribeLogDirsHandler(shard: shard).handle)
        case .createPartitions: try perform(context, &reader, by: CreatePartitionsHandler(shard: shard).handle)
        case .deleteGroups: try perform(context, &reader, by: DeleteGroupsHandler(shard: shard).handle)
        case .incrementalAlterConfigs:
            try perform(context, &reader, by: IncrementalAlterConfigsHandler(shard: shard).handle)
        case .offsetDelete: try context.pass(&reader, to: OffsetDeleteHandler(shard: shard).handle)
        case .describeCluster: try context.pass(&reader, to: DescribeClusterHandler(shard: shard).handle)
        case .writeTxnMarkers: try context.pass(&reader, to: WriteTxnMarkersHandler(shard: shard).handle)
        case .describeProducers: try context.pass(&reader, to: DescribeProducersHandler(shard: shard).handle)
        case .describeTopicPartitions:
            try perform(context, &reader, by: DescribeTopicPartitionsHandler(shard: shard).handle)
        case .listConfigResources: try context.pass(&reader, to: ListConfigResourcesHandler(shard: shard).handle)
        case .describeClientQuotas: try perform(context, &reader, by: DescribeClientQuotasHandler(shard: shard).handle)
        case .alterClientQuotas: try perform(context, &reader, by: AlterClientQuotasHandler(shard: shard).handle)
        case .electLeaders: try perform(context, &reader, by: ElectLeadersHandler(shard: shard).handle)
        case .alterPartitionReassignments:
            try perform(context, &reader, by: AlterPartitionReassignmentsHandler(shard: shard).handle)
        case .listPartitionReassignments:
            try perform(context, &reader, by: ListPartitionReassignmentsHandler(shard: shard).handle)
        case .describeQuorum: try perform(context, &reader, by: DescribeQuorumHandler(shard: shard).handle)
        case .updateFeatures: try perform(context, &reader, by: UpdateFeaturesHandler(shard: shard).handle)
        case .unregisterBroker: try perform(context, &reader, by: UnregisterBrokerHandler(shard: shard).handle)
        case .addRaftVoter: try perform(context, &reader, by: AddRaftVoterHandler(shard: shard).handle)
        case .removeRaftVoter: try perform(context, &reader, by: RemoveRaftVoterHandler(shard: shard).handle)
        case .describeShareGroupOffsets:
            try perform(context, &reader, by: DescribeShareGroupOffsetsHandler(shard: shard).handle)
        case .alterShareGroupOffsets:
            try perform(context, &reader, by: AlterShareGroupOffsetsHandler(shard: shard).handle)
        case .deleteShareGroupOffsets:
            try context.pass(&reader, to: DeleteShareGroupOffsetsHandler(shard: shard).handle)
        case .produce, .fetch, .listOffsets, .metadata, .offsetCommit, .offsetFetch, .findCoordinator, .joinGroup,
            .heartbeat, .leaveGroup, .syncGroup, .saslHandshake, .saslAuthenticate, .apiVersions, .initProducerId,
            .addPartitionsToTxn, .addOffsetsToTxn, .endTxn, .offsetForLeaderEpoch, .txnOffsetCommit,
            .consumerGroupHeartbeat, .shareGroupHeartbeat, .getTelemetrySubscriptions, .pushTelemetry, .shareFetch,
            .shareAcknowledge:
            preconditionFailure("\(context.api) is not an administrative API")
        }
    }

    /// Calls the handler with what is left of the request after the ACLs and the limits of its operation.
    private func perform<Request: OperationRequest>(
        _ context: RequestContext, _ reader: inout ByteReader, by handle: (Request, RequestContext) -> Void
    ) throws(DecodeError) {
        try context.pass(&reader) { (request: Request, context) in
            guard let refusal = request.adminOperation.refusal else { return handle(request, context) }
            context.respond(request.refusal(refusal.kafkaCode, version: context.version))
        }
    }
}
