// SPDX-License-Identifier: Apache-2.0

public import Primitives
public import RecordBatch

/// The whole batches in another cluster's answer to a fetch, and what they say about its log.
public struct SourceBatches: Sendable {
    /// Ascending, and with valid checksums.
    public private(set) var batches: [Batch] = []

    /// - Parameter end: No batch is read after the first one that reaches this offset.
    public init(_ bytes: SharedBytes, upTo end: Offset) throws(MirrorAppendRefusal) {
        var position = 0
        while batches.last.map({ $0.header.nextOffset < end }) ?? true,
            let batch = try PartitionLog.sourceBatch(in: bytes, at: position)
        {
            batches.append(batch)
            position += batch.bytes.count
        }
    }

    /// Whether the source has removed any record between `offset` and the last whole batch of `bytes`.
    ///
    /// - Complexity: O(batches); it reads only headers.
    public static func haveHole(in bytes: SharedBytes, from offset: Offset) -> Bool {
        var (batches, next) = (Batches(bytes), offset)
        while let header = (try? batches.next())?.header {
            // An append refuses a batch with such an offset.
            guard header.baseOffset <= LogFiles.offsetMax, header.lastOffsetDelta >= 0 else { return false }
            guard header.nextOffset > next else { continue }
            let isThinned = header.isEmpty ? header.isCompactedAway : header.recordCount <= header.lastOffsetDelta
            if header.baseOffset > next || isThinned { return true }
            next = header.nextOffset
        }
        return false
    }
}

/// What two clusters' batches at one offset say about their logs.
public enum BatchAgreement: Equatable, Sendable {
    case same
    case different
    /// Compaction or erasure has left nothing that both have.
    case incomparable
}

extension BatchHeader {
    /// Whether the batch is as its producer wrote it, so that its checksum identifies it.
    public var isOriginal: Bool { deleteHorizon == nil && Int64(recordCount) == Int64(lastOffsetDelta) + 1 }

    /// Whether an erasure has removed all its records, and has left the timestamp that its producer gave the first.
    /// Compaction may have put a delete horizon there, which is later than the records.
    public var isDatedRemnant: Bool {
        isEmpty && !isControl && baseTimestamp > Timestamp(0) && baseTimestamp <= maxTimestamp
    }

    /// Compares two batches at one offset, of which at least one has no records.
    fileprivate func agreement(ofEmptied other: BatchHeader) -> BatchAgreement {
        guard !isFiller, !other.isFiller else { return .incomparable }
        guard hasPlace(of: other) else { return .different }
        guard isDatedRemnant || other.isDatedRemnant else { return .incomparable }
        guard baseTimestamp != other.baseTimestamp else { return .same }
        // Kafka's cleaner gives a batch the timestamp of the first record that it keeps.
        return [self, other].allSatisfy { $0.isDatedRemnant || $0.isOriginal } ? .different : .incomparable
    }

    /// Whether the two can be of one batch. Compaction and erasure change neither offsets nor producer.
    public func hasPlace(of other: BatchHeader) -> Bool {
        (baseOffset, lastOffsetDelta, producerID, producerEpoch, baseSequence)
            == (other.baseOffset, other.lastOffsetDelta, other.producerID, other.producerEpoch, other.baseSequence)
    }
}

extension Batch {
    /// Compares this batch with another cluster's at the same offset, record by record if either was rewritten.
    public func agreement(with other: Batch, using decompressor: Decompressor) throws(RecordsError) -> BatchAgreement {
        guard !header.isEmpty, !other.header.isEmpty else { return header.agreement(ofEmptied: other.header) }
        guard header.hasPlace(of: other.header) else { return .different }
        guard header.checksum != other.header.checksum else { return .same }
        guard !header.isOriginal || !other.header.isOriginal else { return .different }
        // A mirror writes its own marker in place of one that the source has emptied.
        guard !header.isControl else { return .incomparable }
        var (left, right) = (try Records(self, using: decompressor), try Records(other, using: decompressor))
        var (own, theirs, agreement) = (try left.next(), try right.next(), BatchAgreement.incomparable)
        while let one = own, let another = theirs {
            if one.offset == another.offset {
                guard one == another else { return .different }
                agreement = .same
            }
            if one.offset <= another.offset { own = try left.next() }
            if another.offset <= one.offset { theirs = try right.next() }
        }
        return agreement
    }

    /// The batch without its records before `start`. A source sends a whole batch even if its log begins inside it.
    public func dropping(
        below start: Offset, _ decompressor: Decompressor, _ compressor: Compressor
    ) throws(RecordsError) -> Batch {
        var (records, rewriter) = (try StoredRecords(self, using: decompressor), BatchRewriter(header))
        // Without a new base timestamp, every record can be kept.
        while let record = try records.next() { if record.offset >= start { _ = rewriter.keep(record) } }
        guard rewriter.isEmpty else { return rewriter.build(using: compressor) }
        return header.isEmpty ? self : .emptied(header)
    }
}
