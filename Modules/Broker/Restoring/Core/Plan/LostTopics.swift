// SPDX-License-Identifier: Apache-2.0

internal import ClusterControl
package import Metadata
internal import Primitives
internal import Settings
internal import Tiering

/// A folder of the store, as one of its recent manifests describes it.
package struct FoundFolder: Sendable {
    package let folder: TierFolder
    package let manifest: PartitionRemains.Adopted

    package init(_ folder: TierFolder, _ manifest: PartitionRemains.Adopted) {
        (self.folder, self.manifest) = (folder, manifest)
    }
}

/// A folder whose partitions a restore needs.
package struct FolderQuery: Sendable {
    package let folder: TierFolder
    package let partitionCount: Int
    /// The pointers that the folder is known to have had.
    package let known: TierImage?

    package init(_ folder: TierFolder, partitionCount: Int, known: TierImage?) {
        (self.folder, self.partitionCount, self.known) = (folder, partitionCount, known)
    }
}

/// Which topics a lost cluster had at its end: those of its snapshot, and those that the store shows it has made since.
struct LostTopics: Sendable {
    struct Topic: Sendable {
        /// A topic that the snapshot lacks takes that of its folder, so that a repeated restore gives it the same.
        let id: TopicID
        var remote: RemoteTopic
        var replicaCount: Int
        /// As a manifest or the snapshot says. Partitions that have uploaded nothing have no manifest.
        var partitionCount: Int
        var lastEpoch = LeaderEpoch.zero
        /// The snapshot's topic of this name, if it had another folder or none. It may or may not be the same topic.
        var namesake: TopicID?
        /// Whether a third cluster has restored the topic and written to it since the snapshot. Its records may have
        /// taken offsets that the snapshot's groups had passed.
        var isContinued = false
    }

    /// Clocks differ, so a manifest of a new topic may seem a little older than the snapshot.
    private static let skewMilliseconds: Int64 = 60_000

    /// Ascending by name.
    private(set) var topics: [Topic] = []
    /// The folders that stay in the store, because the lost cluster no longer used them or never did.
    private(set) var strangers: [FoundFolder] = []

    /// - Parameters:
    ///   - found: The folders that no topic of the snapshot has.
    ///   - namesakes: The folders of the snapshot's topics that have the name of a found one.
    ///   - here: This cluster, which an interrupted restore may have given some of the folders.
    init(of lost: LostCluster, _ found: [FoundFolder], namesakes: [FoundFolder], here: MetadataImage) {
        var byName: [String: Topic] = [:]
        for topic in lost.image.topicsByName() where InternalTopic(rawValue: topic.name) == nil {
            byName[topic.name] = Topic(topic, of: lost)
        }
        let time = lost.index?[.metadata]?.time
        let writtenAt = Dictionary(namesakes.map { ($0.folder, $0.manifest.writtenAt) }) { $1 }
        /// A cluster that has started from a backup leaves folders behind, which the allowance for skew must not admit.
        func earliestTime(of name: String) -> Timestamp {
            guard let time else { return .none }
            let own = byName[name]?.remote.folder.flatMap { writtenAt[$0] } ?? .none
            return max(time.advanced(byMilliseconds: -Self.skewMilliseconds), min(own, time))
        }
        var later: [String: FoundFolder] = [:]
        func rank(_ one: FoundFolder) -> (Int, Timestamp, TierFolder) {
            (here.tier(inFolder: one.folder.id)?.topic == nil ? 0 : 1, one.manifest.writtenAt, one.folder)
        }
        for one in found.sorted(by: { rank($0) < rank($1) }) {
            // A deleted topic that was restored afterwards has objects of a later epoch.
            let retirement = lost.image.tier(inFolder: one.folder.id)?.retirement
            if let retirement, one.manifest.pointer.epoch <= retirement.leaderEpoch { continue }
            let outline = one.manifest.outline
            let isLater = outline.clusterID == lost.life && one.manifest.writtenAt >= earliestTime(of: outline.name)
            guard isLater || rank(one).0 == 1 else {
                strangers.append(one)
                continue
            }
            if let older = later.updateValue(one, forKey: outline.name) { strangers.append(older) }
        }
        for (name, one) in later {
            let outline = one.manifest.outline
            let partitions = [PartitionRemains()]
            byName[name] = Topic(
                id: one.folder.id, remote: RemoteTopic(name, in: one.folder, partitions, configs: outline.settings),
                replicaCount: outline.replicaCount, partitionCount: max(1, outline.partitionCount),
                lastEpoch: byName[name]?.lastEpoch ?? .zero,
                namesake: byName[name]?.id)
        }
        topics = byName.sorted { $0.key < $1.key }.map(\.value)
    }

    func queries(of lost: LostCluster) -> [FolderQuery] {
        topics.compactMap { topic in
            topic.remote.folder.map {
                FolderQuery($0, partitionCount: topic.partitionCount, known: lost.image.tier(inFolder: $0.id))
            }
        }
    }
}

extension LostTopics.Topic {
    /// The topic as the snapshot has it, without records.
    init(_ topic: TopicImage, of lost: LostCluster) {
        let partitions = topic.partitions.map { _ in PartitionRemains() }
        var remote = RemoteTopic(
            topic.name, in: lost.image.tier(of: topic.id)?.folder, partitions,
            configs: lost.image.ownConfigs(of: topic.name))
        remote.knownEnds = lost.ends[topic.id] ?? []
        let state = lost.image.mirror(topic.id)?.state
        remote.isSealed = state != .mirroring && state != .takingOver
        self.init(
            id: topic.id, remote: remote,
            replicaCount: topic.partitions.first.map { $0.replicas.count - $0.addingReplicas.count } ?? 1,
            partitionCount: partitions.count,
            lastEpoch: topic.partitions.map(\.leaderEpoch).max() ?? .zero)
    }

    /// Takes what the store has of the topic. A manifest that is newer than the snapshot has newer settings.
    mutating func adopt(_ partitions: [PartitionRemains], of lost: LostCluster, into life: String) {
        remote.partitions = partitions
        isContinued = partitions.compactMap(\.adopted).contains {
            ![lost.life, life].contains($0.outline.clusterID) && $0.writtenAt > lost.index?[.groups]?.time ?? .none
        }
        lastEpoch = partitions.reduce(lastEpoch) { max($0, $1.lastEpoch) }
        guard let newest = remote.newest, newest.writtenAt > lost.index?[.metadata]?.time ?? .none,
            newest.outline.name == remote.name
        else { return }
        remote.configs = newest.outline.settings
    }

    func restored(onBrokerCount brokerCount: Int) -> RestoredTopic {
        // Throttles name brokers of moves that are over.
        var configs = FormerValidationSettings.replaced(in: remote.configs).filter {
            !$0.key.hasSuffix(".throttled.replicas")
        }
        if remote.folder != nil { configs[TopicSetting.isTiered.name] = "true" }
        let topic = NewTopic(
            name: remote.name, partitionCount: Int32(clamping: remote.partitions.count),
            replicationFactor: Int16(clamping: max(1, min(replicaCount, brokerCount))),
            configs: configs.sorted { $0.key < $1.key }.map { NewTopic.Config(name: $0.key, value: $0.value) })
        var restored = RestoredTopic(id: id, topic, lastEpoch: lastEpoch)
        (restored.folder, restored.pointers) = (remote.folder, remote.partitions.map(\.adopted?.pointer))
        return restored
    }
}
