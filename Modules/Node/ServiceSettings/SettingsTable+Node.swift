// SPDX-License-Identifier: Apache-2.0

public import Settings

extension SettingsTable {
    /// The settings of all roles. Every process accepts all of them, so that the roles can share one file.
    public static let node = SettingsTable(broker.definitions + serviceSettings)

    private static let serviceSettings: [SettingDefinition] =
        portalSettings + portalSignInSettings + portalMailSettings + connectorSettings + lakeSettings
}
