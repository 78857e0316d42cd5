// SPDX-License-Identifier: Apache-2.0

public import Metering
public import Primitives

/// What became of the records that were written to a topic during some hours.
///
/// - SeeAlso: docs/guides/lineage.md
public struct Completeness: Hashable, Sendable {
    /// What one group did with the stored records. The figures add up to them.
    public struct Reading: Hashable, Sendable {
        public var read: Int64 = 0
        /// Not committed yet, or committed so recently that the reads may not have been reported.
        public var pending: Int64 = 0
        /// Skipped, or expired before the group read them.
        public var missed: Int64 = 0
        public var unverified: Int64 = 0
        /// Records that precede the place where the group began.
        public var beforeStart: Int64 = 0

        public init() {}
    }

    /// Numbers of records.
    public struct Figures: Hashable, Sendable {
        public var written: Int64 = 0
        public var lost: Int64 = 0
        /// By the name of the group.
        public var readings: [String: Reading] = [:]

        public init() {}

        /// It includes the records that retention or compaction has removed since.
        public var stored: Int64 { written - lost }
    }

    public struct Window: Hashable, Sendable {
        /// A full hour.
        public var start: Timestamp
        public var figures: Figures
    }

    /// Consecutive offsets of one partition that did not arrive, or are not known to have.
    public struct Gap: Hashable, Sendable {
        /// In the order of their severity.
        public enum Kind: String, CaseIterable, Codable, Sendable {
            /// The partition no longer has the records, although neither retention nor compaction removed them.
            case lost
            /// The log no longer has the records, and the group had not read them.
            case expired
            /// The group committed beyond records that none of its users was sent.
            case skipped
            /// The group may have skipped them: a crash took reports along, or the reads may be another group's.
            case unverified
            /// It looks like a skip, but the reports of the reads may still arrive.
            case unconfirmed
            /// A leader crashed before it reported these writes. They are being counted from the log.
            case uncounted

            public var isFailure: Bool { [.lost, .expired, .skipped].contains(self) }
        }

        public var kind: Kind
        /// Nil for the kinds that concern all groups.
        public var group: String?
        public var partition: PartitionIndex
        public var offsets: Range<Offset>
        /// For `uncounted`, the number of offsets.
        public var recordCount: Int64
    }

    public enum Verdict: String, CaseIterable, Codable, Sendable {
        /// Every counted record is stored, and was read.
        case complete
        /// Nothing is wrong so far, but records wait to be read or counted.
        case pending
        /// Nothing is known to be wrong, but some reads cannot be proved, or the hours precede a restore.
        case unverified
        /// Records were lost or missed.
        case incomplete
    }

    /// The hours in which records were written, ascending.
    public internal(set) var windows: [Window] = []
    public internal(set) var total = Figures()
    /// The most severe kind first, then by group, partition and offset.
    public internal(set) var gaps: [Gap] = []
    /// The offsets that are in no figure yet: the latest writes, and the gaps of kind `uncounted`.
    public internal(set) var uncountedOffsetCount: Int64 = 0
    /// The offsets in which the share of transaction markers was estimated. Examining them makes the figures exact.
    public internal(set) var estimated: [PartitionIndex: OffsetSet] = [:]
    /// Whether the hours begin before the topic was restored. What was written or lost until then is in no figure.
    public internal(set) var precedesRestore = false

    /// - Parameter readings: Those of the groups to judge.
    public func verdict(on readings: some Collection<Reading>) -> Verdict {
        if total.lost > 0 || readings.contains(where: { $0.missed > 0 }) { return .incomplete }
        if precedesRestore || readings.contains(where: { $0.unverified > 0 }) { return .unverified }
        let isWaiting = readings.contains { $0.pending > 0 } || gaps.contains { $0.kind == .uncounted }
        return isWaiting ? .pending : .complete
    }

    public var verdict: Verdict { verdict(on: total.readings.values) }
}

extension Completeness.Figures {
    static func += (total: inout Self, more: Self) {
        total.written.addClamping(more.written)
        total.lost.addClamping(more.lost)
        total.readings.merge(more.readings) { known, more in
            var sum = known
            sum.read.addClamping(more.read)
            sum.pending.addClamping(more.pending)
            sum.missed.addClamping(more.missed)
            sum.unverified.addClamping(more.unverified)
            sum.beforeStart.addClamping(more.beforeStart)
            return sum
        }
    }
}
