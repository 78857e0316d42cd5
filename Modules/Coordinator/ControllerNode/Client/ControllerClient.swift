// SPDX-License-Identifier: Apache-2.0

public import ClusterControl
public import Metadata
public import Primitives
public import Transport
public import WireProtocol

/// A broker's network client for the controller quorum.
///
/// Confined to one loop: every method must be called there, and every callback runs there.
/// - SeeAlso: docs/contributing/decisions/0012-controller-quorum.md
public final class ControllerClient: ControllerPort {
    /// How long a command may take, including the wait for an active controller.
    ///
    /// It is shorter than the request timeout of clients, so that they get an error message instead of a timeout.
    public static let commandMillisecondsDefault: Int64 = 10_000

    private let link: any ControllerLink
    let report: (String) -> Void
    private var core: ControllerClientCore
    private var events: [ControllerClientCore.Event] = []
    private var isStepping = false
    private var isStarted = false
    private var replies: [UInt64: (Result<LeaderResponse, SubmitRefusal>) -> Void] = [:]
    private var lastTicket: UInt64 = 0
    private var subscribers: [(MetadataPublication) -> Void] = []
    private var latest: MetadataPublication?
    /// What the followed controller last said of itself.
    private var status: (nextOffset: Offset, knowsLeader: Bool) = (.zero, false)
    private var onFirstImage: (() -> Void)?
    private var onForeignCluster: ((RPCError) -> Void)?

    /// Creates the client without connecting. Call it on `loop`.
    ///
    /// - Parameters:
    ///   - bootstrap: `controller.quorum.bootstrap.servers`, at least one.
    ///   - clusterID: The id that the controllers check. If nil, any cluster is accepted and `clusterID` reports it.
    ///   - entropy: For jitter.
    ///   - report: Receives one sentence about each failure that is retried.
    public convenience init(
        bootstrap: [NetworkAddress], node: NodeID, role: NodeRole = .broker, clusterID: ClusterID?, loop: ShardLoop,
        limits: ControllerClientLimits = ControllerClientLimits(), entropy: Entropy,
        report: @escaping (String) -> Void = { _ in }
    ) {
        let link = RPCControllerLink(node: node, role: role, loop: loop)
        self.init(
            bootstrap: bootstrap.map { Controller.ControllerEndpoint(.none, host: $0.host, port: Int32($0.port)) },
            clusterID: clusterID, link: link, limits: limits, entropy: entropy, report: report)
        link.client = self
    }

    /// Creates the client over any link. The link must report its events to this client.
    package init(
        bootstrap: [Controller.ControllerEndpoint], clusterID: ClusterID?, link: any ControllerLink,
        limits: ControllerClientLimits = ControllerClientLimits(), entropy: Entropy,
        report: @escaping (String) -> Void
    ) {
        self.link = link
        self.report = report
        core = ControllerClientCore(
            bootstrap: bootstrap, cluster: clusterID, limits: limits, entropy: entropy, at: link.now)
    }

    /// Starts looking for a controller and following its metadata.
    ///
    /// - Parameters:
    ///   - onFirstImage: Called once, after the first publication.
    ///   - onForeignCluster: Called at most once, before any publication, with a controller's error if the controllers
    ///     belong to a cluster other than `clusterID`. The client keeps looking, but waiting will not fix this.
    public func start(
        onFirstImage: @escaping () -> Void = {}, onForeignCluster: @escaping (RPCError) -> Void = { _ in }
    ) {
        link.preconditionCurrent()
        precondition(!isStarted, "started twice")
        isStarted = true
        self.onFirstImage = onFirstImage
        self.onForeignCluster = onForeignCluster
        handle(.timePassed)
    }

    /// Starts looking for a controller, for an owner that only submits commands. Nothing is ever published.
    public func startWithoutMetadata() {
        core.skipMetadata()
        start()
    }

    public func subscribe(_ body: @escaping (MetadataPublication) -> Void) {
        link.preconditionCurrent()
        subscribers.append(body)
        guard let latest else { return }
        body(
            MetadataPublication(
                image: latest.image, delta: MetadataDelta(), nextOffset: latest.nextOffset, term: latest.term))
    }

    public func submit<Command: ControllerCommand>(
        _ command: Command, reply: @escaping (Result<Command.Outcome, SubmitRefusal>) -> Void
    ) {
        submit(command, validateOnly: false, withinMilliseconds: Self.commandMillisecondsDefault, reply: reply)
    }

    /// - Parameters:
    ///   - validateOnly: Returns the outcome without writing anything.
    ///   - milliseconds: The timeout. It ends in `.notController` if no controller has accepted the command, and
    ///     otherwise in `.outcomeUnknown`.
    public func submit<Command: ControllerCommand>(
        _ command: Command, validateOnly: Bool, withinMilliseconds milliseconds: Int64,
        reply: @escaping (Result<Command.Outcome, SubmitRefusal>) -> Void
    ) {
        let request = Controller.SubmitRequest.with {
            $0.command = Command.name
            $0.arguments = CommandRegistry.encode(command)
            $0.validateOnly = validateOnly
        }
        let byteCount = request.arguments.count
        guard byteCount <= CommandRegistry.byteCountMax else {
            return reply(.failure(.tooLarge(byteCount: byteCount, limit: Int64(CommandRegistry.byteCountMax))))
        }
        ask(.submit(request), withinMilliseconds: milliseconds) { result in
            reply(
                result.flatMap { response in
                    guard case .submit(let response) = response else {
                        preconditionFailure("\(response) answers a command")
                    }
                    return Result { () throws(SubmitRefusal) in
                        try CommandRegistry.decode(Command.Outcome.self, from: response.outcome)
                    }
                })
        }
    }

    /// Asks the active controller for the state of the quorum.
    public func quorumInfo(
        withinMilliseconds milliseconds: Int64 = 10_000,
        reply: @escaping (Result<Controller.QuorumInfoResponse, SubmitRefusal>) -> Void
    ) {
        ask(.quorumInfo, withinMilliseconds: milliseconds) { result in
            reply(
                result.map { response in
                    guard case .quorumInfo(let info) = response else {
                        preconditionFailure("\(response) answers a question about the quorum")
                    }
                    return info
                })
        }
    }

    /// Changes the quorum: `.addVoter`, `.removeVoter`, `.moveVoter` or `.transferLeadership`. Answered
    /// when the change is committed.
    public func changeQuorum(
        _ request: LeaderRequest, withinMilliseconds milliseconds: Int64 = commandMillisecondsDefault,
        reply: @escaping (Result<Void, SubmitRefusal>) -> Void
    ) {
        ask(request, withinMilliseconds: milliseconds) { result in reply(result.map { _ in () }) }
    }

    /// The cluster of the controllers; known with the first image.
    public var clusterID: ClusterID? { core.cluster }

    /// Whether the followed controller has been heard from within `limits.silenceMilliseconds`.
    public var isConnected: Bool { core.isConnected(at: link.now) }
    /// When a controller was last heard from.
    public var lastContact: Instant? { core.lastContact }
    /// The quorum information that is available without an active controller: the term and the voters.
    public var leaderlessQuorum: Controller.QuorumInfoResponse {
        .with {
            ($0.leader, $0.term) = (.none, core.term)
            $0.voters = core.voters.map { voter in
                .with {
                    ($0.endpoint, $0.logEndOffset) = (voter, Offset(-1))
                    ($0.lastFetchTimestamp, $0.lastCaughtUpTimestamp) = (.none, .none)
                }
            }
        }
    }
    /// The latest metadata image; nil until the first one arrives.
    public var image: MetadataImage? { core.image }
    /// Offset of the first record that is not in the image.
    public var nextOffset: Offset { core.nextOffset }

    /// Whether the image has all that the followed controller had at its last status. The first image may be only the
    /// controller's snapshot.
    public var isCaughtUp: Bool { core.nextOffset >= status.nextOffset }
    /// Whether the followed controller knows an active one. Otherwise its own metadata may be stale.
    public var followsQuorum: Bool { status.knowsLeader }

    /// Fails all pending requests and closes the connections. The client must not be used afterwards.
    public func close() {
        handle(.closed)
        link.close()
    }

    // MARK: Core

    private func ask(
        _ request: LeaderRequest, withinMilliseconds milliseconds: Int64,
        _ reply: @escaping (Result<LeaderResponse, SubmitRefusal>) -> Void
    ) {
        lastTicket += 1
        replies[lastTicket] = reply
        handle(.requested(request, ticket: lastTicket, deadline: link.now.advanced(byMilliseconds: milliseconds)))
    }

    /// Events raised by callbacks are queued, so that effects happen in the order in which they were decided.
    private func handle(_ event: ControllerClientCore.Event) {
        link.preconditionCurrent()
        events.append(event)
        guard !isStepping, isStarted else { return }
        isStepping = true
        var next = 0
        while next < events.count {
            var effects: [ControllerClientCore.Effect] = []
            core.step(events[next], at: link.now, into: &effects)
            next += 1
            for effect in effects { perform(effect) }
        }
        events.removeAll(keepingCapacity: true)
        isStepping = false
        armTimer()
    }

    private func perform(_ effect: ControllerClientCore.Effect) {
        switch effect {
        case .follow(let endpoint, let offset, let stream):
            link.follow(endpoint, from: offset, in: core.cluster, stream: stream)
        case .unfollow: link.unfollow()
        case .call(let request, let endpoint, let call, let deadline):
            link.send(request, to: endpoint, in: core.cluster, call: call, deadline: deadline)
        case .cancel(let call): link.cancel(call: call)
        case .answer(let result, let ticket): replies.removeValue(forKey: ticket)?(result)
        case .publish(let publication): publish(publication)
        case .report(let sentence): report(sentence)
        case .foreignCluster(let error):
            onForeignCluster?(error)
            onForeignCluster = nil
        }
    }

    private func publish(_ publication: MetadataPublication) {
        latest = publication
        for subscriber in subscribers { subscriber(publication) }
        onFirstImage?()
        (onFirstImage, onForeignCluster) = (nil, nil)
    }

    private func armTimer() {
        let deadline = core.nextDeadline
        if deadline != .distantFuture { link.wake(at: deadline) }
    }
}

// MARK: What the link tells

extension ControllerClient {
    package func timePassed() { handle(.timePassed) }

    /// Handles an item of the metadata stream.
    package func received(_ payload: Payload, from endpoint: Controller.ControllerEndpoint, stream: UInt64) {
        do throws(DecodeError) {
            let item: Controller.MetadataItem = try payload.decoded()
            if item.kind == .status { status = (item.nextOffset, item.leader != nil) }
            handle(.itemReceived(item, attachment: payload.attachment, stream: stream))
        } catch {
            report("controller \(endpoint.place) sent an item that cannot be decoded: \(error)")
            link.unfollow()
            handle(.followEnded(stream: stream))
        }
    }

    package func followEnded(stream: UInt64, error: RPCError? = nil) {
        handle(.followEnded(stream: stream, error: error))
    }

    package func answered(_ result: Result<LeaderResponse, RPCError>, call: UInt64) {
        handle(.answered(result, call: call))
    }
}

extension Controller.ControllerEndpoint {
    /// The endpoint as shown in messages.
    var place: String { nodeID == .none ? "\(host):\(port)" : "\(nodeID) at \(host):\(port)" }
}
