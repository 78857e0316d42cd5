// SPDX-License-Identifier: Apache-2.0

internal import Metadata
internal import Primitives
internal import Settings

/// The settings of a topic that decide which of its records stay.
struct KeepingTerms: Equatable {
    /// `Int64.max` stands for no limit.
    var retentionMilliseconds = Int64.max
    var retentionByteCount = Int64.max
    /// The age from which compaction may remove a record.
    var compactionLagMilliseconds = Int64.max
    var isTiered = false

    /// The names of the settings that the terms come from.
    static let settingNames = [
        TopicSetting.cleanupPolicy.name, TopicSetting.retentionMilliseconds.name, TopicSetting.retentionBytes.name,
        TopicSetting.compactionLagMillisecondsMin.name, TopicSetting.isTiered.name,
    ]

    /// For each limit of age that `new` lowers: the records between these ages become removable.
    func ages(endedBy new: KeepingTerms) -> [Range<Int64>] {
        [\Self.retentionMilliseconds, \.compactionLagMilliseconds].compactMap {
            new[keyPath: $0] < self[keyPath: $0] ? new[keyPath: $0]..<self[keyPath: $0] : nil
        }
    }

    func keepsMore(than new: KeepingTerms) -> Bool {
        !ages(endedBy: new).isEmpty || new.retentionByteCount < retentionByteCount || isTiered && !new.isTiered
    }
}

extension KeepingTerms {
    init(of topic: String, in configs: EffectiveConfigs) {
        func limit(_ key: TopicKey<Int>, applies: Bool) -> Int64 {
            let value = Int64(configs[key, of: topic])
            return applies && value >= 0 ? value : .max
        }
        let policy = configs[.cleanupPolicy, of: topic]
        self.init(
            retentionMilliseconds: limit(.retentionMilliseconds, applies: policy.deletes),
            retentionByteCount: limit(.retentionBytes, applies: policy.deletes),
            compactionLagMilliseconds: limit(.compactionLagMillisecondsMin, applies: policy.compacts),
            isTiered: configs[.isTiered, of: topic])
    }
}
