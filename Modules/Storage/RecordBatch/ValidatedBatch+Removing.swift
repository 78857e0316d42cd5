// SPDX-License-Identifier: Apache-2.0

internal import Primitives

extension ValidatedBatch {
    /// The batch without some of its records. It still covers all its offsets and sequence numbers, so the records that
    /// stay get the offsets that their producer expects.
    ///
    /// - Parameter indexes: Ascending, counted from 0.
    public func removingRecords(
        at indexes: [Int], using decompressor: Decompressor, _ compressor: Compressor
    ) throws(RecordsError) -> ValidatedBatch {
        var records = try StoredRecords(batch, using: decompressor)
        var rewriter = BatchRewriter(header)
        var removed = indexes[...]
        var (byteCount, latest) = (0, (delta: Int64.min, index: 0))
        var index = 0
        while let record = try records.next() {
            defer { index += 1 }
            if removed.first == index {
                removed.removeFirst()
                continue
            }
            let isKept = rewriter.keep(record)
            precondition(isKept, "record \(index) keeps its base timestamp, so its time can be written")
            byteCount += record.bytes.count
            if record.timestampDelta > latest.delta { latest = (record.timestampDelta, index) }
        }
        let rest = rewriter.isEmpty ? withoutRecords : rewriter.build(using: compressor)
        return ValidatedBatch(
            batch: rest, maxTimestamp: rest.header.maxTimestamp, maxTimestampOffsetDelta: Int32(latest.index),
            mayHaveDeadLetters: mayHaveDeadLetters, recordsByteCount: byteCount)
    }

    private var withoutRecords: Batch {
        var header = header
        header.maxTimestamp = maxTimestamp
        return .withoutRecords(header)
    }
}

extension Batch {
    /// The batch without its records. Unlike one that compaction has emptied, it is still a part of its transaction.
    public static func withoutRecords(_ original: BatchHeader) -> Batch {
        var header = original
        header.attributes &= ~(BatchHeader.codecMask | BatchHeader.deleteHorizonBit)
        // A base timestamp of −1 would say that compaction has emptied the batch.
        header.baseTimestamp = max(header.baseTimestamp, Timestamp(0))
        header.recordCount = 0
        return Batch(header, payload: .empty)
    }
}
