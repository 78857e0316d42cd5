// SPDX-License-Identifier: Apache-2.0

internal import NIOCore
internal import Primitives
internal import WireProtocol

/// What an `RPCLink` reports, on its loop.
protocol RPCLinkOwner: AnyObject {
    func link(_ link: RPCLink, didReport event: RPCConnection.Event)
}

/// Drives one `RPCConnection` with a socket and a clock.
///
/// Everything runs on the loop. Events are dispatched one by one. What handlers do in response takes effect at once,
/// but reaches the socket in a single write at the end.
final class RPCLink: ChannelInboundHandler, @unchecked Sendable {
    // Proof of @unchecked: every stored property that changes is touched on `loop` only, which each entry checks.
    typealias InboundIn = ByteBuffer
    typealias OutboundOut = ByteBuffer

    let loop: ShardLoop
    private(set) var connection: RPCConnection
    /// The owner and the channel both retain the link. The link releases the owner when it closes.
    private var owner: (any RPCLinkOwner)?
    /// One context per connection attempt: if a name has several addresses, NIO tries the next before the previous one
    /// has failed.
    private var attempts: [ChannelHandlerContext] = []
    /// The context of the attempt that succeeded.
    private var context: ChannelHandlerContext?
    /// The carrier of the connected channel, valid while the channel is active.
    private var carrier: ByteCarrier?
    private var isDispatching = false
    private var isFlushScheduled = false
    /// Bytes that wait in the channel until the socket takes them.
    private var queuedByteCount = 0
    private var timer: ShardTimer?
    private var timerDeadline = Instant.distantFuture

    init(loop: ShardLoop, connection: RPCConnection, owner: any RPCLinkOwner) {
        self.loop = loop
        self.connection = connection
        self.owner = owner
    }

    /// Whether new calls can be opened.
    var isUsable: Bool { connection.isOpen && !connection.isLeaving && !connection.peerIsLeaving }

    /// Address and port of this end, while the socket is open.
    var localAddress: NetworkAddress? { context?.channel.localAddress.flatMap { NetworkAddress($0) } }

    /// Address and port of the other end, while the socket is open.
    var peerAddress: NetworkAddress? { context?.channel.remoteAddress.flatMap { NetworkAddress($0) } }

    /// The peer's certificate, if it presented one.
    var certificate: PeerCertificate? { tls?.certificate }

    var isEncrypted: Bool { tls != nil }

    private var tls: TLSHandler? { if case .encrypted(let tls) = carrier { tls } else { nil } }

    /// Runs `body` on the connection, then hands out events and schedules the write.
    func perform<Result>(_ body: (inout RPCConnection) throws(RPCError) -> Result) throws(RPCError) -> Result {
        loop.preconditionCurrent()
        defer { settle() }
        return try body(&connection)
    }

    /// Closes the socket without waiting for anything.
    func cut() {
        loop.preconditionCurrent()
        for attempt in attempts { attempt.close(promise: nil) }
    }

    /// Says goodbye, closes the socket, and calls `done` when it is closed.
    func close(_ done: @escaping () -> Void) {
        command { $0.leave(reason: "the client is closing") }
        guard let last = context ?? attempts.last else { return done() }
        last.channel.closeFuture.assumeIsolated().whenComplete { _ in done() }
        flush()
        cut()
    }

    /// Gives up the socket and the state of the connection, so that a link on another loop can continue them.
    ///
    /// - Parameter placeholder: Takes the place of that state, of which no second copy may exist.
    /// - Returns: Nil if the link cannot move now, for example because output is waiting.
    func detach(
        from host: String, in ledger: ConnectionLedger, leaving placeholder: RPCConnection
    ) -> (MovingSocket, RPCConnection)? {
        flush()
        guard isUsable, connection.unflushedByteCount == 0, let context, context.channel.isActive,
            let socket = MovingSocket(of: context, tls: tls, from: host, in: ledger)
        else { return nil }
        release()
        loop.counters.movedCount += 1
        return (socket, exchange(&connection, with: placeholder))
    }

    // MARK: Channel

    func handlerAdded(context: ChannelHandlerContext) { attempts.append(context) }

    func handlerRemoved(context: ChannelHandlerContext) { attempts.removeAll { $0 === context } }

    func channelActive(context: ChannelHandlerContext) {
        guard self.context == nil, owner != nil else { return context.close(promise: nil) }
        self.context = context
        carrier = ByteCarrier(of: context)
        if case .plaintext(_?) = carrier {
            // Failing that, only more of a large frame is copied.
            try? context.channel.syncOptions?.setOption(.recvAllocator, value: .rpcOfFrameStarts)
        } else if case .encrypted(let tls) = carrier {
            tls.deliveredByteCountMax = TLSSession.recordByteCount
        }
        settle()
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        let buffer = unwrapInboundIn(data)
        let (now, begunByteCount) = (loop.now, connection.begunByteCount)
        var byteCount = buffer.readableBytes
        connection.receive(buffer.sharedBytes, at: now)
        if let carrier {
            unsafe connection.receiveRest(at: now) { memory in
                let count = unsafe carrier.receive(into: memory)
                byteCount += count
                return count
            }
        }
        loop.roundByteCount += begunByteCount + byteCount - connection.begunByteCount
        dispatchEvents()
    }

    func channelReadComplete(context: ChannelHandlerContext) {
        flush()
        armTimer()
        loop.readEnded()
    }

    func channelInactive(context: ChannelHandlerContext) {
        guard self.context == nil || context === self.context else { return }
        connection.receiveEnd()
        dispatchEvents()
        release()
    }

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        if event is ChannelShouldQuiesceEvent {
            (owner as? RPCServerLink)?.leave(reason: "the certificate has expired")
        }
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        if let fault = error as? TLSFault {
            connection.end(RPCError(.untrusted, "\(fault)", remedy: "Compare the certificates of both ends."))
            dispatchEvents()
        }
        // Any socket error loses the connection, and `channelInactive` reports that to the owner.
        context.close(promise: nil)
    }

    // MARK: Events and bytes

    private func settle() {
        guard !isDispatching else { return }
        dispatchEvents()
        scheduleFlush()
        armTimer()
    }

    private func dispatchEvents() {
        guard !isDispatching else { return }
        isDispatching = true
        defer { isDispatching = false }
        while true {
            let events = connection.takeEvents()
            guard !events.isEmpty else { return }
            for event in events { owner?.link(self, didReport: event) }
        }
    }

    /// Schedules one write for all output produced until the loop runs it.
    private func scheduleFlush() {
        guard !isFlushScheduled, connection.unflushedByteCount > 0 || connection.isClosed else { return }
        isFlushScheduled = true
        loop.eventLoop.execute { [self] in
            isFlushScheduled = false
            flush()
        }
    }

    private func flush() {
        guard let context, context.channel.isActive else {
            if connection.isClosed { cut() }
            return
        }
        let output = connection.takeOutput()
        let byteCount = output.reduce(0) { $0 + $1.count }
        if byteCount > 0 {
            let sentByteCount = queuedByteCount == 0 ? sendDirectly(output) : 0
            if sentByteCount < byteCount { queue(output, from: sentByteCount, byteCount - sentByteCount, context) }
            if sentByteCount > 0 { flushed(sentByteCount) }
        }
        // If this end is leaving, queued bytes are sent before the close. The code that asked to leave must cut off a
        // peer that does not read them.
        if connection.isClosed, queuedByteCount == 0 || !connection.isLeaving { context.close(promise: nil) }
    }

    /// - Returns: How many bytes the socket took.
    private func sendDirectly(_ output: [SharedBytes]) -> Int {
        if case .plaintext(let socket?) = carrier { socket.send(output) } else { 0 }
    }

    /// Has the channel send what the socket has not taken.
    private func queue(
        _ output: [SharedBytes], from start: Int, _ byteCount: Int, _ context: ChannelHandlerContext
    ) {
        queuedByteCount += byteCount
        let written = context.eventLoop.makePromise(of: Void.self)
        written.futureResult.assumeIsolated().whenSuccess { [self] in
            queuedByteCount -= byteCount
            flushed(byteCount)
        }
        if case .encrypted(let tls) = carrier {
            for piece in output { tls.append(.bytes(piece)) }
            return context.writeAndFlush(wrapOutboundOut(ByteBuffer()), promise: written)
        }
        context.writeAndFlush(
            wrapOutboundOut(context.channel.allocator.buffer(output, from: start, byteCount)), promise: written)
    }

    private func flushed(_ byteCount: Int) {
        connection.flushed(byteCount)
        settle()
    }

    // MARK: Time

    /// Keeps one timer, re-armed when it fires: deadlines mostly move later, and an early wakeup is cheap.
    func armTimer() {
        let deadline = connection.nextWakeup
        guard deadline != .distantFuture, deadline < timerDeadline || timer?.isPending != true else { return }
        timer?.cancel()
        timerDeadline = deadline
        timer = loop.schedule(at: deadline) { [weak self] in self?.ring() }
    }

    private func ring() {
        timerDeadline = .distantFuture
        connection.advance(to: loop.now)
        settle()
    }

    /// Lets go of the owner, which holds this link. Nothing is reported any more.
    func release() {
        timer?.cancel()
        timer = nil
        attempts = []
        (context, carrier) = (nil, nil)
        owner = nil
    }
}

extension ByteBuffer {
    /// The readable bytes: shared if they fill at least a quarter of the buffer, otherwise copied.
    var sharedBytes: SharedBytes {
        guard readableBytes * 4 >= storageCapacity else {
            return unsafe withUnsafeReadableBytes { source in
                unsafe SharedBytes(count: source.count) { target in unsafe target.copyMemory(from: source) }
            }
        }
        return unsafe withUnsafeReadableBytesWithStorageManagement { bytes, storage in
            // Proof: the storage object owns the memory and is retained. NIO writes to a storage only while it holds
            // the sole reference, and allocates a new one otherwise.
            unsafe SharedBytes(base: bytes.baseAddress, count: bytes.count, owner: storage.takeUnretainedValue())
        }
    }
}

extension ByteBufferAllocator {
    /// One buffer of the `byteCount` bytes of `pieces` from `start` on.
    fileprivate func buffer(_ pieces: [SharedBytes], from start: Int, _ byteCount: Int) -> ByteBuffer {
        var buffer = buffer(capacity: byteCount)
        var skipped = start
        for piece in pieces {
            let cut = min(skipped, piece.count)
            skipped -= cut
            unsafe piece.slice(from: cut, count: piece.count - cut).withUnsafeBytes { source in
                _ = unsafe buffer.writeBytes(source)
            }
        }
        return buffer
    }
}
