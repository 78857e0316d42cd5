// SPDX-License-Identifier: Apache-2.0

import Metadata
import Primitives
import Shard
import Simulation
import StorageEngine
import Testing

@Suite("a replica whose files are deleted while it runs")
struct MissingFilesTests {
    private let cluster = HandDrivenCluster(brokerCount: 2)
    private let controller = ListeningController()

    private var leader: HandDrivenBroker { cluster.brokers[0] }
    private var follower: HandDrivenBroker { cluster.brokers[1] }

    init() {
        cluster.publish([.featureLevelSet(name: "myelin.metadata", level: 15)])
        for broker in cluster.brokers { broker.shard.duties?.controllerPort = controller }
    }

    private func create(on replicas: [Int32], recordCount: Int = 3) throws -> PartitionID {
        let id = PartitionID(topic: cluster.create("orders", on: replicas), index: PartitionIndex(0))
        try cluster.produce(recordCount, to: "orders")
        cluster.run(milliseconds: 1_000)
        return id
    }

    private func deleteFolder(on broker: HandDrivenBroker) throws {
        for name in try broker.disk.list("orders-0") { try broker.disk.remove("orders-0/\(name)") }
        try broker.disk.remove("orders-0")
        check(broker)
    }

    private func check(_ broker: HandDrivenBroker) {
        broker.shard.missingFiles.checkAll()
        cluster.run(milliseconds: 1_000)
    }

    private func change(_ id: PartitionID, leader: NodeID? = nil, inSync: [NodeID], with more: [MetadataRecord] = []) {
        cluster.publish(
            [.partitionChanged(PartitionChangeRecord(id: id, leader: leader, inSyncReplicas: inSync))] + more)
        controller.withdrawn = []
        cluster.run(milliseconds: 1_000)
    }

    @Test("withdraws as the follower of an idle partition, copies the log, and is in sync again")
    func idleFollower() throws {
        let id = try create(on: [1, 2])
        try deleteFolder(on: follower)
        #expect(controller.withdrawn == [follower.id])
        change(id, inSync: [leader.id])
        #expect(follower.partition(of: id.topic)?.log.logEndOffset == Offset(3))
        #expect(controller.proposed.contains(follower.id))
        change(id, inSync: [leader.id, follower.id])
        #expect(controller.withdrawn.isEmpty)
    }

    @Test("hands over as the leader, and leaves its follower's records alone")
    func handsOver() throws {
        let id = try create(on: [1, 2])
        try deleteFolder(on: leader)
        #expect(controller.withdrawn == [leader.id] && leader.partition(of: id.topic)?.isLeader == false)
        change(id, leader: follower.id, inSync: [follower.id])
        #expect(cluster.brokers.allSatisfy { $0.partition(of: id.topic)?.log.logEndOffset == Offset(3) })
    }

    @Test("waits for an unclean election as the only replica")
    func onlyReplica() throws {
        let id = try create(on: [1])
        try deleteFolder(on: leader)
        #expect(controller.withdrawn == [leader.id] && leader.partition(of: id.topic)?.isLeader == false)
        change(id, leader: NodeID.none, inSync: [])
        let loss = LossManifest(
            partition: id, leaderEpoch: LeaderEpoch(2), electedLeader: leader.id, lastKnownLeader: .none,
            inSyncReplicas: [], eligibleLeaderReplicas: [], time: Timestamp(0))
        change(id, leader: leader.id, inSync: [leader.id], with: [.lossRecorded(loss)])
        try cluster.produce(1, to: "orders")
        #expect(controller.withdrawn.isEmpty)
    }

    @Test("continues to lead if it never had a record")
    func emptyLog() throws {
        _ = try create(on: [1], recordCount: 0)
        try deleteFolder(on: leader)
        try cluster.produce(1, to: "orders")
        #expect(controller.withdrawn.isEmpty && leader.disk.exists("orders-0"))
    }

    @Test("continues to lead without a closed segment, and repairs it")
    func closedSegment() throws {
        let id = try create(on: [1, 2], recordCount: 0)
        cluster.publish([.configSet(.topic("orders"), name: "segment.bytes", value: "1048576")])
        for _ in 0..<3 {
            _ = try cluster.ask(cluster.record(String(repeating: "x", count: 600_000), for: "orders"), version: 11)
        }
        cluster.run(milliseconds: 2_000)
        let path = "orders-0/00000000000000000000.log"
        try leader.disk.remove(path)
        check(leader)
        let partition = try #require(leader.partition(of: id.topic))
        #expect(leader.disk.exists(path) && partition.log.damages.isEmpty)
        #expect(partition.isLeader && controller.withdrawn.isEmpty)
    }
}
