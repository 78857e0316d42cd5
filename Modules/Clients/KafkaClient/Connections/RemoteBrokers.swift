// SPDX-License-Identifier: Apache-2.0

public import KafkaProtocol
public import Primitives
public import Transport

/// The brokers of another cluster: their addresses, and a pool of connections to each.
///
/// Call every method but the initializer on `loop`, where the replies arrive too. No request is sent twice.
public final class RemoteBrokers: @unchecked Sendable {
    // Proof of @unchecked: every stored property that changes is touched on `loop` only, which `connection` checks.

    /// A broker answers a connection's requests one by one, so a slow request must not share its connection.
    private static let connectionCountMaxPerBroker = 8
    /// The most requests that wait on one connection.
    private static let unansweredCountMax = 1_024

    /// A connection and the callers that wait for it to open.
    private final class Pooled {
        let connection: RemoteConnection
        /// Nil once the connection is open.
        var waiting: [RemoteConnection.Reply<RemoteConnection>]? = []

        init(_ connection: RemoteConnection) { self.connection = connection }

        var load: Int { waiting?.count ?? connection.unansweredCount }
    }

    public let loop: ShardLoop
    private let bootstrap: [NetworkAddress]
    private let terms: ConnectionTerms
    private var pools: [NetworkAddress: [Pooled]] = [:]
    private var addresses: [NodeID: NetworkAddress] = [:]
    /// The address that a request for any broker tries first.
    private var favourite: NetworkAddress?
    private var isClosed = false

    /// Reads the certificates, and blocks while it does. The first request connects.
    ///
    /// - Parameters:
    ///   - bootstrap: Addresses as `HOST:PORT`.
    ///   - clusterID: If set, a broker of another cluster is refused.
    ///   - renewalFailed: Called on any thread when no new token can be had, also while the old one still holds.
    public init(
        bootstrap: [String], properties: ClientProperties, clientID: String, clusterID: String? = nil, loop: ShardLoop,
        renewalFailed: @escaping @Sendable (RemoteFault) -> Void = { _ in }
    ) throws(RemoteFault) {
        self.bootstrap = try Self.addresses(in: bootstrap)
        self.loop = loop
        do throws(TLSFault) {
            let tls = try properties.tls.map { settings throws(TLSFault) in try TLSContext(settings) }
            terms = ConnectionTerms(
                clientID: clientID, tls: tls, login: properties.login,
                tokens: properties.tokenLogin.map { TokenSupply($0, report: renewalFailed) }, clusterID: clusterID)
        } catch {
            // Checked only now, because a key that is not encrypted works with any password.
            _ = try properties.filled("ssl.key.password")
            throw RemoteFault(.misconfigured, "\(error)")
        }
    }

    /// Reads addresses as Kafka's clients do: with commas or blanks between them, and perhaps `SASL_SSL://` in front.
    public static func addresses(in texts: [String]) throws(RemoteFault) -> [NetworkAddress] {
        let words = texts.flatMap { $0.split { $0 == "," || $0.isWhitespace } }
        guard !words.isEmpty else { throw RemoteFault(.misconfigured, "the source has no address") }
        return try words.map { word throws(RemoteFault) in
            let bare = word.firstRange(of: "://").map { word[$0.upperBound...] } ?? word
            guard let address = NetworkAddress(parsing: String(bare), portDefault: 9092), address.isPlausible else {
                throw RemoteFault(.misconfigured, "'\(word)' is not an address of the form HOST:PORT")
            }
            return address
        }
    }

    /// Sends what `make` returns for the newest of `versions` that the broker serves.
    ///
    /// The answer to a fetch need only begin by the deadline.
    ///
    /// - Parameter broker: Nil for any broker that can be reached.
    public func send<Request: ProtocolRequest>(
        to broker: NodeID?, versions: ClosedRange<Int16> = Request.validVersions, until deadline: Instant,
        _ make: @escaping (_ version: Int16) -> Request,
        then reply: @escaping (Result<Request.Response, RemoteFault>) -> Void
    ) {
        connection(to: broker, until: deadline) { result in
            switch result {
            case .success(let connection): connection.send(versions: versions, until: deadline, make, then: reply)
            case .failure(let fault): reply(.failure(fault))
            }
        }
    }

    /// Asks for the brokers and the named topics, or all topics for nil. It never creates a topic.
    public func metadata(
        topics: [String]?, until deadline: Instant,
        then reply: @escaping (Result<MetadataResponse, RemoteFault>) -> Void
    ) {
        send(to: nil, versions: MetadataRequest.linkVersions, until: deadline, { _ in MetadataRequest(naming: topics) })
        {
            [self] result in
            if case .success(let response) = result, !response.brokers.isEmpty { learn(response.brokers) }
            // A broker that accepts connections but does not answer must not be asked again and again.
            if case .failure = result {
                var numbers = loop.randomNumbers()
                favourite = candidates.dropFirst().randomElement(using: &numbers)
            }
            reply(result)
        }
    }

    /// Closes all connections. Pending and later requests fail with `.closed`.
    public func close() {
        loop.preconditionCurrent()
        isClosed = true
        for pooled in exchange(&pools, with: [:]).values.joined() { pooled.connection.fail(.closed) }
    }

    // MARK: Addresses

    private func learn(_ brokers: [MetadataResponse.MetadataResponseBroker]) {
        addresses = [:]
        for broker in brokers {
            let address = NetworkAddress(host: broker.host, port: Int(broker.port))
            if address.isPlausible { addresses[NodeID(broker.nodeID)] = address }
        }
        // The entries of brokers that have left go once their connections have ended.
        pools = pools.filter { $0.value.contains { $0.connection.fault == nil } }
    }

    /// The addresses to try for any broker, in order.
    private var candidates: [NetworkAddress] {
        var seen: Set<NetworkAddress> = []
        let all = (favourite.map { [$0] } ?? []) + bootstrap + addresses.sorted { $0.key < $1.key }.map(\.value)
        return all.filter { seen.insert($0).inserted }
    }

    // MARK: Connections

    func connection(
        to broker: NodeID?, until deadline: Instant, then reply: @escaping RemoteConnection.Reply<RemoteConnection>
    ) {
        loop.preconditionCurrent()
        guard let broker else { return connection(toFirstOf: candidates[...], until: deadline, then: reply) }
        if let address = addresses[broker] {
            return connection(at: address, until: deadline) { [self] result in
                // The broker may have moved, so the next request asks for its address again.
                if case .failure = result { addresses[broker] = nil }
                reply(result)
            }
        }
        metadata(topics: [], until: deadline) { [self] result in
            if case .failure(let fault) = result { return reply(.failure(fault)) }
            guard addresses[broker] != nil else {
                return reply(.failure(RemoteFault(.unreachable, "broker \(broker) of the source is not running")))
            }
            connection(to: broker, until: deadline, then: reply)
        }
    }

    /// - Parameter earlier: The fault to report if no address works.
    private func connection(
        toFirstOf candidates: ArraySlice<NetworkAddress>, after earlier: RemoteFault? = nil, until deadline: Instant,
        then reply: @escaping RemoteConnection.Reply<RemoteConnection>
    ) {
        guard let address = candidates.first else { return reply(.failure(earlier ?? .closed)) }
        connection(at: address, until: deadline) { [self] result in
            guard case .failure(let fault) = result else {
                favourite = address
                return reply(result)
            }
            let rest = candidates.dropFirst()
            if favourite == nil || favourite == address { favourite = rest.first }
            // A broker that answers and refuses tells more than one that is down.
            let telling = earlier.flatMap { $0.kind == .unreachable && fault.kind != .unreachable ? nil : $0 } ?? fault
            guard loop.now < deadline, fault.kind != .loginRefused else { return reply(.failure(telling)) }
            connection(toFirstOf: rest, after: telling, until: deadline, then: reply)
        }
    }

    private func connection(
        at address: NetworkAddress, until deadline: Instant,
        then reply: @escaping RemoteConnection.Reply<RemoteConnection>
    ) {
        guard !isClosed else { return reply(.failure(.closed)) }
        let pooled = leastLoaded(at: address)
        guard pooled.load < Self.unansweredCountMax else {
            return reply(.failure(RemoteFault(.timedOut, "too many requests wait for \(address)")))
        }
        if let end = pooled.connection.throttledUntil, loop.now < end, pooled.waiting == nil {
            // Another connection would only evade the quota.
            _ = loop.schedule(at: min(end, deadline)) { [self] in
                guard end >= deadline else { return connection(at: address, until: deadline, then: reply) }
                reply(.failure(RemoteFault(.timedOut, "\(address) throttles the link. Raise its quota at the source.")))
            }
            return
        }
        guard pooled.waiting != nil else { return reply(.success(pooled.connection)) }
        let timer = loop.schedule(at: deadline) {
            reply(.failure(RemoteFault(.unreachable, "\(address) did not answer in time")))
        }
        pooled.waiting?.append { result in
            guard timer.isPending else { return }
            timer.cancel()
            reply(result)
        }
        guard pooled.waiting?.count == 1 else { return }
        pooled.connection.open { fault in
            for reply in pooled.waiting.take() ?? [] {
                reply(fault.map { .failure($0) } ?? .success(pooled.connection))
            }
        }
    }

    /// An idle connection, else a new one, else the one with the fewest requests.
    private func leastLoaded(at address: NetworkAddress) -> Pooled {
        let now = loop.now
        var pool = pools[address] ?? []
        for pooled in pool where pooled.connection.retiresAt <= now && pooled.load == 0 {
            pooled.connection.fail(.closed)
        }
        pool.removeAll { $0.connection.fault != nil }
        defer { pools[address] = pool }
        let usable = pool.filter { $0.connection.retiresAt > now }
        if let least = usable.min(by: { $0.load < $1.load }),
            least.load == 0 || usable.count >= Self.connectionCountMaxPerBroker
        {
            return least
        }
        let pooled = Pooled(RemoteConnection(to: address, terms, on: loop))
        pool.append(pooled)
        return pooled
    }
}

extension NetworkAddress {
    /// Whether DNS and TLS can take the host, and the port is one.
    fileprivate var isPlausible: Bool {
        (1...253).contains(host.utf8.count) && host.utf8.allSatisfy { (0x21...0x7e).contains($0) }
            && (1...65_535).contains(port)
    }
}
