// SPDX-License-Identifier: Apache-2.0

internal import ClusterControl
public import Consensus
public import Metadata
public import Primitives
internal import RecordBatch
public import Settings
public import StorageEngine

/// The metadata after a commit.
public struct MetadataPublication: Sendable {
    public let image: MetadataImage
    /// What changed since the publication before.
    public let delta: MetadataDelta
    /// Offset of the first record that is not in the image.
    public let nextOffset: Offset
    public let term: Term

    package init(image: MetadataImage, delta: MetadataDelta, nextOffset: Offset, term: Term) {
        (self.image, self.delta, self.nextOffset, self.term) = (image, delta, nextOffset, term)
    }
}

/// A controller's counters, for metrics.
public struct MetadataCounters: Sendable, Equatable {
    public var commandCount = 0
    public var refusedCommandCount = 0
    /// Proposals; commands that waited together share one.
    public var proposalCount = 0
    public var recordCount = 0
    public var snapshotCount = 0
    /// Snapshots that could not be written; the log is kept until one can.
    public var snapshotFaultCount = 0
    /// Brokers that were fenced because their session expired.
    public var fencedBrokerCount = 0
}

/// Why a controller is out of service. Only a restart recovers it.
public enum ControllerFailure: Error, Equatable, Sendable {
    case disk(DiskFault)
    /// Committed records cannot be decoded, or contradict this controller's image.
    case metadata(MetadataOpenError)
    /// A broker of a release before the previous one is running, and raising the metadata level would end it.
    case oldBroker(NodeID, level: Int16)
}

extension ControllerFailure: CustomStringConvertible {
    public var description: String {
        switch self {
        case .disk(let fault): "its disk has failed: \(fault)"
        case .metadata(let error): "its metadata cannot be read: \(error)"
        case .oldBroker(let id, let level):
            "broker \(id) runs a release before \(MetadataFeature.previousRelease), and "
                + (MetadataFeature.refusal(ofClusterAt: level) ?? "")
        }
    }
}

/// One member of the metadata quorum. It keeps the log and the metadata image, and decides commands while it is active.
///
/// It is synchronous, confined to one thread, and has no clock, socket or thread of its own. `submit` queues a command,
/// `receive` handles a message, and `turn` does all work that needs no waiting. A command is decided on top of all
/// earlier decisions, committed or not, so several proposals may be in flight. It is answered once its records are
/// committed, replayed and published. A command that writes nothing is answered once a majority has confirmed that this
/// controller still led after the decision.
/// - SeeAlso: docs/contributing/decisions/0012-controller-quorum.md
public final class QuorumController {
    /// More waiting commands than this are refused.
    public static let waitingCommandCountMax = 10_000
    /// The maximum number of proposals and confirmations in flight.
    static let flightCountMax = 64
    /// Bytes of records that are proposed together. A single command may exceed this.
    static let proposalByteCountMax = 2 << 20
    /// The minimum time between two attempts of an unfit controller to transfer the leadership.
    static let leavingMilliseconds: Int64 = 5_000
    /// A deadline that is noticed this late means that this process was stalled, not that the others were silent.
    static let holdUpMilliseconds: Int64 = 200
    private static let graceMilliseconds: Int64 = 100
    private static let gracePauseMilliseconds: Int64 = 1_000
    private static let fencingTimeoutMilliseconds: Int64 = 500

    public let member: QuorumMember
    /// The static settings given at start.
    public let settings: BrokerSettings
    /// Each turn compares these, and reading a setting parses its text.
    let snapshotInterval: (recordCount: Int, byteCount: Int64)
    /// The broker whose dynamic settings apply here: this node if it is standalone, and otherwise none, because a
    /// broker with the same id is a different process.
    var broker: NodeID {
        settings[.quorumBootstrapServers] == nil && settings[.quorumVoters] == nil ? member.id : .none
    }
    /// The image as of the last publication.
    public internal(set) var image: MetadataImage
    /// Offset of the first record that is not in the image.
    public internal(set) var nextOffset: Offset
    public internal(set) var counters = MetadataCounters()
    /// Set when the controller went out of service: it takes no part in Raft, and every command is refused.
    public internal(set) var failure: ControllerFailure?

    /// Unowned, because the owner of the controller also keeps the port alive.
    unowned let port: any QuorumPort
    var core: RaftCore
    var store: QuorumStore
    var entropy: Entropy
    var time: ControllerTime
    /// Gives `time` its wall clock. nil in a standalone node, whose broker keeps the time.
    var clock: ClusterClock?
    let compressor = Compressor()
    private(set) lazy var fitness = FitnessWatch(of: self)

    /// Present while this controller is active.
    var speculation: Speculation?
    let marksHistory: Bool
    /// The mark of this controller's latest leadership.
    var historyMark: MarkHistory?
    /// For the log, after this controller has raised the level of old metadata.
    var raiseNotice: String?
    var waiting: [WaitingCommand] = []
    var flights: [Flight] = []
    var lastTicket = RaftTicket(0)
    /// The result of the proposal in the current step.
    var proposed: Result<(base: Offset, end: Offset), RaftRefusal>?
    /// Changes of the quorum, each until it is committed or refused.
    var quorumChanges: [RaftTicket: QuorumChange] = [:]

    var recent: RecentEntries
    var feedSnapshot: FeedSnapshot?
    var snapshotJob: SnapshotJob?
    var incoming: IncomingSnapshot?
    var outgoing: OutgoingSnapshot?
    var recordCountSinceSnapshot = 0
    var byteCountAtSnapshot: Int64 = 0
    /// The size of the last snapshot that this process has written.
    var snapshotByteCount = 0
    /// Set when a feature level was lowered, so that records of the higher level leave the log, or when the newest
    /// snapshot turned out to be unusable.
    var isSnapshotOverdue = false
    /// The feature levels of the last publication.
    private var featureLevels: [String: Int16] = [:]
    var isFencing = false
    var fencingNotBefore = Instant(nanoseconds: 0)
    /// Is in the far future while a command that expires ACLs is under way.
    var accessExpiryNotBefore = Instant(nanoseconds: 0)
    var leavingNotBefore = Instant(nanoseconds: 0)
    /// After this process was stalled, timeouts are postponed until this time, so that waiting messages are read first.
    private var graceEnd = Instant(nanoseconds: 0)
    /// Present while this controller is active.
    var upkeep: ControllerUpkeep?
    /// When the next maintenance task is due. A changed interval takes effect from then.
    var upkeepDeadline = Instant.distantFuture
    private var subscribers: [(MetadataPublication) -> Void] = []
    private var observers: [() -> Void] = []
    /// Called during a turn when the disk is full. A standalone node releases its reserve.
    package var makeRoom: ((DiskFault) -> Void)?
    /// The active controller and the metadata end offset when observers were last notified.
    private var told: (leader: NodeID?, end: Offset) = (nil, .zero)
    private var isTurning = false
    /// The cached `nextDeadline`, cleared after each step and turn.
    var knownDeadline: Instant? { didSet { if knownDeadline == nil { scheduleChanged?() } } }
    /// Called whenever `hasWork` or `nextDeadline` may have changed. It must not call the controller.
    public var scheduleChanged: (() -> Void)?

    /// A voter change or leadership transfer in progress.
    struct QuorumChange {
        /// End of its entry; nil before it is in the log, and for a transfer.
        var end: Offset?
        let reply: (Result<Void, SubmitRefusal>) -> Void
    }

    /// Opens a member's data folder and loads the newest snapshot. The rest of the log is replayed once it is known to
    /// be committed, which in a quorum of one takes only calls of `turn`.
    ///
    /// - Parameters:
    ///   - disk: Rooted at the data folder. It must not be shared, because the controller takes all its completions.
    ///   - voters: The voter set to use if the folder has none. nil means this member alone; an empty set means that
    ///     this member waits to be added.
    ///   - entropy: For topic ids, placement and election timeouts.
    ///   - marksHistory: If false, the log has only the records of the caller's commands and of a new cluster.
    public init(
        opening disk: any Disk, member: QuorumMember, voters: VoterSet? = nil, settings: BrokerSettings,
        limits: RaftLimits = RaftLimits(), entropy: Entropy, port: any QuorumPort, marksHistory: Bool = true,
        at time: ControllerTime
    ) throws(MetadataOpenError) {
        var entropy = entropy
        let opened = try QuorumStore.open(
            disk, voters: voters ?? VoterSet([member.voter]), at: time.wallClock)
        self.member = member
        self.settings = settings
        snapshotInterval = (settings[.metadataSnapshotRecords], Int64(settings[.metadataSnapshotBytes]))
        self.port = port
        self.marksHistory = marksHistory
        self.time = time
        clock = ClusterClock(at: time, limitMilliseconds: Int64(settings[.clockSkewMillisecondsMax]))
        store = opened.store
        image = opened.snapshot?.metadata.image ?? MetadataImage()
        for feature in image.features() { featureLevels[feature.name] = feature.level }
        nextOffset = opened.recovery.snapshot.position.end
        recent = RecentEntries(from: nextOffset)
        core = RaftCore(
            me: member.voter, recovery: opened.recovery, limits: limits, entropy: entropy.split(), at: time.now)
        self.entropy = entropy
        if let failure = Self.unsupportedFeature(of: image) { throw failure }
    }

    // MARK: What others may know

    public var term: Term { core.term }
    /// Whether this is the active controller, which decides commands.
    public var isActive: Bool { speculation != nil && failure == nil }
    /// The active controller as far as known, which may be this one. nil when this controller is out of service,
    /// because its knowledge goes stale and its followers must find another controller.
    public var leader: Voter? {
        guard failure == nil else { return nil }
        if isActive { return core.voters[member.id] ?? member.voter }
        guard let leader = core.leader, leader.id != member.id else { return nil }
        return core.voters[leader.id]
    }
    public var voters: VoterSet { core.voters }
    public var isVoter: Bool { core.isVoter }
    /// Whether the system clock is further from the cluster's time than `myelin.clock.skew.max.ms` allows.
    public var hasWrongClock: Bool { clock?.isWrong ?? false }
    /// Where the log ends, durable or not.
    public var logEndOffset: Offset { core.lastPosition.end }
    /// Whether `turn` has something to do besides what the disk will report.
    public var hasWork: Bool { !waiting.isEmpty && flights.count < Self.flightCountMax }
    /// The disk fault that put the controller out of service, if any.
    public var diskFault: DiskFault? {
        guard case .disk(let fault)? = failure else { return nil }
        return fault
    }
    public var raftCounts: RaftCounts { core.counts }
    /// Set while disk space or file descriptors are lacking. Writes are retried until they succeed.
    public var fullDisk: DiskFault? { store.full }

    /// When `turn` is due without an event.
    ///
    /// - Complexity: O(1) until the next event.
    public var nextDeadline: Instant {
        if let knownDeadline { return knownDeadline }
        let deadline = earliestDeadline()
        knownDeadline = deadline
        return deadline
    }

    private func earliestDeadline() -> Instant {
        let fitnessDue = fitness.deadline ?? .distantFuture
        guard failure == nil else { return fitnessDue }
        var deadline = min(max(core.nextDeadline, graceEnd), store.retryAt, fitnessDue)
        if let speculation, !isFencing, let expiry = speculation.sessions.nextDeadline(on: image) {
            deadline = min(deadline, max(expiry, fencingNotBefore))
        }
        if speculation != nil, upkeep != nil { deadline = min(deadline, upkeepDeadline) }
        if let accessExpiryDeadline { deadline = min(deadline, accessExpiryDeadline) }
        return deadline
    }

    /// Calls `body` after every commit, in order, before the commands behind it are answered.
    ///
    /// It is also called at once, with the present image and an empty delta.
    public func subscribe(_ body: @escaping (MetadataPublication) -> Void) {
        subscribers.append(body)
        body(MetadataPublication(image: image, delta: MetadataDelta(), nextOffset: nextOffset, term: term))
    }

    /// Calls `body` whenever followers may have something new: a commit, a new leader, or a snapshot that is ready.
    public func observe(_ body: @escaping () -> Void) { observers.append(body) }

    // MARK: Events

    /// Takes a message that came over a connection whose other end is known to be node `peer`.
    public func receive(_ message: RaftMessage, from peer: NodeID, at time: ControllerTime) {
        advance(to: time)
        guard failure == nil, isStorable(message) else { return }
        if case .report(let bytes) = message.body { return fitness.receive(bytes, of: message, from: peer) }
        step(.received(message, from: peer))
    }

    private func isStorable(_ message: RaftMessage) -> Bool {
        guard case .append(let append) = message.body else { return true }
        return append.entries.allSatisfy(LogEntries.isWhole)
    }

    /// Supplies nodes that may know the leader, for a controller that is to be added to a quorum.
    public func contactsFound(_ nodes: [NodeID], at time: ControllerTime) {
        advance(to: time)
        guard failure == nil else { return }
        step(.contactsFound(nodes))
    }

    /// Another controller's process has ended.
    public func peerEnded(_ node: NodeID, at time: ControllerTime) {
        advance(to: time)
        guard failure == nil else { return }
        step(.peerEnded(node))
    }

    /// Does all work that needs no waiting: timeouts, disk completions, decisions, commits and answers.
    ///
    /// Call it at `nextDeadline`, when `hasWork` is true, after `receive`, and when the disk has completions.
    public func turn(at time: ControllerTime) {
        precondition(!isTurning, "turn called from a reply or a subscriber")
        isTurning = true
        defer { (isTurning, knownDeadline) = (false, nil) }
        advance(to: time)
        // A disk that completes synchronously makes more work available at once.
        repeat {
            while failure == nil, work() {}
        } while fitness.maybeRunRound()
        if failure != nil { refuseAll() }
        // A message may have committed something before this turn.
        if told != (leader?.id, nextOffset) { tellObservers() }
    }

    /// Refuses pending commands and makes the log durable. Nothing may be called afterwards.
    public func close(at time: ControllerTime) throws(MetadataFault) {
        advance(to: time)
        refuseAll()
        try store.close(at: time.now, time.wallClock)
    }

    func advance(to time: ControllerTime) {
        self.time = ControllerTime(now: max(self.time.now, time.now), wallClock: time.wallClock)
        clock?.advance(to: self.time)
        self.time.wallClock = clock?.time ?? time.wallClock
        if let due = knownDeadline, self.time.now.milliseconds(since: due) >= Self.holdUpMilliseconds { wasHeldUp() }
    }

    /// Grants a grace period after a long decision or a paused process, since the other nodes may have been answering
    /// all along. It is granted only occasionally, so that a controller that is always late gets replaced.
    private func wasHeldUp() {
        guard time.now >= graceEnd.advanced(byMilliseconds: Self.gracePauseMilliseconds) else { return }
        graceEnd = time.now.advanced(byMilliseconds: Self.graceMilliseconds)
        fencingNotBefore = max(
            fencingNotBefore, time.now.advanced(byMilliseconds: Self.fencingTimeoutMilliseconds))
    }

    /// One round; false when nothing was left to do.
    private func work() -> Bool {
        var didWork = false
        if time.now >= max(core.nextDeadline, graceEnd) {
            let deadline = core.nextDeadline
            step(.timePassed)
            didWork = core.nextDeadline != deadline
        }
        var completions: [DiskCompletion] = []
        store.disk.takeCompletions(into: &completions)
        let (durable, didSubmit) = store.advance(completions, at: time.now, time.wallClock)
        if let fault = store.full, fault.isOutOfSpace { makeRoom?(fault) }
        if let durable { step(.persisted(durable)) }
        didWork = didWork || didSubmit || durable != nil
        if let fault = store.fault { return fail(.disk(fault)) }
        if advanceSnapshot(completions) { didWork = true }
        expireSessions()
        expireAccessEntries()
        runMaintenance()
        if isActive, hasWork {
            decideWaiting()
            didWork = true
        }
        return snapshotIfDue() || didWork || !completions.isEmpty
    }

    @discardableResult
    func fail(_ failure: ControllerFailure) -> Bool {
        self.failure = self.failure ?? failure
        return false
    }

    func tellObservers() {
        told = (leader?.id, nextOffset)
        for observer in observers { observer() }
    }

    func publish(_ delta: MetadataDelta) {
        for name in delta.features {
            let level = image.featureLevel(name)
            if level < featureLevels.updateValue(level, forKey: name) ?? level { isSnapshotOverdue = true }
        }
        if !delta.features.isEmpty { markHistoryIfDue() }
        let publication = MetadataPublication(image: image, delta: delta, nextOffset: nextOffset, term: term)
        for subscriber in subscribers { subscriber(publication) }
    }

    func nextTicket() -> RaftTicket {
        lastTicket = lastTicket.next
        return lastTicket
    }

    static func unsupportedFeature(of image: MetadataImage) -> MetadataOpenError? {
        for feature in image.features() {
            let supported = Features.supported.first { $0.name == feature.name }
            // Lower levels open too, and `RaiseOldLevel` raises them.
            guard let supported, (1...supported.levelMax).contains(feature.level) else {
                return .unsupportedFeature(name: feature.name, level: feature.level)
            }
        }
        return nil
    }
}
