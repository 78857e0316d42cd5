// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// A topic's requirements for a produced batch. Times are absolute, so that the validator needs no clock.
public struct BatchRules: Equatable, Sendable {
    /// `max.message.bytes`: the limit on the encoded batch, including its header.
    public var batchBytesMax: Int
    /// Whether every record needs a key, as in compacted topics.
    public var requiresKeys: Bool
    /// The earliest and latest create time accepted: now − `message.timestamp.before.max.ms` and now +
    /// `message.timestamp.after.max.ms`. Leave both unbounded for topics that use log append time.
    public var earliestTimestamp: Timestamp
    public var latestTimestamp: Timestamp

    public init(
        batchBytesMax: Int, requiresKeys: Bool = false, earliestTimestamp: Timestamp = Timestamp(.min),
        latestTimestamp: Timestamp = Timestamp(.max)
    ) {
        self.batchBytesMax = batchBytesMax
        self.requiresKeys = requiresKeys
        self.earliestTimestamp = earliestTimestamp
        self.latestTimestamp = latestTimestamp
    }

    /// Kafka's defaults: 1 MiB plus 12 bytes, and any timestamp.
    public static let standard = BatchRules(batchBytesMax: 1_048_588)
}

/// A batch whose every record was checked.
public struct ValidatedBatch: Equatable, Sendable {
    public let batch: Batch
    /// The latest create time among the records. Store this value, because older clients put a wrong one in the header.
    public let maxTimestamp: Timestamp
    /// The offset delta of the first record with `maxTimestamp`.
    public let maxTimestampOffsetDelta: Int32
    /// False only if no record has an `OriginHeader`.
    public let mayHaveDeadLetters: Bool
    /// The uncompressed size of the records.
    public let recordsByteCount: Int

    public var header: BatchHeader { batch.header }
    public var statesMaxTimestamp: Bool { header.maxTimestamp == maxTimestamp }

    /// The pieces to store for a topic with create time; the header's max timestamp is corrected where it was wrong.
    public func pieces(baseOffset: Offset, leaderEpoch: LeaderEpoch) -> [SharedBytes] {
        guard !statesMaxTimestamp else { return batch.pieces(baseOffset: baseOffset, leaderEpoch: leaderEpoch) }
        return batch.pieces(
            baseOffset: baseOffset, leaderEpoch: leaderEpoch, maxTimestamp: maxTimestamp, timestampType: .createTime)
    }

    /// The pieces to store for a topic with append time: `appendTime` becomes the time of all its records.
    public func pieces(baseOffset: Offset, leaderEpoch: LeaderEpoch, appendTime: Timestamp) -> [SharedBytes] {
        batch.pieces(
            baseOffset: baseOffset, leaderEpoch: leaderEpoch, maxTimestamp: appendTime, timestampType: .logAppendTime)
    }

    /// The same batch under another codec, for a topic whose `compression.type` differs from the producer's.
    ///
    /// The size changes, so the caller must check it against `batchBytesMax` again.
    public func recompressed(
        to codec: Codec, using decompressor: Decompressor, _ compressor: Compressor
    ) throws(RecordsError) -> ValidatedBatch {
        ValidatedBatch(
            batch: try batch.recompressed(to: codec, using: decompressor, compressor), maxTimestamp: maxTimestamp,
            maxTimestampOffsetDelta: maxTimestampOffsetDelta, mayHaveDeadLetters: mayHaveDeadLetters,
            recordsByteCount: recordsByteCount)
    }
}
