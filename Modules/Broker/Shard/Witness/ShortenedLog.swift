// SPDX-License-Identifier: Apache-2.0

internal import ClusterControl
internal import Metadata
internal import NodeRuntime
internal import Primitives
internal import StorageEngine

// A replica that lacks records which it had committed does not lead. It gets them from another replica, or an operator
// gives them up: by an unclean election, or in a standalone node by a setting.

extension Partition {
    /// The end of the committed records that this replica had and lacks now; nil if there are none.
    var missingEnd: Offset? { recovery.lostEnd.flatMap { inspectLog($0.isMissing) ? $0.offset : nil } }

    /// Stops waiting for lost records that an unclean election or a failback has given up since.
    func forgoAbandoned(in image: MetadataImage) {
        guard let lost = recovery.lostEnd else { return }
        let losses = image.losses(of: id).filter { $0.leaderEpoch > lost.epoch && $0.cause == nil }
        if losses.count == 1, losses[0].electedLeader == node, losses[0].logEnd == nil {
            recovery.forgone = (losses[0].leaderEpoch, lost.offset)
        }
        var limits = losses.map { $0.logEnd ?? .zero }
        if let cut = image.mirrorPartition(id).cut, cut.epoch > lost.epoch { limits.append(cut.offset) }
        if let limit = limits.min(), limit < lost.offset {
            recovery.lostEnd = CommittedEnd(limit, epoch: .none, logStart: lost.logStart)
        }
    }
}

extension ReplicaRoles {
    /// Whether an elected replica has lost records that another one is known to have. It is then not worth catching
    /// up, because the witness may be a moment older than the last commit.
    func mustGiveWay(_ partition: Partition, _ image: PartitionImage) -> Bool {
        partition.missingEnd != nil
            && (image.inSyncReplicas + image.eligibleLeaderReplicas).contains { $0 != shard.node.id }
    }

    /// Aborts the open transactions of a log that is about to lead after an operator has given up its last records.
    /// Their markers may be among those. A transaction would then stay open for ever, or its producer's next marker
    /// would decide it too.
    ///
    /// - Returns: False if the markers cannot be written.
    func abortUndecided(of partition: Partition, in epoch: LeaderEpoch) -> Bool {
        let (end, wall) = (partition.log.logEndOffset, shard.wallClock)
        let endsBeforeElection = shard.image.loss(of: partition.id, endingEpoch: partition.log.latestEpoch) != nil
        if endsBeforeElection || end < partition.recovery.acceptedEnd ?? .zero, !partition.isLeader,
            !partition.mirror.belongsToSource, !partition.log.openTransactions.isEmpty
        {
            do {
                try partition.withLog { log in
                    try log.endTransactions(begunBefore: end, committing: { _ in false }, epoch: epoch, at: wall)
                    try log.writeStaged(on: shard.blockingDisk)
                }
            } catch {
                if let fault = error as? LogFault { shard.noteFault(fault) }
                return false
            }
            shard.logger.warning(
                "\(partition.folder) aborts the transactions that are open at offset \(end), because their outcomes may "
                    + "be among its lost records")
        }
        partition.recovery.acceptedEnd = nil
        return true
    }

    /// Asks the controller to elect another replica, or none. An unfinished copy that stays elected tries again.
    func resign(_ partition: Partition) {
        guard let image = shard.image.partition(partition.id), let broker = shard.image.broker(shard.node.id) else {
            return
        }
        let cause =
            partition.missingEnd.map { "it has lost committed records before offset \($0)" }
            ?? "its compacted log is incomplete, and no replica has supplied the rest"
        shard.logger.error(
            "\(partition.folder) cannot lead: \(cause). Start the other replicas. If it still has no leader, run "
                + "'myelin partition elect-leader --unclean'", limitedBy: "resignation")
        guard partition.missingEnd == nil else { return shard.withdrawals.begin(partition) }
        let proposal = InSyncProposal(
            partition: partition.id, leaderEpoch: image.leaderEpoch, partitionEpoch: image.partitionEpoch,
            inSyncReplicas: [])
        shard.command(AlterPartitions(broker: broker.id, epoch: broker.epoch, proposals: [proposal])) { _ in
            assignLater(partition)
        }
    }
}

/// A log of a standalone node that has lost committed records.
package struct ShortenedLog: Sendable {
    private static let namedCountMax = 10

    private let folder: String
    private let had: CommittedEnd
    private let logEnd: Offset

    /// Those of the shard's open logs that neither the tier has nor a decision has given up.
    package static func all(on shard: BrokerShard) -> [ShortenedLog] {
        shard.partitions.values.compactMap { partition in
            partition.forgoAbandoned(in: shard.image)
            guard let had = partition.recovery.lostEnd, let missing = partition.missingEnd,
                missing > partition.tier.pointer?.end ?? .zero
            else { return nil }
            return ShortenedLog(folder: partition.folder, had: had, logEnd: partition.log.writtenOffset)
        }
    }

    /// Lets the shard's replicas lead without their lost records.
    package static func accept(on shard: BrokerShard) {
        for partition in shard.partitions.values where partition.recovery.lostEnd != nil {
            partition.recovery.acceptedEnd = partition.missingEnd
            partition.recovery.lostEnd = nil
            shard.witness.note(partition)
        }
        // The registration writes the table, so the witness has forgotten them before the node serves.
        shard.witness.collect()
    }

    /// The id by which an operator accepts exactly these losses, and a text that lists them.
    package static func describe(_ losses: [ShortenedLog]) -> (id: String, text: String) {
        let sorted = losses.sorted { $0.folder < $1.folder }
        let facts = sorted.map { "\($0.folder) \($0.had.offset) \($0.had.epoch) \($0.logEnd)" }.joined(separator: " ")
        let named = sorted.prefix(namedCountMax).map {
            "\($0.folder) reached offset \($0.had.offset) and now ends at \($0.logEnd)"
        }
        let rest = sorted.count > named.count ? ["\(sorted.count - named.count) more partitions have gone back"] : []
        return (
            "records-" + String(CRC32C.checksum(of: SharedBytes(facts)), radix: 16),
            (named + rest).joined(separator: ", ")
        )
    }
}
