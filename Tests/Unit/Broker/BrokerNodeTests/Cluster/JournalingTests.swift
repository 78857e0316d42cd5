// SPDX-License-Identifier: Apache-2.0

import KafkaProtocol
import Metadata
import Primitives
import Settings
import Shard
import Simulation
import StorageEngine
import Testing

@Suite("a broker with a journal")
struct JournalingTests {
    private let cluster: HandDrivenCluster
    private let topic: TopicID
    private var broker: HandDrivenBroker { cluster.brokers[0] }

    init() throws { try self.init(volume: nil) }

    private init(volume: String?) throws {
        var flags = ["myelin.journal.bytes": "65536"]
        flags["myelin.journal.dir"] = volume
        cluster = HandDrivenCluster(settings: try BrokerSettings(SettingLayers(flags: flags)))
        if let volume {
            try cluster.brokers[0].disk.createDirectory(JournalVolume.folder)
            try JournalVolume.claim(at: volume, run: 1, shardCount: 1, on: cluster.brokers[0].disk)
        }
        cluster.brokers[0].shard.replicas.openOnAllShards {}
        topic = cluster.create("payments", partitionCount: 4)
        for index in Int32(0)..<4 { try write(to: [index]) }
    }

    /// Writes one record to each of the partitions with one request, and waits for the acknowledgement.
    private func write(to indexes: [Int32]) throws {
        var request = cluster.record("x", for: "payments")
        let data = request.topicData[0].partitionData[0]
        request.topicData[0].partitionData = indexes.map { index in
            var data = data
            data.index = index
            return data
        }
        #expect(try cluster.ask(request, version: 11).firstErrorCode == 0)
    }

    private func synchronizeCount(of work: () throws -> Void) rethrows -> Int {
        let before = broker.disk.operationCounts[.synchronize, default: 0]
        try work()
        return broker.disk.operationCounts[.synchronize, default: 0] - before
    }

    private func endsAfterPowerCut() -> [Int64?] {
        broker.disk.cutPower()
        cluster.restart(1, isProven: false)
        cluster.run(milliseconds: 100)
        return (0..<4).map { broker.partition($0, of: topic)?.log.logEndOffset.rawValue }
    }

    private var laggingCount: Int {
        (0..<4).count { broker.partition($0, of: topic)?.log.unsynchronizedByteCount != 0 }
    }

    @Test("lets the files catch up when descriptors are short")
    func shortOfDescriptors() throws {
        try write(to: [0, 1, 2, 3])
        #expect(laggingCount == 4)
        broker.disk.descriptorPressure = .high
        cluster.run(milliseconds: 5)
        #expect(laggingCount == 0)
    }

    @Test("holds back a write that needs a descriptor while there is none, for at most five seconds")
    func withoutDescriptors() throws {
        func answered(within milliseconds: Int64, then step: () -> Void = {}) -> [Bool] {
            let client = cluster.send(cluster.record("x", for: "payments"), version: 11, to: 1)
            cluster.run(milliseconds: milliseconds)
            let isEarly = !client.output.isEmpty
            step()
            cluster.run(milliseconds: 200)
            return [isEarly, !client.output.isEmpty]
        }
        broker.disk.descriptorPressure = .exhausted
        #expect(answered(within: 1_000) { broker.disk.descriptorPressure = .high } == [false, true])
        broker.disk.descriptorPressure = .exhausted
        #expect(answered(within: 4_900) == [false, true])
        #expect(endsAfterPowerCut() == [3, 1, 1, 1])
    }

    @Test("makes a round durable with one write, whatever the number of partitions")
    func oneWrite() throws {
        #expect(try synchronizeCount { try write(to: [0, 1, 2, 3]) } == 1)
        #expect(endsAfterPowerCut() == [2, 2, 2, 2])
    }

    @Test("synchronizes idle partitions before the ring wraps over their records, and keeps using the journal")
    func wraps() throws {
        // A ring holds 13 records. Without it, the 50 rounds would take 100 synchronizes.
        #expect(try synchronizeCount { for _ in 0..<50 { try write(to: [0, 1]) } } < 75)
        #expect(broker.partition(3, of: topic)?.log.journalPosition == nil)
        #expect(endsAfterPowerCut() == [51, 51, 1, 1])
    }

    @Test("acknowledges through the partitions' files when the journal fails, and tries it again a minute later")
    func fails() throws {
        broker.disk.plan(.failure(errno: 28), of: .synchronize)
        try write(to: [0, 1, 2, 3])
        #expect(try synchronizeCount { try write(to: [0, 1, 2, 3]) } == 4)
        cluster.run(milliseconds: 60_000)
        #expect(try synchronizeCount { try write(to: [0, 1, 2, 3]) } == 1)
        #expect(endsAfterPowerCut() == [4, 4, 4, 4])
    }

    @Test("acknowledges the records of a failed write only when their files are durable")
    func failedWrite() throws {
        broker.disk.plan(.failure(errno: 5), of: .synchronize)
        #expect(try synchronizeCount { try write(to: [0, 1, 2, 3]) } == 1 + 4)
        #expect(endsAfterPowerCut() == [2, 2, 2, 2])
    }

    @Test("stops relying on a volume that has failed a write, also for idle partitions")
    func failingVolume() throws {
        let node = try Self(volume: "/journal")
        try node.write(to: [0, 1, 2, 3])
        #expect(node.broker.partition(3, of: node.topic)?.log.journalPosition != nil)
        node.broker.disk.plan(.failure(errno: 5), of: .synchronize)
        try node.write(to: [0])
        node.cluster.run(milliseconds: 10)
        for index in Int32(0)..<4 { #expect(node.broker.partition(index, of: node.topic)?.log.journalPosition == nil) }
    }

    @Test("leaves neither journal nor keys after a graceful stop")
    func stops() throws {
        #expect(broker.disk.exists("shard-0.v1.journal"))
        #expect(broker.shard.close())
        let names = try broker.disk.list("") + broker.disk.list("payments-0")
        #expect(!names.contains { $0.contains("journal") })
    }
}
