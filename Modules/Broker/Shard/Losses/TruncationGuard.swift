// SPDX-License-Identifier: Apache-2.0

internal import Metadata
internal import NodeRuntime
package import Primitives
internal import Replication
internal import StorageEngine

/// Committed records that a follower has and its leader lacks.
package struct LogConflict: Hashable, Sendable {
    package let offsets: Range<Offset>
    let leaderEpoch: LeaderEpoch
}

/// Keeps a follower from dropping committed records on the order of a leader that has gone back in time.
///
/// It relies only on the follower's own high watermark, so it also holds when nothing has noticed the leader's loss.
/// - SeeAlso: docs/contributing/decisions/0084-committed-records-stay.md
struct TruncationGuard {
    let shard: BrokerShard

    /// The answer with which a follower refuses to drop records as decided, or nil if it may.
    func refusal(of decision: FollowerDecision, after header: AppendHeader, in partition: Partition) -> AppendAnswer? {
        guard shard.lossReports.mayDiscard(decision, of: partition, in: header.leaderEpoch) else { return .failed }
        // What lies before the leader's log start was removed by retention or a trim.
        var start = max(partition.log.logStartOffset, header.logStart)
        if case .cut(let offset) = decision { start = max(start, offset) }
        guard start < partition.highWatermark, !isLossAccepted(in: partition) else { return nil }
        let conflict = LogConflict(offsets: start..<partition.highWatermark, leaderEpoch: header.leaderEpoch)
        if partition.damage.conflict != conflict {
            partition.damage.conflict = conflict
            shard.logger.error(
                "\(partition.folder): the leader of epoch \(header.leaderEpoch) lacks the committed offsets \(start) "
                    + "to \(partition.highWatermark - 1), so this replica keeps them and does not follow. "
                    + "Run 'myelin doctor'")
        }
        // An operator ends the conflict by moving this replica's folder away.
        shard.missingFiles.checkSoon(partition)
        return .conflict(from: start)
    }

    /// Whether an operator has given up records of this log: by an unclean election, by a failback, or by letting the
    /// topic acknowledge records that a power cut can take.
    private func isLossAccepted(in partition: Partition) -> Bool {
        let epoch = partition.status.lastEpoch
        shard.updates.refreshSettings(of: partition)
        return shard.image.loss(of: partition.id, endingEpoch: epoch) != nil
            || shard.image.mirrorPartition(partition.id).cut.map { epoch < $0.epoch } == true
            || partition.settings.writeCaching
    }

    /// Handles a follower's refusal on the leader, which gives up the partition if that loses nothing.
    func refused(by follower: NodeID, from offset: Offset, of partition: Partition, in epoch: LeaderEpoch) {
        // The end of the leadership may close the link whose reply is being handled.
        shard.schedule(afterMilliseconds: 0) {
            guard let known = shard.roles.currentImage(of: partition), let leader = partition.leadership?.replica,
                leader.leaderEpoch == epoch
            else { return }
            let isEligible = (known.inSyncReplicas + known.eligibleLeaderReplicas).contains(follower)
            guard leader.yields(toRecordsFrom: offset, ofEligible: isEligible) else { return }
            shard.logger.error(
                "\(partition.folder): broker \(follower) has committed records from offset \(offset) on that this "
                    + "replica lacks, so it stops leading")
            shard.withdrawals.begin(partition)
        }
    }
}

extension Partition {
    /// The conflict that keeps this replica from following its present leader.
    package var conflict: LogConflict? {
        damage.conflict.flatMap { $0.leaderEpoch == leaderEpoch && !isMatched ? $0 : nil }
    }
}
