// SPDX-License-Identifier: Apache-2.0

public import Metadata
public import Primitives
internal import Settings

/// Stores what the leaders of mirrors have learned about their sources. The note of a former leader changes nothing.
public struct NoteContinuity: ControllerCommand {
    public static var name: String { "NoteContinuity" }

    public struct Note: Hashable, Sendable, Codable {
        public var partition: PartitionID
        public var leaderEpoch: LeaderEpoch
        public var changes: [Continuity.Change]

        public init(_ changes: [Continuity.Change], of partition: PartitionID, in leaderEpoch: LeaderEpoch) {
            (self.changes, self.partition, self.leaderEpoch) = (changes, partition, leaderEpoch)
        }
    }

    public var notes: [Note]

    public init(_ notes: [Note]) { self.notes = notes }

    public func decide(on state: ControllerState, using entropy: inout Entropy) -> Decision<Done> {
        var draft = Draft(state)
        for note in notes
        where state.image.mirror(note.partition.topic)?.state == .mirroring
            && state.image.partition(note.partition)?.leaderEpoch == note.leaderEpoch
        {
            draft.changeContinuity(of: note.partition) { for change in note.changes { $0.apply(change) } }
        }
        return Decision(Done(), draft)
    }
}

/// Records that an operator knows what mirrors have missed.
public struct AcceptMirrorGaps: ControllerCommand {
    public static var name: String { "AcceptMirrorGaps" }

    /// These mirrors copy again, although they may have missed tombstones or markers.
    public var missedDeletes: [TopicID]
    /// These mirrors go past the offsets that have expired, and forget those that they have skipped or not verified.
    public var skips: [TopicID]

    public init(missedDeletes: [TopicID], skips: [TopicID]) {
        (self.missedDeletes, self.skips) = (missedDeletes, skips)
    }

    public func decide(on state: ControllerState, using entropy: inout Entropy) -> Decision<Done> {
        var draft = Draft(state)
        for id in missedDeletes.compactMap(state.image.topic).flatMap(\.partitionIDs) {
            draft.changeContinuity(of: id) { $0.acceptsMissedDeletes = $0.missedDeletesStart != nil }
        }
        for id in skips.compactMap(state.image.topic).flatMap(\.partitionIDs) {
            draft.changeContinuity(of: id) {
                if state.image.supports(.acceptedSkips) { $0.acceptLastSkip() }
                ($0.skips, $0.unverifiedEnd) = ([], nil)
            }
        }
        return Decision(Done(), draft)
    }
}

extension Draft {
    mutating func changeContinuity(of id: PartitionID, _ change: (inout Continuity) -> Void) {
        var continuity = image.continuity(of: id)
        change(&continuity)
        if continuity != image.continuity(of: id) { add(.link(.continuitySet(id, continuity))) }
    }
}
