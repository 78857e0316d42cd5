// SPDX-License-Identifier: Apache-2.0

import ClusterSecurity
import KafkaFrontEnd
import KafkaProtocol
import Metadata
import Primitives
import Shard
import Testing
import Transport

@Suite("a connection whose partitions belong to another shard")
struct ConnectionMoveTests {
    private typealias Producer = ShardedBroker.Producer

    private let broker: ShardedBroker
    /// A partition of each shard.
    private let owned: [Int32]

    init() throws { try self.init(isGuarded: false) }

    private init(isGuarded: Bool) throws {
        let broker = try ShardedBroker(isGuarded: isGuarded)
        let topic = try broker.create("orders", partitionCount: 3)
        func owner(of index: Int32) -> Int {
            broker.shards[0].shard(of: PartitionID(topic: topic, index: .init(index)))
        }
        (self.broker, owned) = (broker, [0, 1, 2].sorted { owner(of: $0) < owner(of: $1) })
    }

    private func request(to shards: Int...) -> ProduceRequest { broker.request(["orders": shards.map { owned[$0] }]) }

    /// A producer that moves to shard 1 when it sends its next request.
    private func producerAboutToMove(as identity: ClientIdentity? = nil) throws -> Producer {
        let producer = Producer(to: broker, as: identity, over: MovableClient())
        for _ in 0..<8 { _ = try producer.write(request(to: 1)) }
        try #require(producer.moves.isEmpty)
        return producer
    }

    @Test("moves there, after which its requests cross to no shard")
    func producer() throws {
        let producer = try producerAboutToMove()
        // Timers send housekeeping to the first shard. No request may need that shard, so it gets no messages.
        (broker.delayedShard, broker.messageCounts) = (0, [0, 0, 0])
        for offset in Int64(8)..<100 { #expect(try producer.write(request(to: 1)) == [offset]) }
        #expect(producer.moves == [1] && broker.messageCounts == [0, 0, 0])
    }

    @Test("keeps the order of its appends and answers, however they are in flight", arguments: 1...20)
    func order(seed: UInt64) throws {
        let producer = Producer(to: broker, over: MovableClient())
        var (entropy, ends, expected) = (Entropy(seed: seed), [Int64](repeating: 0, count: 3), [Int64]())
        for step in 0..<300 {
            let shard = entropy.chance(1, in: 8) ? entropy.index(below: 3) : step < 100 ? 1 : 2
            producer.send(request(to: shard))
            expected.append(ends[shard])
            ends[shard] += 1
            if entropy.chance(1, in: 4) {
                broker.delayedShard = entropy.chance(1, in: 2) ? nil : entropy.index(below: 3)
            }
            broker.run(rounds: entropy.index(below: 3))
        }
        broker.delayedShard = nil
        broker.run(rounds: 50)
        #expect(try producer.responses().flatMap(\.outcomes) == expected)
        #expect(producer.moves.last == 2)
    }

    @Test("stays if its requests need its own shard too")
    func spanning() throws {
        let producer = Producer(to: broker, over: MovableClient())
        for _ in 0..<50 { _ = try producer.write(request(to: 0, 1, 1, 2)) }
        #expect(producer.moves.isEmpty)
    }

    @Test("comes to rest if it changes its partitions all the time")
    func restless() throws {
        let producer = Producer(to: broker, over: MovableClient())
        for step in 0..<900 {
            producer.send(request(to: (1 + step / 10) % 3))
            broker.run(rounds: 3)
        }
        #expect((1...2).contains(producer.moves.count))
    }

    @Test("stays if too many connections have moved there, and follows when they have gone")
    func crowd() throws {
        let producers = (0..<40).map { _ in Producer(to: broker, over: MovableClient()) }
        func send(_ count: Int, by producers: [Producer]) {
            for _ in 0..<count {
                for producer in producers { producer.send(request(to: 1)) }
                broker.run(rounds: 5)
            }
        }
        send(45, by: producers)
        let (moved, left) = (producers.filter { $0.moves == [1] }, producers.filter(\.moves.isEmpty))
        #expect(moved.count + left.count == 40 && (10...30).contains(left.count))
        for producer in moved { producer.connection.closed(.peerClosed) }
        send(130, by: left)
        #expect(left.contains { $0.moves == [1] })
    }

    @Test("goes on where it is if an earlier request stays unanswered, or its client does not read")
    func stays() throws {
        let waiting = Producer(to: broker, over: MovableClient())
        broker.delayedShard = 1
        for _ in 0..<8 { waiting.send(request(to: 1)) }
        waiting.send(request(to: 0))
        broker.run(rounds: 300)
        #expect(try Producer(to: broker).write(request(to: 0)) == [1])
        broker.delayedShard = nil
        broker.run(rounds: 20)
        #expect(try waiting.responses().flatMap(\.outcomes) == [0, 1, 2, 3, 4, 5, 6, 7, 0] && waiting.moves.isEmpty)

        let unread = try producerAboutToMove()
        unread.client.reads = false
        #expect(try unread.write(request(to: 1)) == [16] && unread.moves.isEmpty)
    }

    @Test("loses no request with acks=0 if its client closes just before the move")
    func closing() throws {
        let producer = try producerAboutToMove()
        var unacknowledged = request(to: 1)
        unacknowledged.acks = 0
        for _ in 0..<3 { producer.send(unacknowledged) }
        producer.connection.closed(.peerClosed)
        #expect(try Producer(to: broker).write(request(to: 1)) == [11] && producer.moves.isEmpty)
    }

    @Test("keeps its user, and that user's rights as they change")
    func identity() throws {
        let guarded = try Self(isGuarded: true)
        let rule = SampleNeed(.write, .topic, in: 11...11).rule(on: "orders")
        try guarded.broker.publish([.security(.entryAdded(rule))])
        let producer = try guarded.producerAboutToMove(as: RequestGateTests.alice)
        #expect(try producer.write(guarded.request(to: 1)) == [8] && producer.moves == [1])
        try guarded.broker.publish([.security(.entryRemoved(rule))])
        #expect(try producer.write(guarded.request(to: 1)) == [-29])
    }

    @Test("owes for what it has sent before the move")
    func quota() throws {
        try broker.publish([.clientQuotaChanged(QuotaEntity(clientID: .byDefault), .producerByteRate, limit: 1_000)])
        // The burst is 10,000 bytes, which the tenth request exceeds.
        let request = broker.request(["orders": [owned[1]]], valueByteCount: 950)
        let producer = Producer(to: broker, over: MovableClient())
        let answers = try (0..<10).flatMap { _ in try producer.ask(request) }
        #expect(answers.map { $0.throttleTimeMs > 0 } == Array(repeating: false, count: 9) + [true])
        #expect(producer.moves == [1])
    }

    @Test("takes its fetch session along")
    func consumer() throws {
        let (producer, consumer) = (Producer(to: broker), ShardedBroker.Consumer(to: broker, over: MovableClient()))
        var (fetch, topic, partition) = (FetchRequest(), FetchRequest.FetchTopic(), FetchRequest.FetchPartition())
        (partition.partition, partition.partitionMaxBytes) = (owned[2], 1 << 20)
        (topic.topic, topic.partitions) = ("orders", [partition])
        (fetch.topics, fetch.sessionEpoch, fetch.maxBytes) = ([topic], 0, 1 << 20)
        (fetch.sessionID, fetch.topics) = (try #require(consumer.ask(fetch).first).sessionID, [])
        for epoch in Int32(1)..<12 {
            fetch.sessionEpoch = epoch
            #expect(try consumer.ask(fetch).map(\.errorCode) == [0])
        }
        #expect(consumer.moves == [2] && broker.shards.map { KafkaService.of($0).fetchSessionCount } == [0, 0, 1])
        _ = try producer.write(request(to: 2))
        broker.messageCounts = [0, 0, 0]
        fetch.sessionEpoch = 12
        #expect(try consumer.ask(fetch).flatMap(\.responses).flatMap(\.partitions).map(\.highWatermark) == [1])
        #expect(broker.messageCounts == [0, 0, 0])
    }
}
