// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
public import Consensus
internal import Governance
public import Metadata
internal import PersistentCollections
public import Primitives
internal import Settings

/// Features of the cluster: what its nodes agree to write.
public enum Features {
    /// The format of the metadata log and of snapshots.
    ///
    /// Level 1 supports one broker. Level 2 adds what several brokers need: fenced registrations, eligible leaders,
    /// reassignments, draining and losses. Level 3 adds client quotas and client metrics subscriptions. Level 4 adds
    /// credentials, roles and access rules. Level 5 adds topic policies. Level 6 adds the settings of schema
    /// validation. Level 7 adds quotas of tenants. Level 8 adds access rules that are bound to a topic, and a user's
    /// second credential. Level 9 adds the consumer protocol, share groups and the settings of groups. Level 10
    /// adds the tier. Level 11 adds links, residency and erasure. Level 12 adds what disaster recovery relies on,
    /// and the protection that copies inherit. Level 13 adds the fitness of brokers, and agreed settings.
    /// Level 14 adds the roles of teams, and the settings that are held against Kafka's admin API.
    /// A level can be lowered as long as nothing that it added is in use.
    public static let metadata = FeatureRange(name: "myelin.metadata", levelMin: 1, levelMax: 14)
    /// From this level of `metadata` on a cluster may have several brokers.
    static let clusterLevel: Int16 = 2
    /// From this level of `metadata` on there may be client quotas and subscriptions to metrics of clients.
    static let quotaLevel: Int16 = 3
    /// From this level of `metadata` on there may be credentials, roles and access rules.
    static let securityLevel: Int16 = 4
    /// From this level of `metadata` on there may be policies of topics.
    static let policyLevel: Int16 = 5
    /// From this level of `metadata` on every broker enforces the settings of schema validation.
    static let validationLevel: Int16 = 6
    /// From this level of `metadata` on there may be quotas of tenants.
    static let tenantQuotaLevel: Int16 = 7
    /// From this level of `metadata` on an access rule may be bound to a topic, and a user may have two credentials.
    static let bindingLevel: Int16 = 8
    /// From this level of `metadata` on there may be groups of the consumer protocol, share groups, and their settings.
    public static let groupLevel: Int16 = 9
    /// From this level of `metadata` on topics may be tiered.
    public static let tierLevel: Int16 = 10
    /// From this level of `metadata` on there may be links, and topics may have a residency and be erased from.
    public static let linkLevel: Int16 = 11
    /// From this level of `metadata` on the object store has an owner, and links record what shows their continuity.
    public static let recoveryLevel: Int16 = 12
    /// From this level of `metadata` on every node takes part in surviving a lasting fault of one broker.
    public static let fitnessLevel: Int16 = 13
    /// From this level of `metadata` on the portals give the ACLs that a team's applications share to one role.
    public static let teamRoleLevel: Int16 = 14
    /// From this level of `metadata` on the cluster records which protection a Kafka client has set.
    static let holdLevel: Int16 = 14

    /// The transaction protocol version (KIP-890). At level 2, Produce adds partitions implicitly and every end of a
    /// transaction raises the producer's epoch. Brokers also serve clients that do not use this level.
    public static let transactions = FeatureRange(name: "transaction.version", levelMin: 1, levelMax: 2)

    /// The features that this version supports, sorted by name, for ApiVersions and broker registration.
    public static let supported = [metadata, transactions]

    /// Kafka's features for the consumer protocol (KIP-848) and for share groups with dead letters (KIP-932, KIP-1191).
    /// They are not stored: both are at their highest level from `groupLevel` on, and off before.
    public static let implied = [
        FeatureRange(name: "group.version", levelMin: 1, levelMax: 1),
        FeatureRange(name: "share.version", levelMin: 1, levelMax: 2),
    ]
}

extension MetadataImage {
    /// Whether the records that a cluster of several brokers needs may be written.
    var allowsClusters: Bool { featureLevel(Features.metadata.name) >= Features.clusterLevel }

    /// Whether client quotas and subscriptions to metrics of clients may be written.
    var allowsQuotas: Bool { featureLevel(Features.metadata.name) >= Features.quotaLevel }

    /// Whether credentials, roles and access rules may be written.
    var allowsSecurity: Bool { featureLevel(Features.metadata.name) >= Features.securityLevel }

    /// Whether policies of topics may be written.
    var allowsPolicies: Bool { featureLevel(Features.metadata.name) >= Features.policyLevel }

    /// Whether access rules may be bound to topics.
    public var bindsAccessEntries: Bool { featureLevel(Features.metadata.name) >= Features.bindingLevel }

    /// Whether every broker understands the records of consumer-protocol groups and share groups, and their settings.
    public var allowsNewGroups: Bool { featureLevel(Features.metadata.name) >= Features.groupLevel }

    /// Whether links, mirrors, residency and erasure orders may be written.
    public var allowsLinks: Bool { featureLevel(Features.metadata.name) >= Features.linkLevel }

    /// Whether every node understands the records, commands and objects of `Features.recoveryLevel`.
    public var allowsRecovery: Bool { featureLevel(Features.metadata.name) >= Features.recoveryLevel }

    /// Whether every node understands the records, messages and files of `Features.fitnessLevel`.
    public var allowsFitness: Bool { featureLevel(Features.metadata.name) >= Features.fitnessLevel }

    /// Whether the portals give a team's ACLs to its role. An older portal would not keep that role up to date.
    public var usesTeamRoles: Bool { featureLevel(Features.metadata.name) >= Features.teamRoleLevel }

    /// Whether Kafka's admin API can weaken only the protection that was set through it.
    var holdsSettings: Bool { featureLevel(Features.metadata.name) >= Features.holdLevel }

    /// Whether every broker understands references to records in the object store.
    public var allowsRelay: Bool { allowsFitness }

    /// Whether every broker enforces classifications, masks and masked grants, and records the copies that it makes.
    public var allowsProtection: Bool { allowsRecovery }

    /// The features that are on, as Kafka's clients are told: the stored ones and those that they imply, by name.
    public func announcedFeatures() -> [(name: String, level: Int16)] {
        let implied = allowsNewGroups ? Features.implied.map { (name: $0.name, level: $0.levelMax) } : []
        return (features() + implied).sorted { $0.name < $1.name }
    }

    /// Refuses a setting that a broker of the cluster might not enforce.
    func checkLevel(forSetting name: String, _ value: String) throws(SettingError) {
        let level = featureLevel(Features.metadata.name)
        if !allowsProtection, Self.needsProtection(name, value) || name == CopyOrigin.settingName && !value.isEmpty {
            throw .levelTooLow(name: name, level: level, needed: Features.recoveryLevel)
        }
        if !allowsFitness,
            Self.formerlyStaticSettingNames.contains(name) || name == HTTPOrigins.settingName
                || name == LakeSetting.name || name == TopicKey<ReplicationPath>.replicationPath.name
        {
            throw .levelTooLow(name: name, level: level, needed: Features.fitnessLevel)
        }
        if !allowsNewGroups, name == TopicKey<Bool>.takesDeadLetters.name {
            throw .levelTooLow(name: name, level: level, needed: Features.groupLevel)
        }
        if !allowsLinks, Self.personalDataSettingNames.contains(name) {
            throw .levelTooLow(name: name, level: level, needed: Features.linkLevel)
        }
        guard level < Features.validationLevel, schemaValidationSettings.contains(where: { $0.name == name }) else {
            return
        }
        throw .levelTooLow(name: name, level: level, needed: Features.validationLevel)
    }

    /// A broker without `allowsFitness` would show a new value of these, and go on using the one of its start.
    private static let formerlyStaticSettingNames: Set = [
        "log.level", "max.connections", "max.connections.per.ip", "max.connections.per.ip.overrides",
        "max.connection.creation.rate", "log.cleaner.backoff.ms", "log.cleaner.dedupe.buffer.size",
        "log.cleaner.io.buffer.load.factor", "log.cleaner.io.max.bytes.per.second",
    ]

    private static let personalDataSettingNames = [
        TopicKey<Residency>.residency.name, TopicKey<ErasureSubject>.erasureSubject.name,
    ]

    /// Whether a broker without `allowsProtection` would ignore or misread the value.
    private static func needsProtection(_ name: String, _ value: String) -> Bool {
        if name == Protection.subjectName, case .field? = ErasureSubject.read(value) { return true }
        return (name == Protection.classificationName || name == Protection.maskedFieldsName) && !value.isEmpty
    }

    private var hasProtectionSettings: Bool {
        configs.values.contains { entries in entries.contains { Self.needsProtection($0.key, $0.value) } }
    }

    private var hasPersonalDataSettings: Bool {
        configs.values.contains { entries in Self.personalDataSettingNames.contains { entries[$0] != nil } }
    }

    private var hasValidationSettings: Bool {
        configs.values.contains { entries in schemaValidationSettings.contains { entries[$0.name] != nil } }
    }

    /// Whether the image holds anything that metadata level `level` cannot represent.
    fileprivate func hasFacts(above level: Int16) -> Bool {
        // Without its token the cluster would take the snapshots of an earlier life for its own.
        if level < Features.fitnessLevel, !life.token.isEmpty, hasTiers || storeOwnership != nil { return true }
        // An earlier release takes a sink for a mirror, so its erasures would wait for ever.
        if level < Features.fitnessLevel, copies().contains(where: \.isSink) { return true }
        if level < Features.fitnessLevel, configs.values.contains(where: { $0[RelaySwitch.name] != nil }) {
            return true
        }
        if level < Features.recoveryLevel, hasMirrorSettings || hasProtectionSettings { return true }
        // At this level the leaders of any tier may be writing manifests with nonces.
        if level < Features.recoveryLevel, allowsRecovery, hasTiers || storeOwnership != nil { return true }
        if level < Features.recoveryLevel, hasErasureEvidence || !formerCopies().isEmpty { return true }
        if level < Features.recoveryLevel, hasContinuities { return true }
        if level < Features.linkLevel, hasLinks || hasErasures || hasPersonalDataSettings { return true }
        if level < Features.recoveryLevel, restore != nil { return true }
        if level < Features.tierLevel, hasTiers { return true }
        if level < Features.tierLevel, tenantQuotas().keys.contains(where: { $0.key == .tieredBytes }) { return true }
        if level < Features.groupLevel, !configuredGroups().isEmpty { return true }
        if level < Features.recoveryLevel, security.hasMaskedEntries { return true }
        if level < Features.recoveryLevel, security.requiresSafeguards || security.revocationCount > 0 { return true }
        if level < Features.fitnessLevel, security.hasWebhookSecrets || hasSenders { return true }
        if level < Features.bindingLevel, security.hasSecondCredentials { return true }
        if level < Features.tenantQuotaLevel, !tenantQuotas().isEmpty { return true }
        if level < Features.validationLevel, hasValidationSettings { return true }
        if level < Features.policyLevel, !policies.isEmpty { return true }
        if level < Features.securityLevel, !security.isEmpty { return true }
        if level < Features.quotaLevel, quotaEntityCount > 0 || !clientMetricsSubscriptions().isEmpty { return true }
        return level < Features.clusterLevel && hasClusterFacts
    }

    /// An earlier release would let them register schemas.
    private var hasSenders: Bool { security.roleMembers().contains { $0.roles.contains(SecurityImage.sendersRole) } }

    /// Whether the image holds anything that needs metadata level 2.
    private var hasClusterFacts: Bool {
        let brokers = brokers()
        guard brokers.count <= 1, brokers.allSatisfy({ $0.isActive && !$0.isDraining }) else { return true }
        guard reassigningPartitions().isEmpty, losses().isEmpty else { return true }
        return !partitions { !$0.eligibleLeaderReplicas.isEmpty || $0.leader == .none }.isEmpty
    }
}

/// The feature levels that the voters support, as each reported them when it connected to the active controller.
public struct QuorumFeatures: Sendable {
    private let voters: VoterSet
    private let me: NodeID
    private let understood: [NodeID: [FeatureRange]]

    /// - Parameter me: The deciding controller, whose own levels are checked separately.
    public init(
        _ voters: VoterSet = .empty, besides me: NodeID = .none,
        understanding understood: [NodeID: [FeatureRange]] = [:]
    ) {
        self.voters = voters
        self.me = me
        self.understood = understood
    }

    /// The features of each other voter; nil if one has not reported them.
    func featuresOfOthers() -> [[FeatureRange]]? {
        let reports = voters.voters.filter { $0.id != me }.map { understood[$0.id] }
        return reports.contains(nil) ? nil : reports.compactMap(\.self)
    }

    /// The first voter that does not support the level, or has not reported its features.
    func voter(without level: Int16, of name: String) -> NodeID? {
        voters.voters.first { voter in
            voter.id != me && understood[voter.id]?.contains { $0.name == name && $0.contains(level) } != true
        }?.id
    }
}

/// A feature whose level is to change.
public struct FeatureUpdate: Hashable, Sendable, Codable {
    /// Which changes of level a request allows. The names are Kafka's (KIP-584).
    public enum Direction: String, Sendable, Codable {
        case upgrade
        /// Also allows a downgrade that loses nothing.
        case safeDowngrade
        /// Also allows a downgrade that loses data, which no feature here supports.
        case unsafeDowngrade
    }

    public var name: String
    /// 0 turns the feature off.
    public var level: Int16
    public var direction: Direction

    public init(name: String, level: Int16, direction: Direction = .upgrade) {
        self.name = name
        self.level = level
        self.direction = direction
    }
}

public enum UpdateFeatureRefusal: Error, Hashable, Sendable, Codable {
    case unknownFeature(String)
    case unsupportedLevel(Int16, supported: FeatureRange)
    /// A registered broker does not support the level.
    case unsupportedByBroker(NodeID)
    /// A voter does not support the level and would go out of service, or has not reported its features.
    case unsupportedByController(NodeID)
    /// The request does not allow a downgrade.
    case downgrade(current: Int16)
    /// The metadata holds something that the lower level cannot represent, such as a second broker.
    case factsInUse(current: Int16)
    /// No feature supports an unsafe downgrade.
    case unsafeDowngrade
    /// The request names the feature more than once.
    case duplicate
    /// The feature is required and cannot be turned off.
    case required
    /// The feature is on from this level of `myelin.metadata` on, and cannot be switched by itself.
    case implied(byMetadataLevel: Int16)
}

/// Raises or lowers feature levels. Each update succeeds or is refused independently.
///
/// After `myelin.metadata` is lowered, a snapshot must be written before an older version opens the folder, because the
/// log still has records of the higher level.
public struct UpdateFeatures: ControllerCommand {
    public static var name: String { "UpdateFeatures" }

    public var updates: [FeatureUpdate]
    /// Returns the outcome without writing anything.
    public var validateOnly: Bool

    public init(_ updates: [FeatureUpdate], validateOnly: Bool = false) {
        self.updates = updates
        self.validateOnly = validateOnly
    }

    /// The results, in request order.
    public typealias Outcome = [Result<Done, UpdateFeatureRefusal>]

    public func decide(on state: ControllerState, using entropy: inout Entropy) -> Decision<Outcome> {
        var decision = Decision<Outcome>([])
        let nameCounts = Dictionary(updates.map { ($0.name, 1) }, uniquingKeysWith: +)
        for update in updates {
            let refusal = nameCounts[update.name] == 1 ? refusal(of: update, on: state) : .duplicate
            if let refusal {
                decision.outcome.append(.failure(refusal))
                continue
            }
            decision.outcome.append(.success(Done()))
            let current = state.image.featureLevel(update.name)
            let isStored = Features.supported.contains { $0.name == update.name }
            guard !validateOnly, isStored, current != update.level else { continue }
            // Bound rules do not prevent going back, because every cluster with a portal has some.
            if update.name == Features.metadata.name, update.level < Features.bindingLevel,
                state.image.security.hasBoundEntries
            {
                decision.records.append(.security(.entriesUnbound))
            }
            // A floor that only says what was lowered has no meaning for an earlier release.
            if update.name == Features.metadata.name, update.level < Features.recoveryLevel {
                for role in ClientIdentity.NodeRole.allCases where !state.image.security.floor(of: role).isEmpty {
                    decision.records.append(.security(.floorSet(SecurityFloor(), of: role)))
                }
            }
            if update.name == Features.metadata.name, update.level < Features.fitnessLevel {
                decision.records += AgreedSettings.removal(from: state.image)
                if state.image.life != ClusterLife() { decision.records.append(.lifeSet(ClusterLife())) }
                if !LakeSetting.clusterIDs(in: state.image).isEmpty {
                    decision.records.append(.configRemoved(.brokerDefaults, name: LakeSetting.name))
                }
                for broker in state.image.brokers() where broker.unfitness != nil {
                    decision.records.append(.brokerFitnessChanged(broker.id, epoch: broker.epoch, nil))
                }
            }
            if update.name == Features.metadata.name, update.level < Features.holdLevel {
                decision.records += HeldSettings.removalOfDeclarations(from: state.image)
            }
            decision.records.append(.featureLevelSet(name: update.name, level: update.level))
            if update.name == Features.metadata.name, current < Features.clusterLevel,
                update.level >= Features.clusterLevel
            {
                decision.records += state.agreedInSyncMin()
            }
        }
        return decision
    }

    private func refusal(of update: FeatureUpdate, on state: ControllerState) -> UpdateFeatureRefusal? {
        let image = state.image
        // Kafka's guides turn share groups on with this request, so it succeeds when they are on.
        if let feature = Features.implied.first(where: { $0.name == update.name }) {
            guard image.allowsNewGroups, update.level != 0 else {
                return .implied(byMetadataLevel: Features.groupLevel)
            }
            return feature.contains(update.level) ? nil : .unsupportedLevel(update.level, supported: feature)
        }
        guard let feature = Features.supported.first(where: { $0.name == update.name }) else {
            return .unknownFeature(update.name)
        }
        guard update.level != 0 else { return .required }
        guard feature.contains(update.level) else { return .unsupportedLevel(update.level, supported: feature) }
        let blocking = image.brokers().first { broker in
            !broker.features.contains { $0.name == update.name && $0.contains(update.level) }
        }
        if let blocking { return .unsupportedByBroker(blocking.id) }
        let current = image.featureLevel(update.name)
        // The first controller of a new cluster decides alone: the others may not have started yet.
        if image.featureLevel(Features.metadata.name) != 0,
            let blocking = state.quorum.voter(without: update.level, of: update.name)
        {
            return .unsupportedByController(blocking)
        }
        guard update.level < current else { return nil }
        switch update.direction {
        case .upgrade: return .downgrade(current: current)
        case .safeDowngrade:
            let isMetadata = update.name == Features.metadata.name
            return isMetadata && image.hasFacts(above: update.level) ? .factsInUse(current: current) : nil
        case .unsafeDowngrade: return .unsafeDowngrade
        }
    }
}

extension ControllerState {
    /// Sets `min.insync.replicas` cluster-wide and removes the values of individual brokers.
    ///
    /// Leader eligibility depends on it, so the controller and the leaders must use the same number (KIP-966).
    fileprivate func agreedInSyncMin() -> [MetadataRecord] {
        let name = BrokerKey<Int>.inSyncReplicasMinDefault.name
        var records = image.brokers().map(\.id.rawValue).filter { image.configValue(name, of: .broker($0)) != nil }
            .map { MetadataRecord.configRemoved(.broker($0), name: name) }
        if image.configValue(name, of: .brokerDefaults) == nil {
            let value = String(settings[.inSyncReplicasMinDefault])
            records.append(.configSet(.brokerDefaults, name: name, value: value))
        }
        return records
    }
}
