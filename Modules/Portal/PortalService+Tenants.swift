// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import Tenancy
internal import Transport
internal import UsageStore

// MARK: Tenants

extension PortalService {
    /// What waits for the account, where it belongs, and which of the first steps are done.
    func overview(for account: Account) async throws -> Overview {
        try await store.read { try $0.overview(for: account) }
    }

    func createTenant(
        _ name: String, costCentre: String = "", contact: String = "", by account: Account
    ) async throws -> Tenant {
        // A tenant gets all resources with its prefix, so it must not take over existing topics or users.
        for environment in environments where !account.isPlatformAdmin {
            guard let found = try await environment.firstName(beginningWith: "\(name).") else { continue }
            throw TenancyRefusal.conflict(
                "cluster '\(environment.name)' has the \(found) already: a platform administrator has to create '\(name)'"
            )
        }
        // The tenant's first record is to be counted. Where a cluster does not answer, the worker starts it later.
        for environment in environments { try? await environment.usage.startMetering() }
        return try await store.change {
            try $0.createTenant(name, costCentre: costCentre, contact: contact, by: account)
        }
    }

    /// Replaces a tenant's quota in every environment. For the platform's administrators.
    func setQuota(_ quota: TenantQuota, of tenant: String, by account: Account) async throws {
        let names = environments.map(\.name)
        let rows = try await store.change { draft in
            try draft.setQuota(quota, of: tenant, by: account)
            return try names.compactMap { try draft.requestQuota(of: tenant, in: $0) }
        }
        for row in rows { try await provisioner.settle(row) }
    }

    /// Sorted by email.
    func members(of tenant: String, for account: Account) async throws -> [Member] {
        try await store.read { try $0.members(of: tenant, for: account) }
    }

    /// - Parameter role: nil takes the membership away.
    func setRole(_ role: TenantRole?, of email: String, in tenant: String, by account: Account) async throws {
        try await store.change { try $0.setRole(role, of: email, in: tenant, by: account) }
    }
}

// MARK: Webhooks

extension PortalService {
    func webhooks(of tenant: String, for account: Account) async throws -> [Webhook] {
        try await store.read {
            try $0.tenant(tenant, for: account, as: .admin)
            return try $0.all(Webhook.self, where: "tenant", is: tenant)
        }
    }

    /// - Returns: the webhook; its `secret` is shown this once.
    func addWebhook(_ url: String, of tenant: String, by account: Account) async throws -> Webhook {
        guard HTTPLocation(url) != nil else {
            throw TenancyRefusal.invalid(
                field: "url", "is not an address of a web server", validValue: "https://example.com/hooks")
        }
        let (id, secret) = (Secret.random(count: 12), WebhookMessenger.makeSecret())
        return try await store.change {
            try $0.addWebhook(id: id, url: url, secret: secret, of: tenant, by: account)
        }
    }

    func removeWebhook(_ id: String, by account: Account) async throws {
        try await store.change { try $0.removeWebhook(id, by: account) }
    }
}
