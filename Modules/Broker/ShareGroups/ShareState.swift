// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// Why a group gives a record up.
public enum DeadLetterCause: UInt8, Sendable {
    case rejected = 1
    case deliveryCountReached = 2
}

/// What a share partition keeps through a change of leader: which records are finished, and how often the others
/// have failed. Locks are not part of it.
public struct ShareState: Equatable, Sendable {
    /// Consecutive records that have been read and are not finished.
    public struct Run: Equatable, Sendable {
        public var offsets: Range<Offset>
        /// The deliveries that have ended without success.
        public var failureCount: Int16
        /// Present if the records wait for their dead letters, and no longer for a member.
        public var cause: DeadLetterCause?

        public init(_ offsets: Range<Offset>, failureCount: Int16 = 0, cause: DeadLetterCause? = nil) {
            (self.offsets, self.failureCount, self.cause) = (offsets, failureCount, cause)
        }
    }

    /// Ascending, disjoint and below `end`. Every other record below `end` is finished.
    public var runs: [Run]
    /// The first offset that the group has never read.
    public var end: Offset
    /// The leader epoch of the log that the offsets refer to; `.none` if an operator or a link has set them.
    public var logEpoch: LeaderEpoch

    public init(end: Offset, runs: [Run] = [], logEpoch: LeaderEpoch = .none) {
        (self.end, self.runs, self.logEpoch) = (end, runs, logEpoch)
    }

    /// The first offset that is not finished: Kafka's share-partition start offset.
    public var startOffset: Offset { runs.first?.offsets.lowerBound ?? end }

    /// The records that have been read and are not finished.
    public var inFlightCount: Int64 { runs.reduce(0) { $0 + $1.offsets.length } }

    /// The offsets below `highWatermark` that are not finished (KIP-1226).
    public func lag(below highWatermark: Offset) -> Int64 {
        inFlightCount + max(0, highWatermark.distance(from: end))
    }

    /// Whether every record that `other` has finished is finished here too.
    public func covers(_ other: ShareState) -> Bool {
        var rest = other.runs[...]
        let unread = end < other.end ? [end..<other.end] : []
        for open in runs.map(\.offsets) + unread {
            var next = open.lowerBound
            while next < min(open.upperBound, other.end) {
                rest = rest.drop { $0.offsets.upperBound <= next }
                guard let run = rest.first, run.offsets.contains(next) else { return false }
                next = run.offsets.upperBound
            }
        }
        return true
    }

    /// Forgets the offsets from `logEnd` on, which the log does not have or has given to other records.
    public mutating func truncate(to logEnd: Offset) {
        end = min(end, logEnd)
        runs.removeAll { $0.offsets.lowerBound >= logEnd }
        guard let last = runs.last?.offsets else { return }
        runs[runs.count - 1].offsets = last.lowerBound..<min(last.upperBound, logEnd)
    }
}

extension Range where Bound == Offset {
    var length: Int64 { upperBound.distance(from: lowerBound) }
}
