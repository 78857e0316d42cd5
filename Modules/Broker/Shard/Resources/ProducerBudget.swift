// SPDX-License-Identifier: Apache-2.0

internal import NodeRuntime
internal import Primitives
internal import Settings
package import StorageEngine

/// Keeps the producer states of a shard's logs within its part of `myelin.producer.states.max`.
///
/// Idle producers go first. Active ones go only if that is not enough, and only from the most crowded logs. A log
/// cannot recognize the retry of an evicted producer, so each such eviction is reported.
package final class ProducerBudget {
    package struct Numbers: Sendable {
        package let count: Int
        package let countMax: Int
        package let evictions: ProducerEvictions
        /// The partition that last evicted an active producer, if that was within the last hour.
        package let overrun: String?
    }

    private unowned let shard: BrokerShard
    private let countMax: Int
    private var evictions = ProducerEvictions()
    private var overrun: (partition: String, until: Instant)?
    /// The states of each log that has any, as of its last `recount`, and their sum.
    private var counts: [PartitionID: Int] = [:]
    private var count = 0
    /// The log that has evicted the most active producers since the last report.
    private var worst = (count: 0, partition: "")
    /// The most states since memory was last returned to the system.
    private var peakCount = 0

    private static let overrunMilliseconds: Int64 = 3_600_000
    /// About 4 MB. Less is not worth blocking the threads that allocate.
    private static let releasedCountMin = 16_384

    init(shard: BrokerShard) {
        self.shard = shard
        countMax = max(1, shard.node.settings[.producerStatesMax] / shard.node.shardCount)
    }

    package var numbers: Numbers {
        Numbers(
            count: shard.partitions.values.reduce(0) { $0 + $1.inspectLog { $0.producerCount } }, countMax: countMax,
            evictions: evictions,
            overrun: overrun.flatMap { shard.now < $0.until ? $0.partition : nil })
    }

    /// Takes note of a log that has changed or was deleted, and of what it has evicted at its own limit.
    func recount(_ partition: Partition) {
        let present = shard.partitions[partition.id]?.inspectLog { $0.producerCount } ?? 0
        count += present - (counts[partition.id] ?? 0)
        counts[partition.id] = present == 0 ? nil : present
        let taken = partition.inspectLog { $0.takeEvictions() }
        evictions.idleCount += taken.idleCount
        evictions.activeCount += taken.activeCount
        if taken.activeCount > 0, (taken.activeCount, partition.folder) > worst {
            worst = (taken.activeCount, partition.folder)
        }
    }

    func enforce() {
        peakCount = max(peakCount, count)
        if peakCount - count >= max(count, Self.releasedCountMin) {
            peakCount = count
            MemoryRelease.request()
        }
        if count > countMax {
            // The first step spares the topics that have few producers, if it frees enough.
            evict(downTo: fairShare, sparingActive: true)
            evict(downTo: 0, sparingActive: true)
            evict(downTo: fairShare, sparingActive: false)
        }
        report()
    }

    private var fairShare: Int { ProducerEvictions.fairShare(of: countMax, among: Array(counts.values)) }

    private func evict(downTo share: Int, sparingActive: Bool) {
        guard count > countMax else { return }
        let wall = shard.wallClock
        for id in counts.filter({ $0.value > share }).keys.sorted() {
            guard let partition = shard.partitions[id] else { continue }
            partition.withLog { $0.evictProducers(downTo: share, sparingActive: sparingActive, at: wall) }
            recount(partition)
        }
    }

    private func report() {
        let worst = exchange(&worst, with: (0, ""))
        guard worst.count > 0 else { return }
        overrun = (worst.partition, shard.now.advanced(byMilliseconds: Self.overrunMilliseconds))
        shard.logger.warning(
            "\(worst.partition) has too many producers and evicted \(worst.count) active ones:"
                + " a batch that one of them retries is stored twice", limitedBy: "producer states")
    }
}
