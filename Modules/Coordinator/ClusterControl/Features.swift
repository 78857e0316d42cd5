// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
public import Consensus
public import Metadata
internal import PartitionControl
internal import PersistentCollections
public import Primitives
internal import Settings

/// Features of the cluster: what its nodes agree to write.
public enum Features {
    /// The format of the metadata log and of snapshots. `MetadataFeature` says what each level adds.
    ///
    /// It can be lowered to the level of the previous release, as long as nothing that this release added is in use.
    public static let metadata = FeatureRange(
        name: MetadataFeature.levelName, levelMin: MetadataFeature.levelMin, levelMax: MetadataFeature.levelMax)

    /// The transaction protocol version (KIP-890). At level 2, Produce adds partitions implicitly and every end of a
    /// transaction raises the producer's epoch. Brokers also serve clients that do not use this level.
    public static let transactions = FeatureRange(name: "transaction.version", levelMin: 1, levelMax: 2)

    /// The features that this version supports, sorted by name, for ApiVersions and broker registration.
    public static let supported = [metadata, transactions]

    /// Kafka's features for the consumer protocol (KIP-848) and for share groups with dead letters (KIP-932, KIP-1191).
    /// They are not stored: both are always at their highest level.
    public static let implied = [
        FeatureRange(name: "group.version", levelMin: 1, levelMax: 1),
        FeatureRange(name: "share.version", levelMin: 1, levelMax: 2),
    ]

    /// Whether a node with these features runs a release before the previous one.
    public static func isTooOld(_ features: [FeatureRange]) -> Bool {
        features.contains { $0.name == metadata.name && $0.levelMax < metadata.levelMin }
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
    /// The metadata holds something that the lower level cannot represent. A controller of 0.6.0 names no cause.
    case factsInUse(current: Int16, cause: String?)
    /// No feature supports an unsafe downgrade.
    case unsafeDowngrade
    /// The request names the feature more than once.
    case duplicate
    /// The feature is required and cannot be turned off.
    case required
    /// The feature comes with this level of `myelin.metadata`, and cannot be turned off.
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
            let isMetadata = update.name == Features.metadata.name
            if isMetadata, update.level < current { decision.records += state.image.downgradeRecords }
            decision.records.append(.featureLevelSet(name: update.name, level: update.level))
            if isMetadata, current == 0 { decision.records += state.agreedInSyncMin(at: update.level) }
        }
        // A lower level can have a lower `min.insync.replicas`.
        var draft = Draft(state)
        for record in decision.records { draft.add(record) }
        draft.reviewEligibleLeaders()
        return Decision(decision.outcome, records: draft.records)
    }

    private func refusal(of update: FeatureUpdate, on state: ControllerState) -> UpdateFeatureRefusal? {
        let image = state.image
        // Kafka's guides turn share groups on with this request, so it succeeds when they are on.
        if let feature = Features.implied.first(where: { $0.name == update.name }) {
            guard update.level != 0 else { return .implied(byMetadataLevel: MetadataFeature.levelMin) }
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
        if image.metadataLevel != 0,
            let blocking = state.quorum.voter(without: update.level, of: update.name)
        {
            return .unsupportedByController(blocking)
        }
        guard update.level < current else { return nil }
        switch update.direction {
        case .upgrade: return .downgrade(current: current)
        case .safeDowngrade:
            let isMetadata = update.name == Features.metadata.name
            let obstacles = isMetadata ? image.downgradeObstacles : []
            guard let first = obstacles.first else { return nil }
            let others = obstacles.count > 1 ? " (the first of \(obstacles.count) causes)" : ""
            return .factsInUse(current: current, cause: first + others)
        case .unsafeDowngrade: return .unsafeDowngrade
        }
    }
}

extension ControllerState {
    /// Sets `min.insync.replicas` cluster-wide and removes the values of individual brokers.
    ///
    /// Leader eligibility depends on it, so the controller and the leaders must use the same number (KIP-966).
    func agreedInSyncMin(at level: Int16) -> [MetadataRecord] {
        let name = BrokerSetting.inSyncReplicasMinDefault.name
        let owners = image.brokers().map { ConfigResource.broker($0.id.rawValue) }
            .filter { image.configValue(name, of: $0) != nil }
        var records = owners.map { MetadataRecord.configRemoved($0, name: name) }
        // Until now the cluster has had at most one broker, whose own value was in force.
        let stored = image.configValue(name, of: owners.first ?? .brokerDefaults)
        let fallback = settings[.inSyncReplicasMinDefault] ?? (level < MetadataFeature.replicaDefaults.level ? 1 : nil)
        if let value = stored ?? fallback.map({ "\($0)" }), value != image.configValue(name, of: .brokerDefaults) {
            records.append(.configSet(.brokerDefaults, name: name, value: value))
        }
        return records
    }
}
