// SPDX-License-Identifier: Apache-2.0

internal import EncryptionModel
internal import PortalAPI
package import PortalWeb
internal import Tenancy

extension Feature {
    /// A team's keys, and the choice of the fields that producers encrypt with them.
    package static let encryption = Feature(
        rules: EncryptionRules(), services: EncryptionServices.self,
        subjects: [
            Subject(
                api: EncryptionAPI.self, pages: EncryptionPages.self,
                forTeamTokens: [
                    EncryptionEndpoints.keys.operation, EncryptionEndpoints.registerKey.operation,
                    EncryptionEndpoints.encryption.operation, EncryptionEndpoints.check.operation,
                    EncryptionEndpoints.encrypt.operation,
                ])
        ])
}

/// It has no rows: the keys and the rules are in each environment's schema registry.
private struct EncryptionRules: FeatureRules {}
