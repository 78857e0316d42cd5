// SPDX-License-Identifier: Apache-2.0

import Foundation
import PortalService
import Primitives
import Tenancy
import Testing

@Suite("the stored tokens of teams", .timeLimit(.minutes(5)))
struct TeamTokenRowTests {
    private static let day: Int64 = 86_400
    /// Version 1 of docs/contributing/formats/tables.md, for the secret `x7Kq`.
    private static let vector = """
        {"createdAt":2000,"createdBy":"ann@pay.example","expiresAt":4102444800000,"name":"ci","role":"developer",\
        "secretHash":"6a5f8d80c6762d88e45d05e7c867b5c9c427a22894b1a3b648bb9d742cb322de",\
        "tenant":"pay","tenantCreatedAt":1000,"version":1,"warnsAt":4101235200000}
        """

    @Test("a row of version 1 works for programs alone, one of version 2 is for SQL, and a later one does not work")
    func versions() async throws {
        try await TestPortal.with { portal, root in
            try await portal.store.change {
                var tenant = try $0.tenants.create("pay", by: root)
                var creator = root
                (tenant.createdAt, creator.createdAt) = (Timestamp(1_000), Timestamp(1_000))
                $0.put(tenant)
                $0.put(creator)
            }
            for version in [1, 2, 3] {
                let text = Self.vector.replacing("\"version\":1", with: "\"version\":\(version)")
                let row = try JSONDecoder().decode(TeamToken.self, from: Data(text.utf8))
                try await portal.store.change { $0.put(row) }
                let holder = try await portal.service.accounts.holder(of: "myelin_pay.ci_x7Kq", .api)
                #expect(holder?.account.email == (version < 3 ? "token:pay.ci" : nil))
                #expect((holder?.account.isSQLToken == true) == (version == 2))
                #expect(try await portal.service.accounts.holder(of: "myelin_pay.ci_x7Kq", .session) == nil)
            }
        }
    }

    @Test("a SQL tool logs in as a person or with a team's token for SQL, under the token's own user")
    func sqlLogin() async throws {
        try await TestPortal.with { portal, root in
            try await portal.store.change { _ = try $0.tenants.create("pay", by: root) }
            let (service, tokens) = (portal.service, portal.service.teamTokens)
            let pipeline = try await tokens.create("ci", of: "pay", as: .admin, days: nil, by: root).text
            let sql = try await tokens.create("grafana", of: "pay", as: nil, forSQL: true, days: 1, by: root).text
            try await portal.store.change {
                _ = try $0.accounts.addToken(
                    id: "own", secretHash: "6a5f8d80c6762d88e45d05e7c867b5c9c427a22894b1a3b648bb9d742cb322de",
                    for: root, label: "", use: .api, expiresAt: nil, isReadOnly: true)
            }
            let own = "myelin_own_x7Kq"
            #expect(try await service.sqlHolder(user: root.email.uppercased(), token: own).account.email == root.email)
            let holder = try await service.sqlHolder(user: "pay", token: sql)
            #expect(holder.account.email == "token:pay.grafana")
            for (user, token) in [
                ("pay", pipeline), ("token:pay.ci", pipeline), ("pay", own), (root.email, sql), ("web", sql),
                ("pay", sql + "x"), ("pay", ""),
            ] {
                await #expect(throws: CredentialRefusal.self) { try await service.sqlHolder(user: user, token: token) }
            }

            let rotated = try await tokens.rotate("grafana", of: "pay", days: 1, by: root).text
            await #expect(throws: CredentialRefusal.self) { try await service.accounts.recheck(holder) }
            #expect(try await service.sqlHolder(user: "pay", token: rotated).account.isSQLToken)
            portal.pass(seconds: Self.day)
            await #expect(throws: CredentialRefusal.self) { try await service.sqlHolder(user: "pay", token: rotated) }
        }
    }

    @Test("a team is warned two weeks before its token expires, and the token is then removed")
    func expiry() async throws {
        try await TestPortal.with { portal, root in
            try await portal.store.change { _ = try $0.tenants.create("pay", by: root) }
            let token = try await portal.service.teamTokens.create("ci", of: "pay", as: nil, days: 15, by: root).text
            try await portal.run(.teamTokenExpiry)
            #expect(try await portal.rows(Notice.self).map(\.type) == [.tokenChanged])

            portal.pass(seconds: Self.day)
            try await portal.run(.teamTokenExpiry)
            #expect(try await portal.rows(Notice.self).map(\.type) == [.tokenExpiring])
            #expect(try await portal.service.accounts.holder(of: token, .api) != nil)

            portal.pass(seconds: 14 * Self.day)
            #expect(try await portal.service.accounts.holder(of: token, .api) == nil)
            try await portal.run(.teamTokenExpiry)
            #expect(try await portal.rows(TeamToken.self).isEmpty)
        }
    }
}
