// SPDX-License-Identifier: Apache-2.0

import ClusterSecurity
import KafkaProtocol
import Metadata
import Primitives
import RecordBatch
import Shard
import Simulation
import StorageEngine
import Testing

@Suite("a fetch session over three shards, with the client's side that mirrors use")
final class IncrementalFetchTests {
    private var broker: ShardedBroker
    private let topic: TopicID
    private let producer: ShardedBroker.Producer
    private var consumer: ShardedBroker.Consumer
    private var session = SourceSession()
    /// Where the consumer reads, by partition.
    private var positions: [Int32: Int64] = [0: 0, 1: 0, 2: 0, 3: 0, 4: 0, 5: 0]

    init() throws {
        broker = try ShardedBroker()
        topic = try broker.create("orders", partitionCount: 6)
        (producer, consumer) = (.init(to: broker), .init(to: broker))
    }

    private func request(wait: Int32 = 0, minBytes: Int32 = 1, maxBytes: Int32 = .max) -> FetchRequest {
        var (request, wanted) = (FetchRequest(), FetchRequest.FetchTopic())
        wanted.topic = "orders"
        wanted.partitions = positions.sorted { $0.key < $1.key }.map { index, offset in
            var partition = FetchRequest.FetchPartition()
            (partition.partition, partition.fetchOffset, partition.partitionMaxBytes) = (index, offset, 1 << 20)
            return partition
        }
        (request.maxWaitMs, request.minBytes, request.maxBytes, request.topics) = (wait, minBytes, maxBytes, [wanted])
        session.shorten(&request)
        return request
    }

    private func offsets(in data: FetchResponse.PartitionData) throws -> [Int64] {
        guard case .inline(let bytes) = data.records else { return [] }
        var (batches, offsets) = (Batches(bytes), [Int64]())
        while let batch = try batches.next() { offsets.append(batch.header.baseOffset.rawValue) }
        return offsets
    }

    /// Moves past the records, and returns the partitions that the response names.
    @discardableResult
    private func take(_ responses: [FetchResponse]) throws -> [FetchResponse.PartitionData] {
        let response = try #require(responses.first)
        _ = session.answers(in: response)
        let named = response.responses.flatMap(\.partitions)
        for data in named { positions[data.partitionIndex]? += Int64(try offsets(in: data).count) }
        return named
    }

    @discardableResult
    private func fetch(maxBytes: Int32 = .max) throws -> [FetchResponse.PartitionData] {
        try take(consumer.ask(request(maxBytes: maxBytes)))
    }

    private func write(to indices: Int32...) throws { _ = try producer.write(broker.request(["orders": indices])) }

    @Test("names a partition that has records, an error or other offsets, and no other")
    func news() throws {
        #expect(try fetch().count == 6 && fetch().isEmpty)
        try write(to: 4)
        #expect(try fetch().map(\.partitionIndex) == [4] && fetch().isEmpty)
        positions[2] = 9
        for _ in 0..<2 { #expect(try fetch().map(\.errorCode) == [ErrorCode.offsetOutOfRange.rawValue]) }
        positions[2] = 0
        #expect(try fetch().map(\.errorCode) == [0] && fetch().isEmpty)
        let id = PartitionID(topic: topic, index: PartitionIndex(4))
        let owner = broker.shards[broker.shards[0].shard(of: id)]
        owner.checkpointer.advanceStart(of: try #require(owner.partitions[id]), to: Offset(1)) { _ in }
        broker.run(rounds: 20)
        #expect(try fetch().map(\.logStartOffset) == [1])
    }

    @Test("sends no message between shards for a consumer that has caught up, and names one partition")
    func quiet() throws {
        try fetch()
        for turn in 0..<3 {
            broker.messageCounts = [0, 0, 0]
            let next = request(wait: 500)
            #expect(try consumer.ask(next).isEmpty && broker.messageCounts == [0, 0, 0])
            #expect(next.topics.flatMap(\.partitions).count == min(turn, 1))
            try write(to: Int32(turn))
            #expect(try take(consumer.responses()).map(\.partitionIndex) == [Int32(turn)])
        }
    }

    @Test("gets a record that its connection has produced just before, without waiting", arguments: Int32(0)..<3)
    func afterOwnRecord(index: Int32) throws {
        try fetch()
        consumer.send(broker.request(["orders": [index]]))
        consumer.send(request())
        broker.run(rounds: 10)
        consumer.skipResponse()
        #expect(try take(consumer.responses()).map(offsets) == [[0]])
    }

    @Test("is woken by a record although a report for the previous fetch has come late")
    func lateReport() throws {
        let owners = (Int32(0)..<3).map { broker.shards[0].shard(of: PartitionID(topic: topic, index: .init($0))) }
        let (local, remote) = (try #require(owners.firstIndex(of: 0)), try #require(owners.firstIndex(of: 1)))
        try fetch()
        #expect(try consumer.ask(request(wait: 500)).isEmpty)
        broker.delayedShard = 0
        try write(to: Int32(remote))
        try write(to: Int32(local))
        try take(consumer.responses())
        #expect(try consumer.ask(request(wait: 500, minBytes: 100)).isEmpty)
        broker.delayedShard = nil
        broker.run(rounds: 5)
        try write(to: Int32(remote))
        #expect(try take(consumer.responses()).map(offsets) == [[0, 1]])
    }

    @Test("gets the latest append without a read of the disk, unless it comes late", arguments: [0, 1_100])
    func tail(pauseMilliseconds: Int) throws {
        // A log joins the journal with its first append.
        try write(to: 3)
        try fetch()
        try write(to: 3)
        broker.run(rounds: pauseMilliseconds)
        func readCount() -> Int {
            broker.shards.reduce(0) { $0 + (($1.blockingDisk as? SimulatedDisk)?.operationCounts[.read] ?? 0) }
        }
        let before = readCount()
        #expect(try fetch().flatMap(offsets) == [1])
        #expect((readCount() == before) == (pauseMilliseconds == 0))
    }

    @Test("gives each partition its turn if a response has room for one batch")
    func fairness() throws {
        for _ in 0..<3 { try write(to: 0, 1, 2, 3, 4, 5) }
        for lap in Int64(1)...3 {
            for _ in 0..<6 { try fetch(maxBytes: 1) }
            #expect(Set(positions.values) == [lap])
        }
    }

    @Test("waits for fetch.min.bytes only at the end of the log, and not while a limit holds records back")
    func backlog() throws {
        for _ in 0..<3 { try write(to: 2) }
        for isLast in [false, false, true] {
            var next = request(wait: 60_000, minBytes: 100_000)
            for index in next.topics[0].partitions.indices { next.topics[0].partitions[index].partitionMaxBytes = 1 }
            let responses = try consumer.ask(next)
            #expect(responses.isEmpty == isLast)
            if !isLast { try take(responses) }
        }
        #expect(positions[2] == 2)
    }

    @Test("follows a topic that is deleted and created again")
    func recreated() throws {
        try fetch()
        try broker.publish([.topicRemoved(topic)])
        #expect(try fetch().map(\.errorCode) == [3, 3, 3, 3, 3, 3])
        try broker.create("orders", partitionCount: 6)
        try write(to: 1)
        #expect(try fetch().allSatisfy { $0.errorCode == 0 } && positions[1] == 1)
    }

    @Test("authorizes its quiet partitions again for another client, and after a change of the rules")
    func authority() throws {
        let unguarded = exchange(&broker, with: try ShardedBroker(isGuarded: true))
        defer { withExtendedLifetime(unguarded) {} }
        try broker.create("orders", partitionCount: 6)
        let rule = AccessControlEntry(.allow, .read, on: ResourcePattern(.topic, "orders"), to: .user("crm"))
        func codes(of user: String) throws -> [Int16] {
            let client = ClientIdentity(.user(user), by: .sasl(.scramSHA256), host: "10.0.0.3", listener: "SASL")
            consumer = .init(to: broker, as: client)
            return try fetch().map(\.errorCode)
        }
        let refused = Array(repeating: ErrorCode.topicAuthorizationFailed.rawValue, count: 6)
        try broker.publish([.security(.entryAdded(rule))])
        #expect(try codes(of: "crm") == [0, 0, 0, 0, 0, 0] && codes(of: "other") == refused)
        #expect(try codes(of: "crm") == [0, 0, 0, 0, 0, 0])
        try broker.publish([.security(.entryRemoved(rule))])
        #expect(try codes(of: "crm") == refused)
    }

    @Test("begins anew when the broker has lost the session")
    func lostSession() throws {
        try fetch()
        var next = request()
        next.sessionID ^= 1
        #expect(try take(consumer.ask(next)).isEmpty && fetch().count == 6)
    }

    @Test("serves each offset as asked and misses no record, whatever the client does", arguments: 1...40)
    func anyClient(seed: UInt64) throws {
        var (entropy, ends, isFetching) = (Entropy(seed: seed), [Int64](repeating: 0, count: 6), false)
        var highWatermarks: [Int32: Int64] = [:]
        for step in 0..<460 {
            let (isWild, index) = (step < 400, entropy.index(below: 6))
            if isWild, entropy.chance(1, in: 1 + Int(seed % 7)) {
                producer.send(broker.request(["orders": [Int32(index)]]))
                ends[index] += 1
            }
            if !isFetching, !isWild || entropy.chance(2, in: 3) {
                if isWild, entropy.chance(1, in: 10) {
                    positions[Int32(index)] = index > 0 && entropy.chance(1, in: 2) ? nil : 0
                }
                // A wait of a minute would outlast the test, so no deadline hides a missed record.
                let isOdd = isWild && entropy.chance(1, in: 6)
                let size = Int32(entropy.index(below: 300))
                consumer.send(isOdd ? request(wait: 9, minBytes: size, maxBytes: 200) : request(wait: 60_000))
                isFetching = true
            }
            broker.run(rounds: 1)
            guard let response = try consumer.responses().first else { continue }
            let answers = session.answers(in: response) ?? []
            try #require(answers.map { $0?.partitionIndex } == positions.keys.sorted())
            for case let data? in answers {
                let (found, start) = (try offsets(in: data), positions[data.partitionIndex] ?? -1)
                try #require(data.errorCode == 0 && found == Array(start..<start + Int64(found.count)))
                if !isWild || entropy.chance(9, in: 10) { positions[data.partitionIndex]? += Int64(found.count) }
                highWatermarks[data.partitionIndex] = data.highWatermark
            }
            isFetching = false
        }
        #expect(positions.allSatisfy { ends[Int($0.key)] == $0.value })
        #expect(positions.keys.allSatisfy { highWatermarks[$0] == ends[Int($0)] })
    }
}
