// SPDX-License-Identifier: Apache-2.0

import ClusterSecurity
import Primitives
import Tenancy
import TestRows
import Testing

@Suite("the access rules that follow from the rows")
struct DerivedAccessTests {
    @Test("an application has its tenant's prefixes and its grants, and cannot delete what people made")
    func plain() throws {
        let rules = try TenancyWorld.provisioned().access(of: "web.shop").rules
        #expect(
            rules.map(\.description).sorted() == [
                "allow all on group web.* to web.shop", "allow all on topic web.* to web.shop",
                "allow all on transactional-id web.* to web.shop",
                "allow describe-configs on topic pay.refunds to web.shop",
                "allow read on topic pay.refunds to web.shop",
                "deny delete on topic web.clicks to myelin-team-web",
            ])
        #expect(rules.allSatisfy { ($0.topicID != nil) == ($0.entry.pattern.match == .literal) })
    }

    @Test("a topic that an application made needs no rule of its own")
    func madeByApplication() throws {
        var world = try TenancyWorld.provisioned()
        try world.see("pay.changelog", id: 10)
        #expect(try world.rules(on: "pay.changelog").isEmpty)
    }

    @Test("the owner's applications may use an adopted topic outside their prefix")
    func adoption() throws {
        var world = try TenancyWorld.provisioned()
        try world.see("legacy", id: 10)
        #expect(try world.rules(on: "legacy").isEmpty)
        try world.give("legacy", to: "pay")
        #expect(
            try world.rules(on: "legacy") == [
                "allow all on topic legacy to pay.bill", "deny delete on topic legacy to pay.bill",
            ])
    }

    @Test("a former owner keeps only what the new one grants, and gets everything back with the topic")
    func transfer() throws {
        var world = try TenancyWorld.provisioned()
        let (before, root) = (try world.access().rules, try world.account(.platformAdmin))
        try world.give("pay.orders", to: "web")
        func denied() throws -> Set<AccessOperation> {
            let entries = try world.access(of: "pay.bill", to: "pay.orders").rulesOfApplications.map(\.entry)
            return Set(entries.filter { $0.permission == .deny }.map(\.operation))
        }
        #expect(try denied() == [.all])
        _ = try world.rows.decide {
            try $0.requests.requestAccess(
                id: "back", to: "pay.orders", for: "pay.bill", .read, in: "production", purpose: "Totals",
                expiresAt: nil, by: root)
        }
        #expect(try denied() == [.write, .create, .delete, .alter, .alterConfigs])
        try world.give("pay.orders", to: "pay")
        #expect(try world.access().rules == before)
    }

    @Test("every scope gives its part of the whole")
    func scopes() throws {
        var world = try TenancyWorld.provisioned()
        try world.see("legacy", id: 10)
        try world.give("legacy", to: "web")
        try world.give("pay.orders", to: "web")
        let whole = try world.access().rulesOfApplications
        for user in [nil, "pay.bill", "web.shop"] {
            for topic in [nil, "legacy", "pay.orders", "pay.refunds", "web.clicks"] {
                let part = whole.filter { rule in
                    (user == nil || rule.entry.principal.name == user)
                        && (topic == nil || rule.entry.pattern.name == topic)
                }
                #expect(try world.access(of: user, to: topic).rulesOfApplications == part)
            }
        }
    }

    @Test("a tenant has no prefix in a cluster where its name was not checked")
    func uncheckedName() throws {
        var world = try TenancyWorld.provisioned()
        let account = try world.account(.stranger)
        let tenant = try world.rows.decide { try $0.tenants.create("com", checkedIn: ["dev"], by: account) }
        _ = try world.rows.decide { try $0.applications.create("app", of: "com", in: "production", by: account) }
        try world.see("com.example", id: 10, owner: "com")
        #expect(try world.access(of: "com.app").rules.isEmpty)
        #expect(try world.topic("com.example")?.tenant == "")
        try world.rows.decide { try $0.tenants.noteNameIsFree(of: tenant, in: "production") }
        #expect(try world.access(of: "com.app").rules.count == 3)
    }
}

@Suite("how a cluster's rules differ from the derived ones")
struct AccessDriftTests {
    private static func reading(_ topic: String, by user: String, isBound: Bool = false) -> AccessRule {
        AccessRule(
            AccessControlEntry(.allow, .read, on: ResourcePattern(.topic, topic), to: .user(user)),
            topicID: isBound ? TopicID(high: 1, low: 99) : nil)
    }

    @Test("a bound rule without a row is surplus, while an operator's rules stay")
    func ownRules() throws {
        let derived = try TenancyWorld.provisioned().access()
        let (stale, extra) = (
            Self.reading("pay.orders", by: "web.shop", isBound: true), Self.reading("old", by: "web.shop")
        )
        let foreign = Self.reading("pay.orders", by: "eve", isBound: true)
        let drift = AccessDrift(of: derived.rules.union([stale, extra, foreign]), from: derived)
        #expect(drift.missing.isEmpty && drift.surplus == [stale] && drift.extra == [extra])
    }

    @Test("a portal without rows removes nothing")
    func emptyRows() throws {
        let found = try TenancyWorld.provisioned().access().rules
        let derived = try MemoryRows().access.derivedAccess(
            in: AccessScope(environment: "production"))
        #expect(AccessDrift(of: found, from: derived).isSettled)
    }

    @Test("a grant of an earlier release is bound in place, and removed when it is revoked")
    func unboundGrant() throws {
        var world = try TenancyWorld.provisioned()
        let (old, admin) = (Self.reading("pay.refunds", by: "web.shop"), try world.account(.admin))
        let drift = AccessDrift(of: [old], from: try world.access(of: "web.shop", to: "pay.refunds"))
        #expect(Set(drift.missing.map(\.entry.operation)) == [.read, .describeConfigs] && drift.surplus.isEmpty)
        _ = try world.rows.decide { try $0.requests.revoke("done", reason: nil, by: admin) }
        #expect(AccessDrift(of: [old], from: try world.access()).surplus == [old])
    }

    @Test("the rules of a topic that is being deleted are neither removed early nor added again")
    func endingTopic() throws {
        var world = try TenancyWorld.provisioned()
        let (before, admin) = (try world.access(to: "pay.orders").rules, try world.account(.admin))
        _ = try world.rows.decide { try $0.topics.delete("pay.orders", in: "production", by: admin) }
        #expect(!before.isEmpty)
        for found in [before, []] {
            #expect(AccessDrift(of: found, from: try world.access(to: "pay.orders")).isSettled)
        }
    }

    @Test("a portal takes back what it has just added for rows that are gone")
    func lateAddition() throws {
        let (late, derived) = (Self.reading("pay.orders", by: "gone.app"), try TenancyWorld.provisioned().access())
        #expect(AccessDrift(of: [late], from: derived, added: [late]).surplus == [late])
    }
}
