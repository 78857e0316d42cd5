// SPDX-License-Identifier: Apache-2.0

import Metadata
import Primitives
import Shard
import StorageEngine

/// Holds the leaders and the metadata of one cluster to their promises about the mirrored topic.
final class MirrorChecker {
    /// A failback's loss manifest.
    struct Loss {
        let generation: Int32
        let manifest: LossManifest
    }

    private let world: World
    private let cluster: String
    private let durability: DurabilityChecker
    /// The high watermark that the leader of each epoch has reached.
    private var watermarks: [PartitionID: [LeaderEpoch: Offset]] = [:]
    private var cuts: [PartitionID: [LogCut]] = [:]
    private(set) var losses: [Loss] = []

    init(world: World, cluster: String) {
        (self.world, self.cluster, durability) = (world, cluster, DurabilityChecker(world: world))
    }

    /// What was committed up to `epoch`, and no failback has cut off by then.
    func committedEnd(of id: PartitionID, in epoch: LeaderEpoch) -> Offset {
        let ends = (watermarks[id] ?? [:]).filter { $0.key <= epoch }.map { reached, end in
            (cuts[id] ?? []).filter { reached < $0.epoch && $0.epoch <= epoch }.reduce(end) { min($0, $1.offset) }
        }
        return ends.max() ?? .zero
    }

    /// Call this after every round of the partition's shard.
    func observe(_ partition: Partition, at broker: SimulatedBroker, knowing image: MetadataImage) {
        durability.observe(partition, at: broker)
        guard partition.isLeader, broker.process.isAlive else { return }
        let (id, epoch, log) = (partition.id, partition.leaderEpoch, partition.log)
        let reached = watermarks[id]?[epoch]
        if reached == nil {
            let committed = committedEnd(of: id, in: epoch)
            world.check(
                log.logEndOffset >= committed, "only a failback drops what was committed",
                "\(broker.process.address) leads partition \(id.index) up to \(log.logEndOffset), not \(committed)")
        }
        if reached.map({ $0 < partition.highWatermark }) ?? true {
            watermarks[id, default: [:]][epoch] = partition.highWatermark
            world.note(
                "high watermark", broker.process.address, Int64(id.index.rawValue), Int64(epoch.rawValue),
                partition.highWatermark.rawValue)
        }
        let state = image.mirrorPartition(id)
        guard state.isSealed, let handover = state.handover else { return }
        world.check(
            log.openTransactions.allSatisfy { $0.firstOffset >= handover.end },
            "a takeover leaves no transaction of the source open",
            "\(broker.process.address), partition \(id.index): \(log.openTransactions) before \(handover.end)")
    }

    func published(_ image: MetadataImage, after old: MetadataImage) {
        guard let topic = image.topic(named: LinksScene.topic), let mirror = image.mirror(topic.id) else { return }
        for (id, partition) in zip(topic.partitionIDs, topic.partitions) {
            let (state, before) = (image.mirrorPartition(id), old.mirrorPartition(id))
            let (index, leader) = (Int64(id.index.rawValue), NodeAddress(.broker, Int64(partition.leader.rawValue)))
            if partition != old.partition(id) {
                world.note(
                    "decides", leader, index, Int64(partition.leaderEpoch.rawValue),
                    partition.inSyncReplicas.reduce(0) { $0 * 10 + Int64($1.rawValue % 10) })
            }
            if let handover = state.handover, before.handover == nil, mirror.state == .takingOver {
                world.note("hands over", leader, index, handover.stableEnd.rawValue, handover.end.rawValue)
                check(handover, of: id, in: partition.leaderEpoch)
            }
            guard let cut = state.cut, cut != before.cut else { continue }
            world.note("fails back", leader, index, Int64(cut.epoch.rawValue), cut.offset.rawValue)
            world.check(
                before.handover?.aborted.allSatisfy { $0.firstOffset >= cut.offset } ?? true,
                "a failback cuts off the transactions that the successor has aborted",
                "\(cluster), partition \(id.index): at \(cut.offset), after \(before.handover?.aborted ?? [])")
            world.check(
                image.tier(of: topic.id)?.folder == old.tier(of: topic.id)?.folder
                    && image.tierPointer(of: id)?.end ?? .zero <= cut.offset,
                "a failback keeps the tier, and ends it at the cut", "\(cluster), partition \(id.index)")
            cuts[id, default: []].append(cut)
            durability.allow(cut, of: id)
            if cut.offset < before.handover?.stableEnd ?? .zero { world.tally.reach(.copiedAnew) }
            guard let manifest = image.losses(of: id).first(where: { $0.leaderEpoch == cut.epoch }) else { continue }
            world.tally.reach(.tailSaved)
            losses.append(Loss(generation: mirror.generation, manifest: manifest))
        }
    }

    private func check(_ handover: Handover, of id: PartitionID, in epoch: LeaderEpoch) {
        if !handover.aborted.isEmpty { world.tally.reach(.sourceTransactionAborted) }
        let committed = committedEnd(of: id, in: epoch)
        world.check(
            handover.end == committed, "a handover is where the committed log ends",
            "\(cluster), partition \(id.index): \(handover.end), and \(committed) is committed")
    }
}
