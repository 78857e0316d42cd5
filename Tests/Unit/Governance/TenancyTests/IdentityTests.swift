// SPDX-License-Identifier: Apache-2.0

import ClusterSecurity
import Foundation
import Tenancy
import TestRows
import Testing

@Suite("the external identities of applications")
struct IdentityTests {
    private var world: TenancyWorld
    private var requestCount = 0

    init() throws { world = try .provisioned() }

    private static func token(_ subject: String, of issuer: String = "https://id") -> ExternalIdentity {
        ExternalIdentity(.token, issuer: issuer, subject: subject)
    }

    @discardableResult
    private mutating func add(_ subject: String, to user: String = "pay.bill", as person: TenancyWorld.Person) throws
        -> IdentityOutcome
    {
        requestCount += 1
        let id = "identity-\(requestCount)"
        return try world.act(as: person) {
            try $0.identities.add(NewIdentity(Self.token(subject)), to: user, in: "production", id: id, by: $1)
        }
    }

    private mutating func delegate(_ scope: ExternalIdentity, to tenant: String) throws {
        _ = try world.act(as: .platformAdmin) {
            try $0.identities.delegate(scope, to: tenant, in: "production", by: $1)
        }
    }

    private mutating func approve(_ outcome: IdentityOutcome, as person: TenancyWorld.Person = .platformAdmin) throws {
        let id = try #require(outcome.request)
        _ = try world.act(as: person) { try $0.requests.approve(id, reason: nil, by: $1) }
    }

    private func bound(to user: String = "pay.bill") throws -> [String] {
        let application = try #require(try world.rows.find(ClientApplication.self, "production/\(user)"))
        return try world.rows.identities.list(of: application).map { "\($0.number) \($0.external.subject)" }
    }

    @Test("need a platform administrator, who can approve only one of two teams")
    mutating func approval() throws {
        #expect(throws: TenancyRefusal.self) { try add("a", as: .viewer) }
        let (ours, theirs) = (try add("a", as: .developer), try add("a", to: "web.shop", as: .stranger))
        #expect(throws: TenancyRefusal.self) { try approve(ours, as: .admin) }
        #expect(try bound().isEmpty)
        try approve(ours)
        #expect(throws: TenancyRefusal.self) { try approve(theirs) }
        #expect(try bound() == ["1 a"] && bound(to: "web.shop").isEmpty)
    }

    @Test("with a delegated prefix are that team's alone, even against an earlier request")
    mutating func delegation() throws {
        let earlier = try add("pay-a", to: "web.shop", as: .stranger)
        try delegate(Self.token("pay-"), to: "pay")
        #expect(throws: TenancyRefusal.self) { try approve(earlier) }
        #expect(throws: TenancyRefusal.self) { try add("pay-b", to: "web.shop", as: .platformAdmin) }
        #expect(try add("pay-a", as: .developer).request == nil)
        #expect(try add("pay", as: .developer).request != nil)
    }

    @Test("are delegated without overlap", arguments: ["pay", "pay-", "pay-a", "PAY-", "bo", "BO"])
    mutating func overlap(prefix: String) throws {
        try add("bound", as: .platformAdmin)
        try delegate(Self.token("pay-"), to: "pay")
        #expect(throws: TenancyRefusal.self) { try delegate(Self.token(prefix), to: "web") }
        try delegate(Self.token(prefix, of: "https://other"), to: "web")
    }

    @Test("belong to one team in all environments and in any letter case, and a delegation serves its own alone")
    mutating func environments() throws {
        try add("bound", as: .platformAdmin)
        try delegate(Self.token("pay-"), to: "pay")
        func addInTest(_ subject: String, to user: String, as person: TenancyWorld.Person) throws -> String? {
            try world.act(as: person) {
                try $0.identities.add(NewIdentity(Self.token(subject)), to: user, in: "test", id: subject, by: $1)
            }.request
        }
        for tenant in ["pay", "web"] {
            _ = try world.act(as: .platformAdmin) { try $0.applications.create("app", of: tenant, in: "test", by: $1) }
        }
        for subject in ["bound", "BOUND", "pay-a", "Pay-a"] {
            #expect(throws: TenancyRefusal.self) { try addInTest(subject, to: "web.app", as: .platformAdmin) }
            #expect(throws: TenancyRefusal.self) { try add(subject, to: "web.shop", as: .platformAdmin) }
            #expect(try addInTest(subject, to: "pay.app", as: .developer) != nil)
        }
        #expect(try add("Pay-a", as: .developer).request != nil)
        #expect(throws: TenancyRefusal.self) {
            try world.act(as: .platformAdmin) {
                try $0.identities.delegate(Self.token("pay-"), to: "web", in: "test", by: $1)
            }
        }
    }

    @Test("are delegated by a prefix that ends with a separator, is spelled as they are, and keeps to one realm")
    func prefixes() throws {
        var logins = ClusterLogins(passwords: false)
        (logins.identities, logins.issuers) = (ExternalIdentity.Kind.allCases, [.init(name: "id", iss: "https://id")])
        for (kind, prefix) in [
            (ExternalIdentity.Kind.token, "shop"), (.token, "shop-*"), (.token, ""), (.kerberos, "shop/"),
        ] {
            #expect(throws: TenancyRefusal.self) { try logins.scope(kind, issuer: "", prefix: prefix) }
        }
        #expect(try logins.scope(.certificate, issuer: "CN=ca", prefix: "ou = shop, cn=").subject == "OU=shop,CN=")
        #expect(try logins.scope(.certificate, issuer: "CN=ca", prefix: "ou=shop,").subject == "OU=shop,")
        let scope = try logins.scope(.kerberos, issuer: "CORP", prefix: "shop/")
        let principals = ["shop/a@CORP", "shop/a@PARTNER", "shop/a@CORP@PARTNER"]
        #expect(
            principals.map { scope.isPrefix(of: ExternalIdentity(.kerberos, subject: $0)) } == [true, false, false])
    }

    @Test("stay suspended once the cluster lacks them, until it has them again or a platform administrator adds them")
    mutating func suspension() throws {
        try delegate(Self.token("pay-"), to: "pay")
        let identity = try add("pay-a", as: .developer).identity
        _ = try world.rows.decide { try $0.confirm(identity) }
        func settle(bound: [ExternalIdentity]) throws -> ApplicationIdentity {
            let drift = try world.rows.identities.drift(of: "pay.bill", in: "production", bound: bound)
            try world.rows.decide { try $0.identities.noteRepair(of: drift, of: "pay.bill", in: "production") }
            #expect(try world.rows.identities.drift(of: "pay.bill", in: "production", bound: bound).isEmpty)
            return try #require(try world.rows.find(ApplicationIdentity.self, identity.id))
        }
        #expect(try settle(bound: []).suspendedAt != nil)
        #expect(try settle(bound: [identity.external]).suspendedAt == nil)
        #expect(try settle(bound: []).state == .ready)
        #expect(throws: TenancyRefusal.self) { try add("pay-a", as: .admin) }
        let restored = try add("pay-a", as: .platformAdmin).identity
        #expect(restored.suspendedAt == nil && restored.state == .requested && restored.number == 1)
    }

    @Test("never get the number of one that has ended, and are limited")
    mutating func numbers() throws {
        try add("a", as: .platformAdmin)
        let ended = try world.act(as: .developer) {
            try $0.identities.end(number: "1", of: "pay.bill", in: "production", by: $1)
        }
        _ = try world.rows.decide { try $0.confirm(ended) }
        #expect(try add("a", as: .platformAdmin).identity.number == 2)
        for index in 1..<IdentityBindings.countPerUserMax { try add("b\(index)", as: .developer) }
        #expect(throws: TenancyRefusal.self) { try add("c", as: .developer) }
    }

    @Test("do not pass to a later application of the name if an earlier release deletes theirs")
    mutating func orphans() throws {
        let outcome = try add("a", as: .platformAdmin)
        try world.rows.decide { $0.delete(outcome.application) }
        _ = try world.act(as: .developer, at: 2_000) {
            try $0.applications.create("bill", of: "pay", in: "production", by: $1)
        }
        try world.rows.migrate()
        #expect(try bound().isEmpty)
        #expect(try world.rows.find(ApplicationIdentity.self, outcome.identity.id)?.state == .removing)
    }

    @Test("keep their numbers if an earlier release has rewritten their application")
    mutating func lostCount() throws {
        let before = try #require(try world.rows.find(ClientApplication.self, "production/pay.bill"))
        _ = try add("a", as: .platformAdmin)
        try world.rows.decide { $0.put(before) }
        try world.rows.migrate()
        #expect(try add("b", as: .platformAdmin).identity.number == 2)
    }

    @Test("are read as release 0.6.0 stores them")
    func storedRows() throws {
        let external = #"{"issuer":"https://id","kind":"token","subject":"a"}"#
        let identity = """
            {"application":"pay.bill","applicationCreatedAt":1000,"approvedBy":"ann@example.com","boundAt":2000,\
            "boundBy":"bob@example.com","claim":"c","environment":"production","external":\(external),"number":1,"state":"ready",\
            "tenant":"pay","tokenURL":"file:///token"}
            """
        let delegation = """
            {"createdAt":1000,"createdBy":"ann@example.com","environment":"production","proof":"token",\
            "scope":\(external),"tenant":"pay"}
            """
        let id = "production/adc044fbedf9859db56b045882876359"
        #expect(try JSONDecoder().decode(ApplicationIdentity.self, from: Data(identity.utf8)).id == id)
        #expect(try JSONDecoder().decode(IdentityDelegation.self, from: Data(delegation.utf8)).id == id)
    }

    @Test(
        "refuse what would be more than text in a client's settings",
        arguments: [("a;touch x@R", ""), ("a\"@R", ""), ("a", "https://id/\" x"), ("a", "ftp://id"), ("a", "token")])
    func unsafeText(subject: String, tokenURL: String) throws {
        var logins = ClusterLogins(passwords: false)
        (logins.identities, logins.issuers) = ([.token, .kerberos], [.init(name: "id", iss: "https://id")])
        let kind: ExternalIdentity.Kind = tokenURL.isEmpty ? .kerberos : .token
        _ = try logins.identity(kind, issuer: "", subject: "a/b@R")
        #expect(throws: TenancyRefusal.self) {
            try logins.identity(kind, issuer: "", subject: subject, tokenURL: tokenURL)
        }
    }

    @Test("give Flink the shaded names of Kafka's classes, and no password")
    func flink() {
        func options(_ login: ClientLogin) -> [String: String] {
            FlinkSettings(user: "pay.bill", clientConfig: login.settings, isShaded: true).source
        }
        let token = options(.tokenFile(path: "/token"))
        #expect(token["properties.sasl.login.callback.handler.class"]?.hasPrefix("org.apache.flink.") == true)
        #expect(!token.values.joined().contains(ProgramSettings.passwordPlaceholder))
        let kerberos = options(.kerberos(principal: "a@R", keytab: "a.keytab", service: "kafka"))
        #expect(kerberos["properties.sasl.jaas.config"]?.hasPrefix("com.sun.security.") == true)
    }

    @Test(
        "never get a password for the schema registry, and learn why they have no settings for it",
        arguments: [
            ClientLogin.tokenFile(path: "/token"), .kerberos(principal: "a@R", keytab: "a.keytab", service: "kafka"),
        ])
    func registry(login: ClientLogin) throws {
        let obstacle = try #require(login.registryObstacle)
        #expect(login.advice.joined().contains(obstacle))
        #expect(FlinkSettings(user: "pay.bill", clientConfig: login.settings).registryLogin.isEmpty)
        var worker = try #require(try world.rows.find(ClientApplication.self, "production/pay.bill"))
        worker.program = .connect
        for converter in [WorkerTopic.Converter.avro, .json] {
            let file = ProgramSettings(
                for: worker, clientConfig: login.settings, demanded: [:], converter: converter, registryURL: "http://r")
            let text = try #require(file?.text)
            #expect(!text.contains(ProgramSettings.passwordPlaceholder))
            #expect(text.contains(obstacle) == (converter == .avro))
        }
    }
}
