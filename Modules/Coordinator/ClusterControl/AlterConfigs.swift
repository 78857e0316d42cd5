// SPDX-License-Identifier: Apache-2.0

public import Governance
internal import Metadata
public import Primitives
public import Settings

/// A resource as a request names it.
public struct ConfigTarget: Hashable, Sendable, Codable {
    public enum Kind: Hashable, Sendable, Codable {
        case topic, broker, brokerLogger, clientMetrics, group
        /// A resource type that no supported protocol version defines.
        case unknown(Int8)
    }

    public var kind: Kind
    /// For a broker, its id in decimal, or empty for all brokers.
    public var name: String

    public init(_ kind: Kind, name: String) {
        self.kind = kind
        self.name = name
    }
}

public enum AlterConfigRefusal: Error, Hashable, Sendable, Codable {
    case unsupportedResource(ConfigTarget.Kind)
    case unknownTopic(String)
    case illegalTopicName(TopicNameProblem)
    case invalidBrokerID(String)
    case unknownBroker(NodeID)
    case setting(SettingError)
    /// A change other than a deletion has no value.
    case nullValue(name: String)
    /// The request names the resource more than once.
    case duplicateResource
    case duplicateConfig(name: String)
    /// All brokers must agree on the setting, so it can only be set cluster-wide and cannot be removed.
    case agreedByAll(name: String)
    /// The change would let a mirror be where its present residency does not.
    case widensMirror(residency: String)
    /// The change would take this away from a topic, and the client lacks Alter on the cluster.
    case weakensProtection(String)
    /// A Kafka client would take this away from a topic. See `HeldSettings`.
    case held(String)
    /// A failback reads from `cleanup.policy` whether compaction can have been at work, so that has to stay.
    case awaitsFailback
    /// A client metrics subscription needs a name.
    case missingName
    case tooManySubscriptions(countMax: Int)
    /// The id of a group is empty or too long.
    case invalidGroupID(byteCountMax: Int)
    /// Too many groups have settings, in the cluster or in one tenant's namespace.
    case tooManyGroups(countMax: Int, namespace: String?)
    /// The policies that the request violates; never empty.
    case policies([PolicyViolation])
    /// Kafka has this broker setting, and Myelin has another way to the same end.
    case otherWay(name: String, advice: String)
}

/// Changes single settings of resources (KIP-339); each resource succeeds or is refused as a whole.
public struct AlterConfigs: ControllerCommand {
    public static var name: String { "AlterConfigs" }

    public enum Operation: Hashable, Sendable, Codable {
        case set, delete
        /// Adds or removes list elements. Adding a present element or removing an absent one is not an error.
        case append, subtract
    }

    public struct Change: Hashable, Sendable, Codable {
        public var name: String
        public var operation: Operation
        public var value: String?

        public init(_ operation: Operation, name: String, value: String?) {
            self.name = name
            self.operation = operation
            self.value = value
        }
    }

    /// All changes of one resource.
    public struct Alteration: Hashable, Sendable, Codable {
        public var target: ConfigTarget
        public var changes: [Change]
    }

    public var resources: [Alteration]
    /// Returns the outcome without writing anything.
    public var validateOnly: Bool
    /// The bounds of the broker that took the request; nil stands for the controller's own.
    public var groupBounds: GroupBounds?
    /// Whether a link asks, which alone may weaken the protection of a mirror. nil means false.
    var isByLink: Bool?
    /// Whether the client may lower a classification, and remove masks and edges of copies. nil means false.
    public var mayWeaken: Bool?
    /// Whether the request has come through Kafka's admin API. nil means false.
    public var isByKafkaClient: Bool?

    public init(
        _ resources: [(target: ConfigTarget, changes: [Change])], validateOnly: Bool = false,
        groupBounds: GroupBounds? = nil
    ) {
        self.resources = resources.map { Alteration(target: $0.target, changes: $0.changes) }
        self.validateOnly = validateOnly
        self.groupBounds = groupBounds
    }

    /// The results, in request order.
    public typealias Outcome = [Result<Done, AlterConfigRefusal>]

    public func decide(on state: ControllerState, using entropy: inout Entropy) -> Decision<Outcome> {
        state.decideEach(resources.map { ($0.target, $0.changes) }, validateOnly, groupBounds, using: &entropy) {
            state, target, changes throws(AlterConfigRefusal) in
            let names = changes.map(\.name)
            try checkDistinct(names)
            if target.kind == .brokerLogger {
                return ResourceEdit(records: try state.records(of: changes, onLoggersOf: target.name))
            }
            let resource = try state.resource(target)
            let held = isByKafkaClient == true ? state.heldSettings(of: resource) : nil
            var edit = ResourceEdit(records: AgreedSettings.yielding(to: names, of: resource, in: state.image))
            for change in changes {
                if change.operation == .delete, held?.isRepeated(change.name) == true {
                    edit.withdrawn.append(change.name)
                    continue
                }
                if let record = try state.record(of: change, on: resource) { edit.records.append(record) }
                if held != nil, change.operation != .delete { edit.declared.append(change.name) }
            }
            if names.contains(TopicSetting.schemaValidation.name) {
                // These would outweigh the new value.
                for (name, _) in FormerValidationSettings.implications
                where !names.contains(name) && state.image.configValue(name, of: resource) != nil {
                    edit.records.append(.configRemoved(resource, name: name))
                }
            }
            guard isByLink != true else { return edit }
            edit.records = try state.image.checked(edit.records, of: resource, mayWeaken: mayWeaken, held)
            return edit
        }
    }
}

/// Replaces all settings of resources by those given (the older AlterConfigs); each resource succeeds or is refused
/// as a whole.
///
/// A topic keeps the protection, the edges and the held settings that the request does not name. An empty value removes
/// them, unless they are held. Only Kafka's admin API has this request.
public struct ReplaceConfigs: ControllerCommand {
    public static var name: String { "ReplaceConfigs" }

    /// All settings of one resource.
    public struct Replacement: Hashable, Sendable, Codable {
        public var target: ConfigTarget
        public var configs: [NewTopic.Config]
    }

    public var resources: [Replacement]
    /// Returns the outcome without writing anything.
    public var validateOnly: Bool
    /// The bounds of the broker that took the request; nil stands for the controller's own.
    public var groupBounds: GroupBounds?
    /// Whether the client may lower a classification, and remove masks and edges of copies. nil means false.
    public var mayWeaken: Bool?

    public init(
        _ resources: [(target: ConfigTarget, configs: [NewTopic.Config])], validateOnly: Bool = false,
        groupBounds: GroupBounds? = nil
    ) {
        self.resources = resources.map { Replacement(target: $0.target, configs: $0.configs) }
        self.validateOnly = validateOnly
        self.groupBounds = groupBounds
    }

    /// The results, in request order.
    public typealias Outcome = [Result<Done, AlterConfigRefusal>]

    public func decide(on state: ControllerState, using entropy: inout Entropy) -> Decision<Outcome> {
        state.decideEach(resources.map { ($0.target, $0.configs) }, validateOnly, groupBounds, using: &entropy) {
            state, target, configs throws(AlterConfigRefusal) in
            let resource = try state.resource(target)
            let names = configs.map(\.name)
            try checkDistinct(names)
            let held = state.heldSettings(of: resource)
            var edit = ResourceEdit(
                records: AgreedSettings.yielding(to: names, of: resource, in: state.image), declared: names)
            for (name, _) in state.image.configEntries(of: resource) where !names.contains(name) {
                if held?.isRepeated(name) == true { edit.withdrawn.append(name) }
                guard !state.isAgreed(name, on: resource), !Self.keptNames.contains(name), held?.isHeld(name) != true
                else { continue }
                edit.records.append(.configRemoved(resource, name: name))
            }
            for config in configs {
                let change = AlterConfigs.Change(.set, name: config.name, value: config.value)
                if let record = try state.record(of: change, on: resource) { edit.records.append(record) }
            }
            edit.records = try state.image.checked(edit.records, of: resource, mayWeaken: mayWeaken, held)
            return edit
        }
    }

    private static let keptNames =
        Protection.settingNames + [CopyOrigin.settingName, ForeignIDMarks.settingName, Protection.knownColumnsName]
}

/// What a request does to one resource, before its copies inherit anything.
private struct ResourceEdit {
    var records: [MetadataRecord]
    /// The settings that a Kafka client has given a value, which may be the present one.
    var declared: [String] = []
    /// The held settings that a Kafka client no longer declares.
    var withdrawn: [String] = []
}

private func checkDistinct(_ names: [String]) throws(AlterConfigRefusal) {
    var seen: Set<String> = []
    for name in names where !seen.insert(name).inserted { throw .duplicateConfig(name: name) }
}

extension MetadataImage {
    /// Checks what a client may not change although the settings would be valid.
    ///
    /// - Parameter held: Nil unless the client uses Kafka's admin API.
    fileprivate func checked(
        _ records: [MetadataRecord], of resource: ConfigResource, mayWeaken: Bool?, _ held: HeldSettings?
    ) throws(AlterConfigRefusal) -> [MetadataRecord] {
        let checked = try checkedForMirror(records, of: resource)
        guard case .topic(let name) = resource, mayWeaken != true || held != nil else { return checked }
        let losses = SettingLoss.all(of: name, in: self, after: configs(of: resource, after: records).own)
        if mayWeaken != true, let lost = losses.filter(\.needsClusterPermission).sentence {
            throw .weakensProtection(lost)
        }
        if let held, let lost = losses.filter({ $0.settingNames.contains(where: held.isHeld) }).sentence {
            throw .held(lost)
        }
        return checked
    }

    /// Checks a client's changes to a topic that belongs to a link, and notes them if the topic has taken over.
    private func checkedForMirror(
        _ records: [MetadataRecord], of resource: ConfigResource
    ) throws(AlterConfigRefusal) -> [MetadataRecord] {
        guard case .topic(let name) = resource, var mirror = topic(named: name).flatMap({ mirror($0.id) })
        else { return records }
        let (own, changed) = configs(of: resource, after: records)
        if mirror.state == .mirroring {
            let lost = Protection(settings: own).weakenings(from: protection(of: name))
            for case .residency(let present, _) in lost { throw .widensMirror(residency: present) }
            if !lost.isEmpty { throw .setting(.protection(.weakensMirror(name, lost))) }
        }
        if mirror.state == .superseded || mirror.state == .savingTail, changed.contains("cleanup.policy") {
            throw .awaitsFailback
        }
        guard let known = mirror.changedSettings, !changed.allSatisfy(known.contains) else { return records }
        mirror.changedSettings = Set(known + changed).sorted()
        return records + [.link(.mirrorSet(mirror))]
    }

    fileprivate func checkGroup(
        _ id: String, after records: [MetadataRecord], within bounds: GroupBounds
    ) throws(AlterConfigRefusal) {
        let (own, changed) = configs(of: .group(id), after: records)
        do { try bounds.check(own, changed: changed.filter { own[$0] != nil }) } catch { throw .setting(error) }
    }

    /// The resource's own settings after `records`, and the names that those set or remove.
    fileprivate func configs(
        of resource: ConfigResource, after records: [MetadataRecord]
    ) -> (own: [String: String], changed: [String]) {
        var own = Dictionary(uniqueKeysWithValues: configEntries(of: resource).map { ($0.name, $0.value) })
        var changed: [String] = []
        for record in records {
            switch record {
            case .configSet(_, let name, let value):
                own[name] = value
                changed.append(name)
            case .configRemoved(_, let name):
                own[name] = nil
                changed.append(name)
            default: break
            }
        }
        return (own, changed)
    }
}

extension ControllerState {
    fileprivate func decideEach<Request>(
        _ resources: [(target: ConfigTarget, Request)], _ validateOnly: Bool, _ groupBounds: GroupBounds?,
        using entropy: inout Entropy,
        _ decideOne: (ControllerState, ConfigTarget, Request) throws(AlterConfigRefusal) -> ResourceEdit
    ) -> Decision<[Result<Done, AlterConfigRefusal>]> {
        let counts = Dictionary(resources.map { ($0.target, 1) }, uniquingKeysWith: +)
        var draft = Draft(self)
        let check = topicCheck
        lazy var groups = ConfiguredGroups(image)
        lazy var subscriptions = Set(image.clientMetricsSubscriptions())
        lazy var bounds = groupBounds ?? GroupBounds(settings)
        let outcome = resources.map { target, request in
            Result { () throws(AlterConfigRefusal) in
                guard counts[target] == 1 else { throw .duplicateResource }
                // An earlier topic of the request may have raised this one's protection.
                let edit = try decideOne(target.kind == .topic ? on(draft.image) : self, target, request)
                var records = edit.records
                if target.kind == .clientMetrics, !subscriptions.contains(target.name) {
                    let countMax = ClientMetricsSubscription.countMax
                    guard subscriptions.count < countMax else { throw .tooManySubscriptions(countMax: countMax) }
                    if !records.isEmpty { subscriptions.insert(target.name) }
                }
                if target.kind == .group, !records.isEmpty {
                    try image.checkGroup(target.name, after: records, within: bounds)
                    if image.configEntries(of: .group(target.name)).isEmpty { try groups.admit(target.name) }
                }
                if target.kind == .topic, let topic = image.topic(named: target.name) {
                    let violations = check?.violations(topic, in: image, after: records) ?? []
                    guard violations.isEmpty else { throw .policies(violations) }
                    let (own, changed) = draft.image.configs(of: .topic(topic.name), after: records)
                    do throws(SettingError) {
                        try InternalTopic(rawValue: topic.name)?.checkRetention(
                            from: image.ownConfigs(of: topic.name), to: own, settings)
                        if changed.contains(RelaySwitch.name) { try RelaySwitch.check(own, of: topic.name, in: image) }
                        if changed.contains(where: ResidencyCheck.settingNames.contains),
                            let problem = ResidencyCheck(draft.image, topic: topic.name, own: own).problem
                        {
                            throw .residency(problem)
                        }
                        if changed.contains(where: Inheritance.settingNames.contains) {
                            records += try Inheritance.records(
                                after: topic.name, changedFrom: draft.image, to: draft.image.applying(records))
                        }
                        records += try TierSwitch(self, topic: topic.name, own: own)
                            .records(of: topic, changing: changed, using: &entropy)
                    } catch {
                        throw .setting(error)
                    }
                    let held = HeldSettings(of: topic.name, in: draft.image)
                    records += edit.withdrawn.map(held.record(withdrawing:))
                    if case let declared = own.filter({ edit.declared.contains($0.key) }), !declared.isEmpty {
                        records += held.records(declaring: declared, in: draft.image.applying(records))
                    }
                }
                for record in records { draft.add(record) }
                return Done()
            }
        }
        draft.reviewEligibleLeaders()
        return Decision(outcome, records: validateOnly ? [] : draft.records.withoutInterimEdges)
    }

    fileprivate func heldSettings(of resource: ConfigResource) -> HeldSettings? {
        if case .topic(let name) = resource { HeldSettings(of: name, in: image) } else { nil }
    }

    /// Whether this is a broker setting on which the controller and all leaders must agree (KIP-966). They always agree
    /// on a topic's own value.
    fileprivate func isAgreed(_ name: String, on resource: ConfigResource) -> Bool {
        resource.isOfBrokers && name == BrokerSetting.inSyncReplicasMinDefault.name
    }

    /// Sets the broker's `log.level` for a change of its root logger.
    fileprivate func records(
        of changes: [AlterConfigs.Change], onLoggersOf broker: String
    ) throws(AlterConfigRefusal) -> [MetadataRecord] {
        guard !broker.isEmpty else { throw .invalidBrokerID(broker) }
        let resource = try resource(ConfigTarget(.broker, name: broker))
        var records: [MetadataRecord] = []
        for change in changes {
            guard change.operation == .set else { throw .unsupportedResource(.brokerLogger) }
            guard let text = change.value else { throw .nullValue(name: change.name) }
            let level: LogLevelChoice
            do { level = try RootLogger.level(named: text, of: change.name) } catch { throw .setting(error) }
            let setting = AlterConfigs.Change(.set, name: BrokerSetting.logLevel.name, value: level.rawValue)
            if let record = try record(of: setting, on: resource) { records.append(record) }
        }
        return records
    }

    fileprivate func resource(_ target: ConfigTarget) throws(AlterConfigRefusal) -> ConfigResource {
        switch target.kind {
        case .topic:
            if let problem = TopicName.problem(of: target.name) { throw .illegalTopicName(problem) }
            guard image.topic(named: target.name) != nil else { throw .unknownTopic(target.name) }
            return .topic(target.name)
        case .broker where target.name.isEmpty: return .brokerDefaults
        case .broker:
            guard let id = Int32(target.name), id >= 0 else { throw .invalidBrokerID(target.name) }
            guard image.broker(NodeID(id)) != nil else { throw .unknownBroker(NodeID(id)) }
            return .broker(id)
        case .clientMetrics:
            guard !target.name.isEmpty else { throw .missingName }
            return .clientMetrics(target.name)
        case .group:
            guard (1...ConfiguredGroups.idByteCountMax).contains(target.name.utf8.count) else {
                throw .invalidGroupID(byteCountMax: ConfiguredGroups.idByteCountMax)
            }
            return .group(target.name)
        case .brokerLogger, .unknown: throw .unsupportedResource(target.kind)
        }
    }

    /// The record for a change; nil if it changes nothing.
    fileprivate func record(
        of change: AlterConfigs.Change, on resource: ConfigResource
    ) throws(AlterConfigRefusal) -> MetadataRecord? {
        if change.value == nil, change.operation != .delete { throw .nullValue(name: change.name) }
        if isAgreed(change.name, on: resource), resource != .brokerDefaults || change.operation == .delete {
            throw .agreedByAll(name: change.name)
        }
        let current = image.configValue(change.name, of: resource)
        // Any name may be deleted, as in Kafka.
        guard let operand = change.value, change.operation != .delete else {
            return current == nil ? nil : .configRemoved(resource, name: change.name)
        }
        if resource.isOfBrokers, let advice = RunTimeChange.advice(onSetting: change.name, to: operand) {
            throw .otherWay(name: change.name, advice: advice)
        }
        do throws(SettingError) {
            let definition = try definition(of: change.name, on: resource)
            let value = try value(of: definition, after: change.operation, operand, on: resource)
            try image.checkLevel(for: definition, value)
            if Inheritance.isUnset(change.name, value) {
                return current == nil ? nil : .configRemoved(resource, name: change.name)
            }
            // A broker repeats an edge to have a copy raised whose protection was stored before copies inherited it.
            let isRepeated = change.name == CopyOrigin.settingName && change.operation == .append
            return value == current && !isRepeated ? nil : .configSet(resource, name: change.name, value: value)
        } catch {
            throw .setting(error)
        }
    }

    private func definition(
        of name: String, on resource: ConfigResource
    ) throws(SettingError) -> SettingDefinition {
        if case .topic = resource { return try SettingsTable.topic.definition(of: name) }
        if case .clientMetrics = resource { return try SettingsTable.clientMetrics.definition(of: name) }
        if case .group = resource { return try SettingsTable.group.definition(of: name) }
        if let harmless = KafkaSettings.dynamicDefinition(of: name) { return harmless }
        let definition = try settings.table.definition(of: name)
        guard definition.scope != .readOnly else { throw .readOnly(name: name) }
        return definition
    }

    private func value(
        of definition: SettingDefinition, after operation: AlterConfigs.Operation, _ operand: String,
        on resource: ConfigResource
    ) throws(SettingError) -> String {
        guard operation != .set else { return try definition.checked(operand) }
        guard definition.kind == .list else { throw .notAList(name: definition.name) }
        let operands = [String].split(operand)
        var elements = [String].split(inheritedText(of: definition, on: resource) ?? "")
        if operation == .append {
            let present = Set(elements)
            elements += operands.filter { !present.contains($0) }
        } else {
            elements.removeAll(where: Set(operands).contains)
        }
        return try definition.checked(elements.joined(separator: ","))
    }

    /// The list to append to or subtract from: the resource's own value, or else the inherited one.
    private func inheritedText(of definition: SettingDefinition, on resource: ConfigResource) -> String? {
        switch resource {
        case .topic(let name):
            return EffectiveConfigs(settings: settings, of: image).topicEntry(definition.name, of: name)?.value
        case .broker, .brokerDefaults:
            return image.configValue(definition.name, of: resource)
                ?? settings.allSources(of: definition.name).first?.value
        case .clientMetrics, .group, .brokerProposals, .controllerProposals, .agreed, .declarations:
            return image.configValue(definition.name, of: resource) ?? definition.defaultValue
        }
    }
}
