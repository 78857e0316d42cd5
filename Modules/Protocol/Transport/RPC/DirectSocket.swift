// SPDX-License-Identifier: Apache-2.0

import Glibc
internal import NIOCore
internal import Primitives

/// How a channel's bytes travel. Only a plaintext channel can be bypassed by using its socket directly.
enum ByteCarrier {
    case plaintext(DirectSocket?)
    case encrypted(TLSHandler)

    /// The channel must be active.
    init(of context: ChannelHandlerContext) {
        if let tls = try? context.pipeline.syncOperations.handler(type: TLSHandler.self) {
            self = .encrypted(tls)
        } else {
            self = .plaintext(DirectSocket(of: context))
        }
    }

    /// During a `channelRead`, reads what else has arrived into `memory`, and returns the number of bytes.
    func receive(into memory: UnsafeMutableRawBufferPointer) -> Int {
        switch self {
        case .plaintext(let socket): unsafe socket?.receive(into: memory) ?? 0
        case .encrypted(let tls): unsafe tls.receive(into: memory)
        }
    }
}

/// A channel's socket, for reads and writes that bypass the channel.
struct DirectSocket {
    /// The kernel's IOV_MAX: with more pieces than this a call is refused.
    private static let pieceCountMax = 1024

    let handle: NIOBSDSocket.Handle

    /// Looks the socket up once, because the lookup searches conformances and costs half as much as a `sendmsg`.
    ///
    /// - Returns: nil for a channel without a socket.
    init?(of context: ChannelHandlerContext) {
        let handle = try? context.channel.pipeline.syncOperations.withUnsafeTransportIfAvailable {
            (handle: NIOBSDSocket.Handle) in handle
        }
        guard let handle = handle ?? nil else { return nil }
        self.handle = handle
    }

    /// Reads what has arrived into `memory`, without blocking. The channel must be active and must have delivered all
    /// that it has read.
    ///
    /// - Returns: The number of bytes read. A closed or failed socket gives 0, and the channel then detects that.
    func receive(into memory: UnsafeMutableRawBufferPointer) -> Int {
        unsafe max(0, recv(handle, memory.baseAddress, memory.count, Int32(MSG_DONTWAIT)))
    }

    /// Like the `send` for several pieces.
    func send(_ bytes: UnsafeRawBufferPointer) -> Int {
        unsafe max(0, Glibc.send(handle, bytes.baseAddress, bytes.count, Int32(MSG_DONTWAIT | MSG_NOSIGNAL)))
    }

    /// Sends as much of `pieces` as the socket takes without blocking, and without copying them first.
    ///
    /// The caller sends the rest through the channel. The channel must be active, or the descriptor may have been
    /// reused, and its queue must be empty, or bytes would be reordered.
    /// - Returns: The number of bytes sent. A failed socket gives 0; the channel's own write then detects the failure.
    func send(_ pieces: [SharedBytes]) -> Int {
        let pieces = pieces.prefix(Self.pieceCountMax)
        return unsafe withUnsafeTemporaryAllocation(of: iovec.self, capacity: pieces.count) { vectors in
            for (index, piece) in pieces.enumerated() {
                // Safe: `pieces` owns what the vectors point at and outlives the call.
                unsafe piece.withUnsafeBytes { bytes in
                    let base = unsafe UnsafeMutableRawPointer(mutating: bytes.baseAddress)
                    unsafe vectors.initializeElement(at: index, to: iovec(iov_base: base, iov_len: bytes.count))
                }
            }
            var message = unsafe msghdr()
            unsafe (message.msg_iov, message.msg_iovlen) = (vectors.baseAddress, pieces.count)
            return withExtendedLifetime(pieces) {
                unsafe max(0, sendmsg(handle, &message, Int32(MSG_DONTWAIT | MSG_NOSIGNAL)))
            }
        }
    }
}
