// SPDX-License-Identifier: Apache-2.0

package import Primitives

/// What a session tells its `FetchWatch` on one shard. The watch answers with a `FetchReport`.
package struct FetchOrder: Sendable {
    /// What consecutive orders mostly have in common. It is a class, so that they share it without a copy.
    package final class Terms: Sendable {
        let reader: RecordReader
        let byteCountMin: Int
        let byteCountMax: Int
        /// The client's quota of processing time.
        let rate: SharedRate?

        package init(reader: RecordReader, byteCountMin: Int, byteCountMax: Int, rate: SharedRate?) {
            (self.reader, self.byteCountMin, self.byteCountMax, self.rate) = (reader, byteCountMin, byteCountMax, rate)
        }

        /// Whether a quiet partition gives the same outcome under both terms.
        func hasReader(of other: Terms) -> Bool {
            self === other
                || reader.mayReadFollower == other.reader.mayReadFollower && reader.rack == other.reader.rack
                    && reader.readsCommitted == other.reader.readsCommitted
        }

        package func matches(_ other: Terms) -> Bool {
            self === other
                || hasReader(of: other) && rate === other.rate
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

    package struct Change: Sendable {
        /// A small number, which the session reuses.
        let slot: Int
        /// Nil if the partition is removed.
        let wanted: Wanted?
        /// Whether it replaces any partition that had the slot.
        let isNew: Bool

        package init(slot: Int, wanted: Wanted?, isNew: Bool) {
            (self.slot, self.wanted, self.isNew) = (slot, wanted, isNew)
        }
    }

    let number: Int
    let terms: Terms
    /// How long a read waits for a busy disk.
    let deadline: Instant
    /// All that differs from the previous order.
    let changes: [Change]

    package init(number: Int, _ terms: Terms, until deadline: Instant, changes: [Change]) {
        (self.number, self.terms, self.deadline, self.changes) = (number, terms, deadline, changes)
    }
}

/// The outcomes of the partitions that have moved, or that the client has not read to their end.
package struct FetchReport: Sendable {
    package typealias Outcome = Result<PartitionRead, ReadFailure>

    package struct Item: Sendable {
        package let slot: Int
        package let outcome: Outcome
        /// Where the client will fetch next once it has the records; nil if there are none.
        package internal(set) var expectedOffset: Offset?
    }

    package let number: Int
    /// The number of the latest order.
    package let order: Int
    package let items: [Item]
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
