// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import KafkaFrontEnd
internal import KafkaProtocol
internal import KafkaRouting
internal import Metadata
internal import MyelinClient
internal import Primitives
internal import Settings
internal import Shard
internal import Transport
internal import WireProtocol

/// Sends the Kafka requests of readers from one shard to the leaders of partitions, in each reader's name.
final class Leaders: @unchecked Sendable {
    // Proof of @unchecked: the `let`s are immutable, and the rest is touched only on the shard's loop.

    /// A request in progress.
    final class Call: @unchecked Sendable {
        // Proof of @unchecked: as above.
        private let loop: ShardLoop
        /// Releases what the call holds at present.
        fileprivate var release: (() -> Void)?

        fileprivate init(on loop: ShardLoop) { self.loop = loop }

        /// The reply may still come if it is on its way.
        func cancel() { loop.execute { self.release.take()?() } }
    }

    /// An offset that a leader has named.
    struct Place: Sendable {
        let offset: Offset
        /// That of the record at the offset. For the end of a log, it is the leader's own.
        let epoch: LeaderEpoch
    }

    private final class Link {
        let client: RPCClient
        var callCount = 0

        init(_ client: RPCClient) { self.client = client }
    }

    /// The client in whose name a broker reads for itself.
    static let broker = ClientIdentity(host: "127.0.0.1", listener: "HTTP", node: .broker)

    /// An RPC connection closes with 64 MiB unsent, and an answer usually has at most 1 MiB.
    private static let callCountPerLinkMax = 48
    private static let connectMilliseconds: Int64 = 1_000
    /// Changes of the metadata come in bursts, and each would wake every stream.
    private static let wakeMilliseconds: Int64 = 50
    private static let listOffsetsVersion: Int16 = 7

    /// They ring when the shard has new metadata, and close when the broker stops.
    let metadataBells = Doorbells()
    private let shards: ShardSet
    private let home: Int
    private let hello: Hello
    private var links: [NodeID: [Link]] = [:]
    private var isWakeScheduled = false

    init(of node: BrokerIdentity, shards: ShardSet, home: Int) {
        self.shards = shards
        self.home = home
        hello = .node(node.id, role: .broker, clusterID: node.clusterID, wants: .broker)
    }

    var loop: ShardLoop { shards.loops[home] }

    func watchMetadata() {
        loop.execute { [self] in KafkaService.of(shards[home]).afterMetadataChange = { self.scheduleWake() } }
    }

    private func scheduleWake() {
        guard !isWakeScheduled, !metadataBells.isEmpty else { return }
        isWakeScheduled = true
        shards[home].schedule(afterMilliseconds: Self.wakeMilliseconds) { [self] in
            isWakeScheduled = false
            metadataBells.ring()
        }
    }

    func view(of topic: String, _ topics: RecentTopics) async -> TopicView? {
        await shards.ask(home) { shard, reply in reply(TopicView(of: topic, topics, on: shard)) }
    }

    // MARK: Requests

    /// - Parameter reply: Called on the shard. It gets 429 if the client is over its quota at that leader.
    @discardableResult
    func fetch(
        _ request: FetchRequest, from leader: NodeID, as client: ClientIdentity, afterMilliseconds pause: Int64 = 0,
        withinMilliseconds milliseconds: Int64,
        reply: @escaping @Sendable (Result<[FetchResponse.PartitionData], ReaderRefusal>) -> Void
    ) -> Call {
        send(request, ProxiedConnection.fetchVersion, to: leader, as: client, after: pause, within: milliseconds) {
            reply(
                $0.flatMap { response in
                    guard response.responses.isEmpty else { return .success(response.responses.flatMap(\.partitions)) }
                    guard response.errorCode != 0 else {
                        return .failure(.throttled(forMilliseconds: response.throttleTimeMs))
                    }
                    return .failure(ReaderRefusal(503, "Broker \(leader) has refused a fetch (\(response.errorCode))."))
                })
        }
    }

    /// Asks all leaders of a topic at once. `latest` is the last stable offset.
    ///
    /// - Parameter chosen: Nil for all partitions.
    /// - Returns: A place for each partition, in their order. It is nil if no record has the time that was asked for.
    func offsets(
        at place: OffsetPlace, in topic: TopicImage, of chosen: [Int]? = nil, as client: ClientIdentity,
        withinMilliseconds milliseconds: Int64
    ) async throws -> [Place?] {
        let indexes = chosen ?? Array(topic.partitions.indices)
        let byLeader = Dictionary(grouping: indexes) { topic.partitions[$0].leader }
        let (answers, inbox) = AsyncStream<Result<ListOffsetsResponse, ReaderRefusal>>.makeStream()
        for (leader, led) in byLeader {
            var request = ListOffsetsRequest(of: led.map(topic.partition), at: place.timestamp, readsCommitted: true)
            for (place, index) in led.sorted().enumerated() {
                request.topics[0].partitions[place].currentLeaderEpoch = topic.partitions[index].leaderEpoch.rawValue
            }
            send(request, Self.listOffsetsVersion, to: leader, as: client, after: 0, within: milliseconds) {
                inbox.yield($0)
            }
        }
        var found: [Int: Place] = [:]
        var iterator = answers.makeAsyncIterator()
        for _ in byLeader {
            guard let response = try await iterator.next()?.get() else { throw CancellationError() }
            for answer in response.topics.flatMap(\.partitions) {
                let index = Int(answer.partitionIndex)
                guard answer.errorCode == 0 else {
                    throw ReaderRefusal(unavailable: index, because: Self.name(of: answer.errorCode))
                }
                guard answer.offset >= 0 else { continue }
                found[index] = Place(offset: Offset(answer.offset), epoch: LeaderEpoch(answer.leaderEpoch))
            }
        }
        if place.timestamp < 0, let index = indexes.first(where: { found[$0] == nil }) {
            throw ReaderRefusal(unavailable: index, because: "its leader has named no offset")
        }
        return indexes.map { found[$0] }
    }

    static func name(of code: Int16) -> String { ErrorCode(rawValue: code)?.name ?? "error \(code)" }

    @discardableResult
    private func send<Request: ProtocolRequest>(
        _ request: Request, _ version: Int16, to leader: NodeID, as client: ClientIdentity, after pause: Int64,
        within milliseconds: Int64, reply: @escaping @Sendable (Result<Request.Response, ReaderRefusal>) -> Void
    ) -> Call {
        var writer = ByteWriter()
        RequestHeader(
            apiKey: Request.apiKey.rawValue, apiVersion: version, correlationID: 0, clientID: ProxiedConnection.clientID
        ).encode(into: &writer, headerVersion: Request.apiKey.requestHeaderVersion(for: version))
        request.encode(into: &writer, version: version)
        let call = Call(on: loop)
        loop.execute { [self, frame = writer.shared] in
            let begin = { [self] in
                start(call, frame, to: leader, as: client, within: milliseconds) { result in
                    call.release.take()?()
                    reply(Self.response(to: Request.self, version, in: result, of: leader))
                }
            }
            guard pause > 0 else { return begin() }
            let timer = shards[home].schedule(afterMilliseconds: pause, begin)
            call.release = { [self] in shards[home].cancel(timer) }
        }
        return call
    }

    private static func response<Request: ProtocolRequest>(
        to _: Request.Type, _ version: Int16, in result: Result<SharedBytes, RPCError>, of leader: NodeID
    ) -> Result<Request.Response, ReaderRefusal> {
        guard leader != NodeID.none else { return .failure(ReaderRefusal(503, "A partition has no leader.")) }
        do {
            var reader = ByteReader(try result.get())
            _ = try ResponseHeader(decoding: &reader, headerVersion: Request.apiKey.responseHeaderVersion(for: version))
            return .success(try Request.Response(decoding: &reader, version: version))
        } catch {
            // The error's own text has the cluster's inner addresses.
            let cause = (error as? RPCError).map { "\($0.code)" } ?? "a malformed answer"
            return .failure(
                ReaderRefusal(503, "Broker \(leader), which leads a partition, has not answered (\(cause))."))
        }
    }

    // MARK: On the shard

    private func start(
        _ call: Call, _ frame: SharedBytes, to leader: NodeID, as client: ClientIdentity, within milliseconds: Int64,
        done: @escaping (Result<SharedBytes, RPCError>) -> Void
    ) {
        let shard = shards[home]
        guard leader != shard.node.id else {
            let connection = ProxiedConnection(of: client, on: shard)
            let timer = shard.schedule(afterMilliseconds: milliseconds) {
                connection.cancel()
                done(.failure(RPCError(.deadlineExceeded, "the request took too long")))
            }
            var isAnswered = false
            call.release = {
                shard.cancel(timer)
                if !isAnswered { connection.cancel() }
            }
            return connection.send(frame) { result in
                isAnswered = true
                done(result)
            }
        }
        guard let endpoint = shard.image.broker(leader)?.rpc else {
            return done(.failure(RPCError(.unavailable, "the broker is not known")))
        }
        let link = link(to: leader, at: NetworkAddress(host: endpoint.host, port: Int(endpoint.port)))
        var stream: RPCRawStream?
        link.callCount += 1
        call.release = {
            link.callCount -= 1
            if stream?.isOpen == true { stream?.cancel() }
        }
        let payload = Payload(Replicas.ForwardedProducer(client), attachments: [frame])
        stream = link.client.openRaw(Replicas.proxyRead, payload, deadlineMilliseconds: milliseconds) {
            [loop] event in
            guard case .ended(let result) = event else { return }
            done(result.map(\.attachment))
            loop.roundHasWork()
        }
    }

    private func link(to leader: NodeID, at address: NetworkAddress) -> Link {
        if links[leader]?.first?.client.address != address { links[leader] = [] }
        if let link = links[leader]?.first(where: { $0.callCount < Self.callCountPerLinkMax }) { return link }
        let link = Link(
            RPCClient(address: address, hello: hello, connectMilliseconds: Self.connectMilliseconds, loop: loop))
        links[leader, default: []].append(link)
        return link
    }
}

extension TopicImage {
    func partition(_ index: Int) -> TopicPartition {
        TopicPartition(topic: name, partition: PartitionIndex(Int32(index)))
    }
}

extension ReaderRefusal {
    init(unavailable partition: Int, because cause: String) {
        self.init(503, "Partition \(partition) cannot be read at the moment: \(cause).")
    }
}
