// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// Decides for one broker whether its cluster owns the object store.
///
/// One broker of a cluster, the keeper, rewrites the owner record four times in a lease. The other brokers derive their
/// leases from seeing it move. A cluster takes over only after the record has stood still for a lease. No step needs a
/// conditional write, or a clock that two machines share.
/// - SeeAlso: docs/contributing/internals/store-ownership.md
public struct StoreLease: Sendable {
    /// What the cluster's metadata says at the time of a step.
    public struct Facts: Equatable, Sendable {
        public var isKeeper = false
        /// Whether the broker may do the keeper's work if nobody does.
        public var mayStandIn = false
        /// The tokens that the cluster has had or has claimed.
        public var known: [Int64] = []
        /// Those that were committed while this process ran, oldest first. A copy of the metadata that was made before
        /// then does not have them.
        public var trusted: [Int64] = []
        /// Whether a broker has registered, or a pointer has moved, since the newest token was committed.
        public var isTokenStale = false
        /// Whether the broker's folder is not one from which the cluster has used the store. It then takes over only
        /// from a trusted token.
        public var isCopy = false
        /// The tokens that the cluster has made itself, if the broker's folder is certainly the one that used them.
        public var original: [Int64] = []

        public init() {}
    }

    public enum Event: Equatable, Sendable {
        case ticked
        /// The sighting is nil if the read has failed.
        case read(Sighting?, sentAt: Instant)
        case written(OwnerRecord, sentAt: Instant)
        case writeFailed(isFull: Bool)
        /// The controller has answered `rotate`, well or badly.
        case rotated
    }

    public enum Effect: Equatable, Sendable {
        case read
        case write(OwnerRecord)
        /// Commit a new token, and keep this one among the known ones.
        case rotate(keeping: Int64?)
    }

    private enum Takeover: Equatable {
        /// The write counts only if it is acknowledged by `deadline`.
        case writing(OwnerRecord, deadline: Instant, window: Int64)
        /// Every rival's write that counts has landed by `end`.
        case settling(OwnerRecord, sentAt: Instant, end: Instant)
    }

    /// The window of a takeover in a vacant store, where nobody's lease sets one.
    private static let vacantWindowMillisecondsMax: Int64 = 1_000
    /// A former owner's write is taken to land within this many leases.
    private static let lateWriteLeaseCount: Int64 = 16
    private static let past = Instant(nanoseconds: .min)

    public private(set) var access = StoreAccess()
    /// When the present sighting was first seen.
    public private(set) var stillSince = past
    /// When the latest read that has succeeded was sent.
    public private(set) var lookedAt = past
    /// When `step` must next get `ticked`.
    public private(set) var deadline = past

    private let clusterID: String
    private let broker: NodeID
    private let leaseMilliseconds: Int64
    private let isPrivate: Bool
    private var counter: Int64 = 0
    private var leaseEnd = past
    /// No cluster can have seen the present record stand still for a lease before this time.
    private var guardedUntil = past
    private var takeover: Takeover?
    /// The latest of this broker's records that was acknowledged within its lease, and so has replaced no rival's.
    private var confirmed: OwnerRecord?
    /// The first and the latest time that a record of unknown token has turned up, with less than a lease between any.
    private var rival: (since: Instant, latest: Instant)?
    /// Until then, a held record of unknown token may be a late write of the owner that this broker has seen before.
    private var lateWritesEnd = past
    private var (nextRead, nextWrite, nextRotation, tokenSince) = (past, past, past, past)
    private var lastWrittenToken: Int64?
    private var isFull = false

    /// - Parameter isPrivate: Whether the store is inside the data folder, so that each copy of the node has its own.
    public init(clusterID: String, broker: NodeID, leaseMilliseconds: Int64, isPrivate: Bool) {
        (self.clusterID, self.broker) = (clusterID, broker)
        (self.leaseMilliseconds, self.isPrivate) = (leaseMilliseconds, isPrivate)
    }

    /// The longer of this broker's lease and that of the record in the store.
    public var watchMilliseconds: Int64 { max(leaseMilliseconds, access.sighting?.record?.leaseMilliseconds ?? 0) }

    /// Whether the latest read has found the store as it was a lease earlier.
    public var hasStoodStill: Bool {
        access.sighting != nil && stillSince.advanced(byMilliseconds: watchMilliseconds) <= lookedAt
    }

    public mutating func step(_ event: Event, given facts: Facts, at now: Instant, into effects: inout [Effect]) {
        switch event {
        case .ticked: break
        case .read(let sighting?, let sentAt) where sentAt >= lookedAt:
            note(sighting, sentAt: sentAt, facts, at: now)
            if keeps(facts, at: now) { advanceTakeover(facts, at: now, into: &effects) }
        case .read: break
        case .written(let record, let sentAt): noteWritten(record, sentAt: sentAt, at: now)
        case .writeFailed(let isFull): self.isFull = isFull
        case .rotated:
            nextRotation = min(nextRotation, now.advanced(byMilliseconds: leaseMilliseconds / 8))
            if leaseEnd <= now { hurry() }
        }
        let keeps = keeps(facts, at: now)
        if keeps { keep(facts, at: now, into: &effects) } else { takeover = nil }
        if nextRead <= now {
            // Each read has a slot of its own, so one that hangs delays no other.
            nextRead = now.advanced(byMilliseconds: leaseMilliseconds / 8)
            effects.append(.read)
        }
        if case .settling(_, _, let end) = takeover, now < end { nextRead = min(nextRead, end) }
        deadline = keeps && now < leaseEnd && now < nextWrite ? min(nextRead, nextWrite) : nextRead
        publish(facts)
    }

    /// Makes the next step read the record.
    public mutating func hurry() { nextRead = Self.past }

    /// A tenth is given up, for clocks that run at different speeds.
    private static func end(of milliseconds: Int64, from start: Instant) -> Instant {
        start.advanced(byMilliseconds: milliseconds - milliseconds / 10)
    }

    private func isOwn(_ sighting: Sighting, _ facts: Facts) -> Bool {
        switch sighting {
        // While the record moves, its writer may be another broker of this cluster, whose next token is trusted.
        case .record where facts.isCopy && hasStoodStill: facts.trusted.contains(sighting.token)
        case .vacant, .unrecorded(_, isOwn: true): true
        case .record, .unrecorded: facts.known.contains(sighting.token)
        }
    }

    private mutating func publish(_ facts: Facts) {
        guard let sighting = access.sighting else { return }
        let isOwn = isOwn(sighting, facts)
        access.withoutLease = !isOwn ? .reader : isPrivate ? .owner : .waiting
        access.leaseEnd = leaseEnd
        // A full store stops the record of a running owner too, so the watch alone proves nothing there.
        let isOurs = facts.trusted.contains(sighting.token) || facts.original.contains(sighting.token) && hasStoodStill
        let isUnchallenged = isFull && isOurs && sighting.record?.isHeld == true
        access.deletionsEnd = isUnchallenged ? Self.end(of: leaseMilliseconds / 4, from: lookedAt) : Self.past
    }
}

// MARK: Reading

extension StoreLease {
    private mutating func note(_ sighting: Sighting, sentAt: Instant, _ facts: Facts, at now: Instant) {
        let (before, previousRead) = (access.sighting, lookedAt)
        (access.sighting, lookedAt) = (sighting, sentAt)
        if sighting.record?.isHeld == true, !facts.trusted.contains(sighting.token) {
            if leaseEnd <= now {
                lateWritesEnd = now.advanced(byMilliseconds: Self.lateWriteLeaseCount * watchMilliseconds)
            } else if lateWritesEnd <= now, !isOwn(sighting, facts) {
                // Somebody has put another store, or its objects, in the place of the one that the lease is for.
                leaseEnd = Self.past
            }
        }
        guard sighting != before else { return }
        stillSince = now
        guard isOwn(sighting, facts) else { return noteRival(at: now) }
        guard let record = sighting.record, let before else { return guardedUntil = Self.past }
        // The record has landed after the previous read was sent. A single change proves no more than that, because it
        // may be a late write on top of a new owner's. So the record before it must not have stood for a lease.
        let isUnbroken = now < guardedUntil || before == .vacant
        guardedUntil = Self.end(of: record.leaseMilliseconds, from: previousRead)
        leaseEnd = min(leaseEnd, Self.end(of: record.leaseMilliseconds, from: now))
        if isUnbroken, record.isHeld, facts.trusted.contains(record.token) { leaseEnd = max(leaseEnd, guardedUntil) }
    }

    /// No rival can have won while the lease was unbroken, so the keeper overwrites a late write. Writes that go on for
    /// a lease show a second owner, as after the record was deleted by hand.
    private mutating func noteRival(at now: Instant) {
        let since =
            rival.flatMap { now < $0.latest.advanced(byMilliseconds: leaseMilliseconds) ? $0.since : nil } ?? now
        (rival, guardedUntil) = ((since, now), Self.past)
        if since.advanced(byMilliseconds: leaseMilliseconds) <= now { leaseEnd = Self.past }
    }
}

// MARK: Keeping

extension StoreLease {
    /// The keeper alone may be unable to reach the store. Another broker stands in, until it sees a record that
    /// is not its own. Without a lease it first leaves the keeper time for a takeover.
    private func keeps(_ facts: Facts, at now: Instant) -> Bool {
        guard !facts.isKeeper else { return true }
        guard facts.mayStandIn, let sighting = access.sighting else { return false }
        if sighting.record?.broker == broker, facts.trusted.contains(sighting.token) { return true }
        return stillSince.advanced(byMilliseconds: now < leaseEnd ? watchMilliseconds / 3 : 2 * watchMilliseconds)
            <= lookedAt
    }

    /// Renews the lease, and replaces the token when it is due.
    private mutating func keep(_ facts: Facts, at now: Instant, into effects: inout [Effect]) {
        let holds = now < leaseEnd
        guard let sighting = access.sighting, holds || isOwn(sighting, facts) else { return }
        let token = facts.trusted.last
        // An unused token is not replaced, or an outage would push the one in the store out of the metadata.
        let isUsed = holds && token == sighting.token
        let dueAt = tokenSince.advanced(byMilliseconds: facts.isTokenStale ? leaseMilliseconds / 4 : leaseMilliseconds)
        if token == nil || isUsed && dueAt <= now, nextRotation <= now {
            nextRotation = now.advanced(byMilliseconds: leaseMilliseconds)
            effects.append(.rotate(keeping: sighting.token))
        }
        guard holds, let token, nextWrite <= now || token != lastWrittenToken else { return }
        leaseEnd = min(leaseEnd, Self.end(of: leaseMilliseconds, from: now))
        nextWrite = now.advanced(byMilliseconds: leaseMilliseconds / 4)
        effects.append(.write(record(token, leaseMilliseconds: leaseMilliseconds, isHeld: true, at: now)))
    }

    private mutating func record(_ token: Int64, leaseMilliseconds: Int64, isHeld: Bool, at now: Instant) -> OwnerRecord
    {
        if token != lastWrittenToken { (lastWrittenToken, tokenSince) = (token, now) }
        counter += 1
        return OwnerRecord(
            clusterID: clusterID, broker: broker, token: token, counter: counter, leaseMilliseconds: leaseMilliseconds,
            isHeld: isHeld)
    }

    private mutating func noteWritten(_ record: OwnerRecord, sentAt: Instant, at now: Instant) {
        isFull = false
        if case .writing(record, let deadline, let window) = takeover {
            let end = now.advanced(byMilliseconds: window)
            takeover = now < deadline ? .settling(record, sentAt: sentAt, end: end) : nil
        } else if record.isHeld, now < leaseEnd {
            (leaseEnd, confirmed) = (max(leaseEnd, Self.end(of: record.leaseMilliseconds, from: sentAt)), record)
        }
    }

    /// Fischer's mutual exclusion: write within a window of the read, wait out the window, and read again. Of several
    /// clusters that have seen the same record stand still, only the last writer finds its own.
    private mutating func advanceTakeover(_ facts: Facts, at now: Instant, into effects: inout [Effect]) {
        guard let sighting = access.sighting else { return }
        switch takeover {
        case .writing(_, let deadline, _) where now < deadline: return
        case .settling(_, _, let end) where lookedAt < end: return
        case .settling(let record, let sentAt, _) where sighting == .record(record):
            (leaseEnd, nextWrite, rival) = (Self.end(of: record.leaseMilliseconds, from: sentAt), now, nil)
        default: break
        }
        takeover = nil
        let isFree = isPrivate || sighting == .vacant || hasStoodStill || sighting == confirmed.map(Sighting.record)
        guard leaseEnd <= now, isFree, isOwn(sighting, facts), let token = facts.trusted.last else { return }
        // Rivals must agree on the window, so it comes from the record that they have all seen.
        var window = (sighting.record?.leaseMilliseconds ?? leaseMilliseconds) / 4
        if sighting == .vacant { window = min(window, Self.vacantWindowMillisecondsMax) }
        let deadline = Self.end(of: window, from: lookedAt)
        guard now < deadline else { return }
        let claim = record(token, leaseMilliseconds: watchMilliseconds, isHeld: false, at: now)
        takeover = .writing(claim, deadline: deadline, window: window)
        effects.append(.write(claim))
    }
}
