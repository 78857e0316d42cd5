// SPDX-License-Identifier: Apache-2.0

internal import KafkaProtocol
internal import Metadata
internal import Primitives
internal import Shard
internal import StorageEngine
internal import WireProtocol

/// The offset that a client asks for. The special cases are sent as negative numbers in the timestamp field.
private enum OffsetQuery: Sendable {
    case latest
    case earliest
    /// The record with the largest timestamp (KIP-734).
    case maxTimestamp
    /// The first offset on the local disk (KIP-405). Without a tier it equals `earliest`.
    case earliestLocal
    /// The last offset in the tier (KIP-1005).
    case latestTiered
    /// The first offset that awaits its upload to the tier (KIP-1023).
    case earliestPendingUpload
    case time(Timestamp)

    init?(_ number: Int64, version: Int16) {
        switch number {
        case -1: self = .latest
        case -2: self = .earliest
        case -3 where version >= 7: self = .maxTimestamp
        case -4 where version >= 8: self = .earliestLocal
        case -5 where version >= 9: self = .latestTiered
        case -6 where version >= 11: self = .earliestPendingUpload
        case 0...: self = .time(Timestamp(number))
        default: return nil
        }
    }
}

private struct OffsetQuestion: Sendable {
    let query: OffsetQuery?
    let readsCommitted: Bool

    func bound(in partition: Partition) -> Offset {
        readsCommitted ? partition.lastStableOffset : partition.highWatermark
    }
}

struct ListOffsetsHandler {
    /// The replica id with which a tool asks a follower for its own offsets.
    private static let debuggingReplicaID: Int32 = -2

    let shard: BrokerShard

    func handle(_ request: ListOffsetsRequest, _ context: RequestContext) {
        let questions = request.topics.flatMap { topic in
            topic.partitions.map { partition -> LeaderQuery.Question in
                let id = shard.resolve(topic.name, partition.partitionIndex).id
                return (id, LeaderEpoch(partition.currentLeaderEpoch), partition.timestamp)
            }
        }
        var query = LeaderQuery(.listOffsets, questions)
        query.version = context.version
        query.readsCommitted = request.isolationLevel == 1
        query.mustLead = request.replicaID != Self.debuggingReplicaID
        query.answer(context) { answers in
            var answers = answers.makeIterator()
            var response = ListOffsetsResponse()
            response.topics = request.topics.map { topic in
                var topicResponse = ListOffsetsResponse.ListOffsetsTopicResponse()
                topicResponse.name = topic.name
                topicResponse.partitions = topic.partitions.map { partition in
                    var answer = ListOffsetsResponse.ListOffsetsPartitionResponse()
                    answer.partitionIndex = partition.partitionIndex
                    switch answers.next() {
                    case .success(let found?):
                        answer.offset = found.offset.rawValue
                        answer.timestamp = found.timestamp.rawValue
                        if context.version >= 4 { answer.leaderEpoch = found.leaderEpoch.rawValue }
                    case .success(nil): break
                    // OFFSET_NOT_AVAILABLE exists only from version 5 on (KIP-207).
                    case .failure(.offsetNotAvailable) where context.version < 5:
                        answer.errorCode = ErrorCode.leaderNotAvailable.rawValue
                    case .failure(let code): answer.errorCode = code.rawValue
                    case nil: preconditionFailure("fewer answers than partitions")
                    }
                    return answer
                }
                return topicResponse
            }
            context.respond(response)
        }
    }

    /// Answers from this broker's replicas.
    func find(_ query: LeaderQuery, then done: @escaping ([LeaderQuery.Answer]) -> Void) {
        let items = query.questions.map { id, epoch, timestamp in
            let wanted = OffsetQuery(timestamp, version: query.version)
            return (id: id, epoch: epoch, item: OffsetQuestion(query: wanted, readsCommitted: query.readsCommitted))
        }
        shard.askReplicas(
            items, mustLead: query.mustLead, { Self(shard: $0).findOffset($2, in: $1, reply: $3) }, then: done)
    }

    private func findOffset(
        _ question: OffsetQuestion, in partition: Partition,
        reply: @escaping (Result<TimestampedOffset?, ErrorCode>) -> Void
    ) {
        guard let query = question.query else { return reply(.failure(.unsupportedVersion)) }
        guard partition.isLeader else {
            return answer(query, in: partition, below: question.bound(in: partition), reply: reply)
        }
        shard.awaitAcknowledgedEnd(of: partition) {
            guard partition.hasReachedRecoveredEnd else {
                return reply(.failure(partition.isLeader ? .offsetNotAvailable : .notLeaderOrFollower))
            }
            answer(query, in: partition, below: question.bound(in: partition), reply: reply)
        }
    }

    private func answer(
        _ query: OffsetQuery, in partition: Partition, below bound: Offset,
        reply: @escaping (Result<TimestampedOffset?, ErrorCode>) -> Void
    ) {
        func plain(_ offset: Offset, _ epoch: LeaderEpoch? = nil) {
            // Only the manifest has the epochs before the local start, and these answers must not wait for the store.
            let epoch = epoch ?? partition.log.epoch(of: offset)
            reply(.success(TimestampedOffset(offset: offset, timestamp: .none, leaderEpoch: epoch)))
        }
        let (start, pointer) = (partition.startOffset, partition.tier.pointer)
        switch query {
        case .latest: plain(bound, partition.leaderEpoch)
        case .earliest: plain(start)
        case .earliestLocal: plain(max(start, partition.log.logStartOffset))
        case .latestTiered:
            guard let pointer, pointer.start < pointer.end else { return reply(.success(nil)) }
            plain(pointer.end - 1, pointer.lastEpoch)
        case .earliestPendingUpload:
            if partition.isTiered { plain(max(start, pointer?.end ?? start)) } else { reply(.success(nil)) }
        case .maxTimestamp:
            shard.lookup.searchLargestTimestamp(partition, below: bound) { reply($0.mapError(\.kafkaCode)) }
        case .time(let time):
            shard.lookup.search(partition, atOrAfter: time, below: bound) { reply($0.mapError(\.kafkaCode)) }
        }
    }
}
