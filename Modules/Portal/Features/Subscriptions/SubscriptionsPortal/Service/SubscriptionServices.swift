// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import Tenancy

struct SubscriptionServices: FeatureServices {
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
