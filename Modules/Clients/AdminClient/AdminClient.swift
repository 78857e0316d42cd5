// SPDX-License-Identifier: Apache-2.0

public import AdminProtocol
public import Primitives
internal import Synchronization
public import Transport
public import WireProtocol

/// A client for administering a cluster. `call` takes any method of `Admin`. Common calls have shortcuts.
///
/// It connects at the first call and reconnects after losing the connection. Every method throws `RPCError`, whose
/// `message` says what is wrong and whose `remedy` says what to do. The items of one request fail independently, each
/// with its own `error`.
public final class AdminClient: Sendable {
    /// Each call of the current task calls it first, so that a service can count what a request costs.
    @TaskLocal package static var noteCall: (@Sendable () -> Void)?

    /// One RPC client per address: those that the caller named, then those of `learnBrokers`.
    private let known: Mutex<[RPCClient]>
    private let namedCount: Int
    private let connect: @Sendable (NetworkAddress) -> RPCClient
    private var clients: [RPCClient] { known.withLock { $0 } }
    /// Selects the current client, modulo their number. It is incremented when a node fails.
    private let turn = Atomic(0)
    /// How long each call may take.
    public let deadlineMilliseconds: Int64
    /// The event loop that this client started and must shut down; nil if the caller supplied a loop.
    private let ownGroup: ShardLoopGroup?

    /// Creates a client that runs on the caller's event loop.
    public init(
        address: NetworkAddress, hello: Hello = .client(),
        deadlineMilliseconds: Int64 = RPCClient.callMillisecondsDefault, limits: RPCLimits = RPCLimits(),
        loop: ShardLoop
    ) {
        connect = { RPCClient(address: $0, hello: hello, limits: limits, loop: loop) }
        known = Mutex([connect(address)])
        namedCount = 1
        self.deadlineMilliseconds = deadlineMilliseconds
        ownGroup = nil
    }

    /// A client with a thread of its own, for tools.
    ///
    /// - Parameters:
    ///   - address: One or more comma-separated addresses: `host`, `host:port` or `[v6]:port`. The default port is
    ///     9190.
    ///   - credentials: How the client authenticates.
    /// - Throws: `.invalidRequest` if an address is not valid.
    public init(
        address: String, hello: Hello = .client(), deadlineMilliseconds: Int64 = RPCClient.callMillisecondsDefault,
        credentials: RPCCredentials = RPCCredentials()
    ) throws(RPCError) {
        var addresses: [NetworkAddress] = []
        for part in address.split(separator: ",", omittingEmptySubsequences: false) {
            guard let parsed = NetworkAddress(parsing: String(part)) else {
                throw RPCError(
                    .invalidRequest, "\"\(part)\" is not a valid address",
                    remedy: "Write host:port, for example 127.0.0.1:\(NetworkAddress.rpcPortDefault).")
            }
            addresses.append(parsed)
        }
        let group = ShardLoopGroup(count: 1, credentials: credentials)
        connect = { RPCClient(address: $0, hello: hello, loop: group.loops[0]) }
        known = Mutex(addresses.map(connect))
        namedCount = addresses.count
        self.deadlineMilliseconds = deadlineMilliseconds
        ownGroup = group
    }

    /// The addresses that the caller named.
    package var namedAddresses: [NetworkAddress] { clients.prefix(namedCount).map(\.address) }

    /// The RPC client currently in use, for calling methods of other catalogues.
    public var rpc: RPCClient { known.withLock { $0[turn.load(ordering: .relaxed) % $0.count] } }

    /// Turns to the brokers of today, besides the addresses that the caller named, and forgets those that have left. A
    /// service calls it from time to time, so that it outlives the brokers that it began with.
    ///
    /// If the current node does not answer in time, all others are asked at once, and the first to answer takes over.
    @discardableResult
    public func learnBrokers(withinMilliseconds milliseconds: Int64? = nil) async throws(RPCError)
        -> Admin.ClusterInfoResponse
    {
        let (answering, info) = try await firstAnswer(withinMilliseconds: milliseconds ?? deadlineMilliseconds)
        let addresses = info.rpcAddresses.sorted { $0.key < $1.key }.map(\.value)
        let forgotten = known.withLock { clients in
            let forgotten = clients.dropFirst(namedCount).filter { !addresses.contains($0.address) }
            clients.removeAll { client in forgotten.contains { $0 === client } }
            clients += addresses.filter { address in !clients.contains { $0.address == address } }.map(connect)
            turn.store(clients.firstIndex { $0 === answering } ?? 0, ordering: .relaxed)
            return forgotten
        }
        for client in forgotten { await client.close() }
        return info
    }

    private typealias Answer = (client: RPCClient, info: Admin.ClusterInfoResponse)

    private func firstAnswer(withinMilliseconds milliseconds: Int64) async throws(RPCError) -> Answer {
        @Sendable func ask(_ client: RPCClient) async throws(RPCError) -> Answer {
            (client, try await client.call(Admin.clusterInfo, .init(), deadlineMilliseconds: milliseconds))
        }
        let current = rpc
        do throws(RPCError) {
            return try await ask(current)
        } catch {
            let answer = await withTaskGroup(of: Answer?.self) { group -> Answer? in
                for client in clients where client !== current { group.addTask { try? await ask(client) } }
                defer { group.cancelAll() }
                for await case let answer? in group { return answer }
                return nil
            }
            guard let answer else { throw error }
            return answer
        }
    }

    /// Cancels calls in progress and closes the connections. Call it once, when done with the client.
    public func close() async {
        for client in clients { await client.close() }
        await ownGroup?.shutDown()
    }

    /// Calls a method, as in `call(Admin.tierCheck, .init())`.
    @discardableResult
    public func call<Request: Message, Response: Message>(
        _ method: UnaryMethod<Request, Response>, _ request: Request
    ) async throws(RPCError) -> Response {
        try await send(method, request)
    }

    /// Sends one request, and tries the other nodes or a new connection as long as it has certainly had no effect.
    func send<Request: Message, Response: Message>(
        _ method: UnaryMethod<Request, Response>, _ request: Request
    ) async throws(RPCError) -> Response {
        let milliseconds = (request as? any SlowRequest)?.deadlineMilliseconds
        Self.noteCall?()
        var attemptCount = 0
        while true {
            let (clients, turn) = (clients, turn.load(ordering: .relaxed))
            attemptCount += 1
            do throws(RPCError) {
                return try await clients[turn % clients.count].call(
                    method, request, deadlineMilliseconds: milliseconds ?? deadlineMilliseconds)
            } catch {
                guard error.code.isAboutNode else { throw error }
                _ = self.turn.compareExchange(expected: turn, desired: turn + 1, ordering: .relaxed)
                let attemptCountMax = clients.count + (error.reason == RPCError.goawayReason ? 1 : 0)
                guard error.code.provesNothingDone, attemptCount < attemptCountMax else { throw error }
            }
        }
    }
}

extension Admin.ClusterInfoResponse {
    /// Where each broker answers RPC.
    public var rpcAddresses: [NodeID: NetworkAddress] {
        brokers.reduce(into: [:]) { addresses, broker in
            let endpoint = broker.endpoints.first { $0.listenerName == "RPC" }
            addresses[broker.nodeID] = endpoint.map { NetworkAddress(host: $0.host, port: Int($0.port)) }
        }
    }
}

extension RPCErrorCode {
    /// Whether the error concerns only this node, so that the next call should go to another one.
    fileprivate var isAboutNode: Bool {
        switch self {
        case .connectionLost, .peerSilent, .deadlineExceeded: true
        default: provesNothingDone
        }
    }

    /// Whether the call certainly had no effect, so that it is safe to retry on another node.
    fileprivate var provesNothingDone: Bool {
        switch self {
        case .connectionRefused, .unreachable, .handshakeTimeout, .unavailable: true
        default: false
        }
    }
}
