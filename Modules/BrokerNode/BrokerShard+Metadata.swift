// SPDX-License-Identifier: Apache-2.0

package import ControllerNode
internal import Groups
internal import KafkaProtocol
internal import Metadata
internal import Primitives
internal import StorageEngine

extension BrokerShard {
    /// Names of deleted topics that are remembered.
    private static let deletedNameCountMax = 10_000

    /// Number of the shard that runs the controller of a node that is its own cluster.
    package static let controllerShard = 0

    /// Hands a command to the controller. The reply comes when every shard works on what the command led to.
    func command<Command: ControllerCommand>(
        _ command: Command, then continuation: @escaping (Result<Command.Outcome, SubmitRefusal>) -> Void
    ) {
        ask(
            Self.controllerShard,
            { shard, reply in
                guard let port = shard.controllerPort else { return reply(.failure(.unavailable(nil))) }
                port.submit(command) { result in
                    // Publications travel the same mailboxes before this question, so they are applied when it is answered.
                    shard.askAll({ $1(()) }) { (_: [Void]) in reply(result) }
                }
            }, then: continuation)
    }

    /// Sends a publication of the controller to all shards. Runs on the controller's shard.
    package func distribute(_ publication: MetadataPublication) {
        askAll({ shard, reply in reply(shard.apply(publication)) }) { [self] (_: [Void]) in
            if publication.delta.brokers.contains(where: isDeparting) { membership?.acknowledgeDeparture() }
        }
    }

    private func isDeparting(_ other: NodeID) -> Bool {
        guard other != node.id, let broker = image.broker(other) else { return false }
        return broker.isInControlledShutdown && !broker.isFenced
    }

    /// Makes this shard's partitions what the metadata says.
    func apply(_ publication: MetadataPublication) {
        let wasRegistered = isRegistered
        image = publication.image
        imageOffset = publication.nextOffset
        configs = EffectiveConfigs(settings: node.settings, image: image, node: node.id)
        brokerEpoch = image.broker(node.id)?.epoch ?? brokerEpoch
        if isRegistered, !wasRegistered, !followsOrderlyStop {
            // A copy of an earlier state: others have gone on since.
            for partition in partitions.values { partition.mustAskPeers = true }
        }
        if !publication.delta.losses.isEmpty { lossReports.becomeDue() }
        if !publication.delta.quotas.isEmpty { quotasChanged() }
        if publication.delta.hasOtherSecurity { securityChanged() }
        if publication.delta.configs.contains(where: \.isOfClientMetrics) {
            clientSubscriptions = image.clientMetrics()
        }
        let reconfigured = partitions(configuredBy: publication.delta.configs)
        // Before any in-sync set is judged: by an old minimum a leader would take for committed what it alone has.
        for partition in reconfigured {
            partition.settings = PartitionSettings(configs, topic: partition.topic)
        }
        maintainSoon(reconfigured.map(\.id))
        for topic in publication.delta.removedTopics { remove(topic) }
        if !publication.delta.brokers.isEmpty {
            reassignLed(with: Set(publication.delta.brokers))
            replicator.changed(publication.delta.brokers)
        }
        for topic in publication.delta.topics {
            let settings = PartitionSettings(configs, topic: topic.name)
            for partition in topic.partitions { apply(partition, of: topic, settings, hasPast: !wasRegistered) }
        }
        for partition in reconfigured where partition.isLeader {
            guard let image = image.partition(partition.id), image.leaderEpoch == partition.leaderEpoch else {
                continue
            }
            reassign(partition, image)
        }
        if isRegistered, !wasRegistered { deleteDepartedReplicas() }
        removeDeleted()
    }

    private func partitions(configuredBy resources: some Sequence<ConfigResource>) -> [Partition] {
        if resources.contains(where: \.affectsEveryTopic) { return Array(partitions.values) }
        let changed = Set(resources.compactMap(\.topicName))
        return changed.isEmpty ? [] : partitions.values.filter { changed.contains($0.topic) }
    }

    /// - Parameter hasPast: What is told may be true since long ago, of the process before this one.
    private func apply(
        _ delta: PartitionDelta, of topic: TopicDelta, _ settings: PartitionSettings, hasPast: Bool
    ) {
        let id = PartitionID(topic: topic.id, index: delta.index)
        guard shard(of: id) == index else { return }
        guard delta.new.replicas.contains(node.id) else { return isRegistered ? deleteReplica(id) : () }
        if delta.new.leaderEpoch != delta.old?.leaderEpoch { note(diskRefuses: false, id) }
        let partition = partitions[id] ?? open(id, topic: topic.name, settings, hasPast: hasPast || delta.old != nil)
        if let partition { assign(delta.new, to: partition) }
    }

    // MARK: Partitions

    /// Opens the log of a replica, made when it is new; it has no role yet.
    ///
    /// - Parameter hasPast: The partition has been there for longer. A log that is made for it now does not lead before it was
    ///   compared, even if the cluster believes in the one that it had before.
    func open(
        _ id: PartitionID, topic: String, _ settings: PartitionSettings, hasPast: Bool
    ) -> Partition? {
        let folder = LogDirectory.folder(topicName: topic, index: id.index)
        do {
            let wasHere = disk.exists(folder)
            let log = try PartitionLog(
                opening: folder, of: id, configuration: settings.log,
                at: wallClock, on: disk)
            metrics.recovered(log.recovery)
            let partition = Partition(id: id, topic: topic, node: node.id, log: log, settings: settings)
            partition.repairer = repairer
            partition.isDoubtful = !log.damages.isEmpty
            let isWhole = followsOrderlyStop && log.recovery.wasClean && log.damages.isEmpty
            partition.mustAskPeers = wasHere ? !isWhole : hasPast
            // Producers that do not know of the deletion yet go on counting.
            if !wasHere, deletedNames.contains(topic) { partition.withLog { $0.admitUnknownProducers() } }
            partitions[id] = partition
            if !log.damages.isEmpty { repairer.enroll(partition) }
            // What recovery found is not known to be durable before it has been synchronized.
            markAwaited(partition)
            metrics.unopened[id] = nil
            note(diskRefuses: false, id)
            reportRecovery(of: log)
            return partition
        } catch {
            let hasFailedBefore = metrics.unopened.updateValue("\(topic)-\(id.index)", forKey: id) != nil
            note(diskRefuses: error.isRefusal, id)
            logger.error("partition \(topic)-\(id.index) cannot be opened: \(error)", limitedBy: "unopened \(id)")
            // Another shard may be removing the folder of an earlier topic of this name, or descriptors be short for a moment: nobody
            // else can lead meanwhile. What lies on a bad sector takes long to find again, and waits for the regular look.
            if case .disk(let fault) = error {
                noteFault(.disk(fault))
                if fault.isUnreadable { return nil }
            }
            if hasFailedBefore, case .foreignPartition(_, let found) = error {
                putAsideLeftover(of: found, in: folder)
            }
            openLeftOutSoon()
            return nil
        }
    }

    /// Whether logs that were closed have all that this broker acknowledged.
    private var followsOrderlyStop: Bool {
        node.stoppedInOrder && (!isRegistered || image.broker(node.id)?.followsOrderlyStop == true)
    }

    private func reportRecovery(of log: PartitionLog) {
        if log.recovery.cutByteCount > 0 {
            logger.notice("\(log.folder): cut \(log.recovery.cutByteCount) bytes of an unfinished write")
        }
    }

    private func remove(_ topic: DeletedTopic) {
        for coordinatorDriver in groups.sorted(by: { $0.key < $1.key }).map(\.value) {
            coordinatorDriver.topicsDeleted([topic.name])
        }
        metrics.unopened = metrics.unopened.filter { $0.key.topic != topic.id }
        refusals = refusals.filter { $0.key.topic != topic.id }
        if deletedNames.count >= Self.deletedNameCountMax { deletedNames.removeAll() }
        deletedNames.insert(topic.name)
        for id in partitions.keys.sorted() where id.topic == topic.id { deleteReplica(id) }
    }

    /// Removes what was assigned elsewhere while this broker was away.
    ///
    /// Not before its registration: until then it may be hearing of the past, in which a partition left that has come back since.
    private func deleteDepartedReplicas() {
        for id in partitions.keys.sorted() {
            if let current = image.partition(id), !current.replicas.contains(node.id) { deleteReplica(id) }
        }
    }

    /// Gives a replica up that the metadata does not assign to this broker any more, with its records.
    private func deleteReplica(_ id: PartitionID) {
        guard let partition = partitions.removeValue(forKey: id) else { return }
        stopLeading(partition, because: image.partition(id) == nil ? .partitionGone : .notLeader)
        metrics.departed(partition)
        delete(partition)
    }

    private func delete(_ partition: Partition) {
        do throws(LogFault) {
            markedDeleted.append(try partition.withLog { log throws(LogFault) in try log.markDeleted(on: disk) })
        } catch {
            logger.error("\(partition.folder) cannot be deleted: \(error)")
            noteFault(error)
        }
    }

    /// Removes what this publication has deleted: one synchronize for all of it.
    private func removeDeleted() {
        guard !markedDeleted.isEmpty else { return }
        let folders = markedDeleted
        markedDeleted = []
        do throws(DiskFault) {
            try disk.synchronizeDirectory("")
        } catch {
            // The next start removes them.
            return noteFault(.disk(error))
        }
        for folder in folders { removeFolder(folder) }
    }

    /// Removes what is left of a deleted partition, off this thread.
    func removeFolder(_ folder: String) {
        let ticket = nextTicket()
        awaitDisk(ticket) { [self] outcome in
            if case .failed(let fault) = outcome { logger.warning("\(folder) cannot be removed: \(fault)") }
        }
        disk.submitRemove(folder, ticket: ticket)
    }
}

extension ConfigResource {
    fileprivate var affectsEveryTopic: Bool {
        switch self {
        case .topic, .clientMetrics: false
        case .broker, .brokerDefaults: true
        }
    }

    fileprivate var isOfClientMetrics: Bool {
        if case .clientMetrics = self { return true }
        return false
    }

    fileprivate var topicName: String? {
        if case .topic(let name) = self { return name }
        return nil
    }
}
