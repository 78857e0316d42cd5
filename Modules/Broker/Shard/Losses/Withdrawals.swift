// SPDX-License-Identifier: Apache-2.0

internal import ClusterControl
internal import ControllerNode
internal import Metadata
internal import Primitives
internal import Settings

/// Takes the replicas that lack committed records out of leadership, the in-sync set and the eligible replicas.
///
/// Such a replica leads again only when it has copied those records from a leader, or after an unclean election.
/// - SeeAlso: docs/contributing/decisions/0084-committed-records-stay.md
final class Withdrawals {
    private static let pauseMilliseconds: Int64 = 200
    private static let proposalCountMax = 1_000

    private unowned let shard: BrokerShard
    /// The leader epoch in which each replica was found to lack records.
    private var lacking: [PartitionID: LeaderEpoch] = [:]
    /// The replicas that the metadata may still trust.
    private var due: Set<PartitionID> = []
    private var isAsking = false

    init(shard: BrokerShard) { self.shard = shard }

    func begin(_ partition: Partition) {
        lacking[partition.id] = max(partition.leaderEpoch, shard.image.partition(partition.id)?.leaderEpoch ?? .none)
        shard.roles.follow(partition, in: partition.leaderEpoch)
        partition.recovery.discarded(mayBeAcknowledged: true)
        becomeDue(partition.id)
    }

    func forget(_ id: PartitionID) { lacking[id] = nil }

    /// Whether a replica must not lead. Call this for each change of the partition, because a leader that has not
    /// noticed the loss may have taken the replica back into the in-sync set.
    func bars(_ partition: Partition) -> Bool {
        guard !lacking.isEmpty, let epoch = lacking[partition.id] else { return false }
        let isAccepted = shard.image.losses(of: partition.id).contains {
            $0.cause == nil && $0.electedLeader == shard.node.id && $0.leaderEpoch > epoch
        }
        guard partition.recovery.mustAskPeers, !isAccepted else {
            forget(partition.id)
            return false
        }
        becomeDue(partition.id)
        return true
    }

    private func becomeDue(_ id: PartitionID) {
        due.insert(id)
        guard !isAsking else { return }
        isAsking = true
        shard.schedule(afterMilliseconds: 0) { [weak self] in self?.ask() }
    }

    private func ask() {
        due = due.filter { proposal(for: $0) != nil }
        guard !due.isEmpty, !shard.isDraining else {
            isAsking = false
            return
        }
        guard shard.isRegistered, let broker = shard.image.broker(shard.node.id) else { return askLater() }
        let proposals = due.sorted().prefix(Self.proposalCountMax).compactMap(proposal)
        // The metadata shows what has been accepted, so the answer does not matter.
        shard.command(AlterPartitions(broker: broker.id, epoch: broker.epoch, proposals: proposals)) { [weak self] _ in
            self?.askLater()
        }
    }

    private func askLater() { shard.schedule(afterMilliseconds: Self.pauseMilliseconds) { [weak self] in self?.ask() } }

    private func proposal(for id: PartitionID) -> InSyncProposal? {
        guard lacking[id] != nil, let known = shard.image.partition(id),
            (known.inSyncReplicas + known.eligibleLeaderReplicas).contains(shard.node.id),
            known.leader == shard.node.id || shard.image.supports(.replicaWithdrawal)
        else { return nil }
        return InSyncProposal(
            partition: id, leaderEpoch: known.leaderEpoch, partitionEpoch: known.partitionEpoch, inSyncReplicas: [])
    }
}
