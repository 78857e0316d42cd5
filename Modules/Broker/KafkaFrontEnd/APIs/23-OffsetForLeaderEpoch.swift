// SPDX-License-Identifier: Apache-2.0

internal import KafkaProtocol
internal import Primitives
internal import Shard
internal import StorageEngine

struct OffsetForLeaderEpochHandler {
    let shard: BrokerShard

    /// Reports where a leader epoch ends in the log, so that a client can detect a truncation (KIP-320).
    func handle(_ request: OffsetForLeaderEpochRequest, _ context: RequestContext) {
        let items = request.topics.flatMap { topic in
            topic.partitions.map {
                (
                    id: shard.resolve(topic.topic, $0.partition).id,
                    epoch: LeaderEpoch($0.currentLeaderEpoch), item: LeaderEpoch($0.leaderEpoch)
                )
            }
        }
        shard.askReplicas(items, mustLead: true, { Self(shard: $0).findEpochEnd($2, in: $1, reply: $3) }) { answers in
            var answers = answers.makeIterator()
            var response = OffsetForLeaderEpochResponse()
            response.topics = request.topics.map { topic in
                var topicResponse = OffsetForLeaderEpochResponse.OffsetForLeaderTopicResult()
                topicResponse.topic = topic.topic
                topicResponse.partitions = topic.partitions.map { partition in
                    var result = OffsetForLeaderEpochResponse.EpochEndOffset()
                    result.partition = partition.partition
                    switch answers.next() {
                    case .success(let end?):
                        if context.version >= 1 { result.leaderEpoch = end.epoch.rawValue }
                        result.endOffset = end.endOffset.rawValue
                    case .success(nil): break
                    case .failure(let code): result.errorCode = code.rawValue
                    case nil: preconditionFailure("fewer answers than partitions")
                    }
                    return result
                }
                return topicResponse
            }
            context.respond(response)
        }
    }

    private func findEpochEnd(
        _ epoch: LeaderEpoch, in partition: Partition, reply: @escaping (Result<EpochEnd?, ErrorCode>) -> Void
    ) {
        guard epoch != .none, epoch <= partition.leaderEpoch else { return reply(.success(nil)) }
        // An epoch later than the last record's ends at the log end, whether it is current or ended without any writes.
        // With no answer, or with the high watermark, which lags after an election, a consumer would conclude that
        // records were lost.
        shard.lookup.endOffset(of: epoch, in: partition) { found in
            let unwritten =
                shard.lookup.end(ofAbsent: epoch, in: partition)
                ?? EpochEnd(epoch: epoch, endOffset: partition.log.logEndOffset)
            reply(found.map { $0 ?? unwritten }.mapError(\.kafkaCode))
        }
    }
}
