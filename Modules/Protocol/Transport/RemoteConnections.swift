// SPDX-License-Identifier: Apache-2.0

internal import NIOCore
import Synchronization

/// Lets a process that is starting keep the connections of other machines waiting, unread, on all its listeners.
///
/// To a client that is a slow node, whereas many clients would give up after a refusal of their access.
package enum RemoteConnections {
    /// Further connections are closed at once.
    private static let heldCountMax = 1_024
    /// What lets each waiting connection go on; nil while none has to wait.
    private static let held = Mutex<[@Sendable () -> Void]?>(nil)

    package static var areHeld: Bool { held.withLock { $0 != nil } }

    /// The caller has to call `release` within a deadline, or end the process.
    package static func hold() { held.withLock { $0 = $0 ?? [] } }

    package static func release() { for resume in held.withLock({ $0.take() }) ?? [] { resume() } }

    /// Comes before the handlers of a listener that admit a connection.
    final class Handler: ChannelInboundHandler {
        typealias InboundIn = any Channel
        typealias InboundOut = any Channel

        func channelRead(context: ChannelHandlerContext, data: NIOAny) {
            let channel = unwrapInboundIn(data)
            guard areHeld, !Self.isLocal(channel) else { return context.fireChannelRead(data) }
            let (loop, listener) = (context.eventLoop, NIOLoopBound(context, eventLoop: context.eventLoop))
            let resume: @Sendable () -> Void = {
                loop.execute {
                    guard listener.value.channel.isActive else { return channel.close(promise: nil) }
                    listener.value.fireChannelRead(Handler.wrapInboundOut(channel))
                }
            }
            let hasRoom = held.withLock { held -> Bool? in
                guard let count = held?.count else { return nil }
                if count < heldCountMax { held?.append(resume) }
                return count < heldCountMax
            }
            // Another thread may have released the others meanwhile.
            if hasRoom == nil { resume() } else if hasRoom == false { channel.close(promise: nil) }
        }

        /// The services of a node may call it at its advertised address, and so come from that address.
        private static func isLocal(_ channel: any Channel) -> Bool {
            guard let peer = NetworkAddress(channel.remoteAddress) else { return false }
            return peer.isLoopback || peer.host == NetworkAddress(channel.localAddress)?.host
        }
    }
}
