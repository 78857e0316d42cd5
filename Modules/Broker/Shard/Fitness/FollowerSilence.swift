// SPDX-License-Identifier: Apache-2.0

/// Tells whether a follower answers the frames of one shard, whichever partitions they carry.
///
/// It counts checks and not time. A leader that is short of CPU time reads its sockets between two checks, and so does
/// not take its own delay for the follower's silence.
struct FollowerSilence {
    /// A dropped follower counts against fitness after this many checks without an answer.
    private static let lostCheckCount = 3

    /// A follower answers each frame once, and also the opening of a link.
    private var owedAnswerCount = 1
    private var hasAnsweredSinceCheck = false
    private var silentCheckCount = 0
    /// Whether the leader has proposed to drop the follower from an in-sync set since its last answer.
    private var isDropped = false

    /// Whether the follower owed an answer at the last check, and had sent none since the check before.
    var isSilent: Bool { silentCheckCount > 0 }
    /// Whether the follower was dropped and stays silent. One that is merely slow keeps answering.
    var isLost: Bool { isDropped && silentCheckCount >= Self.lostCheckCount }

    mutating func frameSent() { owedAnswerCount += 1 }

    mutating func answered() {
        owedAnswerCount -= 1
        hasAnsweredSinceCheck = true
        isDropped = false
    }

    /// The frames in flight will get no answer, but the next link owes its first one.
    mutating func linkLost() { owedAnswerCount = 1 }

    mutating func dropped() { isDropped = true }

    mutating func check() {
        silentCheckCount = owedAnswerCount > 0 && !hasAnsweredSinceCheck ? silentCheckCount + 1 : 0
        hasAnsweredSinceCheck = false
    }
}
