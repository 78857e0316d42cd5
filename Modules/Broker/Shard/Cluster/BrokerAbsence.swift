// SPDX-License-Identifier: Apache-2.0

internal import ClusterControl
internal import Metadata
internal import Primitives

/// Why the cluster cannot rely on this broker yet. A rolling restart must wait for this to clear, or partitions
/// would lose their leaders. A standalone node is never absent.
public enum BrokerAbsence: Hashable, Sendable, CustomStringConvertible {
    /// The broker is not registered, or is fenced.
    case notMember
    /// The controllers have gone back in time.
    case olderMetadata
    /// The broker has not yet joined the in-sync sets of this many of its partitions since it started.
    case notInSync(partitionCount: Int)

    /// One sentence without its full stop.
    public var description: String {
        switch self {
        case .notMember: "the broker is not a member of the cluster yet"
        case .olderMetadata: "\(RegisterBrokerRefusal.olderMetadata)"
        case .notInSync(let count): "the broker is not in sync yet with the leaders of \(count) partitions"
        }
    }
}

extension Membership {
    /// Why the cluster cannot rely on this broker yet.
    package func absence() -> BrokerAbsence? {
        guard shard.duties?.controller == nil else { return nil }
        guard shard.isMember else { return unmatchedPosition == nil ? .notMember : .olderMetadata }
        let awaited = (self.awaited ?? Set(shard.image.partitions(on: shard.node.id))).filter(isOutOfSync)
        self.awaited = awaited
        // A partition without a leader has nothing to catch up with.
        let count = awaited.count { shard.image.partition($0)?.leader != NodeID.none }
        return count == 0 ? nil : .notInSync(partitionCount: count)
    }

    /// Why this broker cannot stand in for another one now. Unlike `absence`, this covers faults after the start.
    ///
    /// - Complexity: O(partitions of this broker).
    package func syncObstacles() -> [String] {
        let id = shard.node.id
        // The metadata of an isolated broker is stale.
        guard !shard.isIsolated else { return ["the broker is cut off from its cluster"] }
        var obstacles: [String] = []
        if shard.image.broker(id)?.isInControlledShutdown == true { obstacles.append("the broker is stopping") }
        if shard.image.isFaulty(id), let reason = shard.image.broker(id)?.unfitness?.reason {
            obstacles.append("the broker is unfit: \(reason.clause)")
        }
        let count = shard.image.partitions(on: id).count {
            isOutOfSync($0) && shard.image.partition($0)?.leader != NodeID.none
        }
        if count > 0 { obstacles.append("the broker is out of sync in \(count) of its partitions") }
        return obstacles
    }

    /// Whether this broker's replica is missing from the in-sync set. A replica that a move is adding does not count,
    /// because the move may take hours and the partition still has its other replicas.
    private func isOutOfSync(_ id: PartitionID) -> Bool {
        guard let partition = shard.image.partition(id), partition.replicas.contains(shard.node.id) else {
            return false
        }
        return !partition.inSyncReplicas.contains(shard.node.id) && !partition.addingReplicas.contains(shard.node.id)
    }
}
