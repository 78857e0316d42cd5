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
    /// How long the partition stays without a leader for the sake of the manifest's producers.
    private static let manifestMilliseconds: Int64 = 5_000
    private static let restartPauseMilliseconds: Int64 = 200

    /// Restarts the log of an elected replica at the tier's end, and then gives it its role again.
    func restartAtTierEnd(_ partition: Partition) {
        guard !partition.tier.isRestarting, let pointer = partition.tier.pointer else { return }
        partition.tier.isRestarting = true
        let restart = { (producers: SharedBytes?) in
            shard.discardInTurn { self.restart(partition, at: pointer, producers: producers) }
        }
        // The producers of a restored topic may be those of another cluster, whose ids this one hands out again.
        guard !pointer.isAdopted else { return restart(nil) }
        let deadline = shard.now.advanced(byMilliseconds: Self.manifestMilliseconds)
        let reply = shard.answering(by: deadline, else: nil, restart)
        shard.tierReader.indexes.manifest(of: partition) { [own = shard.node.clusterID] manifest in
            reply(manifest.map { $0.topic.clusterID == own ? $0.producers : .empty })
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
            let history = LogHistory(producers: producers, lastEpoch: pointer.lastEpoch)
            try partition.discard { log throws(LogFault) in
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
        if producers == nil, !pointer.isAdopted {
            shard.logger.warning(
                "\(partition.folder) leads without its earlier producers, because its manifest cannot be read",
                limitedBy: "tier producers")
        }
        assign(known, to: partition)
    }
}
