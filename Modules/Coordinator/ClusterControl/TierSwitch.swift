// SPDX-License-Identifier: Apache-2.0

public import Metadata
internal import Primitives
internal import Settings

/// What the settings of one topic say about its tier.
struct TierSwitch {
    private let state: ControllerState
    private let name: String
    private let configs: EffectiveConfigs
    private let own: [String: String]

    /// - Parameter own: All settings that are to be set on the topic itself.
    init(_ state: ControllerState, topic name: String, own: [String: String]) {
        (self.state, self.name, self.own) = (state, name, own)
        configs = EffectiveConfigs(settings: state.settings)
    }

    var isOn: Bool { Bool.read(own[TopicSetting.isTiered.name]) ?? false }

    /// Refuses a tier that the cluster cannot give the topic.
    func checkSwitchingOn() throws(SettingError) {
        guard InternalTopic(rawValue: name) == nil else { throw .tier(.internalTopic) }
        if let problem = state.image.storeProblem { throw .tier(problem) }
        try checkLimits()
    }

    /// The records that go with `changes` of an existing topic's settings, which `own` includes.
    func records(
        of topic: TopicImage, changing changes: [String], using entropy: inout Entropy
    ) throws(SettingError) -> [MetadataRecord] {
        guard let tier = state.image.tier(of: topic.id) else {
            guard isOn else { return [] }
            try checkSwitchingOn()
            return [.tierSet(TierFolder(name: name, id: TopicID.random(using: &entropy)), .live(topic.id))]
        }
        guard isOn else {
            guard value(.tierDeletesOnDisable) == true else { throw .tier(.disableWithoutDelete) }
            return [state.retirement(of: tier, from: topic, leaving: nil)]
        }
        // A changed default of the brokers may have upset the limits. That must not block unrelated changes.
        let isConcerned = changes.contains { $0.contains("retention.") || $0.hasPrefix("remote.") }
        if isConcerned { try checkLimits() }
        return []
    }

    /// Kafka's rules for the local limits (KIP-405, KIP-950).
    private func checkLimits() throws(SettingError) {
        try check(.localRetentionBytes, within: .retentionBytes)
        try check(.localRetentionMilliseconds, within: .retentionMilliseconds)
    }

    private func check(_ localKey: TopicKey<Int>, within totalKey: TopicKey<Int>) throws(SettingError) {
        guard let local = value(localKey), let total = value(totalKey), local != -2 else { return }
        if total >= 0, local == -1 || local > total {
            throw .tier(.localExceedsTotal(name: totalKey.name, local: local, total: total))
        }
        if value(.tierCopyIsDisabled) == true, local != max(total, -1) {
            throw .tier(.localLimitWithoutCopy(name: totalKey.name))
        }
    }

    private func value<Value>(_ key: TopicKey<Value>) -> Value? {
        Value.read(own[key.name] ?? configs.topicEntry(key.name, of: "")?.value)
    }
}

extension ControllerState {
    /// The record that takes a folder from its topic.
    func retirement(of tier: TierImage, from topic: TopicImage, leaving remains: TopicRemains?) -> MetadataRecord {
        let epoch = topic.partitions.map(\.leaderEpoch).max() ?? .zero
        return .tierSet(tier.folder, .retired(TierRetirement(time: time, leaderEpoch: epoch, remains: remains)))
    }
}

extension MetadataImage {
    /// Whether the tier can be switched on for a topic.
    public var canTier: Bool { storeProblem == nil }

    /// Why the brokers do not share one object store; nil if they do.
    ///
    /// Fenced brokers do not count, because they are compared with the others when they register again.
    fileprivate var storeProblem: TierProblem? {
        let brokers = brokers().filter { !$0.isFenced }
        if let without = brokers.first(where: { $0.store == nil }) { return .noStore(broker: without.id.rawValue) }
        guard let first = brokers.first, let other = brokers.first(where: { $0.store != first.store }) else {
            return nil
        }
        return .storesDiffer(
            broker: first.id.rawValue, store: first.store ?? "", other: other.id.rawValue,
            otherStore: other.store ?? "")
    }

    /// The settings that are set on a topic itself, by name.
    public func ownConfigs(of topic: String) -> [String: String] {
        Dictionary(uniqueKeysWithValues: configEntries(of: .topic(topic)).map { ($0.name, $0.value) })
    }
}
