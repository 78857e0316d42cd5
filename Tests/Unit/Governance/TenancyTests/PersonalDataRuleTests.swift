// SPDX-License-Identifier: Apache-2.0

import ClusterSecurity
import Primitives
import Tenancy
import TestRows
import Testing

@Suite("the residency of personal data")
struct PersonalDataRuleTests {
    private func edit(
        _ world: inout TenancyWorld, _ classification: OwnedTopic.Classification? = nil, residency: String? = nil
    ) throws {
        var edit = TopicEdit()
        (edit.classification, edit.description) = (classification, "Orders")
        edit.settings[Residency.settingName] = residency
        let admin = try world.account(.admin)
        let root = try world.account(.platformAdmin)
        try world.rows.decide { draft in
            let (_, request) = try draft.protections.update(
                "pay.orders", in: "production", edit, orRequest: "less", reason: nil, by: admin)
            if let request { _ = try draft.requests.approve(request.id, reason: nil, by: root) }
        }
    }

    private func demand(_ regions: String, in world: inout TenancyWorld) throws {
        let root = try world.account(.platformAdmin)
        try world.rows.decide { try $0.regions.setPersonalDataRule(regions, by: root) }
    }

    @Test("a star demands some residency, and a blank ends the rule")
    func anyResidency() throws {
        var world = try TenancyWorld()
        try demand("*", in: &world)
        #expect(throws: TenancyRefusal.self) { try edit(&world, .personal, residency: "*") }
        try edit(&world, .personal, residency: "us-east")
        #expect(throws: TenancyRefusal.self) { try edit(&world, residency: "") }
        #expect(throws: TenancyRefusal.self) { try demand(",", in: &world) }
        try demand(" ", in: &world)
        let news = try world.rows.notices.list(for: try world.account(.platformAdmin), at: Timestamp(2_000))
        #expect(news.contains { $0.text.contains("has ended it") })
        try edit(&world, residency: "")
    }

    @Test("a topic that is older than the rule can be changed in other respects")
    func olderTopic() throws {
        var world = try TenancyWorld()
        try edit(&world, .personal)
        try demand("eu-*", in: &world)
        try edit(&world, .personal)
        #expect(throws: TenancyRefusal.self) { try edit(&world, residency: "us-east") }
    }

    @Test("a topic that is older than the rule gets new copies only in the rule's regions")
    func copiesOfOlderTopic() throws {
        var world = try TenancyWorld.provisioned()
        let admin = try world.account(.admin)
        func copy(to region: String) throws {
            _ = try world.rows.decide {
                try $0.regions.requestCopy(
                    id: region, of: "pay.orders", in: "production",
                    along: RegionRoute(to: "far", region: region, link: "home"),
                    purpose: "Readers", by: admin)
            }
        }
        try edit(&world, .personal)
        try demand("*", in: &world)
        #expect(throws: TenancyRefusal.self) { try copy(to: "eu-north") }
        try demand("eu-*", in: &world)
        for region in ["us-east", ""] { #expect(throws: TenancyRefusal.self) { try copy(to: region) } }
        try copy(to: "eu-north")
    }

    @Test(
        "an older topic is due the rule's regions, or under a star those of its cluster",
        arguments: [("eu-*", "eu-west", ["eu-*"]), ("*", "EU-west", ["eu-west"]), ("*", "", [])])
    func due(rule: String, region: String, expected: [String]) throws {
        var world = try TenancyWorld.provisioned()
        try edit(&world, .personal)
        let edited = try #require(try world.topic("pay.orders"))
        _ = try world.rows.decide { try $0.confirm(edited) }
        try demand(rule, in: &world)
        #expect(try world.rows.regions.residenciesDue(in: "production", region: region).map(\.residency) == expected)
    }

    @Test("no application can change the settings of a topic that has a residency")
    func applications() throws {
        var world = try TenancyWorld.provisioned()
        let before = try world.rules(on: "pay.orders")
        try edit(&world, residency: "eu-*")
        let added = try world.access(to: "pay.orders").rulesOfApplications.filter { !before.contains($0.description) }
        #expect(added.map(\.entry.operation) == [.alterConfigs] && added.map(\.entry.permission) == [.deny])
    }
}
