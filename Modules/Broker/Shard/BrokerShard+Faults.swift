// SPDX-License-Identifier: Apache-2.0

internal import Metadata
internal import NodeRuntime
internal import Primitives
package import StorageEngine

/// An unbroken series of disk failures for one partition.
struct DiskRefusal {
    let since: Instant
    var last: Instant
}

extension BrokerShard {
    /// Reports a fault of a log. A full disk or a failed log affects every shard.
    package func noteFault(_ fault: LogFault) {
        if case .disk(let fault) = fault, !fault.isOutOfSpace {
            missingFiles.note(fault)
            return logger.error(
                "\(fault.operation) of \(fault.target) failed with error \(fault.errno)", limitedBy: "disk fault")
        }
        ask(Self.controllerShard, { shard, reply in reply(shard.dataDirectory.note(fault)) }, then: { (_: Void) in })
    }

    /// Logs and counts a refusal if the disk has caused it, and returns it. Damage is reported by the repairer.
    @discardableResult
    func noted(_ refusal: ReadRefusal, of partition: Partition) -> ReadRefusal {
        guard case .disk(let fault) = refusal, !fault.isTemporary else { return refusal }
        metrics.reads.failureCount += 1
        missingFiles.note(fault)
        partition.damage.failedReads = FailedReads(fault, at: now, after: partition.damage.failedReads)
        logger.error(
            "a read of partition \(partition.folder) failed with error \(fault.errno) in \(fault.target)",
            limitedBy: "read")
        return refusal
    }

    func note(_ damage: LogDamage, in partition: Partition) {
        do throws(DiskFault) {
            try partition.withLog { log throws(DiskFault) in try log.note(damage, on: disk) }
        } catch { noteFault(.disk(error)) }
    }

    /// Records whether the disk refused to open or write a partition's log.
    func note(diskRefuses: Bool, _ id: PartitionID) {
        if diskRefuses {
            refusals[id, default: DiskRefusal(since: now, last: now)].last = now
        } else if !refusals.isEmpty {
            refusals[id] = nil
        }
    }

    /// Whether this broker should give up leadership because a synchronize hangs, or because the disk has been refusing
    /// for too long a partition that another replica could lead.
    package var hasStalledDisk: Bool { diskStall != nil }

    var diskStall: Unfitness.Reason? {
        func isLong(since begin: Instant, until end: Instant) -> Bool {
            end >= max(begin, resumedAt ?? begin).advanced(byMilliseconds: DiskHealth.stallMilliseconds)
        }
        if let since = synchronizer.oldestStart, isLong(since: since, until: now) { return .diskFrozen }
        let isRefusing = refusals.contains { id, refusal in
            // A log that could not be opened counts as failing until now, however rarely it is retried.
            let last = metrics.unopened[id] == nil ? refusal.last : now
            return isLong(since: refusal.since, until: last) && hasSuccessor(id)
        }
        return isRefusing ? .diskFailed : nil
    }

    /// Whether this broker leads a partition, by the metadata, and another one could.
    private func hasSuccessor(_ id: PartitionID) -> Bool {
        image.partition(id)?.leader == node.id && hasOtherReplica(id)
    }

    /// Whether another broker that is alive could lead a partition.
    func hasOtherReplica(_ id: PartitionID) -> Bool {
        guard let partition = image.partition(id) else { return false }
        return (partition.inSyncReplicas + partition.eligibleLeaderReplicas).contains { other in
            other != node.id && image.broker(other)?.isActive == true
        }
    }
}
