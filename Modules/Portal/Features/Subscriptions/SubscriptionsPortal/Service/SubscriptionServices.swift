// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import Tenancy

struct SubscriptionServices: FeatureServices {
    static let searchedPages = [
        SearchHit(
            .page, "subscriptions", title: "Subscriptions (records to a webhook, HTTP sink)",
            text: "Post the records of a topic to a URL.")
    ]

    let subscriptions: SubscriptionService

    init(core: SelfService) {
        subscriptions = SubscriptionService(
            context: core.context, receipts: core.receipts, grantService: core.grants, requestService: core.requests,
            sinkService: core.sinks,
            tenantService: core.tenants)
    }
}

extension SelfService {
    var subscriptions: SubscriptionService { self[SubscriptionServices.self].subscriptions }
}
