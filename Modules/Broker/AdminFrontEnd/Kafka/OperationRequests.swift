// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import ClusterControl
internal import ClusterSecurity
package import KafkaAdminProtocol
package import KafkaFrontEnd
package import KafkaProtocol
package import Metadata
internal import Primitives

/// A Kafka request that stands for an operation which the RPC port offers too. Its table says `by operation`.
package protocol OperationRequest: GuardedRequest {
    var adminOperation: AdminOperation { get }
}

/// A request whose items are refused one by one.
package protocol ItemizedRequest: OperationRequest {
    associatedtype Item
    static var items: WritableKeyPath<Self, [Item]> { get }
}

extension OperationRequest {
    package mutating func pass(_ gate: RequestGate, version: Int16) -> Passage<Response> {
        gate.refusal(of: adminOperation.allNeeds).map { .refused($0) } ?? .granted
    }
}

extension OperationRequest where Self: AuditedRequest {
    package func auditedParts(in image: MetadataImage) -> [AuditedPart] { adminOperation.auditedParts }
}

extension ItemizedRequest {
    package mutating func pass(_ gate: RequestGate, version: Int16) -> Passage<Response> {
        let operation = adminOperation
        if let code = gate.refusal(of: operation.needs) { return .refused(code) }
        var needs = operation.itemNeeds[...]
        return keep(Self.items, version) { _ in gate.refusal(of: needs.removeFirst()) }
    }
}

extension RequestGate {
    fileprivate func refusal(of needs: [AccessNeed]) -> ErrorCode? {
        for need in needs where !need.alternatives.contains(where: { allows($0, need.kind, need.name) }) {
            if need.isOpenToGuests, isGuest { continue }
            if let code = refusal(need.operation, need.kind, need.name, orCluster: need.clusterAlternative) {
                return code
            }
        }
        return nil
    }
}

// MARK: Topics and partitions

extension CreateTopicsRequest: ItemizedRequest, AuditedRequest {
    package static var items: WritableKeyPath<Self, [CreatableTopic]> { \.topics }
    package var adminOperation: AdminOperation { .createTopics(newTopics) }
}

extension CreatePartitionsRequest: ItemizedRequest, AuditedRequest {
    package static var items: WritableKeyPath<Self, [CreatePartitionsTopic]> { \.topics }
    package var adminOperation: AdminOperation {
        .alterTopics(topics.map { .init(name: $0.name, changes: [], totalCount: $0.count) })
    }
}

extension DeleteTopicsRequest: OperationRequest, AuditedRequest {
    package var adminOperation: AdminOperation { .deleteTopics(references) }

    package func auditedParts(in image: MetadataImage) -> [AuditedPart] {
        AdminOperation.deleteTopics(references, in: image).auditedParts
    }

    /// The gate finds the name of an id itself, so that it can hide whether the topic exists. As in Kafka, `All` on the
    /// cluster is enough here. On the RPC port it is not, so a deny rule on the topic protects it from the tool.
    package mutating func pass(_ gate: RequestGate, version: Int16) -> Passage<Response> {
        var codes = zip(references, adminOperation.allNeeds).map { topic, need in
            gate.refusal(need.operation, existing: topic, orCluster: .delete)
        }[...]
        guard version >= 6 else { return keep(\.topicNames, version) { _ in codes.removeFirst() } }
        return keep(\.topics, version) { _ in codes.removeFirst() }
    }
}

extension DeleteRecordsRequest: ItemizedRequest, AuditedRequest {
    package static var items: WritableKeyPath<Self, [DeleteRecordsTopic]> { \.topics }
    package var adminOperation: AdminOperation {
        .deleteRecords(topics.map { ($0.name, $0.partitions.map { ($0.partitionIndex, $0.offset) }) })
    }
}

extension AlterPartitionReassignmentsRequest: OperationRequest, AuditedRequest {
    package var adminOperation: AdminOperation {
        .movePartitions(topics.map { ($0.name, $0.partitions.map { ($0.partitionIndex, $0.replicas) }) })
    }
}

extension ElectLeadersRequest: OperationRequest, AuditedRequest {
    package var adminOperation: AdminOperation {
        .electLeaders(electionType == 0 ? "preferred" : "unclean", of: topicPartitions?.map(\.topic))
    }
}

extension DescribeTopicPartitionsRequest: ItemizedRequest {
    package static var items: WritableKeyPath<Self, [TopicRequest]> { \.topics }
    package var adminOperation: AdminOperation { .describeTopics(topics.map(\.name)) }
}

extension ListPartitionReassignmentsRequest: OperationRequest {
    package var adminOperation: AdminOperation { .listMoves }
}

// MARK: Settings and quotas

extension AlterConfigsRequest: ItemizedRequest, AuditedRequest {
    package static var items: WritableKeyPath<Self, [AlterConfigsResource]> { \.resources }
    package var adminOperation: AdminOperation {
        .alterConfigs(replacements.map { ($0.target, $0.configs.map { .init(.set, name: $0.name, value: $0.value) }) })
    }
}

extension IncrementalAlterConfigsRequest: ItemizedRequest, AuditedRequest {
    package static var items: WritableKeyPath<Self, [AlterConfigsResource]> { \.resources }
    package var adminOperation: AdminOperation { .alterConfigs(alterations) }
}

extension DescribeConfigsRequest: ItemizedRequest {
    package static var items: WritableKeyPath<Self, [DescribeConfigsResource]> { \.resources }
    package var adminOperation: AdminOperation { .describeConfigs(resources.map(\.target)) }
}

extension AlterClientQuotasRequest: OperationRequest, AuditedRequest {
    package var adminOperation: AdminOperation {
        .alterQuotas(
            entries.map { entry in
                (
                    entry.entity.map { ($0.entityType, $0.entityName) },
                    entry.ops.map { ($0.key, $0.remove ? nil : $0.value) }
                )
            })
    }
}

extension DescribeClientQuotasRequest: OperationRequest {
    package var adminOperation: AdminOperation { .describeQuotas }
}

// MARK: ACLs and users

extension CreateAclsRequest: OperationRequest, AuditedRequest {
    package var adminOperation: AdminOperation {
        .alterACLs(adding: creations.map { try? Admin.AccessRule(AccessControlEntry($0)) })
    }
}

extension DeleteAclsRequest: OperationRequest, AuditedRequest {
    package var adminOperation: AdminOperation {
        .alterACLs(removing: filters.map { try? Admin.AccessRule(AccessFilter($0)) })
    }
}

extension AlterUserScramCredentialsRequest: OperationRequest, AuditedRequest {
    package var adminOperation: AdminOperation {
        .alterCredentials(deletions.map { ($0.name, "", true) } + upsertions.map { ($0.name, "", false) })
    }
}

extension DescribeAclsRequest: OperationRequest {
    package var adminOperation: AdminOperation { .describeACLs }
}

extension DescribeUserScramCredentialsRequest: OperationRequest {
    package var adminOperation: AdminOperation { .describeUsers }
}

// MARK: Groups and transactions

extension DeleteGroupsRequest: ItemizedRequest, AuditedRequest {
    package static var items: WritableKeyPath<Self, [String]> { \.groupsNames }
    package var adminOperation: AdminOperation { .deleteGroups(groupsNames) }
}

extension AlterShareGroupOffsetsRequest: ItemizedRequest, AuditedRequest {
    package static var items: WritableKeyPath<Self, [RequestTopic]> { \.topics }
    package var adminOperation: AdminOperation { .resetOffsets(of: groupID, in: topics.map(\.topicName)) }
}

extension DescribeGroupsRequest: ItemizedRequest {
    package static var items: WritableKeyPath<Self, [String]> { \.groups }
    package var adminOperation: AdminOperation { .describeGroups(groups) }
}

extension ConsumerGroupDescribeRequest: ItemizedRequest {
    package static var items: WritableKeyPath<Self, [String]> { \.groupIDs }
    package var adminOperation: AdminOperation { .describeGroups(groupIDs) }
}

extension ShareGroupDescribeRequest: ItemizedRequest {
    package static var items: WritableKeyPath<Self, [String]> { \.groupIDs }
    package var adminOperation: AdminOperation { .describeGroups(groupIDs) }
}

extension DescribeShareGroupOffsetsRequest: ItemizedRequest {
    package static var items: WritableKeyPath<Self, [RequestGroup]> { \.groups }
    package var adminOperation: AdminOperation { .describeGroups(groups.map(\.groupID)) }
}

extension DescribeTransactionsRequest: ItemizedRequest {
    package static var items: WritableKeyPath<Self, [String]> { \.transactionalIDs }
    package var adminOperation: AdminOperation { .describeTransactions(transactionalIDs) }
}

// MARK: The cluster

extension UpdateFeaturesRequest: OperationRequest, AuditedRequest {
    package var adminOperation: AdminOperation {
        .updateFeatures(featureUpdates.map { ($0.feature, Int32($0.maxVersionLevel)) })
    }
}

extension UnregisterBrokerRequest: OperationRequest, AuditedRequest {
    package var adminOperation: AdminOperation { .unregisterBroker(NodeID(brokerID)) }
}

extension AddRaftVoterRequest: OperationRequest, AuditedRequest {
    package var adminOperation: AdminOperation { .changeVoter(NodeID(voterID)) }
}

extension RemoveRaftVoterRequest: OperationRequest, AuditedRequest {
    package var adminOperation: AdminOperation { .changeVoter(NodeID(voterID)) }
}

extension DescribeQuorumRequest: OperationRequest {
    package var adminOperation: AdminOperation { .describeQuorum }
}
