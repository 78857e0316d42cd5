// SPDX-License-Identifier: Apache-2.0

internal import ClusterControl
internal import Consensus
internal import Metadata
internal import NodeRuntime
internal import Primitives
internal import Settings
internal import StorageEngine
internal import Transport
internal import WireProtocol

#if canImport(Glibc)
    import Glibc
#endif

#if canImport(Dispatch)
    import Dispatch
#endif

/// Runs a quorum member on an event loop, and connects it to a clock, the disk, its peers and its followers.
///
/// Confined to `loop`. Calls that arrive on other loops are forwarded there.
final class ControllerLoop: QuorumPort, @unchecked Sendable {
    // Proof of @unchecked: the constants that other threads read are Sendable. Everything else is used only on `loop`,
    // which the entry points check.
    let loop: ShardLoop
    let log: EventLog
    private let identity: DataFolderIdentity
    private let incarnation: IncarnationID
    private(set) var controller: QuorumController! = nil
    private var own: Controller.ControllerEndpoint
    private var peers: [NodeID: PeerLink] = [:]
    /// Addresses of controllers that are not in this controller's voter set.
    private var learned: [NodeID: Controller.ControllerEndpoint] = [:]
    private(set) var peerFeatures: [NodeID: [FeatureRange]] = [:]
    private let bootstrap: [Controller.ControllerEndpoint]
    private let clockSkewMillisecondsMax: Int64
    /// What this controller supports, and its safeguards.
    private var features = Features.supported
    private var bootstrapNext = 0
    private var firstElection = FirstElection()
    private var senders: [NodeID: RaftSender] = [:]
    private var followers: [ObjectIdentifier: FollowerStream] = [:]
    private var timer: ShardTimer?
    private var timerDeadline = Instant.distantFuture
    private var isTurnScheduled = false
    private var isClosed = false
    private var hasReportedFailure = false
    /// Whether this controller was active when that was last logged.
    var wasActive = false
    /// The metadata offset up to which broker changes have been logged.
    var loggedEnd = Offset.zero
    private let worker = DispatchQueue(label: "myelin.controller.snapshots")

    /// The process that sends Raft messages under a node id.
    private struct RaftSender {
        var directory: TopicID
        var incarnation: TopicID
        var lastHeard: Instant
    }

    init(
        identity: DataFolderIdentity, own: Controller.ControllerEndpoint,
        bootstrap: [Controller.ControllerEndpoint], clockSkewMillisecondsMax: Int64, incarnation: IncarnationID,
        loop: ShardLoop, log: EventLog
    ) {
        self.identity = identity
        self.own = own
        self.bootstrap = bootstrap
        self.clockSkewMillisecondsMax = clockSkewMillisecondsMax
        self.incarnation = incarnation
        self.loop = loop
        self.log = log
    }

    var node: NodeID { identity.node }

    /// How long another controller may take to identify itself. A new voter gets longer, because an
    /// operator is waiting for the result.
    static let lookMilliseconds: Int64 = 1_000
    private static let newcomerMilliseconds: Int64 = 3_000

    private var introduction: Controller.RaftRequest {
        .with {
            ($0.directory, $0.incarnation) = (TopicID(identity.directory), TopicID(incarnation))
            $0.endpoint = own
            $0.features = features.map { range in
                .with {
                    ($0.name, $0.levelMin, $0.levelMax) = (range.name, Int32(range.levelMin), Int32(range.levelMax))
                }
            }
        }
    }

    var hello: Hello {
        .node(identity.node, role: .controller, clusterID: identity.clusterID.text, wants: .controller)
    }

    /// The listener exists before the folder is opened and for a while after it is closed.
    var isServing: Bool { controller != nil && !isClosed }

    var time: ControllerTime { ControllerTime(now: loop.now, wallClock: loop.wallClock) }

    /// Opens the member's folder. Call it on the loop.
    func open(
        _ disk: any Disk, voters: VoterSet, settings: BrokerSettings, limits: RaftLimits, entropy: Entropy
    ) throws {
        loop.preconditionCurrent()
        features = ReportedSafeguards.features(ofController: settings)
        let member = QuorumMember(
            id: identity.node, directory: identity.directory, host: own.host, port: UInt16(own.port),
            cluster: identity.clusterID)
        controller = try QuorumController(
            opening: disk, member: member, voters: voters, settings: settings, limits: limits, entropy: entropy,
            port: self, at: time)
        controller.observe { [unowned self] in
            pumpFollowers()
            logLeadership()
            if let notice = controller.takeRaiseNotice() { log.notice(notice) }
        }
        controller.subscribe { [unowned self] in logBrokers($0) }
        controller.subscribe { [unowned self] in logAgreedSettings($0) }
        let follower = SettingsFollower(settings, of: .none) { [log] current, _ in log.setLevel(current[.logLevel]) }
        controller.subscribe(follower.follow)
        turn()
        lookForLeader()
    }

    /// Calls `body` on the loop.
    func run<Value: Sendable>(_ body: @escaping @Sendable (ControllerLoop) -> Value) async -> Value {
        await withCheckedContinuation { done in loop.execute { [self] in done.resume(returning: body(self)) } }
    }

    // MARK: Rounds

    /// Schedules one turn for all events that arrive before the loop runs it.
    func scheduleTurn() {
        guard !isTurnScheduled else { return }
        isTurnScheduled = true
        loop.execute { [weak self] in
            self?.isTurnScheduled = false
            self?.turn()
        }
    }

    func turn() {
        loop.preconditionCurrent()
        guard isServing else { return }
        controller.turn(at: time)
        if let failure = controller.failure, !hasReportedFailure {
            hasReportedFailure = true
            log.critical("the controller is out of service until it is started again: \(failure)")
        }
        armTimer()
    }

    private func armTimer() {
        let deadline = controller.nextDeadline
        guard deadline != .distantFuture, deadline < timerDeadline || timer?.isPending != true else { return }
        timer?.cancel()
        timerDeadline = deadline
        timer = loop.schedule(at: deadline) { [weak self] in
            self?.timerDeadline = .distantFuture
            self?.turn()
        }
    }

    /// Closes everything except the listener. Call it on the loop.
    func close() {
        guard isServing else { return }
        isClosed = true
        timer?.cancel()
        for link in peers.values { link.close() }
        for follower in followers.values { follower.end() }
        (peers, followers) = ([:], [:])
        do { try controller.close(at: time) } catch { log.error("the metadata log did not close: \(error)") }
    }

    // MARK: Port

    func send(_ message: RaftMessage) {
        guard !isClosed, let link = link(to: message.to.id) else { return }
        link.send(message)
    }

    func offload(_ work: @escaping @Sendable () -> SharedBytes, _ done: @escaping (SharedBytes) -> Void) {
        // Proof: `done` is made, called and dropped on the loop; the queue only carries it.
        nonisolated(unsafe) let done = done
        worker.async { [self] in
            let bytes = work()
            loop.execute { [self] in
                guard !isClosed else { return }
                unsafe done(bytes)
                turn()
            }
        }
    }

    func look(for voter: Voter, _ done: @escaping (SubmitRefusal?) -> Void) {
        let endpoint = Controller.ControllerEndpoint(voter)
        let isMove = controller.voters.contains(voter.key)
        let verdict =
            isMove ? "voter \(voter.id) is not moved to \(endpoint.place)" : "controller \(endpoint.place) gets no vote"
        introduce(to: voter.key, at: endpoint, withinMilliseconds: Self.newcomerMilliseconds) { [self] error in
            // The voter that moves may be this process, which refuses calls from itself.
            let isHere = voter.id == node && error?.code == .alreadyExists
            let reason = isHere ? nil : error.map { "\(verdict): \($0.message)" }
            done(reason.map(SubmitRefusal.illegalVoterChange))
            scheduleTurn()
        }
    }

    func place(of observer: ReplicaKey) -> Voter? {
        guard let sender = senders[observer.id], sender.directory == observer.directory.map({ TopicID($0) }) else {
            return nil
        }
        return learned[observer.id].flatMap { Voter($0, directory: observer.directory) }
    }

    private func link(to peer: NodeID) -> PeerLink? {
        guard let endpoint = controller?.voters[peer].map(Controller.ControllerEndpoint.init) ?? learned[peer] else {
            return nil
        }
        if let link = peers[peer] {
            link.move(to: endpoint)
            return link
        }
        let link = PeerLink(
            to: peer, at: endpoint, introduction: introduction, hello: hello, loop: loop, log: log,
            wasLost: { [weak self] in self?.lostConnection(toController: peer, at: $0) })
        peers[peer] = link
        return link
    }

    /// While no active controller is known, asks the bootstrap addresses in turn, once a second. This controller may be
    /// added at any time, or may have been removed while it was down.
    private func lookForLeader() {
        guard !isClosed else { return }
        loop.schedule(afterMilliseconds: 1_000) { [weak self] in self?.lookForLeader() }
        guard controller.leader == nil, !bootstrap.isEmpty else { return }
        let endpoint = bootstrap[bootstrapNext % bootstrap.count]
        bootstrapNext += 1
        guard !endpoint.isSamePlace(as: own) else { return }
        let client = RPCClient(
            address: endpoint.address,
            hello: hello, connectMilliseconds: Self.lookMilliseconds, loop: loop)
        _ = client.callRaw(Controller.quorumInfo, Controller.QuorumInfoRequest(), Self.lookMilliseconds) {
            [weak self] result in
            switch result {
            case .success(let info): self?.learn(info)
            case .failure(let error):
                self?.log.warning("controller \(endpoint.place): \(error)", limitedBy: "bootstrap")
            }
        }
    }

    private func learn(_ info: Controller.QuorumInfoResponse) {
        let found = info.voters.map(\.endpoint) + [info.refusal?.leader].compactMap { $0 }
        for endpoint in found where endpoint.nodeID != identity.node { learned[endpoint.nodeID] = endpoint }
        controller.contactsFound(found.map(\.nodeID).filter { $0 != identity.node }, at: time)
        turn()
    }

    /// Checks whether another process answers at this controller's address in the voter set. Call it on the loop.
    ///
    /// - Parameter done: Receives the refusal of a process that runs on a copy of this data folder. It receives nil if
    ///   there is no answer, or if an unrelated node or this process itself answers.
    func lookForOriginal(done: @escaping (RPCError?) -> Void) {
        guard let expected = controller.voters[identity.node].map(Controller.ControllerEndpoint.init),
            expected.isReachable
        else { return done(nil) }
        let own = ReplicaKey(id: identity.node, directory: identity.directory)
        introduce(to: own, at: expected, withinMilliseconds: Self.lookMilliseconds) { error in
            done(error?.code == .refused ? error : nil)
        }
    }

    /// Opens a Raft stream to another controller and closes it at once.
    ///
    /// - Parameter done: Receives an error if the node at `endpoint` is not `recipient` or does not accept this
    ///   controller's messages, and otherwise nil.
    private func introduce(
        to recipient: ReplicaKey, at endpoint: Controller.ControllerEndpoint, withinMilliseconds milliseconds: Int64,
        done: @escaping (RPCError?) -> Void
    ) {
        var introduction = introduction
        introduction.recipient = recipient.id
        introduction.recipientDirectory = recipient.directory.map { TopicID($0) } ?? .zero
        introduction.wallClock = loop.wallClock
        let client = RPCClient(
            address: endpoint.address, hello: hello,
            limits: .betweenControllers, connectMilliseconds: milliseconds, loop: loop)
        let call = client.openRaw(
            Controller.raft, Payload(introduction), deadlineMilliseconds: milliseconds
        ) { event in
            guard case .ended(let result) = event else { return }
            // Keeps the client alive until the call has ended.
            withExtendedLifetime(client) {}
            if case .failure(let error) = result { done(error) } else { done(nil) }
        }
        call.finish()
    }

    // MARK: Messages

    /// Why a Raft stream from another controller is refused; nil if it is accepted.
    func refusal(of request: Controller.RaftRequest, from peer: Hello) -> RPCError? {
        guard peer.role == .controller else {
            return RPCError(.unauthorized, "only controllers take part in the quorum, and this is a \(peer.role)")
        }
        guard (1...Int32(UInt16.max)).contains(request.endpoint.port) else {
            return RPCError(.invalidRequest, "\(request.endpoint.port) is not a valid port")
        }
        guard request.recipient == identity.node else {
            return RPCError(
                .wrongRole, "this is controller \(identity.node), not \(request.recipient)",
                remedy: "Check the addresses of the voters.")
        }
        guard request.recipientDirectory == .zero || request.recipientDirectory == TopicID(identity.directory) else {
            return RPCError(
                .wrongRole,
                "this controller \(identity.node) has the data folder \(identity.directory), not "
                    + "\(request.recipientDirectory)", remedy: "Check the addresses of the voters.")
        }
        guard request.incarnation != TopicID(incarnation) else {
            return RPCError(.alreadyExists, "controller \(identity.node) has called itself")
        }
        let remedy = "Stop one of them, and give it an empty folder of its own."
        guard request.directory != TopicID(identity.directory) else {
            return RPCError(
                .refused, "controller \(peer.nodeID) runs on a copy of the data folder of controller \(identity.node)",
                remedy: remedy)
        }
        if let known = senders[peer.nodeID], known.incarnation != request.incarnation,
            loop.now < known.lastHeard.advanced(byMilliseconds: 500)
        {
            return RPCError(
                .refused, "another process runs as controller \(peer.nodeID) already",
                remedy: remedy, isRetryable: true)
        }
        return releaseRefusal(of: request, from: peer.nodeID) ?? clockRefusal(of: request, from: peer.nodeID)
    }

    /// Refuses a controller of a release before the previous one. With its vote, this one could become active and raise
    /// the metadata level, which would end all nodes of that release.
    private func releaseRefusal(of request: Controller.RaftRequest, from peer: NodeID) -> RPCError? {
        guard Features.isTooOld(Self.features(of: request)) else { return nil }
        let previous = MetadataFeature.previousRelease
        let remedy = "Upgrade the cluster to \(previous) first, or stop all nodes and start them with the new release."
        log.error(
            "controller \(peer) runs a release before \(previous), and is refused. \(remedy)",
            limitedBy: "old-controller-\(peer)")
        return RPCError(.refused, "controller \(node) runs beside no release before \(previous)", remedy: remedy)
    }

    /// Refuses a controller whose clock is too far from this one's, because the two would accept different brokers. The
    /// refusal is mutual. The majority agrees on the time, so the wrong one stays out until its clock is set.
    private func clockRefusal(of request: Controller.RaftRequest, from peer: NodeID) -> RPCError? {
        guard request.wallClock != Timestamp(0),
            let skew = ClockSkew(of: request.wallClock, from: loop.wallClock, beyond: clockSkewMillisecondsMax)
        else { return nil }
        return RPCError(
            .refused,
            "the clock of controller \(peer) is \(skew) that of "
                + "controller \(identity.node), \(clockSkewMillisecondsMax / 1000) s are allowed (myelin.clock.skew.max.ms)",
            remedy: "Set the clock of the one that is wrong.", isRetryable: true)
    }

    func admit(_ request: Controller.RaftRequest, from peer: NodeID) {
        senders[peer] = RaftSender(
            directory: request.directory, incarnation: request.incarnation, lastHeard: loop.now)
        learned[peer] = request.endpoint
        peerFeatures[peer] = Self.features(of: request)
    }

    private static func features(of request: Controller.RaftRequest) -> [FeatureRange] {
        request.features.map {
            FeatureRange(
                name: $0.name, levelMin: Int16(clamping: $0.levelMin), levelMax: Int16(clamping: $0.levelMax))
        }
    }

    /// - Returns: An error if the message's stream must be reopened, and otherwise nil.
    func receive(_ bytes: SharedBytes, _ incarnation: TopicID, from peer: NodeID) -> RPCError? {
        guard isServing else { return nil }
        guard senders[peer]?.incarnation == incarnation else {
            return RPCError(
                .refused, "another process has since identified itself as controller \(peer)",
                remedy: "Stop one of them, and give it an empty folder of its own.", isRetryable: true)
        }
        senders[peer]?.lastHeard = loop.now
        do throws(DecodeError) {
            let message = try RaftMessage(decoding: bytes)
            if controller.logEndOffset == .zero, message.from.id == peer {
                for admitted in firstElection.admit(message, among: controller.voters, at: node) {
                    controller.receive(admitted, from: admitted.from.id, at: time)
                }
            } else {
                controller.receive(message, from: peer, at: time)
            }
            scheduleTurn()
        } catch {
            log.warning("controller \(peer) sent a message that cannot be decoded: \(error)", limitedBy: "raft-\(peer)")
        }
        return nil
    }

    // MARK: Requests

    func serve(_ request: LeaderRequest, reply: @escaping (LeaderResponse) -> Void) {
        guard isServing else { return reply(request.refused(SubmitRefusal.unavailable(nil).message(leader: nil))) }
        controller.serve(request, reply: reply)
        scheduleTurn()
    }

    // MARK: Followers

    func follow(_ stream: FollowerStream) {
        guard isServing else { return stream.end() }
        followers[ObjectIdentifier(stream)] = stream
        stream.pump()
    }

    func unfollow(_ stream: FollowerStream) { followers[ObjectIdentifier(stream)] = nil }

    private func pumpFollowers() {
        guard isServing else { return }
        for follower in followers.values { follower.pump() }
    }

    /// Sends periodic status items, so that followers do not mistake an idle controller for a dead one.
    func tellStatusForever() {
        guard !isClosed else { return }
        pumpFollowers()
        loop.schedule(afterMilliseconds: MetadataFeed.statusMilliseconds / 2) { [weak self] in self?.tellStatusForever()
        }
    }
}

/// The metadata stream to one follower. Confined to the controller's loop.
final class FollowerStream: @unchecked Sendable {
    // Proof of @unchecked: handed to the loop of the controller when made, and touched there only.
    private let call: RPCCall
    private unowned let member: ControllerLoop
    private var feed: MetadataFeed
    private var isSending = false
    private var isOver = false

    init(_ call: RPCCall, from offset: Offset, at member: ControllerLoop) {
        self.call = call
        self.member = member
        feed = MetadataFeed(from: offset)
    }

    /// Sends the available items, one at a time.
    func pump() {
        guard !isSending, !isOver, let item = feed.next(from: member.controller, at: member.loop.now) else { return }
        isSending = true
        // The completion may come from the loop of the connection, or before this returns.
        call.send(item) { [self] error in
            member.loop.execute { [self] in
                isSending = false
                isOver = isOver || error != nil
                pump()
            }
        }
    }

    func end() {
        isOver = true
        call.respond(Payload(Controller.FollowMetadataResponse()))
    }

    func abandoned() { isOver = true }
}
