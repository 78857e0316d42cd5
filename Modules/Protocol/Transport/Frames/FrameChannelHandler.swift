// SPDX-License-Identifier: Apache-2.0

internal import NIOCore
internal import Primitives

/// Cuts what a socket delivers into frames. The only code between NIO and a `FrameHandler`.
final class FrameChannelHandler: ChannelInboundHandler, ChannelOutboundHandler {
    typealias InboundIn = ByteBuffer
    typealias OutboundIn = IOData
    typealias OutboundOut = IOData

    /// The frames of a read are copied if it filled less than 1/`sharedPartMin` of its buffer, or brought at most
    /// `copiedByteCountMax` bytes.
    ///
    /// Otherwise hundreds of small requests that wait for the disk would each keep a whole buffer alive.
    static let sharedPartMin = 4
    static let copiedByteCountMax = 4096
    static let prefixByteCount = 4

    private let connection: FrameConnection
    private let receiver: FrameReceiver
    private let makeHandler: (FrameConnection) -> any FrameHandler
    private var finishedBuffer: ByteBuffer?
    private var errorNumber: Int32?

    init(
        connection: FrameConnection, receiver: FrameReceiver,
        makeHandler: @escaping (FrameConnection) -> any FrameHandler
    ) {
        self.connection = connection
        self.receiver = receiver
        self.makeHandler = makeHandler
    }

    func channelActive(context: ChannelHandlerContext) {
        connection.open(context, handler: makeHandler(connection))
        guard connection.hasMoved, connection.isOpen else { return }
        connection.noteRead(begunByteCount: receiver.begunFrame?.readableBytes ?? 0, completedSome: true)
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        var buffer = unwrapInboundIn(data)
        receiver.readCompleted(&buffer)
        guard !receiver.hasLostBytes else { return connection.cut(.failed(errno: 0)) }
        guard connection.isOpen else { return }
        connection.activeAt = connection.loop.coarseNow
        let scan = deliverFrames(of: buffer)
        if let size = scan.invalidSize { return connection.refuse(size: size) }
        guard connection.isOpen else { return }
        buffer.moveReaderIndex(forwardBy: scan.consumedByteCount)
        if buffer.readableBytes > Self.prefixByteCount { connection.announce(buffer) }
        connection.noteRead(begunByteCount: buffer.readableBytes, completedSome: scan.consumedByteCount > 0)
        if buffer.readableBytes > 0 {
            receiver.holdPartialFrame(buffer, frameByteCount: scan.nextFrameByteCount)
        } else {
            finishedBuffer = buffer
        }
    }

    func channelReadComplete(context: ChannelHandlerContext) {
        // NIO has let go of the buffer by now.
        if let buffer = finishedBuffer.take() { connection.loop.receiveBuffers.give(buffer) }
        connection.deliveredAll()
    }

    func channelWritabilityChanged(context: ChannelHandlerContext) { connection.writabilityChanged() }

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        if event is ChannelShouldQuiesceEvent { connection.drain() }
    }

    /// NIO asks for the next read after each one. Not forwarding the request pauses reading.
    func read(context: ChannelHandlerContext) {
        if connection.mayRead { context.read() }
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        errorNumber = (error as? IOError)?.errnoCode ?? 0
        context.close(promise: nil)
    }

    func channelInactive(context: ChannelHandlerContext) {
        connection.finish(errorNumber.map { .failed(errno: $0) } ?? .peerClosed)
    }

    /// The result of one pass over the received bytes.
    private struct Scan {
        var consumedByteCount = 0
        /// The size of the next frame, prefix included; just the prefix size while the prefix is incomplete.
        var nextFrameByteCount = prefixByteCount
        var invalidSize: Int32?
    }

    private func deliverFrames(of buffer: ByteBuffer) -> Scan {
        connection.loop.counters.receivedByteCount &+= UInt64(receiver.newByteCount(of: buffer))
        let isSparse =
            buffer.readableBytes <= Self.copiedByteCountMax
            || buffer.readableBytes * Self.sharedPartMin < buffer.storageCapacity
        return unsafe buffer.withUnsafeReadableBytesWithStorageManagement { bytes, storage in
            // The storage owns the bytes and does not change while it is shared, because NIO copies on write.
            let shared = unsafe SharedBytes(
                base: bytes.baseAddress, count: bytes.count, owner: storage.takeUnretainedValue())
            return deliverFrames(of: shared, copying: isSparse)
        }
    }

    /// - Parameter isSparse: Whether to copy complete frames instead of sharing the read buffer.
    private func deliverFrames(of received: SharedBytes, copying isSparse: Bool) -> Scan {
        var (bytes, isSparse) = (received, isSparse)
        var scan = Scan()
        while bytes.count - scan.consumedByteCount >= Self.prefixByteCount {
            let size = bytes.loadBigEndian(at: scan.consumedByteCount, as: Int32.self)
            guard size >= connection.frameByteCountMin, size <= connection.frameByteCountMax else {
                scan.invalidSize = size
                break
            }
            scan.nextFrameByteCount = Self.prefixByteCount + Int(size)
            guard bytes.count - scan.consumedByteCount >= scan.nextFrameByteCount else { break }
            if isSparse { (bytes, isSparse) = (received.copied, false) }
            let frame = bytes.slice(from: scan.consumedByteCount + Self.prefixByteCount, count: Int(size))
            scan.consumedByteCount += scan.nextFrameByteCount
            scan.nextFrameByteCount = Self.prefixByteCount
            guard connection.deliver(frame) else { break }
        }
        return scan
    }
}
