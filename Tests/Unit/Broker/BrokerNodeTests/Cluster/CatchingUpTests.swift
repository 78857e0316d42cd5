// SPDX-License-Identifier: Apache-2.0

import Metadata
import Primitives
import Shard
import Simulation
import StorageEngine
import Testing

@Suite("a broker that is elected after a crash of all, and another replica has more")
struct CatchingUpTests {
    private static let topic = "payments"

    /// Broker 1 has records 0 and 1 and is away; broker 2 takes three more without it.
    private func world() throws -> (HandDrivenCluster, TopicID) {
        let cluster = HandDrivenCluster(brokerCount: 2)
        let topic = cluster.create(Self.topic, on: [1, 2])
        try cluster.produce(2, to: Self.topic)
        cluster.restart(1, after: [leader(2, of: topic)], isProven: false)
        cluster.brokers[0].isPaused = true
        try cluster.produce(3, to: Self.topic, at: 2)
        return (cluster, topic)
    }

    private func leader(_ id: Int32, of topic: TopicID, with others: [Int32] = []) -> MetadataRecord {
        .partitionChanged(
            PartitionChangeRecord(
                id: PartitionID(topic: topic, index: PartitionIndex(0)), leader: NodeID(id),
                inSyncReplicas: ([id] + others).map { NodeID($0) },
                eligibleLeaderReplicas: id < 3 && others.isEmpty ? [NodeID(3 - id)] : []))
    }

    private func damage(_ broker: HandDrivenBroker) throws {
        try broker.damageFirstSegment(of: "\(Self.topic)-0", inBatchAt: 0)
    }

    private func elect(_ topic: TopicID, in cluster: HandDrivenCluster) {
        cluster.publish([leader(1, of: topic)])
        cluster.brokers[0].isPaused = false
    }

    @Test("takes it over before it leads")
    func takesOver() throws {
        let (cluster, topic) = try world()
        elect(topic, in: cluster)
        cluster.run(milliseconds: 300)
        let partition = try #require(cluster.brokers[0].partition(of: topic))
        #expect(partition.isLeader && partition.log.logEndOffset == Offset(5))
        try cluster.produce(1, to: Self.topic)
    }

    @Test("begins where that one does now, when nothing between is left")
    func beginsAgain() throws {
        let (cluster, topic) = try world()
        try cluster.delete(before: 4, of: Self.topic, at: 2)
        elect(topic, in: cluster)
        cluster.run(milliseconds: 300)
        let log = try #require(cluster.brokers[0].partition(of: topic)).log
        #expect(log.logStartOffset == Offset(4) && log.logEndOffset == Offset(5))
    }

    @Test("leads when damage is mended that a peer can mend, though that one has less")
    func mendsFirst() throws {
        let cluster = HandDrivenCluster(brokerCount: 2)
        let topic = cluster.create(Self.topic, on: [1, 2])
        try cluster.produce(4, to: Self.topic)
        cluster.brokers[1].isPaused = true
        cluster.publish([leader(1, of: topic)])
        try cluster.produce(2, to: Self.topic)
        try damage(cluster.brokers[0])
        cluster.restart(1, isProven: false)
        let partition = try #require(cluster.brokers[0].partition(of: topic))
        #expect(partition.log.damages.count == 1 && !partition.isLeader)
        cluster.brokers[1].isPaused = false
        for _ in 0..<1_000 where !partition.isLeader { cluster.run(milliseconds: 1) }
        #expect(partition.isLeader && partition.log.damages.isEmpty && partition.log.logEndOffset == Offset(6))
    }

    @Test("takes what another has that answers while damage is waited for")
    func lateAnswer() throws {
        let cluster = HandDrivenCluster(brokerCount: 3)
        let (first, second, third) = (cluster.brokers[0], cluster.brokers[1], cluster.brokers[2])
        let topic = cluster.create(Self.topic, on: [1, 2, 3])
        // The third broker is to take records alone.
        cluster.publish([.configSet(.topic(Self.topic), name: "min.insync.replicas", value: "1")])
        try cluster.produce(4, to: Self.topic)
        second.isPaused = true
        cluster.publish([leader(1, of: topic, with: [3])])
        try cluster.produce(2, to: Self.topic)
        // The second one's log goes beyond the damage, and cannot mend it.
        for broker in [first, second] { try damage(broker) }
        cluster.restart(1, after: [leader(3, of: topic)], isProven: false)
        first.isPaused = true
        try cluster.produce(3, to: Self.topic, at: 3)
        third.isPaused = true
        cluster.publish([leader(1, of: topic)])
        (first.isPaused, second.isPaused) = (false, false)
        cluster.run(milliseconds: 4_000)
        #expect(first.partition(of: topic)?.isLeader == false)
        third.isPaused = false
        cluster.run(milliseconds: 5_000)
        let partition = try #require(first.partition(of: topic))
        #expect(partition.isLeader && partition.log.logEndOffset == Offset(9) && partition.log.damages.isEmpty)
    }

    @Test("does not lead without it when its disk is full, and says so for another to be elected")
    func fullDisk() throws {
        let (cluster, topic) = try world()
        let broker = cluster.brokers[0]
        for write in 1...1_000 { broker.disk.plan(.failure(errno: 28), at: write, of: .write) }
        elect(topic, in: cluster)
        cluster.run(milliseconds: 4_000)
        #expect(!broker.shard.hasStalledDisk)
        cluster.run(milliseconds: 2_000)
        #expect(broker.shard.hasStalledDisk && broker.partition(of: topic)?.isLeader == false)
        broker.disk.forgetPlans()
        cluster.run(milliseconds: 2_000)
        #expect(!broker.shard.hasStalledDisk && broker.partition(of: topic)?.log.logEndOffset == Offset(5))
    }
}
