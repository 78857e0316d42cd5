// SPDX-License-Identifier: Apache-2.0

import ClusterSecurity
import Primitives
import ReviewsModel
import Tenancy
import TestRows
import Testing
import Usage

extension ClusterEvidence {
    static func metered(
        at now: Int64 = 100 * day, from start: Int64 = 0, to end: Int64? = nil, _ contacts: [Contact],
        live: [String: Set<String>]? = [:]
    ) -> ClusterEvidence {
        var evidence = ClusterEvidence(at: Timestamp(now), liveGroups: live)
        evidence.metering = Metering(from: Timestamp(start), to: Timestamp(end ?? now), contacts: contacts)
        evidence.topicsWithSchemas = []
        return evidence
    }
}

/// It is day 100, and `web.shop` may read `pay.refunds` since day 0.
@Suite("the last use in an access review")
struct LastUseTests {
    private static let written = Contact(
        topic: "pay.refunds", principal: "pay.bill", group: "", writtenAt: Timestamp(99 * day))

    private static func read(onDay number: Int64, by user: String = "web.shop", group: String = "") -> Contact {
        Contact(topic: "pay.refunds", principal: user, group: group, readAt: Timestamp(number * day))
    }

    private static let cases: [(String, ClusterEvidence, LastUse.Verdict)] = [
        ("a recent read", .metered([read(onDay: 80)]), .used),
        ("a recent read after a hole", .metered(from: 70 * day, [read(onDay: 80)]), .used),
        ("no read of new records", .metered([written, read(onDay: 99, by: "web.other")]), .unused),
        ("an old read", .metered(from: 5 * day, [written, read(onDay: 10)]), .unused),
        ("an old read before a hole", .metered(from: 20 * day, [written, read(onDay: 10)]), .unknown),
        ("metering that began later", .metered(from: day, [written]), .unknown),
        ("metering that has stopped", .metered(to: 99 * day, [written]), .unknown),
        ("no metering", ClusterEvidence(at: Timestamp(100 * day), liveGroups: [:]), .unknown),
        ("an idle topic", .metered([read(onDay: 10)]), .unknown),
        ("its group has a member", .metered([read(onDay: 10, group: "g")], live: ["g": ["pay.refunds"]]), .waiting),
        (
            "its group reads another topic", .metered([written, read(onDay: 10, group: "g")], live: ["g": ["x"]]),
            .unused
        ),
        ("a group that never committed", .metered([written], live: ["web.g": ["pay.refunds"]]), .unknown),
        ("groups that cannot be listed", .metered([written], live: nil), .unknown),
    ]

    private func entries(_ world: TenancyWorld, of tenant: String, _ cluster: ClusterEvidence) throws -> [ReviewEntry] {
        try AccessInventory(world.rows, clusters: ["production": cluster], at: cluster.time).access(of: tenant).map(
            \.entry)
    }

    @Test("a grant is unused only if a use would have been noticed")
    func grants() throws {
        var world = try TenancyWorld.provisioned()
        try world.rows.decide { try $0.grants.beginNotingReads() }
        for (name, cluster, verdict) in Self.cases {
            let grant = try #require(try entries(world, of: "pay", cluster).first { $0.kind == .grant })
            #expect(grant.use == verdict, "\(name)")
            #expect(verdict != .unknown || grant.useNote != nil, "\(name)")
        }
    }

    @Test("a read in the portal counts for a grant, which is unknown while such reads or its schemas' use go unseen")
    func unmeteredUses() throws {
        var (world, cluster) = (try TenancyWorld.provisioned(), ClusterEvidence.metered([Self.written]))
        func verdict() throws -> LastUse.Verdict? {
            try entries(world, of: "pay", cluster).first { $0.kind == .grant }?.use
        }
        func read(as person: TenancyWorld.Person) throws {
            let topic = try #require(try world.topic("pay.refunds"))
            try world.act(as: person) { try $0.grants.noteRead(of: topic, by: $1, at: Timestamp(90 * day)) }
        }
        for access in try world.rows.all(TopicAccess.self, where: "application", is: "web.shop") {
            _ = try world.rows.decide { try $0.confirm(access) }
        }
        #expect(try verdict() == .unknown)
        try world.rows.decide(at: 60 * day) { try $0.grants.beginNotingReads() }
        try read(as: .viewer)
        #expect(try verdict() == .unused)
        cluster.topicsWithSchemas = ["pay.refunds"]
        #expect(try verdict() == .unknown)
        try read(as: .stranger)
        #expect(try verdict() == .used)
    }

    @Test("the use of an application is that of its only key, and says nothing about one of two")
    func keys() throws {
        var world = try TenancyWorld.provisioned()
        func uses(afterAdding count: Int, _ contacts: [Contact]) throws -> [LastUse.Verdict] {
            for _ in 0..<count {
                let shop = try #require(try world.rows.find(ClientApplication.self, "production/web.shop"))
                _ = try world.rows.decide { try $0.applications.note(.issued(shop.additionalKey()), of: shop) }
            }
            return try entries(world, of: "web", .metered(contacts)).filter { $0.kind == .key }.map(\.use)
        }
        #expect(try uses(afterAdding: 1, [Self.read(onDay: 99)]) == [.used])
        #expect(try uses(afterAdding: 1, [Self.read(onDay: 99)]) == [.unknown, .unknown])
        // A key may serve only the schema registry.
        #expect(try uses(afterAdding: 0, []) == [.unknown, .unknown])
        #expect(try uses(afterAdding: 0, [Self.read(onDay: 9)]) == [.unknown, .unknown])
    }

    @Test("a member's last sign-in outlives the session, and is unknown where none was noted")
    func members() throws {
        var world = try TenancyWorld.provisioned()
        for (person, number) in [(TenancyWorld.Person.admin, 90), (.viewer, 10 as Int64)] {
            try world.act(as: person, at: number * day) { draft, account in
                draft.delete(
                    try draft.accounts.addToken(
                        id: "s", secretHash: "", for: account, label: "", use: .session, expiresAt: nil))
            }
        }
        let members = try entries(world, of: "pay", .metered([])).filter { $0.kind == .member }
        #expect(members.map(\.use) == [.used, .unknown, .unknown, .unused])
    }

    @Test("an ACL without a metered use is unknown, because its age is")
    func acls() throws {
        var cluster = ClusterEvidence.metered([
            Self.written, Self.read(onDay: 99, by: "new"), Self.read(onDay: 9, by: "old"),
        ])
        cluster.outside = [.user("new"), .user("old"), .user("never"), Principal.role("new")].map {
            let pattern = ResourcePattern(.topic, "pay.", .prefixed)
            return .acl(environment: "production", entry: AccessControlEntry(.allow, .read, on: pattern, to: $0))
        }
        let inventory = AccessInventory(MemoryRows(), clusters: ["production": cluster], at: cluster.time)
        #expect(try inventory.platformAccess(among: []).map(\.entry.use) == [.used, .unused, .unknown, .unknown])
    }
}
