// SPDX-License-Identifier: Apache-2.0

package import Primitives
package import WireProtocol

/// What a replica that comes back from a crash does next, before it leads: whom it waits for, and whose records it takes.
///
/// Facts go in, steps come out; `CatchUpDriver` asks and copies.
/// - SeeAlso: docs/decisions/0016-repair.md
package struct CatchUpPlan: Sendable {
    package enum Step: Equatable, Sendable {
        /// Ask these where their logs end. Who does not answer is waited for until its time is up.
        case ask([NodeID])
        /// Take over what this one has up to an offset, exclusive. No other step comes until that has ended.
        case copy(NodeID, upTo: Offset)
        case lead
    }

    /// How long a replica is waited for that metadata knows to have all that was committed: it may be starting as well, and
    /// has a whole log to look through.
    package static let memberTimeoutMilliseconds: Int64 = 30_000
    /// How long one is waited for that may have been left behind.
    package static let otherTimeoutMilliseconds: Int64 = 3_000

    private let peers: [NodeID]
    private let members: [NodeID]
    private var ends: [NodeID: ReplicaLogEnd] = [:]
    /// They have given all that they had, or cannot.
    private var finished: [NodeID] = []
    private var since: Instant
    /// How often each did not give what it said it had.
    private var lossCounts: [NodeID: Int] = [:]
    /// What cannot be proven here was given up for what a peer has.
    private var hasTaken = false
    /// Whom records are being taken from.
    package private(set) var source: NodeID?

    /// - Parameters:
    ///   - peers: The other replicas.
    ///   - members: Those of them that are in the in-sync set or eligible to lead.
    package init(peers: [NodeID], members: [NodeID], at now: Instant) {
        (self.peers, self.members, since) = (peers, members, now)
    }

    /// - Precondition: nothing is being taken.
    package mutating func step(own: ReplicaLogEnd, hasDamage: Bool, at now: Instant) -> Step {
        precondition(source == nil, "a step while records of \(source ?? .none) are taken")
        let silent = peers.filter { peer in
            guard ends[peer] == nil, !finished.contains(peer) else { return false }
            let isMember = members.contains(peer)
            let timeout = isMember ? Self.memberTimeoutMilliseconds : Self.otherTimeoutMilliseconds
            return now < since.advanced(byMilliseconds: timeout)
        }
        guard silent.isEmpty else { return .ask(silent) }
        // Of equals, the one that has failed least: a disk may answer everything but the piece that is needed.
        let best = peers.filter { !finished.contains($0) }.compactMap { peer in ends[peer].map { (peer, $0) } }
            .max { ($0.1, -lossCounts[$0.0, default: 0]) < ($1.1, -lossCounts[$1.0, default: 0]) }
        // Of equals, a peer has what a damaged log claims and cannot prove.
        guard let (peer, end) = best, end > own || (end == own && hasDamage && !hasTaken) else { return .lead }
        source = peer
        return .copy(peer, upTo: end.logEnd)
    }

    /// Whether a peer has records from there on: it may have what is damaged before.
    package func isPassed(_ offset: Offset) -> Bool { ends.values.contains { $0.logEnd > offset } }

    /// A peer said where its log ends.
    package mutating func told(_ end: ReplicaLogEnd, by peer: NodeID) {
        if peer != source { ends[peer] = end }
    }

    /// All that the source had when it was asked was taken over. Who answered meanwhile may have more.
    package mutating func copyFinished() {
        guard let peer = source else { preconditionFailure("nobody to take from") }
        finished.append(peer)
        (source, hasTaken) = (nil, true)
    }

    /// The source did not answer: it is asked anew where its log ends, and waited for as long as at first.
    package mutating func lost(at now: Instant) {
        guard let peer = source else { preconditionFailure("nobody to lose") }
        ends[peer] = nil
        lossCounts[peer, default: 0] += 1
        (source, since) = (nil, now)
    }

    /// The source has another log, or cannot read its own: who has most of the others is taken.
    package mutating func refused() {
        guard let peer = source else { preconditionFailure("nobody to refuse") }
        finished.append(peer)
        source = nil
    }
}

/// How far a replica's log goes. The greater one has all that was ever committed that the other has, if both were in sync.
package struct ReplicaLogEnd: Comparable, Sendable {
    package let latestEpoch: LeaderEpoch
    package let logEnd: Offset

    package init(latestEpoch: LeaderEpoch, logEnd: Offset) {
        self.latestEpoch = latestEpoch
        self.logEnd = logEnd
    }

    package init(_ response: Replicas.FetchLogResponse) {
        self.init(latestEpoch: response.latestEpoch, logEnd: response.logEndOffset)
    }

    package static func < (left: ReplicaLogEnd, right: ReplicaLogEnd) -> Bool {
        (left.latestEpoch, left.logEnd) < (right.latestEpoch, right.logEnd)
    }
}
