// SPDX-License-Identifier: Apache-2.0

internal import ClusterControl
internal import Groups
internal import Metadata
internal import NodeRuntime
internal import Primitives
internal import Replication
internal import StorageEngine
internal import Transactions

/// Makes a shard's replicas lead or follow, and starts and stops the work that goes with leading.
struct ReplicaRoles {
    let shard: BrokerShard

    /// Takes the role that the metadata gives to a replica of this shard.
    func assign(_ image: PartitionImage, to partition: Partition) {
        shard.updates.refreshSettings(of: partition)
        noteTier(of: partition)
        noteMirror(of: partition)
        // A leader's frame may have brought a later epoch than the metadata has so far.
        guard image.leaderEpoch >= partition.leaderEpoch else { return }
        if shard.isRegistered, maybeBeginCut(partition, in: image.leaderEpoch) { return }
        if !shard.withdrawals.bars(partition), image.leader == shard.node.id, shard.isRegistered {
            if partition.isLeader, partition.leaderEpoch == image.leaderEpoch {
                reassign(partition, image)
            } else {
                lead(partition, image)
            }
        } else if partition.isLeader || image.leaderEpoch > partition.leaderEpoch {
            follow(partition, in: image.leaderEpoch)
        }
    }

    /// Ends a leadership of an earlier epoch ahead of the replica's turn. Call this before combining the replica with
    /// other facts of the present metadata, which may be the work of a later leader.
    func catchUp(_ partition: Partition) {
        guard let image = shard.image.partition(partition.id), image.leaderEpoch > partition.leaderEpoch,
            partition.isLeader
        else { return }
        assign(image, to: partition)
    }

    /// Nil if the replica has been deleted meanwhile, or the broker is stopping.
    func currentImage(of partition: Partition) -> PartitionImage? {
        shard.partitions[partition.id] === partition && !shard.isDraining ? shard.image.partition(partition.id) : nil
    }

    private func lead(_ partition: Partition, _ image: PartitionImage) {
        let isUnclean = shard.image.losses(of: partition.id).contains {
            $0.leaderEpoch == image.leaderEpoch && $0.cause == nil
        }
        if isUnclean, !partition.isLeader { partition.recovery.electedUncleanly(in: image.leaderEpoch) }
        partition.forgoAbandoned(in: shard.image)
        let isIncomplete = partition.neededEnd(toLead: image) != nil
        if isIncomplete { partition.recovery.mustAskPeers = true }
        let lacksTierEnd = partition.lacksTierEnd && partition.log.latestEpoch <= image.leaderEpoch
        guard !lacksTierEnd, !isIncomplete, !partition.recovery.mustAskPeers || image.replicas.count == 1 else {
            // Move to the new epoch now, so that earlier leaders are fenced.
            if image.leaderEpoch > partition.leaderEpoch { follow(partition, in: image.leaderEpoch) }
            if mustGiveWay(partition, image) { return resign(partition) }
            return lacksTierEnd ? restartAtTierEnd(partition) : shard.catchUpDriver.begin(partition)
        }
        // Either there is no other replica to ask, or all have been asked.
        partition.recovery.mustAskPeers = false
        // The log has records from a later leader, so this broker's metadata is stale.
        guard partition.log.latestEpoch <= image.leaderEpoch else {
            return shard.logger.warning(
                "\(partition.folder) is not led: its log has leader epoch \(partition.log.latestEpoch), and the metadata "
                    + "only \(image.leaderEpoch). If this lasts, the controllers' folders are older than this one",
                limitedBy: "later epoch")
        }
        // If the other replicas have been removed meanwhile, a late answer of theirs must not change a leader's log.
        shard.catchUpDriver.forget(partition.id)
        // A mirror gets its markers from the source, or writes them when it takes over.
        if partition.lacksMarkers, !partition.mirror.belongsToSource {
            if image.leaderEpoch > partition.leaderEpoch { follow(partition, in: image.leaderEpoch) }
            return writeLostMarkers(of: partition)
        }
        guard abortUndecided(of: partition, in: image.leaderEpoch) else { return assignLater(partition) }
        shard.replicator.metrics.visitCount += 1
        stopLeading(partition, because: .notLeader)
        // After an unclean election, new records take the offsets that an unfinished copy was still waiting for.
        do throws(LogFault) {
            try partition.withLog { log throws(LogFault) in
                try log.lowerCompactionBounds(to: log.logEndOffset, on: shard.blockingDisk)
            }
        } catch { shard.noteFault(error) }
        var replication = ReplicationSettings()
        replication.lagMillisecondsMax = shard.limits.replicaLagMilliseconds
        let assignment = assignment(of: partition, image)
        partition.lead(in: image.leaderEpoch, assignment, replication, at: shard.now)
        shard.usage?.beginCounting(partition)
        shard.replicator.lead(partition)
        if assignment.awaitsConfirmation { shard.replicator.consider(partition) }
        shard.replicator.metrics.leadershipCount += 1
        if isUnclean { shard.replicator.metrics.uncleanLeadershipCount += 1 }
        // No request waits yet, but the high watermark is not known until the log is durable.
        shard.markAwaited(partition)
        coordinate(partition)
        shard.tierWriter.follow(partition)
        shard.mirrors.follow(partition)
        shard.lossReports.becomeDue()
    }

    /// Updates a leader whose replicas, in-sync set or settings changed within the same epoch.
    private func reassign(_ partition: Partition, _ image: PartitionImage) {
        shard.replicator.metrics.visitCount += 1
        let assignment = assignment(of: partition, image)
        let now = shard.now
        let before = partition.leadership?.replica.assignment.inSync.count ?? assignment.inSync.count
        _ = partition.withLeader { $0.assignmentChanged(assignment, at: now) }
        shard.replicator.metrics.inSyncChanged(from: before, to: assignment.inSync.count)
        shard.replicator.lead(partition)
        if assignment.awaitsConfirmation { shard.replicator.consider(partition) }
    }

    private func assignment(of partition: Partition, _ image: PartitionImage) -> Assignment {
        var assignment = partition.assignment(image, ineligible: ineligible(for: partition, image))
        assignment.dispensable = dispensable(for: partition, image)
        return assignment
    }

    /// The members whose fault stops replication, if the healthy ones would suffice after a demotion. A slow broker is
    /// none of them, because it would catch up, rejoin and be dropped again.
    private func dispensable(for partition: Partition, _ image: PartitionImage) -> [NodeID] {
        let members = image.inSyncReplicas
        let healthyCount = members.count { !shard.image.isFaulty($0) }
        let inSyncMin = image.inSyncMin(configured: partition.settings.inSyncReplicasMin)
        guard healthyCount < members.count, healthyCount >= max(2, inSyncMin) else { return [] }
        return members.filter { id in
            shard.image.fault(of: id).map { $0.delaysReplication && $0 != .diskSlow } ?? false
        }
    }

    /// Replicas that the controller would not take into an in-sync set (KIP-841).
    private func ineligible(for partition: Partition, _ image: PartitionImage) -> [NodeID] {
        let inSyncMin = image.inSyncMin(configured: partition.settings.inSyncReplicasMin)
        return image.replicas.filter { id in
            !shard.image.isActive(id) || shard.image.excludes(id, from: image.inSyncReplicas, inSyncMin: inSyncMin)
        }
    }

    /// Updates a leader after its settings or the brokers of its replicas changed.
    func review(_ partition: Partition) {
        guard let image = shard.image.partition(partition.id), image.leaderEpoch == partition.leaderEpoch else {
            return catchUp(partition)
        }
        shard.updates.refreshSettings(of: partition)
        reassign(partition, image)
    }

    /// Makes the partition a follower in `epoch`, even if the new leader is not known yet.
    func follow(_ partition: Partition, in epoch: LeaderEpoch) {
        shard.replicator.metrics.visitCount += 1
        stopLeading(partition, because: .notLeader)
        shard.catchUpDriver.forget(partition.id)
        partition.follow(in: epoch)
    }

    /// Ends leadership: fails the pending requests and stops the partition's coordinator or loss ledger, if it has one.
    func stopLeading(_ partition: Partition, because failure: ProduceFailure) {
        shard.replicator.forget(partition.id)
        shard.usage?.endCounting(partition)
        if partition.topic == OffsetsTopic.name { shard.groups.stop(partition.id.index) }
        shard.queues.stopLeading(partition)
        shard.tierWriter.forget(partition.id)
        partition.tier.hasMissedStore = false
        shard.mirrors.forget(partition.id)
        shard.lossReports.ledgers.removeValue(forKey: partition.id)?.stop()
        if partition.topic == TransactionStateTopic.name { shard.transactions.stop(partition.id.index) }
        partition.failPending(failure)
        partition.wakeWatchers()
    }

    /// Starts the coordinator or ledger that the leader of an internal topic's partition runs.
    private func coordinate(_ partition: Partition) {
        switch InternalTopic(rawValue: partition.topic) {
        case .consumerOffsets:
            let coordinator = GroupCoordinator(limits: shard.limits.groups, entropy: shard.entropy.split())
            shard.groups.add(coordinator, of: partition).load(with: shard.queues.makeStore(in: partition))
        case .transactionState:
            let coordinator = TransactionCoordinator(limits: shard.limits.transactions)
            shard.transactions.add(coordinator, of: partition).load()
        case .lossManifest:
            let ledger = LossLedger(partition: partition, shard: shard)
            shard.lossReports.ledgers[partition.id] = ledger
            ledger.load()
        case .audit, .encryptionKeys, .erasures, .portal, .portalUsage, .schemas, .usage, nil: break
        }
    }
}
