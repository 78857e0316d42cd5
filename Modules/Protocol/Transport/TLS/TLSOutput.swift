// SPDX-License-Identifier: Apache-2.0

internal import NIOCore
internal import Primitives

/// What waits to be encrypted, in its order. Nothing is copied or read before the socket has room for it.
struct TLSOutput {
    /// Three records, which fit into a buffer of the loop's pool.
    static let pieceByteCount = 3 * TLSSession.recordByteCount

    enum Source {
        case bytes(SharedBytes)
        /// The range was in the page cache when it was given to send, so reading it seldom waits for the device.
        case file(DescriptorLease, position: Int64, count: Int)

        var count: Int {
            switch self {
            case .bytes(let bytes): bytes.count
            case .file(_, _, let count): count
            }
        }
    }

    private struct Item {
        let source: Source
        let promise: EventLoopPromise<Void>?
    }

    private var items = CircularBuffer<Item>(initialCapacity: 4)
    /// How many of the items are to be sent.
    private var flushedCount = 0
    /// How much of the first item is encrypted.
    private var doneByteCount = 0
    private(set) var byteCount = 0

    /// Whether any flushed output is still waiting.
    var isFlushed: Bool { flushedCount > 0 }

    mutating func append(_ source: Source, _ promise: EventLoopPromise<Void>?) {
        items.append(Item(source: source, promise: promise))
        byteCount += source.count
    }

    /// What was written so far is to be sent.
    mutating func mark() { flushedCount = items.count }

    /// Encrypts some bytes of what comes next. Whole records are encrypted from where they are. Smaller pieces are
    /// gathered first, because a record for each would cost both ends more than the copy.
    ///
    /// - Parameter loop: Lends the buffer for that; if nil, one is allocated.
    /// - Returns: How many bytes, and the promise of a write that ends with them.
    mutating func encryptNext(
        in session: TLSSession, on loop: ShardLoop?
    ) throws(TLSFault) -> (Int, EventLoopPromise<Void>?) {
        if let bytes = nextInPlace {
            try unsafe bytes.withUnsafeBytes { bytes throws(TLSFault) in unsafe try session.write(bytes) }
            return (bytes.count, advance(by: bytes.count))
        }
        // The pool lends its most recently used buffer first, which is likely to be in the processor's cache.
        var piece = loop?.outputBuffers.take() ?? ByteBuffer()
        defer { loop?.outputBuffers.give(piece) }
        var (limit, promise) = (TLSSession.recordByteCount, EventLoopPromise<Void>?.none)
        piece.reserveCapacity(min(limit, byteCount))
        while isFlushed, promise == nil, piece.readableBytes < limit {
            let source = items[items.startIndex].source
            // Each read of a file is a system call.
            if case .file = source { limit = Self.pieceByteCount }
            let count = min(source.count - doneByteCount, limit - piece.readableBytes)
            try piece.append(count, of: source, from: doneByteCount)
            promise = advance(by: count)
        }
        do throws(TLSFault) {
            try unsafe piece.withUnsafeReadableBytes { bytes throws(TLSFault) in unsafe try session.write(bytes) }
        } catch {
            promise?.fail(error)
            throw error
        }
        return (piece.readableBytes, promise)
    }

    /// The next bytes, if they are in memory and need not share a record with others.
    private var nextInPlace: SharedBytes? {
        guard case .bytes(let bytes) = items[items.startIndex].source else { return nil }
        let rest = min(bytes.count - doneByteCount, Self.pieceByteCount)
        let count = flushedCount == 1 ? rest : rest - rest % TLSSession.recordByteCount
        return count > 0 ? bytes.slice(from: doneByteCount, count: count) : nil
    }

    private mutating func advance(by count: Int) -> EventLoopPromise<Void>? {
        (doneByteCount, byteCount) = (doneByteCount + count, byteCount - count)
        guard doneByteCount == items[items.startIndex].source.count else { return nil }
        (doneByteCount, flushedCount) = (0, flushedCount - 1)
        return items.removeFirst().promise
    }

    /// Fails all pending writes, because the connection has closed.
    func fail() { for item in items { item.promise?.fail(ChannelError.ioOnClosedChannel) } }
}

extension ByteBuffer {
    fileprivate mutating func append(_ count: Int, of source: TLSOutput.Source, from start: Int) throws(TLSFault) {
        switch source {
        case .bytes(let bytes):
            unsafe bytes.slice(from: start, count: count).withUnsafeBytes { _ = unsafe writeBytes($0) }
        case .file(let lease, let position, _):
            let appended = unsafe writeWithUnsafeMutableBytes(minimumWritableBytes: count) { room in
                let target = unsafe UnsafeMutableRawBufferPointer(rebasing: room.prefix(count))
                return unsafe target.fill(fromFile: lease.descriptor, at: position + Int64(start))
            }
            guard appended == count else { throw .peer("the file ends before what is to be sent") }
        }
    }
}
