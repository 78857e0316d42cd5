// SPDX-License-Identifier: Apache-2.0

internal import Metadata
internal import NodeRuntime
internal import Primitives
internal import StorageEngine

/// What a replica knows of the cluster link that mirrors its topic.
struct ReplicaMirror {
    /// The state of the topic's mirror while it refuses producers. `noteMirror` copies it from the metadata.
    fileprivate(set) var readOnlyState: Mirror.State?
    /// Whether the shard has scheduled the cut of a failback. The replica follows until it has made the cut.
    fileprivate var isCutDue = false
    /// The epoch of the latest cut that the log was seen to obey since it was opened.
    fileprivate var obeyedCutEpoch = LeaderEpoch.none

    /// Whether the log ends with its source's records, so that a marker of this cluster has no place in it.
    var belongsToSource: Bool { readOnlyState == .mirroring || readOnlyState == .takingOver }

    /// Whether the log may end with records that only it has, and that a failback has yet to save. Retention and
    /// compaction then pause.
    var awaitsFailback: Bool { readOnlyState == .superseded || readOnlyState == .savingTail }
}

extension Partition {
    /// Whether the log has records that a failback has ordered it to drop.
    fileprivate func defies(_ cut: LogCut) -> Bool {
        guard log.logEndOffset > cut.offset else { return false }
        let epoch = log.epoch(of: max(cut.offset, log.logStartOffset))
        // An empty log without an epoch has begun at a leader's log start, before the cut or after it. It has nothing
        // to lose by going back once, while the mirror can still copy what lies between.
        guard epoch == .none else { return epoch < cut.epoch }
        // The cut has lowered the tier's end, so a tier that reaches the log has those records already.
        let isCopied = tier.pointer?.end ?? .zero >= log.logEndOffset
        // A leader has made the cut before it leads. It would not notice that a matched follower goes back.
        let isConfirmed = isMatched && leaderEpoch >= cut.epoch
        return !isCopied && !isConfirmed && mirror.readOnlyState == .mirroring && mirror.obeyedCutEpoch < cut.epoch
    }
}

extension ReplicaRoles {
    private static let cutPauseMilliseconds: Int64 = 200

    /// Tells a partition whether the metadata lets producers write to it.
    func noteMirror(of partition: Partition) {
        let state = shard.image.mirror(partition.id.topic)?.state
        let isOpen = state == .writable || state == .takingOver && shard.image.mirrorPartition(partition.id).isSealed
        partition.mirror.readOnlyState = isOpen ? nil : state
    }

    /// Begins the cut of a failback if this replica has yet to make it. The replica follows meanwhile, and then takes
    /// its role.
    ///
    /// The order stays in the metadata, so it also binds a replica that was away, or that has copied an uncut one.
    /// - Returns: Whether the replica must wait for the cut.
    func maybeBeginCut(_ partition: Partition, in epoch: LeaderEpoch) -> Bool {
        guard let cut = shard.image.mirrorPartition(partition.id).cut else { return false }
        guard partition.defies(cut) else {
            partition.mirror.obeyedCutEpoch = cut.epoch
            return false
        }
        follow(partition, in: epoch)
        guard !partition.mirror.isCutDue else { return true }
        partition.mirror.isCutDue = true
        shard.discardInTurn { self.cut(partition) }
        return true
    }

    private func cut(_ partition: Partition) {
        partition.mirror.isCutDue = false
        guard let known = currentImage(of: partition) else { return }
        // The new leader's orders may have truncated the log meanwhile.
        if let cut = shard.image.mirrorPartition(partition.id).cut, partition.defies(cut) {
            let end = partition.log.logEndOffset
            do throws(LogFault) {
                try partition.discard(because: "a failback has ordered it", shard.logger) { log throws(LogFault) in
                    try log.lowerCompactionBounds(to: cut.offset, on: shard.blockingDisk)
                    guard cut.offset > log.logStartOffset else {
                        return try log.resetDiscarding(to: cut.offset, on: shard.blockingDisk)
                    }
                    try log.truncateDiscarding(from: cut.offset, on: shard.blockingDisk)
                }
            } catch {
                shard.noteFault(error)
                partition.mirror.isCutDue = true
                shard.schedule(afterMilliseconds: Self.cutPauseMilliseconds) { self.cut(partition) }
                return
            }
            let kept = partition.log.logEndOffset
            precondition(kept <= cut.offset, "\(partition.folder) ends at \(kept) after a cut at \(cut.offset)")
            shard.logger.notice(
                "\(partition.folder): a failback has cut the log from \(end) back to \(cut.offset)",
                limitedBy: "failback cut")
        }
        assign(known, to: partition)
    }
}
