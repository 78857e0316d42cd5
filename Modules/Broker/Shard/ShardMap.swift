// SPDX-License-Identifier: Apache-2.0

internal import Metadata
package import Primitives

/// Which shard owns which partition.
///
/// A hash of the topic's id picks the shard of the first run of partitions, and further runs go to the next shards. So
/// a request for a small topic stays on one shard, and a large topic uses all of them. Nothing that is stored depends
/// on the map.
/// - SeeAlso: docs/contributing/decisions/0001-shards-and-asking.md
package struct ShardMap {
    private let shardCount: UInt32
    private let runLength: UInt32
    /// The coordinators' topics, whose runs have one partition, because no request names two of them. A removed topic
    /// stays here, so that its owners still delete its replicas.
    private var scattered: [TopicID] = []

    package init(shardCount: Int, runLength: Int) {
        (self.shardCount, self.runLength) = (UInt32(shardCount), UInt32(runLength))
    }

    package func shard(of partition: PartitionID) -> Int {
        let first = ((partition.topic.low ^ partition.topic.high) &* 0x9e37_79b9_7f4a_7c15) >> 32
        let index = UInt32(bitPattern: partition.index.rawValue)
        let run = scattered.contains(partition.topic) ? index : index / runLength
        return Int((first + UInt64(run)) % UInt64(shardCount))
    }

    /// The one shard of a follower that owns all partitions of a leader's shard; nil if they lie on several.
    package static func shard(following leaderShard: Int, of leaderShardCount: Int, among shardCount: Int) -> Int? {
        guard leaderShard >= 0, leaderShard < leaderShardCount, leaderShardCount.isMultiple(of: shardCount) else {
            return nil
        }
        return leaderShard % shardCount
    }

    /// Call it before anything else uses `image`.
    mutating func follow(_ image: MetadataImage) {
        for topic in [InternalTopic.consumerOffsets, .transactionState] {
            if let id = image.topic(named: topic.name)?.id, !scattered.contains(id) { scattered.append(id) }
        }
    }
}
