// SPDX-License-Identifier: Apache-2.0

internal import NIOCore
import Synchronization

#if canImport(Glibc)
    import Glibc
#endif

/// Turns accepted channels into `FrameConnection`s.
final class FrameAcceptor: Sendable {
    let loops: [ShardLoop]
    let ledger: ConnectionLedger
    let tls: TLSContext?
    private let makeHandler: @Sendable (FrameConnection) -> any FrameHandler

    init(
        loops: [ShardLoop], ledger: ConnectionLedger, tls: TLSContext?,
        makeHandler: @escaping @Sendable (FrameConnection) -> any FrameHandler
    ) {
        self.loops = loops
        self.ledger = ledger
        self.tls = tls
        self.makeHandler = makeHandler
    }

    /// Called on the channel's own loop, before it is registered.
    ///
    /// - Parameter moved: Present if the channel continues a connection of another loop.
    func setUp(_ channel: any Channel, continuing moved: MovedConnection? = nil) throws {
        let (loop, limits) = (shardLoop(of: channel.eventLoop), ledger.limits)
        try channel.syncOptions?.setOption(
            .writeBufferWaterMark, value: .init(low: limits.outputLowWatermark, high: limits.outputHighWatermark))
        let connection = FrameConnection(
            id: moved?.id ?? .next(), loop: loop,
            peer: moved?.peer ?? NetworkAddress(channel.remoteAddress) ?? .unknown,
            local: NetworkAddress(channel.localAddress) ?? .unknown, ledger: ledger)
        let receiver = FrameReceiver(loop: loop, bringing: moved?.begunFrame)
        connection.origin = (self, receiver)
        (connection.hasMoved, connection.handover) = (moved != nil, moved?.handover)
        try connection.attach(to: channel, receiver, tls: tls, role: .server, continuing: moved?.socket.session)
        let handler = FrameChannelHandler(connection: connection, receiver: receiver, makeHandler: makeHandler)
        try channel.pipeline.syncOperations.addHandler(handler)
    }

    func shardLoop(of eventLoop: any EventLoop) -> ShardLoop {
        guard let loop = loops.first(where: { $0.eventLoop === eventLoop }) else {
            preconditionFailure("a channel runs on none of the \(loops.count) loops of its group")
        }
        return loop
    }
}

extension ConnectionID {
    private static let last = Atomic<UInt64>(0)

    static func next() -> ConnectionID { ConnectionID(last.add(1, ordering: .relaxed).newValue) }
}

extension FrameConnection {
    /// Has `channel` deliver its bytes in the buffers of `receiver`, through TLS if there is a context.
    func attach(
        to channel: any Channel, _ receiver: FrameReceiver, tls context: TLSContext?, role: TLSRole,
        continuing session: TLSSession? = nil
    ) throws {
        // Encrypted and decrypted bytes need separate buffers, so with TLS the socket gets its own receiver.
        try channel.syncOptions?.setOption(.recvAllocator, value: context == nil ? receiver : FrameReceiver(loop: loop))
        guard let context else { return }
        let handler = TLSHandler(context, role: role, receiver: receiver, continuing: session)
        tls = handler
        try channel.pipeline.syncOperations.addHandler(handler)
    }
}

/// Admits accepted connections, or closes them at once if they exceed a limit.
final class AdmissionHandler: ChannelInboundHandler {
    typealias InboundIn = any Channel
    typealias InboundOut = any Channel

    private let acceptor: FrameAcceptor

    init(acceptor: FrameAcceptor) { self.acceptor = acceptor }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        let channel = unwrapInboundIn(data)
        let ledger = acceptor.ledger
        let host = (NetworkAddress(channel.remoteAddress) ?? .unknown).host
        let loop = acceptor.shardLoop(of: context.eventLoop)
        let now = loop.now
        switch ledger.admit(host, at: now) {
        case .admitted:
            loop.counters.acceptedCount += 1
            channel.closeFuture.whenComplete { _ in ledger.leave(host) }
            let delay = ledger.delayNanoseconds(at: now)
            guard delay > 0 else { return context.fireChannelRead(data) }
            loop.counters.delayedCount += 1
            context.eventLoop.assumeIsolated().scheduleTask(in: .nanoseconds(delay)) {
                guard context.channel.isActive else { return channel.close(promise: nil) }
                context.fireChannelRead(data)
            }
        case .tooMany:
            loop.counters.rejectedByTotalCount += 1
            channel.close(promise: nil)
        case .tooManyOfAddress:
            loop.counters.rejectedByAddressCount += 1
            channel.close(promise: nil)
        case .tooOftenOfAddress:
            loop.counters.rejectedByRateCount += 1
            channel.close(promise: nil)
        }
    }

    /// Accepting failed, for example because descriptors ran out. NIO continues with the next connection.
    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        acceptor.shardLoop(of: context.eventLoop).counters.acceptFailureCount += 1
        context.restAccepting(after: error)
    }
}

/// Pauses accepting after a failure, for listeners that have no `AdmissionHandler`.
final class AcceptFailureHandler: ChannelInboundHandler {
    typealias InboundIn = any Channel

    func errorCaught(context: ChannelHandlerContext, error: any Error) { context.restAccepting(after: error) }
}

extension ChannelHandlerContext {
    /// How long a listener stops accepting after the system ran out of descriptors or memory.
    private static let restMilliseconds: Int64 = 100

    /// Stops accepting for a moment if the system ran out of descriptors or memory.
    ///
    /// The connection is still in the kernel's queue, so without a pause the loop would spin on it.
    func restAccepting(after error: any Error) {
        guard let number = (error as? IOError)?.errnoCode, [EMFILE, ENFILE, ENOBUFS, ENOMEM].contains(number) else {
            return
        }
        setAccepting(false)
        eventLoop.assumeIsolated().scheduleTask(in: .milliseconds(Self.restMilliseconds)) { self.setAccepting(true) }
    }

    func setAccepting(_ isAccepting: Bool) {
        // Fails only for a listener that is closed.
        try? channel.syncOptions?.setOption(.autoRead, value: isAccepting)
    }
}

extension NetworkAddress {
    /// The address of a peer that disconnected before its address could be read.
    static let unknown = NetworkAddress(host: "unknown", port: 0)

    /// Converts a socket address. A dual-stack socket reports an IPv4 peer as `::ffff:10.0.0.5`; that becomes
    /// `10.0.0.5`, the form that limits, quotas and clients use.
    init?(_ address: SocketAddress?) {
        guard let address, let host = address.ipAddress, let port = address.port else { return nil }
        let isMapped = host.hasPrefix("::ffff:") && host.contains(".")
        self.init(host: isMapped ? String(host.dropFirst(7)) : host, port: port)
    }
}
