// SPDX-License-Identifier: Apache-2.0

internal import ClusterControl
internal import Metadata
internal import Primitives

/// Tells an active controller that is cut off from the brokers from one whose brokers are down. It lasts for one term.
///
/// A broker whose heartbeat gets no answer sends a copy to the standby controllers, which report it as stranded. A dead
/// broker sends nothing, so it moves no leadership and is fenced as usual.
struct BrokerReach {
    /// How long a copy counts: until the next one is overdue.
    private static let copyMilliseconds = HeartbeatCopies.intervalMilliseconds * 3 / 2
    /// More brokers than any cluster has.
    private static let brokerCountMax = 10_000
    /// A commit that takes this long delays heartbeats enough to make brokers send copies.
    private static let lateMilliseconds = HeartbeatCopies.intervalMilliseconds / 2
    /// The time for a hand-over, and for the copies that a late commit has caused to expire.
    private static let settleMilliseconds: Int64 = 2_000

    let term: Term
    /// How long most brokers must be stranded. One round of copies is never enough.
    private let patienceMilliseconds: Int64
    /// On a standby, when each broker's last copy came.
    private var copies: [NodeID: Instant] = [:]
    /// On the active controller, the stranded brokers while they outnumber the other active brokers.
    private var suspicion: (brokers: Set<NodeID>, since: Instant)?
    private var awaitedCommit: (end: Offset, since: Instant)?
    private var seenEnd: Offset?
    private var lateUntil = Instant(nanoseconds: 0)

    init(term: Term, sessionMilliseconds: Int64) {
        self.term = term
        patienceMilliseconds = max(sessionMilliseconds / 2, 2 * Self.copyMilliseconds)
    }

    // MARK: On a standby

    mutating func receivedCopy(from broker: NodeID, at now: Instant) {
        if copies.count < Self.brokerCountMax { copies[broker] = now }
    }

    mutating func strandedBrokers(at now: Instant) -> [NodeID] {
        copies = copies.filter { now.milliseconds(since: $0.value) < Self.copyMilliseconds }
        return copies.keys.sorted()
    }

    // MARK: On the active controller

    static func areMost(_ stranded: [NodeID], of image: MetadataImage) -> Bool {
        guard !stranded.isEmpty else { return false }
        let stranded = Set(stranded)
        return stranded.count > image.unfencedBrokers().count { !stranded.contains($0.id) }
    }

    /// - Parameter stranded: The brokers that a standby reports, if they are most brokers.
    mutating func suspect(_ stranded: [NodeID]?, at now: Instant) {
        let since = suspicion?.since ?? now
        suspicion = stranded.map { (Set($0), since) }
    }

    /// Notes a late commit, or a change so large that this controller or the brokers will be late with it.
    mutating func noteCommitted(_ end: Offset, of logEnd: Offset, at now: Instant) {
        let busyMilliseconds = BrokerSessions.allowance(
            forRecords: logEnd.distance(from: min(seenEnd ?? logEnd, logEnd)))
        seenEnd = logEnd
        if busyMilliseconds >= Self.lateMilliseconds {
            expectLateness(until: now.advanced(byMilliseconds: busyMilliseconds))
        }
        guard let awaited = awaitedCommit, end < awaited.end else { return awaitedCommit = (logEnd, now) }
        if now.milliseconds(since: awaited.since) >= Self.lateMilliseconds { expectLateness(until: now) }
    }

    private mutating func expectLateness(until end: Instant) {
        lateUntil = max(lateUntil, end.advanced(byMilliseconds: Self.settleMilliseconds))
    }

    /// - Parameter isHeard: Whether a broker's heartbeats arrive. While the quorum is slow, such a broker merely waits.
    func isCutOff(at now: Instant, isHeard: (NodeID) -> Bool) -> Bool {
        guard let suspicion, now.milliseconds(since: suspicion.since) >= patienceMilliseconds else { return false }
        return now >= lateUntil || !suspicion.brokers.contains(where: isHeard)
    }

    /// Whether the fencing of a broker waits for the hand-over.
    func spares(_ broker: NodeID, at now: Instant) -> Bool {
        guard let suspicion, suspicion.brokers.contains(broker) else { return false }
        return now.milliseconds(since: suspicion.since) < patienceMilliseconds + Self.settleMilliseconds
    }
}
