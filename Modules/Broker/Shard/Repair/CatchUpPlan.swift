// SPDX-License-Identifier: Apache-2.0

package import Primitives
package import WireProtocol

/// Decides which peers a replica waits for, and which it copies from, before it leads after a crash.
///
/// It does no I/O. `CatchUpDriver` carries out its steps.
/// - SeeAlso: docs/contributing/decisions/0016-repair.md
package struct CatchUpPlan: Sendable {
    package enum Step: Equatable, Sendable {
        /// Ask these peers where their logs end. A silent peer is waited for until its timeout.
        case ask([NodeID])
        /// Copy from this peer up to an offset, exclusive. There is no other step until the copy has ended.
        case copy(NodeID, upTo: Offset)
        case lead
        /// Give the partition up, because this log is an unfinished copy that no peer can complete.
        case resign
    }

    /// How long to wait for a replica that, according to the metadata, has every committed record. It may be starting
    /// as well, with a whole log to recover.
    package static let memberTimeoutMilliseconds: Int64 = 30_000
    /// How long to wait for a replica that may be out of sync.
    package static let otherTimeoutMilliseconds: Int64 = 3_000

    private let peers: [NodeID]
    private let members: [NodeID]
    private var ends: [NodeID: ReplicaLogEnd] = [:]
    /// The peers that have supplied all they had, or cannot supply it.
    private var finished: [NodeID] = []
    private var since: Instant
    /// How often each peer stopped answering during a copy.
    private var lossCounts: [NodeID: Int] = [:]
    /// Whether a copy has finished, which has replaced this log's unprovable records with a peer's.
    private var hasTaken = false
    /// Whether this log cannot lead as it is, and no peer has offered the rest.
    private var needsAnyPeer = false
    /// The peer that records are being copied from.
    package private(set) var source: NodeID?

    /// - Parameters:
    ///   - peers: The other replicas.
    ///   - members: Those of them that are in the in-sync set or eligible to lead.
    package init(peers: [NodeID], members: [NodeID], at now: Instant) {
        (self.peers, self.members, since) = (peers, members, now)
    }

    /// - Parameter neededEnd: The offset that this log must reach, if it is an unfinished copy.
    /// - Precondition: No copy is in progress.
    package mutating func step(own: ReplicaLogEnd, hasDamage: Bool, neededEnd: Offset? = nil, at now: Instant) -> Step {
        precondition(source == nil, "a step while records of \(source ?? .none) are taken")
        let offers = ends.filter { !finished.contains($0.key) && $0.value.logEnd >= neededEnd ?? .zero }
        needsAnyPeer = neededEnd != nil && offers.isEmpty
        let silent = peers.filter { ends[$0] == nil && !finished.contains($0) && now < deadline(for: $0) }
        guard silent.isEmpty else { return .ask(silent) }
        // Among equal logs, prefer the peer that has failed least: its disk may fail only on the needed piece.
        let best = peers.compactMap { peer in offers[peer].map { (peer, $0) } }
            .max { ($0.1, -lossCounts[$0.0, default: 0]) < ($1.1, -lossCounts[$1.0, default: 0]) }
        // A peer with an equal log is worth copying from if this log is damaged.
        guard let (peer, end) = best, end > own || (end == own && hasDamage && !hasTaken) else {
            return neededEnd == nil ? .lead : .resign
        }
        source = peer
        return .copy(peer, upTo: end.logEnd)
    }

    /// When the wait for a silent peer ends, as of the last step.
    package func deadline(for peer: NodeID) -> Instant {
        let isNeeded = members.contains(peer) || needsAnyPeer
        return since.advanced(byMilliseconds: isNeeded ? Self.memberTimeoutMilliseconds : Self.otherTimeoutMilliseconds)
    }

    /// Whether a replica with every committed record has stayed silent, and no other such replica has answered.
    package var lacksMembers: Bool {
        let needed = peers.filter(members.contains)
        return !needed.isEmpty && needed.allSatisfy { ends[$0] == nil }
    }

    /// Whether some peer's log extends beyond `offset`, so that it may have the damaged records before it.
    package func isPassed(_ offset: Offset) -> Bool { ends.values.contains { $0.logEnd > offset } }

    /// A peer said where its log ends.
    package mutating func told(_ end: ReplicaLogEnd, by peer: NodeID) {
        if peer != source { ends[peer] = end }
    }

    /// Notes that the copy from the source is complete. A peer that answered meanwhile may have more.
    package mutating func copyFinished() {
        guard let peer = source else { preconditionFailure("nobody to take from") }
        finished.append(peer)
        (source, hasTaken) = (nil, true)
    }

    /// Notes that the source stopped answering. It is asked for its log end again, with a fresh timeout.
    package mutating func lost(at now: Instant) {
        guard let peer = source else { preconditionFailure("nobody to lose") }
        ends[peer] = nil
        lossCounts[peer, default: 0] += 1
        (source, since) = (nil, now)
    }

    /// Notes that the source has a different log or cannot read its own. The next best peer is used instead.
    package mutating func refused() {
        guard let peer = source else { preconditionFailure("nobody to refuse") }
        finished.append(peer)
        source = nil
    }
}

/// The end of a replica's log. Of two replicas that were in sync, the greater has every committed record of the other.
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
