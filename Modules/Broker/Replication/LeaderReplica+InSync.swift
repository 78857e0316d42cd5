// SPDX-License-Identifier: Apache-2.0

public import Primitives

extension LeaderReplica {
    /// The next change of the in-sync set to propose to the controller, if any. Only one is pending at a time.
    ///
    /// Members that have not been caught up for `lagMillisecondsMax` are removed. Replicas that have all committed
    /// records, and all records of earlier epochs, are added; they count for the high watermark at once, before the
    /// controller decides.
    public mutating func nextProposal(at now: Instant) -> InSyncProposal? {
        guard newerEpoch == nil else { return nil }
        if let pending = proposal {
            guard !pending.isUnderWay, pending.askAgainAt <= now else { return nil }
            proposal?.isUnderWay = true
            return pending.content
        }
        guard proposalsRestUntil ?? now <= now else { return nil }
        let going = followers.filter { isLagging($0, at: now) }.map(\.node)
        let coming = followers.filter { mayJoin($0, at: now) }.map(\.node)
        guard !going.isEmpty || !coming.isEmpty || assignment.awaitsConfirmation else { return nil }
        let members = assignment.replicas.filter { replica in
            if replica == node { return true }
            guard !assignment.ineligible.contains(replica), !going.contains(replica) else { return false }
            return assignment.inSync.contains(replica) || coming.contains(replica)
        }
        let content = InSyncProposal(
            leaderEpoch: leaderEpoch, partitionEpoch: assignment.partitionEpoch,
            members: members.map { .init(node: $0, brokerEpoch: brokerEpoch(of: $0)) })
        proposal = Proposal(content: content, isUnderWay: true, askAgainAt: now)
        return content
    }

    /// Handles the result of a proposal. It is ignored if newer metadata has superseded the proposal.
    public mutating func proposalAnswered(_ content: InSyncProposal, _ outcome: InSyncOutcome, at now: Instant) {
        guard proposal?.content == content else { return }
        let retryAt = now.advanced(byMilliseconds: settings.retryMilliseconds)
        switch outcome {
        case .committed(let epoch, let inSync):
            var newer = assignment
            (newer.partitionEpoch, newer.inSync, newer.awaitsConfirmation) = (epoch, inSync, false)
            proposal = nil
            assignmentChanged(newer, at: now)
        case .ineligible(let refused):
            if let index = index(of: refused) {
                followers[index].barredUntil = now.advanced(byMilliseconds: settings.lagMillisecondsMax)
            }
            (proposal, proposalsRestUntil) = (nil, retryAt)
            advanceHighWatermark()
        // An earlier attempt may have been applied, so the proposal counts until newer metadata arrives.
        case .stale: break
        case .unknown:
            proposal?.isUnderWay = false
            proposal?.askAgainAt = retryAt
        }
    }

    /// Whether the passing of time changes nothing, so that the caller needs no timer for this partition. Only an
    /// append, an answer, a new link or a new assignment ends that. A follower that is away does not, unless it holds
    /// up the high watermark.
    public var isSettled: Bool {
        guard newerEpoch == nil else { return true }
        return proposal == nil && !assignment.awaitsConfirmation && followers.allSatisfy(isSettled)
    }

    // MARK: Helpers

    private func isSettled(_ follower: FollowerProgress) -> Bool {
        if case .resting = follower.phase { return false }
        guard !hasNext(for: follower.node) else { return false }
        guard assignment.inSync.contains(follower.node) else {
            return !follower.isMatched || assignment.ineligible.contains(follower.node)
        }
        return follower.refusesSince == nil && reached(follower) >= logEnd
    }

    private func brokerEpoch(of replica: NodeID) -> Int64 { followers.first { $0.node == replica }?.brokerEpoch ?? -1 }

    func isLagging(_ follower: FollowerProgress, at now: Instant) -> Bool {
        guard assignment.inSync.contains(follower.node) else { return false }
        let hasRefused = follower.refusesSince.map { isOverdue(follower, since: $0, at: now) } ?? false
        return hasRefused || reached(follower) < logEnd && isOverdue(follower, since: follower.lastCaughtUp, at: now)
    }

    private func isOverdue(_ follower: FollowerProgress, since: Instant?, at now: Instant) -> Bool {
        let isDispensable = assignment.dispensable.contains(follower.node)
        let limit = isDispensable ? settings.dispensableLagMillisecondsMax : settings.lagMillisecondsMax
        return (since ?? Instant(nanoseconds: 0)).advanced(byMilliseconds: limit) <= now
    }

    private func mayJoin(_ follower: FollowerProgress, at now: Instant) -> Bool {
        !assignment.inSync.contains(follower.node) && !assignment.ineligible.contains(follower.node)
            && follower.isMatched && follower.brokerEpoch != nil && follower.barredUntil ?? now <= now
            && reached(follower) >= highWatermark && reached(follower) >= epochStart
    }
}
