// SPDX-License-Identifier: Apache-2.0

public import ClusterSecurity
public import Governance
public import Primitives

/// One durable fact about the cluster. The metadata log is a sequence of these, and so is a snapshot.
///
/// The encoding is described in docs/contributing/formats/metadata.md. A record states a result, not a request, so
/// replaying it needs no settings, clock or randomness.
public enum MetadataRecord: Hashable, Sendable {
    case topicCreated(TopicRecord)
    case partitionCreated(PartitionRecord)
    case partitionChanged(PartitionChangeRecord)
    /// The topic, its partitions, its configuration and the access rules that are bound to it are gone.
    case topicRemoved(TopicID)
    case configSet(ConfigResource, name: String, value: String)
    case configRemoved(ConfigResource, name: String)
    case producerIDsAllocated(ProducerIDsRecord)
    /// The level of a feature from here on; 0 means the feature is off.
    case featureLevelSet(name: String, level: Int16)
    case brokerRegistered(BrokerRecord)
    case brokerFencingChanged(NodeID, epoch: BrokerEpoch, isFenced: Bool)
    case brokerUnregistered(NodeID, epoch: BrokerEpoch)
    /// The broker began a controlled shutdown. That state lasts until it registers again.
    case brokerShutdownStarted(NodeID, epoch: BrokerEpoch)
    /// A draining broker gets no new replicas and its current ones are moved away. This survives a new registration.
    case brokerDrainingChanged(NodeID, epoch: BrokerEpoch, isDraining: Bool)
    /// nil means that the broker is fit again. A new registration is fit.
    case brokerFitnessChanged(NodeID, epoch: BrokerEpoch, Unfitness?)
    /// An unclean election, or what is known of its loss since; one per partition and leader epoch.
    case lossRecorded(LossManifest)
    /// The new value of one quota; nil removes it.
    case clientQuotaChanged(QuotaEntity, QuotaKey, limit: Double?)
    /// Access rules, roles and credentials, which `SecurityImage` replays.
    case security(SecurityRecord)
    /// Adds a policy, replacing any of the same name.
    case policySet(TopicPolicy)
    /// Removes the policy with this name.
    case policyRemoved(String)
    /// Adds a folder of the object store, or changes its state. Its pointers stay until it is removed.
    case tierSet(TierFolder, TierState)
    /// The new pointer of a partition in the folder with this id.
    case tierCommitted(folder: TopicID, PartitionIndex, TierPointer)
    /// The cluster has no more objects in the folder with this id.
    case tierRemoved(folder: TopicID)
    /// Replaces all that the cluster knows of owning its object store.
    case storeOwnershipSet(StoreOwnership)
    /// Links, mirrors and copies, which `LinkCatalog` replays.
    case link(LinkRecord)
    /// Orders of erasure, which `ErasureCatalog` replays.
    case erasure(ErasureRecord)
    /// How far the restore of a lost cluster has come; nil when nothing of it is left to do.
    case restoreSet(ClusterRestore?)
    /// What tells the cluster from a lost one with the same id.
    case lifeSet(ClusterLife)
    /// Replaces the marks by which a broker notices a controller that has gone back in time.
    case historySet(MetadataHistory)
}

/// All producer ids below `next` have been allocated.
public struct ProducerIDsRecord: Hashable, Sendable {
    /// The broker that received the last block.
    public var broker: NodeID
    public var next: ProducerID

    public init(broker: NodeID, next: ProducerID) {
        self.broker = broker
        self.next = next
    }
}
