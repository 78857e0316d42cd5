// SPDX-License-Identifier: Apache-2.0

/// A feature that a cluster must support before it stores a setting, because older brokers would not enforce it.
///
/// While the setting has such a value, the metadata level cannot be lowered below the feature's.
package struct SettingGate: Sendable {
    package let feature: MetadataFeature
    /// Whether a value needs the feature.
    package let applies: @Sendable (_ value: String) -> Bool

    package init(
        _ feature: MetadataFeature,
        when applies: @escaping @Sendable (_ value: String) -> Bool = { _ in true }
    ) {
        self.feature = feature
        self.applies = applies
    }
}
