// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import Replication
internal import StorageEngine

/// Whether a replica leads or follows, with the state that only this role has.
enum ReplicaRole {
    case leader(PartitionLeadership)
    /// Also the role of a replica that does not know its leader yet, or that was elected and cannot lead yet.
    case follower(FollowerReplica)

    /// The first offset that replication does not know to be committed.
    var highWatermark: Offset {
        switch self {
        case .leader(let leadership): leadership.replica.highWatermark
        case .follower(let replica): replica.highWatermark
        }
    }

    /// Changes a follower's state. Returns nil on a leader. `change` must not call the partition.
    @inline(__always)
    mutating func withFollower<Result>(_ change: (inout FollowerReplica) -> Result) -> Result? {
        guard case .follower(var replica) = self else { return nil }
        defer { self = .follower(replica) }
        return change(&replica)
    }
}

/// What a partition has for as long as this broker leads it, which may be for several epochs in a row.
///
/// It is a class because the payload of an enum cannot be changed in place.
final class PartitionLeadership {
    /// The leader of the current epoch.
    var replica: LeaderReplica
    /// When this broker began to lead in the current epoch.
    var since: Instant
    /// Sends records to the followers. Nil if there are none.
    unowned(safe) var replicator: Replicator? {
        didSet { written = replicator == nil ? nil : written ?? WrittenBatches() }
    }
    /// The batches written in this round, kept for the followers. Nil exactly when `replicator` is.
    var written: WrittenBatches?
    /// Present if there are followers and the topic replicates through the object store.
    var backlog: RelayBacklog?
    /// The end of the last urgent batch that is staged. Nothing before it may wait for the object store.
    var urgentEnd: Offset?
    /// The followers whose next append waits for the device.
    var coldAppends: [NodeID: ColdAppend] = [:]
    /// The unanswered requests to transaction coordinators about transactions that begin on this partition. They end
    /// with the leadership, because the next leader may write the transaction's marker.
    var verifications: [ProducerID: PendingVerification] = [:]

    init(_ replica: LeaderReplica, since: Instant) { (self.replica, self.since) = (replica, since) }

    /// Reads `replica` in place. A call through the property would first copy it and retain its arrays.
    @inline(__always)
    func inspect<Value>(_ read: (inout LeaderReplica) -> Value) -> Value { read(&replica) }

    /// Whether the partition may sleep, because no deadline of its followers or its backlog is running.
    var isSettled: Bool { inspect { $0.isSettled } && backlog?.isEmpty != false }

    func awaits(_ follower: NodeID) -> Bool { inspect { $0.awaits(follower) } }
    func hasNext(for follower: NodeID) -> Bool { inspect { $0.hasNext(for: follower) } }
}
