// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import Primitives
internal import Tenancy

struct WebhookAPI: SubjectAPI {
    let service: SelfService

    var routes: [Route] {
        [
            Route(WebhookEndpoints.webhooks, use: webhooks)
                .offered(on: WebhookPath.list(of: ":team"), by: "webhook list"),
            Route(WebhookEndpoints.addWebhook, use: addWebhook)
                .offered(on: WebhookPath.list(of: ":team"), by: "webhook add"),
            Route(WebhookEndpoints.testWebhook, use: testWebhook)
                .offered(on: WebhookPath.test(of: ":team", ":webhook"), by: "webhook test"),
            Route(WebhookEndpoints.removeWebhook, use: removeWebhook)
                .offered(on: WebhookPath.remove(of: ":team", ":webhook"), by: "webhook remove"),
        ]
    }

    private func webhooks(_ call: Call) async throws -> OK<List<WebhookView>> {
        let webhooks = try await service.webhooks.list(of: call.path("tenant"), for: call.account)
        return OK(List(try call.page(of: webhooks)) { WebhookView($0) })
    }

    private func addWebhook(_ call: Call, _ new: NewWebhook) async throws -> Created<CreatedWebhook> {
        let webhook = try await service.webhooks.add(
            new.url, format: new.format, of: call.path("tenant"), by: call.account)
        return Created(
            CreatedWebhook(id: webhook.id, url: webhook.url, secret: webhook.secret, trouble: webhook.trouble))
    }

    private func testWebhook(_ call: Call) async throws -> OK<DeliveryResult> {
        OK(DeliveryResult(trouble: try await service.webhooks.test(call.path("webhook"), by: call.account), now: .now))
    }

    private func removeWebhook(_ call: Call) async throws -> Done {
        try await service.webhooks.remove(call.path("webhook"), by: call.account)
        return Done()
    }
}
