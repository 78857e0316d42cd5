// SPDX-License-Identifier: Apache-2.0

import Primitives
import Tenancy
import TestRows
import Testing

@Suite("people who come and go")
struct PeopleTests {
    private var world: TenancyWorld
    private let root, admin, developer: Account

    init() throws {
        world = try TenancyWorld()
        (root, admin) = (try world.account(.platformAdmin), try world.account(.admin))
        developer = try world.account(.developer)
    }

    private mutating func register(_ email: String) throws -> Account {
        try world.rows.decide { try $0.accounts.register(name: "Bob", email: email, passwordHash: "old", admins: []) }
    }

    private mutating func addToken(for account: Account) throws -> AccessToken {
        try world.rows.decide {
            try $0.accounts.addToken(id: "ci", secretHash: "", for: account, label: "", use: .api, expiresAt: nil)
        }
    }

    private mutating func disable(_ account: Account) throws {
        _ = try world.rows.decide { [root] in
            try $0.accounts.edit(account.email, isDisabled: true, isPlatformAdmin: nil, by: root)
        }
    }

    private mutating func book(_ code: String) throws -> String {
        try world.rows.decide { [admin] in try $0.tenants.update("pay", costCentre: code, contact: nil, by: admin) }
            .costCentre
    }

    private mutating func list(_ code: String, _ state: CostCentre.State) throws {
        _ = try world.rows.decide { [root] in
            try $0.tenants.setCostCentre(code, name: nil, state: state, respelling: [], by: root)
        }
    }

    @Test("an administrator who is shut out does not keep a tenant administered")
    mutating func lastAdministrator() throws {
        #expect(try world.rows.accounts.holdings(of: root.email, for: root).orphanedTenants.isEmpty)
        try disable(admin)
        #expect(try world.rows.accounts.holdings(of: root.email, for: root).orphanedTenants == ["pay"])
        #expect(throws: TenancyRefusal.self) {
            try world.rows.decide { [root] in try $0.members.setRole(nil, of: root.email, in: "pay", by: root) }
        }
    }

    @Test("a key counts for the person who was shown it, until it ends")
    mutating func seenKeys() throws {
        var application = try world.rows.applications.application("pay.bill", in: "production", for: root, as: .viewer)
        for issuer in [developer, admin] {
            application = try world.rows.decide {
                try $0.applications.note(.issued(application.additionalKey()), of: application, by: issuer)
            }
        }
        try world.rows.decide { [root, developer] in
            try $0.members.setRole(nil, of: developer.email, in: "pay", by: root)
        }
        #expect(try world.rows.accounts.holdings(of: developer.email, for: root).keys.map(\.key.number) == [1])
        #expect(try world.rows.accounts.holdings(of: root.email, for: root).keys.isEmpty)
        _ = try world.rows.decide { try $0.applications.note(.ended(application.keys[0]), of: application) }
        #expect(try world.rows.accounts.holdings(of: developer.email, for: root).keys.isEmpty)
    }

    @Test("a busy token is written once an hour")
    mutating func lastUse() throws {
        _ = try addToken(for: admin)
        for (time, noted) in [(5, 5), (3_600_004, 5), (3_600_005, 3_600_005)] as [(Int64, Int64)] {
            try world.rows.decide { try $0.accounts.noteUse(ofToken: "ci", at: Timestamp(time)) }
            #expect(try world.rows.find(AccessToken.self, "ci")?.lastUsedAt == Timestamp(noted))
        }
    }

    @Test("a mailed password link proves the address, and ends the tokens of whoever had registered it")
    mutating func mailedReset() throws {
        let bob = try register("bob@example.com")
        _ = try addToken(for: bob)
        _ = try world.rows.decide { try $0.accounts.makeMailedPasswordLink(code: "mailed", for: " Bob@example.com") }
        #expect(try world.rows.decide { try $0.accounts.resetPassword(code: "mailed", hash: "new") }.provedAt != nil)
        #expect(try world.rows.accounts.apiTokens(of: bob).isEmpty)
    }

    @Test("no password link is mailed to an account that is shut out or has no password, and none ends a made one")
    mutating func mailedLinks() throws {
        let (bob, eve) = (try register("bob@example.com"), try register("eve@example.com"))
        try disable(eve)
        for email in [eve.email, admin.email, "nobody@example.com"] {
            #expect(try world.rows.decide { try $0.accounts.makeMailedPasswordLink(code: "mailed", for: email) } == nil)
        }
        _ = try world.rows.decide { [root] in try $0.accounts.makePasswordLink(code: "made", for: bob.email, by: root) }
        _ = try world.rows.decide { try $0.accounts.makeMailedPasswordLink(code: "mailed", for: bob.email) }
        #expect(
            try world.rows.decide { try $0.accounts.resetPassword(code: "made", hash: "new") }.passwordHash == "new")
    }

    @Test("a request to join gives no role, and ends with its account")
    mutating func joining() throws {
        let bob = try register("bob@example.com")
        _ = try world.rows.decide { try $0.members.askToJoin("pay", note: "", by: bob) }
        #expect(try world.rows.role(of: bob, in: "pay") == nil)
        #expect(try world.rows.members.profile(ofTenant: "pay", for: bob).costCentre == nil)
        #expect(throws: TenancyRefusal.self) {
            try world.rows.decide { [developer] in
                try $0.members.deleteJoinRequest(of: bob.email, to: "pay", by: developer)
            }
        }
        try world.rows.decide { try $0.accounts.delete(bob.email, by: bob) }
        #expect(try world.rows.members.joinRequests(to: "pay", for: admin).isEmpty)
    }

    @Test("a tenant keeps its cost centre, and a new one has to be open once the list has any")
    mutating func costCentres() throws {
        #expect(try book("Marketing") == "Marketing")
        try list("CC-100", .open)
        try list("CC-200", .closed)
        #expect(try book("Marketing") == "Marketing")
        for code in ["CC-101", "cc-200"] { #expect(throws: TenancyRefusal.self) { try book(code) } }
        #expect(try book(" cc-100 ") == "CC-100")
        try list("CC-100", .closed)
        #expect(try book("cc-100") == "CC-100")
        #expect(CostCentre.spelling(among: ["cc-100", "CC-100"])("cc-100") == "CC-100")
    }
}
