// SPDX-License-Identifier: Apache-2.0

package enum WebhookEndpoints {
    package static let webhooks = Endpoint<NoContent, List<WebhookView>>(
        .get, "tenants/{tenant}/webhooks", "List the webhooks", .viewer, query: .paging)
    package static let addWebhook = Endpoint<NewWebhook, CreatedWebhook>(
        .post(retry: .resumed), "tenants/{tenant}/webhooks", "Add a webhook", .admin)
    package static let editWebhook = Endpoint<WebhookEdit, WebhookView>(
        .patch(retry: .resumed), "webhooks/{webhook}", "Change a webhook's notices, URL or format", .admin)
    package static let testWebhook = Endpoint<NoContent, DeliveryResult>(
        .post(retry: .atMostOnce), "webhooks/{webhook}/test", "Send a test to a webhook", .admin)
    package static let removeWebhook = Endpoint<NoContent, NoContent>(
        .delete, "webhooks/{webhook}", "Remove a webhook", .admin)
}
