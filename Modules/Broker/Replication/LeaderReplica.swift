// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// The leader of one partition for one leader epoch. Decides what each follower is sent next, where the high watermark
/// is, and which changes of the in-sync set to propose to the controller.
///
/// It has no access to a log, link or clock: the caller reports facts and asks for decisions. A process must never lead
/// in an epoch that it led before a restart, because the records that it had not synchronized may be gone.
/// - SeeAlso: docs/contributing/decisions/0014-replication.md; KIP-101, KIP-279, KIP-497, KIP-841, KIP-903, KIP-966
public struct LeaderReplica: Sendable {
    public let node: NodeID
    public let leaderEpoch: LeaderEpoch
    /// The log end when the epoch began. A replica must reach it to join the in-sync set, and clients that ask for the
    /// end offset wait until the high watermark reaches it (KIP-207).
    public let epochStart: Offset
    public var settings: ReplicationSettings
    public internal(set) var assignment: Assignment
    public internal(set) var logStart: Offset
    public internal(set) var logEnd: Offset
    public internal(set) var durableEnd: Offset
    /// First offset that is not committed. Never goes back.
    public internal(set) var highWatermark: Offset
    /// Set when a follower reports a newer leader epoch. This leader then sends nothing and waits for metadata.
    public internal(set) var newerEpoch: LeaderEpoch?

    /// Ascending by node.
    var followers: [FollowerProgress] = []
    var proposal: Proposal?
    /// After a refusal, no proposal is made before this time.
    var proposalsRestUntil: Instant?
    var lastPlan: UInt64 = 0

    struct Proposal: Sendable {
        let content: InSyncProposal
        var isUnderWay: Bool
        var askAgainAt: Instant
    }

    /// - Parameters:
    ///   - status: The status of the log as this epoch begins.
    ///   - highWatermark: The last one known as follower or leader; the log start after a restart.
    public init(
        node: NodeID, leaderEpoch: LeaderEpoch, assignment: Assignment, status: ReplicaStatus,
        highWatermark: Offset, settings: ReplicationSettings, at now: Instant
    ) {
        precondition(
            status.lastEpoch <= leaderEpoch, "epoch \(leaderEpoch) begins after records of \(status.lastEpoch)")
        self.node = node
        self.leaderEpoch = leaderEpoch
        self.assignment = assignment
        self.settings = settings
        (logStart, logEnd, durableEnd) = (status.logStart, status.logEnd, status.durableEnd)
        epochStart = status.logEnd
        self.highWatermark = max(status.logStart, min(highWatermark, status.logEnd))
        adoptReplicas(at: now)
        advanceHighWatermark()
    }

    /// Whether the in-sync set is below `min.insync.replicas`. Then `acks=all` is refused and nothing is committed.
    public var isUnderMinInSync: Bool { assignment.inSync.count < assignment.effectiveInSyncCountMin }
    /// Whether records are committed as soon as this broker's disk has them.
    public var commitsAlone: Bool { !isUnderMinInSync && mayBeInSync.allSatisfy { $0 == node } }
    /// Whether the high watermark covers what an earlier leader may have acknowledged.
    public var highWatermarkIsCurrent: Bool { highWatermark >= epochStart }

    /// What is known of each follower, ascending by node.
    public var views: [FollowerView] { followers.map(view) }

    private func view(_ follower: FollowerProgress) -> FollowerView {
        FollowerView(
            node: follower.node, isInSync: assignment.inSync.contains(follower.node), isMatched: follower.isMatched,
            logStart: follower.logStart, logEnd: follower.logEnd, durableEnd: follower.durableEnd,
            lag: max(0, logEnd.distance(from: follower.durableEnd)), lastCaughtUp: follower.lastCaughtUp)
    }
}

// MARK: The log

extension LeaderReplica {
    /// Records that the log has been written up to `end`, though not necessarily synchronized.
    public mutating func appended(_ end: Offset, at now: Instant) {
        precondition(end >= logEnd, "the log ends at \(end) after \(logEnd)")
        for index in followers.indices where end > logEnd && reached(followers[index]) >= logEnd {
            // The follower was caught up until now, however long ago the last record arrived.
            followers[index].lastCaughtUp = now
            followers[index].mark = (end, now)
        }
        logEnd = end
    }

    /// Records that the log is durable up to `end`.
    public mutating func synchronized(_ end: Offset) {
        durableEnd = max(durableEnd, end)
        advanceHighWatermark()
    }

    /// Records the new log start. Followers learn of it with the next append.
    public mutating func logStartMoved(_ start: Offset) {
        logStart = max(logStart, start)
        highWatermark = max(highWatermark, logStart)
    }
}

// MARK: Metadata

extension LeaderReplica {
    /// Applies an assignment from metadata, unless its partition epoch is older than the current one.
    ///
    /// - Returns: Whether it was applied.
    @discardableResult
    public mutating func assignmentChanged(_ newer: Assignment, at now: Instant) -> Bool {
        guard newer.partitionEpoch >= assignment.partitionEpoch else { return false }
        if newer.partitionEpoch > assignment.partitionEpoch { proposal = nil }
        let hasSkipped = newer.partitionEpoch > assignment.partitionEpoch.next
        // A member that leaves for no reason that this leader knows has withdrawn, because its records are gone.
        let hasLostMember = followers.contains { follower in
            assignment.inSync.contains(follower.node) && !newer.inSync.contains(follower.node)
                && !newer.ineligible.contains(follower.node) && !isLagging(follower, at: now)
        }
        for index in followers.indices where !assignment.inSync.contains(followers[index].node) {
            // A new member gets the full lag time before it can be removed.
            if newer.inSync.contains(followers[index].node) { followers[index].lastCaughtUp = now }
        }
        assignment = newer
        adoptReplicas(at: now)
        if hasSkipped || hasLostMember { compareOutsiders() }
        advanceHighWatermark()
        return true
    }

    /// Compares the logs of the out-of-sync followers again. An assignment that this leader skipped may have removed a
    /// replica, deleting its records, before a later one added it back.
    private mutating func compareOutsiders() {
        for index in followers.indices where !assignment.inSync.contains(followers[index].node) {
            switch followers[index].phase {
            case .away, .resting: followers[index].isMatched = false
            case .comparing, .ordering, .waiting, .copying:
                followers[index].clearFlights()
                followers[index].phase = .comparing
            }
        }
    }

    mutating func adoptReplicas(at now: Instant) {
        let nodes = assignment.replicas.filter { $0 != node }.sorted()
        followers = nodes.map { node in
            if let known = followers.first(where: { $0.node == node }) { return known }
            var fresh = FollowerProgress(node)
            fresh.mark = (logEnd, now)
            fresh.lastCaughtUp = assignment.inSync.contains(node) ? now : nil
            return fresh
        }
    }

    /// Whether the high watermark waits for `node`: it is in sync, or a pending proposal may have made it so.
    public func awaits(_ node: NodeID) -> Bool { mayBeInSync.contains(node) }

    /// The in-sync set, plus the replicas that a pending proposal may already have added (KIP-497).
    private var mayBeInSync: [NodeID] {
        guard let proposal else { return assignment.inSync }
        return assignment.inSync + proposal.content.nodes.filter { !assignment.inSync.contains($0) }
    }

    mutating func advanceHighWatermark() {
        // Each append comes here before it is durable, and should not have to wait for the lists below to be loaded.
        guard durableEnd > highWatermark else { return }
        guard !isUnderMinInSync else { return }
        var committed = durableEnd
        for member in mayBeInSync where member != node {
            let follower = followers.first { $0.node == member }
            committed = min(committed, follower.map(reached) ?? .zero)
        }
        highWatermark = max(highWatermark, committed)
    }

    /// With `write.caching`, a replica reports as durable what outlives its process.
    func reached(_ follower: FollowerProgress) -> Offset { follower.durableEnd }

    func index(of node: NodeID) -> Int? { followers.firstIndex { $0.node == node } }
}
