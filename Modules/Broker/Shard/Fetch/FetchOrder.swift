// SPDX-License-Identifier: Apache-2.0

/// What a session tells its `FetchWatch` on one shard. The watch answers with a `FetchReport`.
package struct FetchOrder: Sendable {
    package struct Terms: Sendable {
        let reader: RecordReader
        let byteCountMin: Int
        let byteCountMax: Int
        /// The client's quota of processing time, if the session's shard does not charge the work itself.
        package var rate: SharedRate?

        package init(reader: RecordReader, byteCountMin: Int, byteCountMax: Int, rate: SharedRate?) {
            (self.reader, self.byteCountMin, self.byteCountMax, self.rate) = (reader, byteCountMin, byteCountMax, rate)
        }

        /// Whether a quiet partition gives the same outcome under both terms.
        func hasReader(of other: Terms) -> Bool {
            reader.mayReadFollower == other.reader.mayReadFollower && reader.rack == other.reader.rack
                && reader.readsCommitted == other.reader.readsCommitted
        }

        /// Whether only the deadlines differ.
        package func matches(_ other: Terms) -> Bool {
            hasReader(of: other) && rate === other.rate
                && (byteCountMin, byteCountMax) == (other.byteCountMin, other.byteCountMax)
        }
    }

    /// One partition of the session.
    package struct Wanted: Sendable {
        package var address: ResolvedPartition
        package var target: FetchTarget
        /// Partitions get their share of a response in ascending rank.
        package var rank = 0

        package init(_ target: FetchTarget, at address: ResolvedPartition) {
            (self.target, self.address) = (target, address)
        }
    }

    package enum Change: Sendable {
        /// Replaces any partition that had the slot.
        case added(Wanted)
        case updated(Wanted)
        case removed
    }

    let number: Int
    let terms: Terms
    /// All that differs from the previous order. Slots are small numbers, which the session reuses.
    let changes: [(slot: Int, change: Change)]

    package init(number: Int, _ terms: Terms, changes: [(slot: Int, change: Change)]) {
        (self.number, self.terms, self.changes) = (number, terms, changes)
    }
}

/// The outcomes of the partitions that have moved, or that the client has not read to their end.
package struct FetchReport: Sendable {
    package typealias Outcome = Result<PartitionRead, ReadFailure>

    package let number: Int
    /// The number of the latest order.
    package let order: Int
    package let outcomes: [(slot: Int, outcome: Outcome)]
    package let byteCount: Int
    /// What the records hold of the `ResponseBudget`; nil if they are few.
    package let charge: ResponseCharge?
    /// Whether the response must be sent without waiting for more. The watch then assumes that the client moves past
    /// these records. Otherwise the next report has them again.
    package let isFinal: Bool
    /// Whether nothing is left to report until a partition moves.
    package let isCaughtUp: Bool
}

extension FetchReport.Outcome {
    package var recordByteCount: Int {
        if case .success(let read) = self { return read.records.byteCount }
        return 0
    }

    /// Whether the client must learn of this outcome at once: a failure, a divergence or a nearer replica.
    package var endsLongPoll: Bool {
        guard case .success(let read) = self else { return true }
        return read.divergence != nil || read.preferredReplica != nil
    }
}
