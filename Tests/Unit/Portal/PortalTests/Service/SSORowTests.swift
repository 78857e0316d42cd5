// SPDX-License-Identifier: Apache-2.0

import Foundation
import PortalService
import Primitives
import RowStore
import Tenancy
import Testing

@Suite("the stored rows of single sign-on", .timeLimit(.minutes(5)))
struct SSORowTests {
    @Test("a stored enforcement ends passwords on a portal whose own settings allow them")
    func enforcement() async throws {
        try await TestPortal.with { portal, root in
            let row = TableChange.Row(kind: "sso-enforcement", id: "portal", document: #"{"since":1000}"#)
            try await portal.store.table.change { _ in (TableChange([row]), ()) }
            await #expect(throws: TenancyRefusal.passwordsAreOff) {
                try await portal.service.accounts.account(email: root.email, password: "any", from: "127.0.0.1")
            }
            try await portal.service.accounts.allowPasswords(by: root)
            #expect(try await !portal.service.accounts.enforcesSSO())
        }
    }

    @Test("a request that is under way ends with its personal token")
    func revokedToken() async throws {
        try await TestPortal.with { portal, root in
            let accounts = portal.service.accounts
            let text = try await accounts.makeToken(for: root, label: "", use: .api, expiresAt: nil)
            let holder = try #require(try await accounts.authenticate(text, .api))
            try await accounts.recheck(holder)
            try await accounts.revokeToken(try #require(holder.token).id, by: root)
            await #expect(throws: CredentialRefusal.self) { try await accounts.recheck(holder) }
        }
    }

    @Test("a stored binding acts for its team until it is revoked, also in a request that is under way")
    func binding() async throws {
        try await TestPortal.with { portal, root in
            let vector = """
                {"createdAt":2000,"createdBy":"ann@pay.example","expiresAt":253402214400000,"name":"ci",\
                "identity":"https://ci.example repo:pay","role":"developer","secretHash":"","tenant":"pay",\
                "tenantCreatedAt":1000,"version":1}
                """
            let row = try JSONDecoder().decode(TeamToken.self, from: Data(vector.utf8))
            try await portal.store.change {
                var tenant = try $0.tenants.create("pay", by: root)
                tenant.createdAt = Timestamp(1_000)
                $0.put(tenant)
                $0.put(row)
            }
            let found = try await portal.service.accounts.admit { rows in
                try rows.teamTokens.token(boundTo: "https://ci.example repo:pay")
                    .map { Holder($0.account, with: $0.credential) }
            }
            let holder = try #require(found)
            try await portal.service.accounts.recheck(holder)
            try await portal.service.teamTokens.revoke("ci", of: "pay", by: root)
            await #expect(throws: CredentialRefusal.self) { try await portal.service.accounts.recheck(holder) }
        }
    }
}
