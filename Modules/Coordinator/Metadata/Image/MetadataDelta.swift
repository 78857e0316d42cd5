// SPDX-License-Identifier: Apache-2.0

public import ClusterSecurity
public import Primitives

/// What changed between two images; each list is sorted.
public struct MetadataDelta: Hashable, Sendable {
    /// Sorted by name. A topic that was deleted and created again is also in `topics`.
    public internal(set) var removedTopics: [DeletedTopic] = []
    public internal(set) var topics: [TopicDelta] = []
    /// Resources whose own entries changed. A change of `.broker` or `.brokerDefaults` can change what
    /// every topic inherits.
    public internal(set) var configs: [ConfigResource] = []
    /// Brokers that were added, removed or changed, sorted by id.
    public internal(set) var brokers: [NodeID] = []
    /// Features whose level changed, by name.
    public internal(set) var features: [String] = []
    /// Partitions with a new or updated loss manifest, sorted.
    public internal(set) var losses: [PartitionID] = []
    /// Existing partitions whose pointer or folder in the tier changed, sorted.
    public internal(set) var tiers: [PartitionID] = []
    /// Links that were added, removed or changed, by name.
    public internal(set) var links: [String] = []
    /// Existing topics whose mirror, or the state of one of its partitions, changed.
    public internal(set) var mirrors: [TopicID] = []
    /// Entities whose own quotas changed.
    public internal(set) var quotas: [QuotaEntity] = []
    /// Whether access rules, roles or credentials changed.
    public internal(set) var hasOtherSecurity = false
    /// The principals whose access rules or roles changed.
    public internal(set) var principals: [Principal] = []
    /// Whether policies of topics changed.
    public internal(set) var hasOtherPolicies = false

    /// Nothing changed.
    public init() {}

    public var isEmpty: Bool {
        removedTopics.isEmpty && topics.isEmpty && configs.isEmpty && brokers.isEmpty && features.isEmpty
            && losses.isEmpty && tiers.isEmpty && quotas.isEmpty && !hasOtherSecurity && !hasOtherPolicies
            && links.isEmpty && mirrors.isEmpty
    }
}

/// Tracks what replayed records touch, and compares the old and new images only in those places.
///
/// The cost of a delta thus depends on the size of the change, not of the cluster.
public struct MetadataDeltaRecorder: Sendable {
    private let old: MetadataImage
    public private(set) var image: MetadataImage
    /// Touched topics, with the partitions that were touched in them.
    private var topics: [TopicID: Set<PartitionIndex>] = [:]
    private var configs: Set<ConfigResource> = []
    private var brokers: Set<NodeID> = []
    private var features: Set<String> = []
    private var losses: Set<PartitionID> = []
    /// Folders whose state was touched, and partitions whose pointer was, under the id of their folder.
    private var folders: Set<TopicID> = []
    private var pointers: [TopicID: Set<PartitionIndex>] = [:]
    private var links: Set<String> = []
    private var mirrors: Set<TopicID> = []
    private var quotas: Set<QuotaEntity> = []
    private var hasOtherSecurity = false
    private var principals: Set<Principal> = []

    public init(from image: MetadataImage) {
        old = image
        self.image = image
    }

    public mutating func replay(_ record: MetadataRecord) throws(ReplayError) {
        try image.replay(record)
        note(record)
    }

    /// Adopts an image that the caller has already built by replaying `records` on the current one.
    public mutating func adopt(_ image: MetadataImage, after records: [MetadataRecord]) {
        self.image = image
        for record in records { note(record) }
    }

    /// The difference between the initial image and the current one.
    public func delta() -> MetadataDelta {
        var delta = MetadataDelta()
        for (id, touched) in topics {
            let before = old.topic(id)
            let after = image.topic(id)
            if let before, after == nil { delta.removedTopics.append(DeletedTopic(name: before.name, id: id)) }
            if let after, let change = TopicDelta(from: before, to: after, touching: touched) {
                delta.topics.append(change)
            }
        }
        delta.removedTopics.sort { $0.name < $1.name }
        delta.topics.sort { $0.name < $1.name }
        delta.configs = configs.filter { old.hasOtherConfigs($0, than: image) }.sorted()
        delta.brokers = brokers.filter { old.broker($0) != image.broker($0) }.sorted()
        delta.features = features.filter { old.featureLevel($0) != image.featureLevel($0) }.sorted()
        delta.losses = losses.filter { old.losses(of: $0) != image.losses(of: $0) }.sorted()
        delta.tiers = touchedInTiers().filter { image.hasOtherTier($0, than: old) }.sorted()
        delta.links = links.filter { old.link(named: $0) != image.link(named: $0) }.sorted()
        delta.mirrors = mirrors.filter { image.hasOtherMirror($0, than: old) }.sorted()
        delta.hasOtherSecurity = hasOtherSecurity && old.security != image.security
        delta.principals = principals.filter { image.security.hasOtherAccess(of: $0, than: old.security) }.sorted()
        delta.hasOtherPolicies = old.policies != image.policies
        delta.quotas = quotas.filter { old.hasOtherQuotas($0, than: image) }.sorted()
        return delta
    }

    private mutating func note(_ record: MetadataRecord) {
        switch record {
        case .topicCreated(let topic): topics[topic.id, default: []] = []
        case .partitionCreated(let partition): note(partition.id)
        case .partitionChanged(let change): note(change.id)
        case .topicRemoved(let id): noteRemoval(of: id)
        case .configSet(let resource, _, _), .configRemoved(let resource, _):
            configs.insert(resource)
            if case .topic(let name) = resource { configs.insert(.declarations(ofTopic: name)) }
        case .producerIDsAllocated: break
        case .featureLevelSet(let name, _): features.insert(name)
        case .brokerRegistered(let broker): brokers.insert(broker.id)
        case .brokerFencingChanged(let id, _, _), .brokerUnregistered(let id, _), .brokerShutdownStarted(let id, _),
            .brokerDrainingChanged(let id, _, _), .brokerFitnessChanged(let id, _, _):
            brokers.insert(id)
        case .lossRecorded(let manifest): losses.insert(manifest.partition)
        case .clientQuotaChanged(let entity, _, _): quotas.insert(entity)
        case .security(let change):
            hasOtherSecurity = true
            if let principal = change.principal { principals.insert(principal) }
        case .policySet, .policyRemoved, .storeOwnershipSet: break
        case .tierSet(let folder, _): folders.insert(folder.id)
        case .tierCommitted(let folder, let index, _): pointers[folder, default: []].insert(index)
        case .tierRemoved(let folder): folders.insert(folder)
        // Shards compare the few open orders themselves.
        case .erasure: break
        case .restoreSet, .lifeSet, .historySet: break
        case .link(.linkSet(let link)): links.insert(link.name)
        case .link(.linkRemoved(let name)): links.insert(name)
        case .link(let record): if let topic = record.topic { mirrors.insert(topic) }
        }
    }

    private func touchedInTiers() -> Set<PartitionID> {
        var touched: Set<PartitionID> = []
        for folder in folders {
            for case let topic? in [old.tier(inFolder: folder)?.topic, image.tier(inFolder: folder)?.topic] {
                touched.formUnion(image.topic(topic)?.partitionIDs ?? [])
            }
        }
        for (folder, indexes) in pointers {
            guard let topic = image.tier(inFolder: folder)?.topic else { continue }
            touched.formUnion(indexes.map { PartitionID(topic: topic, index: $0) })
        }
        return touched
    }

    private mutating func note(_ partition: PartitionID) {
        topics[partition.topic, default: []].insert(partition.index)
    }

    private mutating func noteRemoval(of id: TopicID) {
        topics[id, default: []] = []
        if old.security.hasBoundEntries { hasOtherSecurity = true }
        guard let name = old.topic(id)?.name else { return }
        configs.formUnion([.topic(name), .declarations(ofTopic: name)])
        // The topic takes its bound rules along.
        let entries = old.security.entries(AccessFilter(kind: .topic, name: name, match: .literal))
        principals.formUnion(entries.map(\.principal))
    }
}

/// A topic that is gone.
public struct DeletedTopic: Hashable, Sendable, Codable {
    public let name: String
    public let id: TopicID

    package init(name: String, id: TopicID) { (self.name, self.id) = (name, id) }
}
