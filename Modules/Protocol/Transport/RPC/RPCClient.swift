// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import NIOCore
internal import NIOPosix
internal import Primitives
public import WireProtocol

/// Calls the methods of one node over one connection, which it opens at the first call and reopens when lost.
///
/// Calls from all tasks share the connection. An error says whether the call may succeed later (`isRetryable`). The
/// client never retries by itself, because only the caller knows whether a call is safe to repeat.
public final class RPCClient: @unchecked Sendable {
    // Proof of @unchecked: `state` is touched on `loop` only, where every public method hops first.

    /// The default for a call's `deadlineMilliseconds`.
    public static let callMillisecondsDefault: Int64 = 30_000

    public let address: NetworkAddress
    let loop: ShardLoop
    /// The credentials of the client's loop.
    var credentials: RPCCredentials { loop.credentials }
    private let hello: Hello
    private let limits: RPCLimits
    private let connectMilliseconds: Int64
    private let names: NameLookups
    private var state = State.idle

    private enum State {
        case idle
        /// Calls wait here, each until its own deadline.
        case connecting(RPCClientLink, [RPCClientCall])
        case connected(RPCClientLink)
        case closed
    }

    /// Creates a client without connecting yet.
    ///
    /// - Parameters:
    ///   - hello: Identifies the caller and the node that it wants to reach.
    ///   - connectMilliseconds: The time limit for the TCP connection, so that a call fails early and says why.
    public convenience init(
        address: NetworkAddress, hello: Hello = .client(), limits: RPCLimits = RPCLimits(),
        connectMilliseconds: Int64 = 5_000, loop: ShardLoop
    ) {
        self.init(
            address: address, hello: hello, limits: limits, connectMilliseconds: connectMilliseconds, loop: loop,
            names: .shared)
    }

    /// Like the public initializer, but lets tests supply their own name lookups.
    package init(
        address: NetworkAddress, hello: Hello = .client(), limits: RPCLimits = RPCLimits(),
        connectMilliseconds: Int64 = 5_000, loop: ShardLoop, names: NameLookups
    ) {
        self.address = address
        self.hello = hello
        self.limits = limits
        self.connectMilliseconds = connectMilliseconds
        self.loop = loop
        self.names = names
    }

    /// Closes the connection. Open calls keep the client alive, so there are none at this point.
    deinit {
        switch state {
        case .connecting(let link, _), .connected(let link): loop.execute { link.close {} }
        case .idle, .closed: break
        }
    }

    /// Sends one request and waits for its response.
    ///
    /// Cancelling the task cancels the call and throws `.cancelled`.
    /// - Throws: The node's error, `.deadlineExceeded`, `.connectionRefused`, `.unreachable`, `.connectionLost`, or the
    ///   reason why the handshake was refused.
    public func call<Request, Response>(
        _ method: UnaryMethod<Request, Response>, _ request: Request,
        deadlineMilliseconds: Int64 = callMillisecondsDefault
    ) async throws(RPCError) -> Response {
        if let host = loop.host {
            return try await host.call(address, method, request, withinMilliseconds: deadlineMilliseconds)
        }
        return try await open(method, request, deadlineMilliseconds: deadlineMilliseconds).response()
    }

    /// Opens a streaming call and returns at once. Errors are thrown later, by reading, sending or `response`.
    ///
    /// - Parameter deadlineMilliseconds: The time limit for the whole call; nil means none.
    public func open<Request, Response, ClientItem, ServerItem>(
        _ method: Method<Request, Response, ClientItem, ServerItem>, _ request: Request,
        deadlineMilliseconds: Int64? = nil
    ) -> RPCClientStream<Response, ClientItem, ServerItem> {
        let deadline = deadlineMilliseconds.map { loop.now.advanced(byMilliseconds: $0) } ?? .distantFuture
        let call = RPCClientCall(loop: loop, method: method.descriptor, request: Payload(request), deadline: deadline)
        onLoop { $0.start(call) }
        return RPCClientStream(call)
    }

    /// Fails open calls and closes the connection; later calls throw `.unavailable`.
    public func close() async {
        await withCheckedContinuation { done in onLoop { $0.close { done.resume() } } }
    }

    // MARK: On the loop

    func start(_ call: RPCClientCall) {
        guard !call.isOver else { return }
        call.client = self
        switch state {
        case .closed: call.fail(RPCError(.unavailable, "the client is closed"))
        case .connected(let link) where link.isUsable: link.begin(call)
        case .connected, .idle:
            call.failAtDeadline()
            connect(waiting: call)
        case .connecting(let link, let waiting):
            call.failAtDeadline()
            state = .connecting(link, waiting + [call])
        }
    }

    private func connect(waiting call: RPCClientCall) {
        let connection = RPCConnection(.client, hello: hello, methods: [], limits: limits, at: loop.now)
        let link = RPCClientLink(client: self, loop: loop, connection: connection)
        state = .connecting(link, [call])
        ClientBootstrap(group: loop.eventLoop)
            .resolver(NameResolver(address.host, names, on: loop.eventLoop))
            .connectTimeout(.milliseconds(connectMilliseconds))
            .channelOption(.tcpOption(.tcp_nodelay), value: 1)
            .channelOption(.maxMessagesPerRead, value: 1)
            .channelOption(.recvAllocator, value: AdaptiveRecvByteBufferAllocator.rpc)
            .channelInitializer { [address, credentials] channel in
                channel.eventLoop.makeCompletedFuture {
                    let pipeline = channel.pipeline.syncOperations
                    if let tls = credentials.tls {
                        try pipeline.addHandler(TLSHandler(tls, role: .client(serverName: address.host)))
                    }
                    try pipeline.addHandler(link.link)
                }
            }
            .connect(host: address.host, port: address.port)
            .assumeIsolated()
            .whenComplete { [address] result in
                switch result {
                // Start the handshake timeout, which covers TLS too.
                case .success: link.link.armTimer()
                case .failure(let error): link.fail(RPCError(connecting: error, to: address))
                }
            }
    }

    func linkDidOpen(_ link: RPCClientLink) {
        guard case .connecting(link, let waiting) = state else { return }
        state = .connected(link)
        for call in waiting where !call.isOver { link.begin(call) }
    }

    func linkDidClose(_ link: RPCClientLink, _ error: RPCError?) {
        switch state {
        case .connecting(link, let waiting):
            state = .idle
            var reason = error ?? RPCError(.connectionLost, "\(address) closed the connection during the handshake")
            // A node that requires TLS cannot tell a plaintext peer why it ends the connection.
            if credentials.tls == nil, hello.role != .client, [.connectionLost, .wrongMagic].contains(reason.code) {
                if !reason.remedy.isEmpty { reason.remedy += " " }
                reason.remedy +=
                    "If the cluster is secure, set myelin.rpc.tls, ssl.keystore.location and ssl.truststore.location."
            }
            for call in waiting { call.fail(reason) }
        case .connected(link): state = .idle
        case .connecting, .connected, .idle, .closed: break
        }
    }

    private func close(_ done: @escaping () -> Void) {
        let last = state
        state = .closed
        switch last {
        case .idle, .closed: done()
        case .connected(let link): link.close(done)
        case .connecting(let link, let waiting):
            for call in waiting { call.fail(RPCError(.unavailable, "the client was closed")) }
            link.close(done)
        }
    }

    private func onLoop(_ work: @escaping @Sendable (RPCClient) -> Void) {
        if loop.isCurrent { work(self) } else { loop.execute { work(self) } }
    }
}

/// One connection of a client and its calls.
final class RPCClientLink: RPCLinkOwner, Equatable, @unchecked Sendable {
    // Proof of @unchecked: touched on the loop of its client only.
    private weak var client: RPCClient?
    private(set) var link: RPCLink! = nil
    private var calls: [StreamID: RPCClientCall] = [:]

    init(client: RPCClient, loop: ShardLoop, connection: RPCConnection) {
        self.client = client
        link = RPCLink(loop: loop, connection: connection, owner: self)
    }

    static func == (left: RPCClientLink, right: RPCClientLink) -> Bool { left === right }

    var isUsable: Bool { link.isUsable }

    func begin(_ call: RPCClientCall) {
        do throws(RPCError) {
            let now = link.loop.now
            let id = try link.perform { connection throws(RPCError) in
                try connection.open(call.method, call.request, deadline: call.deadline, at: now)
            }
            calls[id] = call
            call.begin(id, on: self)
        } catch {
            call.fail(error)
        }
    }

    func cancel(_ id: StreamID) {
        guard calls.removeValue(forKey: id) != nil else { return }
        link.command { $0.cancel(id) }
    }

    /// Reports a failed connection attempt and releases the link, since no channel will close and do that.
    func fail(_ error: RPCError) {
        client?.linkDidClose(self, error)
        link.release()
    }

    func close(_ done: @escaping () -> Void) {
        link.close(done)
    }

    // MARK: Authentication

    /// Checks that the peer of a node is a node of the same cluster, then logs in before the waiting calls start.
    private func introduce(to peer: Hello) {
        // A node that refuses this client does so right after its hello, and the `closed` event carries the reason.
        guard let client, link.isUsable else { return }
        do throws(RPCError) {
            if let tls = client.credentials.tls, let own = tls.certificate?.node,
                try tls.role(of: peer, showing: link.certificate) == nil
            {
                throw RPCError(
                    .untrusted, "\(client.address) does not prove that it is a node of cluster \(own.cluster)",
                    remedy: "Check the address, and the certificate there.")
            }
            guard let login = client.credentials.login else { return client.linkDidOpen(self) }
            if login.mechanism.revealsSecret, client.credentials.tls == nil {
                throw RPCError(
                    .refused, "\(login.mechanism.rawValue) would send the password unencrypted",
                    remedy: "Use TLS, or SCRAM-SHA-256.")
            }
            logIn(RPCLogin(user: login.user, password: login.password, login.mechanism))
        } catch {
            giveUp(error)
        }
    }

    private func logIn(_ login: RPCLogin) {
        let deadline = link.loop.now.advanced(byMilliseconds: link.connection.limits.handshakeMilliseconds)
        let call = RPCClientCall(
            loop: link.loop, method: Authentication.method.descriptor, request: Payload(login.request),
            deadline: deadline
        ) { [weak self] event in
            guard let self, case .ended(let result) = event else { return }
            var login = login
            do throws(RPCError) {
                let response: Authentication.AuthenticateResponse = try result.get().decodedResponse()
                if try login.receive(response) { client?.linkDidOpen(self) } else { logIn(login) }
            } catch {
                giveUp(error)
            }
        }
        begin(call)
    }

    /// Fails the calls that wait for this connection, and ends it.
    private func giveUp(_ error: RPCError) {
        client?.linkDidClose(self, error)
        link.cut()
    }

    func link(_ link: RPCLink, didReport event: RPCConnection.Event) {
        switch event {
        case .handshakeCompleted(let peer): introduce(to: peer)
        case .closed(let error): client?.linkDidClose(self, error)
        case .itemReceived(let id, _, _), .writable(let id): calls[id]?.report(event)
        case .responseReceived(let id, _), .streamFailed(let id, _): calls.removeValue(forKey: id)?.report(event)
        case .peerIsLeaving: break
        case .requestReceived, .endReceived: preconditionFailure("\(event) at the client")
        }
    }
}
