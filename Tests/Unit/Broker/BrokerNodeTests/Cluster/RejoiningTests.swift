// SPDX-License-Identifier: Apache-2.0

import Metadata
import Primitives
import Shard
import StorageEngine
import Testing
import WireProtocol

@Suite("a follower that is out of sync")
struct RejoiningTests {
    private let cluster = HandDrivenCluster(brokerCount: 2)
    private let controller = ListeningController()
    private let topic: TopicID

    private var id: PartitionID { PartitionID(topic: topic, index: PartitionIndex(0)) }
    private var leader: HandDrivenBroker { cluster.brokers[0] }
    private var follower: HandDrivenBroker { cluster.brokers[1] }
    private var isProposed: Bool { controller.proposed.contains(follower.id) }

    init() throws {
        topic = cluster.create("payments", on: [1, 2])
        leader.shard.duties?.controllerPort = controller
        try cluster.produce(3, to: "payments")
    }

    @Test("is not proposed for the in-sync set while its link is down, though it had caught up")
    func lostLink() {
        // A new leader epoch would close the link, and forget the follower's progress.
        cluster.publish([
            follower.fencing(true), .partitionChanged(PartitionChangeRecord(id: id, inSyncReplicas: [leader.id])),
        ])
        cluster.run(milliseconds: 100)
        follower.isPaused = true
        leader.shard.replicator.happened(.lost(follower.id))
        cluster.publish([follower.fencing(false)])
        cluster.run(milliseconds: 2_000)
        #expect(!isProposed)

        follower.isPaused = false
        cluster.run(milliseconds: 100)
        #expect(isProposed)
    }

    @Test("is not proposed until its damage is repaired, though its log ends where the leader's does")
    func damaged() throws {
        let repairs = try restartFollower(damagingBatchAt: 0)
        let partition = try #require(follower.partition(of: topic))
        cluster.run(milliseconds: 2_000)
        #expect(partition.log.damages.count == 1 && !isProposed)

        repairs.resume()
        cluster.run(milliseconds: 2_000)
        #expect(partition.log.damages.isEmpty && isProposed)
    }

    @Test("needs no repair of records that the leader never had")
    func damagedDivergence() throws {
        let sharedByteCount = try #require(follower.partition(of: topic)).byteCount
        leader.isPaused = true
        cluster.publish([alone(follower)])
        try cluster.produce(3, to: "payments", at: 2)
        _ = try restartFollower(damagingBatchAt: sharedByteCount)
        let partition = try #require(follower.partition(of: topic))
        #expect(partition.log.damages.map(\.offsets.lowerBound) == [Offset(3)])

        leader.isPaused = false
        cluster.run(milliseconds: 2_000)
        #expect(partition.log.damages.isEmpty && partition.log.logEndOffset == Offset(3))
        #expect(isProposed)
    }

    private func restartFollower(damagingBatchAt position: Int64) throws -> DelayedRepairs {
        try follower.damageFirstSegment(of: "payments-0", inBatchAt: position)
        cluster.restart(2, after: [alone(leader)], isProven: false)
        leader.shard.replicator.happened(.lost(follower.id))
        return DelayedRepairs(of: follower)
    }

    /// Makes the broker the leader and the only replica in sync.
    private func alone(_ broker: HandDrivenBroker) -> MetadataRecord {
        .partitionChanged(PartitionChangeRecord(id: id, leader: broker.id, inSyncReplicas: [broker.id]))
    }
}

/// Holds back what a broker asks of other replicas to repair its logs.
private final class DelayedRepairs: ReplicaReader {
    private let broker: HandDrivenBroker
    private var waiting: [() -> Void] = []

    init(of broker: HandDrivenBroker) {
        self.broker = broker
        broker.shard.repairer.reader = self
    }

    func resume() {
        broker.shard.repairer.reader = broker
        for send in waiting { send() }
    }

    func fetchLog(
        of peer: NodeID, host: String, port: Int, _ request: Replicas.FetchLogRequest, withinMilliseconds: Int64,
        done: @escaping (Result<ReplicaAnswerBytes, RPCError>) -> Void
    ) {
        waiting.append { [broker] in
            broker.fetchLog(
                of: peer, host: host, port: port, request, withinMilliseconds: withinMilliseconds, done: done)
        }
    }
}
