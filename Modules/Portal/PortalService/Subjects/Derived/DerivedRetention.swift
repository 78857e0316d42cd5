// SPDX-License-Identifier: Apache-2.0

internal import Tenancy

/// Output records and dead letters have the timestamps of their input records, so a shorter retention than the input's
/// would delete old ones at once.
enum DerivedRetention {
    private static let timeSetting = "retention.ms"
    private static let inheritedSettings = [timeSetting, "local.retention.ms", KeepForEver.tierSetting]

    static func settings(reading input: LiveTopic) -> [String: String] {
        var settings = input.overrides.filter { inheritedSettings.contains($0.key) }
        // A compacted input keeps records of any age.
        if input.retentionMilliseconds == nil { settings[timeSetting] = "-1" }
        return settings
    }

    /// A policy or the team can have shortened the output's retention.
    static func warnings(of derived: DerivedTopic, in rows: StoredRows) throws -> [String] {
        let input = OwnedTopic.id(derived.environment, derived.definition.input.topic)
        guard let needed = try rows.find(OwnedTopic.self, input).flatMap(milliseconds),
            let kept = try rows.find(OwnedTopic.self, derived.id).flatMap(milliseconds), kept < needed
        else { return [] }
        return ["The output has a shorter retention than the input, so the rows of old records can expire at once."]
    }

    /// Nil if the topic has the cluster's default.
    private static func milliseconds(of topic: OwnedTopic) -> Int64? {
        guard topic.settings["cleanup.policy"] != "compact" else { return .max }
        return topic.settings[timeSetting].flatMap { Int64($0) }.map { $0 < 0 ? .max : $0 }
    }
}
