// SPDX-License-Identifier: Apache-2.0

internal import ClusterControl
internal import Groups
internal import Metadata
internal import Primitives
internal import Replication
internal import Settings
internal import StorageEngine

/// Reports to the controller what this shard knows about unclean elections. It works out what each manifest still lacks
/// whenever that may have changed, so no state has to survive a failure.
/// - SeeAlso: docs/contributing/decisions/0017-loss-manifest.md
final class LossReports {
    /// The pause between attempts while no controller answers.
    private static let retryMilliseconds: Int64 = 1_000

    private struct Pending: Hashable {
        let partition: PartitionID
        let leaderEpoch: LeaderEpoch
        /// The partition of the group coordinator that reports, or nil for a replica's report.
        let coordinator: PartitionIndex?

        init(_ loss: LossManifest, from coordinator: PartitionIndex? = nil) {
            (partition, leaderEpoch, self.coordinator) = (loss.partition, loss.leaderEpoch, coordinator)
        }
    }

    private unowned let shard: BrokerShard
    /// One ledger for each partition of `__loss_manifest` that this shard leads.
    var ledgers: [PartitionID: LossLedger] = [:]
    private var pending: Set<Pending> = []
    private var isAskingForTopic = false
    private var isScheduled = false

    init(shard: BrokerShard) { self.shard = shard }

    /// Schedules a check for missing reports after the current round's other work.
    func becomeDue() {
        guard !isScheduled, shard.image.hasLosses else { return }
        isScheduled = true
        shard.schedule(afterMilliseconds: 0) { [weak self] in
            self?.isScheduled = false
            self?.report()
        }
    }

    private func report() {
        let losses = shard.image.losses()
        guard !losses.isEmpty, shard.isRegistered else { return }
        for loss in losses {
            if let partition = shard.partitions[loss.partition] { report(loss, of: partition) }
            for (index, coordinatorDriver) in shard.groups.drivers.sorted(by: { $0.key < $1.key })
            where coordinatorDriver.isLoaded {
                reportGroups(of: coordinatorDriver, index, touchedBy: loss)
            }
        }
        if shard.index == BrokerShard.controllerShard { ensureTopic() }
        for ledger in ledgers.values { ledger.write() }
    }

    private func report(_ loss: LossManifest, of partition: Partition) {
        guard partition.leaderEpoch >= loss.leaderEpoch else { return }
        if partition.isLeader, loss.logEnd == nil {
            let end = partition.log.startOffset(ofEpochsFrom: loss.leaderEpoch)
            submit(.began(logEnd: end, highWatermark: partition.knownHighWatermark), to: loss)
        } else if let forgone = partition.recovery.forgone, forgone.election == loss.leaderEpoch,
            let end = loss.logEnd, end < forgone.end, loss.account(of: shard.node.id) == nil
        {
            // Only the witness still knows of these records.
            let account = ReplicaAccount(
                replica: shard.node.id, from: end, end: forgone.end, recordCount: forgone.end.distance(from: end),
                highWatermark: forgone.end)
            submit(.held(account), to: loss)
        } else if loss.awaited.contains(shard.node.id), partition.isLeader || partition.isMatched {
            // This replica leads, or its log is a prefix of the leader's, so it had nothing to discard.
            let end = min(partition.log.logEndOffset, loss.logEnd ?? partition.log.logEndOffset)
            submit(.held(ReplicaAccount(replica: shard.node.id, from: end, end: end)), to: loss)
        }
    }

    private func reportGroups(
        of coordinatorDriver: GroupCoordinatorDriver, _ index: PartitionIndex, touchedBy loss: LossManifest
    ) {
        guard let start = loss.lossStart, let topic = shard.image.topic(loss.partition.topic) else { return }
        let place = TopicPartition(topic: topic.name, partition: loss.partition.index)
        let known = Set(loss.groups.map(\.group))
        guard known.count < LossManifest.groupCountMax else { return }
        let touched = coordinatorDriver.coordinator.groupIDs.compactMap { group -> TouchedGroup? in
            guard !known.contains(group.rawValue),
                let committed = coordinatorDriver.coordinator.committedOffset(of: group, in: place),
                committed.isTouched(by: loss, from: start)
            else { return nil }
            return TouchedGroup(group: group.rawValue, committedOffset: committed.offset)
        }
        guard !touched.isEmpty else { return }
        let named = Array(touched.prefix(LossManifest.groupCountMax))
        submit(.committed(named, leftOutCount: Int32(touched.count - named.count)), to: loss, from: index)
    }

    private func submit(_ fact: ReportLoss.Fact, to loss: LossManifest, from coordinator: PartitionIndex? = nil) {
        let key = Pending(loss, from: coordinator)
        guard pending.insert(key).inserted else { return }
        let command = ReportLoss(partition: loss.partition, leaderEpoch: loss.leaderEpoch, fact: fact)
        shard.command(command) { [weak self] result in self?.answered(key, succeeded: (try? result.get()) != nil) }
    }

    private func answered(_ key: Pending, succeeded: Bool) {
        pending.remove(key)
        if succeeded { return becomeDue() }
        shard.schedule(afterMilliseconds: Self.retryMilliseconds) { [weak self] in self?.becomeDue() }
    }

    private func ensureTopic() {
        guard shard.image.topic(named: InternalTopic.lossManifest.name) == nil, !isAskingForTopic else { return }
        isAskingForTopic = true
        shard.command(EnsureInternalTopic(.lossManifest)) { [weak self] result in
            guard let self else { return }
            isAskingForTopic = false
            if case .success(.success) = result { return }
            shard.schedule(afterMilliseconds: Self.retryMilliseconds) { [weak self] in self?.becomeDue() }
        }
    }
}

// MARK: Before leading

extension LossReports {
    /// Records that the outcomes of the transactions that are open at `end` are lost.
    ///
    /// - Parameter reply: Told whether the replica may continue without them.
    func reportLostOutcomes(
        of id: PartitionID, at end: Offset, in epoch: LeaderEpoch, reply: @escaping (Bool) -> Void
    ) {
        shard.command(ReportLoss(partition: id, leaderEpoch: epoch, fact: .lacksOutcomes(end: end))) { result in
            if case .success(.success) = result { reply(true) } else { reply(false) }
        }
    }
}

// MARK: Before truncation

extension LossReports {
    /// Whether a follower may discard records that its leader does not have. If an unclean election lost them, the
    /// manifest must record them first, and until then the leader is told to try again.
    func mayDiscard(_ decision: FollowerDecision, of partition: Partition, in epoch: LeaderEpoch) -> Bool {
        let status = partition.status
        guard status.logStart < status.logEnd else { return true }
        // The manifest arrives together with its election, so wait until the metadata has that epoch.
        guard let known = shard.image.partition(partition.id), known.leaderEpoch >= epoch else { return false }
        guard let loss = shard.image.loss(of: partition.id, endingEpoch: status.lastEpoch) else { return true }
        let start: Offset
        switch decision {
        case .append, .answer: return true
        case .cut(let offset): start = offset
        // Records that the leader removed by retention do not count as lost.
        case .restart: start = max(status.logStart, min(loss.logEnd ?? status.logStart, status.logEnd))
        }
        if loss.account(of: shard.node.id)?.covers(start..<status.logEnd) == true { return true }
        // Building an account reads every discarded batch's header, so skip it while the leader retries.
        guard !pending.contains(Pending(loss)) else { return false }
        do throws(DiskFault) {
            let account = try partition.account(from: start, on: shard.disk)
            submit(.held(account), to: loss)
        } catch {
            shard.noteFault(.disk(error))
        }
        return false
    }
}

extension Partition {
    /// The highest high watermark that this replica knows, or nil if it knows none yet.
    var knownHighWatermark: Offset? { highWatermark > log.logStartOffset ? highWatermark : nil }

    func account(from start: Offset, on disk: any Disk) throws(DiskFault) -> ReplicaAccount {
        let found = try withLog { log throws(DiskFault) in
            try log.describeDiscarding(from: start, producerCountMax: ReplicaAccount.producerCountMax, on: disk)
        }
        return ReplicaAccount(
            replica: node, from: found.from, end: found.end, recordCount: found.recordCount,
            lastTimestamp: found.lastTimestamp, highWatermark: knownHighWatermark,
            producers: found.producers.map {
                LostProducer(
                    id: $0.id, epoch: $0.epoch, firstOffset: $0.firstOffset, lastOffset: $0.lastOffset,
                    recordCount: $0.recordCount)
            },
            leftOutProducerCount: Int32(clamping: found.leftOutBatchCount))
    }
}

extension CommittedOffset {
    /// Whether this offset was committed before the election and lies beyond the surviving records. Later commits refer
    /// to new records.
    fileprivate func isTouched(by loss: LossManifest, from start: Offset) -> Bool {
        offset > start && committedAt <= loss.time && leaderEpoch < loss.leaderEpoch
            && (topicID == .zero || topicID == loss.partition.topic)
    }
}
