// SPDX-License-Identifier: Apache-2.0

internal import Derivation
internal import DuckDBProcess
internal import Settings
internal import Tenancy

/// The output of a compacted input has one row for each key too, and loses it when the input does.
extension BoundQuery {
    /// With an aggregate's keys, the output has the versions of its groups too.
    private static let compactionSettingNames = [
        "delete.retention.ms", "min.compaction.lag.ms", "max.compaction.lag.ms", TopicSetting.isAggregate.name,
    ]

    private var passesDeletions: Bool { input.live.isCompacted && !plan.readsTombstones }

    /// Those of a new output. Compaction would lose rows that share a key, or whose keys a mask has made equal.
    var compactionSettings: [String: String] {
        let hasMaskedKeys = input.named.isMasked && !input.named.topic.maskedFields.isEmpty
        guard passesDeletions, !analysis.unnests, !hasMaskedKeys else { return [:] }
        var settings = input.live.overrides.filter { Self.compactionSettingNames.contains($0.key) }
        settings["cleanup.policy"] = input.live.settings["cleanup.policy"]
        return settings
    }

    /// Refuses a query whose output would not have the key by which a tombstone of the input deletes a row.
    func requireKeyForDeletions() throws(TenancyRefusal) {
        guard passesDeletions, definition.key != nil || protection.lineage.dropsSubjectKeys == true else { return }
        let remedy =
            definition.key != nil ? "Choose no key column" : "Select _key or the erasure subject, which it may name"
        throw .invalid(
            field: definition.key != nil ? "key" : "query",
            "would keep deleted rows: '\(definition.input.topic)' is compacted, and its deletions reach the output only "
                + "with their key. \(remedy). To read the topic as a log of changes instead, use _tombstone in the query",
            validValue: "")
    }
}

extension LiveTopic {
    var isCompacted: Bool { settings["cleanup.policy"]?.contains("compact") == true }
}
