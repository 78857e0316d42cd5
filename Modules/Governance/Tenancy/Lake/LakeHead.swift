// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// The present state of one Iceberg table. It exists before the table's first file and until its last one is deleted,
/// so no folder is forgotten. `Lake` makes and drops it, and a worker writes the rest.
public struct LakeHead: Row, Hashable {
    public static let kind = "lake-head"

    public enum State: String, Codable, CaseIterable, Sendable {
        /// No worker has taken it yet.
        case starting
        case backfilling, current
        /// Its worker makes progress, but does not keep the lag.
        case behind
        /// Its worker cannot go on, for the `reason`.
        case stopped
        /// No `LakeTable` names it. A worker deletes its folder, and then the row.
        case dropped
    }

    /// Records that left the topic before a worker had read them.
    public struct Gap: Codable, Hashable, Sendable {
        /// The `cause` of a gap that lacks only some of its records, which may have been tombstones.
        public static let compactedCause = "compacted"

        public var partition: Int32
        /// The first missing offset, and the first one after the gap.
        public var from, to: Int64
        public var cause: String
        public var at: Timestamp

        public init(partition: Int32, from: Int64, to: Int64, cause: String, at: Timestamp) {
            (self.partition, self.from, self.to, self.cause, self.at) = (partition, from, to, cause, at)
        }

        public var isCompacted: Bool { cause == Self.compactedCause }
    }

    /// Iceberg's `table-uuid`.
    public var id: String
    public var environment, topic: String
    /// `ENVIRONMENT/NAMESPACE/NAME-UUID/`, within the lake.
    public var folder: String
    public var createdAt: Timestamp
    /// Every write raises it, and a worker's write holds only on the version that it began from.
    public var version = 0
    /// The id of the `LakeLease` of its last writer.
    public var worker: String?
    public var state = State.starting
    /// One word for metrics and alerts while it is stopped, such as `store`.
    public var cause: String?
    /// Why it is stopped or behind, as a sentence that every account may read.
    public var reason: String?
    /// The name of the present `metadata.json` within the lake; nil before the first commit.
    public var metadataFile: String?
    public var snapshotID: Int64?
    public var committedAt: Timestamp?
    /// It has all records that were committed before this time. `LakeEntry.completeUntil` may know a later one.
    public var completeUntil: Timestamp?
    /// Of the present snapshot.
    public var recordCount: Int64 = 0, errorCount: Int64 = 0, fileCount = 0, byteCount: Int64 = 0
    /// A failure is a row with `_error`.
    public var outcomes: RecentOutcomes?
    /// The offsets that it lacked at the last write.
    public var lagRecords: Int64 = 0
    /// The masked fields that all its files obey.
    public var maskedFields: [String] = []
    /// The latest erasure orders that all its files obey.
    public var erasures: [String] = []
    /// Rises whenever files were replaced for an erasure or a mask, so that caches drop theirs.
    public var purgeCount = 0
    public var custody = LakeCustody()
    public var current: LakeCurrent?
    public var gaps: [Gap] = []
    /// The offsets of all gaps so far, except compacted ones. `gaps` has only the latest.
    public var missingCount: Int64?
    /// Set if it began after its topic had deleted records, or has dropped rows while it had no current state. It
    /// has all records after this time, apart from its `gaps`.
    public var lacksRecordsBefore: Timestamp?
    /// An abridged copy of what its snapshot says; nil if its topic has lost none of its rows.
    public var lostRows: LostRows?
    /// Set while the latest records have a schema that cannot be mapped, and so are rows with `_error`.
    public var hasUnmappedSchema: Bool?
    /// For the first fields that have several columns, the paths of those. Only the table's readers may see them.
    public var splitColumns: [[String]]?
    /// Set if it has columns for fields, and rows whose value is outside them.
    public var hasRawValues: Bool?
    /// The rows that its retention keeps because their age is unknown; nil if there are none.
    public var undatedCount: Int?
    /// Why files cannot be merged or deleted, as sentences that every account may read.
    public var upkeepTrouble: String?
    /// Set while deletions pause until an operator claims the lake.
    public var awaitsClaim: Bool?
    /// Set while its topic has no new record: the `LakeLease.run` whose `checkedAt` holds for it.
    public var quietRun: Int64?
    /// The metadata file that the company's own catalog has, and why it lacks a later one.
    public var outsideFile, outsideTrouble: String?
    /// Set while that catalog may have an entry for the current state.
    public var hasOutsideState: Bool?
}

/// A lake worker's sign of life.
public struct LakeLease: Row, Hashable {
    public static let kind = "lake-worker"

    public var id: String
    public var host: String
    public var seenAt: Timestamp
    /// 0 once the worker has stopped in order.
    public var leaseMilliseconds: Int64
    /// All tables with its `run` as their `quietRun` are complete up to this time, so that they need no write.
    public var checkedAt: Timestamp?
    /// Differs with each start of the worker.
    public var run: Int64?
    /// Version 0.6.0 infers columns only if this is 3 for all workers.
    private var columnRules: Int?

    public init(id: String, host: String, seenAt: Timestamp, leaseMilliseconds: Int64, checkedAt: Timestamp? = nil) {
        (self.id, self.host, self.seenAt) = (id, host, seenAt)
        (self.leaseMilliseconds, self.checkedAt) = (leaseMilliseconds, checkedAt)
        columnRules = 3
    }

    public func isLive(at now: Timestamp) -> Bool { now <= seenAt.advanced(byMilliseconds: leaseMilliseconds) }
}
