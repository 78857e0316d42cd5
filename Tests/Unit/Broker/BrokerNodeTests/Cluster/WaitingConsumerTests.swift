// SPDX-License-Identifier: Apache-2.0

import KafkaProtocol
import Metadata
import Primitives
import RecordBatch
import Shard
import Testing

@Suite("a consumer that waits at the end of partitions on three shards")
struct WaitingConsumerTests {
    private let broker: ShardedBroker
    private let topic: TopicID
    private let producer: ShardedBroker.Producer
    private let consumer: ShardedBroker.Consumer

    init() throws {
        broker = try ShardedBroker()
        topic = try broker.create("orders", partitionCount: 3)
        (producer, consumer) = (.init(to: broker), .init(to: broker))
    }

    private func fetch(from offsets: [Int64], within milliseconds: Int32 = 500) -> FetchRequest {
        var wanted = FetchRequest.FetchTopic()
        wanted.topic = "orders"
        wanted.partitions = offsets.enumerated().map { index, offset in
            var partition = FetchRequest.FetchPartition()
            (partition.partition, partition.fetchOffset, partition.partitionMaxBytes) = (Int32(index), offset, 1 << 20)
            return partition
        }
        var request = FetchRequest()
        (request.maxWaitMs, request.minBytes, request.topics) = (milliseconds, 1, [wanted])
        return request
    }

    /// The offsets of the records of each partition. Each batch has one record.
    private func offsets(in responses: [FetchResponse]) -> [[Int64]] {
        responses.flatMap(\.responses).flatMap(\.partitions).map { partition in
            guard case .inline(let bytes) = partition.records else { return [] }
            return stride(from: 0, to: bytes.count, by: batchByteCount).map { bytes.loadBigEndian(at: $0) }
        }
    }

    private var batchByteCount: Int {
        broker.request(["orders": [0]]).topicData[0].partitionData[0].records?.count ?? 0
    }

    private func write(to index: Int32) throws { _ = try producer.write(broker.request(["orders": [index]])) }

    /// Has the consumer wait for a first record in the partition, and get it.
    private func catchUp(with index: Int32) throws -> [Int64] {
        #expect(try consumer.ask(fetch(from: [0, 0, 0])).isEmpty)
        try write(to: index)
        #expect(offsets(in: try consumer.responses()) == (0..<3).map { $0 == index ? [0] : [] })
        return (0..<3).map { $0 == index ? 1 : 0 }
    }

    @Test("fetches again without a message between shards", arguments: Int32(0)..<3)
    func noMessage(index: Int32) throws {
        let positions = try catchUp(with: index)
        broker.messageCounts = [0, 0, 0]
        #expect(try consumer.ask(fetch(from: positions)).isEmpty)
        #expect(broker.messageCounts == [0, 0, 0])
        try write(to: index)
        let responses = try consumer.responses()
        #expect(offsets(in: responses) == (0..<3).map { $0 == index ? [1] : [] })
        #expect(responses.first?.responses[0].partitions.map(\.highWatermark) == positions.map { 2 * $0 })
    }

    @Test("polls without waiting and without a message, until a record is acknowledged", arguments: Int32(0)..<3)
    func polls(index: Int32) throws {
        let request = fetch(from: try catchUp(with: index), within: 0)
        broker.messageCounts = [0, 0, 0]
        for _ in 0..<3 { #expect(offsets(in: try consumer.ask(request)) == [[], [], []]) }
        #expect(broker.messageCounts == [0, 0, 0])
        try write(to: index)
        #expect(offsets(in: try consumer.ask(request)) == (0..<3).map { $0 == index ? [1] : [] })
    }

    @Test("may rotate its partitions from fetch to fetch")
    func rotation() throws {
        try broker.add(3..<9, to: topic)
        var positions = [Int64](repeating: 0, count: 9)
        for turn in 0..<9 {
            var request = fetch(from: positions)
            let listed = request.topics[0].partitions
            request.topics[0].partitions = Array(listed[turn...] + listed[..<turn])
            broker.messageCounts = [0, 0, 0]
            #expect(try consumer.ask(request).isEmpty)
            #expect((broker.messageCounts == [0, 0, 0]) == (turn > 0))
            try write(to: 4)
            let expected = (0..<9).map { (turn + $0) % 9 == 4 ? [positions[4]] : [] }
            #expect(offsets(in: try consumer.responses()) == expected)
            positions[4] += 1
        }
    }

    @Test("gets all that was written between two fetches, and nothing is read twice", arguments: Int32(0)..<3)
    func betweenFetches(index: Int32) throws {
        let positions = try catchUp(with: index)
        for _ in 0..<2 { try write(to: index) }
        #expect(offsets(in: try consumer.ask(fetch(from: positions))) == (0..<3).map { $0 == index ? [1, 2] : [] })
        #expect(broker.shards.reduce(0) { $0 + Int($1.metrics.reads.cachedByteCount) } == 3 * batchByteCount)
    }

    @Test("gets a record again if it does not move on", arguments: Int32(0)..<3)
    func seeksBack(index: Int32) throws {
        _ = try catchUp(with: index)
        #expect(offsets(in: try consumer.ask(fetch(from: [0, 0, 0]))) == (0..<3).map { $0 == index ? [0] : [] })
    }

    @Test("is told at once that the topic was deleted between two fetches")
    func deleted() throws {
        let positions = try catchUp(with: 0)
        try broker.publish([.topicRemoved(topic)])
        let codes = try consumer.ask(fetch(from: positions)).flatMap(\.responses).flatMap(\.partitions)
        #expect(codes.map(\.errorCode) == [3, 3, 3])
    }

    @Test("waits as long as each fetch asks", arguments: [20, 900] as [Int32])
    func deadline(milliseconds: Int32) throws {
        consumer.send(fetch(from: try catchUp(with: 0), within: milliseconds))
        broker.run(rounds: Int(milliseconds) - 1)
        #expect(try consumer.responses().isEmpty)
        broker.run(rounds: 5)
        #expect(offsets(in: try consumer.responses()) == [[], [], []])
    }

    @Test(
        "gets each record once and without waiting for a deadline, however writes and fetches fall", arguments: 1...20)
    func anyOrder(seed: UInt64) throws {
        var entropy = Entropy(seed: seed)
        var (positions, ends, isFetching): ([Int64], [Int64], Bool) = ([0, 0, 0], [0, 0, 0], false)
        for step in 0..<330 {
            if step < 300, entropy.chance(1, in: 1 + Int(seed % 5)) {
                let index = entropy.index(below: 3)
                producer.send(broker.request(["orders": [Int32(index)]]))
                ends[index] += 1
            }
            if !isFetching, step >= 300 || entropy.chance(2, in: 3) {
                consumer.send(fetch(from: positions))
                isFetching = true
            }
            broker.run(rounds: 1)
            for (index, found) in offsets(in: try consumer.responses()).enumerated() {
                try #require(found == Array(positions[index]..<positions[index] + Int64(found.count)))
                positions[index] += Int64(found.count)
                isFetching = false
            }
        }
        #expect(positions == ends)
    }
}
