// SPDX-License-Identifier: Apache-2.0

import Primitives
import Settings
import Tenancy
import TestRows
import Testing

private let (classSetting, masksSetting) = (Protection.classificationName, Protection.maskedFieldsName)

extension TopicEdit {
    fileprivate init(
        _ classification: OwnedTopic.Classification? = nil, masks: [String]? = nil, settings: [String: String] = [:]
    ) {
        self.init()
        (self.classification, maskedFields, self.settings) = (classification, masks, settings)
    }
}

extension TenancyWorld {
    /// `pay.orders` is personal, masks `email`, names people by key and stays in the EU, also in its cluster.
    fileprivate static func protected() throws -> TenancyWorld {
        var world = try provisioned()
        let settings = [Protection.subjectName: "key", Residency.settingName: "eu-*"]
        try world.edit(TopicEdit(.personal, masks: ["email"], settings: settings))
        try world.apply()
        return world
    }

    fileprivate var orders: OwnedTopic { get throws { try #require(try topic("pay.orders")) } }

    @discardableResult
    fileprivate mutating func edit(
        _ edit: TopicEdit, as person: Person = .developer, id: String = "less", isSoleAdmin: Bool = false
    ) throws -> ApprovalRequest? {
        let account = try account(person)
        return try rows.decide {
            try $0.protections.update(
                "pay.orders", in: "production", edit, orRequest: id, reason: nil, by: account, isSoleAdmin: isSoleAdmin)
        }.request
    }

    fileprivate mutating func approve(_ id: String = "less", as person: Person) throws {
        try act(as: person) { try $0.requests.approve(id, reason: nil, by: $1) }
    }

    /// Does what the provisioner does with `pay.orders`, and returns the cluster's settings afterwards.
    ///
    /// - Parameter others: What somebody else has set in the cluster since the last look.
    @discardableResult
    fileprivate mutating func apply(besides others: [String: String] = [:]) throws -> [String: String] {
        let topic = try orders
        let present = (topic.inCluster ?? [:]).merging(others) { $1 }
        let cluster = present.merging(topic.settingsToSend(over: present)) { $1 }.filter { !$0.value.isEmpty }
        try see(topic.name, id: 1, settings: cluster)
        #expect(try rows.decide { try $0.confirm(topic) } == nil)
        try see(topic.name, id: 1, settings: cluster)
        return cluster
    }

    fileprivate func news(for person: Person) throws -> [String] {
        try rows.notices.list(for: try account(person), at: Timestamp(2_000)).filter { $0.type == .protectionChanged }
            .map(\.text)
    }
}

@Suite("the protection of topics")
struct ProtectionTests {
    @Test(
        "an edit that takes anything away waits for a second person, and changes nothing until then",
        arguments: [
            TopicEdit(.confidential), TopicEdit(masks: []), TopicEdit(settings: [Residency.settingName: ""]),
            TopicEdit(settings: [Residency.settingName: "eu-*,us-east"]),
            TopicEdit(settings: [Protection.subjectName: ""]),
            TopicEdit(settings: [Protection.subjectName: "header:x"]),
            TopicEdit(settings: [OwnedTopic.deadLetterSetting: "pay.refunds"]),
            TopicEdit(settings: [OwnedTopic.deadLetterSetting: " pay.refunds"]),
        ])
    func weakening(edit: TopicEdit) throws {
        var world = try TenancyWorld.protected()
        let (before, admin) = (try world.orders, try world.account(.admin))
        #expect(throws: TenancyRefusal.self) {
            try world.rows.decide { try $0.topics.update("pay.orders", in: "production", edit, by: admin) }
        }
        #expect(try world.edit(edit, as: .admin)?.state == .open)
        #expect(try world.edit(edit, id: "again")?.id == "less")
        for person in [TenancyWorld.Person.admin, .developer, .stranger] {
            #expect(throws: TenancyRefusal.self) { try world.approve(as: person) }
        }
        #expect(try world.orders == before)
        try world.approve(as: .platformAdmin)
        try world.apply()
        #expect(try world.orders != before && world.orders.missingInCluster.isEmpty)
        #expect(try world.edit(edit, id: "done") == nil)
        #expect(try world.news(for: .platformAdmin).count == 1 && world.news(for: .admin).isEmpty)
    }

    @Test("an edit that adds one mask and removes another adds the one at once")
    func exchangedMask() throws {
        var world = try TenancyWorld.protected()
        #expect(try world.edit(TopicEdit(masks: ["iban"]))?.state == .open)
        #expect(try world.apply()[masksSetting] == "email,iban")
        #expect(try world.edit(TopicEdit(masks: ["iban"]), id: "again")?.id == "less")
        try world.approve(as: .admin)
        #expect(try world.apply()[masksSetting] == "iban")
    }

    @Test("more protection needs nobody's approval")
    func raising() throws {
        var world = try TenancyWorld.protected()
        #expect(
            try world.edit(TopicEdit(masks: ["iban", "email"], settings: [Residency.settingName: "eu-west"])) == nil)
        #expect(try world.apply()[masksSetting] == "iban,email")
    }

    @Test("the only administrator decides alone only if the team has no other")
    func onePerson() throws {
        var world = try TenancyWorld.protected()
        #expect(try world.edit(TopicEdit(.open), as: .platformAdmin, isSoleAdmin: true)?.state == .open)
        try world.act(as: .platformAdmin) {
            try $0.members.setRole(.viewer, of: TenancyWorld.Person.admin.email, in: "pay", by: $1)
        }
        #expect(try world.edit(TopicEdit(.open), as: .platformAdmin)?.state == .open)
        #expect(
            try world.edit(TopicEdit(.open), as: .platformAdmin, id: "alone", isSoleAdmin: true)?.state == .approved)
        #expect(try world.orders.classification == .open && world.request("less")?.state == .revoked)
    }

    @Test("an approval takes away no more than its request has shown")
    func staleRequest() throws {
        var world = try TenancyWorld.protected()
        try world.edit(TopicEdit(masks: []))
        try world.edit(TopicEdit(masks: ["email", "iban"]), id: "unused")
        #expect(throws: TenancyRefusal.self) { try world.approve(as: .admin) }
        try world.give("pay.orders", to: "web")
        #expect(try world.request("less")?.state == .revoked)
    }

    @Test("an approved weakening leaves what others have added in the cluster meanwhile")
    func concurrentAddition() throws {
        var world = try TenancyWorld.protected()
        try world.edit(TopicEdit(.internal, masks: []))
        try world.approve(as: .admin)
        let cluster = try world.apply(besides: [masksSetting: "email,card"])
        #expect(cluster[masksSetting] == "card" && cluster[classSetting] == "internal")
        #expect(try world.orders.maskedFields == ["card"])
    }

    @Test("a look at the cluster from before a weakening does not undo it")
    func staleSighting() throws {
        var world = try TenancyWorld.protected()
        let seen = try world.orders
        try world.edit(TopicEdit(masks: []))
        try world.approve(as: .admin)
        try world.apply()
        let sighting = TopicSighting(id: try #require(seen.topicID), settings: seen.inCluster ?? [:])
        try world.rows.decide { try $0.catalogue.note(sighting, of: "pay.orders", in: "production", seen: seen) }
        #expect(try world.orders.maskedFields.isEmpty)
    }

    @Test("the catalogue takes over what the cluster has more, and asks for what it has less")
    func drift() throws {
        var world = try TenancyWorld.protected()
        let found = [classSetting: "open", masksSetting: "card", Residency.settingName: "eu-*"]
        #expect(try world.rows.protections.outdatedTopics(in: "production", given: ["pay.orders": found]).count == 1)
        try world.see("pay.orders", id: 1, settings: found)
        #expect(try world.orders.classification == .personal && world.orders.maskedFields == ["email", "card"])
        #expect(
            try world.rows.protections.repairs(of: world.orders) == [classSetting: "personal", masksSetting: "email"])
        #expect(try world.news(for: .admin).first?.contains("the erasure subject 'key'") == true)
    }

    @Test("a mask becomes optional without a second person, in the portal or in the cluster", arguments: [true, false])
    func optionalMask(isInCluster: Bool) throws {
        var world = try TenancyWorld.protected()
        if isInCluster {
            let settings = try #require(try world.orders.inCluster).merging([masksSetting: "email?"]) { $1 }
            try world.see("pay.orders", id: 1, settings: settings)
        } else {
            #expect(try world.edit(TopicEdit(masks: ["email?"])) == nil)
            #expect(try world.apply()[masksSetting] == "email?")
        }
        #expect(try world.orders.maskedFields == ["email?"] && world.news(for: .admin).isEmpty)
        #expect(try world.rows.protections.repairs(of: world.orders).isEmpty)
    }

    @Test("the administrators hear who reads a topic in full that has inherited protection")
    func inheritance() throws {
        var world = try TenancyWorld.provisioned()
        try world.see("pay.refunds", id: 2, settings: [classSetting: "personal"])
        #expect(try world.topic("pay.refunds")?.classification == .personal)
        #expect(try world.news(for: .admin).first?.contains("web.shop can still read it in full") == true)
    }

    @Test("the portal writes no class into a topic that a client has made")
    func unclassified() throws {
        var world = try TenancyWorld.provisioned()
        try world.see("pay.found", id: 9)
        #expect(try world.topic("pay.found")?.missingInCluster == [:])
        #expect(try world.orders.missingInCluster == [classSetting: "internal"])
    }

    @Test("a topic that a client has made becomes open only with a second person")
    func openingUnclassified() throws {
        var world = try TenancyWorld.provisioned()
        try world.see("pay.found", id: 9)
        let found = try #require(try world.topic("pay.found"))
        var opened = found
        opened.classification = .open
        #expect(try world.rows.protections.losses(from: found, to: opened).count == 1)
        try world.see("pay.found", id: 9, settings: [classSetting: "open"])
        #expect(try world.topic("pay.found")?.classification == .internal)
    }

    @Test(
        "settings are no way round the catalogue, and name no stranger's topic as an origin",
        arguments: [
            [classSetting: "open"], [masksSetting: ""], [CopyOrigin.settingName: "derived:web.clicks"],
            [CopyOrigin.settingName: "archive:pay.refunds"], [MaskedKeys.settingName: "visible"],
            [MaskedKeys.settingName: " visible"], [MaskedKeys.settingName: "Visible\u{a0}\r\n"],
        ])
    func forbiddenSettings(settings: [String: String]) throws {
        var world = try TenancyWorld.protected()
        #expect(throws: TenancyRefusal.self) { try world.edit(TopicEdit(settings: settings)) }
    }

    @Test(
        "a new topic's dead letters go to no topic that other teams read", arguments: ["pay.refunds", "pay.refunds\t"])
    func newTopic(letters: String) throws {
        var world = try TenancyWorld.provisioned()
        var plan = TopicPlan(name: "people")
        (plan.classification, plan.settings) = (.personal, [OwnedTopic.deadLetterSetting: letters])
        #expect(throws: TenancyRefusal.self) {
            try world.act(as: .admin) { try $0.topics.create(plan, of: "pay", in: "production", by: $1) }
        }
    }

    @Test("a promotion takes the origins and the erasure subject along")
    func promotionOfOrigins() throws {
        var source = try TenancyWorld.protected().orders
        source.settings = [CopyOrigin.settingName: "derived:pay.refunds", Protection.subjectName: "field:id"]
        #expect(Promotion(of: source, over: nil).plan.settings == source.settings)
    }

    @Test("a promotion keeps the target's residency and erasure subject")
    func promotion() throws {
        let target = try TenancyWorld.protected().orders
        var source = target
        source.settings = [Residency.settingName: "us-east", Protection.subjectName: "header:x"]
        #expect(Promotion(of: source, over: target).edit.settings.isEmpty)
    }
}
