// SPDX-License-Identifier: Apache-2.0

public import Metadata
public import Primitives

/// The in-sync set that a leader wants.
public struct InSyncProposal: Hashable, Sendable, Codable {
    /// A replica, as the leader knows it.
    public struct Member: Hashable, Sendable, Codable {
        public var broker: NodeID
        /// The broker epoch in which the replica caught up. If nil, a restart since then goes unnoticed (KIP-903).
        public var epoch: BrokerEpoch?

        public init(_ broker: NodeID, epoch: BrokerEpoch? = nil) {
            self.broker = broker
            self.epoch = epoch
        }
    }

    public var partition: PartitionID
    public var leaderEpoch: LeaderEpoch
    /// The partition epoch that the proposal is based on.
    public var partitionEpoch: PartitionEpoch
    /// The proposed members, including the leader. With none, the asking replica withdraws because it lacks
    /// committed records: it is no longer the leader, in sync or eligible. A follower may ask for that too.
    public var inSyncReplicas: [Member]

    public init(
        partition: PartitionID, leaderEpoch: LeaderEpoch, partitionEpoch: PartitionEpoch, inSyncReplicas: [Member]
    ) {
        self.partition = partition
        self.leaderEpoch = leaderEpoch
        self.partitionEpoch = partitionEpoch
        self.inSyncReplicas = inSyncReplicas
    }
}

/// The state of a partition after a proposal was applied.
public struct PartitionState: Hashable, Sendable, Codable {
    /// May differ from the proposing leader if the proposal completed a reassignment.
    public var leader: NodeID
    public var leaderEpoch: LeaderEpoch
    public var partitionEpoch: PartitionEpoch
    public var inSyncReplicas: [NodeID]

    public init(_ partition: PartitionImage) {
        leader = partition.leader
        leaderEpoch = partition.leaderEpoch
        partitionEpoch = partition.partitionEpoch
        inSyncReplicas = partition.inSyncReplicas
    }
}

public enum InSyncRefusal: Error, Hashable, Sendable, Codable {
    case unknownTopic
    case unknownPartition
    /// The proposal has newer epochs than this controller knows; ask the active one.
    case notController
    case fencedLeaderEpoch(current: LeaderEpoch)
    case notLeader(current: NodeID)
    /// The partition has changed since.
    case stalePartitionEpoch(current: PartitionEpoch)
    /// A member is not a replica or is listed twice, or the leader is missing.
    case invalidMembers
    /// A member is fenced, is shutting down, or has registered again since it caught up.
    case ineligible(NodeID)
}

public enum AlterPartitionsRefusal: Error, Hashable, Sendable, Codable {
    case unknownBroker(NodeID)
    /// The broker has registered again since.
    case staleBrokerEpoch(current: BrokerEpoch)
}

/// A leader's changes of in-sync sets (KIP-497, 841, 903). Each one succeeds or is refused independently.
public struct AlterPartitions: ControllerCommand {
    public static var name: String { "AlterPartitions" }

    /// The leader that asks, or a replica that withdraws.
    public var broker: NodeID
    public var epoch: BrokerEpoch
    public var proposals: [InSyncProposal]

    public init(broker: NodeID, epoch: BrokerEpoch, proposals: [InSyncProposal]) {
        self.broker = broker
        self.epoch = epoch
        self.proposals = proposals
    }

    /// The results, in request order.
    public typealias Outcome = Result<[Result<PartitionState, InSyncRefusal>], AlterPartitionsRefusal>

    public func decide(on state: ControllerState, using entropy: inout Entropy) -> Decision<Outcome> {
        guard let known = state.image.broker(broker) else { return Decision(.failure(.unknownBroker(broker))) }
        guard known.epoch == epoch else { return Decision(.failure(.staleBrokerEpoch(current: known.epoch))) }
        var draft = Draft(state)
        let outcomes = proposals.map { proposal in
            Result { () throws(InSyncRefusal) in try accept(proposal, in: &draft) }
        }
        return Decision(.success(outcomes), draft)
    }

    private func accept(_ proposal: InSyncProposal, in draft: inout Draft) throws(InSyncRefusal) -> PartitionState {
        guard draft.image.topic(proposal.partition.topic) != nil else { throw .unknownTopic }
        guard let partition = draft.image.partition(proposal.partition) else { throw .unknownPartition }
        try checkEpochs(of: proposal, partition)
        guard !proposal.inSyncReplicas.isEmpty else {
            draft.change(proposal.partition) { $0.remove(broker, because: .lostData) }
            return PartitionState(draft.image.partition(proposal.partition) ?? partition)
        }
        try checkMembers(of: proposal, partition, draft.image)
        let members = proposal.inSyncReplicas.map(\.broker)
        draft.change(proposal.partition) { change in
            change.inSync = partition.replicas.filter(members.contains)
            change.isConfirmed = true
        }
        // This is a second change, so that the proposal raises the partition epoch and cannot be accepted again.
        draft.handOver(proposal.partition)
        return PartitionState(draft.image.partition(proposal.partition) ?? partition)
    }

    private func checkEpochs(of proposal: InSyncProposal, _ partition: PartitionImage) throws(InSyncRefusal) {
        guard proposal.leaderEpoch <= partition.leaderEpoch, proposal.partitionEpoch <= partition.partitionEpoch else {
            throw .notController
        }
        guard proposal.leaderEpoch == partition.leaderEpoch else {
            throw .fencedLeaderEpoch(current: partition.leaderEpoch)
        }
        let withdraws = proposal.inSyncReplicas.isEmpty && partition.replicas.contains(broker)
        guard partition.leader == broker || withdraws else { throw .notLeader(current: partition.leader) }
        guard proposal.partitionEpoch == partition.partitionEpoch else {
            throw .stalePartitionEpoch(current: partition.partitionEpoch)
        }
    }

    private func checkMembers(
        of proposal: InSyncProposal, _ partition: PartitionImage, _ image: MetadataImage
    ) throws(InSyncRefusal) {
        let members = proposal.inSyncReplicas.map(\.broker)
        guard members.contains(broker), Set(members).count == members.count,
            members.allSatisfy(partition.replicas.contains)
        else { throw .invalidMembers }
        for member in proposal.inSyncReplicas {
            guard let known = image.broker(member.broker), known.isActive, member.epoch ?? known.epoch == known.epoch
            else { throw .ineligible(member.broker) }
        }
    }
}
