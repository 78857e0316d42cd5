// SPDX-License-Identifier: Apache-2.0

internal import AlertsModel
internal import PortalAPI
internal import PortalService
package import PortalWeb

extension Feature {
    /// The teams' rules on lag, silence, refusals and dead letters.
    package static let alerts = Feature(
        rules: AlertFeatureRules(), services: AlertServices.self,
        subjects: [
            Subject(
                api: AlertAPI.self, pages: AlertPages.self, jobs: [AlertService.job],
                indexedMembers: ["environment", "tenant"], menu: [MenuEntry(.alerts, after: .groups)],
                forTeamTokens: AlertEndpoints.forTeamTokens)
        ])
}
