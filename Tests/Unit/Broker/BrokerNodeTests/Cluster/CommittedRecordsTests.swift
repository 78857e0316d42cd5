// SPDX-License-Identifier: Apache-2.0

import Metadata
import Primitives
import Shard
import Simulation
import StorageEngine
import Testing

@Suite("a follower whose leader lacks committed records")
struct CommittedRecordsTests {
    private let cluster = HandDrivenCluster(brokerCount: 2)
    private let controller = ListeningController()
    private let id: PartitionID

    private var stale: HandDrivenBroker { cluster.brokers[0] }
    private var intact: HandDrivenBroker { cluster.brokers[1] }

    /// Broker 1 has two records and is away. Broker 2 has committed five, and is away too.
    init() throws {
        cluster.publish([.featureLevelSet(name: "myelin.metadata", level: 15)])
        id = PartitionID(topic: cluster.create("orders", on: [1, 2]), index: PartitionIndex(0))
        cluster.publish([.configSet(.topic("orders"), name: "min.insync.replicas", value: "1")])
        stale.shard.duties?.controllerPort = controller
        try cluster.produce(2, to: "orders")
        stale.isPaused = true
        cluster.publish([election(of: 2)])
        try cluster.produce(3, to: "orders", at: 2)
        (stale.isPaused, intact.isPaused) = (false, true)
    }

    private func election(of broker: Int32) -> MetadataRecord {
        .partitionChanged(PartitionChangeRecord(id: id, leader: NodeID(broker), inSyncReplicas: [NodeID(broker)]))
    }

    private func replica(on broker: HandDrivenBroker) throws -> Partition {
        try #require(broker.partition(of: id.topic))
    }

    private func letFollowerReturn() {
        intact.isPaused = false
        cluster.run(milliseconds: 1_000)
    }

    private var truncationCount: Int { intact.logCount { $0.hasPrefix("orders-0: truncated offsets 2 to 4, because") } }

    @Test("keeps them, and the leader withdraws and copies them")
    func leaderYields() throws {
        cluster.publish([election(of: 1)])
        letFollowerReturn()
        #expect(try replica(on: intact).log.logEndOffset == Offset(5))
        #expect(try !replica(on: stale).isLeader && controller.withdrawn == [stale.id])
        cluster.publish([election(of: 2)])
        cluster.run(milliseconds: 1_000)
        #expect(try replica(on: stale).log.logEndOffset == Offset(5) && replica(on: intact).conflict == nil)
        cluster.publish([election(of: 1)])
        try cluster.produce(1, to: "orders")
    }

    @Test("keeps them while the leader has committed others, until its folder is moved away")
    func twoHistories() throws {
        cluster.publish([election(of: 1)])
        try cluster.produce(1, to: "orders")
        letFollowerReturn()
        #expect(try replica(on: intact).conflict?.offsets == Offset(2)..<Offset(5))
        #expect(try replica(on: stale).isLeader && controller.withdrawn.isEmpty && truncationCount == 0)
        try intact.disk.rename("orders-0", to: "saved")
        cluster.run(milliseconds: 1_000)
        #expect(try replica(on: intact).conflict == nil && replica(on: intact).log.logEndOffset == Offset(3))
    }

    @Test("drops them with a line in its log after an unclean election")
    func uncleanElection() throws {
        var loss = LossManifest(
            partition: id, leaderEpoch: LeaderEpoch(2), electedLeader: stale.id, lastKnownLeader: intact.id,
            inSyncReplicas: [], eligibleLeaderReplicas: [], time: Timestamp(0))
        loss.accounts = [ReplicaAccount(replica: intact.id, from: Offset(2), end: Offset(5))]
        cluster.publish([election(of: 1), .lossRecorded(loss)])
        cluster.run(milliseconds: CatchUpPlan.otherTimeoutMilliseconds + 500)
        try cluster.produce(1, to: "orders")
        letFollowerReturn()
        #expect(try replica(on: intact).log.logEndOffset == Offset(3) && truncationCount == 1)
    }

    @Test("drops them with a line in its log if the topic has write.caching")
    func writeCaching() throws {
        cluster.publish([.configSet(.topic("orders"), name: "write.caching", value: "true"), election(of: 1)])
        letFollowerReturn()
        #expect(try replica(on: intact).log.logEndOffset == Offset(2) && truncationCount == 1)
    }
}
