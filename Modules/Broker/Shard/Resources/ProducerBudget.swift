// SPDX-License-Identifier: Apache-2.0

internal import Metadata
internal import NodeRuntime
internal import Primitives
internal import Settings
package import StorageEngine

/// Keeps the producer states of a shard's logs within its part of `myelin.producer.states.max`.
///
/// It evicts idle producers, and those of mirrors. If that is not enough, the most crowded logs make new producers
/// wait. An active producer is never evicted, because its log could not recognize its retry.
package final class ProducerBudget {
    package struct Numbers: Sendable {
        package let count: Int
        package let countMax: Int
        package let pressure: ProducerPressure
        /// The states that were dropped from mirrors.
        package let mirroredCount: Int
        /// The partition that last refused a new producer, if that was within the last hour.
        package let overrun: String?
    }

    private unowned let shard: BrokerShard
    private let countMax: Int
    private var pressure = ProducerPressure()
    private var mirroredCount = 0
    private var overrun: (partition: String, until: Instant)?
    /// The states of each log that has any, as of its last `recount`, and their sum.
    private var counts: [PartitionID: Int] = [:]
    private var count = 0
    /// The logs that admit no new producers. They need further reviews although they do not grow.
    private(set) var crowded: [PartitionID] = []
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
            pressure: pressure, mirroredCount: mirroredCount,
            overrun: overrun.flatMap { shard.now < $0.until ? $0.partition : nil })
    }

    /// Takes note of a log that has changed or was deleted, and of what it has evicted or refused.
    func recount(_ partition: Partition) {
        let present = shard.partitions[partition.id]?.inspectLog { $0.producerCount } ?? 0
        count += present - (counts[partition.id] ?? 0)
        counts[partition.id] = present == 0 ? nil : present
        let taken = partition.inspectLog { $0.takePressure() }
        pressure.evictedCount += taken.evictedCount
        pressure.refusedCount += taken.refusedCount
        guard taken.refusedCount > 0 else { return }
        overrun = (partition.folder, shard.now.advanced(byMilliseconds: Self.overrunMilliseconds))
        shard.logger.warning(
            "\(partition.folder) has too many producers, so new ones wait until others have been idle for 15 minutes",
            limitedBy: "producer states")
    }

    func enforce() {
        peakCount = max(peakCount, count)
        if peakCount - count >= max(count, Self.releasedCountMin) {
            peakCount = count
            MemoryRelease.request()
        }
        // The first step spares the topics that have few producers, if it frees enough.
        if count > countMax { evict(downTo: fairShare) }
        if count > countMax { evict(downTo: 0) }
        admitNewProducers(true)
        crowded = count > countMax ? logs(above: fairShare) : []
        admitNewProducers(false)
    }

    private var fairShare: Int { ProducerPressure.fairShare(of: countMax, among: Array(counts.values)) }

    private func logs(above share: Int) -> [PartitionID] { counts.filter { $0.value > share }.keys.sorted() }

    private func evict(downTo share: Int) {
        let wall = shard.wallClock
        for id in logs(above: share) {
            guard let partition = shard.partitions[id] else { continue }
            if partition.mirror.readOnlyState == .mirroring {
                mirroredCount += partition.withLog { $0.evictMirroredProducers() }
            } else {
                partition.withLog { $0.evictIdleProducers(downTo: share, at: wall) }
            }
            recount(partition)
        }
    }

    private func admitNewProducers(_ admits: Bool) {
        for id in crowded { shard.partitions[id]?.inspectLog { $0.admitNewProducers(admits) } }
    }
}
