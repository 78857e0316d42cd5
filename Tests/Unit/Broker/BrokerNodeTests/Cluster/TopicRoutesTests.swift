// SPDX-License-Identifier: Apache-2.0

import ClusterSecurity
import KafkaProtocol
import Metadata
import Primitives
import Shard
import Testing

@Suite("produce requests for many partitions that follow one another on a connection")
struct TopicRoutesTests {
    private typealias Producer = ShardedBroker.Producer

    @Test("are answered as on a connection that has no routes", arguments: [3, 8, 9, 12, 13] as [Int16])
    func sameAnswers(version: Int16) throws {
        let (routed, general) = (try ShardedBroker(), try ShardedBroker())
        for broker in [routed, general] {
            try broker.create("orders", partitionCount: 6)
            try broker.create("Kelvin", partitionCount: 2)
        }
        let plain = routed.request(["orders": [5, 0, 3, 1, 2], "Kelvin": [1, 0]])
        func changed(_ change: (inout ProduceRequest) -> Void) -> ProduceRequest {
            var request = plain
            change(&request)
            return request
        }
        let requests = [
            plain, plain, routed.request(["Kelvin": [0], "orders": [4, 4], "Kelvin": [0]]),
            routed.request(["orders": [0, 6]]), routed.request(["orders": [-1, 0]]),
            routed.request(["orders": [0, 1], "missing": [0]]), routed.request(["\u{212a}elvin": [0, 1]]),
            routed.request(["orders": [], "Kelvin": [0, 1]]), routed.request([:]),
            changed { $0.topicData[0].partitionData[1].records = [1, 2, 3] },
            changed { $0.topicData[0].partitionData[3].records = nil },
            changed { $0.topicData[0].partitionData[0].expectedEndOffset = version >= 9 ? 0 : -1 },
            changed { $0.acks = 1 }, changed { $0.acks = 0 }, changed { $0.acks = 2 },
            changed { $0.transactionalID = "t" }, changed { $0.transactionalID = "t" }, plain,
        ]
        let producer = Producer(to: routed, version: version)
        for request in requests {
            let expected = try Producer(to: general, version: version).ask(request)
            #expect(expected.count == (request.acks == 0 ? 0 : 1))
            #expect(try producer.ask(request) == expected)
        }
    }

    @Test("keep their order among requests for one partition")
    func order() throws {
        let broker = try ShardedBroker()
        try broker.create("orders", partitionCount: 3)
        let producer = Producer(to: broker)
        for _ in 0..<3 {
            for indices in [[0, 1, 2], [0], [1], [2], [2, 1, 0, 3]] as [[Int32]] {
                producer.send(broker.request(["orders": indices]))
            }
        }
        broker.run(rounds: 20)
        let expected = ([0, 3, 6] as [Int64]).flatMap { (first: Int64) -> [Int64] in
            ([0, 0, 0, 1, 1, 1, 2, 2, 2] as [Int64]).map { first + $0 } + [-3]
        }
        #expect(try producer.responses().flatMap(\.outcomes) == expected)
    }

    @Test("cross to each other shard once and come back once", arguments: [1, -1] as [Int16])
    func crossings(acks: Int16) throws {
        let broker = try ShardedBroker()
        try broker.create("orders", partitionCount: 12)
        var request = broker.request(["orders": Array(0..<12)])
        request.acks = acks
        let producer = Producer(to: broker)
        _ = try producer.write(request)
        broker.messageCounts = [0, 0, 0]
        #expect(try producer.write(request) == Array(repeating: 1, count: 12))
        #expect(broker.messageCounts == [2, 1, 1])
    }

    @Test("reach new partitions, and a new topic of the same name")
    func changedTopic() throws {
        let broker = try ShardedBroker()
        let first = try broker.create("orders", partitionCount: 2)
        let producer = Producer(to: broker)
        let request = broker.request(["orders": [0, 1]])
        #expect(try producer.write(request) + producer.write(request) == [0, 0, 1, 1])
        try broker.add(2..<3, to: first)
        #expect(try producer.write(broker.request(["orders": [1, 2]])) == [2, 0])
        try broker.publish([.topicRemoved(first)])
        #expect(try producer.write(request) == [-3, -3])
        try broker.create("orders", partitionCount: 2)
        #expect(try producer.write(request) + producer.write(request) == [0, 0, 1, 1])
    }

    @Test("are refused for a topic as soon as the right to write is gone", arguments: [11, 13] as [Int16])
    func revoked(version: Int16) throws {
        let broker = try ShardedBroker(isGuarded: true)
        for topic in ["orders", "refunds"] { try broker.create(topic, partitionCount: 1) }
        let rules = ["orders", "refunds"].map { SampleNeed(.write, .topic, in: 11...11).rule(on: $0) }
        try broker.publish(rules.map { .security(.entryAdded($0)) })
        let producer = Producer(to: broker, version: version, as: RequestGateTests.alice)
        let request = broker.request(["orders": [0], "refunds": [0]])
        #expect(try producer.write(request) + producer.write(request) == [0, 0, 1, 1])
        try broker.publish([.security(.entryRemoved(rules[1]))])
        #expect(try producer.write(request) + producer.write(request) == [2, -29, 3, -29])
    }

    @Test("need the right to each transactional id that they name")
    func transactionalIDs() throws {
        let broker = try ShardedBroker(isGuarded: true)
        try broker.create("orders", partitionCount: 2)
        let rules = [
            SampleNeed(.write, .topic, in: 11...11).rule(on: "orders"),
            SampleNeed(.write, .transactionalID, in: 11...11).rule(on: "mine"),
        ]
        try broker.publish(rules.map { .security(.entryAdded($0)) })
        let producer = Producer(to: broker, as: RequestGateTests.alice)
        func write(as id: String) throws -> [Int64] {
            var request = broker.request(["orders": [0, 1]])
            request.transactionalID = id
            return try producer.write(request)
        }
        #expect(try ["mine", "mine", "other", "other"].flatMap(write) == [0, 0, 1, 1, -53, -53, -53, -53])
        try broker.publish([.security(.entryRemoved(rules[1]))])
        #expect(try write(as: "mine") == [-53, -53])
    }

    @Test(
        "end the connection exactly if the generated decoder refuses them",
        arguments: [3, 9, ProduceRequest.validVersions.upperBound])
    func malformed(version: Int16) throws {
        let broker = try ShardedBroker()
        try broker.create("orders", partitionCount: 2)
        var request = broker.request(["orders": [0, 1], "orders": []])
        request.transactionalID = "t"
        request.topicData[0].partitionData[0].records = [1]
        request.topicData[0].partitionData[1].records = nil
        var writer = ByteWriter()
        request.encode(into: &writer, version: version)
        let whole = writer.bytes
        var bodies = (0...whole.count).map { Array(whole.prefix($0)) }
        for position in whole.indices {
            for byte in [0, 1, 0x7f, 0xff] as [UInt8] {
                bodies.append(whole)
                bodies[bodies.count - 1][position] = byte
            }
        }
        for body in bodies {
            var reader = ByteReader(SharedBytes(body))
            let decoded = try? ProduceRequest(decoding: &reader, version: version)
            guard decoded?.acks != 0 else { continue }
            let producer = Producer(to: broker, version: version)
            _ = try producer.ask(request)
            producer.send(body: body)
            broker.run(rounds: 3)
            #expect(producer.client.isClosed == (decoded == nil))
            let expected = decoded.map { [$0.refusal(.none, version: version).partitions] } ?? []
            #expect(try producer.responses().map(\.partitions) == expected)
        }
    }

    @Test("are throttled as on a connection that has no routes")
    func quota() throws {
        let (routed, general) = (try ShardedBroker(), try ShardedBroker())
        for broker in [routed, general] {
            try broker.create("orders", partitionCount: 3)
            try broker.publish([.clientQuotaChanged(QuotaEntity(clientID: .byDefault), .producerByteRate, limit: 1_000)]
            )
        }
        // The burst is 10,000 bytes, which the fourth request exceeds.
        let request = routed.request(["orders": [0, 1, 2]], valueByteCount: 1_000)
        let producer = Producer(to: routed)
        let answers = try (0..<4).flatMap { _ in try producer.ask(request) }
        #expect(try answers == (0..<4).flatMap { _ in try Producer(to: general).ask(request) })
        #expect(answers.map { $0.throttleTimeMs > 0 } == [false, false, false, true])
        #expect(try producer.ask(request).isEmpty)
    }
}

extension ProduceResponse {
    /// The topics and partitions that it names.
    fileprivate var partitions: [String] {
        responses.map { "\($0.name) \($0.topicID) \($0.partitionResponses.map(\.index))" }
    }
}
