// SPDX-License-Identifier: Apache-2.0

import Primitives
import Tenancy
import TestRows
import Testing

extension TenancyWorld {
    static let route = RegionRoute(to: "overseas", region: "us-east", link: "home", prefix: "eu.")

    func catalogued(_ id: String) throws -> OwnedTopic { try #require(try rows.find(OwnedTopic.self, id)) }

    mutating func askForCopy(of topic: String, by person: Person, id: String = "copy") throws -> ApprovalRequest {
        let account = try account(person)
        return try rows.decide {
            try $0.regions.requestCopy(
                id: id, of: topic, in: "production", along: Self.route, purpose: "Shop", by: account)
        }
    }

    /// Catalogues the mirror `eu.TOPIC` in `overseas`, as the jobs do.
    mutating func noteMirror(of topic: String, id: TopicID? = nil, sourceEnvironment: String? = "production") throws {
        let mirror = TopicMirror(
            "eu.\(topic)", in: "overseas", region: "us-east", link: "home", of: topic, id: id, inCluster: "c",
            environment: sourceEnvironment)
        try rows.decide { try $0.catalogue.add(mirror.name, owner: nil, in: "overseas") }
        try rows.decide { try $0.regions.note(mirror) }
    }
}

@Suite("copies in other regions")
struct RegionTests {
    private static let copyID = "overseas/eu.pay.refunds"

    @Test(
        "developers of the owner and of a reader may ask, and the owner's administrators decide",
        arguments: [
            ("pay.refunds", .stranger, .open), ("pay.refunds", .developer, .open), ("pay.refunds", .admin, .approved),
            ("pay.refunds", .viewer, nil), ("pay.orders", .stranger, nil),
        ] as [(String, TenancyWorld.Person, ApprovalRequest.State?)])
    func asking(topic: String, person: TenancyWorld.Person, state: ApprovalRequest.State?) throws {
        var world = try TenancyWorld()
        let request = try? world.askForCopy(of: topic, by: person)
        #expect(request?.state == state)
        #expect(request?.decider == state.map { _ in "pay" })
        #expect(try (world.rows.find(RegionCopy.self, Self.copyID) != nil) == (state == .approved))
    }

    @Test("the mirror of an aggregate's output holds the same groups")
    func mirrorOfAggregate() throws {
        var world = try TenancyWorld()
        var source = try world.catalogued("production/pay.refunds")
        source.groupColumns = [DerivedDefinition.Column(name: "store", type: "VARCHAR")]
        try world.rows.decide { [source] in $0.put(source) }
        try world.noteMirror(of: "pay.refunds")
        #expect(try world.catalogued(Self.copyID).groupColumns == source.groupColumns)
    }

    @Test("nobody asks for a copy that is asked for, granted or there", arguments: 0..<3)
    func duplicates(earlier: Int) throws {
        var world = try TenancyWorld()
        if earlier < 2 { _ = try world.askForCopy(of: "pay.refunds", by: earlier == 0 ? .developer : .admin) }
        if earlier == 2 { try world.noteMirror(of: "pay.refunds") }
        #expect(throws: TenancyRefusal.self) { try world.askForCopy(of: "pay.refunds", by: .admin, id: "again") }
    }

    @Test("only the topic's present owner ends a copy")
    func ending() throws {
        var world = try TenancyWorld()
        let (stranger, admin, root) = try (
            world.account(.stranger), world.account(.admin), world.account(.platformAdmin)
        )
        _ = try world.askForCopy(of: "pay.refunds", by: .stranger)
        _ = try world.rows.decide { try $0.requests.approve("copy", reason: nil, by: admin) }
        #expect(throws: TenancyRefusal.self) {
            try world.rows.decide { try $0.requests.revoke("copy", reason: nil, by: stranger) }
        }
        _ = try world.rows.decide {
            try $0.topics.adopt("pay.refunds", of: "web", in: "production", description: "", by: root)
        }
        #expect(throws: TenancyRefusal.self) {
            try world.rows.decide { try $0.requests.revoke("copy", reason: nil, by: admin) }
        }
        _ = try world.rows.decide { try $0.requests.revoke("copy", reason: nil, by: stranger) }
        #expect(try world.rows.find(RegionCopy.self, Self.copyID)?.state == .removing)
    }

    @Test("deleting a topic ends an open request for a copy, and leaves a granted copy", arguments: [false, true])
    func deletion(isGranted: Bool) throws {
        var world = try TenancyWorld()
        let admin = try world.account(.admin)
        _ = try world.askForCopy(of: "pay.refunds", by: isGranted ? .admin : .developer)
        _ = try world.rows.decide { try $0.topics.delete("pay.refunds", in: "production", by: admin) }
        #expect(try world.rows.find(ApprovalRequest.self, "copy")?.state == (isGranted ? .approved : .revoked))
    }

    @Test("a route is found by its region or its environment, and a region with two is refused")
    func routes() throws {
        let routes = [("a", "us-east"), ("b", "us-east"), ("c", "ap-south"), ("d", "")].map {
            RegionRoute(to: $0, region: $1, link: "home")
        }
        let found = [" AP-South ", "B", "d", "us-east", "", "mars"].map { try? routes.route(to: $0).environment }
        #expect(found == ["c", "b", "d", nil, nil, nil])
    }

    @Test("a mirror gets the owner and the masks of its source, and keeps them while that cluster is not known")
    func following() throws {
        var world = try TenancyWorld()
        let admin = try world.account(.admin)
        try world.noteMirror(of: "pay.orders")
        var edit = TopicEdit()
        (edit.maskedFields, edit.classification) = (["email"], .personal)
        #expect(throws: TenancyRefusal.self) {
            try world.rows.decide { try $0.topics.update("eu.pay.orders", in: "overseas", edit, by: admin) }
        }
        _ = try world.rows.decide { try $0.topics.update("pay.orders", in: "production", edit, by: admin) }
        try world.noteMirror(of: "pay.orders", sourceEnvironment: nil)
        let mirror = try world.catalogued("overseas/eu.pay.orders")
        #expect(mirror.tenant == "pay" && mirror.maskedFields == ["email"] && mirror.classification == .personal)
    }

    @Test("the mirror of an earlier topic of the name does not pass to the present one's owner")
    func namesake() throws {
        var world = try TenancyWorld()
        try world.noteMirror(of: "pay.orders", id: .zero)
        #expect(try world.catalogued("overseas/eu.pay.orders").tenant.isEmpty)
        #expect(try world.rows.regions.mirrors(of: world.catalogued("production/pay.orders")).isEmpty)
    }

    @Test("a team gets one notice for all mirrors of a stopped link, until they go on")
    func stops() throws {
        var world = try TenancyWorld()
        let admin = try world.account(.admin)
        let names = ["pay.orders", "pay.refunds", "web.clicks"]
        for name in names { try world.noteMirror(of: name) }
        func tell(_ names: [String]) throws -> [String] {
            let stopped = names.map { StoppedMirror("eu.\($0)", link: "home", because: "The source is away.") }
            try world.rows.decide { try $0.regions.tell(stopped: stopped, in: "overseas") { "/topics/\($0)" } }
            return try world.rows.notices.list(for: admin, at: Timestamp(1_000)).filter { $0.type == .copyStopped }.map(
                \.text)
        }
        #expect(
            try tell(names) == [
                "The copies eu.pay.orders, eu.pay.refunds in overseas get no new records. The source is away."
            ])
        #expect(try tell(["web.clicks"]).isEmpty)
    }
}
