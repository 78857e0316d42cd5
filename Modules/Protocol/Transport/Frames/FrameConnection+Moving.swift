// SPDX-License-Identifier: Apache-2.0

internal import NIOCore

/// What a connection takes to another loop.
struct MovedConnection: Sendable {
    let socket: MovingSocket
    let id: ConnectionID
    let peer: NetworkAddress
    let begunFrame: ByteBuffer?
    let handover: any Sendable
}

extension FrameConnection {
    /// Moves an accepted and trusted connection to another loop of its listener, with its undelivered bytes.
    ///
    /// This object and its handler are closed. On the other loop, the listener makes a new handler for a new object
    /// with the same `id`. Do not call this while a frame is being delivered.
    /// - Parameter handover: Gives what the new handler finds in `handover`. It is called only if the move takes place.
    /// - Returns: False if the connection stays, for example because the peer has not read enough of its output.
    package func move(toLoop index: Int, handover: () -> any Sendable) -> Bool {
        loop.preconditionCurrent()
        flush()
        guard isOpen, let context, let (acceptor, receiver) = origin, receiver.isAtRest, pendingOutputByteCount == 0,
            let socket = MovingSocket(of: context, tls: tls, from: peer.host, in: acceptor.ledger)
        else { return false }
        let moved = MovedConnection(
            socket: socket, id: id, peer: peer, begunFrame: receiver.begunFrame, handover: handover())
        closeReason = .closedHere
        loop.counters.movedCount += 1
        socket.send(to: acceptor.loops[index]) { try acceptor.setUp($0, continuing: moved) }
        return true
    }
}
