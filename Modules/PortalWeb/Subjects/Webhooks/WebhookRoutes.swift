// SPDX-License-Identifier: Apache-2.0

internal import HTTPTypes
internal import PortalAPI
internal import PortalService
internal import Tenancy

extension APIServer {
    var webhookRoutes: [Route] {
        [
            Route(.get, "tenants/{tenant}/webhooks", "Who is told what happens", .admin, query: .paging, use: webhooks),
            Route(.post, "tenants/{tenant}/webhooks", "Have an address told what happens", .admin, use: addWebhook),
            Route(.delete, "webhooks/{webhook}", "Remove a webhook", .admin, use: removeWebhook),
        ]
    }

    private func webhooks(_ call: Call) async throws -> OK<List<WebhookView>> {
        let webhooks = try await service.webhooks(of: call.path("tenant"), for: call.account)
        return OK(List(try call.page(of: webhooks)) { WebhookView(id: $0.id, url: $0.url) })
    }

    private func addWebhook(_ call: Call, _ new: NewWebhook) async throws -> Created<CreatedWebhook> {
        let webhook = try await call.service.addWebhook(new.url, of: call.path("tenant"), by: call.account)
        return Created(CreatedWebhook(id: webhook.id, url: webhook.url, secret: webhook.secret))
    }

    private func removeWebhook(_ call: Call) async throws -> Done {
        try await service.removeWebhook(call.path("webhook"), by: call.account)
        return Done()
    }
}
