// SPDX-License-Identifier: Apache-2.0

package import KafkaProtocol
package import Primitives
package import Transport

/// A topic as the brokers last described it.
package struct TopicLeaders: Sendable {
    package let id: TopicID
    /// By partition index; negative while the partition has no leader.
    let leaders: [Int32: Int32]

    package var partitionCount: Int { leaders.count }
}

/// The Kafka client that programs, services and links share. It finds brokers, leaders and coordinators.
///
/// Where the caller gives no deadline, each step of a look-up has ten seconds.
package actor RoutingClient<Carrier: BrokerTransport> {
    package typealias Fault = Carrier.Fault

    package nonisolated let transport: Carrier
    private let bootstrap: [NetworkAddress]
    private let createsTopics: Bool
    private let keepsAbsentBrokers: Bool
    /// The last address of each broker that the client knows.
    private var addresses: [NodeID: NetworkAddress] = [:]
    /// The brokers of the latest metadata, without those that have failed since and may have moved.
    private var listed: Set<NodeID> = []
    /// The address that a request for any broker tries first.
    private var favourite: NetworkAddress?
    private var topics: [String: TopicLeaders] = [:]
    private var watchesBrokers: Bool
    private var brokerWatch: Task<Void, Never>?
    /// The followers that have failed a fetch, and until when their leaders are read instead.
    var avoidedReplicas: [NodeID: Instant] = [:]

    /// - Parameters:
    ///   - watchesBrokers: Whether to ask for the brokers every ten seconds until `endWatch`, so that the client
    ///     outlives those that it began with.
    ///   - keepsAbsentBrokers: Whether to keep trying brokers that the metadata no longer lists, since they may only
    ///     be restarting. A link must not, because it would offer its login to the next owner of a retired address.
    package init(
        over transport: Carrier, bootstrap: [NetworkAddress], createsTopics: Bool, watchesBrokers: Bool,
        keepsAbsentBrokers: Bool = false
    ) {
        precondition(!bootstrap.isEmpty, "a client without a bootstrap address")
        self.transport = transport
        self.bootstrap = bootstrap
        self.createsTopics = createsTopics
        self.watchesBrokers = watchesBrokers
        self.keepsAbsentBrokers = keepsAbsentBrokers
    }

    package nonisolated func time(after milliseconds: Int64) -> Instant {
        transport.loop.now.advanced(byMilliseconds: milliseconds)
    }

    private var stepDeadline: Instant { time(after: 10_000) }

    /// Sends what `make` returns for the newest of `versions` that the broker serves, once.
    ///
    /// - Parameter broker: Nil for any broker that can be reached.
    package func send<Request: ProtocolRequest>(
        to broker: NodeID?, _ lane: Lane = .control, versions: ClosedRange<Int16>, until deadline: Instant?,
        _ make: @escaping @Sendable (_ version: Int16) -> Request
    ) async throws(Fault) -> Request.Response {
        let address = try await address(ofBroker: broker, until: deadline)
        do throws(Fault) {
            return try await transport.send(
                to: address, lane, versions: versions, until: deadline ?? stepDeadline, make)
        } catch {
            if let broker { doubtAddress(of: broker) }
            // A broker that accepts connections but does not answer must not be asked again and again.
            if Request.apiKey == .metadata { turn(from: address) }
            throw error
        }
    }

    // MARK: Brokers

    /// - Parameter broker: Nil for any broker that can be reached.
    package func address(ofBroker broker: NodeID?, until deadline: Instant? = nil) async throws(Fault) -> NetworkAddress
    {
        guard let broker else { return try await reachableAddress(until: deadline) }
        if !listed.contains(broker) { _ = try await metadata(topics: [], until: deadline) }
        guard listed.contains(broker), let address = addresses[broker] else { throw Fault(.unknownBroker(broker)) }
        return address
    }

    /// Has the next request for a broker look up its address again, because a broker that fails may have moved.
    package func doubtAddress(of broker: NodeID) { listed.remove(broker) }

    private func reachableAddress(until deadline: Instant?) async throws(Fault) -> NetworkAddress {
        var faults: [Fault] = []
        for address in candidates {
            do throws(Fault) {
                try await transport.connect(to: address, until: deadline ?? stepDeadline)
                favourite = address
                return address
            } catch {
                turn(from: address)
                faults.append(error)
                if error.holdsForAllBrokers || transport.loop.now >= deadline ?? .distantFuture { break }
            }
        }
        // A broker that answers and refuses tells more than one that is down.
        throw faults.first { $0.isRefusal } ?? faults[0]
    }

    /// The addresses to try for any broker, in order.
    private var candidates: [NetworkAddress] {
        var seen: Set<NetworkAddress> = []
        let all = (bootstrap + addresses.sorted { $0.key < $1.key }.map(\.value)).filter { seen.insert($0).inserted }
        let first = all.firstIndex { $0 == favourite } ?? 0
        return Array(all[first...] + all[..<first])
    }

    private func turn(from address: NetworkAddress) {
        if !Task.isCancelled, candidates.first == address { favourite = candidates.dropFirst().first }
    }

    /// Replaces the known brokers, and ends the client's own watch, since the caller keeps one.
    package func use(brokers: [NodeID: NetworkAddress], answering: NodeID) {
        addresses = brokers
        listed = Set(brokers.keys)
        favourite = brokers[answering] ?? favourite
        endWatch()
    }

    /// - Returns: The watch, which may still wait for an answer.
    @discardableResult
    package func endWatch() -> Task<Void, Never>? {
        watchesBrokers = false
        brokerWatch?.cancel()
        return brokerWatch
    }

    private func watchBrokers() async {
        while (try? await transport.loop.sleep(milliseconds: 10_000)) != nil {
            // Producers and consumers report it themselves if no broker answers.
            _ = try? await metadata(topics: [], until: nil)
        }
    }

    // MARK: Metadata

    /// Asks for the brokers and the named topics, or all topics for nil.
    package func metadata(topics names: [String]?, until deadline: Instant?) async throws(Fault) -> MetadataResponse {
        let request = MetadataRequest(naming: names, createsTopics: createsTopics)
        let response = try await send(to: nil, versions: MetadataRequest.clientVersions, until: deadline) { _ in request
        }
        if !response.brokers.isEmpty {
            listed = []
            if !keepsAbsentBrokers { addresses = [:] }
        }
        for broker in response.brokers { learn(broker.nodeID, host: broker.host, port: broker.port) }
        if watchesBrokers, brokerWatch == nil { brokerWatch = Task { await watchBrokers() } }
        return response
    }

    private func learn(_ id: Int32, host: String, port: Int32) {
        let address = NetworkAddress(host: host, port: Int(port))
        guard address.isPlausible else { return }
        addresses[NodeID(id)] = address
        listed.insert(NodeID(id))
    }

    /// Fetches those of the topics that are not cached, in one request. The result omits topics that do not exist.
    func describe(_ names: [String], until deadline: Instant?) async throws(Fault) -> [String: TopicLeaders] {
        var found: [String: TopicLeaders] = [:]
        for name in names { found[name] = topics[name] }
        let missing = names.filter { found[$0] == nil }
        guard !missing.isEmpty else { return found }
        let response = try await metadata(topics: missing, until: deadline)
        let answers = Dictionary(response.topics.map { ($0.name ?? "", $0) }) { first, _ in first }
        for name in missing {
            let code = answers[name]?.errorCode ?? ErrorCode.leaderNotAvailable.rawValue
            guard code != ErrorCode.unknownTopicOrPartition.rawValue else { continue }
            guard code == 0, let topic = answers[name] else { throw Fault(.topicRefused(name, code: code)) }
            let leaders = Dictionary(topic.partitions.map { ($0.partitionIndex, $0.leaderID) }, uniquingKeysWith: max)
            found[name] = TopicLeaders(id: topic.topicID, leaders: leaders)
            topics[name] = found[name]
        }
        return found
    }

    /// The topic's metadata, fetched if it is not cached.
    package func topic(_ name: String) async throws(Fault) -> TopicLeaders {
        if let known = topics[name] { return known }
        return try require(name, in: await describe([name], until: nil))
    }

    func require(_ name: String, in described: [String: TopicLeaders]) throws(Fault) -> TopicLeaders {
        if let topic = described[name] { return topic }
        throw Fault(.topicRefused(name, code: ErrorCode.unknownTopicOrPartition.rawValue))
    }

    /// Drops a topic's cached metadata, so that the next use fetches it again.
    package func forget(_ topic: String) { topics[topic] = nil }

    // MARK: Leaders and coordinators

    /// Leaders are cached, and coordinators are looked up each time.
    package func broker(for target: RequestTarget, until deadline: Instant? = nil) async throws(Fault) -> NodeID {
        switch target {
        case .leader(let partition): try leader(of: partition, in: await topic(partition.topic))
        case .groupCoordinator(let id): try await coordinator(of: id, keyType: 0, for: target, until: deadline)
        case .transactionCoordinator(let id): try await coordinator(of: id, keyType: 1, for: target, until: deadline)
        }
    }

    func leader(of partition: TopicPartition, in topic: TopicLeaders) throws(Fault) -> NodeID {
        guard let leader = topic.leaders[partition.partition.rawValue] else {
            throw Fault(.tooFewPartitions(partition.topic, count: topic.partitionCount))
        }
        guard leader >= 0 else { throw Fault(.leaderless(partition)) }
        return NodeID(leader)
    }

    private func coordinator(
        of key: String, keyType: Int8, for target: RequestTarget, until deadline: Instant?
    ) async throws(Fault) -> NodeID {
        let response = try await send(to: nil, versions: FindCoordinatorRequest.validVersions, until: deadline) {
            version in
            var request = FindCoordinatorRequest()
            request.keyType = keyType
            if version < 4 { request.key = key } else { request.coordinatorKeys = [key] }
            return request
        }
        guard response.firstErrorCode == 0 else {
            throw Fault(.coordinatorRefused(target, code: response.firstErrorCode))
        }
        let entry = response.coordinators.first
        let id = entry?.nodeID ?? response.nodeID
        learn(id, host: entry?.host ?? response.host, port: entry?.port ?? response.port)
        return NodeID(id)
    }
}

extension NetworkAddress {
    /// Whether DNS and TLS can take the host, and the port is one.
    package var isPlausible: Bool {
        (1...253).contains(host.utf8.count) && host.utf8.allSatisfy { (0x21...0x7e).contains($0) }
            && (1...65_535).contains(port)
    }
}
