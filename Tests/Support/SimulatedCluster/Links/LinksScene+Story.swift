// SPDX-License-Identifier: Apache-2.0

import ClusterControl
import KafkaAdminProtocol
import KafkaProtocol
import Metadata
import Primitives
import Shard

// The operator submits the commands that `myelin link` submits, and waits for what it waits for.
extension LinksScene {
    private static let linkName = "standby"

    func writeStory() {
        let (first, second) = (clusters[0], clusters[1])
        let topic = drawTopic()
        var original = topic
        // The mirror then has the longer retention, and must take no start of its source for a trim.
        let keepsHistory = !first.has(.tier) && world.streams.workload.chance(1, in: 2)
        if keepsHistory { original.configs.append(.init(name: "retention.bytes", value: "\(1 << 40)")) }
        story.step("creates the topic", until: { first.topic != nil }) {
            if first.hasAllBrokers { _ = first.submit(CreateTopics([original])) }
        }
        story.once("starts producers") { [self] in startProducers(at: first, generation: 0) }
        story.pause(upTo: .seconds(4))
        let trimsLate = world.streams.workload.chance(2, in: 3)
        isTrimmedBeforeLink = first.has(.trimming) && !trimsLate
        if isTrimmedBeforeLink { trim(first, wholly: false) }
        story.step("creates the link", until: { second.image.link(named: Self.linkName) != nil }) {
            _ = second.submit(AlterLink(Self.linkName, [.create(second.link(Self.linkName, topic: Self.topic))]))
        }
        story.step("starts the mirror", until: { second.mirror != nil }) {
            guard second.hasAllBrokers, let id = first.topic?.id else { return }
            _ = second.submit(StartMirrors(link: Self.linkName, [NewMirror(topic, of: Self.topic, id: id)]))
        }
        if first.has(.trimming), trimsLate {
            story.pause(upTo: .seconds(3))
            cutOffDuringTransaction(first, from: second)
            // The mirror misses the abort markers, and its next records of these producers are mostly committed.
            story.once("aborts the transactions") { [self] in producers[0]?.forEach { $0.abortsNext = true } }
            story.pause(upTo: .seconds(6))
            trim(first, wholly: world.streams.workload.chance(2, in: 3))
            story.once("reaches the source") { first.isCutOff = false }
            if !keepsHistory, world.streams.workload.chance(1, in: 2) { awaitTrim(at: second) }
        }
        for generation in 1...world.streams.workload.pick([1, 1, 2, 2, 3] as [Int32]) {
            let (old, new) = generation.isMultiple(of: 2) ? (second, first) : (first, second)
            story.pause(upTo: .seconds(6))
            if world.streams.workload.chance(1, in: 4) {
                promote(new, over: old, in: generation)
            } else {
                failOver(to: new, from: old, in: generation)
            }
            failBack(old, to: new, in: generation)
        }
        story.pause(upTo: .seconds(4))
        story.step("retires the producers") { [self] in retireProducers(before: .max) }
    }

    private func drawTopic() -> NewTopic {
        var configs: [NewTopic.Config] = [
            .init(name: "cleanup.policy", value: compacts ? "compact,delete" : "delete"),
            // Clocks of brokers jump.
            .init(name: "message.timestamp.after.max.ms", value: "1000000000000"),
            .init(
                name: "segment.ms", value: "\(world.streams.workload.pick([500, 2_000, compacts ? 500 : 3_600_000]))"),
        ]
        if clusters[0].has(.tier) {
            configs += TierWorkload.drawSettings(in: world) + [.init(name: TierWorkload.isOn, value: "true")]
        }
        return NewTopic(name: Self.topic, partitionCount: partitionCount, replicationFactor: 3, configs: configs)
    }

    /// Waits for the mirror to have an open transaction, unless the faults end first.
    private func cutOffDuringTransaction(_ source: LinkedCluster, from mirror: LinkedCluster) {
        story.step("cuts the source off") { [world] in
            source.isCutOff = mirror.hasOpenTransaction || !world.isDisturbed
            return source.isCutOff
        }
    }

    /// Deletes the first records of partition 0, so that its mirror begins later than at offset 0, or skips some.
    private func trim(_ cluster: LinkedCluster, wholly: Bool) {
        let partition = TopicPartition(topic: Self.topic, partition: PartitionIndex(0))
        let caller = KafkaCaller(of: newClient(), in: cluster)
        let isTrimmed = { [ledger] in
            guard let id = cluster.id(of: partition), let start = ledger.trimmed[id.index] else { return false }
            return cluster.ids.allSatisfy { cluster.replica(id, at: $0).map { $0.startOffset >= start } ?? false }
        }
        story.step("trims", until: isTrimmed) { [self] in
            guard let end = cluster.leadingReplica(of: partition)?.lastStableOffset, end > .zero else { return }
            let start =
                ledger.trimmed[partition.partition] ?? end
                - (wholly ? 0 : Int64(world.streams.workload.index(below: Int(end.rawValue))))
            ledger.trimmed[partition.partition] = start
            caller.call(DeleteRecordsRequest(partition, below: start), version: 2, at: .leader(partition)) { _ in
                caller.forget(.leader(partition))
            }
        }
    }

    private func awaitTrim(at mirror: LinkedCluster) {
        let partition = TopicPartition(topic: Self.topic, partition: PartitionIndex(0))
        story.step("awaits the trim at the mirror") { [ledger] in
            guard let id = mirror.id(of: partition), let leader = mirror.leader(of: id) else { return false }
            // A leader that has not seen the source's start before the trim keeps its records.
            let keepsHistory = mirror.image.continuity(of: id).historyEnd ?? .zero > leader.startOffset
            return keepsHistory || leader.startOffset >= ledger.trimmed[id.index] ?? .zero
        }
    }

    private func promote(_ new: LinkedCluster, over old: LinkedCluster, in generation: Int32) {
        promotions.insert(generation)
        stopWrites(of: old, for: new, in: generation)
        story.step("drains the mirror") {
            zip(old.topic?.partitionIDs ?? [], new.topic?.partitionIDs ?? []).allSatisfy { source, mirror in
                guard let had = old.progress(of: source), let has = new.progress(of: mirror) else { return false }
                return !had.isWritable && had.lastStableOffset == had.logEnd && has.highWatermark >= had.logEnd
            }
        }
        takeOver(by: new, in: generation)
        story.once("has promoted") { [world] in world.tally.reach(.promoted) }
    }

    /// The old cluster takes writes until it hears of the failover.
    private func failOver(to new: LinkedCluster, from old: LinkedCluster, in generation: Int32) {
        if world.streams.workload.chance(2, in: 3) {
            cutOffDuringTransaction(old, from: new)
            story.pause(upTo: .seconds(3))
        }
        takeOver(by: new, in: generation)
        story.pause(upTo: .seconds(4))
        story.once("has failed over") { [world] in
            old.isCutOff = false
            world.tally.reach(.failedOver)
        }
        guard world.streams.workload.chance(1, in: 2) else { return }
        stopWrites(of: old, for: new, in: generation)
        story.pause(upTo: .seconds(2))
    }

    private func takeOver(by new: LinkedCluster, in generation: Int32) {
        story.step("orders the takeover", until: { new.mirror?.generation == generation }) { [self] in
            _ = new.submit(TakeOver(link: Self.linkName, topics: nil))
            reportAsFormerLeaders(of: new, in: generation)
            for cluster in clusters { commitAsFormerLeaders(of: cluster) }
        }
        story.once("starts producers") { [self] in startProducers(at: new, generation: generation) }
        story.step("awaits the takeover") { new.mirror?.state == .writable }
    }

    /// Submits the handovers that the leaders of the previous epoch would report, ahead of those of the current leaders.
    private func reportAsFormerLeaders(of cluster: LinkedCluster, in generation: Int32) {
        guard let topic = cluster.topic else { return }
        let reports = zip(topic.partitionIDs, topic.partitions).filter { $1.leaderEpoch.rawValue > 0 }.map {
            id, state in
            let epoch = LeaderEpoch(state.leaderEpoch.rawValue - 1)
            let handover = Handover(end: cluster.checker.committedEnd(of: id, in: epoch))
            return MirrorReport(.stopped(handover), of: id, in: epoch, generation: generation)
        }
        _ = cluster.submit(ReportMirrors(reports))
    }

    /// Submits tier commits of the previous epoch, which are valid in all else.
    private func commitAsFormerLeaders(of cluster: LinkedCluster) {
        guard let topic = cluster.topic, let tier = cluster.image.tier(of: topic.id) else { return }
        for (id, state) in zip(topic.partitionIDs, topic.partitions) where state.leaderEpoch.rawValue > 0 {
            guard let old = tier.pointer(of: id.index) else { continue }
            var late = old
            (late.epoch, late.sequence) = (LeaderEpoch(state.leaderEpoch.rawValue - 1), old.sequence + 1)
            let commit = TierCommit(
                partition: id, folder: tier.folder.id, previousSequence: old.sequence, pointer: late)
            _ = cluster.submit(CommitTier(broker: state.leader, commits: [commit]))
        }
    }

    private func stopWrites(of old: LinkedCluster, for new: LinkedCluster, in generation: Int32) {
        story.step("stops the writes", until: { old.mirror?.generation == generation }) { [self] in
            supersede(.stopWrites, old, by: new, in: generation)
        }
    }

    private func failBack(_ old: LinkedCluster, to new: LinkedCluster, in generation: Int32) {
        let crashes = world.streams.workload.chance(1, in: 3)
        story.once("plans the failback") { old.crashesAtCut = crashes }
        story.step(
            "orders the failback", until: { old.mirror?.generation == generation && old.mirror?.state != .superseded }
        ) {
            [self] in supersede(.failBack, old, by: new, in: generation)
        }
        story.step("awaits the failback") { [self] in
            retireProducers(before: generation) && old.mirror?.state == .mirroring
        }
        story.step("awaits the new producers") { [self] in producers[generation]?.allSatisfy(\.hasCommitted) == true }
    }

    private func supersede(_ step: Supersede.Step, _ old: LinkedCluster, by new: LinkedCluster, in generation: Int32) {
        guard let topic = old.topic, let successor = new.topic else { return }
        let handovers = successor.partitionIDs.compactMap { id in
            var handover = new.image.mirrorPartition(id).handover
            handover?.start = new.leader(of: id)?.startOffset
            return handover
        }
        _ = old.submit(
            Supersede(
                step, link: old.link(Self.linkName, topic: Self.topic),
                [
                    Successor(
                        of: topic.id, name: Self.topic, id: successor.id, generation: generation, handovers: handovers)
                ]))
    }
}
