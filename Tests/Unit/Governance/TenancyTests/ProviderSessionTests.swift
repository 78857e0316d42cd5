// SPDX-License-Identifier: Apache-2.0

import Primitives
import Tenancy
import TestRows
import Testing

@Suite("asking the provider again for a person's groups")
struct ProviderSessionTests {
    private static let bob = "bob@example.com"
    private static let due: Int64 = 1_000 + 25 * 60_000
    private var world: TenancyWorld

    init() throws {
        world = try TenancyWorld()
        try world.act(as: .admin) { try $0.members.setRole(.admin, of: "group:leads", in: "pay", by: $1) }
    }

    @discardableResult
    private mutating func signIn(
        groups: ProviderGroups = .listed(["leads"]), refreshToken: String? = "first", at now: Int64 = 1_000
    ) throws -> Account {
        var person = ProviderPerson(
            ProviderIdentity(issuer: "idp", subject: "7"), email: Self.bob, name: "Bob", isVerified: true,
            groups: groups)
        person.refreshToken = refreshToken
        return try world.rows.decide(at: now) { draft in
            let account = try draft.accounts.signIn(person, by: SignInRules())
            _ = try draft.accounts.addToken(
                id: "browser", secretHash: "", for: account, label: "", use: .session, expiresAt: nil, origin: .provider
            )
            return account
        }
    }

    private mutating func createToken(by account: Account) throws -> Account {
        try world.rows.decide {
            try $0.teamTokens.create("ci", of: "pay", as: .developer, days: 90, secretHash: "00", by: account)
        }.account
    }

    private mutating func claim(at now: Int64 = due) throws -> ProviderSession? {
        try world.rows.decide(at: now) { try $0.accounts.claimProviderSession(of: Self.bob) }
    }

    private mutating func settle(_ session: ProviderSession?, by answer: ProviderAnswer) throws {
        let session = try #require(session)
        try world.rows.decide(at: Self.due) { try $0.accounts.settle(session, by: answer, SignInRules()) }
    }

    @Test("one portal asks, and a confirmation extends the groups by an hour")
    mutating func confirmed() throws {
        try signIn()
        #expect(try claim(at: Self.due - 1) == nil)
        let session = try claim()
        #expect(try claim() == nil)
        try settle(session, by: .renewed(refreshToken: "second", groups: .listed(["leads"])))
        #expect(try world.rows.find(Account.self, Self.bob)?.groupsUntil == Timestamp(Self.due + 3_600_000))
        #expect(try claim(at: 2 * Self.due)?.refreshToken == "second")
    }

    @Test("an answer without groups keeps the new refresh token, and extends nothing")
    mutating func unread() throws {
        let bob = try signIn()
        try settle(claim(), by: .renewed(refreshToken: "second", groups: nil))
        #expect(try world.rows.find(Account.self, Self.bob)?.groupsUntil == bob.groupsUntil)
        #expect(try claim(at: Self.due + 5 * 60_000)?.refreshToken == "second")
    }

    @Test("an ended membership ends the role, and its team tokens for good")
    mutating func left() throws {
        let bob = try signIn()
        let token = try createToken(by: bob)
        try settle(claim(), by: .renewed(refreshToken: "second", groups: .listed(["staff"])))
        #expect(try world.rows.role(of: bob, in: "pay") == nil)
        try signIn()
        #expect(try world.rows.role(of: token, in: "pay") == nil)
    }

    @Test("without the provider's word, the role, the session and the team tokens wait for a sign-in")
    mutating func refused() throws {
        let bob = try signIn()
        let token = try createToken(by: bob)
        try settle(claim(), by: .ended)
        #expect(try [bob, token].allSatisfy { try world.rows.role(of: $0, in: "pay") == nil })
        #expect(try world.rows.find(AccessToken.self, "browser") == nil && claim(at: 2 * Self.due) == nil)
        try signIn()
        #expect(try world.rows.role(of: token, in: "pay") == .developer)
    }

    @Test(
        "a person without groups is asked for while a browser is signed in, and a refusal ends that session",
        arguments: [true, false])
    mutating func withoutGroups(isSignedIn: Bool) throws {
        let bob = try signIn(groups: .listed([]))
        guard isSignedIn else {
            try world.rows.decide { try $0.accounts.revokeToken("browser", by: bob) }
            #expect(try claim() == nil && world.rows.find(ProviderSession.self, Self.bob) == nil)
            return
        }
        try settle(claim(), by: .ended)
        #expect(try world.rows.find(AccessToken.self, "browser") == nil)
    }

    @Test(
        "unknown groups neither end nor extend a role, and the person and the administrators are told",
        arguments: [true, false])
    mutating func unknownGroups(isAtSignIn: Bool) throws {
        let (bob, unknown) = (try signIn(), ProviderGroups.unknown(cause: "it has a link"))
        let token = try createToken(by: bob)
        if isAtSignIn {
            try signIn(groups: unknown, at: Self.due)
        } else {
            try settle(claim(), by: .renewed(refreshToken: "second", groups: unknown))
        }
        func audiences() throws -> Set<Audience> {
            let notices = try world.rows.all(Notice.self, where: "type", is: "groups.unknown")
            return Set(notices.filter { $0.text.contains("it has a link") }.map(\.audience))
        }
        let stored = try #require(try world.rows.find(Account.self, Self.bob))
        #expect(try world.rows.role(of: bob, in: "pay") == .admin && stored.groupsUntil == bob.groupsUntil)
        #expect(try audiences() == [.account(Self.bob), .platform])

        try world.rows.decide { try $0.accounts.expireGroups(of: stored, by: SignInRules()) }
        #expect(try signIn(groups: unknown).unknownGroupsCause != nil && world.rows.role(of: bob, in: "pay") == nil)
        #expect(try signIn().unknownGroupsCause == nil && audiences().isEmpty)
        #expect(try world.rows.role(of: token, in: "pay") == .developer)
    }

    @Test("an answer from before a sign-in changes nothing")
    mutating func overtaken() throws {
        let bob = try signIn()
        let session = try claim()
        try signIn(refreshToken: "newer", at: Self.due)
        try settle(session, by: .ended)
        #expect(try world.rows.role(of: bob, in: "pay") == .admin)
    }

    @Test("a role that ends within the hour creates no team token")
    mutating func withoutRefreshToken() throws {
        let bob = try signIn(refreshToken: nil)
        #expect(throws: TenancyRefusal.self) { try createToken(by: bob) }
        try world.act(as: .admin) { try $0.members.setRole(.developer, of: Self.bob, in: "pay", by: $1) }
        _ = try createToken(by: bob)
    }
}
