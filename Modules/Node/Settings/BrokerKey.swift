// SPDX-License-Identifier: Apache-2.0

/// A setting of a node. Each is a static member of this class, which lets callers write `settings[.nodeID]`.
public class BrokerSetting: SettingDefinition, @unchecked Sendable {
    /// A setting that Kafka's files have, and that Myelin checks and stores but never reads.
    static func unused(
        _ name: String, _ kind: SettingKind, _ defaultValue: String, _ allowed: AllowedValues, _ meaning: String
    ) -> BrokerSetting {
        BrokerSetting(name, kind, default: defaultValue, allowed, effect: .none, meaning: "\(meaning) \(acceptedOnly)")
    }
}

/// Declares a setting of a node, which reads as a `Value`.
public final class BrokerKey<Value: SettingReadable>: BrokerSetting, @unchecked Sendable {
    /// - Parameter agreement: Makes it a setting that has one value in a cluster, which the controllers apply.
    package init(
        _ name: String, _ kind: SettingKind, default defaultValue: String?, _ allowed: AllowedValues = .any,
        _ unit: SettingUnit = .none, scope: SettingScope = .readOnly, agreement: SettingAgreement? = nil,
        needs gates: [SettingGate] = [], meaning: String
    ) {
        super.init(
            name, kind, default: defaultValue, allowed, unit, readAs: Value.self, scope: scope,
            effect: agreement == nil ? .active : .onControllers, agreement: agreement, needs: gates, meaning: meaning)
    }
}
