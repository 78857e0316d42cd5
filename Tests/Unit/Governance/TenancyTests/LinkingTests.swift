// SPDX-License-Identifier: Apache-2.0

import Tenancy
import TestRows
import Testing

@Suite("which account belongs to a person of the identity provider")
struct LinkingTests {
    private static let ann = "ann@example.com"
    private var rows = MemoryRows()
    private var rules = SignInRules(admins: ["boss@example.com"])
    private let boss: Account

    init() throws { boss = try rows.signIn("boss@example.com") }

    private static func identity(_ sub: String, oid: String? = nil) -> ProviderIdentity {
        ProviderIdentity(issuer: "idp", subject: sub, claim: oid.map { .init(name: "oid", value: $0) })
    }

    @discardableResult
    private mutating func signIn(_ sub: String, oid: String? = nil, email: String? = ann, isVerified: Bool? = true)
        throws -> Account
    {
        let person = ProviderPerson(
            Self.identity(sub, oid: oid), email: email, name: nil, isVerified: isVerified, groups: .listed([]))
        return try rows.decide { [rules] in try $0.accounts.signIn(person, by: rules) }
    }

    private mutating func unlink(by admin: Account) throws {
        try rows.decide { [rules] in try $0.accounts.unlink(Self.ann, under: rules, by: admin) }
    }

    @Test("an account that is linked by its sub learns the identifying claim, and then outlasts a change of the sub")
    mutating func learnsClaim() throws {
        try signIn("pilot")
        #expect(try rows.accounts.account(of: Self.identity("pilot", oid: "1"))?.email == Self.ann)
        #expect(throws: TenancyRefusal.self) { try signIn("production", oid: "1") }
        try signIn("pilot", oid: "1")
        #expect(try signIn("production", oid: "1", email: nil).identity == "idp production")
        // A token without the claim does not make the account forget it.
        try signIn("production")
        #expect(try rows.accounts.account(of: Self.identity("api", oid: "1"))?.email == Self.ann)
    }

    @Test("Google's people get an account only if they are named, invited, or in an administrator's Workspace")
    mutating func publicProvider() throws {
        func signIn(_ email: String, in domain: String? = nil, isVerified: Bool? = true) throws {
            var person = ProviderPerson(
                ProviderIdentity(issuer: "https://accounts.google.com", subject: email), email: email, name: nil,
                isVerified: isVerified, groups: .listed([]))
            person.hostedDomain = domain
            _ = try rows.decide { [rules] in try $0.accounts.signIn(person, by: rules) }
        }
        for domain in [nil, "other.example", "ample.com"] {
            #expect(throws: TenancyRefusal.self) { try signIn(Self.ann, in: domain) }
        }
        try signIn(Self.ann, in: "Example.com")
        _ = try rows.decide { [boss] in try $0.tenants.create("pay", by: boss) }
        try rows.decide { [boss] in try $0.members.setRole(.viewer, of: "guest@mail.example", in: "pay", by: boss) }
        #expect(throws: TenancyRefusal.self) { try signIn("guest@mail.example", isVerified: nil) }
        try signIn("guest@mail.example")
        rules.admins = ["chief@mail.example"]
        try signIn("chief@mail.example")
        #expect(throws: TenancyRefusal.self) { try signIn("eve@mail.example") }
    }

    @Test("neither the address nor the sub of an account opens it for another value of the claim")
    mutating func reuse() throws {
        try signIn("ann", oid: "1")
        #expect(throws: TenancyRefusal.self) { try signIn("other", oid: "2") }
        #expect(throws: TenancyRefusal.self) { try signIn("ann", oid: "2", email: "new@example.com") }
        for stranger in [Self.identity("ann", oid: "2"), Self.identity("1"), Self.identity("other", oid: "ann")] {
            #expect(try rows.accounts.account(of: stranger) == nil)
        }
    }

    @Test(
        "an address that the provider calls unverified opens no account and proves nothing, even if addresses are trusted"
    )
    mutating func unverified() throws {
        #expect(throws: TenancyRefusal.self) { try signIn("ann", isVerified: false) }
        (rules.trustsAddresses, rules.admins) = (true, [Self.ann])
        let claimed = try signIn("eve", isVerified: false)
        #expect(claimed.provedAt == nil && !claimed.isPlatformAdmin)
        _ = try rows.decide {
            try $0.accounts.register(name: "Bob", email: "bob@example.com", passwordHash: nil, admins: ["boss"])
        }
        for email in [Self.ann, "bob@example.com", boss.email] {
            #expect(throws: TenancyRefusal.self) { try signIn("mallory", email: email, isVerified: false) }
        }
        #expect(try signIn("ann", isVerified: nil).isPlatformAdmin)
        #expect(try rows.accounts.account(of: Self.identity("eve")) == nil)
    }

    @Test(
        "an administrator's unlinking ends the account's tokens, and only a verified address links it again",
        arguments: [true, nil])
    mutating func unlinking(wasVerified: Bool?) throws {
        let ann = try signIn("old", oid: "1", isVerified: wasVerified)
        _ = try rows.decide {
            try $0.accounts.addToken(id: "ci", secretHash: "", for: ann, label: "", use: .api, expiresAt: nil)
        }
        #expect(throws: TenancyRefusal.self) { try unlink(by: ann) }
        try unlink(by: boss)
        #expect(
            try rows.accounts.token("ci") == nil && rows.accounts.account(of: Self.identity("old", oid: "1")) == nil)
        #expect(throws: TenancyRefusal.self) { try signIn("new", oid: "2", isVerified: nil) }
        #expect(try signIn("new", oid: "2").isLinked)
        #expect(throws: TenancyRefusal.self) { try signIn("old", oid: "1") }
    }
}
