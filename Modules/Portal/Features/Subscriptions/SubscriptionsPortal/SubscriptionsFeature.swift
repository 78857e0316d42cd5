// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
package import PortalWeb
internal import SubscriptionsModel

extension Feature {
    /// Topics whose records the portal posts to a URL.
    package static let subscriptions = Feature(
        rules: SubscriptionRules(), services: SubscriptionServices.self,
        subjects: [
            Subject(
                api: SubscriptionAPI.self, pages: SubscriptionPages.self,
                jobs: [SubscriptionSupervisor.job, SubscriptionService.healthJob],
                indexedMembers: ["environment", "tenant"], after: SinksSubject.definition,
                menu: [MenuEntry(.subscriptions, after: .groups)], forTeamTokens: SubscriptionEndpoints.forTeamTokens)
        ])
}
