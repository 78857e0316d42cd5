// SPDX-License-Identifier: Apache-2.0

internal import KafkaAdminProtocol
internal import KafkaFrontEnd
internal import KafkaProtocol
internal import OrderedCollections
internal import Primitives
internal import Shard
internal import StorageEngine

extension BrokerShard {
    func deleteRecords(_ request: DeleteRecordsRequest, _ context: RequestContext) {
        let wanted = request.furthestOffsets
        let items = wanted.flatMap { topic, offsets in
            offsets.map { index, offset in (id: resolve(topic, index).id, item: offset) }
        }
        trim(items) { [self] answers in
            var answers = answers.makeIterator()
            var response = DeleteRecordsResponse()
            response.topics = wanted.map { topic, offsets in
                var topicResponse = DeleteRecordsResponse.DeleteRecordsTopicResult()
                topicResponse.name = topic
                topicResponse.partitions = offsets.keys.map { index in
                    var result = DeleteRecordsResponse.DeleteRecordsPartitionResult()
                    result.partitionIndex = index
                    switch answers.next() {
                    case .success(let start): result.lowWatermark = start.rawValue
                    case .failure(let code):
                        result.errorCode = code.rawValue
                        result.lowWatermark = -1
                    case nil: preconditionFailure("fewer answers than partitions")
                    }
                    return result
                }
                return topicResponse
            }
            respond(response, to: context)
        }
    }

    /// Trims partitions. Each shard trims one per turn of its loop, because a trim blocks the shard on the disk.
    private func trim(
        _ items: [(id: PartitionID?, item: Int64)], then continuation: @escaping ([Result<Offset, ErrorCode>]) -> Void
    ) {
        guard !items.isEmpty else { return continuation([]) }
        let gathering = Gathering<Result<Offset, ErrorCode>>(count: items.count, then: continuation)
        let owned = Dictionary(grouping: items.indices) { place in items[place].id.map { shard(of: $0) } ?? index }
        for (_, places) in owned.sorted(by: { $0.key < $1.key }) { trimNext(places[...], of: items, into: gathering) }
    }

    private func trimNext(
        _ places: ArraySlice<Int>, of items: [(id: PartitionID?, item: Int64)],
        into gathering: Gathering<Result<Offset, ErrorCode>>
    ) {
        guard let place = places.first else { return }
        askLeaders(
            [items[place]],
            { shard, partition, offset, reply in
                guard !partition.settings.isInternal else { return reply(.failure(.invalidTopicException)) }
                shard.awaitAcknowledgedEnd(of: partition) { reply(shard.trim(partition, below: offset)) }
            }
        ) { [self] (answers: [Result<Offset, ErrorCode>]) in
            gathering.set(answers[0], at: place)
            schedule(afterMilliseconds: 0) { [self] in trimNext(places.dropFirst(), of: items, into: gathering) }
        }
    }

    /// Makes `offset`, or the high watermark if it is −1, the first readable offset of a partition.
    ///
    /// - Returns: The new log start offset.
    func trim(_ partition: Partition, below offset: Int64) -> Result<Offset, ErrorCode> {
        let target: Offset
        switch trimTarget(in: partition, below: offset) {
        case .success(let offset): target = offset
        case .failure(let code): return .failure(code)
        }
        // Skip the checkpoint, which waits for the disk, if the log start does not move.
        guard target > partition.log.logStartOffset else { return .success(partition.log.logStartOffset) }
        do throws(LogFault) {
            try partition.withLog { log throws(LogFault) in
                try log.advanceLogStart(to: target, at: wallClock, on: disk)
            }
            maintainSoon([partition.id])
            return .success(partition.log.logStartOffset)
        } catch {
            noteFault(error)
            return .failure(.kafkaStorageError)
        }
    }

    /// The offset that `trim` would move the log start to, or why it would not.
    func trimTarget(in partition: Partition, below offset: Int64) -> Result<Offset, ErrorCode> {
        guard partition.isLeader else { return .failure(.notLeaderOrFollower) }
        guard partition.settings.deletes || !partition.settings.compacts else { return .failure(.policyViolation) }
        let target = offset == -1 ? partition.highWatermark : Offset(offset)
        guard target >= .zero, target <= partition.highWatermark else { return .failure(.offsetOutOfRange) }
        return .success(target)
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
