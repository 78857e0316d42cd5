// SPDX-License-Identifier: Apache-2.0

internal import KafkaProtocol
internal import Metadata
internal import Primitives
internal import Shard
internal import StorageEngine
internal import WireProtocol

/// Finds out whether a consumer that reads at an entrance is beyond the end of the leader's log.
///
/// A follower cannot know that, and answers OFFSET_NOT_AVAILABLE. Other consumers then return to the leader, but this
/// one takes the entrance for the leader and would never reset its offset.
final class LogEndChecks {
    private enum Check {
        case asking
        case beyond(Offset, validUntil: Instant)
    }

    /// Long enough for the consumer's next attempt.
    private static let validMilliseconds: Int64 = 5_000

    private var checks: [PartitionID: Check] = [:]

    /// Whether the leader has just said that `offset` is out of range. If not, it is asked for the next fetch.
    func isOutOfRange(_ offset: Offset, in id: PartitionID, _ context: RequestContext) -> Bool {
        let shard = context.connection.shard
        guard context.entrances?.leader(behind: id) != nil, let epoch = shard.image.partition(id)?.leaderEpoch else {
            return false
        }
        switch checks[id] {
        case .asking?: return false
        case .beyond(offset, let validUntil)? where shard.now < validUntil:
            checks[id] = nil
            return true
        default: checks[id] = .asking
        }
        // The current epoch ends where the leader's log ends.
        LeaderQuery(.offsetForLeaderEpoch, [(id, epoch, Int64(epoch.rawValue))]).answer(context) { [self] answers in
            guard case .success(let end?) = answers[0], offset > end.offset else { return checks[id] = nil }
            checks[id] = .beyond(offset, validUntil: shard.now.advanced(byMilliseconds: Self.validMilliseconds))
        }
        return false
    }
}
