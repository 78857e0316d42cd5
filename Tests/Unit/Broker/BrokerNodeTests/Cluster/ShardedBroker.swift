// SPDX-License-Identifier: Apache-2.0

import AdminFrontEnd
import ClusterSecurity
import ControllerNode
import KafkaFrontEnd
import KafkaProtocol
import Metadata
import NodeRuntime
import Primitives
import RecordBatch
import Settings
import Shard
import Simulation
import Transport

/// One broker of several shards, without controllers: the test writes the metadata and moves the clock.
final class ShardedBroker {
    private(set) var now = Instant(nanoseconds: 0)
    private(set) var shards: [BrokerShard] = []
    /// How many messages each shard has received from the others.
    var messageCounts: [Int]
    /// The shard whose messages wait.
    var delayedShard: Int?
    private var mail: [(shard: Int, work: [ShardWork])] = []
    private var topicCount: UInt64 = 0

    /// - Parameters:
    ///   - isGuarded: Whether the broker checks access rules.
    ///   - hasRuns: Whether neighbouring partitions share a shard, as in production. If not, a small topic lies on all.
    init(isGuarded: Bool = false, shardCount: Int = 3, hasRuns: Bool = false) throws {
        messageCounts = Array(repeating: 0, count: shardCount)
        let flags = ["authorizer.class.name": "StandardAuthorizer", "myelin.audit.enable": "false"]
        let settings = try BrokerSettings(SettingLayers(flags: isGuarded ? flags : [:]))
        let incarnation = IncarnationID(high: 1, low: 1)
        let identity = BrokerIdentity(
            id: NodeID(1), clusterID: "sharded", incarnation: incarnation, rack: nil, shardCount: shardCount,
            dataDirectory: "simulated", hasAdvertisedListeners: true, settings: settings, stoppedInOrder: true)
        let shared = KafkaService.Shared()
        var limits = BrokerLimits(settings)
        if !hasRuns { limits.partitionRunLength = 1 }
        for index in 0..<shardCount {
            let shard = BrokerShard(
                index: index, node: identity, limits: limits, disk: SimulatedDisk(seed: 1),
                driver: Driver(broker: self), entropy: Entropy(seed: 1), logger: .silent)
            KafkaService.serve(on: shard, shared: shared)
            shards.append(shard)
        }
        let record = BrokerRecord(
            id: NodeID(1), epoch: BrokerEpoch(1), incarnation: incarnation, listeners: [], isFenced: false,
            rpc: RPCEndpoint(host: "broker", port: 1), followsOrderlyStop: true)
        try publish([.brokerRegistered(record)])
    }

    func publish(_ records: [MetadataRecord]) throws {
        var recorder = MetadataDeltaRecorder(from: shards[0].image)
        for record in records { try recorder.replay(record) }
        shards[0].distribute(
            MetadataPublication(image: recorder.image, delta: recorder.delta(), nextOffset: .zero, term: Term(1)))
        run(rounds: 10)
    }

    @discardableResult
    func create(_ topic: String, partitionCount: Int32) throws -> TopicID {
        topicCount += 1
        let id = TopicID(high: 1, low: topicCount)
        try publish([.topicCreated(TopicRecord(name: topic, id: id))])
        try add(0..<partitionCount, to: id)
        return id
    }

    func add(_ indices: Range<Int32>, to topic: TopicID) throws {
        let ids = indices.map { PartitionID(topic: topic, index: PartitionIndex($0)) }
        let nodes = [NodeID(1)]
        try publish(
            ids.map {
                .partitionCreated(PartitionRecord(id: $0, replicas: nodes, inSyncReplicas: nodes, leader: nodes[0]))
            })
    }

    /// Runs a round on each shard, a millisecond apart.
    func run(rounds: Int) {
        for _ in 0..<rounds {
            now = now.advanced(byMilliseconds: 1)
            let arrived = mail.filter { $0.shard != delayedShard }
            mail.removeAll { $0.shard != delayedShard }
            for (shard, work) in arrived {
                messageCounts[shard] += work.count
                shards[shard].receive(work)
            }
            for shard in shards {
                shard.timePassed()
                shard.diskCompleted()
                shard.endRound()
            }
        }
    }

    /// A request with acks=all, and one record for each of the partitions.
    func request(_ topics: KeyValuePairs<String, [Int32]>, valueByteCount: Int = 1) -> ProduceRequest {
        var builder = BatchBuilder()
        builder.append(timestamp: shards[0].wallClock, value: SharedBytes(Array(repeating: 7, count: valueByteCount)))
        let records = builder.build(using: Compressor()).bytes
        var request = ProduceRequest()
        (request.acks, request.timeoutMs) = (-1, 5_000)
        request.topicData = topics.map { name, indices in
            var topic = ProduceRequest.TopicProduceData()
            (topic.name, topic.topicID) = (name, shards[0].image.topic(named: name)?.id ?? TopicID(high: 9, low: 9))
            topic.partitionData = indices.map { index in
                var partition = ProduceRequest.PartitionProduceData()
                (partition.index, partition.records) = (index, records)
                return partition
            }
            return topic
        }
        return request
    }

    private final class Driver: ShardDriver {
        private unowned let broker: ShardedBroker

        init(broker: ShardedBroker) { self.broker = broker }

        var now: Instant { broker.now }
        var wallClock: Timestamp { Timestamp(1_750_000_000_000 + now.nanoseconds / 1_000_000) }
        func post(_ work: [ShardWork], to shard: Int) { broker.mail.append((shard, work)) }
        func wake(at deadline: Instant) {}
    }

    typealias Producer = Client<ProduceRequest>
    typealias Consumer = Client<FetchRequest>

    /// A connection to the first shard that sends one kind of request.
    final class Client<Request: ProtocolRequest> {
        let client: HandDrivenClient
        private let broker: ShardedBroker
        private(set) var connection: KafkaConnection
        /// The shards to which the connection has moved.
        private(set) var moves: [Int] = []
        private let version: Int16
        private let clientID: String
        private var readByteCount = 0

        init(
            to broker: ShardedBroker, version: Int16 = 11, as identity: ClientIdentity? = nil, id: String = "hand",
            over client: HandDrivenClient = HandDrivenClient()
        ) {
            self.client = client
            (self.broker, self.version, clientID) = (broker, version, id)
            connection = KafkaConnection(shard: broker.shards[0])
            connection.opened(on: client, by: identity)
            guard let movable = client as? MovableClient else { return }
            movable.arrive = { [unowned self, unowned movable] index, handover in
                connection.closed(.closedHere)
                connection = KafkaConnection(shard: broker.shards[index])
                moves.append(index)
                connection.arrived(on: movable, with: handover)
            }
        }

        func send<Sent: ProtocolRequest>(_ request: Sent) {
            var writer = ByteWriter()
            request.encode(into: &writer, version: version)
            send(body: writer.bytes, to: Sent.apiKey)
        }

        func send(body: [UInt8], to api: APIKey = Request.apiKey) {
            var writer = ByteWriter()
            RequestHeader(apiKey: api.rawValue, apiVersion: version, correlationID: 1, clientID: clientID)
                .encode(into: &writer, headerVersion: api.requestHeaderVersion(for: version))
            writer.writeBytes(body)
            connection.received(writer.shared)
        }

        /// Passes over the response to a request of another kind.
        func skipResponse() {
            readByteCount += 4 + Int(SharedBytes(client.output).loadBigEndian(at: readByteCount, as: Int32.self))
        }

        /// The responses that have arrived since the last call.
        func responses() throws -> [Request.Response] {
            var reader = ByteReader(SharedBytes(Array(client.output.dropFirst(readByteCount))))
            readByteCount = client.output.count
            var responses: [Request.Response] = []
            while reader.remaining > 0 {
                _ = try reader.readInt32()
                _ = try ResponseHeader(
                    decoding: &reader, headerVersion: Request.apiKey.responseHeaderVersion(for: version))
                responses.append(try Request.Response(decoding: &reader, version: version))
            }
            return responses
        }

        func ask(_ request: Request) throws -> [Request.Response] {
            send(request)
            broker.run(rounds: 10)
            return try responses()
        }
    }
}

/// A stream that follows its connection to other shards, as a socket does.
final class MovableClient: HandDrivenClient, MovableStream {
    fileprivate var arrive: ((Int, ClientHandover) -> Void)?

    func move(toShard index: Int, handover: () -> ClientHandover) -> Bool {
        guard reads, let arrive else { return false }
        arrive(index, handover())
        return true
    }
}

extension ShardedBroker.Producer {
    func write(_ request: ProduceRequest) throws -> [Int64] { try ask(request).flatMap(\.outcomes) }
}

extension ProduceResponse {
    /// For each partition the base offset, or the error code made negative.
    var outcomes: [Int64] {
        responses.flatMap(\.partitionResponses).map { $0.errorCode == 0 ? $0.baseOffset : -Int64($0.errorCode) }
    }
}
