// SPDX-License-Identifier: Apache-2.0

public import ClusterSecurity
internal import NIOCore
internal import NIOPosix
internal import Primitives
public import WireProtocol

/// Answers the framed RPC on one port, over the loops of a group.
///
/// A connection's handlers are called on the loop that it was given, unless `RPCService.preferredLoops` names another.
public final class RPCServer: Sendable {
    /// Where it listens; the real port when 0 was asked for.
    public let address: NetworkAddress
    /// Nil if the loops have hosts.
    private let channel: (any Channel)?
    let loops: [ShardLoop]
    private let ledger: ConnectionLedger
    private let connections: RPCServerConnections

    private init(
        address: NetworkAddress, channel: (any Channel)?, loops: [ShardLoop], ledger: ConnectionLedger,
        connections: RPCServerConnections
    ) {
        self.address = address
        self.channel = channel
        self.loops = loops
        self.ledger = ledger
        self.connections = connections
    }

    /// A server without a port, for loops that have hosts. Its calls come through `answer`.
    package convenience init(at address: NetworkAddress, serving service: RPCService, on loops: [ShardLoop]) {
        let connections = RPCServerConnections(loops: loops, service: service, security: RPCServerSecurity()) { _ in
            preconditionFailure("a server without a port has no connections")
        }
        self.init(
            address: address, channel: nil, loops: loops, ledger: ConnectionLedger(limits: ConnectionLimits()),
            connections: connections)
    }

    /// Listens on `host` (empty: every address of the machine) and `port` (0: any free one).
    ///
    /// - Parameters:
    ///   - hello: This node's identity, from `Hello.node(…)`.
    ///   - roles: The roles that this node serves; empty means the one in `hello`.
    ///   - catalogue: Every method of the cluster. A method without a handler is answered `.notSupported`; one outside
    ///     the catalogue ends the connection. The methods of `service` are always included.
    ///   - security: How callers authenticate.
    ///   - connectionLimits: The default is `ConnectionLimits.rpc`.
    public static func bind(
        host: String, port: Int, group: ShardLoopGroup, hello: Hello, roles: [NodeRole] = [], service: RPCService,
        catalogue: [MethodDescriptor] = [], security: RPCServerSecurity = RPCServerSecurity(),
        limits: RPCLimits = RPCLimits(), connectionLimits: ConnectionLimits? = nil
    ) async throws(ListenerFault) -> RPCServer {
        let reserved = try ReservedPort(NetworkAddress(host: host, port: port))
        let ledger = ConnectionLedger(limits: connectionLimits ?? .rpc(shardCount: group.loops.count))
        let known = Set(catalogue.map(\.id))
        let methods = catalogue + service.methods.filter { !known.contains($0.id) }
        let connections = RPCServerConnections(loops: group.loops, service: service, security: security) { now in
            RPCConnection(.server, hello: hello, roles: roles, methods: methods, limits: limits, at: now)
        }
        do {
            let bootstrap = ServerBootstrap(group: group.eventLoops)
                .serverChannelInitializer { channel in
                    channel.eventLoop.makeCompletedFuture {
                        try channel.pipeline.syncOperations.addHandler(ReserveHandler(keeping: .half))
                        try channel.pipeline.syncOperations.addHandler(RemoteConnections.Handler())
                        try channel.pipeline.syncOperations.addHandler(AcceptFailureHandler())
                    }
                }
                .rpcChildOptions()
                .childChannelInitializer { channel in
                    channel.eventLoop.makeCompletedFuture { try connections.accept(channel, ledger) }
                }
            return RPCServer(
                address: reserved.address, channel: try await reserved.open(with: bootstrap), loops: group.loops,
                ledger: ledger, connections: connections)
        } catch {
            throw ListenerFault(error, at: reserved.address)
        }
    }

    var service: RPCService { connections.service }
    var security: RPCServerSecurity { connections.security }

    /// Connections open now. Callable from anywhere.
    public var connectionCount: Int { ledger.openCount }

    /// Tells the callers on the loop with this index whose login has ended to leave. Call it on that loop.
    public func dismissCallers(onLoop index: Int, where hasEnded: (ClientIdentity) -> Bool) {
        for server in connections.links(onLoop: index) where hasEnded(server.client) {
            server.leave(reason: "the login has ended")
        }
    }

    /// Stops accepting, tells callers to go elsewhere, waits for open calls, and closes the connections that are left
    /// after `milliseconds`. Returns when no connection is open.
    public func drain(withinMilliseconds milliseconds: Int64, reason: String = "the node is stopping") async {
        guard let channel else { return }
        await withCheckedContinuation { done in
            channel.close(promise: nil)
            channel.closeFuture.whenComplete { _ in done.resume() }
        }
        ledger.beginClosing()
        connections.forEach { $0.leave(reason: reason) }
        await waitUntilEmpty(withinMilliseconds: milliseconds)
        connections.forEach { $0.link?.cut() }
        await waitUntilEmpty(withinMilliseconds: .max)
    }

    private func waitUntilEmpty(withinMilliseconds milliseconds: Int64) async {
        let loop = loops[0]
        let deadline = loop.now.advanced(byMilliseconds: milliseconds)
        while ledger.openCount > 0, loop.now < deadline {
            await withCheckedContinuation { done in
                loop.execute { loop.schedule(afterMilliseconds: 2) { done.resume() } }
            }
        }
    }
}

extension ConnectionLimits {
    /// The limits of an RPC port, where one connection may hold tens of MiB of requests.
    ///
    /// The limit per address fits a cluster of 13 nodes on one machine, with up to three connections from each shard,
    /// plus 200 for tools and clients.
    /// - Parameter shardCount: This node's shard count; other nodes are assumed to have the same.
    public static func rpc(shardCount: Int) -> ConnectionLimits {
        var limits = ConnectionLimits()
        limits.connectionCountPerAddressMax = 200 + 40 * shardCount
        return limits
    }
}

extension ServerBootstrap {
    fileprivate func rpcChildOptions() -> ServerBootstrap {
        childChannelOption(.tcpOption(.tcp_nodelay), value: 1)
            .childChannelOption(.maxMessagesPerRead, value: 1)
            .childChannelOption(.recvAllocator, value: .rpc)
    }
}

extension RecvByteBufferAllocator where Self == AdaptiveRecvByteBufferAllocator {
    /// Grows to 256 KiB while a peer streams data, and shrinks while it sends small messages.
    static var rpc: AdaptiveRecvByteBufferAllocator {
        AdaptiveRecvByteBufferAllocator(minimum: 2 << 10, initial: 8 << 10, maximum: 256 << 10)
    }

    /// For a socket whose large frames are read past the channel. What the channel reads of them is copied.
    static var rpcOfFrameStarts: AdaptiveRecvByteBufferAllocator {
        AdaptiveRecvByteBufferAllocator(minimum: 2 << 10, initial: 8 << 10, maximum: 32 << 10)
    }
}

/// The connections of a server, by loop.
final class RPCServerConnections: Sendable {
    private let loops: [ShardLoop]
    let service: RPCService
    let security: RPCServerSecurity
    private let makeConnection: @Sendable (Instant) -> RPCConnection
    private let links: [LoopLinks]

    private final class LoopLinks: @unchecked Sendable {
        // Proof of @unchecked: each belongs to one loop and is touched there only.
        var all: [ObjectIdentifier: RPCServerLink] = [:]
    }

    init(
        loops: [ShardLoop], service: RPCService, security: RPCServerSecurity,
        makeConnection: @escaping @Sendable (Instant) -> RPCConnection
    ) {
        self.loops = loops
        self.service = service
        self.security = security
        self.makeConnection = makeConnection
        links = loops.map { _ in LoopLinks() }
    }

    /// Sets up an accepted channel, on its loop.
    func accept(_ channel: any Channel, _ ledger: ConnectionLedger) throws {
        guard let index = loops.firstIndex(where: { $0.eventLoop === channel.eventLoop }) else {
            preconditionFailure("a channel runs on none of the \(loops.count) loops of its group")
        }
        let host = (NetworkAddress(channel.remoteAddress) ?? .unknown).host
        guard case .admitted = ledger.admit(host) else { throw ChannelError.operationUnsupported }
        channel.closeFuture.whenComplete { _ in ledger.leave(host) }
        if let tls = security.tls {
            try channel.pipeline.syncOperations.addHandler(
                security.isRequired ? TLSHandler(tls, role: .server) : TLSDetector(tls))
        }
        let server = RPCServerLink(of: self, host: host, in: ledger, holding: nil)
        try add(server, to: channel, onLoop: index, makeConnection(loops[index].now))
    }

    private func add(
        _ server: RPCServerLink, to channel: any Channel, onLoop index: Int, _ connection: RPCConnection
    ) throws {
        let link = RPCLink(loop: loops[index], connection: connection, owner: server)
        server.link = link
        let key = ObjectIdentifier(server)
        links[index].all[key] = server
        channel.closeFuture.assumeIsolated().whenComplete { [self] _ in links[index].all[key] = nil }
        try channel.pipeline.syncOperations.addHandler(link)
        link.armTimer()
    }

    /// A connection on its way to another loop.
    private final class Move: @unchecked Sendable {
        // Proof of @unchecked: the old loop only makes it, and the new loop alone uses it.
        var connection: RPCConnection?
        var server: RPCServerLink?

        init(_ connection: RPCConnection) { self.connection = connection }
    }

    /// Continues the connection of `link` on another loop, which begins with `events`.
    ///
    /// - Returns: False if the connection stays.
    func move(
        _ link: RPCLink, from host: String, in ledger: ConnectionLedger, toLoop index: Int,
        holding events: [RPCConnection.Event]
    ) -> Bool {
        guard let (socket, connection) = link.detach(from: host, in: ledger, leaving: makeConnection(link.loop.now))
        else { return false }
        let move = Move(connection)
        socket.send(to: loops[index]) { [self] channel in
            guard let connection = move.connection.take() else { preconditionFailure("a connection arrives twice") }
            try channel.syncOptions?.setOption(.recvAllocator, value: .rpc)
            if let tls = security.tls, let session = socket.session {
                try channel.pipeline.syncOperations.addHandler(TLSHandler(tls, role: .server, continuing: session))
            }
            let server = RPCServerLink(of: self, host: host, in: ledger, holding: events)
            move.server = server
            try add(server, to: channel, onLoop: index, connection)
        } arrived: {
            if let server = move.server.take(), let link = server.link { server.resume(on: link) }
        }
        return true
    }

    func links(onLoop index: Int) -> [RPCServerLink] { Array(links[index].all.values) }

    /// Runs `body` for every connection, each on its loop.
    func forEach(_ body: @escaping @Sendable (RPCServerLink) -> Void) {
        for (loop, links) in zip(loops, links) {
            loop.execute { for server in links.all.values { body(server) } }
        }
    }
}
