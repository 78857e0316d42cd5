// SPDX-License-Identifier: Apache-2.0

import ClusterSecurity
import Primitives
import Tenancy
import TestRows
import Testing

extension TenancyWorld {
    func scheduledAccess(of user: String, to topic: String, at now: Int64 = 2_000) throws -> DerivedAccess {
        let scope = AccessScope(environment: "production", user: user, topic: topic)
        return try rows.access.derivedAccess(in: scope, at: Timestamp(now))
    }

    /// The operations that a user is allowed on a topic, each with its end.
    func ends(of user: String = "web.shop", on topic: String = "pay.orders", at now: Int64 = 2_000) throws -> [String] {
        try scheduledAccess(of: user, to: topic, at: now).rules.filter { $0.entry.permission == .allow }.map { rule in
            rule.entry.operation.word + (rule.expiry.map { " until \($0.time.rawValue)" } ?? "")
        }.sorted()
    }

    mutating func grant(
        _ operation: TopicAccess.Operation = .read, on topic: String = "pay.orders", to user: String = "web.shop",
        until end: Int64?
    ) throws {
        // The world begins with a request for the same access, and a second one would be refused.
        if user == "web.shop", try request("open")?.state == .open {
            try act(as: .admin) { try $0.requests.reject("open", reason: nil, by: $1) }
        }
        _ = try act(as: .platformAdmin) {
            try $0.requests.requestAccess(
                id: "\(operation)-\(end ?? 0)", to: topic, for: user, operation, in: "production", purpose: "Totals",
                expiresAt: end.map { Timestamp($0) }, by: $1)
        }
    }
}

@Suite("the ends of the access rules of grants")
struct GrantExpiryTests {
    @Test("a rule lasts as long as the last grant that gives it, and an expired grant gives none")
    func severalGrants() throws {
        var world = try TenancyWorld.provisioned()
        try world.grant(until: 5_000)
        try world.grant(.write, until: 7_000)
        #expect(try world.ends() == ["describe-configs until 7000", "read until 5000", "write until 7000"])
        #expect(try world.ends(at: 5_000) == ["describe-configs until 7000", "write until 7000"])
        #expect(try world.access().rules.allSatisfy { $0.expiry == nil }, "this cluster cannot expire rules")
    }

    @Test("a renewal has the rules changed at once, and none is missing", arguments: [9_000, nil] as [Int64?])
    func renewal(end: Int64?) throws {
        var world = try TenancyWorld.provisioned()
        try world.grant(until: 5_000)
        let id = "production/pay.orders/web.shop/read"
        let grant = try #require(try world.rows.find(TopicAccess.self, id))
        _ = try world.rows.decide { try $0.confirm(grant) }
        let before = try world.scheduledAccess(of: "web.shop", to: "pay.orders").rules
        try world.grant(until: end)
        #expect(try world.rows.find(TopicAccess.self, id)?.state == .requested)
        let drift = AccessDrift(of: before, from: try world.scheduledAccess(of: "web.shop", to: "pay.orders"))
        #expect(drift.missing.isEmpty && drift.surplus.isEmpty)
        #expect(drift.change.added.map(\.expiry?.time.rawValue) == [end, end])
    }

    @Test("the rules of a former owner leave denies, because its prefix covers the topic")
    func formerOwner() throws {
        var world = try TenancyWorld.provisioned()
        try world.give("pay.orders", to: "web")
        try world.grant(to: "pay.bill", until: 5_000)
        let expiries = try world.scheduledAccess(of: "pay.bill", to: "pay.orders").rules.compactMap(\.expiry)
        #expect(expiries.map(\.leavesDeny) == [true, true])
        let later = try world.scheduledAccess(of: "pay.bill", to: "pay.orders", at: 5_000).rules
        #expect(later.map(\.description) == ["deny all on topic pay.orders to pay.bill"])
    }

    @Test("a grant for a product ends with the product")
    func deprecation() throws {
        var world = try TenancyWorld.withProduct()
        let end = 400 * TermsWorld.day
        try world.act(as: .admin) {
            try $0.products.deprecate("pay.sales", until: Timestamp(end), successor: nil, by: $1)
        }
        #expect(try world.ends() == ["describe-configs until \(end)", "read until \(end)"])
    }

    @Test("an announced revocation or masking is in the rules until it is withdrawn", arguments: [false, true])
    func announcement(masks: Bool) throws {
        var portal = try TermsWorld()
        let id = try #require(try portal.attempt(.restrict(request: "sales", masks: masks), as: .admin)).id
        let lasting = ["describe-configs", "read"]
        #expect(try portal.world.ends() == lasting)
        let change = try portal.act(as: .admin) { try $0.terms.announce(id, of: "pay.sales", reason: nil, by: $1) }
        let end = try #require(change.dueAt).rawValue
        let expected =
            masks
            ? ["describe-configs", "read until \(end)", "read-masked"]
            : ["describe-configs until \(end)", "read until \(end)"]
        #expect(try portal.world.ends() == expected)
        try portal.act(as: .admin) { try $0.terms.withdraw(id, of: "pay.sales", by: $1) }
        #expect(try portal.world.ends() == lasting)
    }
}
