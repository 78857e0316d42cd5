// SPDX-License-Identifier: Apache-2.0

internal import Consensus
internal import NodeRuntime
internal import Primitives
internal import Transport
internal import WireProtocol

/// Sends Raft messages to one other controller, over a stream that is reopened whenever it ends.
///
/// Raft tolerates lost messages, so those that cannot be sent or queued are dropped. Confined to the controller's loop.
final class PeerLink {
    /// Messages that may wait for stream credit. Raft limits what it has in flight, so any more would be obsolete.
    private static let queueCountMax = 256

    let peer: NodeID
    private(set) var endpoint: Controller.ControllerEndpoint
    private let introduction: Controller.RaftRequest
    private let hello: Hello
    private let loop: ShardLoop
    private let log: EventLog
    /// Called with the peer's address when the peer ends the stream or closes the connection.
    private let wasLost: (Controller.ControllerEndpoint) -> Void
    private var client: RPCClient?
    private var stream: RPCRawStream?
    private var queue: [Payload] = []
    private var isSending = false
    private var openAt = Instant(nanoseconds: 0)
    private var backoff = Backoff(firstMilliseconds: 50, atMost: 1_000)

    init(
        to peer: NodeID, at endpoint: Controller.ControllerEndpoint, introduction: Controller.RaftRequest,
        hello: Hello, loop: ShardLoop, log: EventLog, wasLost: @escaping (Controller.ControllerEndpoint) -> Void
    ) {
        self.wasLost = wasLost
        self.peer = peer
        self.endpoint = endpoint
        var introduction = introduction
        introduction.recipient = peer
        self.introduction = introduction
        self.hello = hello
        self.loop = loop
        self.log = log
    }

    func send(_ message: RaftMessage) {
        guard stream != nil || loop.now >= openAt else { return }
        guard queue.count < Self.queueCountMax else { return }
        queue.append(Payload(Controller.RaftItem(), attachments: [message.encoded()]))
        if stream == nil { open() }
        pump()
    }

    /// Switches to a new address of the same controller.
    func move(to endpoint: Controller.ControllerEndpoint) {
        guard !endpoint.isSamePlace(as: self.endpoint) else { return }
        close()
        self.endpoint = endpoint
        openAt = loop.now
    }

    func close() {
        stream?.cancel()
        (stream, client, queue, isSending) = (nil, nil, [], false)
    }

    private func open() {
        let client = RPCClient(
            address: endpoint.address, hello: hello,
            limits: .betweenControllers, connectMilliseconds: 1_000, loop: loop)
        self.client = client
        var introduction = introduction
        introduction.wallClock = loop.wallClock
        stream = client.openRaw(Controller.raft, Payload(introduction)) { [weak self] event in
            if case .ended(let result) = event { self?.ended(result) }
        }
    }

    private func ended(_ result: Result<Payload, RPCError>) {
        close()
        openAt = loop.now.advanced(byMilliseconds: backoff.nextMilliseconds())
        // A node that shuts down ends the stream without an error.
        guard case .failure(let error) = result else { return wasLost(endpoint) }
        log.warning("controller \(endpoint.place): \(error)", limitedBy: "controller-\(peer)")
        if error.code == .connectionLost { wasLost(endpoint) }
    }

    private func pump() {
        while !isSending, !queue.isEmpty, let stream {
            isSending = true
            stream.send(queue.removeFirst()) { [weak self] error in
                guard let self, error == nil else { return }
                isSending = false
                backoff.reset()
                pump()
            }
        }
    }
}
