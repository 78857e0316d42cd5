// SPDX-License-Identifier: Apache-2.0

import KafkaProtocol
import Metadata
import Primitives
import Settings
import Shard
import StorageEngine
import Testing

@Suite("replication through the object store")
struct StoreReplicationTests {
    private let store = HandDrivenStore()
    private let cluster: HandDrivenCluster
    private let topic: TopicID

    private var relay: ShardRelay { cluster.brokers[0].shard.relay }
    private var logEnds: [Int64?] { cluster.brokers.map { $0.partition(of: topic)?.log.logEndOffset.rawValue } }

    init() throws {
        let flags = [
            "myelin.replication.store.linger.ms": "50", "myelin.replication.store.timeout.ms": "600",
            "myelin.replication.store.buffer.bytes": "1048576",
        ]
        let settings = try BrokerSettings(SettingLayers(flags: flags))
        cluster = HandDrivenCluster(brokerCount: 3, settings: settings, store: store)
        topic = cluster.create("clicks", partitionCount: 4, on: [1, 2, 3])
        replicate(via: "store")
    }

    @Test("one object brings the batches of all partitions to both followers")
    func shared() {
        let clients = (0..<4).map { send(to: $0) }
        cluster.run(milliseconds: 100)
        #expect(clients.allSatisfy { !$0.output.isEmpty } && logEnds == [1, 1, 1])
        #expect(store.relayObjectCount == 1)
        #expect(relay.counters.referencedByteCount > 0 && relay.counters.fallbackByteCount == 0)
    }

    @Test(
        "a single fault of the store costs a second request, and no traffic", arguments: HandDrivenStore.Fault.allCases)
    func hedge(fault: HandDrivenStore.Fault) throws {
        store.fault = fault
        store.faultCount = 1
        try cluster.produce(1, to: "clicks")
        #expect(relay.counters.fallbackByteCount == 0)
        #expect(cluster.brokers.map(\.shard.relay.counters.hedgeCount).reduce(0, +) == 1)
    }

    @Test(
        "a lasting fault delays three objects, and the store is used again after it",
        arguments: HandDrivenStore.Fault.allCases)
    func outage(fault: HandDrivenStore.Fault) throws {
        store.fault = fault
        for _ in 1...3 { #expect(try millisecondsToProduce() < 650) }
        #expect(try millisecondsToProduce() < 50)
        #expect(relay.detour != nil && relay.counters.referencedByteCount == 0)
        store.fault = nil
        cluster.run(milliseconds: 5_000)
        for _ in 1...3 {
            #expect(try millisecondsToProduce() < 50)
            cluster.run(milliseconds: 100)
        }
        try cluster.produce(1, to: "clicks")
        #expect(relay.counters.referencedByteCount > 0 && logEnds == [8, 8, 8])
        #expect(cluster.brokers[0].openCount == 2)
    }

    @Test("a recovery is logged when an object has arrived, and not when the producers pause")
    func recovery() throws {
        let notice = "replication no longer bypasses the object store"
        store.fault = .putFails
        for _ in 1...4 { try cluster.produce(1, to: "clicks") }
        store.fault = nil
        cluster.run(milliseconds: 5_000)
        for _ in 1...3 {
            try cluster.produce(1, to: "clicks")
            cluster.run(milliseconds: 100)
        }
        #expect(relay.detour != nil)
        cluster.run(milliseconds: 10_100)
        #expect(relay.detour == nil)
        #expect(cluster.brokers[0].logCount(of: notice) == 0)
        try cluster.produce(1, to: "clicks")
        #expect(cluster.brokers[0].logCount(of: notice) == 1)
    }

    @Test("other topics pass a batch that waits, and a change of the setting releases it")
    func waiting() throws {
        cluster.create("payments", on: [1, 2, 3])
        store.fault = .putHangs
        let client = send()
        try cluster.produce(1, to: "payments")
        #expect(client.output.isEmpty && logEnds == [1, 0, 0])
        replicate(via: "network")
        cluster.run(milliseconds: 20)
        #expect(!client.output.isEmpty && logEnds == [1, 1, 1])
    }

    @Test("acks=1 is answered only when a change of leader would keep the batch")
    func leaderAcks() throws {
        var request = cluster.record("click", for: "clicks", isIdempotent: true)
        request.acks = 1
        request.timeoutMs = 0
        store.fault = .putHangs
        _ = try cluster.ask(request, version: 11)
        #expect(logEnds == [1, 1, 1])
    }

    @Test("a follower that has had to drop an object is sent the bytes")
    func eviction() {
        // The first object is late, so the others fill the followers' caches before any can be used.
        store.fault = .putHangs
        store.faultCount = 1
        for _ in 1...6 {
            _ = send(String(repeating: "x", count: 300_000))
            cluster.run(milliseconds: 10)
        }
        cluster.run(milliseconds: 1_000)
        #expect(cluster.brokers[1].shard.relay.counters.missCount > 0 && logEnds == [6, 6, 6])
    }

    private func replicate(via path: String) {
        cluster.publish([.configSet(.topic("clicks"), name: "myelin.replication.via", value: path)])
    }

    private func send(_ text: String = "click", to index: Int32 = 0) -> HandDrivenClient {
        var request = cluster.record(text, for: "clicks")
        request.topicData[0].partitionData[0].index = index
        return cluster.send(request, version: 11, to: 1)
    }

    private func millisecondsToProduce() throws -> Int64 {
        let start = cluster.now
        try cluster.produce(1, to: "clicks")
        return cluster.now.milliseconds(since: start)
    }
}
