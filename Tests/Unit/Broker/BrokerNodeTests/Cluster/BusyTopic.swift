// SPDX-License-Identifier: Apache-2.0

import KafkaProtocol
import Metadata
import Primitives
import Settings
import Shard
import Simulation
import StorageEngine
import Testing

/// A topic whose producers do not wait for their answers, on brokers that buffer small writes from the start.
final class BusyTopic {
    static let indexes = Array(Int32(0)..<6)

    let cluster: HandDrivenCluster
    private let id: TopicID
    private var clients: [HandDrivenClient] = []

    var broker: HandDrivenBroker { cluster.brokers[0] }
    var disk: SimulatedDisk { broker.disk }

    /// Every partition begins with three records, after which it uses the journal, and the journal has its full size.
    init(isCached: Bool = false, replicaCount: Int32 = 1) throws {
        var limits = BrokerLimits(try BrokerSettings(SettingLayers(flags: ["myelin.journal.bytes": "131072"])))
        limits.busyWriteCount = 0
        cluster = HandDrivenCluster(brokerCount: replicaCount, limits: limits)
        id = cluster.create("payments", partitionCount: Int32(Self.indexes.count), on: Array(1...replicaCount))
        for _ in 0..<3 {
            send()
            cluster.run(milliseconds: 10)
        }
        cluster.publish([.configSet(.topic("payments"), name: "write.caching", value: "\(isCached)")])
    }

    /// Sends one record to each of the partitions with one request, and lets a millisecond pass.
    @discardableResult
    func send(_ text: String = "x", to indexes: [Int32] = indexes) -> HandDrivenClient {
        var request = cluster.record(text, for: "payments")
        let data = request.topicData[0].partitionData[0]
        request.topicData[0].partitionData = indexes.map { index in
            var data = data
            data.index = index
            return data
        }
        let client = cluster.send(request, version: 11, to: 1)
        clients.append(client)
        cluster.run(milliseconds: 1)
        broker.shard.checkInvariants(thoroughly: true)
        return client
    }

    /// The offset after the last record of each partition that a producer has been told of.
    func acknowledgedEnds() throws -> [Int64] {
        var ends = Self.indexes.map { _ in Int64(0) }
        for client in clients where !client.output.isEmpty {
            let response: ProduceResponse = try cluster.response(of: client, version: 11)
            for one in response.responses[0].partitionResponses where one.errorCode == 0 {
                ends[Int(one.index)] = max(ends[Int(one.index)], one.baseOffset + 1)
            }
        }
        return ends
    }

    /// Restarts a broker without a clean stop, expects undamaged logs, and returns their ends.
    func endsAfterCrash(of node: Int32 = 1, cuttingPower: Bool) throws -> [Int64] {
        let broker = cluster.broker(NodeID(node))
        broker.disk.forgetPlans()
        if cuttingPower { broker.disk.cutPower() }
        broker.disk.delivery = .atOnce
        cluster.restart(node, isProven: false)
        broker.turn()
        return try Self.indexes.map { index in
            let log = try #require(broker.partition(index, of: id)).log
            #expect(log.damages.isEmpty, "\(log.folder) is damaged")
            return log.logEndOffset.rawValue
        }
    }

    /// Sends small records to changing partitions, while the disk finishes its work in any order.
    func sendAtRandom(using entropy: inout Entropy) {
        disk.delivery = .released
        for _ in 0..<10 + entropy.index(below: 100) {
            disk.releaseCompletions(atMost: entropy.index(below: 3))
            let indexes = Self.indexes.filter { $0 == 0 || entropy.chance(2, in: 3) }
            send(String(repeating: "x", count: 1 + entropy.index(below: 1_500)), to: indexes)
        }
        disk.releaseCompletions(atMost: 1)
    }
}
