// SPDX-License-Identifier: Apache-2.0

internal import KafkaAdminProtocol
internal import KafkaFrontEnd
internal import KafkaProtocol
internal import Metadata
internal import OrderedCollections
internal import Primitives
internal import Settings
internal import Shard
internal import StorageEngine
internal import WireProtocol

struct DeleteRecordsHandler {
    let shard: BrokerShard

    func handle(_ request: DeleteRecordsRequest, _ context: RequestContext) {
        let wanted = request.furthestOffsets
        let questions = wanted.flatMap { topic, offsets in
            offsets.map { index, offset in (id: shard.resolve(topic, index).id, epoch: LeaderEpoch.none, item: offset) }
        }
        LeaderQuery(.deleteRecords, questions).answer(context) { answers in
            var answers = answers.makeIterator()
            var response = DeleteRecordsResponse()
            response.topics = wanted.map { topic, offsets in
                var topicResponse = DeleteRecordsResponse.DeleteRecordsTopicResult()
                topicResponse.name = topic
                topicResponse.partitions = offsets.keys.map { index in
                    var result = DeleteRecordsResponse.DeleteRecordsPartitionResult()
                    result.partitionIndex = index
                    switch answers.next() {
                    case .success(let start): result.lowWatermark = start?.offset.rawValue ?? -1
                    case .failure(let code):
                        result.errorCode = code.rawValue
                        result.lowWatermark = -1
                    case nil: preconditionFailure("fewer answers than partitions")
                    }
                    return result
                }
                return topicResponse
            }
            context.respond(response)
        }
    }

    /// Trims partitions. Each shard trims one per turn of its loop, because a trim blocks the shard on the disk.
    /// Tiered partitions wait for the object store instead, so they all begin at once.
    func trim(_ items: [LeaderQuery.Question], then continuation: @escaping ([LeaderQuery.Answer]) -> Void) {
        guard !items.isEmpty else { return continuation([]) }
        let gathering = Gathering<LeaderQuery.Answer>(count: items.count, then: continuation)
        var owned: [Int: [Int]] = [:]
        for (place, item) in items.enumerated() {
            if let id = item.id, shard.image.tier(of: id.topic) != nil {
                trimNext([place], of: items, into: gathering)
            } else {
                owned[item.id.map { shard.shard(of: $0) } ?? shard.index, default: []].append(place)
            }
        }
        for (_, places) in owned.sorted(by: { $0.key < $1.key }) { trimNext(places[...], of: items, into: gathering) }
    }

    private func trimNext(
        _ places: ArraySlice<Int>, of items: [LeaderQuery.Question],
        into gathering: Gathering<LeaderQuery.Answer>
    ) {
        guard let place = places.first else { return }
        shard.askLeaders(
            [(id: items[place].id, item: items[place].item)],
            { shard, partition, offset, reply in
                shard.awaitAcknowledgedEnd(of: partition) {
                    Trimmer(shard: shard).trim(partition, below: offset, reply: reply)
                }
            }
        ) { (answers: [Result<Offset, ErrorCode>]) in
            gathering.set(
                answers[0].map { TimestampedOffset(offset: $0, timestamp: .none, leaderEpoch: .none) }, at: place)
            shard.schedule(afterMilliseconds: 0) { trimNext(places.dropFirst(), of: items, into: gathering) }
        }
    }
}

extension DeleteRecordsRequest {
    /// The new log start of each partition, where −1 means the end. If a partition is repeated, the highest counts.
    fileprivate var furthestOffsets: OrderedDictionary<String, OrderedDictionary<Int32, Int64>> {
        var found: OrderedDictionary<String, OrderedDictionary<Int32, Int64>> = [:]
        for topic in topics {
            for partition in topic.partitions {
                let known = found[topic.name]?[partition.partitionIndex] ?? partition.offset
                found[topic.name, default: [:]][partition.partitionIndex] =
                    known == -1 || partition.offset == -1 ? -1 : max(known, partition.offset)
            }
        }
        return found
    }
}
