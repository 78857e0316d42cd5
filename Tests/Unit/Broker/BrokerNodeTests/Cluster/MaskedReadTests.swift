// SPDX-License-Identifier: Apache-2.0

import ClusterSecurity
import KafkaFrontEnd
import KafkaProtocol
import Metadata
import Primitives
import RecordBatch
import SchemaRegistry
import Settings
import Shard
import Testing
import Transport

private let card = "4711-0815-4242"
private let sale = #"{"sum":12,"card":"\#(card)"}"#
private let crm = ClientIdentity(.user("crm"), by: .sasl(.scramSHA256), host: "10.0.0.1", listener: "SASL")

private func rule(_ operation: AccessOperation, for client: ClientIdentity = crm) -> AccessControlEntry {
    AccessControlEntry(.allow, operation, on: ResourcePattern(.topic, "sales"), to: client.principal)
}

/// A registry that has read its topic only if it has an image.
private struct FixedRegistry: SchemaRegistryPort {
    let image: RegistryImage?
    let generation = 0
    let url = ""

    func latestImage() async throws -> RegistryImage { try #require(image) }

    func answer(_ request: HTTPRequest, from client: ClientIdentity) async -> HTTPResponse {
        HTTPResponse(status: 404, contentType: "", body: [])
    }
}

/// A connection of a reader, which keeps all that it has received.
private final class Reader {
    private let cluster: HandDrivenCluster
    private let stream = HandDrivenClient()
    private let connection: KafkaConnection
    private var position = 0
    private var version: Int16 = 12

    init(_ cluster: HandDrivenCluster, as client: ClientIdentity = crm, at broker: Int32 = 1) {
        self.cluster = cluster
        connection = KafkaConnection(shard: cluster.broker(NodeID(broker)).shard)
        connection.opened(on: stream, by: client)
    }

    var hasAnswer: Bool { stream.output.count > position }
    var hasSeenCard: Bool { stream.output.contains(Array(card.utf8)) }

    func send(_ request: FetchRequest, version: Int16 = 12, clientID: String = "app") {
        self.version = version
        var writer = ByteWriter()
        RequestHeader(apiKey: APIKey.fetch.rawValue, apiVersion: version, correlationID: 1, clientID: clientID)
            .encode(into: &writer, headerVersion: APIKey.fetch.requestHeaderVersion(for: version))
        request.encode(into: &writer, version: version)
        connection.received(writer.shared)
    }

    func answer() throws -> FetchResponse {
        for _ in 0..<10_000 where !hasAnswer { cluster.run(milliseconds: 1) }
        try #require(hasAnswer)
        var reader = ByteReader(SharedBytes(Array(stream.output[(position + 4)...])))
        position = stream.output.count
        _ = try ResponseHeader(decoding: &reader, headerVersion: APIKey.fetch.responseHeaderVersion(for: version))
        return try FetchResponse(decoding: &reader, version: version)
    }

    func ask(_ request: FetchRequest, version: Int16 = 12, clientID: String = "app") throws -> FetchResponse {
        send(request, version: version, clientID: clientID)
        return try answer()
    }
}

extension FetchResponse {
    fileprivate var batches: [Batch] {
        responses.flatMap(\.partitions).flatMap { partition -> [Batch] in
            guard case .inline(let bytes) = partition.records else { return [] }
            var (all, batches) = ([Batch](), Batches(bytes))
            while let batch = try? batches.next() { all.append(batch) }
            return all
        }
    }

    fileprivate func offsets(ofStandIns: Bool = false) throws -> [Int64] {
        try batches.flatMap { batch in
            var records = try Records(batch, using: Decompressor())
            return try records.remaining().filter {
                ($0.headers.first?.key == SharedBytes("myelin.withheld")) == ofStandIns
            }
            .map(\.offset.rawValue)
        }
    }
}

@Suite("a reader with a masked grant")
struct MaskedReadTests {
    private let cluster: HandDrivenCluster
    private let topic: TopicID

    init() throws {
        let flags = [
            "authorizer.class.name": "StandardAuthorizer", "myelin.audit.enable": "false",
            "super.users": "User:ANONYMOUS",
        ]
        cluster = HandDrivenCluster(brokerCount: 2, settings: try BrokerSettings(SettingLayers(flags: flags)))
        cluster.publish([.featureLevelSet(name: "myelin.metadata", level: 15)])
        topic = cluster.create("sales", on: [1, 2])
        mask("card")
        cluster.publish([.security(.entryAdded(rule(.readMasked)))])
    }

    private var numbers: MaskingNumbers { cluster.broker(NodeID(1)).shard.masking.numbers }

    private func mask(_ fields: String) {
        cluster.publish([.configSet(.topic("sales"), name: Protection.maskedFieldsName, value: fields)])
    }

    private func write(_ values: String...) throws {
        for value in values {
            #expect(try cluster.ask(cluster.record(value, for: "sales"), version: 11).firstErrorCode == 0)
        }
    }

    private func fetch(from offset: Int64 = 0) -> FetchRequest {
        var partition = FetchRequest.FetchPartition()
        (partition.fetchOffset, partition.partitionMaxBytes) = (offset, 1 << 20)
        var wanted = FetchRequest.FetchTopic()
        (wanted.topic, wanted.topicID, wanted.partitions) = ("sales", topic, [partition])
        var request = FetchRequest()
        (request.maxWaitMs, request.minBytes, request.topics) = (5_000, 1, [wanted])
        return request
    }

    @Test("gets no masked value in any version, from leader or follower, while another reader gets all")
    func everyVersion() throws {
        try write(sale, sale)
        cluster.run(milliseconds: 1_000)
        for version in FetchRequest.validVersions {
            for broker: Int32 in version >= 11 ? [1, 2] : [1] {
                let reader = Reader(cluster, at: broker)
                #expect(try reader.ask(fetch(), version: version).offsets() == [0, 1] && !reader.hasSeenCard)
            }
        }
        let owner = Reader(cluster, as: ClientIdentity(host: "127.0.0.1", listener: "PLAINTEXT"))
        #expect(try owner.ask(fetch()).offsets() == [0, 1] && owner.hasSeenCard)
    }

    @Test("is refused as a replica and as a link")
    func pretending() throws {
        try write(sale)
        let reader = Reader(cluster)
        var request = fetch()
        request.replicaID = 2
        #expect(try reader.ask(request).errorCode == ErrorCode.clusterAuthorizationFailed.rawValue)
        let code = try reader.ask(fetch(), clientID: "myelin-link:west@").firstErrorCode
        #expect(code == ErrorCode.topicAuthorizationFailed.rawValue && !reader.hasSeenCard)
    }

    @Test("gets what holds when a parked fetch of its session is answered", arguments: [true, false])
    func parked(changesGrant: Bool) throws {
        if changesGrant { cluster.publish([.security(.entryAdded(rule(.read)))]) } else { mask("") }
        let reader = Reader(cluster)
        var request = fetch()
        request.sessionEpoch = 0
        reader.send(request)
        try write(#"{"card":"open"}"#)
        let first = try reader.answer()
        #expect(first.batches.first?.bytes.array.contains(Array("open".utf8)) == true)
        request = fetch(from: 1)
        (request.sessionID, request.sessionEpoch) = (first.sessionID, 1)
        reader.send(request)
        cluster.run(milliseconds: 10)
        if changesGrant { cluster.publish([.security(.entryRemoved(rule(.read)))]) } else { mask("card") }
        try write(sale)
        #expect(try reader.answer().offsets() == [1] && !reader.hasSeenCard)
    }

    @Test("gets nothing that was masked before a change of masks, grant or topic", arguments: 0..<3)
    func changeWhileMasking(change: Int) throws {
        try write(sale)
        mask("sum")
        let reader = Reader(cluster)
        reader.send(fetch())
        #expect(!reader.hasAnswer && numbers.waitingByteCount > 0)
        switch change {
        case 0: mask("card")
        case 1: cluster.publish([.security(.entryRemoved(rule(.readMasked)))])
        default: cluster.publish([.topicRemoved(topic)])
        }
        #expect(try reader.answer().batches.isEmpty && !reader.hasSeenCard && numbers.waitingByteCount == 0)
    }

    @Test("gets a stand-in for a record that cannot be masked, which is counted")
    func withheld() throws {
        try write(sale, "card \(card)", sale, "{\(card)")
        let reader = Reader(cluster)
        let response = try reader.ask(fetch())
        #expect(try response.offsets() == [0, 2] && response.offsets(ofStandIns: true) == [1, 3])
        #expect(!reader.hasSeenCard && numbers.topics["sales"]?.withheldCount == 2)
    }

    @Test("gets the records before one whose schema is not at hand, and then an error that it retries")
    func noRegistry() throws {
        try write(sale, "\0\0\0\0\u{1}\(card)")
        let reader = Reader(cluster)
        #expect(try reader.ask(fetch()).offsets() == [0])
        #expect(try reader.ask(fetch(from: 1)).firstErrorCode == ErrorCode.offsetNotAvailable.rawValue)
        #expect(!reader.hasSeenCard && numbers.topics["sales"]?.withheldCount == 0 && numbers.registryCount == 2)
    }

    /// The id 1 is a schema that calls the card number a note. Writes a record with that id.
    private func writeNote(registryIsReady: Bool = true) throws {
        var image = RegistryImage()
        let text = #"{"type":"record","name":"N","fields":[{"name":"note","type":"string"}]}"#
        image.replay(.version(SchemaVersion(VersionKey("sales-value", 1), id: SchemaID(1), .init(.avro, text))))
        cluster.broker(NodeID(1)).shard.node.registry.port = FixedRegistry(image: registryIsReady ? image : nil)
        try write("\0\0\0\0\u{1}\u{1c}\(card)")
    }

    private func note(added: [CopiedItem] = [], removed: [CopiedItem] = []) {
        cluster.publish([.link(.itemsCopied(CopiedItemsChange(link: "west", .schemas, added: added, removed: removed)))]
        )
    }

    /// Where the portal is told to look up the id of `writeNote`.
    private func portalsContext() -> ContextName? {
        let shard: BrokerShard = cluster.broker(NodeID(1)).shard
        return shard.node.registry.port?.image?.context(
            of: SchemaID(1), in: .value, ofTopic: "sales", shard.image, isLenient: false)
    }

    private func isForeignToPortal(_ name: String) -> Bool {
        SchemaSources(in: cluster.broker(NodeID(1)).shard.image).doubts(about: name).areForeign
    }

    private func isDeferred(_ reader: Reader) throws -> Bool {
        try reader.ask(fetch()).firstErrorCode == ErrorCode.offsetNotAvailable.rawValue
    }

    @Test("loses no record while the registry is not ready, even of a topic without masks", arguments: ["card", ""])
    func unreadyRegistry(fields: String) throws {
        mask(fields)
        try writeNote(registryIsReady: false)
        #expect(try isDeferred(Reader(cluster)) && numbers.topics["sales"]?.withheldCount == 0)
    }

    @Test("gets no record by its id from a topic that is marked as foreign")
    func markedTopic() throws {
        try writeNote()
        #expect(try Reader(cluster).ask(fetch()).offsets() == [0])
        cluster.publish([.configSet(.topic("sales"), name: TopicSetting.hasForeignSchemaIDs.name, value: "true")])
        let reader = Reader(cluster)
        #expect(try reader.ask(fetch()).offsets(ofStandIns: true) == [0] && !reader.hasSeenCard)
        #expect(numbers.topics["sales"]?.withheldCount == 1)
    }

    @Test("decodes a topic that has taken over only while its link has noted that the ids are the same")
    func linkNote() throws {
        try writeNote()
        let mirror = Mirror(
            topic: topic, link: "west", sourceTopic: "sales", sourceID: .zero, generation: 1, state: .writable)
        cluster.publish([
            .link(.linkSet(Link(name: "west", source: ["kafka:9092"], topics: ["sales"]))), .link(.mirrorSet(mirror)),
        ])
        #expect(try Reader(cluster).ask(fetch()).offsets(ofStandIns: true) == [0])
        #expect(portalsContext() == nil && isForeignToPortal("sales") && isForeignToPortal("sales.unmirrored"))
        note(added: [LinkedSchemaIDs.same])
        #expect(try Reader(cluster).ask(fetch()).offsets() == [0])
        #expect(portalsContext() == .default && !isForeignToPortal("sales"))
    }

    @Test(
        "stops at a deletion of a compacted topic until an operator decides",
        arguments: [MaskedKeys.visible, .bestEffort])
    func deletion(keys: MaskedKeys) throws {
        var builder = BatchBuilder()
        builder.append(Record(timestamp: Timestamp(1), key: SharedBytes(card), value: nil))
        var request = cluster.record("", for: "sales")
        request.topicData[0].partitionData[0].records = builder.build(using: Compressor()).bytes
        #expect(try cluster.ask(request, version: 11).firstErrorCode == 0)
        cluster.publish([.configSet(.topic("sales"), name: "cleanup.policy", value: "compact")])
        let reader = Reader(cluster)
        #expect(try isDeferred(reader) && numbers.topics["sales"]?.withheldCount == 1)
        cluster.publish([.configSet(.topic("sales"), name: MaskedKeys.settingName, value: keys.rawValue)])
        #expect(try reader.ask(fetch()).offsets() == [0] && reader.hasSeenCard == (keys == .visible))
    }

    @Test("pays for the rewrite with its request quota")
    func quota() throws {
        try write(sale)
        cluster.publish([.clientQuotaChanged(QuotaEntity(user: .named("crm")), .requestPercentage, limit: 0.001)])
        #expect(try Reader(cluster).ask(fetch()).throttleTimeMs > 0)
    }

    @Test("waits behind one step of a reader that floods the queue, which is bounded")
    func flood() throws {
        try write(sale)
        let other = ClientIdentity(.user("other"), by: .sasl(.scramSHA256), host: "10.0.0.3", listener: "SASL")
        cluster.publish([.security(.entryAdded(rule(.readMasked, for: other)))])
        let flooding = (0..<600).map { _ in Reader(cluster, as: other) }
        for reader in flooding { reader.send(fetch()) }
        #expect(numbers.busyCount > 0 && numbers.waitingByteCount < 33 << 20)
        #expect(try Reader(cluster).ask(fetch()).offsets() == [0] && flooding.count(where: \.hasAnswer) <= 2)
        #expect(try flooding.last?.answer().firstErrorCode == ErrorCode.offsetNotAvailable.rawValue)
    }
}

@Suite("a mirror's wait for schemas")
struct SchemaWaitTests {
    private func time(_ second: Int64) -> Instant { Instant(nanoseconds: second * 1_000_000_000) }

    @Test("a record waits until the link has read its source a minute after the wait began, however long that takes")
    func wholeWait() {
        var wait = SchemaWait()
        func end(missingAt offset: Int64, logEnd: Int64, second: Int64, copiedUntil: Int64?) -> Int64? {
            wait.end(
                missingAt: Offset(offset), logEnd: Offset(logEnd), at: time(second), copiedUntil: copiedUntil.map(time)
            )?.rawValue
        }
        #expect(end(missingAt: 0, logEnd: 10, second: 0, copiedUntil: nil) == nil)
        #expect(end(missingAt: 0, logEnd: 20, second: 500, copiedUntil: nil) == nil)
        #expect(end(missingAt: 0, logEnd: 20, second: 500, copiedUntil: 59) == nil)
        #expect(end(missingAt: 0, logEnd: 20, second: 500, copiedUntil: 60) == 10)
        #expect(end(missingAt: 10, logEnd: 30, second: 501, copiedUntil: 60) == nil)
        #expect(end(missingAt: 9, logEnd: 30, second: 502, copiedUntil: 60) == 10)
        #expect(end(missingAt: 10, logEnd: 40, second: 570, copiedUntil: 561) == 30)
    }

    @Test("an answer counts from the last time at which no broker had asked")
    func question() {
        var question = SchemaQuestion()
        for (isAsked, second, copiedUntil) in [
            (true, 1, nil), (false, 2, nil), (false, 3, nil), (true, 4, nil), (false, 9, 3),
        ] as [(Bool, Int64, Int64?)] {
            question.see(isAsked: isAsked, at: time(second))
            #expect(question.copiedUntil == copiedUntil.map(time))
        }
        let sends = [10, 14, 15].map { question.maybeSend(at: time($0)) }
        #expect(sends == [true, false, true])
    }
}

@Suite("fair turns")
struct FairTurnsTests {
    @Test("two owners get the same time, whatever their work costs and however much of it waits")
    func equalTime() {
        var turns = FairTurns<String, (owner: String, cost: Int64)>()
        for _ in 0..<100 { turns.add(("costly", 10), of: "costly") }
        turns.add(("cheap", 1), of: "cheap")
        var spent: [String: Int64] = [:]
        for _ in 0..<220 {
            guard let work = turns.next() else { break }
            turns.charge(work.owner, work.cost)
            spent[work.owner, default: 0] += work.cost
            if work.owner == "cheap" { turns.add(work, of: work.owner) }
        }
        #expect(spent == ["costly": 200, "cheap": 200])
    }
}
