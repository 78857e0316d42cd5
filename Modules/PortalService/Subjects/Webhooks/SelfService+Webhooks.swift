// SPDX-License-Identifier: Apache-2.0

internal import HTTPCalls
package import Tenancy
internal import Transport

extension SelfService {
    package func webhooks(of tenant: String, for account: Account) async throws -> [Webhook] {
        try await store.read {
            try $0.tenant(tenant, for: account, as: .admin)
            return try $0.all(Webhook.self, where: "tenant", is: tenant)
        }
    }

    /// - Returns: the webhook; its `secret` is shown this once.
    package func addWebhook(_ url: String, of tenant: String, by account: Account) async throws -> Webhook {
        guard HTTPLocation(url) != nil else {
            throw TenancyRefusal.invalid(
                field: "url", "is not an address of a web server", validValue: "https://example.com/hooks")
        }
        let (id, secret) = (Secret.random(count: 12), Messenger.makeWebhookSecret())
        return try await store.change {
            try $0.addWebhook(id: id, url: url, secret: secret, of: tenant, by: account)
        }
    }

    package func removeWebhook(_ id: String, by account: Account) async throws {
        try await store.change { try $0.removeWebhook(id, by: account) }
    }
}
