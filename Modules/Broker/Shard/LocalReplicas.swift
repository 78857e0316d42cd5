// SPDX-License-Identifier: Apache-2.0

internal import Metadata
internal import NodeRuntime
internal import Primitives
internal import StorageEngine

/// What one shard has counted while it opened and removed replicas.
package struct ReplicaCounters: Sendable {
    package fileprivate(set) var recoveryNanoseconds: Int64 = 0
    package private(set) var recoveredByteCount: UInt64 = 0
    package private(set) var cutByteCount: UInt64 = 0
    /// The bytes and records that were appended to partitions that this shard no longer has.
    package private(set) var departedByteCount: UInt64 = 0
    package private(set) var departedRecordCount: UInt64 = 0
    /// The bytes that were fetched from those partitions.
    package private(set) var departedFetchedByteCount: UInt64 = 0

    fileprivate mutating func recovered(_ report: RecoveryReport) {
        recoveredByteCount += UInt64(report.scannedByteCount)
        cutByteCount += UInt64(report.cutByteCount)
    }

    /// Keeps the counts of a partition that leaves this shard, so that the totals do not go down.
    fileprivate mutating func departed(_ partition: Partition) {
        departedByteCount += partition.traffic.appendedByteCount
        departedRecordCount += partition.traffic.appendedRecordCount
        departedFetchedByteCount += partition.traffic.fetchedByteCount
    }
}

/// Opens and deletes the replicas in a shard's table of partitions, as the metadata assigns them.
package final class LocalReplicas {
    /// The most names of deleted topics that a shard remembers.
    private static let deletedNameCountMax = 10_000

    private unowned let shard: BrokerShard
    /// The folders of deleted partitions that have been renamed but not yet removed.
    private var markedDeleted: [String] = []
    /// The topics deleted since the start. Producers may mistake a new topic of the same name for the old one.
    private var deletedNames: Set<String> = []
    /// The pauses between attempts to open the partitions that failed to open.
    private var openingBackoff = Backoff(firstMilliseconds: 100, atMost: .max)
    private var isOpeningSoon = false
    /// The end of metadata that may lack a replica merely because it has gone back in time. The folders of removed
    /// replicas are kept until the shard has followed that metadata as a registered broker.
    private var doubtedEnd: Offset?

    init(shard: BrokerShard) { self.shard = shard }

    /// Opens or deletes a replica of this shard, and gives it its role, as the present metadata says.
    ///
    /// - Parameter hasPast: See `open`.
    func update(_ id: PartitionID, hasPast: Bool) {
        guard let topic = shard.image.topic(id.topic), let known = shard.image.partition(id) else { return }
        guard known.replicas.contains(shard.node.id) else { return deleteIfDeparted(id) }
        let partition =
            shard.partitions[id]
            ?? open(id, topic: topic.name, shard.updates.settings(of: topic.name), hasPast: hasPast)
        if let partition { shard.roles.assign(known, to: partition) }
    }

    // MARK: Opening

    /// Makes every shard open its partitions and start maintaining them. Runs on the controller's shard.
    ///
    /// The request goes through the same mailboxes as the metadata image, so it arrives after the image.
    package func openOnAllShards(then done: @escaping () -> Void) {
        shard.runOnAllAtOnce({ shard, reply in shard.replicas.start { reply(()) } }) { done() }
    }

    private func start(then done: @escaping () -> Void) {
        let start = shard.now
        // A standalone node has received only the current image and no deltas, so apply it here.
        shard.follow(.all)
        let own = shard.image.topicsByName().flatMap(\.partitionIDs).filter { shard.shard(of: $0) == shard.index }
        openAssigned(own[...]) { [unowned shard] in
            shard.metrics.replicas.recoveryNanoseconds = shard.now.nanoseconds - start.nanoseconds
            shard.synchronizer.createJournal()
            // Purge the segments that the previous process removed. A full disk also needs retention now.
            for partition in shard.partitions.values { shard.maintenance.purge(partition) }
            if shard.directory == .full { shard.maintenance.maintainSoon(shard.partitions.keys) }
            shard.maintenance.start()
            done()
        }
    }

    /// After a crash, each log keeps a descriptor until it has been synchronized. When none is left, this lets the loop
    /// run, which synchronizes many logs at the same time.
    private func openAssigned(_ ids: ArraySlice<PartitionID>, then done: @escaping () -> Void) {
        var rest = ids
        while let id = rest.first {
            guard !shard.resources.descriptors.mustPauseOpening() else {
                shard.schedule(afterMilliseconds: 5) { [self, rest] in openAssigned(rest, then: done) }
                return
            }
            rest.removeFirst()
            if shard.partitions[id] == nil, shard.image.partition(id)?.replicas.contains(shard.node.id) == true {
                update(id, hasPast: true)
            }
        }
        done()
    }

    /// Retries the partitions that could not be opened, after a pause that doubles while any of them still fails.
    private func openLeftOutSoon() {
        guard !isOpeningSoon else { return }
        isOpeningSoon = true
        let pause = min(openingBackoff.nextMilliseconds(), shard.limits.retentionCheckMilliseconds)
        shard.schedule(afterMilliseconds: pause) { [self] in
            isOpeningSoon = false
            openLeftOut()
            if shard.metrics.unopened.isEmpty { openingBackoff.reset() }
        }
    }

    /// Retries the partitions that could not be opened, for example because of a full disk or a lack of descriptors.
    func openLeftOut() {
        for (id, _) in shard.metrics.unopened.sorted(by: { $0.key < $1.key }) {
            guard let topic = shard.image.topic(id.topic), let partition = shard.image.partition(id),
                partition.replicas.contains(shard.node.id)
            else {
                shard.metrics.unopened[id] = nil
                continue
            }
            let settings = PartitionSettings(shard.configs, topic: topic.name)
            // Other replicas may have accepted records in the meantime.
            if let opened = open(id, topic: topic.name, settings, hasPast: true) {
                shard.roles.assign(partition, to: opened)
            }
        }
    }

    /// Opens the log of a replica, creating it if necessary. The replica has no role yet.
    ///
    /// - Parameter hasPast: Whether the partition existed before. If so, a newly created log must be compared with the
    ///   other replicas before it leads, even if the controller still considers this replica in sync.
    private func open(_ id: PartitionID, topic: String, _ settings: PartitionSettings, hasPast: Bool) -> Partition? {
        let folder = LogDirectory.folder(topicName: topic, index: id.index)
        do {
            let wasHere = shard.disk.exists(folder)
            let had = try shard.witness.end(of: id)
            var log = try PartitionLog(
                opening: folder, of: id, configuration: settings.log, isKnownOwner: had != .nothing,
                knownStart: had == .nothing ? nil : had.logStart,
                at: shard.wallClock, on: shard.blockingDisk)
            // A checkpoint has the high watermark too, but a quiet partition gets none.
            if had.isHeld(by: &log) { log.committedOffset = max(log.committedOffset, had.offset) }
            if let stray = log.recovery.strayFolder {
                shard.logger.warning("\(folder) names no topic; it was renamed to \(stray)")
            }
            shard.metrics.replicas.recovered(log.recovery)
            let partition = Partition(id: id, topic: topic, node: shard.node.id, log: log, settings: settings)
            partition.damage.repairer = shard.repairer
            partition.damage.isDoubtful = !log.damages.isEmpty
            let isWhole = followsOrderlyStop && log.recovery.wasClean && log.damages.isEmpty
            partition.recovery.mustAskPeers = wasHere ? !isWhole : hasPast
            shard.witness.opened(partition, having: had)
            // Producers that have not noticed the deletion continue their sequence numbers.
            if !wasHere, deletedNames.contains(topic) { partition.withLog { $0.admitUnknownProducers() } }
            shard.partitions[id] = partition
            shard.resources.opened(partition)
            if !log.damages.isEmpty { shard.repairer.enroll(partition) }
            // Recovered records are not known to be durable until they have been synchronized.
            shard.markAwaited(partition)
            shard.metrics.unopened[id] = nil
            shard.note(diskRefuses: false, id)
            if log.recovery.cutByteCount > 0 {
                shard.logger.notice("\(log.folder): cut \(log.recovery.cutByteCount) bytes of an unfinished write")
            }
            return partition
        } catch {
            let hasFailedBefore = shard.metrics.unopened.updateValue("\(topic)-\(id.index)", forKey: id) != nil
            shard.note(diskRefuses: error.isRefusal, id)
            shard.logger.error("partition \(topic)-\(id.index) cannot be opened: \(error)", limitedBy: "unopened \(id)")
            // Retry soon, since no other broker can lead meanwhile and the cause may be brief: another shard is
            // removing the folder of an earlier topic of this name, or descriptors are short. A bad sector is slow to
            // read again, so that case waits for the periodic retry.
            if case .disk(let fault) = error {
                shard.noteFault(.disk(fault))
                if fault.isUnreadable { return nil }
            }
            if hasFailedBefore, case .foreignPartition(_, let found) = error {
                shard.dataDirectory.putAsideLeftover(of: found, in: folder)
            }
            openLeftOutSoon()
            return nil
        }
    }

    /// Replaces an open replica with what recovery finds in its folder.
    func reopen(_ old: Partition) {
        shard.partitions[old.id] = nil
        shard.roles.follow(old, in: old.leaderEpoch)
        shard.metrics.replicas.departed(old)
        shard.resources.reviewSoon(old)
        old.withLog { $0.abandon(on: shard.disk) }
        guard let new = open(old.id, topic: old.topic, old.settings, hasPast: true) else { return }
        new.follow(in: old.leaderEpoch)
        new.recovery.mustAskPeers = old.recovery.mustAskPeers
        update(old.id, hasPast: true)
    }

    /// Whether cleanly closed logs can be trusted to hold everything that this broker acknowledged.
    var followsOrderlyStop: Bool {
        shard.node.stoppedInOrder
            && (!shard.isRegistered || shard.image.broker(shard.node.id)?.followsOrderlyStop == true)
    }

    // MARK: Deleting

    /// Notes whether new metadata continues what this shard had. That of a rebuilt quorum may not.
    func noteHistory(_ new: MetadataHistory, endingAt end: Offset, after old: MetadataHistory) {
        if !old.isEmpty, new.relation(to: old.position) != .includes { doubtedEnd = end }
    }

    /// Notes that the replicas reflect metadata that has this broker's registration.
    func settled(upTo end: Offset) {
        if let doubtedEnd, doubtedEnd <= end { self.doubtedEnd = nil }
    }

    /// Notes the deletion of a topic. Its replicas are deleted one by one.
    func forget(_ topic: DeletedTopic) {
        shard.metrics.unopened = shard.metrics.unopened.filter { $0.key.topic != topic.id }
        shard.refusals = shard.refusals.filter { $0.key.topic != topic.id }
        if deletedNames.count >= Self.deletedNameCountMax { deletedNames.removeAll() }
        deletedNames.insert(topic.name)
    }

    /// Deletes a replica that was reassigned to other brokers.
    ///
    /// This must wait for the broker's registration. Until then it may be replaying old metadata, in which a partition
    /// moved away that has since moved back.
    func deleteIfDeparted(_ id: PartitionID) {
        if shard.isRegistered, shard.image.partition(id)?.replicas.contains(shard.node.id) == false {
            deleteReplica(id)
        }
    }

    /// Deletes a replica that is no longer assigned to this broker, including its records.
    func deleteReplica(_ id: PartitionID) {
        shard.withdrawals.forget(id)
        shard.witness.forget(id)
        guard let partition = shard.partitions.removeValue(forKey: id) else { return }
        shard.roles.stopLeading(partition, because: shard.image.partition(id) == nil ? .partitionGone : .notLeader)
        shard.metrics.replicas.departed(partition)
        shard.resources.reviewSoon(partition)
        let isKept = doubtedEnd != nil
        let suffix = isKept ? LogDirectory.straySuffix : nil
        do throws(LogFault) {
            let folder = try partition.withLog { log throws(LogFault) in try log.markDeleted(as: suffix, on: shard.disk)
            }
            if isKept { shard.dataDirectory.noteKept(folder) } else { markedDeleted.append(folder) }
        } catch {
            shard.logger.error("\(partition.folder) cannot be deleted: \(error)")
            shard.noteFault(error)
        }
    }

    /// Removes the folders that this publication deleted, with one directory synchronize for all of them.
    func removeDeleted() {
        guard !markedDeleted.isEmpty else { return }
        let folders = markedDeleted
        markedDeleted = []
        let ticket = shard.nextTicket()
        shard.awaitDisk(ticket) { [self] outcome in
            // After a fault, the next start removes them.
            if case .failed(let fault) = outcome { return shard.noteFault(.disk(fault)) }
            for folder in folders { shard.dataDirectory.removeFolder(folder) }
        }
        shard.disk.submitSynchronize(paths: [""], then: nil, ticket: ticket)
    }
}
