// SPDX-License-Identifier: Apache-2.0

internal import Metadata
internal import NodeRuntime
package import Primitives
internal import StorageEngine

/// What retention has removed on one shard.
package struct RetentionCounters: Sendable {
    package private(set) var byteCount: UInt64 = 0
    package private(set) var segmentCount: UInt64 = 0

    fileprivate mutating func removed(_ decision: RetentionDecision) {
        byteCount += UInt64(decision.byteCount)
        segmentCount += UInt64(decision.segments.count)
    }
}

/// The periodic work on the logs of a shard.
package struct Maintenance {
    let shard: BrokerShard

    /// Starts the periodic tasks: retention, checkpoints and the expiry of producers.
    func start() {
        shard.schedule(afterMilliseconds: shard.limits.retentionCheckMilliseconds) {
            shard.missingFiles.checkAll()
            maintainSoon(shard.partitions.keys)
            for driver in shard.groups.inOrder { driver.forgetDeletedTopics() }
            shard.replicas.openLeftOut()
            shard.resources.descriptors.releaseIdle()
            start()
        }
    }

    /// Applies retention to these partitions soon, for example after a trim, a change of settings, or on a full disk.
    package func maintainSoon(_ ids: some Sequence<PartitionID>) {
        shard.schedule(afterMilliseconds: 0) { shard.walk(ids.lazy.compactMap { shard.partitions[$0] }, maintain) }
    }

    private func maintain(_ partition: Partition) {
        // Purge first: on a full disk the other steps may fail until space is freed.
        purge(partition)
        // This deletes no data, so a sleep of the machine counts.
        if shard.knowsTime { partition.withLog { $0.expireProducers(at: shard.wallClock) } }
        if partition.scheduled.retention == .idle {
            applyRetention(to: partition)
        } else {
            partition.scheduled.retention = .movingAndDue
        }
        shard.checkpointer.consider(partition)
        shard.resources.reviewSoon(partition)
    }

    private func applyRetention(to partition: Partition) {
        let decision = retention(of: partition)
        let start = max(decision.newLogStart, shard.tierWriter[partition.id]?.logStartMin ?? .zero)
        guard !decision.isEmpty || start > partition.log.logStartOffset else { return }
        let disk = shard.disk(toWrite: partition)
        do throws(LogFault) {
            try partition.withLog { log throws(LogFault) in try log.rollIfRemoved(by: decision, on: disk) }
        } catch { return shard.noteFault(error) }
        partition.scheduled.retention = .moving
        shard.checkpointer.advanceStart(of: partition, to: start) { hasMoved in
            // A start that the tier has moved can leave more for retention to remove.
            let isDue = partition.scheduled.retention == .movingAndDue || hasMoved && start > decision.newLogStart
            partition.scheduled.retention = .idle
            if hasMoved { noteRemoval(decision, from: partition) }
            guard shard.partitions[partition.id] === partition else { return }
            shard.mirrors.startMoved(of: partition)
            if isDue { maintainSoon([partition.id]) } else { purge(partition) }
        }
    }

    private func noteRemoval(_ decision: RetentionDecision, from partition: Partition) {
        shard.metrics.retention.removed(decision)
        guard let first = decision.segments.first else { return }
        shard.logger.info(
            "retention removed offsets \(first) to \(decision.newLogStart - 1) of "
                + "\(partition.topic)-\(partition.id.index) from the disk (\(decision.byteCount) bytes)")
    }

    private func retention(of partition: Partition) -> RetentionDecision {
        let bound = shard.tierWriter.retentionBound(of: partition)
        guard !partition.mirror.awaitsFailback else {
            // The disk may still be freed of what the tier has.
            let stored = partition.tier.pointer.flatMap { $0.start < $0.end ? min($0.end, bound) : nil }
            return partition.log.retention(at: shard.expiryTime, below: stored ?? partition.log.logStartOffset)
        }
        let decision = partition.log.retention(at: shard.expiryTime, below: bound)
        guard !shard.mirrors.mayRemove(below: decision.newLogStart, from: partition) else { return decision }
        return partition.log.retention(at: shard.expiryTime, below: min(bound, partition.log.logEndOffset - 1))
    }

    /// Deletes the files of removed segments once `file.delete.delay.ms` has passed, or at once on a full disk.
    func purge(_ partition: Partition) {
        let wall = shard.wallClock
        partition.withLog {
            $0.purgeRemoved(
                at: shard.directory == .full ? Timestamp(.max) : wall, on: shard.disk,
                nextTicket: { shard.nextTicket() })
        }
        guard let next = partition.log.nextPurge, !partition.scheduled.isPurgeDue else { return }
        partition.scheduled.isPurgeDue = true
        shard.schedule(afterMilliseconds: max(1, next.rawValue - wall.rawValue)) { [weak partition] in
            guard let partition else { return }
            partition.scheduled.isPurgeDue = false
            if shard.partitions[partition.id] === partition { purge(partition) }
        }
    }

    /// The size of the removed segments that wait for `purge`. On a full disk they are deleted first.
    package var removedByteCount: Int64 {
        shard.partitions.values.reduce(0) { $0 + $1.inspectLog { $0.removedByteCount(on: shard.disk) } }
    }
}
