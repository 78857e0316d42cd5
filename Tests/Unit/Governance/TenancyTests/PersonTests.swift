// SPDX-License-Identifier: Apache-2.0

import Primitives
import Tenancy
import TestRows
import Testing

extension MemoryRows {
    /// A sign-in through the identity provider, whose `sub` is the address unless the test names another.
    @discardableResult
    mutating func signIn(
        _ email: String, sub: String? = nil, issuer: String = "https://login.example", isProved: Bool = true,
        groups: [String] = [], by rules: SignInRules = SignInRules(admins: ["boss@example.com"])
    ) throws -> Account {
        let person = ProviderPerson(
            ProviderIdentity(issuer: issuer, subject: sub ?? email), email: email, name: "Somebody",
            isVerified: isProved ? true : nil, groups: .listed(groups))
        return try decide { try $0.accounts.signIn(person, by: rules) }
    }
}

@Suite("who a person is")
struct PersonTests {
    private static let bob = "bob@example.com"
    private var rows = MemoryRows()
    private let boss, ann: Account

    /// A platform administrator, and Ann, who administers the tenants `pay` and `web`.
    init() throws {
        boss = try rows.signIn("boss@example.com")
        let ann = try rows.signIn("ann@example.com")
        for name in ["pay", "web"] { _ = try rows.decide { try $0.tenants.create(name, by: ann) } }
        self.ann = ann
    }

    private mutating func register(_ email: String = bob, at now: Int64 = 1_000) throws -> Account {
        try rows.decide(at: now) {
            try $0.accounts.register(name: "Bob", email: email, passwordHash: "old", admins: ["boss"])
        }
    }

    private mutating func name(_ member: String = bob, _ role: TenantRole?, in tenant: String = "pay") throws {
        try rows.decide { [ann] in try $0.members.setRole(role, of: member, in: tenant, by: ann) }
    }

    private mutating func addToken(_ id: String, _ use: AccessToken.Use, for account: Account) throws {
        _ = try rows.decide {
            try $0.accounts.addToken(id: id, secretHash: "", for: account, label: "", use: use, expiresAt: nil)
        }
    }

    private func entry(_ name: String = bob) throws -> RosterEntry? {
        try rows.members.roster(of: "pay").first { $0.name == name }
    }

    // MARK: The identity provider

    @Test("an account stays with its sub, whatever address the provider names")
    mutating func boundToSub() throws {
        #expect(try rows.signIn("new@example.com", sub: ann.email).email == ann.email)
        for isProved in [true, false] {
            #expect(throws: TenancyRefusal.self) { try rows.signIn(boss.email, sub: "other", isProved: isProved) }
        }
        // The operator has moved the portal to another provider.
        #expect(try rows.signIn(boss.email, sub: "other", issuer: "https://next.example").isPlatformAdmin)
    }

    @Test("an account of the provider that an earlier version made is bound at its next sign-in, and keeps its tokens")
    mutating func earlierAccount() throws {
        let bob = try rows.decide {
            try $0.accounts.register(name: "Bob", email: Self.bob, passwordHash: nil, admins: ["boss"])
        }
        try addToken("ci", .api, for: bob)
        try rows.signIn(bob.email, sub: "7", isProved: false)
        #expect(try rows.find(AccessToken.self, "ci") != nil)
        #expect(throws: TenancyRefusal.self) { try rows.signIn(bob.email, sub: "8", isProved: false) }
    }

    @Test("an address that the provider does not confirm opens no account, no invitation and no appointment")
    mutating func unconfirmed() throws {
        _ = try register("cat@example.com")
        #expect(throws: TenancyRefusal.self) { try rows.signIn("cat@example.com", isProved: false) }
        try name(Self.bob, .admin)
        let claimed = try rows.signIn(Self.bob, sub: "eve", isProved: false, by: SignInRules(admins: [Self.bob]))
        #expect(try rows.role(of: claimed, in: "pay") == nil)
        let signedIn = try rows.signIn(Self.bob)
        #expect(try rows.role(of: signedIn, in: "pay") == .admin)
        #expect(throws: TenancyRefusal.self) { try rows.signIn(Self.bob, sub: "eve", isProved: false) }
    }

    @Test("addresses are lowered in ASCII alone, and compared by their bytes")
    mutating func addresses() throws {
        #expect(try !register("jos\u{E9}@example.com").has("jose\u{301}@example.com"))
        #expect(Account.id(of: " Kim@Example.COM\r\n") == "kim@example.com")
        #expect(Array(Account.id(of: "\u{212A}im@x").utf8) == Array("\u{212A}im@x".utf8))
    }

    // MARK: Invitations

    @Test("a role for an address without an account waits for a proof", arguments: [false, true])
    mutating func waits(isOfEarlierVersion: Bool) throws {
        try name(Self.bob, .admin)
        if isOfEarlierVersion { try storeInvitationAsMember() }
        #expect(try entry()?.standing == .invited)
        let stranger = try register()
        try name(Self.bob, .developer)
        #expect(try rows.role(of: stranger, in: "pay") == nil && entry()?.standing == .invited)
        let signedIn = try rows.signIn(Self.bob)
        #expect(try rows.role(of: signedIn, in: "pay") == .developer && entry()?.standing == .proved)
    }

    @Test("a member that an earlier version stored without an account gets the role at a proved sign-in")
    mutating func earlierMember() throws {
        try name(Self.bob, .admin)
        try storeInvitationAsMember()
        let signedIn = try rows.signIn(Self.bob)
        #expect(try rows.role(of: signedIn, in: "pay") == .admin)
        #expect(try rows.members.roster(of: "pay").map(\.standing) == [.proved, .proved])
    }

    @Test("an account that was deleted meanwhile founds no tenant")
    mutating func deletedFounder() throws {
        let bob = try register()
        try rows.decide { try $0.accounts.delete(bob.email, by: bob) }
        #expect(throws: TenancyRefusal.notFound("account", name: bob.email)) {
            try rows.decide { try $0.tenants.create("late", by: bob) }
        }
    }

    private mutating func storeInvitationAsMember() throws {
        try rows.decide { draft in
            draft.delete(try #require(try draft.find(Invitation.self, "pay/\(Self.bob)")))
            var member = try #require(try draft.find(Member.self, "pay/ann@example.com"))
            member.account = Self.bob
            draft.put(member)
        }
        try rows.migrate()
    }

    @Test("an account that has only typed an address gets its role with a link of a platform administrator")
    mutating func existing() throws {
        let bob = try register()
        try name(Self.bob, .viewer)
        #expect(try rows.role(of: bob, in: "pay") == nil && entry()?.standing == .invited)
        #expect(throws: TenancyRefusal.self) {
            try rows.decide { [ann] in try $0.accounts.makeProofLink(code: "c", for: Self.bob, by: ann) }
        }
        _ = try rows.decide { [boss] in try $0.accounts.makeProofLink(code: "c", for: Self.bob, by: boss) }
        _ = try rows.decide { try $0.accounts.proveAddress(code: "c", of: bob, by: SignInRules()) }
        #expect(try rows.role(of: bob, in: "pay") == .viewer && entry()?.standing == .proved)
    }

    @Test("a member without a proof keeps the role, and gets no higher one")
    mutating func unprovedMember() throws {
        let bob = try register()
        _ = try rows.decide { try $0.tenants.create("own", by: bob) }
        try rows.decide { [ann] in try $0.members.setRole(.admin, of: ann.email, in: "own", by: bob) }
        for role in [TenantRole.admin, .viewer] { try name(Self.bob, role, in: "own") }
        #expect(throws: TenancyRefusal.self) { try name(Self.bob, .developer, in: "own") }
        #expect(try rows.role(of: bob, in: "own") == .viewer)
    }

    @Test("roles of the platform and a person's own grant need a proved address", arguments: 0..<4)
    mutating func otherRights(right: Int) throws {
        let (bob, boss, ann) = (try register(), boss, ann)
        _ = try rows.decide { try $0.topics.create(TopicPlan(name: "orders"), of: "pay", in: "production", by: ann) }
        _ = try rows.decide {
            try $0.requests.requestAccess(
                id: "own", to: "pay.orders", for: nil, .read, in: "production", purpose: "SQL", expiresAt: nil, by: bob)
        }
        func give(_ draft: inout Draft) throws {
            guard right < 3 else { return _ = try draft.requests.approve("own", reason: nil, by: ann) }
            _ = try draft.accounts.edit(
                bob.email, isDisabled: nil, isPlatformAdmin: right == 0, isCostViewer: right == 1,
                isPrivacyOfficer: right == 2, by: boss)
        }
        #expect(throws: TenancyRefusal.self) { try rows.decide(give) }
        try rows.signIn(Self.bob)
        try rows.decide(give)
    }

    @Test("a password link proves the address, unless a stranger could still sign in through the provider")
    mutating func proofByPasswordLink() throws {
        for account in [try register(), try rows.signIn("cat@example.com", isProved: false)] {
            _ = try rows.decide { [boss] in try $0.accounts.makePasswordLink(code: "c", for: account.email, by: boss) }
            let reset = try rows.decide { try $0.accounts.resetPassword(code: "c", hash: "new") }
            #expect(reset.isIdentified == !account.isLinked)
        }
    }

    @Test("an invitation link works once, in time, for its address, and in its own tenant alone")
    mutating func invitationLink() throws {
        for tenant in ["pay", "web"] { try name(Self.bob, .developer, in: tenant) }
        let link = try rows.decide { [ann] in
            try $0.accounts.makeInvitationLink(code: "c", for: Self.bob, to: "pay", by: ann)
        }
        let (bob, cat) = (try register(), try register("cat@example.com"))
        for (account, now) in [(cat, 1_000), (bob, link.expiresAt.rawValue)] {
            #expect(throws: TenancyRefusal.self) {
                try rows.decide(at: now) { try $0.accounts.acceptInvitation(code: "c", by: account) }
            }
        }
        #expect(throws: TenancyRefusal.self) {
            try rows.decide { try $0.accounts.resetPassword(code: "c", hash: "new") }
        }
        _ = try rows.decide { try $0.accounts.acceptInvitation(code: "c", by: bob) }
        #expect(try rows.role(of: bob, in: "pay") == .developer && entry()?.standing == .proved)
        #expect(try rows.role(of: bob, in: "web") == nil)
        #expect(throws: TenancyRefusal.self) {
            try rows.decide { try $0.accounts.acceptInvitation(code: "c", by: bob) }
        }
    }

    @Test("a link ends with its invitation, also if the address is invited again")
    mutating func withdrawn() throws {
        try name(Self.bob, .viewer)
        _ = try rows.decide { [ann] in try $0.accounts.makeInvitationLink(code: "c", for: Self.bob, to: "pay", by: ann)
        }
        try name(Self.bob, nil)
        try name(Self.bob, .admin)
        let bob = try register()
        #expect(throws: TenancyRefusal.self) {
            try rows.decide { try $0.accounts.acceptInvitation(code: "c", by: bob) }
        }
        // An invitation is no administrator yet.
        #expect(throws: TenancyRefusal.self) { try name(ann.email, nil) }
    }

    @Test("a link ends with the rights of the account that made it", arguments: [false, true])
    mutating func leaver(isShutOut: Bool) throws {
        let sam = try rows.signIn("sam@example.com")
        for email in [sam.email, Self.bob] { try name(email, .admin) }
        _ = try rows.decide { try $0.accounts.makeInvitationLink(code: "c", for: Self.bob, to: "pay", by: sam) }
        if isShutOut {
            _ = try rows.decide { [boss] in
                try $0.accounts.edit(sam.email, isDisabled: true, isPlatformAdmin: nil, by: boss)
            }
        } else {
            try name(sam.email, .developer)
        }
        let bob = try register()
        #expect(throws: TenancyRefusal.self) {
            try rows.decide { try $0.accounts.acceptInvitation(code: "c", by: bob) }
        }
    }

    // MARK: Groups

    @Test("a group raises a role for as long as the provider names it, and the tenant does")
    mutating func groups() throws {
        try name("group:Payments", .developer)
        let bob = try rows.signIn(Self.bob, groups: ["other", "PAYMENTS"])
        #expect(try rows.role(of: bob, in: "pay") == .developer && rows.role(of: bob, in: "web") == nil)
        #expect(try entry() == nil && entry("group:payments")?.accounts == [Self.bob])
        #expect(throws: TenancyRefusal.self) { try name(Self.bob, nil) }
        try name(Self.bob, .viewer)
        #expect(try rows.role(of: bob, in: "pay") == .developer && entry()?.role == .viewer)
        let signedIn = try rows.signIn(Self.bob)
        #expect(try rows.role(of: signedIn, in: "pay") == .viewer)
        try rows.signIn(Self.bob, groups: ["payments"])
        try name(Self.bob, nil)
        #expect(try rows.role(of: bob, in: "pay") == .developer)
        try name("group:payments", nil)
        #expect(try rows.role(of: bob, in: "pay") == nil)
    }

    @Test("a group appoints platform administrators, and ends only the appointments that it made")
    mutating func adminGroups() throws {
        let rules = SignInRules(adminGroups: ["Platform"])
        let bob = try rows.signIn(Self.bob, groups: ["platform"], by: rules)
        #expect(bob.isPlatformAdmin && bob.groupsUntil == Timestamp(1_000 + 3_600_000))
        #expect(try !rows.signIn(Self.bob, by: rules).isPlatformAdmin)
        try rows.signIn(boss.email, groups: ["platform"], by: rules)
        #expect(try rows.signIn(boss.email, by: rules).isPlatformAdmin)
    }

    // MARK: The way back in, and out

    @Test("only a platform administrator adds a person, who is no administrator and sets the password by the link")
    mutating func addition() throws {
        func add(by admin: Account) throws {
            _ = try rows.decide {
                try $0.accounts.add(name: "Bob", email: Self.bob, passwordHash: "unknown", code: "c", by: admin)
            }
        }
        #expect(throws: TenancyRefusal.self) { try add(by: ann) }
        try add(by: boss)
        #expect(throws: TenancyRefusal.self) { try add(by: boss) }
        #expect(throws: TenancyRefusal.self) { try rows.signIn(Self.bob, isProved: false) }
        let bob = try rows.decide { try $0.accounts.resetPassword(code: "c", hash: "new") }
        #expect(!bob.isPlatformAdmin)
        #expect(try rows.find(Account.self, Self.bob)?.passwordHash == "new")
    }

    @Test("only the newest password link works, once, and it ends the sessions and tokens")
    mutating func passwordLink() throws {
        let bob = try register()
        try addToken("browser", .session, for: bob)
        try addToken("ci", .api, for: bob)
        #expect(throws: TenancyRefusal.self) {
            try rows.decide { [ann] in try $0.accounts.makePasswordLink(code: "c", for: Self.bob, by: ann) }
        }
        for code in ["first", "second"] {
            _ = try rows.decide { [boss] in
                try $0.accounts.makePasswordLink(code: code, for: "Bob@example.com", by: boss)
            }
        }
        #expect(throws: TenancyRefusal.self) {
            try rows.decide { try $0.accounts.resetPassword(code: "first", hash: "new") }
        }
        _ = try rows.decide { try $0.accounts.resetPassword(code: "second", hash: "new") }
        #expect(try rows.find(Account.self, Self.bob)?.passwordHash == "new")
        #expect(try rows.all(AccessToken.self, where: "account", is: Self.bob).isEmpty)
        #expect(throws: TenancyRefusal.self) {
            try rows.decide { try $0.accounts.resetPassword(code: "second", hash: "x") }
        }
    }

    @Test("a new password ends the other tokens, the links that the account has made, and sign-ins that are under way")
    mutating func changedPassword() throws {
        let bob = try register()
        _ = try rows.decide { try $0.tenants.create("own", by: bob) }
        try rows.decide { try $0.members.setRole(.admin, of: "eve@example.com", in: "own", by: bob) }
        _ = try rows.decide {
            try $0.accounts.makeInvitationLink(code: "c", for: "eve@example.com", to: "own", by: bob)
        }
        for id in ["mine", "stolen"] { try addToken(id, .api, for: bob) }
        _ = try rows.decide { try $0.accounts.changePassword(of: bob, hash: "new", keeping: "mine") }
        #expect(try rows.accounts.apiTokens(of: bob).map(\.id) == ["mine"])
        #expect(try rows.all(OneTimeLink.self, where: "madeBy", is: bob.email).isEmpty)
        #expect(throws: CredentialRefusal.self) { try addToken("late", .session, for: bob) }
    }

    @Test("the next account of a deleted one's address inherits nothing")
    mutating func deletion() throws {
        try name(Self.bob, .viewer, in: "web")
        let bob = try register()
        try name(Self.bob, .developer)
        try addToken("ci", .api, for: bob)
        _ = try rows.decide { [boss] in try $0.accounts.makePasswordLink(code: "c", for: Self.bob, by: boss) }
        #expect(throws: TenancyRefusal.self) { try rows.decide { [ann] in try $0.accounts.delete(Self.bob, by: ann) } }
        try rows.decide { try $0.accounts.delete(Self.bob, by: bob) }
        let next = try register(at: 2_000)
        #expect(try rows.members.roster(of: "pay").count == 1 && rows.members.roster(of: "web").count == 1)
        #expect(try rows.find(AccessToken.self, "ci") == nil && !next.isMeant(by: Self.bob, at: Timestamp(1_500)))
        // A pipeline goes on naming the address.
        try name(Self.bob, .developer)
        #expect(try rows.role(of: next, in: "pay") == nil && entry()?.standing == .invited)
        #expect(throws: TenancyRefusal.self) {
            try rows.decide { try $0.accounts.resetPassword(code: "c", hash: "new") }
        }
    }

    @Test("the last administrator of a tenant or of the platform is not deleted")
    mutating func lastAdministrator() throws {
        for email in [ann.email, boss.email] {
            #expect(throws: TenancyRefusal.self) {
                try rows.decide { [boss] in try $0.accounts.delete(email, by: boss) }
            }
        }
    }

    @Test("combining marks count against the length of a text")
    mutating func combiningMarks() throws {
        let name = "a" + String(repeating: "\u{301}", count: 30_000)
        #expect(throws: TenancyRefusal.self) {
            try rows.decide { try $0.accounts.register(name: name, email: Self.bob, passwordHash: "x", admins: []) }
        }
    }
}

@Suite("a rehearsal without stored accounts")
struct RehearsalTests {
    @Test("judges a new tenant only by its name")
    func tenant() throws {
        let rehearsal = Rehearsal(at: Timestamp(1_000))
        try rehearsal.createTenant("pay")
        #expect(throws: TenancyRefusal.self) { try rehearsal.createTenant("Pay!") }
    }
}
