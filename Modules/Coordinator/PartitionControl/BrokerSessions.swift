// SPDX-License-Identifier: Apache-2.0

internal import HashTreeCollections
public import Metadata
public import Primitives

/// A sign of life from a broker, which a decision passes on to `BrokerSessions`.
public struct BrokerContact: Hashable, Sendable {
    public var broker: NodeID
    public var epoch: BrokerEpoch
    /// How much of the metadata log the broker had replayed.
    public var metadataOffset: Offset
    /// Set in a controlled shutdown: the offset that every other broker must have replayed before this one may stop.
    public var departureOffset: Offset?
    /// The changes in the broker's load.
    public var loads: LoadReport?
    /// Its disk has no room left.
    public var isFull: Bool
    /// nil if the broker has reported no symptoms.
    package var fitness: FitnessHistory?
    /// The revision of the witness that is durable in the broker's data folder.
    package var witnessRevision: Int64 = 0

    public init(
        broker: NodeID, epoch: BrokerEpoch, metadataOffset: Offset, departureOffset: Offset? = nil,
        loads: LoadReport? = nil, isFull: Bool = false
    ) {
        self.isFull = isFull
        self.loads = loads
        self.broker = broker
        self.epoch = epoch
        self.metadataOffset = metadataOffset
        self.departureOffset = departureOffset
    }
}

/// The active controller's soft state about brokers: their last contact, their metadata offset and their load.
///
/// Times come from the controller's own monotonic clock, so nothing depends on another node's clock. A newly active
/// controller starts empty, and gives every unfenced broker one full session to make contact.
public struct BrokerSessions: Sendable, Equatable {
    fileprivate struct Session: Sendable, Equatable {
        var epoch: BrokerEpoch
        var lastContact: Instant
        var metadataOffset: Offset
        /// The end of the records that the broker may be busy with.
        var workEnd = Offset.zero
        var departureOffset: Offset?
        /// Whether the broker has started a full load report to this controller.
        var hasToldLoads = false
        /// Whether the broker's disk is too full for new replicas.
        var isFull = false
        var fitness: FitnessHistory?
        var witnessRevision: Int64 = 0
    }

    private var sessions: [NodeID: Session] = [:]
    /// The end of the records that this controller has proposed.
    private var proposedEnd = Offset.zero
    /// The last reported load of each partition. It outlives a change of leader, since the new one must measure first.
    /// Every round of decisions changes a copy of the sessions, and a tree copies only the paths that change.
    private var loads: TreeDictionary<PartitionID, PartitionLoad> = [:]
    /// When this controller became active. Sessions of brokers that have not made contact yet count from here.
    private let start: Instant
    private let timeoutMilliseconds: Int64
    private let heartbeatMilliseconds: Int64
    /// The probes of each broker since its last contact.
    private var probes: [NodeID: Probe] = [:]

    /// The last attempt to reach a broker that may have ended.
    private struct Probe: Sendable, Equatable {
        var epoch: BrokerEpoch
        var at: Instant
        /// Whether the broker's host refused the connection.
        var isRefused = false
    }

    /// - Parameters:
    ///   - start: When the controller became active.
    ///   - timeoutMilliseconds: `broker.session.timeout.ms`.
    ///   - heartbeatMilliseconds: `broker.heartbeat.interval.ms`.
    public init(
        start: Instant = Instant(nanoseconds: 0), timeoutMilliseconds: Int64 = 2000, heartbeatMilliseconds: Int64 = 500
    ) {
        self.start = start
        self.timeoutMilliseconds = timeoutMilliseconds
        self.heartbeatMilliseconds = heartbeatMilliseconds
    }

    /// Records a contact and renews the broker's session.
    public mutating func note(_ contact: BrokerContact, at now: Instant) {
        var session = Session(epoch: contact.epoch, lastContact: now, metadataOffset: contact.metadataOffset)
        if let known = sessions[contact.broker], known.epoch == contact.epoch {
            session.departureOffset = known.departureOffset
            session.hasToldLoads = known.hasToldLoads
            session.witnessRevision = known.witnessRevision
        }
        session.witnessRevision = max(session.witnessRevision, contact.witnessRevision)
        if let report = contact.loads {
            session.hasToldLoads = session.hasToldLoads || report.beginsAnew
            for load in report.loads.prefix(LoadReport.loadCountMax) { loads[load.partition] = load }
        }
        session.departureOffset = contact.departureOffset ?? session.departureOffset
        session.workEnd = proposedEnd
        session.isFull = contact.isFull
        session.fitness = contact.fitness
        sessions[contact.broker] = session
        probes[contact.broker] = nil
    }

    /// Notes records that the brokers will have to apply. Their sessions last longer until they have done so, or else
    /// the work that one fencing causes could get the next broker fenced.
    ///
    /// A broker that has been silent for half of its session is not slow because of these records, and gains nothing.
    public mutating func proposed(upTo end: Offset, at now: Instant) {
        proposedEnd = end
        for (broker, session) in sessions
        where now.milliseconds(since: session.lastContact) < timeoutMilliseconds / 2 + allowance(of: session) {
            sessions[broker]?.workEnd = end
        }
    }

    /// Adopts the contact times from sessions that belong to a decision which may not be written.
    public mutating func hear(asIn others: BrokerSessions) {
        for (broker, other) in others.sessions {
            var session = sessions[broker].flatMap { $0.epoch == other.epoch ? $0 : nil } ?? other
            session.lastContact = max(session.lastContact, other.lastContact)
            session.witnessRevision = max(session.witnessRevision, other.witnessRevision)
            if sessions[broker]?.epoch != other.epoch { session.departureOffset = nil }
            sessions[broker] = session
            probes[broker] = others.probes[broker]
        }
    }

    /// Drops the sessions of brokers that were unregistered or registered again, and the loads of deleted partitions.
    public mutating func follow(_ image: MetadataImage) {
        if loads.count > image.partitionCount { loads = loads.filter { image.partition($0.key) != nil } }
        sessions = sessions.filter { image.broker($0.key)?.epoch == $0.value.epoch }
        probes = probes.filter { image.broker($0.key)?.epoch == $0.value.epoch }
    }

    /// Whether this broker epoch made contact within the session timeout and its process has not ended since.
    public func isLive(_ broker: NodeID, _ epoch: BrokerEpoch, at now: Instant) -> Bool {
        guard let session = sessions[broker], session.epoch == epoch, !hasEnded(broker, epoch) else { return false }
        return deadline(after: session.lastContact) > now
    }

    /// Unfenced brokers whose session is over, the one silent for longest first.
    public func expired(on image: MetadataImage, at now: Instant) -> [NodeID] {
        unfenced(image).filter { sessionEnd(of: $0) <= now }
            .sorted { (contact(with: $0), $0.id) < (contact(with: $1), $1.id) }.map(\.id)
    }

    /// The next time a session expires or a probe is due; nil if no broker is unfenced.
    public func nextDeadline(on image: MetadataImage) -> Instant? {
        image.unfencedBrokers().map { min(sessionEnd(of: $0), probeDeadline(of: $0)) }.min()
    }

    // MARK: Processes that have ended

    /// The brokers whose RPC port is to be probed because they missed a heartbeat. Each further miss repeats this.
    public func missing(on image: MetadataImage, at now: Instant) -> [BrokerRecord] {
        unfenced(image).filter { probeDeadline(of: $0) <= now }
    }

    public mutating func lookedFor(_ broker: BrokerRecord, at now: Instant) {
        // A refused probe stays in effect until the broker makes contact.
        probes[broker.id] = Probe(epoch: broker.epoch, at: now, isRefused: hasEnded(broker.id, broker.epoch))
    }

    /// Ends the session of a broker whose port refused a probe, unless it has made contact since the probe began.
    public mutating func processEnded(_ broker: NodeID, _ epoch: BrokerEpoch) {
        if probes[broker]?.epoch == epoch { probes[broker]?.isRefused = true }
    }

    private func hasEnded(_ broker: NodeID, _ epoch: BrokerEpoch) -> Bool {
        probes[broker].map { $0.isRefused && $0.epoch == epoch } ?? false
    }

    /// A probe is due half an interval after the missed heartbeat, to tolerate one that is merely late.
    private func probeDeadline(of broker: BrokerRecord) -> Instant {
        guard broker.rpc != nil else { return .distantFuture }
        let contact = contact(with: broker).advanced(byMilliseconds: heartbeatMilliseconds / 2)
        let last = probes[broker.id].flatMap { $0.epoch == broker.epoch ? $0.at : nil }
        return max(contact, last ?? contact).advanced(byMilliseconds: heartbeatMilliseconds)
    }

    /// The offset that every other broker must have replayed before this one may stop; nil if it is not shutting down,
    /// or this controller does not know yet.
    package func departureOffset(of broker: NodeID, _ epoch: BrokerEpoch) -> Offset? {
        sessions[broker].flatMap { $0.epoch == epoch ? $0.departureOffset : nil }
    }

    /// The highest revision of its witness that this run of the broker has reported to this controller.
    package func witnessRevision(of broker: BrokerRecord) -> Int64 {
        sessions[broker.id].flatMap { $0.epoch == broker.epoch ? $0.witnessRevision : nil } ?? 0
    }

    /// Whether every active broker except `leaving` has replayed the log up to `offset`.
    package func haveReplayed(_ offset: Offset, on image: MetadataImage, besides leaving: NodeID) -> Bool {
        image.brokers().allSatisfy { broker in
            guard broker.isActive, broker.id != leaving else { return true }
            guard let session = sessions[broker.id], session.epoch == broker.epoch else { return false }
            return session.metadataOffset >= offset
        }
    }

    /// Whether this broker epoch has reported its load since this controller became active.
    package func knowsLoads(of broker: NodeID, _ epoch: BrokerEpoch) -> Bool {
        sessions[broker].map { $0.epoch == epoch && $0.hasToldLoads } ?? false
    }

    /// Brokers that cannot take more replicas, for lack of space or because they cannot copy them.
    public func fullBrokers(on image: MetadataImage) -> Set<NodeID> {
        Set(sessions.filter { $0.value.isFull }.keys)
            .union(sessions.keys.filter { image.fault(of: $0)?.delaysReplication == true })
    }

    /// nil if the broker's session has expired since its last heartbeat.
    func fitnessHistory(of broker: BrokerRecord, at now: Instant) -> FitnessHistory? {
        isLive(broker.id, broker.epoch, at: now) ? sessions[broker.id]?.fitness : nil
    }

    /// The histories of the other brokers that have a session.
    func fitnessHistories(besides broker: NodeID, at now: Instant) -> [NodeID: FitnessHistory] {
        var histories = sessions.compactMapValues { deadline(after: $0.lastContact) > now ? $0.fitness : nil }
        histories[broker] = nil
        return histories
    }

    /// The last reported load of a partition.
    package func load(of partition: PartitionID) -> PartitionLoad? { loads[partition] }

    /// The reported loads, sorted by partition.
    ///
    /// - Complexity: O(n log n) in the reported partitions.
    public func loads(on image: MetadataImage) -> [PartitionLoad] {
        loads.values.filter { image.partition($0.partition) != nil }.sorted { $0.partition < $1.partition }
    }

    private func unfenced(_ image: MetadataImage) -> [BrokerRecord] { image.brokers().filter { !$0.isFenced } }

    private func contact(with broker: BrokerRecord) -> Instant {
        guard let session = sessions[broker.id], session.epoch == broker.epoch else { return start }
        return session.lastContact
    }

    private func sessionEnd(of broker: BrokerRecord) -> Instant {
        let contact = contact(with: broker)
        guard !hasEnded(broker.id, broker.epoch) else { return contact }
        let allowance = sessions[broker.id].flatMap { $0.epoch == broker.epoch ? self.allowance(of: $0) : nil }
        return deadline(after: contact).advanced(byMilliseconds: allowance ?? 0)
    }

    private func allowance(of session: Session) -> Int64 {
        let applied = min(max(.zero, session.metadataOffset), session.workEnd)
        return Self.allowance(forRecords: session.workEnd.distance(from: applied))
    }

    /// The milliseconds that a broker may take to apply records: one for each, up to a limit. That is some twenty times
    /// the CPU time of a changed partition, so it also covers a broker that gets a small share of a CPU.
    package static func allowance(forRecords count: Int64) -> Int64 { min(count, 8_000) }

    private func deadline(after contact: Instant) -> Instant {
        contact.advanced(byMilliseconds: timeoutMilliseconds)
    }
}
