// SPDX-License-Identifier: Apache-2.0

import KafkaProtocol
import Primitives
import Simulation
import StorageEngine
import Testing

@Suite("partitions that write their segments directly")
struct DirectWriteTests {
    private func send(_ count: Int, to topic: BusyTopic) {
        for _ in 0..<count { topic.send(String(repeating: "x", count: 1_000), to: [0]) }
    }

    private func fetchedByteCount(of topic: BusyTopic, from offset: Int64) throws -> Int {
        var partition = FetchRequest.FetchPartition()
        (partition.fetchOffset, partition.partitionMaxBytes) = (offset, 1 << 20)
        var wanted = FetchRequest.FetchTopic()
        (wanted.topic, wanted.partitions) = ("payments", [partition])
        var request = FetchRequest()
        request.topics = [wanted]
        return try topic.cluster.ask(request, version: 11).responses[0].partitions[0].records.byteCount
    }

    @Test("do so on leaders and followers, beside a consumer that keeps up, until they are idle")
    func steady() throws {
        let topic = try BusyTopic(isDirect: true, replicaCount: 2)
        for _ in 0..<20 {
            send(2, to: topic)
            topic.cluster.run(milliseconds: 5)
            #expect(try fetchedByteCount(of: topic, from: topic.acknowledgedEnds()[0] - 2) > 1_000)
        }
        for node: Int32 in [1, 2] {
            let log = try topic.log(at: node)
            #expect(log.writesDirectly && log.flushedOffset > Offset(30))
        }
        topic.cluster.run(milliseconds: 2_100)
        #expect(try !topic.log().hasBuffered && !topic.log(at: 2).hasBuffered)
    }

    @Test("keep to the page cache while a consumer is behind")
    func laggingConsumer() throws {
        let topic = try BusyTopic(isDirect: true)
        send(20, to: topic)
        #expect(try fetchedByteCount(of: topic, from: 0) > 10_000)
        for (pause, isDirect): (Int64, Bool) in [(0, false), (2_000, false), (30_000, true)] {
            topic.cluster.run(milliseconds: pause)
            send(3, to: topic)
            #expect(try topic.log().writesDirectly == isDirect)
        }
    }

    @Test("lose nothing acknowledged and leave no damage, wherever the node crashes", arguments: UInt64(1)...20)
    func crashes(seed: UInt64) throws {
        var entropy = Entropy(seed: seed)
        let topic = try BusyTopic(isDirect: true)
        topic.disk.tearsSectors = false
        topic.sendAtRandom(using: &entropy)
        let acknowledged = try topic.acknowledgedEnds()
        #expect(try zip(topic.endsAfterCrash(cuttingPower: seed > 5), acknowledged).allSatisfy { $0 >= $1 })
    }
}
