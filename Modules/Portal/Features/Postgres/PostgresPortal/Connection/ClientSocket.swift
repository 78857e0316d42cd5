// SPDX-License-Identifier: Apache-2.0

internal import NIOCore
internal import Primitives
internal import Synchronization

/// The bytes of one connection, for one task that reads and writes. They are plaintext until `startTLS`.
final class ClientSocket: Sendable {
    enum Fault: Error {
        case closed
        case timedOut
    }

    private typealias Waiter = (task: CheckedContinuation<Void, Never>, timer: Scheduled<Void>)

    private struct State {
        var received = ByteBuffer()
        /// What the waiting task needs; 0 while none waits.
        var wantedByteCount = 0
        var waiter: Waiter?
        var isPaused = false
        var isEncrypted = false
        var isClosed = false
    }

    /// The socket reads this far ahead, and so notices during a query that its client has gone.
    private static let readAheadByteCount = 64 << 10
    private static let writeByteCount = 256 << 10

    /// The client's numeric address.
    let host: String
    private let channel: any Channel
    private let state = Mutex(State())

    /// - Parameter pipeline: Has only the handler of TLS, if the listener has a certificate.
    init(_ pipeline: ChannelPipeline.SynchronousOperations, from host: String) throws {
        let front = Front()
        try pipeline.addHandler(front, position: .first)
        (self.host, channel) = (host, try pipeline.context(handler: front).channel)
        front.socket = self
        try pipeline.addHandler(Back(socket: self))
        whenClosed { self.wake { $0.isClosed = true } }
    }

    var isEncrypted: Bool { state.withLock { $0.isEncrypted } }
    var isClosed: Bool { state.withLock { $0.isClosed } }

    func whenClosed(_ act: @escaping @Sendable () -> Void) { channel.closeFuture.whenComplete { _ in act() } }

    func close() { channel.close(promise: nil) }

    /// Bytes that have arrived can still be read after the client has gone.
    func read(_ count: Int, within time: Duration) async throws(Fault) -> SharedBytes {
        if state.withLock({ $0.received.readableBytes < count }) { await wait(for: count, within: time) }
        return try state.withLock { state throws(Fault) in
            guard let bytes = state.received.readBytes(length: count) else {
                throw state.isClosed ? .closed : .timedOut
            }
            if state.received.readableBytes == 0 { state.received = ByteBuffer() }
            return SharedBytes(bytes)
        }
    }

    private func wait(for count: Int, within time: Duration) async {
        await withCheckedContinuation { waiter in
            channel.eventLoop.execute { [self] in
                let timer = channel.eventLoop.scheduleTask(in: TimeAmount(time)) {
                    self.wake { $0.wantedByteCount = 0 }
                }
                let wasPaused = wake { state in
                    (state.waiter, state.wantedByteCount) = ((waiter, timer), count)
                    state.received.discardReadBytes()
                    return exchange(&state.isPaused, with: false)
                }
                if wasPaused { channel.read() }
            }
        }
    }

    /// Changes the state, and resumes the waiting task if that need not wait any longer.
    private func wake<Value: Sendable>(after change: (inout State) -> Value) -> Value {
        let (value, waiter) = state.withLock { state in
            let value = change(&state)
            guard state.isClosed || state.received.readableBytes >= state.wantedByteCount else {
                return (value, Waiter?.none)
            }
            state.wantedByteCount = 0
            return (value, state.waiter.take())
        }
        waiter?.timer.cancel()
        waiter?.task.resume()
        return value
    }

    /// Returns when the kernel has the bytes. It closes the connection if the client takes none for that long.
    func write(_ bytes: SharedBytes, patience: Duration) async throws(Fault) {
        for start in stride(from: 0, to: bytes.count, by: Self.writeByteCount) {
            let part = bytes.slice(from: start, count: min(Self.writeByteCount, bytes.count - start))
            let buffer = unsafe part.withUnsafeBytes { unsafe ByteBuffer(bytes: $0) }
            let written = channel.eventLoop.flatSubmit { [self] in
                let timer = channel.eventLoop.scheduleTask(in: TimeAmount(patience)) { self.close() }
                let written = isEncrypted ? channel.writeAndFlush(buffer) : onFront { $0.writeAndFlush(NIOAny(buffer)) }
                return written.always { _ in timer.cancel() }
            }
            do { try await written.get() } catch { throw .closed }
        }
    }

    /// Sends `answer` in plaintext, and encrypts all that follows.
    ///
    /// - Returns: False, without doing so, if the client has sent further bytes. Anybody could have inserted those.
    func startTLS(after answer: UInt8) async throws -> Bool {
        try await channel.eventLoop.flatSubmit { [self] in
            guard state.withLock({ $0.received.readableBytes == 0 }) else {
                return channel.eventLoop.makeSucceededFuture(false)
            }
            state.withLock { $0.isEncrypted = true }
            return onFront { context in
                let written = context.writeAndFlush(NIOAny(ByteBuffer(integer: answer)))
                context.fireChannelActive()
                return written
            }.map { true }
        }.get()
    }

    private func onFront(_ act: (ChannelHandlerContext) -> EventLoopFuture<Void>) -> EventLoopFuture<Void> {
        guard let context = try? channel.pipeline.syncOperations.context(handlerType: Front.self) else {
            return channel.eventLoop.makeFailedFuture(Fault.closed)
        }
        return act(context)
    }

    private func receive(_ bytes: ByteBuffer) { wake { _ = $0.received.writeImmutableBuffer(bytes) } }

    /// Comes before the handler of TLS, which begins its handshake only when it is told that the channel is active.
    private final class Front: ChannelDuplexHandler {
        typealias InboundIn = ByteBuffer
        typealias OutboundIn = ByteBuffer

        var socket: ClientSocket?

        func channelActive(context: ChannelHandlerContext) {}

        func channelRead(context: ChannelHandlerContext, data: NIOAny) {
            guard let socket, !socket.isEncrypted else { return context.fireChannelRead(data) }
            socket.receive(unwrapInboundIn(data))
        }

        func read(context: ChannelHandlerContext) {
            let isPaused = socket?.state.withLock { state in
                state.isPaused = state.received.readableBytes >= max(state.wantedByteCount, readAheadByteCount)
                return state.isPaused
            }
            if isPaused == false { context.read() }
        }
    }

    /// Gets what the handler of TLS has decrypted.
    private final class Back: ChannelInboundHandler {
        typealias InboundIn = ByteBuffer

        private let socket: ClientSocket

        init(socket: ClientSocket) { self.socket = socket }

        func channelRead(context: ChannelHandlerContext, data: NIOAny) { socket.receive(unwrapInboundIn(data)) }

        func errorCaught(context: ChannelHandlerContext, error: any Error) { context.close(promise: nil) }
    }
}
