// SPDX-License-Identifier: Apache-2.0

internal import Metadata
internal import Primitives

/// Whether the disk of this broker does its work: one that fails or hangs must not keep partitions from being led.
final class DiskHealth {
    /// A synchronize, a shard that waits for the disk, or a log that must take over records first, may take this long.
    static let patienceMilliseconds: Int64 = 5_000
    /// A look that is late by more says that the whole process stood still: a frozen virtual machine, SIGSTOP.
    private static let latenessMilliseconds: Int64 = 1_000

    private unowned let shard: BrokerShard
    private var lookedAt: Instant?
    private var askedAt: Instant?
    private var hasStalled = false

    init(shard: BrokerShard) { self.shard = shard }

    /// As of the last look. A stalled disk only counts where another broker could take over.
    var isGood: Bool { shard.directory != .failed && !((hasStalled || isUnanswered) && hasSuccessor) }

    private var isUnanswered: Bool {
        askedAt.map { shard.now >= $0.advanced(byMilliseconds: Self.patienceMilliseconds) } ?? false
    }

    /// Whether another broker is in sync with a partition of this one.
    private var hasSuccessor: Bool {
        shard.image.partitions(on: shard.node.id).contains { shard.hasOtherReplica($0) }
    }

    /// Asks all shards; what they say counts at the next look. One that does not answer waits for the disk.
    ///
    /// - Parameter interval: Milliseconds until the next look at most.
    func look(every interval: Int64) {
        let now = shard.now
        let lateSince = lookedAt?.advanced(byMilliseconds: interval + Self.latenessMilliseconds)
        lookedAt = now
        let stoodStill = lateSince.map { now >= $0 } ?? false
        guard askedAt == nil || stoodStill else { return }
        askedAt = now
        shard.askAll({ shard, reply in
            if stoodStill { shard.resumedAt = now }
            reply(shard.hasStalledDisk)
        }) { [weak self] (stalled: [Bool]) in
            self?.askedAt = nil
            self?.hasStalled = stalled.contains(true)
        }
    }
}

/// What the disk has refused again and again, with nothing between that it did.
struct DiskRefusal {
    let since: Instant
    var last: Instant
}

extension BrokerShard {
    /// Takes note whether the disk lets this broker do its part in a partition: write to the log, or open it at all.
    func note(diskRefuses: Bool, _ id: PartitionID) {
        if diskRefuses {
            refusals[id, default: DiskRefusal(since: now, last: now)].last = now
        } else if !refusals.isEmpty {
            refusals[id] = nil
        }
    }

    /// Whether others should lead what is led here: a synchronize does not end, or the disk refuses for too long what a
    /// partition needs that another replica could lead.
    package var hasStalledDisk: Bool {
        func isLong(since begin: Instant, until end: Instant) -> Bool {
            end >= max(begin, resumedAt ?? begin).advanced(byMilliseconds: DiskHealth.patienceMilliseconds)
        }
        if let since = oldestSynchronize, isLong(since: since, until: now) { return true }
        return refusals.contains { id, refusal in
            // What could not be opened is not there, however seldom that is tried.
            let last = metrics.unopened[id] == nil ? refusal.last : now
            return isLong(since: refusal.since, until: last) && hasSuccessor(id)
        }
    }

    /// Whether this broker leads a partition, by the metadata, and another one could.
    private func hasSuccessor(_ id: PartitionID) -> Bool {
        image.partition(id)?.leader == node.id && hasOtherReplica(id)
    }

    /// Whether another broker that is alive could lead a partition.
    fileprivate func hasOtherReplica(_ id: PartitionID) -> Bool {
        guard let partition = image.partition(id) else { return false }
        return (partition.inSyncReplicas + partition.eligibleLeaderReplicas).contains { other in
            other != node.id && image.broker(other)?.isActive == true
        }
    }
}
