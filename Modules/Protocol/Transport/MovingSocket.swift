// SPDX-License-Identifier: Apache-2.0

import Glibc
internal import NIOCore
internal import NIOPosix
internal import Primitives

/// An accepted socket on its way to another loop, with its TLS session. The peer notices nothing.
///
/// A channel of SwiftNIO cannot change its loop. So the old channel closes, and a new one gets a duplicate of its
/// descriptor. The socket keeps its place in the listener's ledger all the time.
final class MovingSocket: @unchecked Sendable {
    // Proof of @unchecked: the old loop uses it until its channel has closed, and only then does the new loop get it.
    private let host: String
    private let ledger: ConnectionLedger
    private let oldChannel: any Channel
    /// Nil once a channel owns it.
    private var descriptor: Int32?
    /// Nil for plaintext.
    let session: TLSSession?

    /// Takes the session away from `tls`, after which the caller must call `send`.
    ///
    /// - Precondition: The channel is active, and the kernel has taken all its output.
    /// - Returns: Nil, having changed nothing, if TLS has unfinished work or no descriptor is free.
    init?(of context: ChannelHandlerContext, tls: TLSHandler?, from host: String, in ledger: ConnectionLedger) {
        guard tls?.isAtRest != false, let socket = DirectSocket(of: context) else { return nil }
        let duplicate = fcntl(socket.handle, F_DUPFD_CLOEXEC, 0)
        guard duplicate >= 0 else { return nil }
        (self.host, self.ledger) = (host, ledger)
        oldChannel = context.channel
        descriptor = duplicate
        session = tls?.takeSession()
        ledger.keepPlace(of: host)
    }

    /// The listener is closing, or the loop has stopped.
    deinit {
        guard let descriptor else { return }
        close(descriptor)
        ledger.leave(host)
    }

    /// Closes the old channel, and opens the new one on `loop`.
    ///
    /// - Parameters:
    ///   - setUp: Adds the handlers to the new channel.
    ///   - arrived: Called on `loop` when the new channel is active.
    func send(
        to loop: ShardLoop, setUp: @escaping @Sendable (any Channel) throws -> Void,
        arrived: @escaping @Sendable () -> Void = {}
    ) {
        oldChannel.closeFuture.whenComplete { _ in loop.execute { self.open(on: loop, setUp, arrived) } }
        oldChannel.close(promise: nil)
    }

    private func open(
        on loop: ShardLoop, _ setUp: @escaping @Sendable (any Channel) throws -> Void,
        _ arrived: @escaping @Sendable () -> Void
    ) {
        // A closing listener may have visited this loop already, and would wait for the connection forever.
        guard !ledger.isClosing, let descriptor = descriptor.take() else { return }
        ClientBootstrap(group: loop.eventLoop)
            .channelOption(.maxMessagesPerRead, value: 1)
            .channelInitializer { channel in channel.eventLoop.makeCompletedFuture { try setUp(channel) } }
            .withConnectedSocket(descriptor)
            .whenComplete { [ledger, host] result in
                guard case .success(let channel) = result else { return ledger.leave(host) }
                channel.closeFuture.whenComplete { _ in ledger.leave(host) }
                arrived()
            }
    }
}
