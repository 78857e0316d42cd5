// SPDX-License-Identifier: Apache-2.0

import BrokerNode
import ClusterSecurity
import KafkaProtocol
import Primitives
import RecordBatch
import SchemaRegistry
import Shard
import Synchronization
import TestNode
import Testing
import Text
import Transport

/// A registry whose own image stays behind, and which answers `latestImage` only when the test lets it.
private final class LaggingRegistry: SchemaRegistryPort {
    struct Unreadable: Error {}
    struct State {
        /// nil: the registry has not read its topic yet.
        var image: RegistryImage? = .with(ids: [1])
        var generation = 0
        /// nil: the registry cannot be read.
        var latest: RegistryImage? = .with(ids: [1, 2])
        var isStalled = false
        var questionCount = 0
    }

    let state = Mutex(State())
    let url = ""
    var image: RegistryImage? { state.withLock { $0.image } }
    var generation: Int { state.withLock { $0.generation } }

    func latestImage() async throws -> RegistryImage {
        state.withLock { $0.questionCount += 1 }
        while state.withLock({ $0.isStalled }) { try await Task.sleep(for: .milliseconds(1)) }
        guard let latest = state.withLock({ $0.latest }) else { throw Unreadable() }
        return latest
    }

    func answer(_ request: HTTPRequest, from client: ClientIdentity) async -> HTTPResponse {
        HTTPResponse(status: 404, contentType: "", body: [])
    }

    func deleteEverything() { state.withLock { ($0.image, $0.latest, $0.generation) = (.init(), .init(), 1) } }
}

extension RegistryImage {
    fileprivate static func with(ids: [Int32]) -> RegistryImage {
        var image = RegistryImage()
        for id in ids {
            let definition = SchemaDefinition(.json, #"{"title":"\#(id)"}"#)
            image.replay(.version(SchemaVersion(VersionKey("orders-value", id), id: SchemaID(id), definition)))
        }
        return image
    }
}

/// A request for `orders` with one record for each schema id.
private func request(_ ids: [Int32], producer: Int64? = nil, sequence: Int32 = 0, codec: Codec = .none)
    -> ProduceRequest
{
    let writer = producer.map { BatchProducer(id: ProducerID($0), epoch: ProducerEpoch(0), baseSequence: sequence) }
    var builder = BatchBuilder(codec: codec, producer: writer ?? .none)
    for id in ids {
        builder.append(timestamp: Timestamp(1_700_000_000_000), value: SharedBytes(SchemaTag.id(SchemaID(id)).bytes))
    }
    var data = ProduceRequest.PartitionProduceData()
    data.records = builder.build(using: Compressor()).bytes
    var topic = ProduceRequest.TopicProduceData()
    (topic.name, topic.partitionData) = ("orders", [data])
    var request = ProduceRequest()
    (request.acks, request.timeoutMs, request.topicData) = (-1, 30_000, [topic])
    return request
}

extension KafkaTestClient {
    fileprivate func answer(to request: ProduceRequest? = nil) throws -> ProduceResponse.PartitionProduceResponse {
        if let request { try send(request, version: 9) }
        return try receive(ProduceResponse.self, version: 9).responses[0].partitionResponses[0]
    }

    fileprivate func offsets(in topic: String) throws -> [Int64] {
        guard case .inline(let run) = try fetch(topic, from: 0).records else { return [] }
        var batches = Batches(run)
        var offsets: [Int64] = []
        while let batch = try batches.next() {
            var records = try Records(batch, using: Decompressor())
            offsets += try records.remaining().map(\.offset.rawValue)
        }
        return offsets
    }
}

@Suite("schema validation at the broker")
struct SchemaAdmissionTests {
    private func withTopic(
        _ configs: [(String, String)] = [], _ body: (AdminNode, KafkaTestClient, LaggingRegistry) async throws -> Void
    ) async throws {
        try await AdminNode.with { node in
            let (client, registry) = (try node.kafkaClient(), LaggingRegistry())
            try await client.createTopic("orders", configs: [("myelin.schema.validation", "id")] + configs)
            #expect(try await client.answer(to: request([1])).errorMessage == "the schema registry is starting")
            node.node.attach(registry)
            try await body(node, client, registry)
        }
    }

    @Test("a batch with a fresh id waits for the registry; its producer's next batch waits too, another's does not")
    func order() async throws {
        try await withTopic { node, client, registry in
            #expect(try await client.answer(to: request([1])).baseOffset == 0)
            registry.state.withLock { $0.isStalled = true }
            try await client.send(request([2], producer: 7), version: 9)
            try await client.send(request([1], producer: 7, sequence: 1), version: 9)
            while registry.state.withLock({ $0.questionCount }) == 0 { try await Task.sleep(for: .milliseconds(1)) }
            #expect(try await node.kafkaClient().answer(to: request([1], producer: 8)).baseOffset == 1)
            registry.state.withLock { $0.isStalled = false }
            #expect(try await client.answer().baseOffset == 2)
            #expect(try await client.answer().baseOffset == 3)
        }
    }

    @Test("a topic without settings is checked as soon as its subject has a rule, and while that cannot be known")
    func declaredRules() async throws {
        try await AdminNode.with { node in
            let (client, registry) = (try node.kafkaClient(), LaggingRegistry())
            try await client.createTopic("orders")
            try await client.createTopic("_schemas", configs: [("cleanup.policy", "compact")])
            registry.state.withLock { ($0.image, $0.latest) = (nil, nil) }
            node.node.attach(registry)
            #expect(try await client.answer(to: request([1])).errorCode == ErrorCode.notEnoughReplicas.rawValue)
            registry.deleteEverything()
            for offset in Int64(0)...1 { #expect(try await client.answer(to: request([1])).baseOffset == offset) }

            let rules = #"{"domainRules":[{"name":"never","kind":"CONDITION","type":"CEL","expr":"false"}]}"#
            let definition = SchemaDefinition(.json, "{}", ruleSet: try RuleSet(JSONValue(parsing: rules)))
            var image = RegistryImage()
            image.replay(.version(SchemaVersion(VersionKey("orders-value", 1), id: SchemaID(1), definition)))
            registry.state.withLock { [image] in ($0.image, $0.latest, $0.generation) = (image, image, 2) }
            #expect(try await client.answer(to: request([1])).errorCode == ErrorCode.invalidRecord.rawValue)
        }
    }

    @Test("while the registry cannot be read, known ids pass and others get a retriable error")
    func unreadable() async throws {
        try await withTopic { _, client, registry in
            registry.state.withLock { $0.latest = nil }
            let undecided = try await client.answer(to: request([1, 2]))
            #expect(undecided.errorCode == ErrorCode.notEnoughReplicas.rawValue)
            #expect(try await client.answer(to: request([1])).baseOffset == 0)
        }
    }

    @Test("a retry of a stored batch is acknowledged after its schema was deleted, and a new batch is not")
    func retry() async throws {
        try await withTopic { _, client, registry in
            #expect(try await client.answer(to: request([1], producer: 7)).baseOffset == 0)
            registry.deleteEverything()
            #expect(try await client.answer(to: request([1], producer: 7)).baseOffset == 0)
            let refused = try await client.answer(to: request([1], producer: 7, sequence: 1))
            #expect(refused.errorCode == ErrorCode.invalidRecord.rawValue)
        }
    }

    @Test("a refusal names each invalid record with its own reason, within a bound")
    func refusal() async throws {
        try await withTopic { _, client, _ in
            let refused = try await client.answer(to: request([1, 8, 2, 9], codec: .lz4))
            #expect(refused.recordErrors.map(\.batchIndex) == [1, 3])
            #expect(
                refused.recordErrors.map(\.batchIndexErrorMessage)
                    == [8, 9].map { "the value names schema \($0), which does not exist" })
            let many = try await client.answer(to: request(Array(repeating: 9, count: 5_000), codec: .zstd))
            #expect(many.errorMessage?.hasPrefix("5000 records fail") == true)
            #expect((2_000..<5_000).contains(many.recordErrors.count))
            #expect(many.recordErrors.last?.batchIndexErrorMessage == nil)
            #expect(try await client.offsets(in: "orders") == [])
        }
    }

    @Test("dead letters leave gaps in the offsets, and a retry does not write them again")
    func deadLetters() async throws {
        try await withTopic([("myelin.schema.dead.letter.topic", "dead"), ("compression.type", "lz4")]) {
            _, client, _ in
            let missing = try await client.answer(to: request([9], producer: 7))
            #expect(missing.errorMessage?.hasSuffix("(the dead-letter topic 'dead' does not exist)") == true)
            try await client.createTopic("dead")
            let batches: [(ids: [Int32], sequence: Int32)] = [([9, 1, 9], 0), ([9, 9], 3), ([1], 5)]
            for (ids, sequence) in batches + batches {
                let answer = try await client.answer(to: request(ids, producer: 7, sequence: sequence, codec: .gzip))
                #expect(answer.errorCode == 0 && answer.baseOffset == Int64(sequence))
            }
            #expect(try await client.offsets(in: "orders") == [1, 5])
            #expect(try await client.offsets(in: "dead") == [0, 1, 2, 3])
            // Unlike what compaction leaves, an empty batch does not let a new producer skip its first sequences.
            #expect(try await client.answer(to: request([9])).baseOffset == 6)
            let skipping = try await client.answer(to: request([1], producer: 8, sequence: 4))
            #expect(skipping.errorCode == ErrorCode.outOfOrderSequenceNumber.rawValue)
        }
    }
}
