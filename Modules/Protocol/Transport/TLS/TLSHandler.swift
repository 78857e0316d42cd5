// SPDX-License-Identifier: Apache-2.0

internal import NIOCore
internal import Primitives

/// Which end of TLS this is.
enum TLSRole: Hashable, Sendable {
    case server
    /// - Parameter serverName: The server's host name or numeric address, which its certificate must contain.
    case client(serverName: String)
}

/// Encrypts the traffic between a socket and the later handlers.
///
/// Later handlers see `channelActive` when the handshake is complete, and `certificate` is known from then on. If the
/// handshake fails, they see `errorCaught` with a `TLSFault` and then `channelInactive`, but no `channelActive`. When a
/// client's certificate expires, the server's handlers get a `ChannelShouldQuiesceEvent`.
final class TLSHandler: ChannelDuplexHandler {
    typealias InboundIn = ByteBuffer
    typealias InboundOut = ByteBuffer
    typealias OutboundIn = IOData
    typealias OutboundOut = ByteBuffer

    /// Time for the whole handshake.
    static let handshakeMilliseconds: Int64 = 10_000

    /// Time for the answers that a client is still owed when its certificate expires.
    private static let expiryGraceMilliseconds: Int64 = 10_000
    /// Ten years. A certificate can end later than a timer can hold.
    private static let lifetimeMillisecondsMax: Int64 = 3_650 * 86_400_000

    /// The bytes to encrypt before yielding to the loop's other connections.
    private static let turnByteCount = 1 << 20
    /// The bytes to encrypt for one system call. They still fit into the processor's cache.
    private static let flushByteCount = 256 << 10

    /// The peer's certificate; nil if it presented none.
    private(set) var certificate: PeerCertificate?

    /// The most bytes in one `channelRead`, unless there is a `FrameReceiver`. A handler that calls `receive(into:)`
    /// for the rest of a frame keeps this small.
    var deliveredByteCountMax = Int.max

    private let tls: TLSContext
    private let role: TLSRole
    /// Supplies the buffers; if nil, the channel's allocator does.
    private let receiver: FrameReceiver?
    private var session: TLSSession?
    /// The session that a moved socket has brought, until the channel is active.
    private var movedSession: TLSSession?
    private var isOpen = false
    /// Ends the handshake, and later the connection of a client whose certificate has expired.
    private var deadline: Scheduled<Void>?
    private var lastRead = Result<TLSSession.Step, TLSFault>.success(.done)
    private var output = TLSOutput()
    private var isSending = false
    private var wasWritable = true

    init(_ tls: TLSContext, role: TLSRole, receiver: FrameReceiver? = nil, continuing session: TLSSession? = nil) {
        movedSession = session
        self.tls = tls
        self.role = role
        self.receiver = receiver
    }

    /// Bytes that are not encrypted yet.
    var waitingByteCount: Int { output.byteCount }

    /// Whether the handshake is complete, and no byte waits in this handler in either direction.
    var isAtRest: Bool { isOpen && !isSending && output.byteCount == 0 && session?.hasInput == false }

    /// Gives the session away, so that closing the channel does not end it.
    func takeSession() -> TLSSession? {
        defer { forget() }
        return session
    }

    // MARK: Life

    func handlerAdded(context: ChannelHandlerContext) { if context.channel.isActive { begin(context) } }

    func channelActive(context: ChannelHandlerContext) { begin(context) }

    private func begin(_ context: ChannelHandlerContext) {
        guard session == nil else { return }
        // A moved session finds its handshake complete, and `open` checks its certificate again.
        session = movedSession.take() ?? tls.makeSession(role)
        let bound = NIOLoopBound((self, context), eventLoop: context.eventLoop)
        tls.remember(ObjectIdentifier(self)) { [eventLoop = context.eventLoop] change in
            eventLoop.execute { bound.value.0.heard(change, bound.value.1) }
        }
        deadline = context.eventLoop.assumeIsolated().scheduleTask(in: .milliseconds(Self.handshakeMilliseconds)) {
            self.fail(.peer("the handshake took longer than \(Self.handshakeMilliseconds) ms"), context)
        }
        // A client speaks first.
        receive(context)
    }

    /// The handshake is complete.
    private func open(_ session: TLSSession, _ context: ChannelHandlerContext) throws(TLSFault) {
        deadline?.cancel()
        deadline = nil
        certificate = session.peerCertificate
        // The lists may have changed since the handshake began.
        if tls.hasRevokedPeer(of: session) { throw .revoked }
        if role == .server, let end = session.peerChainEnd { expire(at: end, context) }
        isOpen = true
        context.fireChannelActive()
        send(context)
    }

    /// Has the later handlers finish their requests and close, so that the client connects with a renewed certificate.
    private func expire(at end: Timestamp, _ context: ChannelHandlerContext) {
        let milliseconds = min(end.rawValue - SteadyClock.systemTime.rawValue, Self.lifetimeMillisecondsMax)
        let loop = context.eventLoop.assumeIsolated()
        deadline = loop.scheduleTask(in: .milliseconds(max(0, milliseconds))) {
            self.deadline = loop.scheduleTask(in: .milliseconds(Self.expiryGraceMilliseconds)) {
                self.session?.end()
                self.fail(.expired, context)
            }
            context.fireUserInboundEventTriggered(ChannelShouldQuiesceEvent())
        }
    }

    private func heard(_ change: TLSContext.Change, _ context: ChannelHandlerContext) {
        guard let session else { return }
        switch change {
        case .closing: if !isOpen { context.close(promise: nil) }
        case .renewed:
            guard isOpen, tls.hasRevokedPeer(of: session) else { return }
            session.end()
            fail(.revoked, context)
        }
    }

    private func fail(_ fault: TLSFault, _ context: ChannelHandlerContext) {
        guard let session else { return }
        // Send the alert that OpenSSL has queued, which tells the peer the reason.
        writeOutput(of: session, context)
        if !isOpen, role == .server { receiver?.loop.counters.rejectedByTLSCount += 1 }
        forget()
        tls.report(.refused(host: NetworkAddress(context.remoteAddress)?.host ?? "", fault))
        context.fireErrorCaught(fault)
        context.close(promise: nil)
    }

    func close(context: ChannelHandlerContext, mode: CloseMode, promise: EventLoopPromise<Void>?) {
        if let session, mode == .all {
            session.end()
            writeOutput(of: session, context)
        }
        context.close(mode: mode, promise: promise)
    }

    func channelInactive(context: ChannelHandlerContext) {
        forget()
        context.fireChannelInactive()
    }

    func handlerRemoved(context: ChannelHandlerContext) { forget() }

    private func forget() {
        deadline?.cancel()
        (deadline, session, isOpen) = (nil, nil, false)
        tls.forget(ObjectIdentifier(self))
        exchange(&output, with: TLSOutput()).fail()
    }

    // MARK: From the socket

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        guard let session else { return }
        session.input = unwrapInboundIn(data)
        receive(context)
        receiver?.loop.receiveBuffers.give(session.input)
        session.input = ByteBuffer()
    }

    /// Does nothing, because `deliver` fires `channelReadComplete` after each piece.
    func channelReadComplete(context: ChannelHandlerContext) {}

    private func receive(_ context: ChannelHandlerContext) {
        guard let session else { return }
        do throws(TLSFault) {
            if !isOpen {
                let step = try session.shakeHands()
                writeOutput(of: session, context)
                guard step == .done else { return }
                try open(session, context)
            }
            try deliver(session, context)
            session.freeBuffers()
        } catch {
            fail(error, context)
        }
    }

    /// Passes decrypted bytes to the next handler, one buffer at a time.
    private func deliver(_ session: TLSSession, _ context: ChannelHandlerContext) throws(TLSFault) {
        let allocator = context.channel.allocator
        while self.session != nil, session.hasInput {
            var plain =
                receiver?.buffer(allocator: allocator)
                ?? allocator.buffer(capacity: min(session.readableByteCount, deliveredByteCountMax))
            lastRead = .success(.done)
            let count = unsafe plain.writeWithUnsafeMutableBytes(minimumWritableBytes: 0) { unsafe receive(into: $0) }
            if count > 0 {
                context.fireChannelRead(wrapInboundOut(plain))
                context.fireChannelReadComplete()
            } else {
                receiver?.takeBack(plain)
            }
            switch try lastRead.get() {
            case .done: continue
            case .wantsInput: return
            case .ended: return context.close(promise: nil)
            }
        }
    }

    /// Decrypts what has arrived into `memory`. The next handler may call this during a `channelRead`.
    ///
    /// - Returns: The number of bytes. After a fault it is 0, and the connection fails when that read returns.
    func receive(into memory: UnsafeMutableRawBufferPointer) -> Int {
        guard let session, case .success(.done) = lastRead else { return 0 }
        do throws(TLSFault) {
            let read = try unsafe session.read(into: memory)
            lastRead = .success(read.step)
            return read.byteCount
        } catch {
            lastRead = .failure(error)
            return 0
        }
    }

    // MARK: To the socket

    /// Like a write by the next handler, without a copy into a buffer.
    func append(_ source: TLSOutput.Source) { output.append(source, nil) }

    func write(context: ChannelHandlerContext, data: NIOAny, promise: EventLoopPromise<Void>?) {
        guard case .byteBuffer(let buffer) = unwrapOutboundIn(data) else {
            preconditionFailure("a file is written to TLS, and not appended")
        }
        output.append(.bytes(buffer.sharedBytes), promise)
    }

    func flush(context: ChannelHandlerContext) {
        output.mark()
        send(context)
    }

    func channelWritabilityChanged(context: ChannelHandlerContext) { send(context) }

    /// Encrypts what waits, as far as the socket takes it.
    private func send(_ context: ChannelHandlerContext) {
        guard isOpen, !isSending, let session else { return }
        isSending = true
        var (byteCount, flushedByteCount) = (0, 0)
        do throws(TLSFault) {
            while output.isFlushed, context.channel.isWritable, byteCount < Self.turnByteCount {
                if let receiver, session.output.readableBytes == 0 {
                    session.output = receiver.loop.outputBuffers.take()
                }
                let (sentByteCount, promise) = try output.encryptNext(in: session, on: receiver?.loop)
                byteCount += sentByteCount
                let isLast = !output.isFlushed || byteCount >= Self.turnByteCount
                if promise != nil || isLast || session.output.readableBytes >= TLSOutput.pieceByteCount {
                    queueOutput(of: session, context, promise)
                }
                if isLast || byteCount - flushedByteCount >= Self.flushByteCount || !context.channel.isWritable {
                    flushedByteCount = byteCount
                    context.flush()
                }
            }
            isSending = false
        } catch {
            isSending = false
            return fail(error, context)
        }
        if byteCount > 0 { session.freeBuffers() }
        if byteCount >= Self.turnByteCount { context.eventLoop.assumeIsolated().execute { self.send(context) } }
        tellWritability(context)
    }

    /// Sends what the session has for the socket.
    private func writeOutput(of session: TLSSession, _ context: ChannelHandlerContext) {
        queueOutput(of: session, context, nil)
        context.flush()
    }

    private func queueOutput(
        of session: TLSSession, _ context: ChannelHandlerContext, _ promise: EventLoopPromise<Void>?
    ) {
        guard promise != nil || session.output.readableBytes > 0 else { return }
        let output = session.output
        session.output = ByteBuffer()
        receiver?.loop.outputBuffers.give(output)
        context.write(wrapOutboundOut(output), promise: promise)
    }

    /// False while any output is waiting to be encrypted.
    var isWritable: Bool { output.byteCount == 0 }

    private func tellWritability(_ context: ChannelHandlerContext) {
        let isWritable = isWritable && context.channel.isWritable
        guard isOpen, isWritable != wasWritable else { return }
        wasWritable = isWritable
        context.fireChannelWritabilityChanged()
    }
}
