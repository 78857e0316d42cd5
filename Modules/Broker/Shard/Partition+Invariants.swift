// SPDX-License-Identifier: Apache-2.0

internal import DequeModule
internal import Primitives
internal import Replication
internal import StorageEngine

extension Partition {
    func checkInvariants(thoroughly: Bool) {
        inspectLog { $0.checkInvariants(thoroughly: thoroughly) }
        precondition(!hasStaged, "\(folder): the round left appends staged from \(log.writtenOffset) on")
        precondition(isTiered || tier.pointer == nil, "\(folder) has a remote log pointer but is not tiered")
        if let leadership, leadership.replicator != nil {
            precondition(scheduled.isAwake || leadership.isSettled, "\(folder) sleeps, but has work for its followers")
        }
        guard case .open = log.state else { return }
        if let leadership { checkInvariants(of: leadership.replica) } else { checkInvariantsOfFollower() }
    }

    private func checkInvariants(of leader: LeaderReplica) {
        let (start, stable, written) = (log.logStartOffset, lastStableOffset, log.writtenOffset)
        precondition(start <= stable, "\(folder) starts at \(start) and is stable up to \(stable)")
        precondition(stable <= highWatermark, "\(folder) is stable up to \(stable) and committed to \(highWatermark)")
        // A log that was just opened calls less durable than the leaders before this one may have committed.
        let safe = max(leader.durableEnd, leader.epochStart)
        precondition(highWatermark <= safe, "\(folder) is committed up to \(highWatermark) and safe up to \(safe)")
        precondition(safe <= written, "\(folder) is safe up to \(safe) and written up to \(written)")
        precondition(leader.logEnd == written, "\(folder) replicates up to \(leader.logEnd) of \(written)")
        precondition(leader.leaderEpoch == leaderEpoch, "\(folder) leads in \(leader.leaderEpoch), not \(leaderEpoch)")
        precondition(log.latestEpoch <= leaderEpoch, "\(folder) leads in \(leaderEpoch) after \(log.latestEpoch)")
    }

    private func checkInvariantsOfFollower() {
        let written = log.writtenOffset
        // If the disk fails while the log restarts, the log may be left empty at its old start.
        let isEmpty = written == log.logStartOffset
        precondition(highWatermark <= written || isEmpty, "\(folder) is committed up to \(highWatermark) of \(written)")
        precondition(!hasDeadlines, "\(folder) follows in \(leaderEpoch), and clients wait for its high watermark")
        precondition(traffic.meter == nil, "\(folder) follows in \(leaderEpoch), and meters its writes")
    }
}
