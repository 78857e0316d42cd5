// SPDX-License-Identifier: Apache-2.0

public import Primitives

extension LeaderReplica {
    /// Handles a follower's answer that arrived over the current link.
    ///
    /// - Parameter epoch: The leader epoch that the answer is for. Answers for other epochs are ignored.
    public mutating func acknowledged(
        from node: NodeID, _ answer: AppendAnswer, in epoch: LeaderEpoch, at now: Instant, epochs: some EpochTable
    ) {
        guard epoch == leaderEpoch, let index = index(of: node), followers[index].phase != .away else { return }
        switch answer {
        case .accepted(let logEnd, let durableEnd, let logStart):
            followers[index].logStart = logStart
            accept(index, logEnd: logEnd, durableEnd: min(durableEnd, logEnd), at: now)
        case .diverged(let status): resolve(index, status, epochs)
        case .fenced(let current):
            guard current > leaderEpoch else { return }
            newerEpoch = max(newerEpoch ?? current, current)
        case .notHere, .failed, .conflict:
            followers[index].refusesSince = followers[index].refusesSince ?? now
            followers[index].clearFlights()
            followers[index].phase = .resting(until: now.advanced(byMilliseconds: settings.retryMilliseconds))
        }
    }

    /// Whether this leader should give way to a follower that has committed records from `offset` on, which this log
    /// lacks. It does not if it may have committed other records there, because either choice would then lose some.
    ///
    /// - Parameter isEligible: Whether the metadata says that the follower has every committed record.
    public func yields(toRecordsFrom offset: Offset, ofEligible isEligible: Bool) -> Bool {
        highWatermark <= offset && (isEligible || epochStart <= offset)
    }

    private mutating func accept(_ index: Int, logEnd end: Offset, durableEnd: Offset, at now: Instant) {
        // A follower that is ahead of this leader cannot match it. Compare again after a pause.
        guard end <= logEnd else {
            followers[index].clearFlights()
            followers[index].phase = .resting(until: now.advanced(byMilliseconds: settings.retryMilliseconds))
            return
        }
        followers[index].refusesSince = nil
        switch followers[index].phase {
        case .waiting:
            followers[index].phase = .copying(reading: nil)
            followers[index].next = end
        case .copying: break
        // This answers an earlier message; the next comparison or order will give the current state.
        case .away, .resting, .comparing, .ordering: return
        }
        if followers[index].isMatched {
            followers[index].logEnd = max(followers[index].logEnd, end)
            followers[index].durableEnd = max(followers[index].durableEnd, durableEnd)
        } else {
            // The follower may have lost its disk while the link was down, so its earlier offsets are replaced.
            followers[index].isMatched = true
            (followers[index].logEnd, followers[index].durableEnd) = (end, durableEnd)
        }
        followers[index].landed(upTo: end)
        followers[index].noteCaughtUp(reached: reached(followers[index]), leaderEnd: logEnd, at: now)
        advanceHighWatermark()
    }

    /// Finds where the logs diverge, by epochs alone (KIP-101, KIP-279). Each order drops only records that this log
    /// does not have. The follower answers with its new status, and this repeats until the logs agree.
    private mutating func resolve(_ index: Int, _ status: ReplicaStatus, _ epochs: some EpochTable) {
        switch followers[index].phase {
        case .away, .resting: return
        // The follower reported this status before, and the resulting order is pending.
        case .waiting(because: status), .ordering(_, _, because: status): return
        case .waiting, .ordering, .comparing, .copying: break
        }
        followers[index].clearFlights()
        if status.logEnd < logStart || status.isEmpty && status.logEnd > logEnd {
            return restart(index, status)
        }
        let known = epochs.lastEpoch(atOrBefore: status.lastEpoch)
        let isKnown = known?.epoch == status.lastEpoch && status.logEnd <= known?.offset ?? .zero
        if status.isEmpty || isKnown || status.logEnd == logStart {
            followers[index].next = status.logEnd
            followers[index].phase = .copying(reading: nil)
            followers[index].mustConfirm = true
            return
        }
        let target = known ?? OffsetAndEpoch(logStart, .none)
        guard target.offset >= status.logStart else { return restart(index, status) }
        followers[index].phase = .ordering(
            .cut(to: target, ifEnding: status.end), previous: target, because: status)
    }

    private mutating func restart(_ index: Int, _ status: ReplicaStatus) {
        followers[index].phase = .ordering(
            .restart(at: logStart, ifEnding: status.end), previous: OffsetAndEpoch(logStart, .none),
            because: status)
    }
}
