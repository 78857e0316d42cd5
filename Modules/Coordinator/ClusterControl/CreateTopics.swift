// SPDX-License-Identifier: Apache-2.0

public import Governance
public import Metadata
public import Primitives
public import Settings

/// A topic to create.
public struct NewTopic: Hashable, Sendable, Codable {
    /// An entry of the topic's configuration as asked for; a null value is refused.
    public struct Config: Hashable, Sendable, Codable {
        public var name: String
        public var value: String?

        public init(name: String, value: String?) {
            self.name = name
            self.value = value
        }
    }

    public var name: String
    /// −1 means `num.partitions`. Must be −1 with an assignment.
    public var partitionCount: Int32
    /// −1 means `default.replication.factor`. Must be −1 with an assignment.
    public var replicationFactor: Int16
    /// A manual replica assignment. If empty, the controller chooses the brokers.
    public var assignment: [ReplicaAssignment]
    public var configs: [Config]

    public init(
        name: String, partitionCount: Int32 = -1, replicationFactor: Int16 = -1,
        assignment: [ReplicaAssignment] = [], configs: [Config] = []
    ) {
        self.name = name
        self.partitionCount = partitionCount
        self.replicationFactor = replicationFactor
        self.assignment = assignment
        self.configs = configs
    }
}

/// The manually chosen brokers of one partition. The first is the preferred leader.
public struct ReplicaAssignment: Hashable, Sendable, Codable {
    public var partition: PartitionIndex
    public var brokers: [NodeID]

    public init(partition: PartitionIndex, brokers: [NodeID]) {
        self.partition = partition
        self.brokers = brokers
    }
}

/// A topic as it was created, or would have been.
public struct CreatedTopic: Hashable, Sendable {
    public var name: String
    /// `.zero` when the request only validates.
    public var id: TopicID
    public var partitionCount: Int32
    public var replicationFactor: Int16
    /// All topic settings with their values, sorted by name.
    public var configs: [ConfigEntry]
}

extension CreatedTopic: Codable {
    private enum CodingKeys: String, CodingKey { case name, id, partitionCount, replicationFactor, configs }

    public init(from decoder: any Decoder) throws {
        let container = try decoder.container(keyedBy: CodingKeys.self)
        name = try container.decode(String.self, forKey: .name)
        id = try container.decode(TopicID.self, forKey: .id)
        partitionCount = try container.decode(Int32.self, forKey: .partitionCount)
        replicationFactor = try container.decode(Int16.self, forKey: .replicationFactor)
        configs = try container.decode(TravellingConfigs.self, forKey: .configs).known
    }

    public func encode(to encoder: any Encoder) throws {
        var container = encoder.container(keyedBy: CodingKeys.self)
        try container.encode(name, forKey: .name)
        try container.encode(id, forKey: .id)
        try container.encode(partitionCount, forKey: .partitionCount)
        try container.encode(replicationFactor, forKey: .replicationFactor)
        try container.encode(TravellingConfigs(configs), forKey: .configs)
    }
}

/// Why a topic was not created.
public enum CreateTopicRefusal: Error, Hashable, Sendable, Codable {
    case illegalName(TopicNameProblem)
    case exists(TopicID)
    /// Another topic's name differs from this one only in `.` and `_`.
    case collides(with: String)
    /// Another topic's name differs from this one only in letter case, and the cluster is set to refuse that.
    case caseTwin(of: String)
    /// The request names the topic more than once.
    case duplicate
    case invalidPartitionCount(Int32)
    case tooManyPartitions(Int, limit: Int)
    /// The cluster would have this many partitions, which is over the limit.
    case clusterIsFull(Int, limit: Int)
    case tenantIsFull(PartitionQuotaExcess)
    case invalidReplicationFactor(Int16)
    case tooFewBrokers(replicationFactor: Int, brokerCount: Int)
    case assignmentWithCounts
    case invalidAssignment(AssignmentProblem)
    case config(SettingError)
    case nullConfig(name: String)
    case duplicateConfig(name: String)
    /// The policies that the request violates; never empty.
    case policies([PolicyViolation])
    case requestTooLarge
}

/// Creates topics. Each one succeeds or is refused independently.
public struct CreateTopics: ControllerCommand {
    public static var name: String { "CreateTopics" }

    public var topics: [NewTopic]
    /// Returns the outcome without writing anything.
    public var validateOnly: Bool
    /// Skips the policy checks for an approved exception. nil means false.
    public var ignoresPolicies: Bool?
    /// See `AlterConfigs.isByKafkaClient`.
    public var isByKafkaClient: Bool?

    public init(_ topics: [NewTopic], validateOnly: Bool = false, ignoresPolicies: Bool = false) {
        self.topics = topics
        self.validateOnly = validateOnly
        self.ignoresPolicies = ignoresPolicies
    }

    /// The results, in request order.
    public typealias Outcome = [Result<CreatedTopic, CreateTopicRefusal>]

    public func decide(on state: ControllerState, using entropy: inout Entropy) -> Decision<Outcome> {
        var plan = TopicPlan(state, ignoresPolicies: ignoresPolicies ?? false)
        plan.isByKafkaClient = isByKafkaClient ?? false
        let nameCounts = Dictionary(topics.map { ($0.name, 1) }, uniquingKeysWith: +)
        let outcome = topics.map { topic -> Result<CreatedTopic, CreateTopicRefusal> in
            guard nameCounts[topic.name] == 1 else { return .failure(.duplicate) }
            return Result { () throws(CreateTopicRefusal) in try plan.add(topic, using: &entropy) }
        }
        guard validateOnly else { return Decision(outcome, records: plan.records) }
        return Decision(
            outcome.map { result in
                result.map { topic in
                    var topic = topic
                    topic.id = .zero
                    return topic
                }
            })
    }
}

/// The topics of one request that have been accepted so far.
struct TopicPlan {
    var records: [MetadataRecord] { planned.withoutInterimEdges }
    var isByKafkaClient = false
    private var planned: [MetadataRecord] = []
    private let state: ControllerState
    /// The image with the names and settings of this request's topics, which may be copies of each other.
    private var named: MetadataImage
    /// The brokers, with the replicas of this request counted in.
    private var candidates: [PlacementCandidate]
    private let configs: EffectiveConfigs
    private let check: TopicCheck?
    /// The settings of a topic without overrides, by its number of replicas, computed once for the whole request.
    private var inheritedConfigs: [Int: [ConfigEntry]] = [:]
    private var partitionCount: Int
    private var quotas: PartitionQuotaCheck
    private var budget = PlacementBudget()
    private var namesByCollisionKey: [String: String] = [:]
    private var namesByLowercased: [String: String] = [:]

    init(_ state: ControllerState, ignoresPolicies: Bool = false) {
        (self.state, named) = (state, state.image)
        check = ignoresPolicies ? nil : state.topicCheck
        candidates = state.image.placementCandidates()
        configs = EffectiveConfigs(settings: state.settings)
        partitionCount = state.image.partitionCount
        quotas = PartitionQuotaCheck(state.image)
    }

    /// - Parameter folder: The folder of a restored topic. Any other tiered topic gets a new one.
    mutating func add(
        _ topic: NewTopic, as id: TopicID? = nil, in folder: TierFolder? = nil, firstEpoch: LeaderEpoch = .zero,
        using entropy: inout Entropy
    ) throws(CreateTopicRefusal) -> CreatedTopic {
        try checkName(topic.name)
        let replicas = try replicas(of: topic, using: &entropy)
        try checkRoom(for: replicas.count)
        if let excess = quotas.excess(adding: replicas.count, to: topic.name) { throw .tenantIsFull(excess) }
        var overrides = try checkedConfigs(of: topic)
        let violations = check?.violations(
            topic.name, partitionCount: replicas.count, replicationFactor: replicas[0].count, overrides)
        if let violations, !violations.isEmpty { throw .policies(violations) }
        // The restore of a cluster brings the topics with their ids and edges, in any order.
        let takesName = id == nil
        let id = id ?? state.image.freshTopicID(using: &entropy)
        let own = Dictionary(uniqueKeysWithValues: overrides)
        if let problem = ResidencyCheck(state.image, topic: topic.name, own: own).problem {
            throw .config(.residency(problem))
        }
        let created = named.applying(Self.records(naming: topic.name, id, overrides))
        var inherited: [MetadataRecord] = []
        do throws(SettingError) {
            try RelaySwitch.check(own, of: topic.name, in: state.image)
            if takesName { inherited = try NameTakeover.records(taking: topic.name, restoredFrom: folder, in: named) }
            inherited += try Inheritance.records(after: topic.name, changedFrom: named, to: created.applying(inherited))
        } catch {
            throw .config(error)
        }
        let tier = TierSwitch(state, topic: topic.name, own: own)
        if tier.isOn {
            do { try tier.checkSwitchingOn() } catch { throw .config(error) }
            let folder = folder ?? TierFolder(name: topic.name, id: TopicID.random(using: &entropy))
            planned.append(.tierSet(folder, .live(id)))
        }
        record(topic.name, id, replicas, overrides, firstEpoch)
        planned += inherited
        let held = HeldSettings(of: topic.name, in: named)
        named = created.applying(inherited)
        if isByKafkaClient { planned += held.records(declaring: own, in: named) }
        if !inherited.isEmpty { overrides = named.configEntries(of: .topic(topic.name)) }
        return CreatedTopic(
            name: topic.name, id: id, partitionCount: Int32(replicas.count),
            replicationFactor: Int16(replicas[0].count),
            configs: entries(overrides, replicaCount: replicas[0].count))
    }

    private mutating func entries(_ overrides: [(name: String, value: String)], replicaCount: Int) -> [ConfigEntry] {
        if overrides.isEmpty, let known = inheritedConfigs[replicaCount] { return known }
        let entries = configs.topicEntries(overrides: overrides, replicaCount: replicaCount)
        if overrides.isEmpty { inheritedConfigs[replicaCount] = entries }
        return entries
    }

    private func checkName(_ name: String) throws(CreateTopicRefusal) {
        if let problem = TopicName.problem(of: name) { throw .illegalName(problem) }
        if let existing = state.image.topic(named: name) { throw .exists(existing.id) }
        let sibling = TopicName.collisionKey(of: name).flatMap { namesByCollisionKey[$0] }
        if let other = state.image.topicName(collidingWith: name) ?? sibling { throw .collides(with: other) }
        // Such a topic would keep the brokers from creating the internal one.
        if let key = TopicName.collisionKey(of: name), key != name, InternalTopic(rawValue: key) != nil {
            throw .collides(with: key)
        }
        guard !state.settings[.allowsCaseTwins] else { return }
        if let twin = state.image.caseTwin(of: name) ?? namesByLowercased[name.lowercased()] {
            throw .caseTwin(of: twin)
        }
    }

    private mutating func replicas(
        of topic: NewTopic, using entropy: inout Entropy
    ) throws(CreateTopicRefusal) -> [[NodeID]] {
        guard topic.assignment.isEmpty else { return try assignedReplicas(of: topic) }
        let count = topic.partitionCount == -1 ? state.settings[.numPartitions] : Int(topic.partitionCount)
        let isDefault = topic.replicationFactor == -1
        let factor = isDefault ? state.defaultReplicationFactor : Int(topic.replicationFactor)
        guard count > 0 else { throw .invalidPartitionCount(topic.partitionCount) }
        guard factor > 0 else { throw .invalidReplicationFactor(topic.replicationFactor) }
        try checkRoom(for: count)
        // A broker's restart must neither fail the request nor leave the topic with fewer replicas. As in Kafka, a
        // stopped broker then gets a replica, which it copies when it returns.
        let liveCount = min(factor, candidates.count)
        let stopped = isDefault && liveCount < factor ? state.image.stoppedCandidates() : []
        guard liveCount > 0, factor <= liveCount + stopped.count else {
            throw .tooFewBrokers(replicationFactor: factor, brokerCount: candidates.count)
        }
        guard budget.spend(count) else { throw .requestTooLarge }
        var placement = Placement(over: state.image.healthy(candidates, ifAtLeast: factor), using: &entropy)
        let live = (0..<count).map { _ in placement.next(replicationFactor: liveCount) }
        guard liveCount < factor else { return live }
        var others = Placement(over: stopped, using: &entropy)
        return live.map { $0 + others.next(replicationFactor: factor - liveCount) }
    }

    private func assignedReplicas(of topic: NewTopic) throws(CreateTopicRefusal) -> [[NodeID]] {
        guard topic.partitionCount == -1, topic.replicationFactor == -1 else { throw .assignmentWithCounts }
        do throws(AssignmentProblem) {
            return try state.image.checkedAssignment(topic.assignment, firstPartition: 0, replicationFactor: nil)
        } catch {
            throw .invalidAssignment(error)
        }
    }

    private func checkRoom(for count: Int) throws(CreateTopicRefusal) {
        let topicLimit = state.settings[.topicPartitionsMax]
        let clusterLimit = state.settings[.clusterPartitionsMax]
        guard count <= topicLimit else { throw .tooManyPartitions(count, limit: topicLimit) }
        guard partitionCount + count <= clusterLimit else {
            throw .clusterIsFull(partitionCount + count, limit: clusterLimit)
        }
    }

    private func checkedConfigs(
        of topic: NewTopic
    ) throws(CreateTopicRefusal) -> [(name: String, value: String)] {
        var checked: [(name: String, value: String)] = []
        for config in topic.configs {
            guard let value = config.value else { throw .nullConfig(name: config.name) }
            guard !checked.contains(where: { $0.name == config.name }) else {
                throw .duplicateConfig(name: config.name)
            }
            do throws(SettingError) {
                let definition = try SettingsTable.topic.definition(of: config.name)
                let value = try definition.checked(value)
                try state.image.checkLevel(for: definition, value)
                checked.append((config.name, value))
            } catch {
                throw .config(error)
            }
        }
        // As in Kafka, a client may create an internal topic before the brokers do, but not one that loses records.
        if let kind = InternalTopic(rawValue: topic.name), kind.writer == .brokers {
            let given = Dictionary(uniqueKeysWithValues: checked)
            do { try kind.checkRetention(from: [:], to: given, state.settings) } catch { throw .config(error) }
            checked += kind.retention(state.settings).filter { given[$0.name] == nil }
        }
        return checked.filter { !Inheritance.isUnset($0.name, $0.value) }.sorted { $0.name < $1.name }
    }

    private static func records(
        naming name: String, _ id: TopicID, _ configs: [(name: String, value: String)]
    ) -> [MetadataRecord] {
        [.topicCreated(TopicRecord(name: name, id: id))]
            + configs.map { .configSet(.topic(name), name: $0.name, value: $0.value) }
    }

    private mutating func record(
        _ name: String, _ id: TopicID, _ replicas: [[NodeID]], _ configs: [(name: String, value: String)],
        _ firstEpoch: LeaderEpoch
    ) {
        planned += Self.records(naming: name, id, configs)
        planned += state.image.newPartitions(of: id, from: 0, replicas, in: firstEpoch)
        partitionCount += replicas.count
        quotas.add(replicas.count, to: name)
        for index in candidates.indices {
            candidates[index].replicaCount += replicas.count { $0.contains(candidates[index].id) }
            candidates[index].leaderCount += replicas.count { $0[0] == candidates[index].id }
        }
        if let key = TopicName.collisionKey(of: name) { namesByCollisionKey[key] = name }
        namesByLowercased[name.lowercased()] = name
    }
}
