// SPDX-License-Identifier: Apache-2.0

import ClusterControl
import ClusterSecurity
import Metadata
import Primitives
import Settings
import Testing

private let (masks, owner) = (Protection.maskedFieldsName, "myelin.owner")
private let context = "confluent.schema.validation.context.name"

/// A cluster whose clients all have Alter on the cluster.
private struct World {
    var deciding: Deciding

    /// The settings of the topic `t` come from the portal, or else from a Kafka client.
    init(_ settings: [String: String], byKafka: Bool = false) throws {
        deciding = try Deciding(brokers: [])
        var registration = Deciding.registration(1)
        registration.region = "eu-west"
        _ = try deciding.run(registration).get()
        try deciding.beat(1)
        try create("t", settings, byKafka: byKafka)
    }

    mutating func create(_ topic: String, _ settings: [String: String], byKafka: Bool) throws {
        var command = CreateTopics([NewTopic(name: topic, partitionCount: 1, configs: Self.configs(settings))])
        command.isByKafkaClient = byKafka
        _ = try deciding.run(command)[0].get()
    }

    /// A nil value deletes the setting.
    mutating func alter(_ name: String, _ value: String?, of topic: String = "t", byKafka: Bool = true) throws
        -> AlterConfigRefusal?
    {
        let change = AlterConfigs.Change(value == nil ? .delete : .set, name: name, value: value)
        var command = AlterConfigs([(ConfigTarget(.topic, name: topic), [change])])
        (command.mayWeaken, command.isByKafkaClient) = (true, byKafka)
        return try deciding.run(command)[0].refusal
    }

    mutating func replace(_ settings: [String: String]) throws -> AlterConfigRefusal? {
        var command = ReplaceConfigs([(ConfigTarget(.topic, name: "t"), Self.configs(settings))])
        command.mayWeaken = true
        return try deciding.run(command)[0].refusal
    }

    var settings: [String: String] { deciding.image.ownConfigs(of: "t") }

    /// What Kafka's clients see as set on the topic itself.
    var shown: [String: String] {
        settings.filter { !HeldSettings(of: "t", in: deciding.image).appearsInherited($0.key) }
    }

    private static func configs(_ settings: [String: String]) -> [NewTopic.Config] {
        settings.map { NewTopic.Config(name: $0.key, value: $0.value) }
    }
}

extension AlterConfigRefusal {
    fileprivate var isHeld: Bool { if case .held = self { true } else { false } }
}

@Suite("Kafka's admin API weakens only the protection that was set through it")
struct HeldSettingsTests {
    private static let protected = [
        masks: "card,phone", Protection.classificationName: "personal", Protection.subjectName: "key",
        Residency.settingName: "eu-*", CopyOrigin.settingName: "derived:x", owner: "shop", context: ".shop",
        Protection.knownColumnsName: "id", "myelin.schema.ids.foreign": "true",
    ]
    private static let weaker = [
        masks: "card", Protection.classificationName: "internal", Protection.subjectName: "header:id",
        Residency.settingName: "eu-*,us-*", CopyOrigin.settingName: "derived:y", owner: "ads", context: ".ads",
        Protection.knownColumnsName: "id,pan", "myelin.schema.ids.foreign": "false", MaskedKeys.settingName: "visible",
    ]

    @Test(
        "a held setting is neither removed nor weakened, except through the RPC port", arguments: weaker.keys.sorted())
    func held(name: String) throws {
        var world = try World(Self.protected)
        #expect(world.shown.isEmpty && Set(Self.protected.keys) == HeldSettings.names)
        #expect(try world.alter(name, Self.weaker[name])?.isHeld == true)
        #expect(try world.replace(Self.weaker.filter { $0.key == name })?.isHeld == true)
        if Self.protected[name] != nil { #expect(try world.alter(name, nil)?.isHeld == true) }
        #expect(try world.replace([:]) == nil && world.settings == Self.protected)
        #expect(try world.alter(name, Self.weaker[name], byKafka: false) == nil)
    }

    @Test("what a Kafka client has set stays the topic's own", arguments: protected.keys.sorted())
    func own(name: String) throws {
        var world = try World(Self.protected, byKafka: true)
        #expect(world.shown == Self.protected)
        #expect(try world.alter(name, Self.weaker[name]) == nil && world.alter(name, nil) == nil)
        #expect(world.settings[name] == nil)
    }

    @Test("a file may repeat or raise a held value, which gives it no right to remove that value")
    func repeated() throws {
        var world = try World([masks: "card", owner: "shop"])
        #expect(try world.replace([masks: "card"]) == nil && world.shown == [masks: "card"])
        #expect(try world.alter(masks, "") == .held("the mask on card"))
        #expect(try world.replace([:]) == nil && world.shown.isEmpty)
        #expect(try world.alter(masks, "card,phone") == nil && world.shown == [masks: "card,phone"])
        #expect(try world.alter(masks, nil) == nil && world.shown.isEmpty)
        #expect(world.settings == [masks: "card,phone", owner: "shop"])
    }

    @Test("a value is held once the portal has changed it, or a copy has inherited it")
    func takenOver() throws {
        var world = try World([masks: "card"], byKafka: true)
        try world.create("copy", [CopyOrigin.settingName: "derived:t"], byKafka: true)
        #expect(try world.alter(masks, nil) == nil && world.alter(masks, nil, of: "copy") == .held("the mask on card"))
        #expect(try world.alter(masks, "card") == nil && world.alter(masks, "card,phone", byKafka: false) == nil)
        #expect(try world.alter(masks, "card") == .held("the mask on phone"))
    }

    @Test("a file's masks are held while a masked grant of the portal relies on them")
    func reliedOn() throws {
        var world = try World([masks: "card"], byKafka: true)
        let grant = AccessControlEntry(.allow, .readMasked, on: ResourcePattern(.topic, "t"), to: .user("ads.reader"))
        try world.deciding.image.replay(
            .security(.entryBound(grant, to: #require(world.deciding.image.topic(named: "t")).id)))
        #expect(try world.shown == [masks: "card"] && world.alter(masks, "phone") == .held("the mask on card"))
        #expect(try world.alter(masks, nil) == nil && world.settings == [masks: "card"] && world.shown.isEmpty)
    }

    @Test("declarations survive a snapshot, and end with their topic")
    func lifetime() throws {
        var world = try World([masks: "card"], byKafka: true)
        let snapshot = MetadataSnapshot(image: world.deciding.image, nextOffset: .zero, term: Term(1))
        #expect(try MetadataSnapshot(decoding: snapshot.encoded()) == snapshot)
        _ = try world.deciding.run(DeleteTopics([.name("t")]))
        #expect(world.deciding.image.configEntries(of: .declarations(ofTopic: "t")).isEmpty)
    }
}
