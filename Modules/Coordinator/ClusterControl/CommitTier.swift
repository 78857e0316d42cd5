// SPDX-License-Identifier: Apache-2.0

public import Metadata
public import Primitives
internal import Settings

/// The pointer that a leader wants for one partition. The manifest and all that it names must be in the store.
public struct TierCommit: Hashable, Sendable, Codable {
    public var partition: PartitionID
    /// The id of the folder that the leader has written to.
    public var folder: TopicID
    /// The sequence of the pointer that this one replaces; 0 if there is none.
    public var previousSequence: Int64
    /// Its `epoch` is the leader's.
    public var pointer: TierPointer

    public init(partition: PartitionID, folder: TopicID, previousSequence: Int64, pointer: TierPointer) {
        self.partition = partition
        self.folder = folder
        self.previousSequence = previousSequence
        self.pointer = pointer
    }
}

public enum TierCommitRefusal: Error, Hashable, Sendable, Codable {
    /// The topic is gone, or its tier was switched off since the leader wrote.
    case notTiered
    /// The broker does not lead the partition in the pointer's epoch.
    case notLeader
    /// The pointer has changed since.
    case staleSequence(current: Int64)
    /// The sequence does not rise, the start or the end goes back, or the start is past the end.
    case invalidPointer
}

/// Moves the pointers of a leader's partitions. Each commit succeeds or is refused independently.
///
/// A commit that is sent again succeeds while its pointer is in effect, so a lost answer does no harm.
public struct CommitTier: ControllerCommand {
    public static var name: String { "CommitTier" }

    /// The leader that asks.
    public var broker: NodeID
    public var commits: [TierCommit]

    public init(broker: NodeID, commits: [TierCommit]) { (self.broker, self.commits) = (broker, commits) }

    /// The results, in request order.
    public typealias Outcome = [Result<Done, TierCommitRefusal>]

    public func decide(on state: ControllerState, using entropy: inout Entropy) -> Decision<Outcome> {
        var draft = Draft(state)
        let outcome = commits.map { commit in
            Result { () throws(TierCommitRefusal) in try accept(commit, in: &draft) }
        }
        return Decision(outcome, draft)
    }

    private func accept(_ commit: TierCommit, in draft: inout Draft) throws(TierCommitRefusal) -> Done {
        let (id, new) = (commit.partition, commit.pointer)
        guard draft.image.tier(of: id.topic)?.folder.id == commit.folder, let partition = draft.image.partition(id)
        else { throw .notTiered }
        let old = draft.image.tierPointer(of: id)
        if old == new { return Done() }
        guard partition.leader == broker, partition.leaderEpoch == new.epoch else { throw .notLeader }
        let sequence = old?.sequence ?? 0
        guard commit.previousSequence == sequence else { throw .staleSequence(current: sequence) }
        guard new.sequence > sequence, new.start <= new.end, !new.isAdopted else { throw .invalidPointer }
        if let old, new.start < old.start || new.end < old.end { throw .invalidPointer }
        draft.add(.tierCommitted(folder: commit.folder, id.index, new))
        return Done()
    }
}
