// SPDX-License-Identifier: Apache-2.0

/// A setting of a topic. Each is a static member of this class, so callers write `configs[.isTiered, of: topic]`.
public class TopicSetting: SettingDefinition, @unchecked Sendable {
    /// A setting that Kafka's clients send, and that Myelin checks and stores but never reads.
    static func unused(
        _ name: String, _ kind: SettingKind, _ defaultValue: String, _ allowed: AllowedValues, _ meaning: String,
        needs gates: [SettingGate] = []
    ) -> TopicSetting {
        TopicSetting(
            name, kind, default: defaultValue, allowed, effect: .none, link: .local, needs: gates,
            meaning: "\(meaning) \(acceptedOnly)")
    }
}

/// Declares a setting of a topic, which reads as a `Value`.
public final class TopicKey<Value: SettingReadable>: TopicSetting, @unchecked Sendable {
    /// Give either a default, or the broker settings from which the topic inherits, the most specific first.
    init(
        _ name: String, _ kind: SettingKind, default defaultValue: String? = nil, _ allowed: AllowedValues = .any,
        _ unit: SettingUnit = .none, from brokerSettings: [BrokerSetting] = [], link role: SettingRole,
        needs gates: [SettingGate] = [], meaning: String
    ) {
        super.init(
            name, kind, default: defaultValue, allowed, unit, readAs: Value.self, from: brokerSettings, link: role,
            needs: gates, meaning: meaning)
    }
}
