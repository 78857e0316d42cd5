// SPDX-License-Identifier: Apache-2.0

internal import NIOCore

/// Chooses the buffer for the next read of one connection.
///
/// With no partial frame, that is a buffer from the loop's pool. A partial frame stays in its buffer if there is room;
/// otherwise it moves to a buffer that grows with the bytes received. So a large frame ends up contiguous, its bytes
/// move at most once on average, and a size prefix alone reserves at most 1 MiB.
final class FrameReceiver: RecvByteBufferAllocator, @unchecked Sendable {
    // Proof of @unchecked: NIO asks for memory on the channel's loop, and the handler runs there too.

    /// The most bytes one read may bring. 256 KiB takes 15 to 20 % less CPU per byte than 64 KiB.
    static let readByteCountMax = 256 << 10
    /// NIO's own pool keeps a connection's first buffer forever, so that buffer is small.
    static let firstReadByteCount = 512
    /// The most room that a frame gets because earlier ones were large: a full request of Kafka's producers.
    private static let earnedByteCountMax = 1 << 20

    let loop: ShardLoop
    /// Whether a size prefix reserves the whole frame's memory, so that no byte moves after the first read. That is
    /// for the answers of a server that this end has chosen.
    private let trustsSizes: Bool
    /// The room that the bytes of earlier frames have justified, so that one like them moves only once.
    private var earnedByteCount = FrameReceiver.readByteCountMax
    private var isFirstRead = true
    private var partial: ByteBuffer?
    /// The size of the partial frame, prefix included; 4 while the prefix itself is incomplete.
    private var frameByteCount = 0
    /// The bytes of the partial frame that were already in the buffer when NIO took it for a read.
    private var lentByteCount = 0
    /// Whether NIO has taken the partial frame's buffer for a read and not returned it yet.
    private var hasLentPartial = false
    /// Whether a read dropped the partial frame's buffer by returning nothing. The stream is unusable after that.
    private(set) var hasLostBytes = false
    /// The partial frame that a moved connection has brought. It cannot be the first buffer, which NIO keeps.
    private var brought: ByteBuffer?

    init(loop: ShardLoop, trustsSizes: Bool = false, bringing partial: ByteBuffer? = nil) {
        (self.loop, self.trustsSizes) = (loop, trustsSizes)
        brought = partial
    }

    /// The bytes that have been read and belong to no complete frame.
    var begunFrame: ByteBuffer? { partial ?? brought }

    /// Whether `begunFrame` has all those bytes.
    var isAtRest: Bool { !hasLentPartial && !hasLostBytes }

    func buffer(allocator: ByteBufferAllocator) -> ByteBuffer {
        if hasLentPartial { hasLostBytes = true }
        if isFirstRead {
            isFirstRead = false
            return allocator.buffer(capacity: Self.firstReadByteCount)
        }
        guard partial != nil else {
            lentByteCount = 0
            return loop.receiveBuffers.take()
        }
        hasLentPartial = true
        let buffer = partialWithRoom()
        lentByteCount = buffer.readableBytes
        return buffer
    }

    /// True lets NIO ask for memory at each read, instead of using the last one again.
    func record(actualReadBytes: Int) -> Bool { true }

    /// How many of a read's bytes are new, and not the beginning of a frame that came before.
    func newByteCount(of buffer: ByteBuffer) -> Int { buffer.readableBytes - lentByteCount }

    /// Records that NIO has returned `buffer`, and makes it begin with a frame. The handler now owns its bytes.
    func readCompleted(_ buffer: inout ByteBuffer) {
        hasLentPartial = false
        guard var whole = brought.take() else { return }
        lentByteCount = whole.readableBytes
        whole.writeImmutableBuffer(buffer)
        buffer = whole
    }

    /// Takes back the result of `buffer(allocator:)` after a read that added nothing to it.
    func takeBack(_ buffer: consuming ByteBuffer) {
        if hasLentPartial { partial = consume buffer } else { loop.receiveBuffers.give(buffer) }
        hasLentPartial = false
    }

    /// Keeps the beginning of a frame of `frameByteCount` bytes until the next read.
    func holdPartialFrame(_ buffer: consuming ByteBuffer, frameByteCount: Int) {
        partial = consume buffer
        self.frameByteCount = frameByteCount
    }

    private func partialWithRoom() -> ByteBuffer {
        guard var buffer = partial.take() else { preconditionFailure("no begun frame") }
        let arrived = buffer.readableBytes
        let missing = frameByteCount - arrived
        precondition(missing > 0, "\(arrived) bytes of a frame of \(frameByteCount) are complete")
        let room = trustsSizes ? missing : min(missing, max(4 * arrived, earnedByteCount))
        earnedByteCount = min(max(earnedByteCount, 4 * arrived), Self.earnedByteCountMax)
        let isReady = buffer.modifyIfUniquelyOwned { buffer in
            if buffer.writableBytes >= room { return true }
            guard buffer.capacity >= arrived + room else { return false }
            buffer.discardReadBytes()
            return true
        }
        if isReady == true { return buffer }
        let isSmall = arrived + room <= Self.readByteCountMax
        var moved = isSmall ? loop.receiveBuffers.take() : ByteBufferAllocator().buffer(capacity: arrived + room)
        moved.writeImmutableBuffer(buffer)
        return moved
    }
}
