// SPDX-License-Identifier: Apache-2.0

package import PortalService
internal import ServiceSettings
internal import Settings

package struct ReviewServices: FeatureServices {
    package let reviews: ReviewService
    package let decisions: DecisionService
    /// 0 if no schedule starts reviews.
    let scheduleDays: Int

    package init(core: SelfService) {
        reviews = ReviewService(context: core.context)
        decisions = DecisionService(
            context: core.context, accountService: core.accounts, applicationService: core.applications,
            identityService: core.identities, teamTokenService: core.teamTokens, tenantService: core.tenants,
            termsChangeService: core.termsChanges)
        scheduleDays = core.settings[.portalReviewDays]
    }
}

extension SelfService {
    package var reviews: ReviewService { self[ReviewServices.self].reviews }
    package var reviewDecisions: DecisionService { self[ReviewServices.self].decisions }
}
