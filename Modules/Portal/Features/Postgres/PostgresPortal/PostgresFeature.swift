// SPDX-License-Identifier: Apache-2.0

internal import PortalService
package import PortalWeb
internal import Tenancy

extension Feature {
    /// SQL through PostgreSQL's protocol.
    package static let postgres = Feature(
        rules: PostgresRules(), services: PostgresServices.self, subjects: [Subject(pages: ConnectionPages.self)])
}

private struct PostgresRules: FeatureRules {}
