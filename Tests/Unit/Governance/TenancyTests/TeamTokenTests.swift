// SPDX-License-Identifier: Apache-2.0

import Primitives
import Tenancy
import TestRows
import Testing

@Suite("a team's tokens")
struct TeamTokenTests {
    private static let needsPerson = TenancyRefusal.forbidden(needs: "a person's account, not a team's token")
    private var world: TenancyWorld

    init() throws { world = try TenancyWorld() }

    @discardableResult
    private mutating func create(
        _ name: String = "ci", days: Int = 90, by person: TenancyWorld.Person = .admin,
        at now: Int64 = 1_000
    ) throws -> Account {
        let creator = try world.account(person)
        return try world.rows.decide(at: now) {
            try $0.teamTokens.create(name, of: "pay", as: .admin, days: days, secretHash: "00", by: creator)
        }.account
    }

    private mutating func weaken(by token: Account) throws -> ApprovalRequest {
        var request: ApprovalRequest?
        for masks in [["email"], []] {
            var edit = TopicEdit()
            edit.maskedFields = masks
            request = try world.rows.decide {
                try $0.protections.update(
                    "pay.orders", in: "production", edit, orRequest: "less", reason: nil, by: token)
            }.request
        }
        return try #require(request)
    }

    private mutating func dismiss(_ person: TenancyWorld.Person) throws {
        try world.act(as: .platformAdmin) { try $0.members.setRole(nil, of: person.email, in: "pay", by: $1) }
    }

    @Test("a token has a role in its team, and none of its creator's rights")
    mutating func rights() throws {
        let token = try create(by: .platformAdmin)
        #expect(try world.rows.role(of: token, in: "pay") == .admin)
        #expect(try world.rows.role(of: token, in: "web") == nil)
        #expect(!token.isPlatformAdmin && !token.seesAllCosts && !token.handlesPrivacy)
        #expect(throws: TenancyRefusal.self) { try Account.validID(of: token.email) }
        var draft = Draft(world.rows, at: Timestamp(1_000))
        #expect(throws: Self.needsPerson) {
            try draft.teamTokens.create("more", of: "pay", as: .viewer, days: 1, secretHash: "00", by: token)
        }
        #expect(throws: Self.needsPerson) {
            try draft.requests.requestAccess(
                id: "own", to: "web.clicks", for: nil, .read, in: "production", purpose: "Totals", expiresAt: nil,
                by: token)
        }
        #expect(throws: TenancyRefusal.self) { try draft.requests.approve("open", reason: nil, by: token) }
    }

    @Test("only administrators create tokens, and names, lives and the count are bounded")
    mutating func bounds() throws {
        #expect(throws: TenancyRefusal.self) { try create(by: .developer) }
        for name in ["", "a_b", "a.b"] { #expect(throws: TenancyRefusal.self) { try create(name) } }
        for days in [0, 366, Int.max] { #expect(throws: TenancyRefusal.self) { try create(days: days) } }
        for number in 1...TeamToken.countMax { try create("ci-\(number)") }
        _ = try world.act(as: .admin) { try $0.teamTokens.rotate("ci-1", of: "pay", days: 1, secretHash: "11", by: $1) }
        #expect(throws: TenancyRefusal.alreadyExists("token", name: "ci-1")) { try create("ci-1") }
        #expect(throws: TenancyRefusal.conflict(.limitReached, "tenant 'pay' has 20 tokens: revoke one first")) {
            try create()
        }
    }

    @Test("a revoked token does not get the role of a later one with its name")
    mutating func namesake() throws {
        let old = try create()
        try world.act(as: .admin) { try $0.teamTokens.revoke("ci", of: "pay", by: $1) }
        try create(at: 2_000)
        #expect(try world.rows.role(of: old, in: "pay") == nil)
    }

    @Test("a token's creator cannot approve its weakening, even after revoking it")
    mutating func secondPerson() throws {
        let token = try create()
        let request = try weaken(by: token)
        #expect(request.author == "token:pay.ci" && request.state == .open)
        #expect(try !world.rows.requests.decides(request, token))
        try world.act(as: .admin) { try $0.teamTokens.revoke("ci", of: "pay", by: $1) }
        #expect(try !world.rows.requests.decides(request, world.account(.admin)))
        #expect(try world.rows.requests.decides(request, world.account(.platformAdmin)))
    }

    @Test("a token is neither a team's second administrator nor its last")
    mutating func noAdministrator() throws {
        let token = try create()
        try dismiss(.platformAdmin)
        let request = try weaken(by: token)
        #expect(request.decider.isEmpty)
        #expect(throws: TenancyRefusal.self) { try dismiss(.admin) }
    }

    @Test("a creator who has left sees no request of the token")
    mutating func leaving() throws {
        let token = try create()
        #expect(try world.rows.products.firstOwner(in: "pay", for: token) == TenancyWorld.Person.admin.email)
        let request = try weaken(by: token)
        try dismiss(.admin)
        #expect(try !world.rows.requests.sees(request, world.account(.admin)))
    }

    enum Departure: CaseIterable { case removed, demoted, disabled, deleted, byEarlierRelease }

    private mutating func depart(_ departure: Departure) throws {
        let email = TenancyWorld.Person.admin.email
        try world.act(as: .platformAdmin) { draft, root in
            switch departure {
            case .removed: try draft.members.setRole(nil, of: email, in: "pay", by: root)
            case .demoted: try draft.members.setRole(.developer, of: email, in: "pay", by: root)
            case .disabled: _ = try draft.accounts.edit(email, isDisabled: true, isPlatformAdmin: nil, by: root)
            case .deleted: try draft.accounts.delete(email, by: root)
            case .byEarlierRelease: draft.delete(try #require(try draft.find(Member.self, "pay/\(email)")))
            }
        }
    }

    private func works(_ token: Account) throws -> Bool {
        let credential = try world.rows.accounts.token("pay.ci")
        let mayAct =
            (try? world.rows.accounts.checkMayAct(token, with: credential, by: SignInRules(), at: Timestamp(2_000)))
            != nil
        #expect(try mayAct == (world.rows.role(of: token, in: "pay") != nil))
        return mayAct
    }

    @Test("a token stops with its creator's role, until a teammate rotates it", arguments: Departure.allCases)
    mutating func stopping(departure: Departure) throws {
        let (token, root) = (try create(), try world.account(.platformAdmin))
        #expect(try works(token))
        try depart(departure)
        #expect(try !works(token) && world.rows.teamTokens.list(of: "pay", for: root).map(\.isStopped) == [true])
        let rotated = try world.rows.decide(at: 2_000) {
            try $0.teamTokens.rotate("ci", of: "pay", days: 7, secretHash: "11", by: root)
        }
        #expect(try works(rotated.account) && rotated.role == .admin && rotated.createdBy == root.email)
        #expect(try world.rows.role(of: token, in: "pay") == nil)
    }

    private mutating func createForSQL(of tenant: String, by person: TenancyWorld.Person) throws -> TeamToken {
        try world.act(as: person) {
            try $0.teamTokens.create("grafana", of: tenant, as: nil, days: 90, secretHash: "00", by: $1)
        }
    }

    @Test("a token for SQL reads its team's topics and grants, and nothing else that its creator reads")
    mutating func sqlRights() throws {
        #expect(throws: TenancyRefusal.self) { try createForSQL(of: "pay", by: .developer) }
        let token = try createForSQL(of: "web", by: .platformAdmin).account
        try world.rows.decide { draft in
            for var grant in try draft.all(TopicAccess.self, where: "application", is: "web.shop") {
                grant.state = .ready
                draft.put(grant)
            }
        }
        let readable = try ["web.clicks", "pay.refunds", "pay.orders"].filter { name in
            let topic = try #require(try world.rows.find(OwnedTopic.self, OwnedTopic.id("production", name)))
            return try world.rows.lake.mayRead(topic, token, at: Timestamp(2_000))
        }
        #expect(readable == ["web.clicks", "pay.refunds"])
        #expect(try world.rows.role(of: token, in: "web") == .viewer && token.sqlUser == "web")
    }

    @Test("a token for SQL outlives its creator, and its team is asked to rotate it", arguments: Departure.allCases)
    mutating func outliving(departure: Departure) throws {
        let token = try createForSQL(of: "pay", by: .admin)
        try depart(departure)
        try world.rows.accounts.checkMayAct(
            token.account, with: world.rows.accounts.token(token.id), by: SignInRules(), at: Timestamp(2_000))
        #expect(try world.rows.role(of: token.account, in: "pay") == .viewer)

        // A developer may still read what the token reads.
        for time: Int64 in [2_000, 3_000] {
            try world.rows.decide(at: time) { try $0.teamTokens.stopOrphans(of: token.createdBy) }
        }
        let notices = try world.rows.all(Notice.self, where: "key", is: "token/pay.grafana")
        let requests = notices.filter { $0.text.contains("myelin tenant token rotate pay grafana") }
        #expect(requests.count == (departure == .demoted ? 0 : 1))
        #expect(requests.allSatisfy { $0.raisedAt < Timestamp(3_000) })
    }

    @Test("a token does not return with its creator", arguments: [Departure.removed, .demoted, .disabled])
    mutating func returning(departure: Departure) throws {
        let (token, email) = (try create(), TenancyWorld.Person.admin.email)
        try depart(departure)
        try world.act(as: .platformAdmin) { draft, root in
            _ = try draft.accounts.edit(email, isDisabled: false, isPlatformAdmin: nil, by: root)
            try draft.members.setRole(.admin, of: email, in: "pay", by: root)
        }
        #expect(try !works(token))
    }

    @Test("a token that is bound to a pipeline's JWTs has no secret that its creator could take along")
    mutating func bound() throws {
        let root = try world.account(.platformAdmin)
        let token = try world.rows.decide {
            try $0.teamTokens.bind("idp ci", to: "ci", of: "pay", as: .admin, by: root)
        }
        try world.rows.decide { $0.delete(root) }
        #expect(try works(token.account))
    }

    @Test("a token that an earlier release has left behind works for no later tenant of the name")
    mutating func leftBehind() throws {
        try create()
        var tenant = try #require(try world.rows.find(Tenant.self, "pay"))
        try world.rows.decide { $0.delete(tenant) }
        #expect(try world.rows.accounts.token("pay.ci") == nil)
        tenant.createdAt = Timestamp(500)
        try world.rows.decide { $0.put(tenant) }
        #expect(try world.rows.accounts.token("pay.ci") == nil)
    }

    @Test("the migration deletes a token only if its tenant is gone", arguments: [false, true])
    mutating func migration(isTenantGone: Bool) throws {
        try create()
        let tenant = try #require(try world.rows.find(Tenant.self, "pay"))
        if isTenantGone { try world.rows.decide { $0.delete(tenant) } }
        try world.rows.migrate()
        #expect(try world.rows.all(TeamToken.self, where: "tenant", is: "pay").isEmpty == isTenantGone)
    }
}
