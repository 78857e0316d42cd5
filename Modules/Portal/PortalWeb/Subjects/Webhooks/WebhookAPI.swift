// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import Primitives
internal import Tenancy

struct WebhookAPI: SubjectAPI {
    let service: SelfService

    @RouteList var routes: [Route] {
        Route(WebhookEndpoints.webhooks) { call in
            let found = try await service.webhooks.list(of: call.path("tenant"), for: call.account, as: .viewer)
            return OK(List(try call.page(of: found.webhooks)) { WebhookView($0, showsURL: found.showsURLs) })
        }
        .offered(on: WebhookPath.list(of: ":team"), by: "webhook list")
        Route(WebhookEndpoints.addWebhook) { call, new in
            Created(CreatedWebhook(try await service.webhooks.add(new, of: call.path("tenant"), by: call.account)))
        }
        .offered(on: WebhookPath.list(of: ":team"), by: "webhook add")
        Route(WebhookEndpoints.editWebhook) { call, edit in
            let webhook = try await service.webhooks.edit(call.path("webhook"), edit, by: call.account)
            return OK(WebhookView(webhook, showsURL: true))
        }
        .offered(on: WebhookPath.edit(of: ":team", ":webhook"), by: "webhook edit")
        Route(WebhookEndpoints.testWebhook) { call in
            OK(
                DeliveryResult(
                    trouble: try await service.webhooks.test(call.path("webhook"), by: call.account), now: .now))
        }
        .offered(on: WebhookPath.test(of: ":team", ":webhook"), by: "webhook test")
        Route(WebhookEndpoints.removeWebhook) { call in
            try await service.webhooks.remove(call.path("webhook"), by: call.account)
            return Done()
        }
        .offered(on: WebhookPath.remove(of: ":team", ":webhook"), by: "webhook remove")
    }
}
