// SPDX-License-Identifier: Apache-2.0

internal import Primitives

/// The high watermark of a source's leader, and when it held.
struct SourceMark {
    let end: Offset
    let askedAt: Timestamp
    let answeredAt: Instant
}

/// The source's follower that a mirror reads in place of the leader (KIP-392), and whether it keeps up.
struct ReadReplica {
    /// How long the follower may take to offer what its leader has had.
    private static let patienceMilliseconds: Int64 = 5_000

    let broker: NodeID
    /// The leader's latest answer.
    private(set) var mark: SourceMark
    /// The end that the follower has to reach next.
    private var goal: SourceMark
    /// How far the follower has records for the mirror.
    var offeredEnd: Offset

    init(_ broker: NodeID, from offset: Offset, _ mark: SourceMark) {
        self.broker = broker
        self.mark = mark
        goal = mark
        offeredEnd = offset
    }

    var isBehind: Bool { mark.answeredAt.milliseconds(since: goal.answeredAt) > Self.patienceMilliseconds }

    mutating func see(_ new: SourceMark) {
        mark = new
        if offeredEnd >= goal.end { goal = new }
    }
}
