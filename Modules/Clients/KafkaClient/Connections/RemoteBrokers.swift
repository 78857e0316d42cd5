// SPDX-License-Identifier: Apache-2.0

public import KafkaProtocol
internal import KafkaRouting
public import Primitives
internal import Settings
public import Transport

/// A pool of connections to each broker of another cluster.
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
    private let terms: ConnectionTerms
    private var pools: [NetworkAddress: [Pooled]] = [:]
    private var isClosed = false

    /// Reads the certificates, and blocks while it does. The first request connects.
    ///
    /// - Parameters:
    ///   - clusterID: If set, a broker of another cluster is refused.
    ///   - renewalFailed: Called on any thread when no new token can be had, also while the old one still holds.
    public init(
        properties: ClientProperties, clientID: String, clusterID: String? = nil, loop: ShardLoop,
        renewalFailed: @escaping @Sendable (RemoteFault) -> Void = { _ in }
    ) throws(RemoteFault) {
        self.loop = loop
        do throws(TLSFault) {
            let tls = try properties.tls.map { settings throws(TLSFault) in try TLSContext(settings) }
            terms = ConnectionTerms(
                clientID: clientID, tls: tls, login: properties.login,
                tokens: properties.tokenLogin.map { TokenSupply($0, report: renewalFailed) },
                kerberos: properties.kerberosLogin, clusterID: clusterID)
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
        let port = 9092
        return try words.map { word throws(RemoteFault) in
            let listener = ListenerAddress.read("\(word)") ?? ListenerAddress.read("\(word):\(port)")
            let parsed = listener.map { NetworkAddress(host: $0.host, port: Int($0.port)) }
            guard let address = parsed ?? NetworkAddress(parsing: "\(word)", portDefault: port), address.isPlausible
            else {
                throw RemoteFault(.misconfigured, "'\(word)' is not an address of the form HOST:PORT")
            }
            return address
        }
    }

    /// Sends what `make` returns for the newest of `versions` that the broker serves.
    ///
    /// The answer to a fetch need only begin by the deadline.
    public func send<Request: ProtocolRequest>(
        to address: NetworkAddress, versions: ClosedRange<Int16>, until deadline: Instant,
        _ make: @escaping (_ version: Int16) -> Request,
        then reply: @escaping (Result<Request.Response, RemoteFault>) -> Void
    ) {
        connection(at: address, until: deadline) { result in
            switch result {
            case .success(let connection): connection.send(versions: versions, until: deadline, make, then: reply)
            case .failure(let fault): reply(.failure(fault))
            }
        }
    }

    /// Closes all connections. Pending and later requests fail with `.closed`.
    public func close() {
        loop.preconditionCurrent()
        isClosed = true
        for pooled in exchange(&pools, with: [:]).values.joined() { pooled.connection.fail(.closed) }
    }

    func connection(
        at address: NetworkAddress, until deadline: Instant,
        then reply: @escaping RemoteConnection.Reply<RemoteConnection>
    ) {
        loop.preconditionCurrent()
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
        // The entries of brokers that have left go once their connections have ended.
        if pools[address] == nil { pools = pools.filter { $0.value.contains { $0.connection.fault == nil } } }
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
