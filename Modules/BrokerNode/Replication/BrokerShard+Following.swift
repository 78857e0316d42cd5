// SPDX-License-Identifier: Apache-2.0

internal import ControllerNode
internal import Metadata
internal import Primitives
internal import Replication
internal import StorageEngine
internal import WireProtocol

extension BrokerShard {
    /// Takes a leader's frame, wherever its partitions live on this broker; `reply` gets what became of each, when all that
    /// was appended is durable.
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

    /// Carries out one order a turn of the loop: each waits for several synchronizes, and a broker that returns with an empty
    /// disk gets one for every partition.
    private func discardInTurn(_ body: @escaping () -> Void) {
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

    private func follow(
        _ append: ReceivedAppend, in partition: Partition?, reply: @escaping (AppendAnswer) -> Void
    ) {
        guard let partition else { return reply(.notHere) }
        let epoch = append.header.leaderEpoch
        guard epoch >= partition.leaderEpoch else { return reply(.fenced(current: partition.leaderEpoch)) }
        if epoch > partition.leaderEpoch {
            follow(partition, in: epoch)
        } else if partition.isLeader {
            // The controller gives an epoch to one broker only.
            logger.error(
                "\(partition.folder): another broker claims to lead in epoch \(epoch)", limitedBy: "two leaders")
            return reply(.failed)
        }
        // A full disk has what it has, and can say so.
        let needsSpace = !append.batches.isEmpty || append.header.order.dropsRecords
        guard directory == .healthy || directory == .full && !needsSpace else { return reply(.failed) }
        let reply = replicator.answering(append, in: partition, reply)
        do throws(LogFault) {
            try cutUnprovable(partition)
            try giveUpUnmendable(partition, in: epoch)
            // Whether what is damaged belongs there at all, comparing tells: another history is cut with its damage. Only
            // a whole log counts as in sync.
            if partition.isDoubtful, !partition.log.damages.isEmpty, append.header.order == .append {
                return reply(.failed)
            }
            let reply = partition.isDoubtful ? Self.acceptingWhole(partition, reply) : reply
            let hadStaged = partition.hasStaged
            let wasMatched = partition.isMatched
            let logStart = partition.log.logStartOffset
            try partition.replicate(
                append.header, append.batches, at: wallClock, on: disk,
                mayDiscard: { lossReports.mayDiscard($0, of: partition, in: epoch) }, reply: reply)
            replicator.metrics.receivedByteCount += UInt64(append.batches.count)
            if !wasMatched, partition.isMatched { lossReports.becomeDue() }
            if partition.log.logStartOffset > logStart { maintainSoon([partition.id]) }
            if !hadStaged, partition.hasStaged { markDirty(partition) }
            markAwaited(partition)
        } catch {
            noteFault(error)
            reply(.failed)
        }
    }

    /// Begins a log anew that no other replica can mend, unless the cluster counts on it: then an operator decides.
    private func giveUpUnmendable(_ partition: Partition, in epoch: LeaderEpoch) throws(LogFault) {
        guard partition.unmendableIn == epoch, !partition.log.damages.isEmpty,
            let known = image.partition(partition.id), known.leaderEpoch == epoch,
            !known.inSyncReplicas.contains(node.id), !known.eligibleLeaderReplicas.contains(node.id)
        else { return }
        let start = partition.log.logStartOffset
        guard lossReports.mayDiscard(.restart(at: start), of: partition, in: epoch) else { return }
        try partition.withLog { log throws(LogFault) in try log.resetDiscarding(to: start, on: disk) }
        partition.discarded()
        (partition.mustAskPeers, partition.isDoubtful, partition.unmendableIn) = (true, false, nil)
        logger.notice(
            "\(partition.folder): copied anew, as the leader has compacted what is damaged here and cannot mend it")
    }

    /// Only a log without damage accepts anything.
    private static func acceptingWhole(
        _ partition: Partition, _ reply: @escaping (AppendAnswer) -> Void
    ) -> (AppendAnswer) -> Void {
        { answer in
            if case .accepted = answer, !partition.log.damages.isEmpty { return reply(.failed) }
            reply(answer)
        }
    }
}
