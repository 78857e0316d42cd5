// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// What a leader tells one follower about one partition, before the batches if there are any.
public struct AppendHeader: Hashable, Sendable {
    public var leaderEpoch: LeaderEpoch
    /// Where the batches begin in the leader's log; the follower's log must agree up to here.
    public var previous: OffsetAndEpoch
    public var order: AppendOrder
    public var highWatermark: Offset
    /// The leader's first offset; the follower's moves there.
    public var logStart: Offset

    public init(
        leaderEpoch: LeaderEpoch, previous: OffsetAndEpoch, order: AppendOrder = .append, highWatermark: Offset,
        logStart: Offset
    ) {
        self.leaderEpoch = leaderEpoch
        self.previous = previous
        self.order = order
        self.highWatermark = highWatermark
        self.logStart = logStart
    }
}

/// What the follower must do with its log.
///
/// An order that discards records names the log end that it applies to, so a duplicate or late frame discards nothing:
/// a log never has the same end offset and last epoch twice with different records.
public enum AppendOrder: Hashable, Sendable {
    /// Append the batches. Without batches, the header only updates the high watermark and the log start.
    case append
    /// Only report whether the log ends at the same offset and epoch as the leader's.
    case compare
    /// Truncate to the end of the given epoch, in whichever of the two logs it ends first (KIP-101, KIP-279).
    case cut(to: OffsetAndEpoch, ifEnding: OffsetAndEpoch)
    /// Drop everything and restart at this offset, because the logs have no retained record in common.
    case restart(at: Offset, ifEnding: OffsetAndEpoch)

    public var dropsRecords: Bool {
        switch self {
        case .append, .compare: false
        case .cut, .restart: true
        }
    }
}

/// A follower's answer about one partition.
public enum AppendAnswer: Hashable, Sendable {
    /// The follower's whole log is a prefix of the leader's, apart from what retention has deleted. Sent again as more
    /// of it becomes durable.
    case accepted(logEnd: Offset, durableEnd: Offset, logStart: Offset = .zero)
    /// The logs do not agree at `previous`; nothing was appended.
    case diverged(ReplicaStatus)
    /// A newer leader is known.
    case fenced(current: LeaderEpoch)
    /// The follower does not know the partition, or not yet.
    case notHere
    /// The follower's disk failed or the batches were invalid; nothing was appended.
    case failed
    /// The follower refuses an order, because it would drop committed records from this offset on.
    case conflict(from: Offset)
}
