// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// What metadata says about a partition's replicas.
public struct Assignment: Hashable, Sendable {
    public var partitionEpoch: PartitionEpoch
    /// In the order of preference, the leader's node included.
    public var replicas: [NodeID]
    /// Committed in-sync members, the leader included.
    public var inSync: [NodeID]
    /// `min.insync.replicas`. If it exceeds the number of replicas, that number applies instead.
    public var inSyncCountMin: Int
    /// Replicas whose broker is fenced or shutting down: the controller would refuse them (KIP-841).
    public var ineligible: [NodeID]
    /// Replicas whose broker is known to be faulty, and without which enough healthy members stay in sync.
    public var dispensable: [NodeID] = []
    /// Whether an election has put all new replicas of a reassignment in sync while the reassignment is still open. The
    /// controller completes it when the leader confirms the in-sync set, which the leader does once it has the records
    /// of the departing replicas.
    public var awaitsConfirmation: Bool

    public init(
        partitionEpoch: PartitionEpoch, replicas: [NodeID], inSync: [NodeID], inSyncCountMin: Int,
        ineligible: [NodeID] = [], awaitsConfirmation: Bool = false
    ) {
        self.partitionEpoch = partitionEpoch
        self.replicas = replicas
        self.inSync = inSync
        self.inSyncCountMin = inSyncCountMin
        self.ineligible = ineligible
        self.awaitsConfirmation = awaitsConfirmation
    }

    var effectiveInSyncCountMin: Int { min(inSyncCountMin, replicas.count) }
}

/// A change of the in-sync set that the leader asks the controller for (AlterPartition, KIP-497).
public struct InSyncProposal: Hashable, Sendable {
    /// A proposed member, with the broker epoch that the leader sees on its link (KIP-903).
    public struct Member: Hashable, Sendable {
        public let node: NodeID
        /// −1 for the leader itself; the driver fills in its own broker epoch.
        public let brokerEpoch: Int64
    }

    public let leaderEpoch: LeaderEpoch
    /// The partition epoch that the proposal is based on. The controller refuses the proposal if it has a newer one.
    public let partitionEpoch: PartitionEpoch
    /// In the order of the replicas.
    public let members: [Member]

    public var nodes: [NodeID] { members.map(\.node) }
}

/// The result of a proposal.
public enum InSyncOutcome: Hashable, Sendable {
    case committed(PartitionEpoch, inSync: [NodeID])
    /// The controller has not applied it and will not: a member is not eligible (KIP-841, KIP-903).
    case ineligible(NodeID)
    /// The controller knows a newer leader epoch or partition epoch; a metadata update will bring the current state.
    case stale
    /// No answer came, so the proposal may have been applied. It is sent again, and its members count for the high
    /// watermark until the outcome is known.
    case unknown
}
