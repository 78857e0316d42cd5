// SPDX-License-Identifier: Apache-2.0

internal import NIOCore
internal import NIOPosix
internal import Primitives
internal import Synchronization

#if canImport(Glibc)
    import Glibc
#endif

/// A port could not be listened on.
public enum ListenerFault: Error, Hashable, Sendable, CustomStringConvertible {
    /// Another process, or another listener of this one, has the port.
    case portInUse(NetworkAddress)
    /// Ports below 1024 need a privilege.
    case notPermitted(NetworkAddress)
    /// The host is not an address of this machine.
    case addressUnusable(NetworkAddress)
    case failed(NetworkAddress, errno: Int32)

    public var description: String {
        switch self {
        case .portInUse(let address): "\(address) is in use by another process"
        case .notPermitted(let address): "not permitted to listen on \(address)"
        case .addressUnusable(let address): "\(address) is not an address of this machine"
        case .failed(let address, let errno): "cannot listen on \(address): error \(errno)"
        }
    }

    init(_ error: any Error, at address: NetworkAddress) {
        let number = (error as? IOError)?.errnoCode
        self =
            switch number {
            case EADDRINUSE: .portInUse(address)
            case EACCES, EPERM: .notPermitted(address)
            case EADDRNOTAVAIL, nil: .addressUnusable(address)
            case .some(let number): .failed(address, errno: number)
            }
    }
}

/// Accepts connections that carry length-prefixed frames and spreads them over the loops of a group, in turn.
///
/// One socket, accepted on one loop, connections dealt out round robin: Kafka clients hold few connections for
/// long, and the kernel's hashing (SO_REUSEPORT) leaves loops idle when there are few. A handler can then move its
/// connection to the loop where its work is.
/// - SeeAlso: docs/contributing/decisions/0009-edge.md
public final class FrameListener: Sendable {
    /// The state of the listening socket.
    private enum Door {
        /// The port is bound, but the kernel refuses all connections.
        case reserved(ReservedPort)
        case opening
        case open(any Channel)
        case closed
    }

    /// Where it listens; the real port when 0 was asked for.
    public let address: NetworkAddress
    private let door: Mutex<Door>
    private let group: ShardLoopGroup
    private let acceptor: FrameAcceptor
    private let ledger: ConnectionLedger

    private init(_ port: ReservedPort, group: ShardLoopGroup, acceptor: FrameAcceptor, ledger: ConnectionLedger) {
        address = port.address
        door = Mutex(.reserved(port))
        self.group = group
        self.acceptor = acceptor
        self.ledger = ledger
    }

    /// Listens on `host` (empty: every address of the machine) and `port` (0: any free one).
    ///
    /// - Parameter makeHandler: Makes the handler of a new connection, on the connection's loop.
    public static func bind(
        host: String, port: Int, group: ShardLoopGroup, limits: ConnectionLimits = ConnectionLimits(),
        tls: TLSContext? = nil, makeHandler: @escaping @Sendable (FrameConnection) -> any FrameHandler
    ) async throws(ListenerFault) -> FrameListener {
        let listener = try await reserve(
            host: host, port: port, group: group, limits: limits, tls: tls, makeHandler: makeHandler)
        try await listener.open()
        return listener
    }

    /// Binds `host` (empty: every address of the machine) and `port` (0: any free one), but refuses connections until
    /// `open`.
    ///
    /// - Parameters:
    ///   - other: A listener whose connections are counted and drained together with those of this one.
    ///   - tls: The listener's TLS context; nil for plaintext.
    ///   - makeHandler: Makes the handler of a new connection, on the connection's loop.
    public static func reserve(
        host: String, port: Int, group: ShardLoopGroup, limits: ConnectionLimits = ConnectionLimits(),
        countingWith other: FrameListener? = nil, tls: TLSContext? = nil,
        makeHandler: @escaping @Sendable (FrameConnection) -> any FrameHandler
    ) async throws(ListenerFault) -> FrameListener {
        let ledger = other?.ledger ?? ConnectionLedger(limits: limits)
        let acceptor = FrameAcceptor(loops: group.loops, ledger: ledger, tls: tls, makeHandler: makeHandler)
        let reserved = try ReservedPort(NetworkAddress(host: host, port: port))
        return FrameListener(reserved, group: group, acceptor: acceptor, ledger: ledger)
    }

    /// Starts accepting connections. Does nothing if the listener is already open or has been closed.
    public func open() async throws(ListenerFault) {
        let reserved = door.withLock { door -> ReservedPort? in
            guard case .reserved(let port) = door else { return nil }
            door = .opening
            return port
        }
        guard let reserved else { return }
        let channel: any Channel
        do {
            channel = try await reserved.open(with: bootstrap)
        } catch {
            door.withLock { $0 = .closed }
            throw ListenerFault(error, at: address)
        }
        ledger.sockets.add(port: address.port)
        let isWanted = door.withLock { door -> Bool in
            guard case .opening = door else { return false }
            door = .open(channel)
            return true
        }
        if !isWanted { channel.close(promise: nil) }
    }

    private var bootstrap: ServerBootstrap {
        ServerBootstrap(group: group.eventLoops)
            .serverChannelInitializer { [acceptor] channel in
                channel.eventLoop.makeCompletedFuture {
                    try channel.pipeline.syncOperations.addHandler(ReserveHandler(keeping: .whole))
                    try channel.pipeline.syncOperations.addHandler(RemoteConnections.Handler())
                    try channel.pipeline.syncOperations.addHandler(AdmissionHandler(acceptor: acceptor))
                }
            }
            .childChannelOption(.tcpOption(.tcp_nodelay), value: 1)
            .childChannelOption(.maxMessagesPerRead, value: 1)
            .childChannelInitializer { [acceptor] channel in
                channel.eventLoop.makeCompletedFuture { try acceptor.setUp(channel) }
            }
    }

    /// The listener's current certificate; nil without TLS. Callable from anywhere.
    public var certificate: PeerCertificate? { acceptor.tls?.certificate }

    /// Connections open now. Callable from anywhere.
    public var connectionCount: Int { ledger.openCount }

    /// The sockets of this listener, and of those that are counted with it.
    package var sockets: ClientSockets { ledger.sockets }

    /// Limits how often addresses may connect, from now on. Callable from anywhere.
    public func limit(_ rates: AddressRates) { ledger.limit(rates) }

    /// Applies the numbers and the rate of connections in `limits` to new connections, also of the listeners that are
    /// counted with this one. Open connections stay. Callable from anywhere.
    public func admit(within limits: ConnectionLimits) { ledger.admit(within: limits) }

    /// Stops accepting connections. Open connections are not affected.
    public func stopAccepting() async {
        let channel = door.withLock { door -> (any Channel)? in
            if case .open(let channel) = door { return channel }
            door = .closed
            return nil
        }
        guard let channel else { return }
        await withCheckedContinuation { done in
            channel.close(promise: nil)
            channel.closeFuture.whenComplete { _ in done.resume() }
        }
        acceptor.tls?.endHandshakes()
    }

    /// Stops accepting, tells the handlers to finish (`FrameHandler.draining`), and aborts the connections that are
    /// left after `milliseconds`. Returns when no connection is open.
    public func drain(withinMilliseconds milliseconds: Int64) async {
        await stopAccepting()
        ledger.beginClosing()
        for loop in group.loops {
            loop.execute { for connection in loop.connections.all { connection.drain(of: self.ledger) } }
        }
        await waitUntilEmpty(withinMilliseconds: milliseconds)
        for loop in group.loops {
            loop.execute { for connection in loop.connections.all { connection.abort(of: self.ledger) } }
        }
        await waitUntilEmpty(withinMilliseconds: .max)
    }

    private func waitUntilEmpty(withinMilliseconds milliseconds: Int64) async {
        let loop = group.loops[0]
        let deadline = loop.now.advanced(byMilliseconds: milliseconds)
        while ledger.openCount > 0, loop.now < deadline {
            await withCheckedContinuation { done in
                loop.execute { loop.schedule(afterMilliseconds: 2) { done.resume() } }
            }
        }
    }
}
