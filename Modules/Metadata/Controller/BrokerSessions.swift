// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// A sign of life, taken note of with a decision.
public struct BrokerContact: Hashable, Sendable {
    public var broker: NodeID
    public var epoch: BrokerEpoch
    /// How much of the metadata log the broker had replayed.
    public var metadataOffset: Offset
    /// Set in a controlled shutdown: what every other broker must have replayed before this one may go.
    public var departureOffset: Offset?
    /// What has changed in its load.
    public var loads: LoadReport?
    /// Its disk has no room left.
    public var isFull: Bool
    /// Replicas whose files it can keep open.
    public var replicaCountMax: Int

    public init(
        broker: NodeID, epoch: BrokerEpoch, metadataOffset: Offset, departureOffset: Offset? = nil,
        loads: LoadReport? = nil, isFull: Bool = false, replicaCountMax: Int = .max
    ) {
        self.isFull = isFull
        self.replicaCountMax = replicaCountMax
        self.loads = loads
        self.broker = broker
        self.epoch = epoch
        self.metadataOffset = metadataOffset
        self.departureOffset = departureOffset
    }
}

/// When brokers were heard of last, what they had replayed and what load they bear: soft state of the active controller.
///
/// Measured by the controller's own monotonic clock, so no fact depends on anybody else's. A controller that becomes
/// active begins anew, and gives every unfenced broker one whole session to be heard of.
public struct BrokerSessions: Sendable, Equatable {
    fileprivate struct Session: Sendable, Equatable {
        var epoch: BrokerEpoch
        var lastContact: Instant
        var metadataOffset: Offset
        var departureOffset: Offset?
        /// Whether it has told the load of all that it leads.
        var hasToldLoads = false
        /// Its disk takes no replicas.
        var isFull = false
        var replicaCountMax = Int.max
    }

    private var sessions: [NodeID: Session] = [:]
    /// What leaders told last. It outlives their leading: the next leader has to measure first.
    private var loads: [PartitionID: PartitionLoad] = [:]
    /// When this controller began to lead: brokers that it did not hear of yet count from here.
    private let start: Instant
    private let timeoutMilliseconds: Int64
    private let heartbeatMilliseconds: Int64
    /// Since each was heard of last.
    private var probes: [NodeID: Probe] = [:]

    /// The last attempt to reach a broker that may have ended.
    private struct Probe: Sendable, Equatable {
        var epoch: BrokerEpoch
        var at: Instant
        /// Its machine said that nobody listens there.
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

    /// Takes note of a sign of life.
    public mutating func note(_ contact: BrokerContact, at now: Instant) {
        var session = Session(epoch: contact.epoch, lastContact: now, metadataOffset: contact.metadataOffset)
        if let known = sessions[contact.broker], known.epoch == contact.epoch {
            session.departureOffset = known.departureOffset
            session.hasToldLoads = known.hasToldLoads
        }
        if let report = contact.loads {
            session.hasToldLoads = session.hasToldLoads || report.beginsAnew
            for load in report.loads.prefix(LoadReport.loadCountMax) { loads[load.partition] = load }
        }
        session.departureOffset = contact.departureOffset ?? session.departureOffset
        session.isFull = contact.isFull
        session.replicaCountMax = contact.replicaCountMax
        sessions[contact.broker] = session
        probes[contact.broker] = nil
    }

    /// Takes over who was heard of, from sessions that went with a decision that was not written.
    public mutating func hear(asIn others: BrokerSessions) {
        for (broker, other) in others.sessions {
            var session = sessions[broker].flatMap { $0.epoch == other.epoch ? $0 : nil } ?? other
            session.lastContact = max(session.lastContact, other.lastContact)
            if sessions[broker]?.epoch != other.epoch { session.departureOffset = nil }
            sessions[broker] = session
            probes[broker] = others.probes[broker]
        }
    }

    /// Forgets brokers that are not registered any more, or again, and the loads of partitions that are gone.
    public mutating func follow(_ image: MetadataImage) {
        if loads.count > image.partitionCount { loads = loads.filter { image.partition($0.key) != nil } }
        sessions = sessions.filter { image.broker($0.key)?.epoch == $0.value.epoch }
        probes = probes.filter { image.broker($0.key)?.epoch == $0.value.epoch }
    }

    /// Whether this controller heard of this registration within the session time-out, and its process has not ended since.
    public func isLive(_ broker: NodeID, _ epoch: BrokerEpoch, at now: Instant) -> Bool {
        guard let session = sessions[broker], session.epoch == epoch, !hasEnded(broker, epoch) else { return false }
        return deadline(after: session.lastContact) > now
    }

    /// Unfenced brokers whose session is over, the one silent for longest first.
    public func expired(on image: MetadataImage, at now: Instant) -> [NodeID] {
        unfenced(image).filter { sessionEnd(of: $0) <= now }
            .sorted { (contact(with: $0), $0.id) < (contact(with: $1), $1.id) }.map(\.id)
    }

    /// When a session ends, or a broker is to be looked for, unless it is heard of; nil when no broker is unfenced.
    public func nextDeadline(on image: MetadataImage) -> Instant? {
        unfenced(image).map { min(sessionEnd(of: $0), probeDeadline(of: $0)) }.min()
    }

    // MARK: Processes that have ended

    /// Brokers to look for where they answer RPC, because a heartbeat is missing; each again for every further one.
    public func missing(on image: MetadataImage, at now: Instant) -> [BrokerRecord] {
        unfenced(image).filter { probeDeadline(of: $0) <= now }
    }

    public mutating func lookedFor(_ broker: BrokerRecord, at now: Instant) {
        // What one attempt has found holds until the broker is heard of.
        probes[broker.id] = Probe(epoch: broker.epoch, at: now, isRefused: hasEnded(broker.id, broker.epoch))
    }

    /// Nobody listens where that broker did: its session is over, unless it was heard of since it was looked for.
    public mutating func processEnded(_ broker: NodeID, _ epoch: BrokerEpoch) {
        if probes[broker]?.epoch == epoch { probes[broker]?.isRefused = true }
    }

    private func hasEnded(_ broker: NodeID, _ epoch: BrokerEpoch) -> Bool {
        probes[broker].map { $0.isRefused && $0.epoch == epoch } ?? false
    }

    /// Half an interval after the heartbeat that is missing: one that is only late is not missing.
    private func probeDeadline(of broker: BrokerRecord) -> Instant {
        guard broker.rpc != nil else { return .distantFuture }
        let contact = contact(with: broker).advanced(byMilliseconds: heartbeatMilliseconds / 2)
        let last = probes[broker.id].flatMap { $0.epoch == broker.epoch ? $0.at : nil }
        return max(contact, last ?? contact).advanced(byMilliseconds: heartbeatMilliseconds)
    }

    /// What every other broker must have replayed before the broker may go; nil when it does not leave, or this
    /// controller does not know yet.
    func departureOffset(of broker: NodeID, _ epoch: BrokerEpoch) -> Offset? {
        sessions[broker].flatMap { $0.epoch == epoch ? $0.departureOffset : nil }
    }

    /// Whether every active broker but one has replayed the log up to `offset`.
    func haveReplayed(_ offset: Offset, on image: MetadataImage, besides leaving: NodeID) -> Bool {
        image.brokers().allSatisfy { broker in
            guard broker.isActive, broker.id != leaving else { return true }
            guard let session = sessions[broker.id], session.epoch == broker.epoch else { return false }
            return session.metadataOffset >= offset
        }
    }

    /// Whether this registration has told its load since this controller became active.
    func knowsLoads(of broker: NodeID, _ epoch: BrokerEpoch) -> Bool {
        sessions[broker].map { $0.epoch == epoch && $0.hasToldLoads } ?? false
    }

    /// Brokers that take no more replicas: their disks have no room left, or their processes no file descriptors.
    public func fullBrokers(on image: MetadataImage) -> Set<NodeID> {
        Set(sessions.filter { $0.value.isFull || image.replicaCount(on: $0.key) >= $0.value.replicaCountMax }.keys)
    }

    /// Replicas whose files a broker can keep open, as far as it has said.
    func replicaCountMax(of broker: NodeID) -> Int { sessions[broker]?.replicaCountMax ?? .max }

    /// What leaders told of partitions, ascending by partition.
    ///
    /// - Complexity: O(n log n) in the partitions that were told of.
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
        return hasEnded(broker.id, broker.epoch) ? contact : deadline(after: contact)
    }

    private func deadline(after contact: Instant) -> Instant {
        contact.advanced(byMilliseconds: timeoutMilliseconds)
    }
}
