// SPDX-License-Identifier: Apache-2.0

import Metadata
import Primitives
import Shard
import Testing
import WireProtocol

@Suite("many partitions that wait for one peer after a crash")
struct PeerLogEndsTests {
    private static let partitionCount = 200

    private let cluster = HandDrivenCluster(brokerCount: 2)
    private let peer: CountedPeer

    init() {
        cluster.create("orders", partitionCount: Int32(Self.partitionCount), on: [1, 2])
        cluster.run(milliseconds: 100)
        cluster.restart(1, isProven: false)
        peer = CountedPeer(of: cluster.brokers[0])
    }

    private var offlineCount: Int {
        let shard: BrokerShard = cluster.brokers[0].shard
        return shard.partitions.values.count { PartitionStatus(of: $0, on: shard).isOffline }
    }

    @Test("count as offline, and share their requests while it is down and when it returns")
    func sharedRequests() {
        peer.isDown = true
        cluster.run(milliseconds: 1_000)
        #expect(offlineCount == Self.partitionCount)
        peer.partitionCounts = []
        cluster.run(milliseconds: 1_000)
        #expect(peer.partitionCounts.count <= 10 && Set(peer.partitionCounts) == [1])
        (peer.isDown, peer.partitionCounts) = (false, [])
        cluster.run(milliseconds: 500)
        #expect(offlineCount == 0 && peer.partitionCounts == [1, Self.partitionCount - 1])
    }

    @Test("lead without it once its time is up")
    func timeout() {
        peer.isDown = true
        cluster.run(milliseconds: CatchUpPlan.memberTimeoutMilliseconds - 500)
        #expect(offlineCount == Self.partitionCount)
        cluster.run(milliseconds: 1_000)
        #expect(offlineCount == 0)
    }

    @Test("ask one by one if it answers for only one partition of a request")
    func earlierRelease() {
        peer.ignoresOthers = true
        cluster.run(milliseconds: 1_000)
        #expect(offlineCount == 0)
    }
}

private final class CountedPeer: ReplicaReader {
    private let broker: HandDrivenBroker
    var isDown = false
    var ignoresOthers = false
    /// How many partitions each request has named.
    var partitionCounts: [Int] = []

    init(of broker: HandDrivenBroker) {
        self.broker = broker
        broker.shard.repairer.reader = self
    }

    func fetchLog(
        of peer: NodeID, host: String, port: Int, _ request: Replicas.FetchLogRequest, withinMilliseconds: Int64,
        done: @escaping (Result<ReplicaAnswerBytes, RPCError>) -> Void
    ) {
        partitionCounts.append(1 + request.others.count)
        guard !isDown else {
            broker.shard.schedule(afterMilliseconds: 1) { done(.failure(RPCError(.unavailable, "it is down"))) }
            return
        }
        var request = request
        if ignoresOthers { request.others = [] }
        broker.fetchLog(of: peer, host: host, port: port, request, withinMilliseconds: withinMilliseconds, done: done)
    }
}
