// SPDX-License-Identifier: Apache-2.0

internal import KafkaProtocol
internal import KafkaRouting
internal import Primitives
internal import Synchronization
internal import Transport
internal import WireProtocol

/// The transport over our RPC. Each lane has its own session, and all sessions with a broker share one connection.
actor RPCSessions: BrokerTransport {
    typealias Fault = ClientError

    private static let openMilliseconds: Int64 = 10_000

    private struct SessionKey: Hashable {
        let address: NetworkAddress
        let lane: Lane
    }

    nonisolated let group: ShardLoopGroup
    private let clientID: String
    private let hello: Hello
    private var clients: [NetworkAddress: RPCClient] = [:]
    private var sessions: [SessionKey: Task<Result<BrokerSession, ClientError>, Never>] = [:]
    private let laneCount = Atomic(1)
    private var isClosed = false

    init(clientID: String, hello: Hello, credentials: RPCCredentials) {
        self.clientID = clientID
        self.hello = hello
        group = ShardLoopGroup(count: 1, credentials: credentials)
    }

    nonisolated var loop: ShardLoop { group.loops[0] }

    /// Callers share the opening of a session, so that has its own deadline.
    func connect(to address: NetworkAddress, until _: Instant) async throws(ClientError) {
        _ = try await session(at: address, .control)
    }

    func send<Request: ProtocolRequest>(
        to address: NetworkAddress, _ lane: Lane, versions: ClosedRange<Int16>, until deadline: Instant,
        _ make: @escaping @Sendable (_ version: Int16) -> Request
    ) async throws(ClientError) -> Request.Response {
        let session = try await session(at: address, lane)
        let version = try await session.version(of: Request.apiKey, newest: versions.upperBound)
        return try await session.exchange(
            make(version), version: version, withinMilliseconds: max(0, deadline.milliseconds(since: loop.now)))
    }

    func close() async {
        isClosed = true
        await close(sessions.keys.map { $0 })
        for client in clients.values { await client.close() }
        clients = [:]
    }

    /// Returns a new lane for the caller's exclusive use.
    nonisolated func makeLane() -> Lane { Lane(laneCount.wrappingAdd(1, ordering: .relaxed).oldValue) }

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
        let client = clients[address] ?? RPCClient(address: address, hello: hello, loop: loop)
        clients[address] = client
        let opening = Task { [clientID, loop] () -> Result<BrokerSession, ClientError> in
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
}
