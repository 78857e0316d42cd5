// SPDX-License-Identifier: Apache-2.0

public import Primitives
internal import Settings

/// A topic and all its partitions.
public struct TopicImage: Hashable, Sendable {
    public let name: String
    public let id: TopicID
    /// By index, from 0 and without a gap.
    public internal(set) var partitions: [PartitionImage]
}

/// One partition as of the image.
public struct PartitionImage: Hashable, Sendable {
    public package(set) var replicas: [NodeID]
    public package(set) var inSyncReplicas: [NodeID]
    /// `.none` while no replica that may lead is live.
    public package(set) var leader: NodeID
    public package(set) var leaderEpoch: LeaderEpoch
    public package(set) var partitionEpoch: PartitionEpoch
    /// Replicas that are out of sync but have every acknowledged record, because none was acknowledged since they left
    /// the in-sync set (KIP-966).
    public package(set) var eligibleLeaderReplicas: [NodeID]
    /// The last leader of a leaderless partition; `.none` while it has a leader.
    public package(set) var lastKnownLeader: NodeID
    /// The `replicas` that a running reassignment adds.
    public package(set) var addingReplicas: [NodeID]
    /// The `replicas` that are removed when the reassignment completes.
    public package(set) var removingReplicas: [NodeID]

    public var isReassigning: Bool { !addingReplicas.isEmpty || !removingReplicas.isEmpty }

    /// The in-sync replicas that acks=all requires: `min.insync.replicas`, capped at the number of replicas. Replicas
    /// that a reassignment is adding do not count, or starting one could block producers.
    ///
    /// - Parameter configured: Nil if neither the topic nor the cluster sets it.
    public func inSyncMin(configured: Int?) -> Int {
        let replicaCount = max(1, replicas.count - addingReplicas.count)
        return min(configured ?? ReplicaDefaults.inSyncMin(replicaCount: replicaCount), replicaCount)
    }
}

extension PartitionImage {
    init(_ record: PartitionRecord) {
        replicas = record.replicas
        inSyncReplicas = record.inSyncReplicas
        leader = record.leader
        leaderEpoch = record.leaderEpoch
        partitionEpoch = record.partitionEpoch
        eligibleLeaderReplicas = record.eligibleLeaderReplicas
        lastKnownLeader = record.lastKnownLeader
        addingReplicas = record.addingReplicas
        removingReplicas = record.removingReplicas
    }

    mutating func apply(_ change: PartitionChangeRecord) {
        replicas = change.replicas ?? replicas
        inSyncReplicas = change.inSyncReplicas ?? inSyncReplicas
        eligibleLeaderReplicas = change.eligibleLeaderReplicas ?? eligibleLeaderReplicas
        lastKnownLeader = change.lastKnownLeader ?? lastKnownLeader
        addingReplicas = change.addingReplicas ?? addingReplicas
        removingReplicas = change.removingReplicas ?? removingReplicas
        if let newLeader = change.leader {
            leader = newLeader
            leaderEpoch = leaderEpoch.next
        }
        partitionEpoch = partitionEpoch.next
    }
}
