// SPDX-License-Identifier: Apache-2.0

import KafkaProtocol
import Metadata
import Primitives
import Shard
import Testing

@Suite("the shards of a topic's partitions")
struct ShardMapTests {
    @Test("are one for six partitions, so that a request causes one write of a journal", arguments: [2, 8])
    func oneWrite(shardCount: Int) throws {
        let broker = try ShardedBroker(shardCount: shardCount, hasRuns: true)
        try broker.create("orders", partitionCount: 6)
        let (producer, request) = (ShardedBroker.Producer(to: broker), broker.request(["orders": Array(0..<6)]))
        func writeCount() -> UInt64 { broker.shards.reduce(0) { $0 + $1.metrics.syncs.journalWriteCount } }
        broker.shards[0].replicas.openOnAllShards {}
        broker.run(rounds: 50)
        // A log joins the journal with its first append.
        _ = try producer.write(request)
        let before = writeCount()
        #expect(try producer.write(request) == [1, 1, 1, 1, 1, 1])
        #expect(writeCount() - before == 1)
    }

    @Test("are all shards, equally, for a topic with many partitions")
    func largeTopic() throws {
        let broker = try ShardedBroker(shardCount: 8, hasRuns: true)
        try broker.create("orders", partitionCount: 128)
        broker.run(rounds: 10)
        #expect(broker.shards.map(\.partitions.count) == Array(repeating: 16, count: 8))
    }

    @Test("spread many small topics evenly", arguments: [2, 3, 8])
    func smallTopics(shardCount: Int) {
        let map = ShardMap(shardCount: shardCount, runLength: 16)
        var (entropy, counts) = (Entropy(seed: 1), [Int](repeating: 0, count: shardCount))
        for _ in 0..<1_000 * shardCount {
            counts[map.shard(of: PartitionID(topic: .random(using: &entropy), index: PartitionIndex(0)))] += 1
        }
        #expect(counts.allSatisfy { (900...1_100).contains($0) })
    }

    @Test("tell a follower which of its shards owns the partitions of a leader's shard", arguments: 1...8, 1...8)
    func follower(leaderShardCount: Int, shardCount: Int) {
        let maps = [leaderShardCount, shardCount].map { ShardMap(shardCount: $0, runLength: 16) }
        var entropy = Entropy(seed: 1)
        for index in Int32(0)..<200 {
            let id = PartitionID(topic: .random(using: &entropy), index: PartitionIndex(index))
            let found = ShardMap.shard(following: maps[0].shard(of: id), of: leaderShardCount, among: shardCount)
            #expect(found == (leaderShardCount.isMultiple(of: shardCount) ? maps[1].shard(of: id) : nil))
        }
        for (shard, count) in [(0, 0), (-1, shardCount), (shardCount, shardCount)] {
            #expect(ShardMap.shard(following: shard, of: count, among: shardCount) == nil)
        }
    }

    @Test("are all shards for a coordinator's topic", arguments: [InternalTopic.consumerOffsets, .transactionState])
    func coordinators(topic: InternalTopic) throws {
        let broker = try ShardedBroker(shardCount: 8, hasRuns: true)
        let id = try broker.create(topic.name, partitionCount: 50)
        #expect(broker.shards.map(\.partitions.count).sorted() == [6, 6, 6, 6, 6, 6, 7, 7])
        try broker.publish([.topicRemoved(id)])
        #expect(broker.shards.allSatisfy { $0.partitions.isEmpty })
    }
}
