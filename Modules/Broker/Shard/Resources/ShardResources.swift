// SPDX-License-Identifier: Apache-2.0

internal import StorageEngine

/// Watches what the logs of a shard take besides their records. It has no periodic timer.
package final class ShardResources {
    private unowned let shard: BrokerShard
    package let producers: ProducerBudget
    let preallocation: Preallocation
    let buffers: WriteBuffers
    let tails: TailBudget
    let descriptors: DescriptorBudget
    private var isReviewDue = false

    /// A review looks at every partition, so it cannot follow every write.
    private static let reviewMilliseconds: Int64 = 1_000

    init(shard: BrokerShard) {
        self.shard = shard
        producers = ProducerBudget(shard: shard)
        preallocation = Preallocation(shard: shard)
        buffers = WriteBuffers(shard: shard)
        tails = TailBudget(shard: shard)
        descriptors = DescriptorBudget(shard: shard)
    }

    func opened(_ partition: Partition) {
        partition.withLog { $0.savesSpace = preallocation.isPaused }
        reviewSoon()
    }

    /// Call this after a log has grown, or its producers may have expired.
    func reviewSoon() {
        guard !isReviewDue else { return }
        isReviewDue = true
        shard.schedule(afterMilliseconds: Self.reviewMilliseconds) { [self] in
            isReviewDue = false
            producers.enforce()
            shard.tell(BrokerShard.controllerShard) { $0.resources.preallocation.review() }
        }
    }
}
