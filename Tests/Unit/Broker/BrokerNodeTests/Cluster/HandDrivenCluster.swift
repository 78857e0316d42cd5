// SPDX-License-Identifier: Apache-2.0

import ClusterSecurity
import ControllerNode
import KafkaAdminProtocol
import KafkaFrontEnd
import KafkaProtocol
import Metadata
import Primitives
import RecordBatch
import Settings
import Shard
import Testing

/// Brokers of one shard each, without controllers: the test writes the metadata and moves the clock.
final class HandDrivenCluster {
    private(set) var now = Instant(nanoseconds: 0)
    private(set) var brokers: [HandDrivenBroker] = []
    private var records: [MetadataRecord] = []
    private var mail: [(recipient: NodeID, message: () -> Void)] = []
    let settings: BrokerSettings
    let limits: BrokerLimits
    /// With a store, each broker also has a rack of its own and can call the others.
    let store: HandDrivenStore?

    init(
        brokerCount: Int32 = 1, settings: BrokerSettings = BrokerSettings(),
        limits: BrokerLimits = BrokerLimits(BrokerSettings()), store: HandDrivenStore? = nil
    ) {
        self.limits = limits
        self.store = store
        self.settings = settings
        brokers = (1...brokerCount).map { HandDrivenBroker(NodeID($0), in: self) }
        publish(brokers.map(\.registration))
        if store != nil { publish(HandDrivenStore.ownership) }
    }

    func broker(_ id: NodeID) -> HandDrivenBroker { brokers[Int(id.rawValue) - 1] }

    // MARK: Metadata

    func publish(_ new: [MetadataRecord]) {
        records += new
        for broker in brokers { broker.apply(new) }
    }

    /// Tells one broker of each change as it comes, and the others, which were cut off, of all at once.
    func publish(_ new: [MetadataRecord], oneByOneTo id: Int32) {
        records += new
        for record in new { broker(NodeID(id)).apply([record]) }
        for other in brokers where other.id != NodeID(id) { other.apply(new) }
    }

    /// A topic of partitions that live on all of `replicas`; the first leads.
    @discardableResult
    func create(_ topic: String, partitionCount: Int32 = 1, on replicas: [Int32] = [1]) -> TopicID {
        let id = TopicID(high: 1, low: UInt64(records.count))
        let nodes = replicas.map { NodeID($0) }
        publish(
            [.topicCreated(TopicRecord(name: topic, id: id))]
                + (0..<partitionCount).map {
                    .partitionCreated(
                        PartitionRecord(
                            id: PartitionID(topic: id, index: PartitionIndex($0)), replicas: nodes,
                            inSyncReplicas: nodes, leader: nodes[0]))
                })
        run(milliseconds: 10)
        return id
    }

    /// Ends a broker and starts it on the same disk; its next round has not run yet.
    ///
    /// - Parameters:
    ///   - news: What the others heard while it was away.
    ///   - isProven: Whether it ended in order.
    func restart(_ id: Int32, after news: [MetadataRecord] = [], isProven: Bool = true) {
        broker(NodeID(id)).restart(isProven: isProven)
        records += news
        for other in brokers where other.id != NodeID(id) { other.apply(news) }
        broker(NodeID(id)).apply(records)
    }

    /// Ends a broker in order and starts it as a process that hears all the metadata again, record by record, and is not
    /// registered yet.
    func restartFromHistory(_ id: Int32) {
        broker(NodeID(id)).restart(isRegistered: false)
        tellHistory(to: id)
    }

    func tellHistory(to id: Int32) {
        for record in records { broker(NodeID(id)).apply([record]) }
    }

    // MARK: Time

    func run(milliseconds: Int64) {
        for _ in 0..<milliseconds {
            now = now.advanced(byMilliseconds: 1)
            let arrived = mail.filter { !broker($0.recipient).isPaused }
            mail.removeAll { !broker($0.recipient).isPaused }
            for (_, message) in arrived { message() }
            for broker in brokers { broker.turn() }
        }
    }

    /// Delivers something to a broker a millisecond later.
    func post(to broker: NodeID, _ message: @escaping () -> Void) { mail.append((broker, message)) }

    // MARK: Clients

    /// Puts a request to a broker over a connection of its own, and runs everything until it is answered.
    func ask<Request: ProtocolRequest>(
        _ request: Request, version: Int16, of id: Int32 = 1, by identity: ClientIdentity? = nil
    ) throws -> Request.Response {
        let client = send(request, version: version, to: id, by: identity)
        for _ in 0..<10_000 where client.output.isEmpty { run(milliseconds: 1) }
        return try response(of: client, version: version)
    }

    /// The first response that a client has got.
    func response<Response: ProtocolResponse>(of client: HandDrivenClient, version: Int16) throws -> Response {
        try #require(client.output.count > 4, "\(Response.apiKey) is not answered")
        var reader = ByteReader(SharedBytes(Array(client.output.dropFirst(4))))
        _ = try ResponseHeader(decoding: &reader, headerVersion: Response.apiKey.responseHeaderVersion(for: version))
        return try Response(decoding: &reader, version: version)
    }

    /// Puts a request to a broker over a connection of its own, and waits for nothing.
    func send<Request: ProtocolRequest>(
        _ request: Request, version: Int16, to id: Int32, by identity: ClientIdentity? = nil, reads: Bool = true
    ) -> HandDrivenClient {
        let client = HandDrivenClient()
        client.reads = reads
        let connection = KafkaConnection(shard: broker(NodeID(id)).shard)
        client.connection = connection
        connection.opened(on: client, by: identity)
        connection.received(frame(of: request, version: version))
        return client
    }

    /// A request as it comes over a connection, without its size prefix.
    func frame<Request: ProtocolRequest>(of request: Request, version: Int16) -> SharedBytes {
        var writer = ByteWriter()
        RequestHeader(apiKey: Request.apiKey.rawValue, apiVersion: version, correlationID: 1, clientID: "hand")
            .encode(into: &writer, headerVersion: Request.apiKey.requestHeaderVersion(for: version))
        request.encode(into: &writer, version: version)
        return writer.shared
    }

    /// Writes records to partition 0, one in a batch, and waits until all members have them.
    func produce(_ count: Int, to topic: String, at id: Int32 = 1) throws {
        for number in 0..<count {
            let response = try ask(record("\(number)", for: topic), version: 11, of: id)
            #expect(response.responses.first?.partitionResponses.first?.errorCode == 0)
        }
    }

    /// Deletes the records of partition 0 before `offset`.
    func delete(before offset: Int64, of topic: String, at id: Int32 = 1) throws {
        var partition = DeleteRecordsRequest.DeleteRecordsPartition()
        partition.offset = offset
        var deleted = DeleteRecordsRequest.DeleteRecordsTopic()
        (deleted.name, deleted.partitions) = (topic, [partition])
        var request = DeleteRecordsRequest()
        request.topics = [deleted]
        let result = try ask(request, version: 2, of: id).topics.first?.partitions.first
        #expect(result?.errorCode == 0 && result?.lowWatermark == offset)
    }

    /// Writes one record to partition 0 and asks for an answer when all members have it.
    func record(_ text: String, for topic: String, isIdempotent: Bool = false) -> ProduceRequest {
        let first = BatchProducer(id: ProducerID(7), epoch: ProducerEpoch(0), baseSequence: 0)
        var builder = BatchBuilder(producer: isIdempotent ? first : .none)
        builder.append(timestamp: brokers[0].wallClock, value: SharedBytes(text))
        var data = ProduceRequest.PartitionProduceData()
        data.records = builder.build(using: Compressor()).bytes
        var written = ProduceRequest.TopicProduceData()
        written.name = topic
        written.partitionData = [data]
        var request = ProduceRequest()
        request.acks = -1
        // With a shorter timeout, a batch without idempotence would bypass the store.
        request.timeoutMs = store == nil ? 5_000 : 60_000
        request.topicData = [written]
        return request
    }
}
