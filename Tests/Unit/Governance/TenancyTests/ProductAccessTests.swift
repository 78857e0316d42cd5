// SPDX-License-Identifier: Apache-2.0

import Primitives
import Tenancy
import TestRows
import Testing

@Suite("one approval for a whole product")
struct ProductAccessTests {
    private var world: TenancyWorld

    init() throws {
        world = try TenancyWorld.withProduct()
        try world.act(as: .admin) { try $0.requests.revoke("done", reason: nil, by: $1) }
    }

    @Test("readers get the topics that it gains, and are told of those that it loses")
    mutating func following() throws {
        #expect(try world.readable() == ["pay.orders"])
        try world.setTopics(["orders", "refunds"])
        #expect(try world.readable() == ["pay.orders", "pay.refunds"])
        try world.setTopics(["refunds"], as: .developer)
        #expect(try world.readable() == ["pay.refunds"])
        #expect(try world.notices(.productChanged, for: .stranger).count == 1)
    }

    @Test("the notice of a lost topic stays when the product loses another")
    mutating func twoLosses() throws {
        try world.setTopics(["orders", "refunds"])
        for name in ["pay.orders", "pay.refunds"] { try world.see(name, id: nil) }
        for person in [TenancyWorld.Person.developer, .stranger] {
            let texts = try world.notices(.productChanged, for: person).joined()
            #expect(texts.contains("no longer has pay.orders.") && texts.contains("no longer has pay.refunds."))
        }
    }

    @Test("a product that has lost all its topics takes no new reader")
    mutating func nothingToRead() throws {
        try world.act(as: .admin) { try $0.requests.revoke("sales", reason: nil, by: $1) }
        try world.see("pay.orders", id: nil)
        #expect(
            throws: TenancyRefusal.conflict(
                .wrongState, "product 'pay.sales' has no topics, so there is nothing to read")
        ) {
            try world.grantProduct(id: "empty")
        }
        try world.setTopics(["refunds"])
        try world.grantProduct(id: "filled")
    }

    @Test("only an administrator adds a topic for readers, and a confidential one only with a confirmation")
    mutating func sharing() throws {
        #expect(throws: TenancyRefusal.self) { try world.setTopics(["orders", "refunds"], as: .developer) }
        var secret = TopicEdit()
        secret.classification = .confidential
        try world.act(as: .admin) { try $0.topics.update("pay.refunds", in: "production", secret, by: $1) }
        let rule = "has to confirm that web may read pay.refunds, which holds confidential data"
        #expect(throws: TenancyRefusal.invalid(field: "sharesRestricted", rule, validValue: "")) {
            try world.setTopics(["orders", "refunds"])
        }
        var edit = ProductEdit(topics: ["orders", "refunds"])
        edit.sharesRestricted = true
        let admin = try world.account(.admin)
        let token = try world.rows.decide {
            try $0.teamTokens.create("ci", of: "pay", as: .admin, days: 90, secretHash: "00", by: admin)
        }.account
        #expect(throws: TenancyRefusal.forbidden(needs: "a person's account, not a team's token")) {
            try world.rows.decide { try $0.products.update("pay.sales", edit, by: token) }
        }
        try world.act(as: .admin) { try $0.products.update("pay.sales", edit, by: $1) }
        #expect(try world.readable() == ["pay.orders", "pay.refunds"])
    }

    @Test(
        "a topic stays readable until each way to it has ended",
        arguments: [["sales", "open", "twin"], ["twin", "open", "sales"]])
    mutating func severalWays(revoked: [String]) throws {
        try world.act(as: .admin) { try $0.requests.approve("open", reason: nil, by: $1) }
        try world.publish("twin", topics: ["orders"])
        try world.grantProduct("pay.twin", id: "twin")
        for id in revoked {
            #expect(try world.readable() == ["pay.orders"])
            try world.act(as: .stranger) { try $0.requests.revoke(id, reason: nil, by: $1) }
        }
        #expect(try world.readable().isEmpty)
    }

    @Test("a later date extends the access, and its expiry ends it for all topics")
    mutating func expiry() throws {
        try world.setTopics(["orders", "refunds"])
        #expect(throws: TenancyRefusal.self) { try world.grantProduct(id: "shorter", until: 2_000) }
        try world.act(as: .admin) { try $0.requests.revoke("sales", reason: nil, by: $1) }
        try world.grantProduct(id: "short", until: 2_000)
        try world.grantProduct(id: "long", until: 3_000)
        #expect(try world.request("short")?.state == .expired)
        let request = try #require(try world.request("long"))
        let grant = try #require(try world.rows.products.grants(of: request).first)
        try world.rows.decide(at: 2_999) { try $0.requests.expire(grant.id) }
        #expect(try world.readable().count == 2)
        try world.rows.decide(at: 3_000) { try $0.requests.expire(grant.id) }
        #expect(try world.readable().isEmpty && world.request("long")?.state == .expired)
    }

    @Test("a topic that is made again under its name is not the product's, and the approval outlives the old one")
    mutating func namesake() throws {
        try world.setTopics(["orders", "refunds"])
        try world.see("pay.orders", id: 99)
        #expect(try world.product().topics == ["pay.refunds"] && world.readable() == ["pay.refunds"])
        #expect(try world.notices(.productChanged, for: .developer).count == 1)
        try world.setTopics(["orders", "refunds"])
        #expect(try world.readable() == ["pay.orders", "pay.refunds"])
    }

    @Test("a later application of the name inherits nothing, even from a product that had no topics")
    mutating func applicationDeleted() throws {
        try world.see("pay.orders", id: nil)
        for grant in try world.rows.all(TopicAccess.self, where: "state", is: "removing") {
            _ = try world.rows.decide { try $0.confirm(grant) }
        }
        try world.act(as: .stranger) { try $0.applications.delete("web.shop", in: "production", by: $1) }
        #expect(try world.request("sales")?.state == .revoked)
    }
}
