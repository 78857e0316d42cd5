// SPDX-License-Identifier: Apache-2.0

internal import Settings
internal import Tenancy

extension BoundQuery {
    private static let sizeSetting = TopicSetting.batchBytesMax.name
    /// A worker reads both topics of an aggregate's groups at each takeover. Compaction skips the active segment, so
    /// small segments keep them below twice the size of the groups and one segment.
    private static let groupSettings = [
        TopicSetting.cleanupPolicy.name: "compact", TopicSetting.segmentBytes.name: "\(16 << 20)",
        TopicSetting.dirtyRatioMin.name: "0.5", TopicSetting.compactionLagMillisecondsMin.name: "0",
    ]

    /// The `writtenTopics` of a new derived topic.
    func topics(of derived: DerivedTopic) -> [TopicPlan] {
        let inherited = InheritedSettings.settings(reading: inputs.map(\.live))
        var output = TopicPlan(name: derived.topic)
        output.description = "Derived from \(definition.inputs.map(\.topic).joined(separator: ", ")) by a query."
        if !unspelledNames.isEmpty { output.classification = .confidential }
        var letters = TopicPlan(name: derived.deadLetterTopic)
        letters.description = "Records on which the query of \(derived.topic) has failed."
        letters.partitionCount = 1
        letters.settings = inherited
        letters.settings[Self.sizeSetting] = InheritedSettings.largest(Self.sizeSetting, among: inputs.map(\.live))
        guard let stateTopic = derived.stateTopic else {
            output.partitionCount = Int32(clamping: input.live.partitionCount)
            output.settings = inherited.merging(compactionSettings) { $1 }
            return [output, letters]
        }
        output.partitionCount = 1
        output.settings = Self.groupSettings
        output.settings[KeepForEver.tierSetting] = inherited[KeepForEver.tierSetting]
        var state = output
        state.name = stateTopic
        state.description = "The groups of \(derived.topic), as its query keeps them."
        output.settings[TopicSetting.isAggregate.name] = "true"
        output.settings[TopicSetting.isAggregateLoading.name] = "true"
        return [output, letters, state]
    }
}
