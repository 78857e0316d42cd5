// SPDX-License-Identifier: Apache-2.0

public import Primitives
public import Settings

/// One candidate value of a setting, under the name by which it was set. It applies if none before it does.
public struct ConfigSynonym: Hashable, Sendable, Codable {
    public let name: String
    public let value: String
    public let origin: SettingOrigin
}

/// A setting of a resource with all that DescribeConfigs tells about it.
public struct ConfigEntry: Hashable, Sendable {
    public let definition: SettingDefinition
    /// nil when there is none, and for sensitive settings.
    public let value: String?
    public let origin: SettingOrigin
    /// The value in effect, then the values that it overrides. Each is in the unit of its own setting name.
    public let synonyms: [ConfigSynonym]

    public var name: String { definition.name }
    /// Whether the value is set neither on the resource nor on the broker.
    public var isDefault: Bool { origin == .builtIn }

    /// Gives an unset setting of `ReplicaDefaults` its value, because Kafka's clients expect a number there.
    fileprivate func withDefault(forReplicaCount count: @autoclosure () -> Int) -> ConfigEntry {
        guard value == nil, let value = ReplicaDefaults.value(of: name, replicaCount: count()) else { return self }
        return ConfigEntry(
            definition: definition, value: value, origin: .builtIn,
            synonyms: [ConfigSynonym(name: name, value: value, origin: .builtIn)])
    }
}

/// What topics, groups and brokers inherit and override, as one broker sees it.
///
/// A topic's value comes from the topic, else from its broker settings: those set dynamically for this broker, then for
/// all brokers, then those given at start, then the defaults; on each level the more specific name first
/// (`log.retention.ms` before `log.retention.minutes` before `log.retention.hours`).
public struct EffectiveConfigs: Sendable {
    public let settings: BrokerSettings
    let image: MetadataImage

    /// - Parameters:
    ///   - settings: The static settings given at start.
    ///   - node: The broker whose view this is.
    public init(settings: BrokerSettings, image: MetadataImage, node: NodeID) {
        self.settings = settings.overlaid(by: image, for: node)
        self.image = image
    }

    /// - Parameter settings: The settings with the dynamic overrides already applied.
    package init(settings: BrokerSettings, of image: MetadataImage = MetadataImage()) {
        self.settings = settings
        self.image = image
    }

    /// All topic settings of a topic, which need not exist, sorted by name.
    public func topicEntries(of topic: String) -> [ConfigEntry] {
        topicEntries(overrides: image.configEntries(of: .topic(topic)), replicaCount: replicaCount(of: topic))
    }

    /// One setting of a topic; nil when the table does not have the name.
    public func topicEntry(_ name: String, of topic: String) -> ConfigEntry? {
        SettingsTable.topic[name].map {
            topicEntry($0) { image.configValue($0, of: .topic(topic)) }
                .withDefault(forReplicaCount: replicaCount(of: topic))
        }
    }

    /// See `MetadataImage.inSyncReplicasMin`.
    package func inSyncReplicasMin(of topic: String) -> Int? { image.inSyncReplicasMin(of: topic) }

    /// The replicas of a topic's first partition, or those that a new topic would get.
    private func replicaCount(of topic: String) -> Int {
        image.topic(named: topic)?.partitions.first.map { $0.replicas.count - $0.addingReplicas.count }
            ?? image.defaultReplicationFactor(settings)
    }

    /// Reads a setting of a topic.
    ///
    /// This looks up names and parses text, so hot paths should read once per image change and cache the result.
    public subscript<Value>(key: TopicKey<Value>, of topic: String) -> Value {
        let text = topicEntry(key.name, of: topic)?.value
        guard let value = Value.read(text) else {
            preconditionFailure("\(key.name) is \(text ?? "not set"), which is no \(Value.self)")
        }
        return value
    }

    /// All settings of a subscription to metrics of clients, which need not exist, sorted by name.
    public func clientMetricsEntries(of name: String) -> [ConfigEntry] {
        SettingsTable.clientMetrics.definitions.map { definition in
            let own = image.configValue(definition.name, of: .clientMetrics(name))
            let synonyms = [
                own.map { ConfigSynonym(name: definition.name, value: $0, origin: .subscription) },
                definition.defaultValue.map { ConfigSynonym(name: definition.name, value: $0, origin: .builtIn) },
            ].compactMap(\.self)
            return ConfigEntry(
                definition: definition, value: own ?? definition.defaultValue,
                origin: own == nil ? .builtIn : .subscription, synonyms: synonyms)
        }
    }

    /// All broker settings, sorted by name.
    public func brokerEntries() -> [ConfigEntry] {
        settings.definitions.map {
            brokerEntry($0).withDefault(forReplicaCount: image.defaultReplicationFactor(settings))
        }
    }

    /// What is set for all brokers that have no value of their own, sorted by name.
    public func brokerDefaultEntries() -> [ConfigEntry] {
        ownEntries(of: .brokerDefaults, .dynamicDefault) {
            settings.table[$0] ?? KafkaSettings.dynamicDefinition(of: $0)
        }
    }

    /// Kafka's settings without effect that clients have set on a broker, sorted by name.
    package func storedEntries(of broker: NodeID) -> [ConfigEntry] {
        ownEntries(of: .broker(broker.rawValue), .dynamicBroker, KafkaSettings.dynamicDefinition)
    }

    /// The broker's only logger.
    package var rootLoggerEntry: ConfigEntry {
        ConfigEntry(
            definition: RootLogger.definition, value: RootLogger.name(of: settings[.logLevel]),
            origin: .dynamicBroker, synonyms: [])
    }

    private func ownEntries(
        of resource: ConfigResource, _ origin: SettingOrigin, _ define: (String) -> SettingDefinition?
    ) -> [ConfigEntry] {
        image.configEntries(of: resource).compactMap { entry in
            define(entry.name).map { definition in
                ConfigEntry(
                    definition: definition, value: definition.isSensitive ? nil : entry.value, origin: origin,
                    synonyms: definition.isSensitive
                        ? [] : [ConfigSynonym(name: entry.name, value: entry.value, origin: origin)])
            }
        }
    }

    package func topicEntries(overrides: [(name: String, value: String)], replicaCount: Int) -> [ConfigEntry] {
        SettingsTable.topic.definitions.map { definition in
            topicEntry(definition) { name in overrides.first { $0.name == name }?.value }
                .withDefault(forReplicaCount: replicaCount)
        }
    }

    /// - Parameter own: Gives the value that the topic itself has under a name.
    private func topicEntry(_ definition: SettingDefinition, own: (String) -> String?) -> ConfigEntry {
        let isValidation = definition === TopicSetting.schemaValidation
        return entry(
            definition, override: isValidation ? FormerValidationSettings.validation(own) : own(definition.name))
    }

    /// - Parameter level: The origin of `override`.
    func entry(_ definition: SettingDefinition, override: String?, on level: SettingOrigin = .topic) -> ConfigEntry {
        let inherited = inheritedSynonyms(of: definition)
        let own = override.map { ConfigSynonym(name: definition.name, value: $0, origin: level) }
        let value = override ?? inherited.first.map { $0.converted } ?? definition.defaultValue
        let origin = own?.origin ?? inherited.first?.synonym.origin ?? .builtIn
        let builtIn = inherited.isEmpty ? definition.defaultValue : nil
        return ConfigEntry(
            definition: definition, value: value, origin: origin,
            synonyms: (own.map { [$0] } ?? []) + inherited.map(\.synonym)
                + (builtIn.map { [ConfigSynonym(name: definition.name, value: $0, origin: .builtIn)] } ?? []))
    }

    /// Values of the broker settings behind a topic setting, by level, then by name.
    private func inheritedSynonyms(
        of definition: SettingDefinition
    ) -> [(synonym: ConfigSynonym, converted: String)] {
        let all = definition.brokerSettings.enumerated().flatMap { rank, broker in
            settings.levels(of: broker.name).map { source in (rank: rank, broker: broker, source: source) }
        }
        return all.sorted { ($0.source.origin.level, $0.rank) < ($1.source.origin.level, $1.rank) }.map { element in
            let synonym = ConfigSynonym(
                name: element.broker.name, value: element.source.value, origin: element.source.origin)
            return (synonym, element.broker.converted(element.source.value))
        }
    }

    private func brokerEntry(_ definition: SettingDefinition) -> ConfigEntry {
        let levels = settings.levels(of: definition.name)
        return ConfigEntry(
            definition: definition, value: definition.isSensitive ? nil : levels.first?.value,
            origin: levels.first?.origin ?? .builtIn,
            synonyms: definition.isSensitive
                ? [] : levels.map { ConfigSynonym(name: definition.name, value: $0.value, origin: $0.origin) })
    }
}

extension SettingOrigin {
    /// Flags, environment and file are one level to clients.
    fileprivate var level: Int { isStatic ? SettingOrigin.flag.rawValue : rawValue }
}

extension BrokerSettings {
    /// One value per level, in order of precedence.
    fileprivate func levels(of name: String) -> [SettingSource] {
        var result: [SettingSource] = []
        for source in allSources(of: name) where result.last?.origin.level != source.origin.level {
            result.append(source)
        }
        return result
    }

    /// These settings with the cluster's agreed values, and the dynamic overrides for all brokers and for `node`.
    package func overlaid(by image: MetadataImage, for node: NodeID) -> BrokerSettings {
        // Only a standalone node can override for itself what has one value in a cluster.
        let own = image.configEntries(of: .broker(node.rawValue)).filter {
            SettingsTable.broker[$0.name]?.effect != .onControllers || self[.quorumBootstrapServers] == nil
        }
        return adopting(image.configEntries(of: .agreed))
            .overlaid(clusterDefaults: image.configEntries(of: .brokerDefaults), broker: own)
    }
}
