// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import Governance
public import Metadata
internal import PersistentCollections
internal import Primitives
public import Settings

extension MetadataImage {
    /// 0 until the cluster has begun.
    public var metadataLevel: Int16 { featureLevel(MetadataFeature.levelName) }

    /// Whether every node of the cluster understands the feature's records, messages and files.
    public func supports(_ feature: MetadataFeature) -> Bool { metadataLevel >= feature.level }

    /// The features that are on, as Kafka's clients are told: the stored ones and those that they imply, by name.
    public func announcedFeatures() -> [(name: String, level: Int16)] {
        let implied = supports(.groupProtocols) ? Features.implied.map { (name: $0.name, level: $0.levelMax) } : []
        return (features() + implied).sorted { $0.name < $1.name }
    }

    /// Refuses a setting that a broker of the cluster might not enforce.
    func checkLevel(for setting: SettingDefinition, _ value: String) throws(SettingError) {
        let closed = setting.gates.filter { !supports($0.feature) && $0.applies(value) }
        guard let needed = closed.map(\.feature.level).max() else { return }
        throw .levelTooLow(name: setting.name, level: metadataLevel, needed: needed)
    }

    /// Whether the image holds anything that metadata level `level` cannot represent.
    func hasFacts(above level: Int16) -> Bool {
        func loses(_ feature: MetadataFeature) -> Bool { level < feature.level }
        if hasSettings(above: level) { return true }
        if loses(.groupPrincipals), security.hasGroups { return true }
        if loses(.identityBindings), !security.identities.isEmpty { return true }
        // Without its token the cluster would take the snapshots of an earlier life for its own.
        if loses(.clusterLife), !life.token.isEmpty, hasTiers || storeOwnership != nil { return true }
        // An earlier release takes a sink for a mirror, so its erasures would wait for ever.
        if loses(.sinks), copies().contains(where: \.isSink) { return true }
        // An earlier release would open the keys to a rule for all topics, and leave them out of snapshots.
        if loses(.keyRegistry), topic(named: InternalTopic.encryptionKeys.name) != nil { return true }
        if loses(.httpProduce), security.hasWebhookSecrets || hasSenders { return true }
        if loses(.mirrorSettings), hasMirrorSettings { return true }
        // The leaders of any tier may be writing manifests with nonces.
        if loses(.manifestNonces), supports(.manifestNonces), hasTiers || storeOwnership != nil { return true }
        if loses(.erasedKeys), hasErasedKeysOrSecrets { return true }
        if loses(.erasureEvidence), hasErasureEvidence { return true }
        if loses(.copyReports), !formerCopies().isEmpty { return true }
        if loses(.mirrorContinuity), hasContinuities { return true }
        if loses(.clusterSnapshots), restore != nil { return true }
        if loses(.protection), security.hasMaskedEntries { return true }
        if loses(.securityFloor), security.requiresSafeguards || security.revocationCount > 0 { return true }
        if loses(.clusterLinks), hasLinks { return true }
        if loses(.erasure), hasErasures { return true }
        if loses(.tieredStorage), hasTiers { return true }
        if loses(.tieredStorage), tenantQuotas().keys.contains(where: { $0.key == .tieredBytes }) { return true }
        if loses(.groupProtocols), !configuredGroups().isEmpty { return true }
        if loses(.secondCredentials), security.hasSecondCredentials { return true }
        if loses(.tenantQuotas), !tenantQuotas().isEmpty { return true }
        if loses(.topicPolicies), !policies.isEmpty { return true }
        if loses(.accessControl), !security.isEmpty { return true }
        if loses(.clientQuotas), quotaEntityCount > 0 { return true }
        if loses(.clientMetrics), !clientMetricsSubscriptions().isEmpty { return true }
        return loses(.severalBrokers) && hasClusterFacts
    }

    /// The records that remove what metadata level `level` cannot represent, and what the cluster can do without.
    func records(removingWhatIsAbove level: Int16) -> [MetadataRecord] {
        func loses(_ feature: MetadataFeature) -> Bool { level < feature.level }
        var records: [MetadataRecord] = []
        // Bound rules do not prevent going back, because every cluster with a portal has some.
        if loses(.boundAccessEntries), security.hasBoundEntries { records.append(.security(.entriesUnbound)) }
        // Below that level, a portal removes the rules of expired grants.
        if loses(.accessExpiry), security.hasEndingEntries { records.append(.security(.entryExpiriesCleared)) }
        // A floor that only says what was lowered has no meaning for an earlier release.
        if loses(.securityFloor) {
            for role in ClientIdentity.NodeRole.allCases where !security.floor(of: role).isEmpty {
                records.append(.security(.floorSet(SecurityFloor(), of: role)))
            }
        }
        if loses(.groupPrincipals) {
            records += security.groupProviders.keys.sorted().map { .security(.groupProviderSet(nil, prefix: $0)) }
        }
        if loses(.replicaDefaults), supports(.replicaDefaults) { records += AgreedSettings.fixedInSyncMin(in: self) }
        if loses(.agreedSettings) { records += AgreedSettings.removal(from: self) }
        if loses(.clusterLife), life != ClusterLife() { records.append(.lifeSet(ClusterLife())) }
        if loses(.historyMarks), !history.isEmpty { records.append(.historySet(MetadataHistory())) }
        if loses(.lakeErasure), !LakeSetting.clusterIDs(in: self).isEmpty {
            records.append(.configRemoved(.brokerDefaults, name: LakeSetting.name))
        }
        if loses(.fitness) {
            for broker in brokers() where broker.unfitness != nil {
                records.append(.brokerFitnessChanged(broker.id, epoch: broker.epoch, nil))
            }
        }
        if loses(.heldSettings) { records += HeldSettings.removalOfDeclarations(from: self) }
        return records
    }

    /// Whether a setting has a value that keeps the cluster from going down to `level`.
    private func hasSettings(above level: Int16) -> Bool {
        (SettingsTable.topic.definitions + SettingsTable.broker.definitions).contains { setting in
            setting.gates.contains { gate in
                gate.blocksDowngrade && level < gate.feature.level
                    && configs.values.contains { entries in entries[setting.name].map(gate.applies) == true }
            }
        }
    }

    /// An earlier release would let them register schemas.
    private var hasSenders: Bool { security.roleMembers().contains { $0.roles.contains(SecurityImage.sendersRole) } }

    /// Whether the image holds anything that needs `MetadataFeature.severalBrokers`.
    private var hasClusterFacts: Bool {
        let brokers = brokers()
        guard brokers.count <= 1, brokers.allSatisfy({ $0.isActive && !$0.isDraining }) else { return true }
        guard reassigningPartitions().isEmpty, losses().isEmpty else { return true }
        return !partitions { !$0.eligibleLeaderReplicas.isEmpty || $0.leader == .none }.isEmpty
    }
}
