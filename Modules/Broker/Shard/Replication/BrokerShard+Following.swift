// SPDX-License-Identifier: Apache-2.0

internal import ControllerNode
internal import Metadata
internal import NodeRuntime
internal import Primitives
internal import Replication
internal import StorageEngine
internal import WireProtocol

extension BrokerShard {
    /// Applies a leader's frame on the shards that own its partitions. `reply` gets the answer for each partition once
    /// everything appended is durable.
    func follow(_ appends: [ReceivedAppend], reply: @escaping ([ReplicaAnswer]) -> Void) {
        let items = appends.map { (id: Optional($0.partition), item: $0) }
        askPartitions(
            items,
            { shard, partition, append, reply in
                let answer = { (answer: AppendAnswer) in
                    reply(
                        ReplicaAnswer(
                            partition: append.partition, leaderEpoch: append.header.leaderEpoch, answer: answer))
                }
                guard append.header.order.dropsRecords else {
                    return shard.follow(append, in: partition, reply: answer)
                }
                shard.discardInTurn { shard.follow(append, in: shard.partitions[append.partition], reply: answer) }
            }, then: reply)
    }

    /// Runs one truncation per turn of the loop. Each waits for several synchronizes, and a broker that returns with an
    /// empty disk gets one for every partition.
    func discardInTurn(_ body: @escaping () -> Void) {
        discards.append(body)
        if discards.count == 1 { discardSoon() }
    }

    private func discardSoon() {
        schedule(afterMilliseconds: 0) { [self] in
            discards.first?()
            discards.removeFirst()
            if !discards.isEmpty { discardSoon() }
        }
    }

    private func follow(_ append: ReceivedAppend, in partition: Partition?, reply: @escaping (AppendAnswer) -> Void) {
        guard let partition else { return reply(.notHere) }
        let epoch = append.header.leaderEpoch
        guard epoch >= partition.leaderEpoch else { return reply(.fenced(current: partition.leaderEpoch)) }
        if epoch > partition.leaderEpoch {
            roles.follow(partition, in: epoch)
        } else if partition.isLeader {
            // The controller gives an epoch to one broker only.
            logger.error(
                "\(partition.folder): another broker claims to lead in epoch \(epoch)", limitedBy: "two leaders")
            return reply(.failed)
        }
        guard directory == .healthy || directory == .full && fitsFullDisk(append) else { return reply(.failed) }
        let reply = replicator.answering(append, in: partition, reply)
        do throws(LogFault) {
            try cutUnprovable(partition)
            try giveUpUnmendable(partition, after: append.header)
            // Only an undamaged log counts as in sync, so appends are refused. Comparisons are still answered: if the
            // damage lies in a divergent part of the log, truncation removes it.
            if partition.damage.isDoubtful, !partition.log.damages.isEmpty, append.header.order == .append {
                return reply(.failed)
            }
            let reply = partition.damage.isDoubtful ? Self.acceptingWhole(partition, reply) : reply
            let hadStaged = partition.hasStaged
            let wasMatched = partition.isMatched
            let logStart = partition.log.logStartOffset
            let leadersStart = try partition.replicate(
                append, at: wallClock, on: blockingDisk, logger: logger,
                refusal: { TruncationGuard(shard: self).refusal(of: $0, after: append.header, in: partition) },
                mayEmpty: { mayCopyAgain(partition, in: epoch) }, reply: reply)
            replicator.metrics.receivedByteCount += UInt64(append.batches.count)
            if !wasMatched, partition.isMatched { lossReports.becomeDue() }
            if partition.log.logStartOffset > logStart { maintenance.maintainSoon([partition.id]) }
            if let leadersStart { follow(logStart: leadersStart, in: partition) }
            if !hadStaged, partition.hasStaged { markDirty(partition) }
            markAwaited(partition)
        } catch {
            noteFault(error)
            reply(.failed)
        }
    }

    /// With a full disk, a follower still reports the state of its log. It also drops a log that the leader's start has
    /// passed, so that a trim or retention frees its disk too.
    private func fitsFullDisk(_ append: ReceivedAppend) -> Bool {
        guard append.batches.isEmpty else { return false }
        if case .restart = append.header.order { return true }
        return !append.header.order.dropsRecords
    }

    private func follow(logStart start: Offset, in partition: Partition) {
        guard !checkpointer.isAdvancingStart(of: partition, to: start) else { return }
        checkpointer.advanceStart(of: partition, to: start) { [self] hasMoved in
            if hasMoved { maintenance.maintainSoon([partition.id]) }
        }
    }

    /// Whether a follower that has missed what compaction removed may empty its log. An eligible one may, because it
    /// can be needed to fill the in-sync set, and an unfinished copy does not lead.
    private func mayCopyAgain(_ partition: Partition, in epoch: LeaderEpoch) -> Bool {
        guard let known = image.partition(partition.id), known.leaderEpoch == epoch else { return false }
        guard !known.inSyncReplicas.contains(node.id) else {
            logger.warning(
                "\(partition.folder) has lost compacted records, and is copied again once it is out of sync",
                limitedBy: "in sync behind compaction")
            return false
        }
        logger.notice(
            "\(partition.folder): copying the log again, because compaction has passed its end",
            limitedBy: "behind compaction")
        return true
    }

    /// Empties a log that no other replica can repair, so that it is copied again. If this replica is in sync or
    /// eligible to lead, the decision is left to an operator. So it is if the leader lacks committed records.
    private func giveUpUnmendable(_ partition: Partition, after header: AppendHeader) throws(LogFault) {
        let epoch = header.leaderEpoch
        guard partition.damage.unmendableIn == epoch, !partition.log.damages.isEmpty, partition.conflict == nil,
            partition.recovery.leadersEnd(header) >= partition.highWatermark,
            let known = image.partition(partition.id), known.leaderEpoch == epoch,
            !known.inSyncReplicas.contains(node.id), !known.eligibleLeaderReplicas.contains(node.id)
        else { return }
        let start = partition.log.logStartOffset
        guard lossReports.mayDiscard(.restart(at: start), of: partition, in: epoch) else { return }
        try partition.discard(because: "they cannot be repaired", logger, mayBeAcknowledged: true) {
            log throws(LogFault) in
            try log.resetDiscarding(to: start, on: blockingDisk)
        }
        partition.damage.clear()
        logger.notice(
            "\(partition.folder): copying the log again, because the leader has compacted the damaged range")
    }

    /// Wraps `reply` so that an acceptance becomes a failure while the log has damage.
    private static func acceptingWhole(
        _ partition: Partition, _ reply: @escaping (AppendAnswer) -> Void
    ) -> (AppendAnswer) -> Void {
        { answer in
            if case .accepted = answer, !partition.log.damages.isEmpty { return reply(.failed) }
            reply(answer)
        }
    }

    /// Truncates the log at damage that no later record proves to have been durable, or that reaches the log end.
    ///
    /// Call this only on a follower, or on a replica that is about to copy from a peer. Never call it on a replica that
    /// may have the only copy.
    func cutUnprovable(_ partition: Partition) throws(LogFault) {
        guard !partition.log.damages.isEmpty else { return }
        let log = partition.log
        let holes = log.damages.filter {
            $0.offsets.lowerBound >= log.durableOffset || $0.offsets.upperBound >= log.writtenOffset
        }
        guard let hole = holes.map(\.offsets.lowerBound).min() else { return }
        let cut = max(hole, log.logStartOffset)
        try partition.discard(because: "they begin with damage, and are copied again", logger, mayBeAcknowledged: true)
        { log throws(LogFault) in
            try log.truncateDiscarding(from: cut, on: blockingDisk)
        }
        if partition.log.damages.isEmpty { partition.damage.isDoubtful = false }
    }
}
