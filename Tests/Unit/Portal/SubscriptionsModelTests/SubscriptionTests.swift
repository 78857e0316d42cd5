// SPDX-License-Identifier: Apache-2.0

import Primitives
import SubscriptionsModel
import Tenancy
import TestRows
import Testing

/// The team `pay` has the subscription `out`, and the cluster knows its application and its sink.
private struct World {
    static let id = "production/pay.out"
    static let now = Timestamp(1_000)

    let address = SubscriptionAddress("out", of: "pay", in: "production")
    var tenancy: TenancyWorld

    init(topic: String = "pay.orders") throws {
        tenancy = try TenancyWorld.provisioned(features: [SubscriptionRules()])
        let parts = try create(address, topic: topic)
        _ = try tenancy.rows.decide { try $0.confirm(parts.application) }
        try announce()
    }

    static func receiver(_ server: String, in region: String? = nil) -> Subscription.Receiver {
        Subscription.Receiver(url: "https://\(server)/in", server: server, region: region)
    }

    mutating func create(_ address: SubscriptionAddress, topic: String) throws -> SubscriptionParts {
        let wish = SubscriptionWish(address, topic: topic, receiver: Self.receiver("a.example:443"))
        return try decide { try $0.subscriptions.create(wish, token: address.name, secret: "s", by: $1) }
    }

    mutating func announce() throws {
        for plan in try tenancy.rows.sinks.plans(in: "production") {
            try tenancy.rows.decide {
                try $0.sinks.open(plan)
                try $0.sinks.note(
                    plan, reading: plan.demand?.topics.keys.sorted() ?? [], refusals: [:], by: "c", query: "")
            }
        }
    }

    @discardableResult
    mutating func decide<Answer>(
        as person: TenancyWorld.Person = .admin, _ body: (inout Draft, Account) throws -> Answer
    )
        throws -> Answer
    {
        let account = try tenancy.account(person)
        return try tenancy.rows.decide { try body(&$0, account) }
    }

    var subscription: Subscription { get throws { try #require(try tenancy.rows.find(Subscription.self, Self.id)) } }
    var permit: SubscriptionPermit? { get throws { try tenancy.rows.subscriptions.permit(Self.id, at: Self.now) } }
    var status: SubscriptionStatus { get throws { try tenancy.rows.subscriptions.status(of: subscription) } }
    var health: FlowHealth { get throws { try tenancy.rows.subscriptions.health(of: subscription, at: Self.now) } }
}

private func gap(_ from: Int64, _ to: Int64) -> SubscriptionStatus.Gap {
    SubscriptionStatus.Gap(partition: PartitionIndex(2), from: Offset(from), to: Offset(to))
}

@Suite("subscriptions")
struct SubscriptionTests {
    @Test("a new server gets no record before the cluster knows of it, and the sink keeps both")
    func redirect() throws {
        var world = try World()
        #expect(try world.permit != nil)
        try world.decide { [address = world.address] in
            try $0.subscriptions.redirect(address, to: World.receiver("b.example:443"), by: $1)
        }
        #expect(try world.permit == nil)
        try world.announce()
        #expect(try world.permit?.subscription.receiver.server == "b.example:443")
        #expect(
            try world.tenancy.rows.find(Sink.self, World.id)?.systems == ["HTTP a.example:443", "HTTP b.example:443"])
    }

    @Test("only a platform administrator states a region, and it stays only with its server")
    func region() throws {
        var world = try World()
        func redirect(to server: String, in region: String?, as person: TenancyWorld.Person) throws -> String? {
            try world.decide(as: person) { [address = world.address] in
                try $0.subscriptions.redirect(address, to: World.receiver(server, in: region), by: $1)
            }.receiver.region
        }
        #expect(throws: TenancyRefusal.self) { try redirect(to: "a.example:443", in: "eu", as: .admin) }
        #expect(try redirect(to: "a.example:443", in: "eu", as: .platformAdmin) == "eu")
        #expect(try redirect(to: "a.example:443", in: nil, as: .developer) == "eu")
        #expect(throws: TenancyRefusal.self) { try redirect(to: "b.example:443", in: "eu", as: .developer) }
        #expect(try redirect(to: "b.example:443", in: nil, as: .developer) == nil)
    }

    @Test("another team's topic is read only while its grant is in effect")
    func grant() throws {
        var world = try World(topic: "web.clicks")
        #expect(try world.permit == nil && world.health.state == .unknown)
        try world.decide(as: .stranger) { try $0.requests.approve("out", reason: nil, by: $1) }
        #expect(try world.permit == nil)
        let grant = try #require(
            try world.tenancy.rows.all(TopicAccess.self, where: "application", is: "pay.out").first)
        _ = try world.tenancy.rows.decide { try $0.confirm(grant) }
        try world.announce()
        let unmasked = try #require(try world.permit)
        var topic = try #require(try world.tenancy.topic("web.clicks"))
        topic.maskedFields = ["card"]
        try world.tenancy.rows.decide { $0.put(topic) }
        #expect(try world.permit != unmasked)
        try world.tenancy.rows.decide { $0.delete(grant) }
        #expect(try world.permit == nil && world.health.cause == "It has no grant to read 'web.clicks'.")
    }

    @Test("only an administrator of its owner lets another team's topic go to another server")
    func approvedServer() throws {
        var world = try World(topic: "web.clicks")
        func redirect(to server: String, as person: TenancyWorld.Person) throws {
            try world.decide(as: person) { [address = world.address] in
                try $0.subscriptions.redirect(address, to: World.receiver(server), by: $1)
            }
        }
        #expect(throws: TenancyRefusal.self) { try redirect(to: "b.example:443", as: .admin) }
        try world.decide(as: .stranger) { try $0.requests.approve("out", reason: nil, by: $1) }
        #expect(throws: TenancyRefusal.self) { try redirect(to: "a.example:8443", as: .admin) }
        try redirect(to: "a.example:443", as: .developer)
        try redirect(to: "b.example:443", as: .platformAdmin)
    }

    @Test("a new topic of the same name is not read, and gets no sink")
    func newTopic() throws {
        var world = try World()
        var topic = try #require(try world.tenancy.topic("pay.orders"))
        topic.createdAt = Timestamp(2_000)
        try world.tenancy.rows.decide { $0.put(topic) }
        #expect(try world.permit == nil && world.health.cause == "Topic 'pay.orders' was deleted.")
        #expect(try world.tenancy.rows.sinks.plans(in: "production").first?.demand?.topics.isEmpty == true)
    }

    @Test("only the failing record can be skipped, and a sender from before the skip cannot undo it")
    func skip() throws {
        var world = try World()
        let (old, address) = (try #require(try world.permit), world.address)
        try world.tenancy.rows.decide { try $0.subscriptions.noteFailure("It fails.", at: gap(15, 18), under: old) }
        #expect(try world.health.state == .failing && world.status.failure?.recordName == "2/17")
        #expect(throws: TenancyRefusal.self) {
            try world.decide { try $0.subscriptions.skip("2/18", of: address, by: $1) }
        }
        try world.decide(as: .developer) { try $0.subscriptions.skip("2/17", of: address, by: $1) }
        let checkpoint = SubscriptionCheckpoint(
            id: World.id, topicID: nil, offsets: [], hasBegun: true, caughtUpAt: nil)
        try world.tenancy.rows.decide {
            try $0.subscriptions.save(checkpoint, under: old)
            try $0.subscriptions.noteFailure("It fails.", at: gap(15, 18), under: old)
        }
        #expect(try world.status.accepted == [gap(15, 18)] && world.status.failure == nil)
        let new = try #require(try world.permit)
        try world.tenancy.rows.decide { try $0.subscriptions.save(checkpoint, under: new) }
        #expect(try world.status.accepted.isEmpty && world.health.state == .healthy)
    }

    @Test("an accepted gap moves only a position that is in it")
    func gapEnds() {
        #expect([14, 15, 17, 18].map { gap(15, 18).end(for: Offset($0))?.rawValue } == [nil, 18, 18, nil])
        #expect([9, 15, 16].map { gap(15, 8).end(for: Offset($0))?.rawValue } == [nil, 8, nil])
    }

    @Test("a loss stops it until an administrator accepts that by name, and its team is told")
    func loss() throws {
        var world = try World()
        let (permit, address) = (try #require(try world.permit), world.address)
        try world.tenancy.rows.decide {
            try $0.subscriptions.stop(at: [gap(1, 11)], under: permit)
            try $0.subscriptions.judge(World.id, by: nil)
        }
        let name = try #require(try world.status.loss?.name)
        #expect(try name.hasPrefix("records:10:") && world.permit == nil)
        #expect(try world.tenancy.rows.notices.conditionKeys(of: .subscriptionFailing, at: World.now).count == 1)
        for (person, given) in [(TenancyWorld.Person.developer, name), (.admin, "records:10:0")] {
            #expect(throws: TenancyRefusal.self) {
                try world.decide(as: person) { try $0.subscriptions.acceptLoss(named: given, of: address, by: $1) }
            }
        }
        try world.decide { try $0.subscriptions.acceptLoss(named: name, of: address, by: $1) }
        try world.tenancy.rows.decide { try $0.subscriptions.judge(World.id, by: nil) }
        #expect(try world.permit != nil && world.status.accepted == [gap(1, 11)])
        #expect(try world.tenancy.rows.notices.conditionKeys(of: .subscriptionFailing, at: World.now).isEmpty)
    }

    @Test("a failure raises a notice only once it has lasted")
    func patience() throws {
        var world = try World()
        let permit = try #require(try world.permit)
        for (time, count) in [(Int64(1_000), 0), (60_000, 0), (61_000, 1)] {
            try world.tenancy.rows.decide(at: time) {
                try $0.subscriptions.noteFailure("It fails at \(time).", under: permit)
                try $0.subscriptions.judge(World.id, by: nil)
            }
            let keys = try world.tenancy.rows.notices.conditionKeys(of: .subscriptionFailing, at: Timestamp(time))
            #expect(keys.count == count)
        }
    }

    @Test("one portal has the lease until that ends or is released")
    func lease() throws {
        var rows = MemoryRows()
        func claim(_ portal: String, at time: Int64) throws -> Bool {
            try rows.decide(at: time) { try $0.subscriptions.claimLease(for: portal) }
        }
        let length = SubscriptionLease.milliseconds
        #expect(try claim("a", at: 0) && claim("a", at: 10) && !claim("b", at: length + 9))
        #expect(try claim("b", at: length + 10))
        try rows.decide { try $0.subscriptions.releaseLease(of: "a") }
        #expect(try !claim("a", at: length + 11))
        try rows.decide { try $0.subscriptions.releaseLease(of: "b") }
        #expect(try claim("a", at: length + 11))
    }

    @Test("its application ends only with it, and a team has a limited number")
    func life() throws {
        var world = try World()
        #expect(throws: TenancyRefusal.self) {
            try world.decide { try $0.applications.delete("pay.out", in: "production", by: $1) }
        }
        for number in 1..<Subscriptions<MemoryRows>.teamCountMax {
            _ = try world.create(SubscriptionAddress("more\(number)", of: "pay", in: "production"), topic: "pay.orders")
        }
        let last = SubscriptionAddress("last", of: "pay", in: "production")
        #expect(throws: TenancyRefusal.self) { try world.create(last, topic: "pay.orders") }
        let application = try world.decide { [address = world.address] in try $0.subscriptions.delete(address, by: $1) }
        #expect(try application.state == .removing && world.tenancy.rows.find(Sink.self, World.id) != nil)
        _ = try world.create(last, topic: "pay.orders")
    }
}
