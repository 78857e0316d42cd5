// SPDX-License-Identifier: Apache-2.0

import AlertsModel
import Primitives
import Tenancy
import TestRows
import Testing

/// The team `pay` has the rule `slow`, which fires above 100 records after 10 seconds, and a webhook.
private struct World {
    let address = AlertAddress("slow", of: "pay", in: "production")
    var tenancy: TenancyWorld

    init() throws {
        tenancy = try TenancyWorld.provisioned(features: [AlertFeatureRules()])
        try decide(as: .admin) {
            _ = try $0.deliveries.addWebhook(id: "w", url: "https://a.example", secret: "s", of: "pay", by: $1)
        }
        try create(address, AlertEdit(measure: .lagRecords, target: "pay.bill", threshold: "100", duration: "10s"))
    }

    var rule: AlertRule { get throws { try #require(try tenancy.rows.find(AlertRule.self, "production/pay.slow")) } }

    /// The types that the webhook gets, oldest first.
    var told: [String] {
        get throws {
            try tenancy.rows.all(WebhookMessage.self, where: "webhook", is: "w").sorted { $0.createdAt < $1.createdAt }
                .map(\.event.rawValue)
        }
    }

    var shown: [String] {
        get throws {
            try tenancy.rows.notices.list(for: tenancy.account(.viewer), at: Timestamp(0))
                .filter { $0.isCondition && $0.type.category == "alert" }.map(\.type.rawValue)
        }
    }

    mutating func decide(
        as person: TenancyWorld.Person = .developer, at seconds: Int64 = 1,
        _ body: (inout Draft, Account) throws -> Void
    ) throws {
        let account = try tenancy.account(person)
        try tenancy.rows.decide(at: seconds * 1_000) { try body(&$0, account) }
    }

    mutating func create(_ address: AlertAddress, _ terms: AlertEdit, as person: TenancyWorld.Person = .developer)
        throws
    {
        try decide(as: person) { _ = try $0.alerts.create(address, terms, by: $1) }
    }

    /// - Returns: Whether a row has changed.
    @discardableResult
    mutating func judge(_ reading: AlertReading, at seconds: Int64) throws -> Bool {
        let rule = try rule
        return try tenancy.rows.decide(at: seconds * 1_000) {
            try $0.alerts.judge(rule, by: reading, path: "/groups/pay.bill")
            return !Array($0.changes).isEmpty
        }
    }

    @discardableResult
    mutating func see(_ value: Int64, at seconds: Int64, sampledAt: Int64? = nil) throws -> Bool {
        let time = Timestamp((sampledAt ?? seconds) * 1_000)
        return try judge(AlertReading(value, at: time, exactAt: time), at: seconds)
    }

    mutating func miss(_ problem: AlertReading.Problem, at seconds: Int64) throws {
        try judge(AlertReading(problem, at: Timestamp(seconds * 1_000)), at: seconds)
    }

    static func firing() throws -> World {
        var world = try World()
        try world.see(101, at: 10)
        try world.see(101, at: 20)
        return world
    }
}

@Suite struct AlertTests {
    @Test func aRuleTellsOnceAfterItsDurationAndWritesOnlyNews() throws {
        var world = try World()
        let steps: [(Int64, Int64, Bool)] = [
            (100, 2, true), (50, 3, false), (101, 4, true), (0, 13, true), (101, 14, true), (500, 23, false),
            (500, 24, true), (900, 25, false),
        ]
        for (value, second, isNews) in steps { #expect(try world.see(value, at: second) == isNews, "at \(second)") }
        #expect(try world.told == ["alert.firing"] && world.shown == ["alert.firing"])
        // Another portal has older samples.
        #expect(try !world.see(0, at: 26, sampledAt: 22))
        try world.see(0, at: 30)
        #expect(try !world.see(900, at: 31, sampledAt: 29))
        #expect(try world.told == ["alert.firing", "alert.resolved"] && world.shown.isEmpty)
    }

    @Test func anUnknownMeasureEndsNoAlert() throws {
        var world = try World.firing()
        try world.miss(.unread, at: 30)
        try world.miss(.unmeasurable("No leader."), at: 40)
        #expect(try world.told == ["alert.firing"])
        try world.miss(.unmeasurable("No leader."), at: 340)
        #expect(try world.shown == ["alert.unknown", "alert.firing"])
        try world.miss(.gone, at: 350)
        #expect(try world.shown == ["alert.unknown"])
        try world.see(101, at: 360)
        #expect(try world.shown == ["alert.firing"] && world.told == ["alert.firing", "alert.unknown"])
    }

    @Test func deletingAFiringRuleEndsItsAlert() throws {
        var world = try World.firing()
        try world.decide(at: 30) { [address = world.address] in try $0.alerts.delete(address, by: $1) }
        #expect(try world.told == ["alert.firing", "alert.resolved"] && world.shown.isEmpty)
    }

    @Test func anotherTeamsGroupCountsOnlyInOwnTopics() throws {
        let world = try World()
        let (rule, now) = (try world.rule, Timestamp(5_000))
        func view(of topics: [String]) throws -> AlertView {
            let lags = topics.map {
                TopicLag($0, [PartitionLag(0, committed: 0, end: 7, lag: 7, lagMilliseconds: 0)])
            }
            let group = GroupStatus("web.shop", in: "production", state: "Empty", members: [], topics: lags, at: now)
            let reading = try world.tenancy.rows.alerts.lag(
                of: rule, in: topics.isEmpty ? nil : group, isMissing: topics.isEmpty, at: now)
            return AlertView(rule, reading, hasWebhook: true)
        }
        #expect(try view(of: ["pay.refunds", "web.clicks"]).value == 7)
        let (hidden, absent) = (try view(of: ["web.clicks"]), try view(of: []))
        #expect(hidden.state == .unknown && hidden.value == nil && hidden.problem == absent.problem)
    }

    @Test(arguments: [
        AlertEdit(measure: .silence, target: "web.clicks"), AlertEdit(measure: .refusals, target: "web.shop"),
        AlertEdit(measure: .lag, target: "a\nb"), AlertEdit(measure: .lag, target: "g", threshold: "60"),
        AlertEdit(measure: .lag, target: "g", threshold: "31d"),
        AlertEdit(measure: .lagRecords, target: "g", threshold: "-1"),
        AlertEdit(measure: .lag, target: "g", duration: "2d"), AlertEdit(measure: .lag, target: "g", webhook: "other"),
    ])
    fileprivate func aRuleThatCouldNotWorkIsRefused(terms: AlertEdit) throws {
        var world = try World()
        #expect(throws: TenancyRefusal.self) {
            try world.create(AlertAddress("new", of: "pay", in: "production"), terms)
        }
    }

    @Test func aTeamHasFiftyRules() throws {
        var world = try World()
        func add(_ number: Int) throws {
            try world.create(
                AlertAddress("r\(number)", of: "pay", in: "production"), AlertEdit(measure: .lag, target: "g"))
        }
        for number in 2...50 { try add(number) }
        #expect(throws: TenancyRefusal.self) { try add(51) }
    }
}
