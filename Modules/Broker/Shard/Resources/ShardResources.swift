// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import StorageEngine

/// Watches what the logs of a shard take besides their records. It has no periodic timer.
package final class ShardResources {
    private unowned let shard: BrokerShard
    package let producers: ProducerBudget
    let preallocation: Preallocation
    let buffers: WriteBuffers
    let tails: TailBudget
    let descriptors: DescriptorBudget
    package let roomQueue: RoomQueue
    /// The partitions that the next review looks at.
    private var changed: [Partition] = []

    /// A review measures the free space, so it cannot follow every write.
    private static let reviewMilliseconds: Int64 = 1_000

    init(shard: BrokerShard, secrets: Entropy) {
        self.shard = shard
        producers = ProducerBudget(shard: shard)
        preallocation = Preallocation(shard: shard)
        buffers = WriteBuffers(shard: shard, secrets: secrets)
        tails = TailBudget(shard: shard)
        descriptors = DescriptorBudget(shard: shard)
        roomQueue = RoomQueue(shard: shard)
    }

    func opened(_ partition: Partition) {
        partition.withLog { $0.savesSpace = preallocation.isPaused }
        reviewSoon(partition)
    }

    /// Call this after a log has grown or was deleted, or its producers may have expired.
    func reviewSoon(_ partition: Partition) {
        guard !partition.scheduled.isCountDue else { return }
        partition.scheduled.isCountDue = true
        changed.append(partition)
        if changed.count == 1 { shard.schedule(afterMilliseconds: Self.reviewMilliseconds) { [self] in review() } }
    }

    private func review() {
        let work = SlicedWork(shard: shard)
        work.add(exchange(&changed, with: [])) { [self] partition in
            partition.scheduled.isCountDue = false
            producers.recount(partition)
        }
        work.proceed { [self] in
            producers.enforce()
            for partition in producers.crowded.compactMap({ shard.partitions[$0] }) { reviewSoon(partition) }
            shard.tell(BrokerShard.controllerShard) { $0.resources.preallocation.review() }
        }
    }
}
