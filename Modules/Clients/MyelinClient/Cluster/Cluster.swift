// SPDX-License-Identifier: Apache-2.0

internal import KafkaProtocol
internal import Primitives
internal import Synchronization
internal import Transport
internal import WireProtocol

/// A topic as the brokers last described it.
struct TopicView: Sendable {
    struct Partition: Sendable {
        /// `.none` while the partition has no leader.
        let leader: NodeID
        let leaderEpoch: LeaderEpoch
    }

    let id: TopicID
    /// Ordered by partition index.
    let partitions: [Partition]
}

/// Separates requests that must not wait for each other. A session responds in request order, so a long poll or a join
/// blocks everything after it; each lane therefore gets its own session. All sessions with a broker share one
/// connection.
struct Lane: Hashable, Sendable {
    fileprivate let number: Int
    /// The lane for metadata and other short requests.
    static let control = Lane(number: 0)
    /// The lane for requests that are no long polls, but may be large.
    static let scan = Lane(number: -1)
}

/// What a client knows of its cluster: sessions by address, brokers, topics.
actor Cluster {
    private static let openMilliseconds: Int64 = 10_000
    private static let requestMilliseconds: Int64 = 10_000
    /// How often the client asks which brokers there are, so that it outlives those that it began with.
    private static let brokerWatchInterval = Duration.seconds(10)
    /// The newest Metadata version that the client sends.
    private static let metadataVersion: Int16 = 10

    private struct SessionKey: Hashable {
        let address: NetworkAddress
        let lane: Lane
    }

    let clientID: String
    private let createsTopics: Bool
    private let hello: Hello
    private let bootstrap: [NetworkAddress]
    private let group: ShardLoopGroup
    private var clients: [NetworkAddress: RPCClient] = [:]
    private var sessions: [SessionKey: Task<Result<BrokerSession, ClientError>, Never>] = [:]
    private let laneCount = Atomic(1)
    private var brokers: [NodeID: NetworkAddress] = [:]
    private var topics: [String: TopicView] = [:]
    private var nextBootstrap = 0
    private var brokerWatch: Task<Void, Never>?
    private var isToldBrokers = false
    private var isClosed = false

    init(
        bootstrap: [NetworkAddress], clientID: String, createsTopics: Bool, hello: Hello, credentials: RPCCredentials
    ) {
        self.bootstrap = bootstrap
        self.clientID = clientID
        self.createsTopics = createsTopics
        self.hello = hello
        group = ShardLoopGroup(count: 1, credentials: credentials)
    }

    nonisolated var wallClock: Timestamp { SteadyClock.process.time(at: group.loops[0].machineTime) }

    func close() async {
        isClosed = true
        brokerWatch?.cancel()
        await close(sessions.keys.map { $0 })
        for client in clients.values { await client.close() }
        clients = [:]
        await brokerWatch?.value
        await group.shutDown()
    }

    // MARK: Sessions

    /// Returns a new lane for the caller's exclusive use.
    nonisolated func makeLane() -> Lane { Lane(number: laneCount.wrappingAdd(1, ordering: .relaxed).oldValue) }

    func close(_ lane: Lane) async { await close(sessions.keys.filter { $0.lane == lane }) }

    /// Waits until the brokers have processed everything posted on a lane, by sending one more request and awaiting it.
    func settle(_ lane: Lane, withinMilliseconds milliseconds: Int64) async {
        for (key, task) in sessions where key.lane == lane {
            if case .success(let session) = await task.value {
                // Errors are ignored, because posted requests have no outcome to report.
                try? await session.open(withinMilliseconds: milliseconds)
            }
        }
    }

    private func close(_ keys: [SessionKey]) async {
        for task in keys.compactMap({ sessions.removeValue(forKey: $0) }) {
            if case .success(let session) = await task.value { await session.close() }
        }
    }

    /// Returns a usable session, opening one if necessary.
    func session(at address: NetworkAddress, _ lane: Lane) async throws(ClientError) -> BrokerSession {
        let key = SessionKey(address: address, lane: lane)
        if let known = sessions[key] {
            if case .success(let session) = await known.value, await session.isUsable { return session }
            // Concurrent callers share one replacement, because nothing would close a second one.
            if let newer = sessions[key], newer != known { return try await newer.value.get() }
        }
        guard !isClosed else { throw .closed }
        let client = clients[address] ?? RPCClient(address: address, hello: hello, loop: group.loops[0])
        clients[address] = client
        let opening = Task { [clientID, loop = group.loops[0]] () -> Result<BrokerSession, ClientError> in
            let session = BrokerSession(client, clientID: clientID, loop: loop)
            do throws(ClientError) {
                try await session.open(withinMilliseconds: Self.openMilliseconds)
                return .success(session)
            } catch {
                await session.close()
                return .failure(error)
            }
        }
        sessions[key] = opening
        return try await opening.value.get()
    }

    func session(with broker: NodeID, _ lane: Lane) async throws(ClientError) -> BrokerSession {
        guard let address = brokers[broker] else {
            throw ClientError(.rpc(.unavailable), "broker \(broker) is not known", isRetriable: true)
        }
        return try await session(at: address, lane)
    }

    private var knownAddresses: [NetworkAddress] {
        bootstrap + brokers.keys.sorted().compactMap { brokers[$0] }.filter { !bootstrap.contains($0) }
    }

    /// A session with any reachable broker. Tries the bootstrap addresses and the discovered brokers in turn.
    func anySession(_ lane: Lane = .control) async throws(ClientError) -> BrokerSession {
        let known = knownAddresses
        var last = ClientError(.invalidArgument, "the bootstrap list is empty")
        for step in known.indices {
            do throws(ClientError) {
                let session = try await session(at: known[(nextBootstrap + step) % known.count], lane)
                nextBootstrap = (nextBootstrap + step) % known.count
                return session
            } catch {
                last = error
            }
        }
        throw last
    }

    // MARK: Metadata

    /// The topic's metadata, fetched if it is not cached.
    func topic(_ name: String) async throws(ClientError) -> TopicView {
        if let known = topics[name] { return known }
        try await refresh([name])
        guard let known = topics[name] else {
            throw ClientError(code: ErrorCode.unknownTopicOrPartition.rawValue, "topic \(name)")
        }
        return known
    }

    func leader(of partition: TopicPartition, _ lane: Lane) async throws(ClientError) -> BrokerSession {
        try await session(with: requireLeader(of: partition), lane)
    }

    /// The partition's leader. Throws LEADER_NOT_AVAILABLE if there is none.
    func requireLeader(of partition: TopicPartition) async throws(ClientError) -> NodeID {
        let leader = try await leaderID(of: partition)
        guard leader != .none else {
            throw ClientError(code: ErrorCode.leaderNotAvailable.rawValue, "\(partition)")
        }
        return leader
    }

    /// The partition's last known leader; `.none` if it has none.
    func leaderID(of partition: TopicPartition) async throws(ClientError) -> NodeID {
        let partitions = try await topic(partition.topic).partitions
        let index = Int(partition.partition.rawValue)
        guard partitions.indices.contains(index) else {
            throw ClientError(.invalidArgument, "topic \(partition.topic) has \(partitions.count) partitions")
        }
        return partitions[index].leader
    }

    /// Drops a topic's cached metadata, so that the next use fetches it again.
    func forget(_ topic: String) { topics[topic] = nil }

    private func refresh(_ names: [String]) async throws(ClientError) {
        var request = MetadataRequest()
        request.allowAutoTopicCreation = createsTopics
        request.topics = names.map { name in
            var topic = MetadataRequest.MetadataRequestTopic()
            topic.name = name
            return topic
        }
        let response = try await anySession().call(
            request, newest: Self.metadataVersion, withinMilliseconds: Self.requestMilliseconds)
        for broker in response.brokers {
            brokers[NodeID(broker.nodeID)] = NetworkAddress(host: broker.host, port: Int(broker.port))
        }
        if brokerWatch == nil, !isToldBrokers, !isClosed { brokerWatch = Task { await watchBrokers() } }
        for topic in response.topics {
            guard let name = topic.name else { continue }
            // A missing leader is a partition-level error, which is reported when the partition is used.
            guard topic.errorCode == 0 else { throw ClientError(code: topic.errorCode, "topic \(name)") }
            let ordered = topic.partitions.sorted { $0.partitionIndex < $1.partitionIndex }
            topics[name] = TopicView(
                id: topic.topicID,
                partitions: ordered.map {
                    TopicView.Partition(leader: NodeID($0.leaderID), leaderEpoch: LeaderEpoch($0.leaderEpoch))
                })
        }
    }

    /// Replaces the known brokers, and ends the client's own watch, since the caller keeps one.
    func use(brokers: [NodeID: NetworkAddress], answering: NodeID) {
        self.brokers = brokers
        // The session with a broker that hangs stays usable, so nothing else would turn the client away from it.
        nextBootstrap = brokers[answering].flatMap(knownAddresses.firstIndex) ?? nextBootstrap
        isToldBrokers = true
        brokerWatch?.cancel()
    }

    private func watchBrokers() async {
        while (try? await Task.sleep(for: Self.brokerWatchInterval)) != nil {
            // Producers and consumers report it themselves if no broker answers.
            try? await refresh([])
        }
    }

    // MARK: Coordinators

    /// The group or transactional id whose coordinator is wanted.
    enum Coordinated: CustomStringConvertible {
        case group(String)
        case transactions(of: String)

        var description: String {
            switch self {
            case .group(let id): "group \(id)"
            case .transactions(let id): "transactional id \(id)"
            }
        }

        fileprivate var key: (type: Int8, id: String) {
            switch self {
            case .group(let id): (0, id)
            case .transactions(let id): (1, id)
            }
        }
    }

    /// Finds the coordinator and returns a session with it.
    func coordinator(of subject: Coordinated, _ lane: Lane) async throws(ClientError) -> BrokerSession {
        var request = FindCoordinatorRequest()
        request.coordinatorKeys = [subject.key.id]
        request.keyType = subject.key.type
        let response = try await anySession().call(
            request, newest: 4, withinMilliseconds: Self.requestMilliseconds)
        guard let found = response.coordinators.first else {
            throw ClientError(.malformedAnswer, "no coordinator was named for \(subject)")
        }
        guard found.errorCode == 0 else { throw ClientError(code: found.errorCode, "\(subject)") }
        return try await session(at: NetworkAddress(host: found.host, port: Int(found.port)), lane)
    }
}
