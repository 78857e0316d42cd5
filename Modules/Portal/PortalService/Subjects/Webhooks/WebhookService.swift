// SPDX-License-Identifier: Apache-2.0

internal import HTTPCalls
package import PortalAPI
internal import Primitives
package import Tenancy
internal import Transport

/// The addresses to which a tenant's notices are sent.
package struct WebhookService: SubjectService {
    package let context: ServiceContext

    /// - Returns: Also whether the account may see their URLs, which a team's token never does.
    package func list(of tenant: String, for account: Account, as role: TenantRole) async throws
        -> (webhooks: [Webhook], showsURLs: Bool)
    {
        try await store.read {
            try $0.tenant(tenant, for: account, as: role)
            let isAdmin = try $0.role(of: account, in: tenant) == .admin && !account.isTeamToken
            return (try $0.all(Webhook.self, where: "tenant", is: tenant), isAdmin)
        }
    }

    /// - Returns: the webhook; its `secret` is shown this once.
    package func add(_ new: NewWebhook, of tenant: String, by account: Account) async throws -> Webhook {
        let location = try Messenger.location(of: new.url)
        let (id, secret) = (Secret.random(count: 12), Messenger.makeWebhookSecret())
        let format = new.format ?? Webhook.Format(host: location.server.host)
        let trouble = messenger.obstacle(to: location)
        return try await store.change { draft in
            var webhook = try draft.deliveries.addWebhook(
                id: id, name: new.name, url: new.url, secret: secret, format: format, notices: new.notices, of: tenant,
                by: account)
            webhook.trouble = trouble
            draft.put(webhook)
            return webhook
        }
    }

    package func edit(_ id: String, _ edit: WebhookEdit, by account: Account) async throws -> Webhook {
        let location = try edit.url.map(Messenger.location)
        let known = location.map { Webhook.Format(host: $0.server.host) }.flatMap { $0 == .standard ? nil : $0 }
        let trouble = location.flatMap(messenger.obstacle)
        return try await store.change { draft in
            var webhook = try draft.deliveries.editWebhook(
                id, url: edit.url, format: edit.format ?? known, notices: edit.notices, by: account)
            webhook.trouble = trouble ?? webhook.trouble
            draft.put(webhook)
            return webhook
        }
    }

    /// Makes one attempt at a message of the type `test`.
    ///
    /// - Returns: Why it failed; nil if the receiver took it.
    package func test(_ id: String, by account: Account) async throws -> String? {
        let webhook = try await store.read { try $0.deliveries.webhook(id, for: account) }
        try messenger.tests.use(account.email, at: clock.instant)
        let team = webhook.tenant
        let notice = Notice.test(to: .team(team), about: team, path: "/teams/\(team)/webhooks", by: account)
        let failure = await messenger.post(WebhookMessage(notice, to: webhook, at: clock.now), about: nil, to: webhook)
        try await store.change { try $0.deliveries.noteAttempt(atWebhook: id, failure) }
        return failure?.reason
    }

    package func remove(_ id: String, by account: Account) async throws {
        try await store.change { try $0.deliveries.removeWebhook(id, by: account) }
    }
}
