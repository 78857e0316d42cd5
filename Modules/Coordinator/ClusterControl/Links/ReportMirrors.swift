// SPDX-License-Identifier: Apache-2.0

public import Metadata
public import Primitives
internal import Settings

/// A step of a takeover or a failback that the leader of a partition has done.
public struct MirrorReport: Hashable, Sendable, Codable {
    public enum Step: Hashable, Sendable, Codable {
        /// The leader copies no more, and all that it has copied is committed.
        case stopped(Handover)
        /// The markers that abort the source's open transactions, and the reset of producers, are committed.
        case sealed
        /// What only this log has is committed in the topic for unmirrored records. The account counts those records.
        case saved(ReplicaAccount)
    }

    public var partition: PartitionID
    public var leaderEpoch: LeaderEpoch
    /// The mirror's generation, so that a late report does not count for a later takeover.
    public var generation: Int32
    public var step: Step
    /// With `.saved`: the partition's log start.
    public var start: Offset?

    public init(_ step: Step, of partition: PartitionID, in leaderEpoch: LeaderEpoch, generation: Int32) {
        (self.step, self.partition, self.leaderEpoch, self.generation) = (step, partition, leaderEpoch, generation)
    }
}

/// Records what leaders have done, and moves a mirror to its next state when all its partitions are through.
///
/// A report that is late or repeated changes nothing. The leader sees in the metadata whether its report has counted.
public struct ReportMirrors: ControllerCommand {
    public static var name: String { "ReportMirrors" }

    public var reports: [MirrorReport]

    public init(_ reports: [MirrorReport]) { self.reports = reports }

    public func decide(on state: ControllerState, using entropy: inout Entropy) -> Decision<Done> {
        var draft = Draft(state)
        for report in reports { note(report, in: &draft) }
        for id in Set(reports.map(\.partition.topic)).sorted() {
            guard var mirror = draft.image.mirror(id), let topic = draft.image.topic(id) else { continue }
            let partitions = topic.partitionIDs.map(draft.image.mirrorPartition)
            if mirror.state == .takingOver, partitions.allSatisfy(\.isSealed) {
                mirror.state = .writable
            } else if mirror.state == .savingTail, partitions.allSatisfy({ $0.savedTail != nil }) {
                cut(topic, on: state, in: &draft)
                (mirror.state, mirror.wasCompacted) = (.mirroring, nil)
            } else {
                continue
            }
            draft.add(.link(.mirrorSet(mirror)))
        }
        return Decision(Done(), draft)
    }

    private func note(_ report: MirrorReport, in draft: inout Draft) {
        guard let mirror = draft.image.mirror(report.partition.topic), mirror.generation == report.generation,
            draft.image.partition(report.partition)?.leaderEpoch == report.leaderEpoch
        else { return }
        var partition = draft.image.mirrorPartition(report.partition)
        switch (mirror.state, report.step) {
        case (.takingOver, .stopped(let handover)) where partition.handover == nil: partition.handover = handover
        case (.takingOver, .sealed) where partition.handover != nil && !partition.isSealed:
            (partition.isSealed, partition.cut) = (true, nil)
        case (.savingTail, .saved(let account)) where partition.savedTail == nil:
            partition.savedTail = account
            draft.changeContinuity(of: report.partition) { $0.startMin = report.start ?? .zero }
        default: return
        }
        draft.add(.link(.mirrorPartitionSet(report.partition, partition)))
    }

    /// Orders every replica to drop its tail, in a new leader epoch, and writes the loss manifests.
    private func cut(_ topic: TopicImage, on state: ControllerState, in draft: inout Draft) {
        let before = draft.image
        let cuts = FailbackCut.cuts(
            of: topic, after: topic.partitionIDs.map { before.mirrorPartition($0).handover ?? Handover(end: .zero) },
            in: before, EffectiveConfigs(settings: state.settings, image: before, node: .none)
        ) { before.mirrorPartition($0).savedTail?.end ?? .zero }
        for (plan, partition) in zip(cuts, topic.partitions) {
            let id = plan.partition
            guard let tail = before.mirrorPartition(id).savedTail else {
                preconditionFailure("\(id) has saved no tail")
            }
            let cut = LogCut(offset: plan.offset, epoch: partition.leaderEpoch.next)
            draft.add(.partitionChanged(PartitionChangeRecord(id: id, leader: partition.leader)))
            draft.add(.link(.mirrorPartitionSet(id, MirrorPartition(cut: cut))))
            if let tier = draft.image.tier(of: topic.id), let old = tier.pointer(of: id.index), old.end > cut.offset {
                draft.add(.tierCommitted(folder: tier.folder.id, id.index, old.cut(at: cut.offset)))
            }
            let (handover, isTiered) = (before.mirrorPartition(id).handover, before.tierPointer(of: id) != nil)
            draft.changeContinuity(of: id) { $0.restart(after: plan, handover, isTiered: isTiered) }
            guard tail.recordCount > 0 else { continue }
            var loss = LossManifest(
                partition: id, leaderEpoch: cut.epoch, electedLeader: tail.replica, lastKnownLeader: .none,
                inSyncReplicas: [], eligibleLeaderReplicas: [], time: state.time, logEnd: plan.stableEnd)
            loss.cause = LossManifest.Cause.failback
            loss.add(tail)
            draft.add(.lossRecorded(loss))
        }
    }
}

extension Continuity {
    /// Forgets what the partition knew of an earlier source. Keys that may have outlived their tombstones stay known
    /// for as long as the log stays.
    fileprivate mutating func restart(after cut: FailbackCut, _ handover: Handover?, isTiered: Bool) {
        var new = Continuity()
        if !cut.copiesAnew {
            new.unverifiedEnd = unverifiedEnd.map { min($0, cut.offset) }
            new.caughtUp = handover?.time.map { CaughtUp(end: cut.offset, time: $0) }
            (new.missedDeletesStart, new.acceptsMissedDeletes) = (missedDeletesStart, missedDeletesStart != nil)
            // A local log that begins after the cut cannot tell which transactions are open there.
            if isTiered, let end = handover?.end, cut.offset < end { new.markersEnd = end }
        } else {
            new.startMin = min(startMin, cut.stableEnd)
            let start = cut.history(from: new.startMin)?.upperBound ?? new.startMin
            if start < cut.stableEnd { new.recopied = start..<cut.stableEnd }
        }
        self = new
    }
}
