// SPDX-License-Identifier: Apache-2.0

/// A setting of a group. Each is a static member of this class, as in `configs[.shareIsolation, ofGroup: id]`.
public class GroupSetting: SettingDefinition, @unchecked Sendable {}

/// Declares a setting of a group, which reads as a `Value`.
public final class GroupKey<Value: SettingReadable>: GroupSetting, @unchecked Sendable {
    init(
        _ name: String, _ kind: SettingKind, default defaultValue: String, _ allowed: AllowedValues = .any,
        meaning: String
    ) {
        super.init(
            name, kind, default: defaultValue, allowed, readAs: Value.self, scope: .clusterWide, meaning: meaning)
    }

    /// A number that takes its default and its meaning from the broker setting with `group.` before the same name.
    init(inheriting name: String) {
        guard let broker = groupProtocolSettings.first(where: { $0.name == "group.\(name)" }) else {
            preconditionFailure("no broker setting group.\(name)")
        }
        super.init(
            name, .int, default: nil, .atLeast(0), broker.unit, readAs: Value.self, scope: .clusterWide, from: [broker],
            meaning: broker.documentation)
    }
}
