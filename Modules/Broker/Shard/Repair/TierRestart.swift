// SPDX-License-Identifier: Apache-2.0

internal import Metadata
internal import NodeRuntime
internal import Primitives
internal import StorageEngine
internal import Tiering

// The tier wins every election: what a leader has committed to the store stays part of the partition. So an elected
// replica whose log does not lead up to the tier's end begins a new log there. That happens after an unclean election,
// after the loss of a disk, and in a restored topic.

extension Partition {
    /// Whether the log ends before the tier does, or has other records there.
    var lacksTierEnd: Bool {
        guard let pointer = tier.pointer, pointer.end > log.logStartOffset else { return false }
        guard pointer.end <= log.writtenOffset else { return true }
        // Damage can hide where an epoch begins, and a restart would drop the records after the tier's end.
        return pointer.lastEpoch != .none && log.damages.isEmpty && log.epoch(of: pointer.end - 1) != pointer.lastEpoch
    }
}

extension ReplicaRoles {
    /// How long one attempt waits for the object store.
    static let storeMilliseconds: Int64 = 5_000
    static let restartPauseMilliseconds: Int64 = 200

    /// Restarts the log of an elected replica at the tier's end, and then gives it its role again.
    func restartAtTierEnd(_ partition: Partition) {
        guard !partition.tier.isRestarting, let pointer = partition.tier.pointer else { return }
        partition.tier.isRestarting = true
        let epoch = partition.leaderEpoch
        let deadline = shard.now.advanced(byMilliseconds: Self.storeMilliseconds)
        let reply = shard.answering(by: deadline, else: nil) { (manifest: Manifest?) in
            // An empty tier has no transaction that could lack a marker.
            guard manifest != nil || pointer.start >= pointer.end || partition.tier.lacksObject(at: shard.now) else {
                return awaitStore(for: partition)
            }
            // The ids of a restored topic's producers may be another cluster's, which this one hands out again. The log
            // needs them only to end their transactions, and forgets them then.
            let areOwn =
                !pointer.isAdopted && manifest?.topic.clusterID == shard.image.life.name(in: shard.node.clusterID)
            // After a failback the manifest, and so its producers, may still reach past the pointer.
            let isCut = manifest.map { $0.end > pointer.end } ?? false
            let producers = manifest.map { !isCut && (areOwn || !$0.openTransactions.isEmpty) ? $0.producers : .empty }
            // A restore has sealed the remote log, or has named its open transactions itself.
            let mayOmit = isCut || areOwn && manifest?.mayOmitTransactions(named: pointer.manifestName) == true
            let proceed = { shard.discardInTurn { self.restart(partition, at: pointer, producers: producers) } }
            guard manifest == nil || mayOmit, pointer.start < pointer.end, partition.tier.pointer == pointer else {
                return proceed()
            }
            if mayOmit {
                shard.logger.warning(
                    "\(partition.folder): a transaction that was open at offset \(pointer.end) gets no marker, because "
                        + "the manifest does not list it", limitedBy: "tier omits transactions")
            }
            shard.lossReports.reportLostOutcomes(of: partition.id, at: pointer.end, in: epoch) { isNamed in
                if isNamed { proceed() } else { assignLater(partition) }
            }
        }
        shard.tierReader.indexes.manifest(of: partition, reply: reply)
    }

    /// Leaves the partition without a leader, and tries again. Only the store knows which markers the log lacks.
    func awaitStore(for partition: Partition) {
        partition.tier.hasMissedStore = true
        shard.logger.warning(
            "\(partition.folder) has no leader until the object store answers, because its log has lost records",
            limitedBy: "tier restart waits")
        assignLater(partition)
    }

    func assignLater(_ partition: Partition) {
        shard.schedule(afterMilliseconds: Self.restartPauseMilliseconds) {
            partition.tier.isRestarting = false
            if let known = currentImage(of: partition) { assign(known, to: partition) }
        }
    }

    private func restart(_ partition: Partition, at pointer: TierPointer, producers: SharedBytes?) {
        partition.tier.isRestarting = false
        guard let known = currentImage(of: partition) else { return }
        // Another broker may have been elected meanwhile, and may have committed more.
        guard known.leader == shard.node.id, known.leaderEpoch == partition.leaderEpoch,
            partition.tier.pointer == pointer,
            partition.lacksTierEnd
        else { return assign(known, to: partition) }
        let end = partition.log.writtenOffset
        do throws(LogFault) {
            var history = LogHistory(producers: producers, lastEpoch: pointer.lastEpoch)
            history.keepsTransactions = pointer.start < pointer.end
            try partition.discard(because: "the log restarts at the end of the remote log", shard.logger) {
                log throws(LogFault) in
                try log.resetDiscarding(to: pointer.end, after: history, on: shard.blockingDisk)
            }
        } catch {
            shard.noteFault(error)
            shard.note(diskRefuses: true, partition.id)
            shard.schedule(afterMilliseconds: Self.restartPauseMilliseconds) {
                restart(partition, at: pointer, producers: producers)
            }
            return
        }
        partition.damage.clear()
        shard.note(diskRefuses: false, partition.id)
        shard.logger.notice(
            "\(partition.folder): the log ended at \(end), and restarts at \(pointer.end), where the remote log ends",
            limitedBy: "tier restart")
        if producers == nil {
            shard.logger.warning(
                "\(partition.folder) leads without its earlier producers, because its manifest cannot be read",
                limitedBy: "tier producers")
        }
        assign(known, to: partition)
    }
}
