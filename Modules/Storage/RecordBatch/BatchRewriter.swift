// SPDX-License-Identifier: Apache-2.0

public import Primitives

extension BatchHeader {
    /// When compaction may drop the batch's tombstones or marker (KIP-534); nil until a compaction pass sets it.
    public var deleteHorizon: Timestamp? { attributes & Self.deleteHorizonBit == 0 ? nil : baseTimestamp }

    /// Whether the batch has no records. Such a batch preserves offsets and a producer's sequence.
    public var isEmpty: Bool { recordCount == 0 }

    /// Whether compaction removed all records. A batch whose records all became dead letters keeps a base timestamp.
    public var isCompactedAway: Bool { isEmpty && baseTimestamp == .none }

    /// Whether the batch has neither records nor a producer, and only covers the offsets of removed batches.
    public var isFiller: Bool { isCompactedAway && !hasProducer && !isControl }
}

/// Rebuilds a stored batch from a subset of its records.
///
/// Offsets, leader epoch, producer, sequences and codec are preserved, so that offset and sequence checks still pass
/// (KIP-98, KIP-534).
public struct BatchRewriter: Sendable {
    private let original: BatchHeader
    private let baseTimestamp: Timestamp
    private let isRebased: Bool
    private var attributes: Int16
    private var records = ByteWriter()
    private var fields = ByteWriter()
    private var recordCount: Int32 = 0
    private var maxTimestamp = Timestamp.none

    /// - Parameter deleteHorizon: If not nil, it replaces the base timestamp and the delete horizon bit is set.
    public init(_ original: BatchHeader, deleteHorizon: Timestamp? = nil) {
        self.original = original
        baseTimestamp = deleteHorizon ?? original.baseTimestamp
        isRebased = baseTimestamp != original.baseTimestamp
        attributes = original.attributes
        if deleteHorizon != nil { attributes |= BatchHeader.deleteHorizonBit }
    }

    public var isEmpty: Bool { recordCount == 0 }

    /// Adds a record of the original batch. Records must be added in their original order.
    ///
    /// - Returns: False, without adding the record, if its distance from the new base timestamp overflows 64 bits (292
    ///   million years).
    public mutating func keep(_ record: StoredRecord) -> Bool {
        let time = original.baseTimestamp.rawValue &+ record.timestampDelta
        if isRebased {
            let (delta, isTooFar) = time.subtractingReportingOverflow(baseTimestamp.rawValue)
            guard !isTooFar else { return false }
            fields.reset()
            fields.writeInt8(0)
            fields.writeVarint64(delta)
            fields.writeBytes(record.afterTimestamp)
            records.writeVarint32(Int32(fields.count))
            records.writeBytes(fields.bytes)
        } else {
            records.writeBytes(record.bytes)
        }
        recordCount += 1
        maxTimestamp = max(maxTimestamp, Timestamp(time))
        return true
    }

    /// Adds a record of the original batch with another key, value or headers, in its original order.
    ///
    /// - Precondition: the rewriter was given no delete horizon.
    package mutating func keep(changed record: Record) {
        precondition(!isRebased, "the record at \(record.offset) is both changed and rebased")
        fields.reset()
        fields.writeInt8(0)
        fields.writeVarint64(record.timestamp.rawValue &- baseTimestamp.rawValue)
        fields.writeVarint32(Int32(record.offset.distance(from: original.baseOffset)))
        fields.writeContent(key: record.key, value: record.value, headers: record.headers)
        records.writeVarint32(Int32(fields.count))
        records.writeBytes(fields.bytes)
        recordCount += 1
        maxTimestamp = max(maxTimestamp, record.timestamp)
    }

    /// Size of the batch if it were built now without compression.
    package var uncompressedByteCount: Int { BatchHeader.byteCount + records.count }

    /// The batch with the records kept, compressed as the original was.
    ///
    /// - Precondition: at least one record was kept.
    public func build(using compressor: Compressor) -> Batch { build(as: original.codec ?? .none, using: compressor) }

    /// The same under any codec.
    package func build(as codec: Codec, using compressor: Compressor) -> Batch {
        precondition(!isEmpty, "a batch without records is emptied, not rewritten")
        var header = original
        header.attributes = attributes & ~BatchHeader.codecMask | Int16(codec.rawValue)
        header.baseTimestamp = baseTimestamp
        if original.timestampType == .createTime { header.maxTimestamp = maxTimestamp }
        header.recordCount = recordCount
        return Batch(header, payload: compressor.compress(records.shared, codec: codec))
    }
}

extension Batch {
    /// The batch without its records. Its offsets, max timestamp, and producer epoch and sequences are preserved.
    public static func emptied(_ original: BatchHeader) -> Batch {
        var header = original
        header.attributes &= ~(BatchHeader.codecMask | BatchHeader.deleteHorizonBit)
        header.baseTimestamp = .none
        header.recordCount = 0
        return Batch(header, payload: .empty)
    }

    /// An empty batch that covers `offsets`, whose records were all removed, so that the log's batches have no gap.
    ///
    /// - Parameter leaderEpoch: The epoch of the removed batches.
    /// - Precondition: at least one offset, at most 2^31 of them.
    public static func filler(_ offsets: Range<Offset>, leaderEpoch: LeaderEpoch) -> Batch {
        let delta = offsets.upperBound.distance(from: offsets.lowerBound) - 1
        precondition(delta >= 0 && delta <= Int64(Int32.max), "a filler for \(delta + 1) offsets")
        let header = BatchHeader(
            baseOffset: offsets.lowerBound, batchLength: 0, partitionLeaderEpoch: leaderEpoch, attributes: 0,
            lastOffsetDelta: Int32(delta), baseTimestamp: .none, maxTimestamp: .none, recordCount: 0)
        return Batch(header, payload: .empty)
    }
}
