// SPDX-License-Identifier: Apache-2.0

internal import PersistentCollections
public import Primitives
public import Settings

/// Says under which names the objects of one tiered topic are.
///
/// The controller makes a folder whenever a topic's tier is switched on, so that new objects never meet those that are
/// being removed. A restored topic keeps the folder of its predecessor.
public struct TierFolder: Hashable, Comparable, Sendable, Codable {
    /// The name that the topic had when the folder was made.
    public let name: String
    /// Random, and not the id of the topic.
    public let id: TopicID

    public init(name: String, id: TopicID) { (self.name, self.id) = (name, id) }

    public static func < (left: TierFolder, right: TierFolder) -> Bool { (left.name, left.id) < (right.name, right.id) }
}

/// Names the manifest of a partition that is in effect, and sums it up.
public struct TierPointer: Hashable, Sendable, Codable {
    /// The leader epoch in which the manifest was written.
    public var epoch: LeaderEpoch
    /// Rises with every commit, across epochs. The first is at least 1.
    public var sequence: Int64
    public var manifestByteCount: Int
    /// The nonce in the manifest's name, and the checksum of its bytes. Both are nil for a manifest that was written
    /// below metadata level 12.
    public var manifestNonce: UInt64?
    public var manifestChecksum: UInt32?
    /// The tier has the offsets from `start` to before `end`.
    public var start: Offset
    public var end: Offset
    /// The leader epoch of the last batch before `end`.
    public var lastEpoch: LeaderEpoch
    /// Bytes in the store.
    public var byteCount: Int64
    /// The largest timestamp of the records; `.none` if there are none.
    public var newestTime: Timestamp
    /// Whether a restore has set the pointer, and no leader has committed since.
    public var isAdopted: Bool

    public init(
        epoch: LeaderEpoch, sequence: Int64, manifestByteCount: Int, start: Offset, end: Offset,
        lastEpoch: LeaderEpoch, byteCount: Int64, newestTime: Timestamp = .none, isAdopted: Bool = false
    ) {
        self.epoch = epoch
        self.sequence = sequence
        self.manifestByteCount = manifestByteCount
        self.start = start
        self.end = end
        self.lastEpoch = lastEpoch
        self.byteCount = byteCount
        self.newestTime = newestTime
        self.isAdopted = isAdopted
    }
}

/// What a restore needs of a deleted topic, besides its pointers.
public struct TopicRemains: Hashable, Sendable {
    public var name: String
    public var id: TopicID
    public var partitionCount: Int32
    public var replicationFactor: Int16
    /// The settings that were set on the topic itself.
    public var configs: [String: String]

    public init(name: String, id: TopicID, partitionCount: Int32, replicationFactor: Int16, configs: [String: String]) {
        self.name = name
        self.id = id
        self.partitionCount = partitionCount
        self.replicationFactor = replicationFactor
        self.configs = configs
    }
}

/// How a folder lost its topic: the topic was deleted, or its tier was switched off.
public struct TierRetirement: Hashable, Sendable {
    public var time: Timestamp
    /// The highest leader epoch of the topic. An object of a later epoch shows that another cluster has taken over.
    public var leaderEpoch: LeaderEpoch
    /// nil once the objects may be removed. The topic can never be restored from then on.
    public var remains: TopicRemains?

    public init(time: Timestamp, leaderEpoch: LeaderEpoch, remains: TopicRemains?) {
        self.time = time
        self.leaderEpoch = leaderEpoch
        self.remains = remains
    }

    /// Until when the topic can be restored; nil if it no longer can.
    public func expiry(under settings: BrokerSettings) -> Timestamp? {
        remains == nil ? nil : time.advanced(byMilliseconds: Int64(settings[.tierDeletedRetentionMilliseconds]))
    }
}

public enum TierState: Hashable, Sendable {
    /// The leaders of this topic write the folder.
    case live(TopicID)
    case retired(TierRetirement)
}

/// One folder of the object store that the cluster is responsible for.
public struct TierImage: Equatable, Sendable {
    public let folder: TierFolder
    public internal(set) var state: TierState
    var pointersByIndex: PersistentDictionary<PartitionIndex, TierPointer> = [:]

    /// The topic that writes the folder; nil if it is retired.
    public var topic: TopicID? { if case .live(let topic) = state { topic } else { nil } }

    public var retirement: TierRetirement? { if case .retired(let retirement) = state { retirement } else { nil } }

    /// nil before the partition's first commit.
    public func pointer(of index: PartitionIndex) -> TierPointer? { pointersByIndex[index] }

    /// Sorted by index.
    public func pointers() -> [(index: PartitionIndex, pointer: TierPointer)] {
        pointersByIndex.sorted { $0.key < $1.key }.map { (index: $0.key, pointer: $0.value) }
    }
}

/// The folders of an image.
struct TierCatalog: Equatable, Sendable {
    var byFolder: PersistentDictionary<TopicID, TierImage> = [:]
    /// The folder of each tiered topic, derived from the states.
    var folderByTopic: PersistentDictionary<TopicID, TopicID> = [:]
    var ownership: StoreOwnership?

    mutating func set(_ state: TierState, of folder: TierFolder) {
        var tier = byFolder[folder.id] ?? TierImage(folder: folder, state: state)
        remove(folder.id)
        tier.state = state
        byFolder[folder.id] = tier
        if let topic = tier.topic { folderByTopic[topic] = folder.id }
    }

    mutating func remove(_ folder: TopicID) {
        if let topic = byFolder.removeValue(forKey: folder)?.topic { folderByTopic[topic] = nil }
    }
}

extension MetadataImage {
    /// Whether the cluster has any folder, live or retired.
    public var hasTiers: Bool { !tierCatalog.byFolder.isEmpty }

    /// Whether any folder has lost its topic.
    public var hasRetiredTiers: Bool { tierCatalog.byFolder.count > tierCatalog.folderByTopic.count }

    /// nil unless the topic is tiered.
    ///
    /// - Complexity: O(1).
    public func tier(of topic: TopicID) -> TierImage? { tierCatalog.folderByTopic[topic].flatMap(tier(inFolder:)) }

    /// - Complexity: O(1).
    public func tier(inFolder id: TopicID) -> TierImage? { tierCatalog.byFolder[id] }

    /// nil unless the topic is tiered and the partition has made a commit.
    ///
    /// - Complexity: O(1).
    public func tierPointer(of partition: PartitionID) -> TierPointer? {
        tier(of: partition.topic)?.pointer(of: partition.index)
    }

    /// All folders, sorted.
    public func tiers() -> [TierImage] { tierCatalog.byFolder.values.sorted { $0.folder < $1.folder } }

    /// The folders that have lost their topics, sorted.
    public func retiredTiers() -> [(folder: TierFolder, retirement: TierRetirement)] {
        // Each erasure order asks at each of its steps, and mostly there is none.
        guard hasRetiredTiers else { return [] }
        return tierCatalog.byFolder.values.compactMap { tier in tier.retirement.map { (tier.folder, $0) } }
            .sorted { $0.folder < $1.folder }
    }

    /// Whether the partition exists here, and has another folder or pointer in `old`.
    func hasOtherTier(_ id: PartitionID, than old: MetadataImage) -> Bool {
        let (before, after) = (old.tier(of: id.topic), tier(of: id.topic))
        let differs = before?.folder != after?.folder || before?.pointer(of: id.index) != after?.pointer(of: id.index)
        return differs && partition(id) != nil
    }
}

extension TopicImage {
    public var partitionIDs: [PartitionID] {
        partitions.indices.map { PartitionID(topic: id, index: PartitionIndex(Int32($0))) }
    }
}
