// SPDX-License-Identifier: Apache-2.0

public import ClusterSecurity
public import Governance
internal import HashTreeCollections
public import PersistentCollections
public import Primitives
package import Settings
@_exported public import Topology

/// The metadata of the cluster as of one offset of its log.
///
/// A persistent value: copying it is copying a few pointers, and the copy stays as it is while the original moves on,
/// so a copy is a snapshot. `replay` alone changes it.
///
/// This module is not optimized. The look-ups that requests make are inlinable, so that their callers optimize them.
/// - SeeAlso: docs/contributing/formats/metadata.md
public struct MetadataImage: Equatable, Sendable {
    public internal(set) var catalog = TopicCatalog()
    @usableFromInline
    package var configs: PersistentDictionary<ConfigResource, PersistentDictionary<String, String>> = [:]
    @usableFromInline
    var brokersByID: PersistentDictionary<NodeID, BrokerRecord> = [:]
    @usableFromInline
    var featureLevels: PersistentDictionary<String, Int16> = [:]
    /// Names with `.` or `_`, by `TopicName.collisionKey`.
    var namesByCollisionKey: PersistentDictionary<String, String> = [:]
    var capitalizedNames = CapitalizedNames()
    var sortedTopicNames = PersistentSortedSet<String>()
    /// Derived from the topics.
    var replicaIndex = ReplicaIndex()
    /// In the order they were recorded.
    var lossesByTopic: PersistentDictionary<TopicID, [LossManifest]> = [:]
    @usableFromInline
    var quotasByEntity: PersistentDictionary<QuotaEntity, PersistentDictionary<QuotaKey, Double>> = [:]
    /// Partitions by `TopicNamespace.tenant(of:)`, derived from the topics.
    var partitionCountsByTenant: PersistentDictionary<String, Int> = [:]
    var tierCatalog = TierCatalog()
    var linkCatalog = LinkCatalog()
    var copyIndex = CopyIndex()
    var erasureCatalog = ErasureCatalog()
    /// Access rules, roles and credentials.
    public internal(set) var security = SecurityImage()
    /// The topic policies, sorted by name.
    public internal(set) var policies: [TopicPolicy] = []
    /// The first unallocated producer id, and the broker that received the last block.
    public internal(set) var producerIDs = ProducerIDsRecord(broker: .none, next: ProducerID(0))
    public internal(set) var restore: ClusterRestore?
    /// What tells the cluster from a lost one with the same id.
    public internal(set) var life = ClusterLife()
    /// What tells this metadata from that of a controller that was restored from a backup.
    public internal(set) var history = MetadataHistory()
    /// Partitions of all topics together.
    public internal(set) var partitionCount = 0

    /// An empty cluster.
    public init() {}

    public var topicCount: Int { catalog.count }

    /// - Complexity: O(1).
    @inlinable
    public func topic(named name: String) -> TopicImage? { catalog.topic(named: name) }

    /// - Complexity: O(1).
    @inlinable
    public func topic(_ id: TopicID) -> TopicImage? { catalog.topic(id) }

    /// - Complexity: O(1).
    @inlinable
    public func partition(_ id: PartitionID) -> PartitionImage? { catalog.partition(id) }

    /// The existing topic whose name equals `name` if `.` and `_` are treated as the same.
    package func topicName(collidingWith name: String) -> String? {
        TopicName.collisionKey(of: name).flatMap { namesByCollisionKey[$0] }
    }

    /// Another topic whose name differs from `name` only in letter case.
    ///
    /// - Complexity: O(1).
    public func caseTwin(of name: String) -> String? {
        let lowercased = topic(named: name.lowercased()).map { [$0.name] } ?? []
        return (lowercased + capitalizedNames.spellings(of: name).prefix(2)).first { $0 != name }
    }

    /// All topics, sorted by name.
    ///
    /// - Complexity: O(n log n).
    public func topicsByName() -> [TopicImage] { catalog.topicsByName() }

    /// The names of the topics from `first` on, sorted. They are found only as the caller takes them.
    ///
    /// - Parameter prefixes: Unless it is empty, only the names that begin with one of these are included.
    public func topicNames(from first: String?, withPrefixes prefixes: [String] = []) -> AnySequence<String> {
        sortedTopicNames.elements(from: first, withPrefixes: prefixes) { $0 }
    }

    /// - Complexity: O(1).
    @inlinable
    public func broker(_ id: NodeID) -> BrokerRecord? { brokersByID[id] }

    /// All registered brokers, fenced ones too, sorted by id.
    public func brokers() -> [BrokerRecord] { brokersByID.sortedByID() }

    /// The brokers that are not fenced, in no order.
    package func unfencedBrokers() -> [BrokerRecord] {
        brokersByID.values.filter { !$0.isFenced }
    }

    /// Partitions that have a replica on the broker, in sync or not, in order of their ids.
    ///
    /// - Complexity: O(n).
    public func partitions(on broker: NodeID) -> [PartitionID] { replicaIndex.partitions(on: broker) }

    /// Topics with a replica on the broker, in no order.
    package func topics(on broker: NodeID) -> [TopicImage] { replicaIndex.topics(on: broker, in: catalog) }

    /// - Complexity: O(1).
    public func replicaCount(on broker: NodeID) -> Int { replicaIndex.replicaCount(on: broker) }

    /// - Complexity: O(1).
    public func leaderCount(on broker: NodeID) -> Int { replicaIndex.leaderCount(on: broker) }

    /// Partitions that satisfy `isWanted`, in order of their ids.
    ///
    /// - Complexity: O(partitions of the cluster).
    package func partitions(where isWanted: (PartitionImage) -> Bool) -> [PartitionID] {
        catalog.partitions(where: isWanted)
    }

    /// Partitions with a reassignment under way, in order of their ids.
    public func reassigningPartitions() -> [PartitionID] { replicaIndex.reassigningPartitions() }

    /// Partitions that lack their leader or have a replica out of sync, in order of their ids.
    public func impairedPartitions() -> [PartitionID] { replicaIndex.impairedPartitions() }

    /// Whether any topic that still exists had an unclean election.
    public var hasLosses: Bool { !lossesByTopic.isEmpty }

    /// Unclean elections of topics that still exist, by partition, then by leader epoch.
    public func losses() -> [LossManifest] {
        lossesByTopic.values.joined().sorted { ($0.partition, $0.leaderEpoch) < ($1.partition, $1.leaderEpoch) }
    }

    /// Unclean elections of one partition, in the order they were recorded.
    public func losses(of partition: PartitionID) -> [LossManifest] {
        (lossesByTopic[partition.topic] ?? []).filter { $0.partition == partition }
    }

    /// The entries set on a resource itself, sorted by name; what it inherits is in `EffectiveConfigs`.
    public func configEntries(of resource: ConfigResource) -> [(name: String, value: String)] {
        guard let entries = configs[resource] else { return [] }
        return entries.sorted { $0.key < $1.key }.map { (name: $0.key, value: $0.value) }
    }

    /// The value set on the resource itself.
    @inlinable
    public func configValue(_ name: String, of resource: ConfigResource) -> String? { configs[resource]?[name] }

    /// The replicas of a topic that is created without a replication factor.
    ///
    /// Brokers that are down count, so that a restart does not give new topics fewer replicas for good.
    /// - Parameter settings: With the cluster's agreed values and dynamic overrides.
    package func defaultReplicationFactor(_ settings: BrokerSettings) -> Int {
        settings[.defaultReplicationFactor]
            ?? ReplicaDefaults.replicationFactor(brokerCount: brokers().count { !$0.isDraining })
    }

    /// `min.insync.replicas` as set on the topic or cluster-wide; nil if it follows each partition's replicas.
    ///
    /// A node's own settings have no part in it, because the controller and all leaders must agree (KIP-966).
    package func inSyncReplicasMin(of topic: String) -> Int? {
        let name = BrokerSetting.inSyncReplicasMinDefault.name
        return (configValue(name, of: .topic(topic)) ?? configValue(name, of: .brokerDefaults)).flatMap { Int($0) }
    }

    /// Resources with entries of their own, sorted.
    func configuredResources() -> [ConfigResource] { configs.keys.sorted() }

    func hasOtherConfigs(_ resource: ConfigResource, than other: MetadataImage) -> Bool {
        configs[resource] != other.configs[resource]
    }

    /// Entities with quotas.
    public var quotaEntityCount: Int { quotasByEntity.count }

    /// The quota set on the entity itself. `QuotaPrecedence` decides which quota applies to a client.
    ///
    /// - Complexity: O(1).
    @inlinable
    public func quota(_ key: QuotaKey, of entity: QuotaEntity) -> Double? { quotasByEntity[entity]?[key] }

    /// All quotas of clients and tenants, by entity, then by key.
    public func quotas(
        where isWanted: (QuotaEntity) -> Bool = { _ in true }
    ) -> [(entity: QuotaEntity, limits: [(key: QuotaKey, limit: Double)])] {
        quotasByEntity.filter { isWanted($0.key) }.sorted { $0.key < $1.key }.map { entity, limits in
            (entity, limits.sorted { $0.key < $1.key }.map { (key: $0.key, limit: $0.value) })
        }
    }

    /// The limits of all tenants.
    public func tenantQuotas() -> [TenantQuotaID: Double] {
        var quotas: [TenantQuotaID: Double] = [:]
        for (entity, limits) in quotasByEntity {
            guard let tenant = entity.tenant else { continue }
            for (key, limit) in limits { quotas[TenantQuotaID(key, of: tenant)] = limit }
        }
        return quotas
    }

    /// Partitions of all topics in the tenant's namespace.
    ///
    /// - Complexity: O(1).
    public func partitionCount(ofTenant tenant: String) -> Int { partitionCountsByTenant[tenant] ?? 0 }

    package func hasQuotas(_ entity: QuotaEntity) -> Bool { quotasByEntity[entity] != nil }

    func hasOtherQuotas(_ entity: QuotaEntity, than other: MetadataImage) -> Bool {
        quotasByEntity[entity] != other.quotasByEntity[entity]
    }

    /// Names of the subscriptions to metrics of clients, sorted (KIP-714).
    public func clientMetricsSubscriptions() -> [String] {
        configuredResources().compactMap { resource in
            if case .clientMetrics(let name) = resource { return name }
            return nil
        }
    }

    /// The finalized level of a feature; 0 when it is off.
    @inlinable
    public func featureLevel(_ name: String) -> Int16 { featureLevels[name] ?? 0 }

    /// Finalized features that are on, sorted by name.
    public func features() -> [(name: String, level: Int16)] {
        featureLevels.sorted { $0.key < $1.key }.map { (name: $0.key, level: $0.value) }
    }
}
