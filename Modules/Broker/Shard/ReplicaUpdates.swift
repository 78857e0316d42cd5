// SPDX-License-Identifier: Apache-2.0

internal import Metadata
internal import Primitives
internal import Replication
internal import StorageEngine

/// Brings a shard's replicas in line with its metadata image, in slices.
///
/// The shard takes each new image at once, and its replicas follow in the order of the publications. A replica that
/// waits for its turn acts like one on a broker that has not received the publication yet. Its step uses the newest
/// image, so it acts like several publications that were merged into one.
/// - SeeAlso: docs/contributing/internals/replication.md
final class ReplicaUpdates {
    private unowned let shard: BrokerShard
    private let work: SlicedWork
    /// The topics that the replicas had caught up with when the present work began. Nil if the broker was not
    /// registered during some of that work.
    private var settledTopics: TopicCatalog?
    /// How many publications have settings that not all of their partitions have got yet.
    private var reconfigurationCount = 0
    /// The settings that were last read from the present image. Steps mostly come topic by topic.
    private var lastSettings: (topic: String, settings: PartitionSettings)?

    init(shard: BrokerShard) {
        self.shard = shard
        work = SlicedWork(shard: shard)
    }

    /// Begins the work that a publication causes. The shard has its image already.
    func follow(_ delta: MetadataDelta, from before: TopicCatalog, wasRegistered: Bool) {
        lastSettings = nil
        if work.isDone || !wasRegistered { settledTopics = wasRegistered ? before : nil }
        if before.topic(named: InternalTopic.schemas.name) == nil { shard.schemaAdmission?.noticeSchemasTopic() }
        let isReconfiguring = !delta.configs.isEmpty
        if isReconfiguring {
            reconfigurationCount += 1
            addReconfiguration(of: delta.configs)
        }
        for topic in delta.removedTopics { addRemoval(of: topic, partitions: before.topic(topic.id)?.partitionIDs) }
        if !delta.brokers.isEmpty { addReassignment(after: Set(delta.brokers)) }
        if !delta.topics.isEmpty { addChanges(of: delta.topics, hasPast: !wasRegistered) }
        work.add(delta.tiers) { [unowned self] in if let partition = shard.partitions[$0] { followTier(of: partition) }
        }
        if shard.isRegistered, !wasRegistered {
            work.add(partitions: shard.partitions.values) { [unowned self] in shard.replicas.deleteIfDeparted($0.id) }
        }
        let registeredEnd = shard.isRegistered ? shard.imageOffset : nil
        work.proceed { [unowned self] in
            if let registeredEnd { shard.replicas.settled(upTo: registeredEnd) }
            if isReconfiguring { reconfigurationCount -= 1 }
            shard.replicas.removeDeleted()
        }
    }

    /// Calls `done` once the replicas reflect all publications so far, which may be before this returns.
    func whenApplied(_ done: @escaping () -> Void) { work.proceed(then: done) }

    /// Applies all publications now, because the broker is stopping.
    func finish() { work.finish() }

    func abandon() { work.abandon() }

    // MARK: Ahead of their turn

    /// Opens a partition that was just created, because a client has learned of it and should not be refused.
    func openEarly(_ id: PartitionID) -> Partition? {
        guard !work.isDone, let settledTopics, settledTopics.partition(id) == nil, shard.metrics.unopened[id] == nil,
            let topic = shard.image.topic(id.topic),
            // The folder would be that of a deleted topic with the same name, whose turn comes first.
            !shard.disk.exists(LogDirectory.folder(topicName: topic.name, index: id.index))
        else { return nil }
        shard.replicas.update(id, hasPast: false)
        return shard.partitions[id]
    }

    /// Call this before a partition gets a role or an in-sync set. With an outdated `min.insync.replicas`, a leader
    /// could commit records that no other replica has.
    func refreshSettings(of partition: Partition) {
        guard reconfigurationCount > 0 else { return }
        let settings = settings(of: partition.topic)
        shard.usage?.prepare(partition, for: settings)
        partition.settings = settings
        // The requests that wait for the disk need not wait any longer.
        if settings.writeCaching { shard.resources.buffers.flush(partition) }
    }

    func settings(of topic: String) -> PartitionSettings {
        if let lastSettings, lastSettings.topic == topic { return lastSettings.settings }
        let settings = PartitionSettings(shard.configs, topic: topic)
        lastSettings = (topic, settings)
        return settings
    }

    /// Gives a partition its folder and pointer in the tier, together with the role that goes with them.
    func followTier(of partition: Partition) {
        shard.roles.catchUp(partition)
        shard.roles.noteTier(of: partition)
        shard.mirrors.startMoved(of: partition)
        shard.tierWriter.follow(partition)
    }

    // MARK: Steps

    private func addReconfiguration(of resources: [ConfigResource]) {
        guard !resources.contains(where: \.isOfBrokers) else {
            return work.add(partitions: shard.partitions.values) { [unowned self] in reconfigure($0) }
        }
        let partitions = shard.partitions(ofTopics: Set(resources.compactMap(\.topicName)))
        work.add(partitions: partitions) { [unowned self] in reconfigure($0) }
    }

    private func reconfigure(_ partition: Partition) {
        guard shard.image.topic(partition.id.topic) != nil else { return }
        if partition.isLeader { shard.roles.review(partition) } else { refreshSettings(of: partition) }
        shard.tierWriter[partition.id]?.isOutlineCurrent = false
        shard.maintenance.maintainSoon([partition.id])
    }

    private func addRemoval(of topic: DeletedTopic, partitions: [PartitionID]?) {
        shard.replicas.forget(topic)
        let own = partitions?.filter { shard.partitions[$0] != nil } ?? []
        // These would describe the topic to the object store and the controller by an image that lacks it.
        for id in own {
            shard.tierWriter.forget(id)
            shard.mirrors.forget(id)
        }
        work.add(own) { [unowned self] in shard.replicas.deleteReplica($0) }
    }

    /// Re-evaluates the followers of the partitions led here, after these brokers joined, left or were fenced.
    private func addReassignment(after brokers: Set<NodeID>) {
        work.add(partitions: shard.partitions.values) { [unowned self] partition in
            let isConcerned = partition.leadership?.inspect { $0.assignment.replicas.contains(where: brokers.contains) }
            if isConcerned == true { shard.roles.review(partition) }
        }
    }

    /// - Parameter hasPast: Whether the assignments may date from before this process started.
    private func addChanges(of topics: [TopicDelta], hasPast: Bool) {
        let changes = topics.lazy.flatMap { topic in topic.partitions.lazy.map { (topic.id, $0) } }
        work.add(changes) { [unowned self] topic, change in
            let id = PartitionID(topic: topic, index: change.index)
            guard shard.shard(of: id) == shard.index else { return }
            if change.new.leaderEpoch != change.old?.leaderEpoch { shard.note(diskRefuses: false, id) }
            shard.replicas.update(id, hasPast: hasPast || change.old != nil)
        }
    }
}

extension ConfigResource {
    fileprivate var topicName: String? {
        if case .topic(let name) = self { return name }
        return nil
    }
}
