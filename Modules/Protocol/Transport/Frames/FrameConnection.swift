// SPDX-License-Identifier: Apache-2.0

internal import NIOCore
public import Primitives

#if canImport(Glibc)
    import Glibc
#endif

/// Names a connection; never used twice in a process.
public struct ConnectionID: Hashable, Comparable, Sendable, CustomStringConvertible {
    public let rawValue: UInt64
    package init(_ rawValue: UInt64) { self.rawValue = rawValue }
    public static func < (left: ConnectionID, right: ConnectionID) -> Bool { left.rawValue < right.rawValue }
    public var description: String { String(rawValue) }
}

/// A connection that carries length-prefixed frames.
///
/// Bytes and files are sent in the order written. Output is buffered until `flush` or the end of the loop's round, then
/// sent with one system call (and one `sendfile` per file). Call methods on `loop` unless they say otherwise.
public final class FrameConnection: @unchecked Sendable {
    // Proof of @unchecked: the `let`s are immutable; the rest is touched on the loop only, which writes and closes
    // check.
    public let id: ConnectionID
    public let loop: ShardLoop
    public let peer: NetworkAddress
    public let local: NetworkAddress
    /// Largest payload the next size prefix may announce; smaller before authentication.
    public var frameByteCountMax: Int
    /// Smallest payload the next size prefix may announce. `trust` resets it.
    public var frameByteCountMin: Int
    /// See `ConnectionLimits.idleMilliseconds`; shorter before authentication.
    public var idleMilliseconds: Int64

    /// The TLS handler between the connection and its socket; nil for plaintext.
    var tls: TLSHandler?
    /// The peer's certificate, known once the connection is open; nil if the peer presented none.
    public var certificate: PeerCertificate? { tls?.certificate }

    /// What a move needs; nil unless a listener has accepted the connection.
    var origin: (acceptor: FrameAcceptor, receiver: FrameReceiver)?
    /// Whether the connection comes from another loop.
    var hasMoved = false
    /// What the handler on that loop has passed to `move`. It is present during `FrameHandler.opened`.
    package internal(set) var handover: (any Sendable)?

    let limits: ConnectionLimits
    private let ledger: ConnectionLedger
    /// Nil before `opened` and after `closed`.
    var context: ChannelHandlerContext?
    /// Takes the place of `context` on a loop that has a host.
    private var relay: (any FrameRelay)?
    var position = ConnectionTable.noPosition
    var activeAt: Instant
    private(set) var isReadingPaused = false
    /// Whether reading is paused until the loop has memory for this frame. The peer's deadlines keep running.
    private(set) var isWaitingForMemory = false
    /// The bytes of frames that the handler is still working on.
    private(set) var keptByteCount = 0
    /// Whose share of the loop's memory its frames take.
    private(set) var sender: FrameSender
    private var isAnnounced = false
    private var received: FrameProgress
    /// Whether the ledger's `sockets` have this connection.
    private var isListed = false
    var closeReason: CloseReason?
    private var handler: (any FrameHandler)?
    private var output = ByteBuffer()
    private var isWaitingForFlush = false
    private var hasUnflushedQueue = false
    /// Present from the first frame on, unless the connection has TLS.
    private var socket: DirectSocket?
    /// False only while the channel's queue is known to be empty.
    private var mayHaveQueue = false
    /// The total number of bytes ever queued on the socket.
    private var queuedByteCount = 0
    private var progress = OutputProgress()

    init(
        id: ConnectionID, loop: ShardLoop, peer: NetworkAddress, local: NetworkAddress, ledger: ConnectionLedger
    ) {
        let limits = ledger.limits
        self.ledger = ledger
        self.id = id
        self.loop = loop
        self.peer = peer
        self.local = local
        self.limits = limits
        frameByteCountMin = limits.frameByteCountMin
        frameByteCountMax = limits.frameByteCountMax
        idleMilliseconds = limits.idleMilliseconds
        sender = loop.frameMemory.unnamed
        activeAt = loop.now
        received = FrameProgress(openedAt: activeAt)
    }

    /// Limits for a peer that has not authenticated yet.
    private static let untrustedFrameByteCountMax = 64 << 10
    private static let untrustedIdleMilliseconds: Int64 = 10_000

    /// Applies the smaller frame size and shorter idle time for unauthenticated peers, until `trust` is called.
    public func distrust() {
        frameByteCountMax = min(Self.untrustedFrameByteCountMax, limits.frameByteCountMax)
        idleMilliseconds = min(Self.untrustedIdleMilliseconds, limits.idleMilliseconds)
    }

    public func trust() {
        frameByteCountMin = limits.frameByteCountMin
        frameByteCountMax = limits.frameByteCountMax
        idleMilliseconds = limits.idleMilliseconds
    }

    /// Whether the connection still delivers frames and accepts writes.
    public var isOpen: Bool { (context != nil || relay != nil) && closeReason == nil }

    // MARK: Writing

    /// Appends `bytes` unchanged. The caller writes the size prefix, because a file may follow. Does nothing once the
    /// connection is closed.
    public func write(_ bytes: [UInt8]) {
        guard prepareOutput() else { return }
        unsafe bytes.withUnsafeBytes { bytes in _ = unsafe output.writeBytes(bytes) }
        outputGrew()
    }

    /// Appends `bytes`. A connection with TLS keeps their memory until it has encrypted them, and others copy them.
    public func write(_ bytes: SharedBytes) {
        if let tls { return queue(byteCount: bytes.count) { _ in tls.append(.bytes(bytes)) } }
        guard prepareOutput() else { return }
        unsafe bytes.withUnsafeBytes { bytes in _ = unsafe output.writeBytes(bytes) }
        outputGrew()
    }

    /// Appends `count` bytes of a file starting at `position`, which the kernel sends from its page cache.
    ///
    /// The lease is held until they are sent. The file must not be truncated below the range, or the peer waits for
    /// bytes that never come and is disconnected as stalled.
    public func writeFile(_ lease: DescriptorLease, position: Int64, count: Int) {
        precondition(position >= 0 && count >= 0, "\(count) bytes of a file from \(position) on")
        queue(byteCount: count) { context in
            if let tls { return tls.append(.file(lease, position: position, count: count)) }
            let handle = NIOFileHandle(_deprecatedTakingOwnershipOfDescriptor: lease.descriptor)
            let region = FileRegion(fileHandle: handle, readerIndex: Int(position), endIndex: Int(position) + count)
            let sent = context.eventLoop.makePromise(of: Void.self)
            sent.futureResult.assumeIsolatedUnsafeUnchecked().whenComplete { _ in
                // The lease closes the descriptor, so the handle must not.
                _ = try? handle.takeDescriptorOwnership()
                withExtendedLifetime(lease) {}
            }
            context.write(NIOAny(IOData.fileRegion(region)), promise: sent)
        }
    }

    /// Has `write` queue bytes that bypass the output buffer.
    private func queue(byteCount count: Int, by write: (ChannelHandlerContext) -> Void) {
        loop.preconditionCurrent()
        guard isOpen, count > 0, let context else { return }
        queueOutput()
        write(context)
        queuedByteCount += count
        loop.counters.sentByteCount &+= UInt64(count)
        hasUnflushedQueue = true
        outputGrew()
    }

    /// Keeps `object` alive until the kernel has taken all that was written so far, or the connection has closed.
    public func keepUntilSent(_ object: AnyObject) {
        loop.preconditionCurrent()
        guard isOpen, let context else { return }
        let sent = context.eventLoop.makePromise(of: Void.self)
        sent.futureResult.assumeIsolatedUnsafeUnchecked().whenComplete { _ in withExtendedLifetime(object) {} }
        if output.readableBytes > 0 {
            queueOutput(promise: sent)
        } else {
            context.write(NIOAny(IOData.byteBuffer(ByteBuffer())), promise: sent)
        }
        hasUnflushedQueue = true
        outputGrew()
    }

    /// Sends what was written so far now, instead of at the end of the round.
    public func flush() {
        isWaitingForFlush = false
        guard output.readableBytes > 0 || hasUnflushedQueue else { return }
        guard let context else { return flushToRelay() }
        if maybeSendDirectly() { return }
        queueOutput()
        (hasUnflushedQueue, mayHaveQueue) = (false, true)
        context.flush()
        if !isWritable, pendingOutputByteCount > limits.outputByteCountMax { cut(.outputOverflow) }
    }

    /// Gives the buffered output to the socket itself, unless earlier output is in the channel's queue. That costs a
    /// fraction of a write through the pipeline.
    ///
    /// - Returns: Whether the socket has taken all of it.
    private func maybeSendDirectly() -> Bool {
        guard let socket, !hasUnflushedQueue, !mayHaveQueue || queuedRestByteCount == 0 else { return false }
        mayHaveQueue = false
        let count = unsafe output.readWithUnsafeReadableBytes { unsafe socket.send($0) }
        queuedByteCount += count
        loop.counters.sentByteCount &+= UInt64(count)
        guard output.readableBytes == 0 else { return false }
        loop.outputBuffers.give(exchange(&output, with: ByteBuffer()))
        return true
    }

    /// Bytes written that the kernel has not taken yet, files included.
    public var pendingOutputByteCount: Int { output.readableBytes + queuedRestByteCount }

    /// Whether less is pending than the high watermark of the limits.
    public var isWritable: Bool { context?.channel.isWritable ?? false && tls?.isWritable ?? true }

    /// Bytes in the socket's queue that the kernel has not taken, and those that are not encrypted yet.
    private var queuedRestByteCount: Int {
        guard let options = context?.channel.syncOptions else { return 0 }
        do {
            return try options.getOption(.bufferedWritableBytes) + (tls?.waitingByteCount ?? 0)
        } catch {
            // The channel is closed, so its queued bytes are gone.
            return 0
        }
    }

    private func prepareOutput() -> Bool {
        loop.preconditionCurrent()
        guard isOpen else { return false }
        if output.capacity == 0 { output = loop.outputBuffers.take() }
        return true
    }

    private func outputGrew() {
        if output.readableBytes > limits.outputByteCountMax { return cut(.outputOverflow) }
        guard !isWaitingForFlush else { return }
        isWaitingForFlush = true
        loop.flushAtRoundEnd(self)
    }

    /// Moves the buffered output to the socket's queue and returns the buffer to the loop's pool.
    private func queueOutput(promise: EventLoopPromise<Void>? = nil) {
        guard let context, output.readableBytes > 0 else { return }
        queuedByteCount += output.readableBytes
        loop.counters.sentByteCount &+= UInt64(output.readableBytes)
        context.write(NIOAny(IOData.byteBuffer(output)), promise: promise)
        loop.outputBuffers.give(output)
        output = ByteBuffer()
    }

    // MARK: Reading

    /// Stops reading from the socket, which slows the peer down. Frames of the current read are still delivered.
    public func pauseReading() {
        loop.preconditionCurrent()
        isReadingPaused = true
    }

    /// Undoes `pauseReading`.
    public func resumeReading() {
        loop.preconditionCurrent()
        guard isReadingPaused else { return }
        isReadingPaused = false
        activeAt = loop.coarseNow
        received.restart(at: activeAt)
        if !isWaitingForMemory { context?.read() }
    }

    /// Whether the next read may be asked for.
    var mayRead: Bool { !isReadingPaused && !isWaitingForMemory }

    /// Whether the peer is expected to send.
    var isReading: Bool { isOpen && !isReadingPaused }

    /// Bytes of a frame that is not complete.
    var begunByteCount: Int { received.heldByteCount }

    /// Accounts for the partial frame that stays in memory after a read.
    func noteRead(begunByteCount: Int, completedSome: Bool) {
        if !isListed, completedSome { list() }
        countHeld(begunByteCount - received.heldByteCount)
        received.noteRead(begunByteCount: begunByteCount, completedSome: completedSome, at: loop.coarseNow)
        loop.updateOverdraft(of: self, isComplete: completedSome)
        if begunByteCount <= limits.smallFrameByteCount || loop.hasMemory(for: self) {
            stopWaitingForMemory()
        } else {
            waitForMemory()
        }
    }

    private func list() {
        isListed = true
        guard let socket = context.flatMap(DirectSocket.init) else { return }
        if tls == nil { self.socket = socket }
        ledger.sockets.add(socket.handle, of: id, from: peer.host)
    }

    /// Adds `byteCount` to the memory that the loop holds for its connections; a negative count releases memory.
    ///
    /// A handler calls this for frames that it keeps while it works on them, and releases them in arrival order.
    public func hold(_ byteCount: Int) {
        keptByteCount += byteCount
        countHeld(byteCount)
        // No other frame was held when the overdraft began, so the first frame released is the one that overdrew.
        if byteCount < 0 { loop.endOverdraft(of: self) }
    }

    private func countHeld(_ byteCount: Int) {
        loop.counters.heldByteCount += byteCount
        sender.heldByteCount += byteCount
    }

    /// Counts the connection's frames against the share of memory that all connections of this name have in common.
    public func attribute(to name: String) {
        loop.preconditionCurrent()
        guard context != nil, name != sender.name else { return }
        if isWaitingForMemory { loop.frameMemory.leave(self) }
        countHeld(-keptByteCount - begunByteCount)
        loop.frameMemory.part(from: sender)
        sender = loop.frameMemory.join(name)
        countHeld(keptByteCount + begunByteCount)
        if isWaitingForMemory { loop.frameMemory.enter(self) }
    }

    /// Whether the partial frame may exceed the loop's memory budget.
    ///
    /// It may not while earlier frames are unanswered: a response can pause the connection, for example for a quota,
    /// and the frame would then stay half received.
    var mayOverdraw: Bool { isReading && keptByteCount == 0 }

    private func waitForMemory() {
        guard !isWaitingForMemory else { return }
        isWaitingForMemory = true
        loop.frameMemory.enter(self)
    }

    /// Resumes reading because memory is available or no longer needed.
    func stopWaitingForMemory() {
        guard isWaitingForMemory else { return }
        isWaitingForMemory = false
        loop.frameMemory.leave(self)
        if !isReadingPaused { context?.read() }
    }

    // MARK: Closing

    /// Sends what was written, then closes. No more frames come.
    public func close() {
        loop.preconditionCurrent()
        guard isOpen else { return }
        flush()
        guard let context, closeReason == nil else { return cutRelay(.closedHere) }
        closeReason = .closedHere
        let sent = context.eventLoop.makePromise(of: Void.self)
        sent.futureResult.assumeIsolatedUnsafeUnchecked().whenComplete { _ in self.context?.close(promise: nil) }
        context.writeAndFlush(NIOAny(IOData.byteBuffer(ByteBuffer())), promise: sent)
    }

    /// Closes at once; what waits to be sent is lost.
    public func abort() {
        loop.preconditionCurrent()
        cut(.closedHere)
    }

    /// Closes for `reason` after the caller has returned, so that a handler is never re-entered.
    func cut(_ reason: CloseReason) {
        guard context != nil else { return cutRelay(reason) }
        if closeReason == nil { closeReason = reason }
        loop.eventLoop.execute { self.context?.close(promise: nil) }
    }

    /// Closes when the peer has been silent, or has stopped reading, for too long. Called every 250 ms.
    func checkDeadlines(at now: Instant) {
        if closeReason == nil, !isReadingPaused, received.isTooSlow(at: now, limits) { return cut(.tooSlow) }
        let pending = pendingOutputByteCount
        if pending == 0 {
            progress = OutputProgress()
            if closeReason == nil, !isReadingPaused, now.milliseconds(since: activeAt) >= idleMilliseconds {
                cut(.idle)
            }
            return
        }
        activeAt = now
        let takenByteCount = queuedByteCount - queuedRestByteCount
        if progress.isStalled(takenByteCount: takenByteCount, at: now, afterMilliseconds: limits.stallMilliseconds) {
            cut(.outputStalled)
        }
    }
}

/// The connection's life cycle, driven by its channel handler.
extension FrameConnection {
    func open(_ context: ChannelHandlerContext, handler: any FrameHandler) {
        self.context = context
        self.handler = handler
        loop.add(self)
        loop.counters.openCount += 1
        handler.opened(self)
        handover = nil
        loop.roundHasWork()
    }

    /// Gives `frame` to the handler; false when the connection is closing and no more may come.
    func deliver(_ frame: SharedBytes) -> Bool {
        guard closeReason == nil, let handler else { return false }
        loop.counters.frameCount &+= 1
        loop.roundByteCount += frame.count
        handler.received(frame)
        return closeReason == nil
    }

    /// Shows the handler the first large partial frame, unless the connection's sender is known.
    func announce(_ partial: ByteBuffer) {
        guard partial.readableBytes > limits.smallFrameByteCount, !isAnnounced, sender.name == nil else { return }
        isAnnounced = true
        let prefix = FrameChannelHandler.prefixByteCount
        handler?.receiving(partial.sharedBytes.slice(from: prefix, count: partial.readableBytes - prefix))
    }

    func deliveredAll() {
        if closeReason == nil { handler?.receivedAll() }
        loop.readEnded()
    }

    func writabilityChanged() {
        guard closeReason == nil else { return }
        handler?.writabilityChanged(isWritable)
        loop.roundHasWork()
    }

    /// Tells the handler that the listener with `ledger` is closing.
    func drain(of ledger: ConnectionLedger) { if ledger === self.ledger { drain() } }

    /// Tells the handler to answer what it has received, and to close.
    func drain() {
        guard closeReason == nil else { return }
        handler?.draining()
        loop.roundHasWork()
    }

    func abort(of ledger: ConnectionLedger) { if ledger === self.ledger { abort() } }

    /// Cleans up after the channel has closed, and tells the handler.
    func finish(_ reason: CloseReason) {
        guard context != nil else { return }
        let reason = closeReason ?? reason
        closeReason = reason
        context = nil
        output = ByteBuffer()
        loop.connections.remove(self)
        if isListed { ledger.sockets.remove(id) }
        loop.counters.openCount -= 1
        countHeld(-begunByteCount)
        stopWaitingForMemory()
        loop.frameMemory.part(from: sender)
        loop.endOverdraft(of: self)
        loop.counters.count(reason)
        handler?.closed(reason)
        handler = nil
        loop.roundHasWork()
    }
}

/// The life cycle of a connection without a socket.
extension FrameConnection {
    func open(over relay: any FrameRelay, handler: any FrameHandler) {
        (self.relay, self.handler) = (relay, handler)
        relay.observe { [weak self] frame in
            if self?.deliver(frame) == true { self?.deliveredAll() }
        } loss: { [weak self] in
            self?.cutRelay(.peerClosed)
        }
        handler.opened(self)
    }

    private func flushToRelay() {
        relay?.send(Array(output.readableBytesView))
        output.clear()
    }

    private func cutRelay(_ reason: CloseReason) {
        guard let relay = relay.take() else { return }
        closeReason = reason
        relay.close()
        loop.execute { self.handler.take()?.closed(reason) }
    }
}

/// A failed operation on a file descriptor, with its `errno`.
public struct DescriptorFault: Error, Hashable, Sendable {
    public let errno: Int32
    public init(errno: Int32) { self.errno = errno }
}

/// Tracks whether a peer is reading the output queued for it.
struct OutputProgress {
    private var takenByteCount = -1
    private var since = Instant.distantFuture

    /// Whether the peer has read nothing for `milliseconds`.
    mutating func isStalled(takenByteCount: Int, at now: Instant, afterMilliseconds milliseconds: Int64) -> Bool {
        guard takenByteCount == self.takenByteCount else {
            self.takenByteCount = takenByteCount
            since = now
            return false
        }
        return now.milliseconds(since: since) >= milliseconds
    }
}
