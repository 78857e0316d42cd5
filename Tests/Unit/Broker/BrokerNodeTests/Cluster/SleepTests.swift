// SPDX-License-Identifier: Apache-2.0

import KafkaProtocol
import Metadata
import Primitives
import Shard
import Testing

@Suite("partitions that sleep, and metadata in slices")
struct SleepTests {
    private static let topic = "payments"
    /// More than two slices.
    private static let manyCount: Int32 = 300

    private func visitCount(of cluster: HandDrivenCluster, during work: () throws -> Void) rethrows -> UInt64 {
        let before = cluster.brokers[0].shard.replicator.metrics.visitCount
        try work()
        return cluster.brokers[0].shard.replicator.metrics.visitCount - before
    }

    private func id(_ index: Int32, of topic: TopicID) -> PartitionID {
        PartitionID(topic: topic, index: PartitionIndex(index))
    }

    private func moves(of topic: TopicID, to leader: Int32) -> [MetadataRecord] {
        (0..<Self.manyCount).map {
            .partitionChanged(PartitionChangeRecord(id: id($0, of: topic), leader: NodeID(leader)))
        }
    }

    @Test("no tick visits a partition that is caught up, also while a follower is down; an append wakes only its own")
    func idle() throws {
        let cluster = HandDrivenCluster(brokerCount: 3)
        let topic = cluster.create(Self.topic, partitionCount: 10, on: [1, 2, 3])
        try cluster.produce(1, to: Self.topic)
        cluster.run(milliseconds: 500)
        #expect(visitCount(of: cluster) { cluster.run(milliseconds: 1_000) } == 0)
        cluster.brokers[2].isPaused = true
        cluster.brokers[0].shard.replicator.happened(.lost(NodeID(3)))
        #expect(visitCount(of: cluster) { cluster.run(milliseconds: 1_000) } == 0)
        // The other follower's answer would wake the partition too.
        cluster.brokers[1].isPaused = true
        let client = cluster.send(cluster.record("waits", for: Self.topic), version: 11, to: 1)
        #expect((4...5).contains(visitCount(of: cluster) { cluster.run(milliseconds: 1_000) }))
        cluster.brokers[1].isPaused = false
        cluster.publish(
            [cluster.brokers[2].fencing(true)]
                + (0..<10).map {
                    .partitionChanged(
                        PartitionChangeRecord(id: id($0, of: topic), inSyncReplicas: [NodeID(1), NodeID(2)]))
                })
        cluster.run(milliseconds: 500)
        #expect(!client.output.isEmpty)
        #expect(visitCount(of: cluster) { cluster.run(milliseconds: 1_000) } == 0)
    }

    @Test("a large change of leaders takes several turns, and each partition then has the newest role")
    func slices() {
        let cluster = HandDrivenCluster(brokerCount: 2)
        let topic = cluster.create(Self.topic, partitionCount: Self.manyCount, on: [1, 2])
        let shard: BrokerShard = cluster.brokers[0].shard
        cluster.publish(moves(of: topic, to: 2))
        #expect(shard.partitions.values.count { !$0.isLeader } == shard.limits.sliceStepCountMax)
        cluster.publish(moves(of: topic, to: 1))
        cluster.run(milliseconds: 10)
        #expect(shard.partitions.values.allSatisfy { $0.isLeader && $0.leaderEpoch == LeaderEpoch(2) })
    }

    @Test("a partition whose turn comes after a later publication takes its minimum together with its in-sync set")
    func laterMinimum() throws {
        let cluster = HandDrivenCluster(brokerCount: 2)
        let other = cluster.create("orders", partitionCount: Self.manyCount, on: [1, 2])
        let topic = cluster.create(Self.topic, on: [1, 2])
        try cluster.produce(1, to: Self.topic)
        cluster.brokers[1].isPaused = true
        let client = cluster.send(cluster.record("waits", for: Self.topic), version: 11, to: 1)
        cluster.run(milliseconds: 50)
        let change = PartitionChangeRecord(id: id(0, of: topic), replicas: [NodeID(2), NodeID(1)])
        cluster.publish(moves(of: other, to: 2) + [.partitionChanged(change)])
        cluster.publish([
            .configSet(.topic(Self.topic), name: "min.insync.replicas", value: "2"),
            .partitionChanged(
                PartitionChangeRecord(
                    id: id(0, of: topic), inSyncReplicas: [NodeID(1)], eligibleLeaderReplicas: [NodeID(2)])),
        ])
        cluster.run(milliseconds: 50)
        #expect(client.output.isEmpty)
    }

    @Test("a new partition that waits for its turn is opened for a producer")
    func openedEarly() throws {
        let cluster = HandDrivenCluster()
        let topic = TopicID(high: 2, low: 2)
        let nodes = [NodeID(1)]
        cluster.publish(
            [.topicCreated(TopicRecord(name: Self.topic, id: topic))]
                + (0..<Self.manyCount).map {
                    .partitionCreated(
                        PartitionRecord(id: id($0, of: topic), replicas: nodes, inSyncReplicas: nodes, leader: nodes[0])
                    )
                })
        var request = cluster.record("early", for: Self.topic)
        request.topicData[0].partitionData[0].index = Self.manyCount - 1
        #expect(cluster.brokers[0].partition(Self.manyCount - 1, of: topic) == nil)
        #expect(try cluster.ask(request, version: 11).responses.first?.partitionResponses.first?.errorCode == 0)
    }

    @Test("a large topic that is deleted makes room for the next one of its name")
    func replaced() {
        let cluster = HandDrivenCluster()
        let former = cluster.create(Self.topic, partitionCount: Self.manyCount)
        cluster.publish([.topicRemoved(former)])
        let next = cluster.create(Self.topic, partitionCount: Self.manyCount)
        let partitions = cluster.brokers[0].shard.partitions
        #expect(partitions.count == Int(Self.manyCount))
        #expect(partitions.values.allSatisfy { $0.id.topic == next && $0.isLeader })
    }
}
