// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import NIOCore
internal import Primitives
internal import WireProtocol

/// The server's side of one connection: the caller's identity and the open calls.
final class RPCServerLink: RPCLinkOwner {
    /// The time that a caller has to log in, if authentication is required.
    private static let loginMilliseconds: Int64 = 10_000

    private let connections: RPCServerConnections
    private let ledger: ConnectionLedger
    private var service: RPCService { connections.service }
    private var security: RPCServerSecurity { connections.security }
    weak var link: RPCLink?
    private var calls: [StreamID: RPCCall] = [:]
    /// The caller's identity, as far as it is authenticated.
    private(set) var client: ClientIdentity
    /// The login that is under way.
    var exchange: SaslServer?
    /// Ends the connection of a caller that does not log in, or whose login has expired.
    private var loginTimer: ShardTimer?
    /// Only the first call can move the connection, because calls and logins belong to their loop.
    private var mayMove: Bool
    /// Present while the connection is moving. The caller's credit bounds it.
    private var heldEvents: [RPCConnection.Event]?

    /// - Parameter heldEvents: For a connection that has moved, what `resume` begins with.
    init(
        of connections: RPCServerConnections, host: String, in ledger: ConnectionLedger,
        holding heldEvents: [RPCConnection.Event]?
    ) {
        (self.connections, self.ledger, self.heldEvents) = (connections, ledger, heldEvents)
        mayMove = heldEvents == nil
        client = ClientIdentity(host: host, listener: "RPC")
    }

    func link(_ link: RPCLink, didReport event: RPCConnection.Event) {
        if case .requestReceived(_, let method, let request, _) = event, Swift.exchange(&mayMove, with: false),
            let index = service.preferredLoops[method]?(request), index != link.loop.index
        {
            heldEvents = []
            // The read that has brought the request must end first.
            link.loop.execute { [confined = NIOLoopBound(self, eventLoop: link.loop.eventLoop)] in
                confined.value.move(link, toLoop: index)
            }
        }
        if heldEvents == nil { handle(event, on: link) } else { heldEvents?.append(event) }
    }

    private func move(_ link: RPCLink, toLoop index: Int) {
        guard let peer = link.connection.peer, let heldEvents else { preconditionFailure("a move without a call") }
        // The other loop identifies the caller again, so that no change of the rules is missed on the way.
        let events = [.handshakeCompleted(peer: peer)] + heldEvents
        if !connections.move(link, from: client.host, in: ledger, toLoop: index, holding: events) { resume(on: link) }
    }

    /// Handles the held events, and those that this causes, in their order.
    func resume(on link: RPCLink) {
        while let events = heldEvents, !events.isEmpty {
            heldEvents = []
            for event in events { handle(event, on: link) }
        }
        heldEvents = nil
    }

    private func handle(_ event: RPCConnection.Event, on link: RPCLink) {
        switch event {
        case .handshakeCompleted(let peer): identify(peer, on: link)
        case .requestReceived(let id, let method, let request, let deadline):
            begin(id, method, request, deadline: deadline, on: link)
        case .itemReceived(let id, _, _), .endReceived(let id), .writable(let id): calls[id]?.report(event)
        case .streamFailed(let id, _): calls.removeValue(forKey: id)?.report(event)
        case .closed: loginTimer?.cancel()
        case .peerIsLeaving: break
        case .responseReceived: preconditionFailure("a response at the server")
        }
    }

    /// Refuses new calls, and asks the handlers of open-ended calls to finish.
    func leave(reason: String) {
        link?.command { $0.leave(reason: reason) }
        for call in calls.values { call.serverIsStopping() }
    }

    func forget(_ call: RPCCall) { calls[call.streamID] = nil }

    // MARK: Authentication

    private func identify(_ peer: Hello, on link: RPCLink) {
        // The services of a node call it at its advertised address, and so come from that address.
        if client.host == link.localAddress?.host { client.isLocal = true }
        do throws(RPCError) {
            client = try security.identity(of: peer, client, showing: link.certificate, onLoop: link.loop.index)
        } catch {
            return link.command { $0.close(error) }
        }
        guard security.isRequired, client.proof == .none else { return }
        link.command { $0.isPeerProved = false }
        loginTimer = link.loop.schedule(afterMilliseconds: Self.loginMilliseconds) { [weak link] in
            link?.command { $0.close(RPCError(.handshakeTimeout, "the caller did not log in within the time allowed")) }
        }
    }

    func loggedIn(as client: ClientIdentity, forMilliseconds milliseconds: Int64?) {
        self.client = client
        link?.command { $0.isPeerProved = true }
        loginTimer?.cancel()
        loginTimer = milliseconds.flatMap { milliseconds in
            link?.loop.schedule(afterMilliseconds: milliseconds) { [weak self] in
                self?.leave(reason: "the login has expired")
            }
        }
    }

    // MARK: Calls

    private func begin(
        _ id: StreamID, _ method: MethodID, _ request: Payload, deadline: Instant, on link: RPCLink
    ) {
        guard let (handler, descriptor) = service.handlers[method] else {
            let error = RPCError(
                .notSupported, "this node does not serve method \(method)", remedy: "Ask another node.")
            return link.command { $0.fail(error, on: id) }
        }
        if let refusal = security.refusal(of: descriptor, to: client) {
            return link.command { $0.fail(refusal, on: id) }
        }
        guard let peer = link.connection.peer else { preconditionFailure("call \(id) before the handshake") }
        let call = RPCCall(
            id, method, request, deadline: deadline, link: link, peer: peer, client: client, server: self)
        calls[id] = call
        handler(call)
    }
}
