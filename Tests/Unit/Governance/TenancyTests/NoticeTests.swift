// SPDX-License-Identifier: Apache-2.0

import Primitives
import Tenancy
import TestRows
import Testing

@Suite("Notices")
struct NoticeTests {
    private static let day: Int64 = 86_400_000
    private var world: TenancyWorld

    init() throws {
        world = try TenancyWorld()
        let admin = try world.account(.admin)
        _ = try world.rows.decide {
            try $0.deliveries.addWebhook(id: "hook", url: "https://pay.example", secret: "s", of: "pay", by: admin)
        }
    }

    private func seen(by person: TenancyWorld.Person, at now: Int64 = 5_000) throws -> [String] {
        try world.rows.notices.list(for: world.account(person), at: Timestamp(now)).map(\.type.rawValue)
    }

    private var messageCount: Int {
        get throws { try world.rows.all(WebhookMessage.self, where: "webhook", is: "hook").count }
    }

    private func stalled(_ text: String = "It is behind.", key: String = "g", to audience: Audience = .team("pay"))
        -> Notice
    {
        Notice(
            .groupStalled, key: key, to: audience, about: "pay.g", text: text, path: "/groups/pay.g",
            topic: Notice.Topic(environment: "production", name: "pay.refunds", tenant: "pay"))
    }

    @Test("a request is a condition for its deciders, and its outcome is news for the tenant that asked")
    mutating func request() throws {
        #expect(try seen(by: .admin) == ["request.opened"])
        #expect(try seen(by: .developer).isEmpty)
        let admin = try world.account(.admin)
        _ = try world.rows.decide(at: 2_000) { try $0.requests.reject("open", reason: "Too much", by: admin) }
        #expect(try seen(by: .admin).isEmpty)
        #expect(try seen(by: .stranger) == ["request.settled", "request.settled"])
        #expect(try seen(by: .stranger, at: 15 * Self.day).isEmpty)
    }

    @Test("a condition is delivered once however often it is raised, and again after it has ended")
    mutating func condition() throws {
        let (first, second) = (stalled(), stalled("It is far behind."))
        try world.rows.decide(at: 2_000) { try $0.notices.raise(first) }
        try world.rows.decide(at: 3_000) { try $0.notices.raise(second) }
        let notices = try world.rows.notices.list(for: world.account(.viewer), at: Timestamp(20 * Self.day))
        #expect(notices.map(\.text) == [second.text])
        #expect(try messageCount == 1)
        try world.rows.decide(at: 4_000) { try $0.notices.end("g") }
        #expect(try seen(by: .viewer).isEmpty)
        try world.rows.decide(at: 5_000) { try $0.notices.raise(first) }
        #expect(try messageCount == 2)
    }

    @Test("a stall is told to the group's team until it is ended")
    mutating func stall() throws {
        let group = GroupStatus("pay.g", in: "production", state: "Empty", members: [], topics: [], at: Timestamp(0))
        try world.rows.decide(at: 2_000) { try $0.groups.tellStall(of: group, path: "/groups/pay.g") }
        #expect(try seen(by: .viewer) == ["group.stalled"])
        #expect(try world.rows.groups.groupsToldStalled(in: "production", at: Timestamp(3_000)) == ["pay.g"])
        try world.rows.decide(at: 4_000) { try $0.groups.endStall(of: "pay.g", in: "production") }
        #expect(try seen(by: .viewer).isEmpty)
    }

    @Test("a condition ends when its topic gets another owner")
    mutating func newOwner() throws {
        let notice = stalled()
        try world.rows.decide(at: 2_000) { draft in
            try draft.notices.raise(notice)
            var topic = try #require(try draft.find(OwnedTopic.self, "production/pay.refunds"))
            topic.tenant = "web"
            draft.put(topic)
        }
        #expect(try seen(by: .viewer).isEmpty)
    }

    @Test("a later tenant of the same name inherits no notice")
    mutating func laterTenant() throws {
        let notice = stalled()
        try world.rows.decide(at: 2_000) { draft in
            try draft.notices.announce(notice)
            var tenant = try #require(try draft.find(Tenant.self, "pay"))
            tenant.createdAt = Timestamp(3_000)
            draft.put(tenant)
        }
        #expect(try seen(by: .viewer).isEmpty)
    }

    @Test("a topic's users are the other tenants with access or traffic, and each gets one copy")
    mutating func topicUsers() throws {
        let notice = stalled(to: .topicUsers)
        try world.rows.decide(at: 2_000) { try $0.notices.raise(notice) }
        let original = try #require(try world.rows.all(Notice.self, where: "key", is: "g").first)
        #expect(try world.rows.notices.tenantsUsing(topicOf: original, observed: ["pay", "gone", ""]) == ["web"])
        for now: Int64 in [3_000, 4_000] {
            try world.rows.decide(at: now) { try $0.notices.copy(original, to: ["web"]) }
        }
        let copies = try world.rows.all(Notice.self, where: "key", is: "g").filter { $0.audience == .team("web") }
        #expect(copies.map(\.raisedAt) == [Timestamp(3_000)])
    }

    @Test("mail goes to proved addresses of people who can act and have not switched it off")
    mutating func mail() throws {
        let notice = stalled()
        try world.rows.decide(at: 2_000) { try $0.notices.raise(notice) }
        let raised = try #require(try world.rows.all(Notice.self, where: "key", is: "g").first)
        func mailed(in rows: MemoryRows) throws -> [TenancyWorld.Person] {
            try TenancyWorld.Person.allCases.filter { try rows.deliveries.mails(raised, to: $0.email) }
        }
        for provedAt in [nil, Timestamp(1_000)] {
            for person in TenancyWorld.Person.allCases {
                var account = try world.account(person)
                (account.provedAt, account.isDisabled) = (provedAt, provedAt != nil && person == .platformAdmin)
                try world.rows.decide { $0.put(account) }
            }
            #expect(try mailed(in: world.rows) == (provedAt == nil ? [] : [.developer, .admin]))
        }
        let admin = try world.account(.admin)
        try world.rows.decide { try $0.deliveries.setMail(isOn: false, for: admin) }
        #expect(try mailed(in: world.rows) == [.developer])
    }

    @Test("a webhook's queue is bounded, and its last result says what was dropped")
    mutating func bounded() throws {
        for number in 0...WebhookMessage.waitingCountMax {
            let notice = stalled(key: "g\(number)")
            try world.rows.decide { try $0.notices.announce(notice) }
        }
        #expect(try messageCount == WebhookMessage.waitingCountMax)
        #expect(try world.rows.find(Webhook.self, "hook")?.trouble?.contains("dropped") == true)
        // Conditions come first, so no amount of news hides one.
        let types = try seen(by: .admin)
        #expect(types.count == Notices<MemoryRows>.noticeCountMax && types.first == "request.opened")
    }
}
