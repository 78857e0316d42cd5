// SPDX-License-Identifier: Apache-2.0

internal import Primitives
package import Tenancy

extension TenantService {
    /// All tenants by name, or those whose names or contacts have these words.
    package func profiles(
        matching words: String?, from start: Int, atMost count: Int, for account: Account
    ) async throws -> Page<TenantProfile> {
        try await store.read { rows in
            let page = try rows.listing(Tenant.self, matching: words, from: start, atMost: count)
            return Page(
                items: try page.items.map { try rows.members.profile(ofTenant: $0.name, for: account) }, next: page.next
            )
        }
    }

    package func profile(ofTenant name: String, for account: Account) async throws -> TenantProfile {
        try await store.read { try $0.members.profile(ofTenant: name, for: account) }
    }

    package func joinRequests(to tenant: String, for account: Account) async throws -> [JoinRequest] {
        try await store.read { try $0.members.joinRequests(to: tenant, for: account) }
    }

    package func askToJoin(_ tenant: String, note: String, by account: Account) async throws -> JoinRequest {
        // Each new request can cause mail to the tenant's administrators.
        try accountService.countMail(causedBy: account.email)
        return try await store.change { try $0.members.askToJoin(tenant, note: note, by: account) }
    }

    package func deleteJoinRequest(of email: String, to tenant: String, by account: Account) async throws {
        try await store.change { try $0.members.deleteJoinRequest(of: email, to: tenant, by: account) }
    }
}
