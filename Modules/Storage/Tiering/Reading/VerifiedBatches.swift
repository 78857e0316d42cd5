// SPDX-License-Identifier: Apache-2.0

public import Primitives
public import RecordBatch
public import StorageEngine

/// Consecutive batches from the object store, in memory and with matching checksums.
public struct VerifiedBatches: Sendable {
    /// The batches of one read.
    public struct Run: Sendable {
        public let bytes: SharedBytes
        /// The offset after the last batch.
        public let nextOffset: Offset
        /// The aborted transactions that may have records in the batches.
        public let aborted: [AbortedTransaction]
    }

    /// Where a batch ends.
    private struct End: Sendable {
        let offset: Offset
        let position: Int
    }

    public let offsets: Range<Offset>
    private let bytes: SharedBytes
    private let aborted: [AbortedTransaction]
    private let ends: [End]

    init(_ bytes: SharedBytes, of offsets: Range<Offset>, aborted: [AbortedTransaction]) throws(TierFormatError) {
        var (batches, ends) = (Batches(bytes), [End]())
        while let batch = try? batches.next() {
            ends.append(End(offset: batch.header.nextOffset, position: batches.position))
        }
        guard let last = ends.last, last.offset == offsets.upperBound, last.position == bytes.count else {
            throw .misplaced
        }
        (self.offsets, self.bytes, self.aborted, self.ends) = (offsets, bytes, aborted, ends)
    }

    /// Whole batches from the one that holds `offset` on, without a copy. Nil if none fits the limits.
    ///
    /// - Parameters:
    ///   - bound: No batch reaches beyond it.
    ///   - minOneBatch: Whether the first batch is returned even if it is larger than `byteCountMax`.
    public func read(from offset: Offset, below bound: Offset, byteCountMax: Int, minOneBatch: Bool) -> Run? {
        precondition(offsets.contains(offset), "offset \(offset) is not in \(offsets)")
        let first = index { $0.offset > offset }
        let start = position(ofBatch: first)
        let fitting = index { $0.position - start > byteCountMax }
        let stop = min(max(fitting, minOneBatch ? first + 1 : first), index { $0.offset > bound })
        guard stop > first else { return nil }
        let end = ends[stop - 1]
        return Run(
            bytes: bytes.slice(from: start, count: end.position - start), nextOffset: end.offset,
            aborted: aborted.overlapping(offset..<end.offset))
    }

    /// Without the offsets from `end` on. Nil if nothing remains, or if `end` lies inside a batch with records.
    public func ending(by end: Offset) -> VerifiedBatches? {
        guard end < offsets.upperBound else { return self }
        guard end > offsets.lowerBound else { return nil }
        let cut = position(ofBatch: index { $0.offset > end })
        var (kept, rest) = (bytes.slice(from: 0, count: cut), Batches(bytes.slice(from: cut, count: bytes.count - cut)))
        // Compaction joins the fillers of removed batches, also across `end`.
        if let header = try? rest.next()?.header, header.baseOffset < end {
            guard header.isFiller else { return nil }
            var writer = ByteWriter()
            writer.writeBytes(kept)
            writer.writeBytes(Batch.filler(header.baseOffset..<end, leaderEpoch: header.partitionLeaderEpoch).bytes)
            kept = writer.shared
        }
        return try? VerifiedBatches(kept, of: offsets.lowerBound..<end, aborted: aborted)
    }

    /// The first record from `offset` on whose time is at least `timestamp`.
    public func firstRecord(
        atOrAfter timestamp: Timestamp, from offset: Offset, using decompressor: Decompressor
    ) throws(RecordsError) -> TimestampedOffset? {
        let start = position(ofBatch: index { $0.offset > offset })
        var batches = Batches(bytes.slice(from: start, count: bytes.count - start))
        while let batch = try? batches.next() {
            let header = batch.header
            guard header.maxTimestamp >= timestamp, !header.isControl else { continue }
            var records = try Records(batch, using: decompressor)
            while let record = try records.next() {
                let time = header.timestampType == .logAppendTime ? header.maxTimestamp : record.timestamp
                guard time >= timestamp, record.offset >= offset else { continue }
                return TimestampedOffset(
                    offset: record.offset, timestamp: time, leaderEpoch: header.partitionLeaderEpoch)
            }
        }
        return nil
    }

    private func position(ofBatch index: Int) -> Int { index == 0 ? 0 : ends[index - 1].position }

    /// The first batch for which `isPast` holds, by bisection; the number of batches if there is none.
    private func index(where isPast: (End) -> Bool) -> Int {
        var (low, high) = (0, ends.count)
        while low < high {
            let middle = (low + high) / 2
            if isPast(ends[middle]) { high = middle } else { low = middle + 1 }
        }
        return low
    }
}
