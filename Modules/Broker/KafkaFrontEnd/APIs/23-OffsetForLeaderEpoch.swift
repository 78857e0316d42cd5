// SPDX-License-Identifier: Apache-2.0

internal import KafkaProtocol
internal import Primitives
internal import Shard
internal import StorageEngine
internal import WireProtocol

struct OffsetForLeaderEpochHandler {
    let shard: BrokerShard

    /// Reports where a leader epoch ends in the log, so that a client can detect a truncation (KIP-320).
    func handle(_ request: OffsetForLeaderEpochRequest, _ context: RequestContext) {
        let questions = request.topics.flatMap { topic in
            topic.partitions.map { partition -> LeaderQuery.Question in
                let id = shard.resolve(topic.topic, partition.partition).id
                return (id, LeaderEpoch(partition.currentLeaderEpoch), Int64(partition.leaderEpoch))
            }
        }
        LeaderQuery(.offsetForLeaderEpoch, questions).answer(context) { answers in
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
                        if context.version >= 1 { result.leaderEpoch = end.leaderEpoch.rawValue }
                        result.endOffset = end.offset.rawValue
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

    /// Answers for the partitions that this broker leads.
    func find(_ questions: [LeaderQuery.Question], then done: @escaping ([LeaderQuery.Answer]) -> Void) {
        let items = questions.map { (id: $0.id, epoch: $0.epoch, item: LeaderEpoch(Int32(clamping: $0.item))) }
        shard.askReplicas(items, mustLead: true, { Self(shard: $0).findEpochEnd($2, in: $1, reply: $3) }, then: done)
    }

    private func findEpochEnd(
        _ epoch: LeaderEpoch, in partition: Partition, reply: @escaping (LeaderQuery.Answer) -> Void
    ) {
        guard epoch != .none, epoch <= partition.leaderEpoch else { return reply(.success(nil)) }
        // An epoch later than the last record's ends at the log end, whether it is current or ended without any writes.
        // With no answer, or with the high watermark, which lags after an election, a consumer would conclude that
        // records were lost.
        shard.lookup.endOffset(of: epoch, in: partition) { found in
            let unwritten =
                shard.lookup.end(ofAbsent: epoch, in: partition)
                ?? EpochEnd(epoch: epoch, endOffset: partition.log.logEndOffset)
            let end = found.map { $0 ?? unwritten }.mapError(\.kafkaCode)
            reply(end.map { TimestampedOffset(offset: $0.endOffset, timestamp: .none, leaderEpoch: $0.epoch) })
        }
    }
}
