// SPDX-License-Identifier: Apache-2.0

import ClusterControl
import Metadata
import Primitives
import Shard

/// Aims series of faults at the replicas of one partition after another. The nemesis alone would need hours for them.
final class Ambush {
    private enum Plan: CaseIterable {
        /// The leader gets a tail that nobody else has, and the next one does not know the last high watermark.
        case isolateLeader
        /// The same, and the leader comes back without its own high watermark.
        case isolateAndKillLeader
        /// The leader's frames and proposals arrive when it has been replaced.
        case delayLeader
        /// The in-sync set shrinks to the leader, while producers wait and retry.
        case isolateFollowers
        /// A follower falls behind again while the proposal to take it back is on its way.
        case delayProposal
        /// The same, and another replica takes the lead meanwhile.
        case delayProposalAndElect
        /// A replica loses its power with much that is not yet durable.
        case cutPowerOfSlowDisk

        var fault: Fault {
            switch self {
            case .isolateLeader, .isolateFollowers: .partition
            case .isolateAndKillLeader: .kill
            case .delayLeader, .delayProposal, .delayProposalAndElect: .clog
            case .cutPowerOfSlowDisk: .powerCut
            }
        }
    }

    private unowned let scene: BrokersScene
    /// The next plan begins when this partition's leader commits past this offset.
    private var trigger: (partition: PartitionID, end: Offset)?
    /// The partition whose leader is delayed until another one is elected.
    private var delayed: (partition: PartitionID, epoch: LeaderEpoch)?
    private var world: World { scene.world }

    init(scene: BrokersScene) { self.scene = scene }

    func lieInWait() {
        world.after(world.streams.process.span(.seconds(1), .seconds(6))) { [self] in
            guard world.isDisturbed else { return }
            // Damage needs a partition with all its replicas in sync, which is likeliest between two ambushes.
            for fault in [Fault.bitRot, .misdirectedWrite] where world.has(fault) && scene.disturb(with: fault) {
                world.tally[fault] += 1
            }
            let partitions = scene.checkedPartitions(in: scene.image)
            // Where the input is all that there is, it is also the target.
            let targets = partitions.filter { $0.topic != BrokersScene.topic || scene.zones != nil }
            if let (id, topic) = (targets.isEmpty ? partitions : targets).randomElement(using: &world.streams.process) {
                let leader = scene.leadingReplica(of: TopicPartition(topic: topic, partition: id.index))
                trigger = (id, leader?.highWatermark ?? .zero)
            }
            lieInWait()
        }
    }

    /// Call this after every round of the partition's shard.
    func observe(_ partition: Partition, at broker: SimulatedBroker) {
        if let (id, epoch) = delayed, id == partition.id, partition.isLeader, partition.leaderEpoch > epoch {
            delayed = nil
            later(world.streams.process.span(0, .milliseconds(100))) { [network = scene.network] in network.heal() }
        }
        guard let (id, end) = trigger, id == partition.id, partition.isLeader, partition.highWatermark > end else {
            return
        }
        trigger = nil
        let plan = world.streams.process.pick(Plan.allCases)
        let followers = scene.image.partition(id)?.replicas.filter { $0 != broker.id } ?? []
        guard world.has(plan.fault), followers.count >= 2 else { return }
        world.note("ambush", broker.process.address, Int64(Plan.allCases.firstIndex(of: plan) ?? 0))
        world.tally[plan.fault] += 1
        strike(plan, partition, ledBy: broker, followers.shuffled(using: &world.streams.process))
    }

    private func strike(_ plan: Plan, _ partition: Partition, ledBy broker: SimulatedBroker, _ followers: [NodeID]) {
        let (leader, network) = (scene.machine(of: broker), scene.network)
        let others = scene.machines.map(\.address).filter { $0 != leader.address }
        let controllers = scene.quorum.machines.map(\.address)
        // Longer than a broker's session.
        let long = world.streams.process.span(.milliseconds(2200), .seconds(4))
        switch plan {
        case .isolateLeader: separate(leader.address, from: others, for: long)
        case .isolateAndKillLeader:
            separate(leader.address, from: others, for: long)
            later(long / 3) { leader.kill() }
        case .delayLeader:
            for other in others { network.clog(leader.address, other, for: long) }
            delayed = (partition.id, partition.leaderEpoch)
        case .isolateFollowers: separate(leader.address, from: followers.map(scene.address), for: long)
        case .delayProposal, .delayProposalAndElect:
            let follower = scene.address(followers[0])
            if plan == .delayProposalAndElect {
                let reference = PartitionReference(topic: partition.topic, index: partition.id.index)
                let order = followers.reversed() + [broker.id]
                later(0) { [scene] in
                    _ = scene.submit(AlterPartitionReassignments([Reassignment(reference, to: order)]))
                }
            }
            network.clog(leader.address, follower, for: long)
            later(long - .milliseconds(50)) {
                for controller in controllers { network.clog(leader.address, controller, for: .milliseconds(1200)) }
            }
            later(long + world.streams.process.span(0, .milliseconds(300))) { [scene] in
                for other in scene.brokerMachines { network.clog(other.address, follower, for: .seconds(2)) }
                if plan == .delayProposalAndElect { _ = scene.submit(ElectLeaders(.preferred, partitions: nil)) }
            }
        case .cutPowerOfSlowDisk:
            let machine = world.streams.process.pick(scene.brokerMachines)
            machine.slowDisk(.milliseconds(700), for: long / 2)
            later(long / 2) { machine.cutPower() }
        }
    }

    private func separate(_ node: NodeAddress, from others: [NodeAddress], for span: Nanoseconds) {
        scene.network.cut([node], others)
        scene.network.cut(others, [node])
        later(span) { [network = scene.network] in network.heal() }
    }

    private func later(_ span: Nanoseconds, _ strike: @escaping () -> Void) {
        world.after(span) { [world] in if world.isDisturbed { strike() } }
    }
}
