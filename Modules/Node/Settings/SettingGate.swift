// SPDX-License-Identifier: Apache-2.0

/// A feature that a cluster must support before it stores a setting, because older brokers would not enforce it.
package struct SettingGate: Sendable {
    package let feature: MetadataFeature
    /// Whether the metadata level cannot be lowered below the feature's while the setting has such a value.
    package let blocksDowngrade: Bool
    /// Whether a value needs the feature.
    package let applies: @Sendable (_ value: String) -> Bool

    package init(
        _ feature: MetadataFeature, blocksDowngrade: Bool = true,
        when applies: @escaping @Sendable (_ value: String) -> Bool = { _ in true }
    ) {
        self.feature = feature
        self.blocksDowngrade = blocksDowngrade
        self.applies = applies
    }
}
