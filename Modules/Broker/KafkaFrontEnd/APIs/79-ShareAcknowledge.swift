// SPDX-License-Identifier: Apache-2.0

internal import KafkaProtocol
internal import Primitives
internal import Shard
internal import ShareGroups

struct ShareAcknowledgeHandler {
    let shard: BrokerShard

    func handle(_ request: ShareAcknowledgeRequest, _ context: RequestContext) {
        let epoch = request.shareSessionEpoch
        let session: OpenShareSession
        do throws(ShareFailure) {
            let name = try OpenShareSession.Name(group: request.groupID, member: request.memberID, context, on: shard)
            // Only a ShareFetch opens a session.
            guard epoch != ShareSession.openingEpoch else { throw ShareFailure(.wrongSessionEpoch) }
            session = try context.connection.admit(name, epoch: epoch)
        } catch {
            var response = request.refusal(error.code, version: context.version)
            response.errorMessage = error.message
            return context.respond(response)
        }
        let entries = request.topics.flatMap { topic in
            topic.partitions.map {
                PartitionAcknowledgements(
                    topic.topicID, $0.partitionIndex, $0.acknowledgementBatches, mayRenew: request.isRenewAck)
            }
        }
        session.acknowledge(entries, context, on: shard) { answer($0, in: session, context) }
        if epoch == ShareSession.closingEpoch { context.connection.close(session) }
    }

    private func answer(
        _ outcomes: [(id: PartitionID, failure: ShareFailure?)], in session: OpenShareSession, _ context: RequestContext
    ) {
        var response = ShareAcknowledgeResponse()
        var leaders = CurrentLeaders()
        for (id, failure) in outcomes.sorted(by: { $0.id < $1.id }) {
            var partition = ShareAcknowledgeResponse.PartitionData()
            partition.partitionIndex = id.index.rawValue
            if let failure {
                (partition.errorCode, partition.errorMessage) = (failure.code.rawValue, failure.message)
                if let leader = leaders.leader(of: .known(id), refused: failure.code, to: context) {
                    partition.currentLeader = .init(leader)
                }
            }
            if response.responses.last?.topicID != id.topic {
                var topic = ShareAcknowledgeResponse.TopicData()
                topic.topicID = id.topic
                response.responses.append(topic)
            }
            response.responses[response.responses.count - 1].partitions.append(partition)
        }
        response.acquisitionLockTimeoutMs = session.lockMilliseconds(on: shard)
        response.nodeEndpoints = leaders.endpoints(reachedBy: context.connection).map { .init($0) }
        context.respond(response)
    }
}
