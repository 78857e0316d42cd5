// SPDX-License-Identifier: Apache-2.0

import ClusterSecurity
import Foundation
import Primitives
import Tenancy
import TestRows
import Testing

extension TenancyWorld {
    /// `pay.orders` and `pay.refunds` mask `card`. `web.shop` reads the second in full, and waits for the first.
    fileprivate static func withMasks() throws -> TenancyWorld {
        var world = try provisioned()
        for name in ["pay.orders", "pay.refunds"] { try world.mask(["card"], in: name) }
        try world.unmask("done")
        try world.confirmGrants()
        return world
    }

    fileprivate mutating func mask(_ fields: [String], in topic: String = "pay.refunds") throws {
        var edit = TopicEdit()
        edit.maskedFields = fields
        try act(as: .admin) { try $0.topics.update(topic, in: "production", edit, by: $1) }
    }

    fileprivate mutating func unmask(_ id: String, fields: [String] = [], as person: Person = .admin) throws {
        try act(as: person) { try $0.grants.unmask(request: id, fields: fields, reason: nil, by: $1) }
    }

    fileprivate mutating func confirmGrants() throws {
        for grant in try grants() { _ = try rows.decide { try $0.confirm(grant) } }
    }

    fileprivate func grants() throws -> [TopicAccess] {
        try rows.all(TopicAccess.self, where: "application", is: "web.shop")
    }

    fileprivate mutating func ask(
        _ id: String, for topic: String = "pay.refunds", isMasked: Bool?, until end: Int64? = nil
    ) throws {
        try act(as: .stranger) {
            try $0.requests.requestAccess(
                id: id, to: topic, for: "web.shop", .read, isMasked: isMasked, in: "production", purpose: "Totals",
                expiresAt: end.map { Timestamp($0) }, by: $1)
        }
    }

    fileprivate mutating func approve(_ id: String, isMasked: Bool? = nil) throws {
        try act(as: .admin) { try $0.requests.approve(id, isMasked: isMasked, reason: nil, by: $1) }
    }

    /// How the derived rules let an application read a topic, as a broker decides it.
    fileprivate func reading(_ topic: String, by user: String = "web.shop") throws -> String {
        var authorizer = Authorizer(AccessPolicy())
        for rule in try access().rulesOfApplications { authorizer.image.replay(.entryAdded(rule.entry)) }
        let client = ClientIdentity(.user(user), host: "127.0.0.1", listener: "")
        return authorizer.grants(client, .read, .topic, topic)
            ? "full" : authorizer.grants(client, .readMasked, .topic, topic) ? "masked" : "none"
    }
}

@Suite("masked grants")
struct MaskedGrantTests {
    @Test("the rule of a full grant names the masks that it is confirmed for, also those that are yet to come")
    func confirmedMasks() throws {
        var world = try TenancyWorld.withMasks()
        let before = try world.scheduledAccess(of: "web.shop", to: "pay.refunds").rules
        #expect(before.compactMap(\.confirmedMasks) == [ConfirmedMasks(["card"])])
        try world.unmask("done", fields: ["name"])
        let drift = AccessDrift(of: before, from: try world.scheduledAccess(of: "web.shop", to: "pay.refunds"))
        #expect(drift.rescheduled.map(\.confirmedMasks) == [ConfirmedMasks(["card", "name"])])
        #expect(try world.access().rules.allSatisfy { $0.confirmedMasks == nil }, "this cluster cannot store them")
    }

    @Test("the mask of a derived topic's subjects ends no grant that has been confirmed for other masks")
    func subjectHeader() throws {
        var (confirmed, plain) = (try TenancyWorld.withMasks(), try TenancyWorld.provisioned())
        try confirmed.mask(["card", QueryLineage.subjectHeader])
        try plain.mask([QueryLineage.subjectHeader])
        #expect(try [confirmed.reading("pay.refunds"), plain.reading("pay.refunds")] == ["full", "masked"])
    }

    @Test("a grant is masked unless both sides choose otherwise", arguments: [nil, false, true], [nil, false, true])
    func choice(asked: Bool?, chosen: Bool?) throws {
        var world = try TenancyWorld.withMasks()
        try world.act(as: .admin) { try $0.requests.reject("open", reason: nil, by: $1) }
        try world.ask("new", for: "pay.orders", isMasked: asked)
        #expect(try world.notices(.requestOpened, for: .admin)[0].contains(asked == false ? "(in full)" : "(masked)"))
        if asked != false, chosen == false {
            #expect(throws: TenancyRefusal.self) { try world.approve("new", isMasked: chosen) }
            return #expect(try world.reading("pay.orders") == "none")
        }
        try world.approve("new", isMasked: chosen)
        let isMasked = chosen != false
        #expect(try world.reading("pay.orders") == (isMasked ? "masked" : "full"))
        #expect(try (world.request("new")?.access?.asked != nil) == (isMasked && asked == false))
        let told = try world.notices(.requestSettled, for: .stranger)
        #expect(told.contains { $0.contains("pay.orders (\(isMasked ? "masked" : "in full")) was approved") })
    }

    @Test("a decider's own request is masked unless it asks for the masked fields", arguments: [nil, false])
    func approvedAtOnce(isMasked: Bool?) throws {
        var world = try TenancyWorld.withMasks()
        try world.act(as: .admin) { try $0.requests.reject("open", reason: nil, by: $1) }
        try world.act(as: .platformAdmin) {
            try $0.requests.requestAccess(
                id: "own", to: "pay.orders", for: "web.shop", .read, isMasked: isMasked, in: "production",
                purpose: "Totals", expiresAt: nil, by: $1)
        }
        #expect(try world.reading("pay.orders") == (isMasked == nil ? "masked" : "full"))
    }

    @Test("a request from before a mask is approved masked")
    func earlierRequest() throws {
        var world = try TenancyWorld.withMasks()
        try world.approve("open")
        #expect(try world.reading("pay.orders") == "masked")
    }

    @Test("a new mask applies to a full grant, unless its decider has confirmed it for that mask")
    func newMask() throws {
        var world = try TenancyWorld.provisioned()
        try world.mask(["card"])
        #expect(try world.reading("pay.refunds") == "masked" && world.grants().allSatisfy(\.isInEffect))
        #expect(try world.notices(.protectionChanged, for: .admin).contains { $0.contains("web.shop (request done)") })
        #expect(throws: TenancyRefusal.self) { try world.unmask("done", as: .stranger) }
        try world.unmask("done", fields: ["phone"])
        try world.mask(["card", "phone?"])
        #expect(try world.reading("pay.refunds") == "full")

        // An operator adds a mask in the cluster.
        let topic = try #require(try world.topic("pay.refunds"))
        _ = try world.rows.decide { try $0.confirm(topic) }
        try world.see("pay.refunds", id: 2, settings: ["myelin.masked.fields": "card,phone?,email"])
        #expect(try world.reading("pay.refunds") == "masked")
    }

    @Test("a full grant of an earlier release stays full under the masks that its topic has")
    func earlierGrant() throws {
        var world = try TenancyWorld.provisioned()
        var topic = try #require(try world.topic("pay.refunds"))
        topic.maskedFields = ["card"]
        try world.rows.decide { $0.put(topic) }
        try world.see("pay.refunds", id: 2, settings: ["myelin.masked.fields": "card"])
        try world.mask(["card"])
        #expect(try world.reading("pay.refunds") == "full")
    }

    @Test("a masked grant gives nothing while a mask has matched no field")
    func unmatchedMask() throws {
        var world = try TenancyWorld.withMasks()
        try world.approve("open")
        try world.confirmGrants()
        for (matches, isOpen) in [(false, false), (true, true), (false, true)] {
            for name in ["pay.orders", "pay.refunds"] {
                try world.rows.decide {
                    try $0.protections.note(maskMatches: ["card": matches], of: "production/\(name)")
                }
            }
            #expect(
                try [world.reading("pay.orders"), world.reading("pay.refunds")] == [isOpen ? "masked" : "none", "full"])
            let topic = try #require(try world.topic("pay.orders"))
            #expect(try world.rows.lake.mayRead(topic, world.account(.stranger), at: Timestamp(1_000)) == isOpen)
        }
    }

    @Test("a product's full readers are masked when it gains a topic with masks")
    func laterTopic() throws {
        var world = try TenancyWorld.provisioned()
        try world.act(as: .admin) { try $0.requests.revoke("done", reason: nil, by: $1) }
        try world.mask(["card"])
        try world.publish("sales", topics: ["orders"])
        try world.grantProduct(id: "sales")
        #expect(try world.reading("pay.orders") == "full")
        try world.setTopics(["orders", "refunds"])
        #expect(try world.reading("pay.refunds") == "masked")
        try world.unmask("sales")
        #expect(try [world.reading("pay.orders"), world.reading("pay.refunds")] == ["full", "full"])
    }

    @Test("a grant changes between masked and full by a request, and the cluster has to follow")
    func change() throws {
        var world = try TenancyWorld.withMasks()
        for (id, isMasked) in [("down", true), ("up", false)] {
            let before = try world.access().rules
            try world.ask(id, isMasked: isMasked)
            #expect(try world.access().rules == before)
            try world.approve(id, isMasked: isMasked)
            let drift = try AccessDrift(of: before, from: world.access())
            #expect(drift.missing.map(\.entry.operation) == [isMasked ? .readMasked : .read])
            #expect(drift.surplus.map(\.entry.operation) == [isMasked ? .read : .readMasked])
            #expect(try world.grants().map(\.state) == [.requested])
            try world.confirmGrants()
            #expect(throws: TenancyRefusal.self) { try world.ask("again", isMasked: isMasked) }
        }
        #expect(try world.request("done")?.reason == "request down has replaced the access")
    }

    @Test("a choice that would only shorten what is granted is refused")
    func shortening() throws {
        var world = try TenancyWorld.withMasks()
        try world.act(as: .admin) { try $0.grants.mask(request: "done", reason: nil, by: $1) }
        try world.ask("up", isMasked: false, until: 9_000)
        #expect(throws: TenancyRefusal.self) { try world.approve("up") }
    }

    @Test("a masked grant stays masked when it is extended or its topic changes hands, and ends with its time")
    func life() throws {
        var world = try TenancyWorld.withMasks()
        for (id, end) in [("short", Int64(5_000)), ("long", 9_000)] {
            try world.ask(id, isMasked: nil, until: end)
            try world.approve(id)
        }
        try world.act(as: .platformAdmin) { try $0.tenants.create("bank", by: $1) }
        try world.give("pay.refunds", to: "bank")
        #expect(try world.reading("pay.refunds") == "masked")
        let id = try world.grants()[0].id
        try world.rows.decide(at: 9_000) { try $0.requests.expire(id) }
        #expect(try world.reading("pay.refunds") == "none")
    }

    @Test("only a decider masks a full grant, whose rule then goes even if it is bound to no topic")
    func narrowing() throws {
        var world = try TenancyWorld.withMasks()
        let unbound = Set(try world.access(of: "web.shop", to: "pay.refunds").rules.map { AccessRule($0.entry) })
        for (person, id) in [(TenancyWorld.Person.stranger, "done"), (.developer, "done"), (.admin, "open")] {
            #expect(throws: TenancyRefusal.self) {
                try world.act(as: person) { try $0.grants.mask(request: id, reason: nil, by: $1) }
            }
        }
        try world.act(as: .admin) { try $0.grants.mask(request: "done", reason: "Sums suffice", by: $1) }
        #expect(try world.reading("pay.refunds") == "masked")
        #expect(try AccessDrift(of: unbound, from: world.access()).surplus.map(\.entry.operation) == [.read])
        #expect(try world.notices(.requestSettled, for: .stranger).contains { $0.contains("has masked the access") })
    }

    @Test("a masked product masks the topics that it gains", arguments: [true, false])
    func product(isNarrowed: Bool) throws {
        var world = try TenancyWorld.withMasks()
        try world.act(as: .admin) { try $0.requests.revoke("done", reason: nil, by: $1) }
        try world.publish("sales", topics: ["orders"])
        try world.act(as: .stranger) {
            try $0.products.requestAccess(
                id: "sales", toProduct: "pay.sales", for: "web.shop", isMasked: false, purpose: "Totals",
                expiresAt: nil, by: $1)
        }
        try world.approve("sales", isMasked: !isNarrowed)
        if isNarrowed { try world.act(as: .admin) { try $0.grants.mask(request: "sales", reason: nil, by: $1) } }
        #expect(try world.reading("pay.orders") == "masked")
        try world.setTopics(["orders", "refunds"])
        #expect(try [world.reading("pay.orders"), world.reading("pay.refunds")] == ["masked", "masked"])
        #expect(try world.rows.products.readers(of: world.product(), given: [:]).map(\.isMasked) == [true])
    }

    @Test("a topic under the reader's own prefix is never opened by a masked grant")
    func ownPrefix() throws {
        var world = try TenancyWorld.withMasks()
        try world.give("web.clicks", to: "pay")
        #expect(throws: TenancyRefusal.self) { try world.ask("back", for: "web.clicks", isMasked: true) }
        try world.ask("back", for: "web.clicks", isMasked: false)
        #expect(throws: TenancyRefusal.self) { try world.approve("back", isMasked: true) }

        try world.publish("sales", topics: ["orders"])
        try world.grantProduct(id: "sales")
        try world.act(as: .admin) { try $0.grants.mask(request: "sales", reason: nil, by: $1) }
        try world.setTopics(["orders", "web.clicks"])
        #expect(try world.reading("web.clicks") == "none")
    }

    @Test("no copy of a topic with masks gets a name that another tenant's keys cover")
    func copy() throws {
        var world = try TenancyWorld.withMasks()
        try world.act(as: .stranger) { try $0.tenants.create("eu", by: $1) }
        #expect(throws: TenancyRefusal.self) { try world.askForCopy(of: "pay.refunds", by: .stranger) }
    }

    @Test("a request to write cannot be masked")
    func writing() throws {
        var world = try TenancyWorld.withMasks()
        #expect(throws: TenancyRefusal.invalid(field: "masked", "is only for a request to read", validValue: "false")) {
            try world.act(as: .stranger) {
                try $0.requests.requestAccess(
                    id: "write", to: "pay.orders", for: "web.shop", .write, isMasked: true, in: "production",
                    purpose: "Totals", expiresAt: nil, by: $1)
            }
        }
    }

    @Test("a portal of an earlier release reads a full grant as before, and cannot take a masked one for it")
    func earlierRelease() throws {
        struct EarlierGrant: Decodable { var operation: TopicAccess.Operation }
        var world = try TenancyWorld.withMasks()
        let full = try JSONEncoder().encode(world.grants()[0])
        #expect(try JSONDecoder().decode(EarlierGrant.self, from: full).operation == .read)
        try world.act(as: .admin) { try $0.grants.mask(request: "done", reason: nil, by: $1) }
        for access in try [world.grants()[0], #require(try world.request("done")?.access)] {
            let masked = try JSONEncoder().encode(access)
            #expect(throws: DecodingError.self) { try JSONDecoder().decode(EarlierGrant.self, from: masked) }
            #expect(try JSONDecoder().decode(TopicAccess.self, from: masked) == access)
        }
    }
}
