// SPDX-License-Identifier: Apache-2.0

internal import Settings
internal import Tenancy

/// Output records and dead letters have the timestamps of their input records. A shorter retention than the input's
/// would delete old ones at once, and a narrower limit for timestamps would hold the query.
enum InheritedSettings {
    private static let timeSetting = TopicSetting.retentionMilliseconds.name
    private static let pastSetting = TopicSetting.timestampBeforeMillisecondsMax.name
    private static let futureSetting = TopicSetting.timestampAfterMillisecondsMax.name
    /// The default of that setting, unless the cluster has another.
    private static let usualFutureLimit = Int64(BrokerSettings()[.logTimestampAfterMillisecondsMax])
    private static let copiedSettings = [
        timeSetting, TopicSetting.localRetentionMilliseconds.name, KeepForEver.tierSetting, futureSetting,
    ]

    /// Wide enough for the records of each input.
    static func settings(reading inputs: [LiveTopic]) -> [String: String] {
        var settings = inputs.map(settings(reading:)).reduce([:]) { $0.merging($1) { own, _ in own } }
        for name in [timeSetting, futureSetting] where settings[name] != nil {
            settings[name] = largest(name, among: inputs)
        }
        let tier = KeepForEver.tierSetting
        if inputs.contains(where: { $0.overrides[tier]?.lowercased() == "true" }) { settings[tier] = "true" }
        // A compacted input keeps records of any age.
        if inputs.contains(where: { $0.retentionMilliseconds == nil }) { settings[timeSetting] = "-1" }
        return settings
    }

    /// The largest value that a numeric setting has; nil if all inputs have the cluster's default.
    static func largest(_ name: String, among inputs: [LiveTopic]) -> String? {
        guard inputs.contains(where: { $0.overrides[name] != nil }) else { return nil }
        return inputs.compactMap { $0.settings[name].flatMap { Int64($0) } }.max().map { "\($0)" }
    }

    private static func settings(reading input: LiveTopic) -> [String: String] {
        var settings = input.overrides.filter { copiedSettings.contains($0.key) }
        // Records age before the query reads them, so no limit for the past is wide enough, and the cluster may have
        // one.
        let unlimited = "\(Int64.max)"
        if input.overrides[pastSetting] != nil || input.settings[pastSetting, default: unlimited] != unlimited {
            settings[pastSetting] = unlimited
        }
        return settings
    }

    /// A policy or a team can have changed the settings of either topic.
    static func warnings(of derived: DerivedTopic, in rows: StoredRows) throws -> [String] {
        func topic(_ name: String) throws -> OwnedTopic? {
            try rows.find(OwnedTopic.self, OwnedTopic.id(derived.environment, name))
        }
        let inputs = try derived.definition.inputs.map(\.topic).compactMap(topic)
        var warnings: [String] = []
        if let needed = inputs.compactMap(retention).max(), let kept = try topic(derived.topic).flatMap(retention),
            kept < needed
        {
            warnings.append(
                "The output has a shorter retention than the input, so the rows of old records can expire at once.")
        }
        guard let allowed = inputs.compactMap(futureLimit).max() else { return warnings }
        // The groups of an aggregate have the worker's time.
        let dated = derived.writtenTopics.filter { !derived.restoredTopics.contains($0) }
        let narrower = try dated.compactMap(topic).filter {
            futureLimit(of: $0) ?? usualFutureLimit < allowed
        }
        return warnings
            + narrower.map {
                "A record that is dated ahead can hold the query. Set \(futureSetting) of '\($0.name)' to \(allowed), "
                    + "as the input has it."
            }
    }

    /// In milliseconds; nil if the topic has the cluster's default.
    private static func retention(of topic: OwnedTopic) -> Int64? {
        guard topic.settings["cleanup.policy"] != "compact" else { return .max }
        return topic.settings[timeSetting].flatMap { Int64($0) }.map { $0 < 0 ? .max : $0 }
    }

    /// In milliseconds; nil if the topic has the cluster's default.
    private static func futureLimit(of topic: OwnedTopic) -> Int64? {
        topic.settings[futureSetting].flatMap { Int64($0) }
    }
}
