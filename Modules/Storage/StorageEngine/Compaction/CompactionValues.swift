// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// How a compacted log is to be cleaned: settings of its topic, with Kafka's defaults.
public struct CompactionConfiguration: Equatable, Sendable {
    /// `min.cleanable.dirty.ratio`: a log is compacted when the share of uncompacted bytes exceeds this.
    public var dirtyRatioMin: Double = 0.5
    /// `min.compaction.lag.ms`: a segment with a record younger than this is left alone.
    public var lagMillisecondsMin: Int64 = 0
    /// `max.compaction.lag.ms`: an uncompacted record older than this triggers compaction regardless of the dirty
    /// ratio.
    public var lagMillisecondsMax: Int64 = .max
    /// `delete.retention.ms`: how long a tombstone stays readable after the first pass over it.
    public var deleteRetentionMilliseconds: Int64 = 86_400_000

    public init() {}

    /// For a pass whose time is this far behind the present, so that its delete horizons count from the present.
    package func held(byMilliseconds hold: Int64) -> Self {
        var held = self
        held.deleteRetentionMilliseconds = deleteRetentionMilliseconds.clampedPlus(hold)
        return held
    }
}

/// The memory limits of one compaction pass.
public struct CompactionLimits: Equatable, Sendable {
    /// The size limit of the key-to-offset map (`log.cleaner.dedupe.buffer.size`). Kafka allocates 128 MiB at startup;
    /// here each pass allocates only as much as its records need.
    public var mapByteCountMax: Int
    /// Share of the map that is filled (`log.cleaner.io.buffer.load.factor`).
    public var mapLoadFactor: Double

    public init(mapByteCountMax: Int = 128 << 20, mapLoadFactor: Double = 0.9) {
        self.mapByteCountMax = mapByteCountMax
        self.mapLoadFactor = mapLoadFactor
    }
}

/// How much of a log is compacted, and whether another pass is due.
public struct CompactionStatus: Hashable, Sendable {
    /// The first offset that has not been compacted.
    public let firstDirty: Offset
    /// First offset that no pass may touch yet.
    public let end: Offset
    /// The total size of the segments that lie entirely before `firstDirty`.
    public let cleanByteCount: Int64
    /// The total size of the remaining segments before `end`.
    public let dirtyByteCount: Int64
    /// Whether an uncompacted record is older than `max.compaction.lag.ms`.
    public let isOverdue: Bool
    /// Whether there are dirty bytes and either the dirty ratio or the maximum lag is exceeded.
    public let isDue: Bool

    public init(
        firstDirty: Offset, end: Offset, cleanByteCount: Int64, dirtyByteCount: Int64, isOverdue: Bool, isDue: Bool
    ) {
        self.firstDirty = firstDirty
        self.end = end
        self.cleanByteCount = cleanByteCount
        self.dirtyByteCount = dirtyByteCount
        self.isOverdue = isOverdue
        self.isDue = isDue
    }

    /// The share of dirty bytes, from 0 to 1.
    public var dirtyRatio: Double {
        let total = cleanByteCount + dirtyByteCount
        return total == 0 ? 0 : Double(dirtyByteCount) / Double(total)
    }
}

/// Why a compaction pass ended early. The log is unchanged or partly compacted, and the next pass starts over.
public enum CompactionFault: Error, Hashable, Sendable {
    case disk(DiskFault)
    /// Data below the high watermark is corrupt and must be repaired first.
    case damaged(LogDamage)
    /// A batch has a valid checksum but unparsable records. Its writer had a bug, and the batch is never removed.
    case unreadable(Offset)
    /// The resulting segment would exceed 2 GiB, the most that an index can address.
    case tooLarge(segment: Offset)
    /// An erasure needs a schema, and the registry is not ready.
    case schemasUnavailable
}

/// The last write of a producer that the log still tracks. Compaction keeps that batch.
struct LastOfProducer: Hashable, Sendable {
    /// The offset of the producer's last record; nil if its epoch is known only from a marker.
    let offset: Offset?
    let epoch: ProducerEpoch
}

/// A segment that a compaction pass reads.
struct CompactionSource: Equatable, Sendable {
    let baseOffset: Offset
    let nextOffset: Offset
    let byteCount: Int64
    let firstAppend: Timestamp
}

/// What a pass has done so far, for metrics and logs.
public struct CompactionCounts: Equatable, Sendable {
    public var readByteCount: Int64 = 0
    public var writtenByteCount: Int64 = 0
    public var readRecordCount: Int64 = 0
    public var keptRecordCount: Int64 = 0
    /// Distinct keys in the map.
    public var keyCount: Int = 0
    public var mapByteCount: Int = 0
    /// Of an erasure: the records that stay although their subject could not be decoded.
    public var unreadRecordCount: Int64 = 0
    /// Of an erasure: whose records it has removed, and whether a comparison of raw bytes would have missed one.
    public var found = SubjectSet()
    public var hasDecodedMatch = false
    /// Of an erasure in a compacted partition: the offset of the latest removed record, by the hash of its key.
    public var erasedKeys: [UInt128: Offset] = [:]
    /// Whether a subject's record has stayed there because it is not committed yet.
    public var hasUndecidedRecord = false

    public init() {}
}
