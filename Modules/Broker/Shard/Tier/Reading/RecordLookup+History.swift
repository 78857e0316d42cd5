// SPDX-License-Identifier: Apache-2.0

internal import Metadata
package import Primitives
internal import RecordBatch
package import StorageEngine
internal import Tiering

// Questions about all of a partition's records, whether the log or only the tier has them.

extension RecordLookup {
    package typealias SearchReply = (Result<TimestampedOffset?, RecordReadFailure>) -> Void

    /// How long a question waits for the object store. It is below the clients' request timeout.
    static let storeMilliseconds: Int64 = 10_000

    // MARK: Batches

    /// Reads whole, verified batches from the log, or from the tier if the log no longer has them. The result is empty
    /// at the end of the log.
    ///
    /// - Parameter byteCountMax: The first batch is returned even if it is larger.
    package func readHistory(
        _ partition: Partition, from offset: Offset, byteCountMax: Int,
        reply: @escaping (Result<(bytes: SharedBytes, nextOffset: Offset), RecordReadFailure>) -> Void
    ) {
        shard.readChecked(partition, from: offset, byteCountMax: byteCountMax) { local in
            guard case .failure = local, partition.tierHolds(offset) else { return reply(local.mapError { .log($0) }) }
            readTier(partition, from: offset, byteCountMax: byteCountMax) { run in
                reply(run.map { .success(($0.bytes, $0.nextOffset)) } ?? .failure(.storeIsSlow))
            }
        }
    }

    /// Waits for at least one batch from the tier. The reply is nil if the tier lacks the offset or the store is slow.
    func readTier(
        _ partition: Partition, from offset: Offset, below bound: Offset = Offset(.max), byteCountMax: Int,
        withinMilliseconds milliseconds: Int64 = storeMilliseconds, reply: @escaping (VerifiedBatches.Run?) -> Void
    ) {
        let deadline = shard.now.advanced(byMilliseconds: milliseconds)
        let reply = shard.answering(by: deadline, else: nil, reply)
        shard.tierReader.awaitBatches(at: offset, of: partition, until: deadline) {
            reply($0?.read(from: offset, below: bound, byteCountMax: byteCountMax, minOneBatch: true))
        }
    }

    // MARK: Time

    /// The first record below `bound` whose time is at least `timestamp`; nil if there is none.
    package func search(
        _ partition: Partition, atOrAfter timestamp: Timestamp, below bound: Offset, reply: @escaping SearchReply
    ) {
        guard partition.isTiered else { return searchLog(of: partition, timestamp, below: bound, reply) }
        let deadline = shard.now.advanced(byMilliseconds: Self.storeMilliseconds)
        TimeSearch(shard: shard, partition: partition, bound: bound, deadline: deadline)
            .find(timestamp, from: .zero, reply: shard.answering(by: deadline, else: .failure(.storeIsSlow), reply))
    }

    /// The first record below `bound` with the largest time (KIP-734); nil if there are no records.
    package func searchLargestTimestamp(_ partition: Partition, below bound: Offset, reply: @escaping SearchReply) {
        shard.warming(partition) { disk throws(ReadRefusal) in
            try partition.withLog { log throws(ReadRefusal) in try log.maxTimestamp(below: bound, on: disk) }
        } reply: { local in
            guard case .success(let found) = local, let newest = partition.tier.pointer?.newestTime,
                newest >= max(found?.timestamp ?? .none, Timestamp(0))
            else { return reply(local.mapError { .log($0) }) }
            let deadline = shard.now.advanced(byMilliseconds: Self.storeMilliseconds)
            TimeSearch(shard: shard, partition: partition, bound: bound, deadline: deadline).findLargest(
                from: 0, through: newest.rawValue, trying: newest.rawValue, best: nil,
                reply: shard.answering(by: deadline, else: .failure(.storeIsSlow), reply))
        }
    }

    fileprivate func searchLog(
        of partition: Partition, _ timestamp: Timestamp, below bound: Offset, _ reply: @escaping SearchReply
    ) {
        shard.warming(partition) { disk throws(ReadRefusal) in
            try partition.withLog { log throws(ReadRefusal) in
                try log.offset(atOrAfter: timestamp, below: bound, on: disk)
            }
        } reply: {
            reply($0.mapError { .log($0) })
        }
    }
}

/// Searches a tiered partition by time: in the tier up to the local start, and then in the log.
private struct TimeSearch {
    let shard: BrokerShard
    let partition: Partition
    let bound: Offset
    let deadline: Instant

    /// Looks at the partition anew in each step, because the start and the local start can move meanwhile.
    func find(_ timestamp: Timestamp, from offset: Offset, reply: @escaping RecordLookup.SearchReply) {
        guard shard.now < deadline else { return reply(.failure(.storeIsSlow)) }
        let query = TierQuery(from: max(offset, partition.startOffset), atOrAfter: timestamp)
        guard query.offset < partition.log.logStartOffset, partition.tierHolds(query.offset),
            let newest = partition.tier.pointer?.newestTime, newest >= timestamp,
            let folder = partition.objectFolder
        else { return shard.lookup.searchLog(of: partition, timestamp, below: bound, reply) }
        let goOn = { (next: Offset) in
            _ = shard.schedule(afterMilliseconds: 0) { find(timestamp, from: next, reply: reply) }
        }
        let indexes = shard.tierReader.indexes
        indexes.find(query, of: partition, in: folder) { found in
            guard let piece = found?.piece else { return goOn(found?.skippedTo ?? query.offset) }
            guard piece.offsets.lowerBound < partition.log.logStartOffset else { return goOn(piece.offsets.lowerBound) }
            indexes.footer(of: piece, of: partition.id, in: folder) { footer in
                guard let footer else { return goOn(query.offset) }
                guard let block = query.first(of: footer.blocks) else { return goOn(piece.offsets.upperBound) }
                scan(from: max(query.offset, block.offsets.lowerBound), timestamp, reply, else: goOn)
            }
        }
    }

    private func scan(
        from offset: Offset, _ timestamp: Timestamp, _ reply: @escaping RecordLookup.SearchReply,
        else goOn: @escaping (Offset) -> Void
    ) {
        shard.tierReader.awaitBatches(at: offset, of: partition, until: deadline) { batches in
            guard let batches else {
                return partition.tierHolds(offset) ? reply(.failure(.storeIsSlow)) : goOn(offset)
            }
            do {
                let decompressor = shard.codecs.storedDecompressor
                let found = try batches.firstRecord(atOrAfter: timestamp, from: offset, using: decompressor)
                if let found { reply(.success(found)) } else { goOn(batches.offsets.upperBound) }
            } catch {
                reply(.failure(.unreadable(at: offset)))
            }
        }
    }

    /// Bisects the times from `low` through `high`. The first try hits, unless the newest record was trimmed away.
    func findLargest(
        from low: Int64, through high: Int64, trying time: Int64, best: TimestampedOffset?,
        reply: @escaping RecordLookup.SearchReply
    ) {
        find(Timestamp(time), from: .zero) { result in
            guard case .success(let found) = result else { return reply(result) }
            if let found, found.timestamp.rawValue >= high { return reply(result) }
            let (low, high) = found.map { ($0.timestamp.rawValue + 1, high) } ?? (low, time - 1)
            guard low <= high else { return reply(.success(found ?? best)) }
            findLargest(from: low, through: high, trying: low + (high - low) / 2, best: found ?? best, reply: reply)
        }
    }
}
