// SPDX-License-Identifier: Apache-2.0

import ClusterControl
import Metadata
import Primitives
import Settings
import Testing

private let (masks, rank, edges) = (Protection.maskedFieldsName, Protection.classificationName, CopyOrigin.settingName)
private let (letters, residency) = ("myelin.schema.dead.letter.topic", Residency.settingName)

extension Deciding {
    /// One broker in eu-west, whose object store is in us-east.
    fileprivate init(topics: KeyValuePairs<String, [String: String]>) throws {
        try self.init(brokers: [])
        var registration = Self.registration(1)
        (registration.store, registration.region, registration.storeRegion) = ("s3://b", "eu-west", "us-east")
        _ = try run(registration).get()
        try beat(1)
        _ = try run(CreateTopics(topics.map { Self.topic($0, $1) })).map { try $0.get() }
    }

    fileprivate static func topic(_ name: String, _ configs: [String: String]) -> NewTopic {
        NewTopic(name: name, partitionCount: 1, configs: configs.map { NewTopic.Config(name: $0.key, value: $0.value) })
    }

    @discardableResult
    fileprivate mutating func set(_ name: String, _ configs: [String: String], mayWeaken: Bool = false) throws
        -> AlterConfigRefusal?
    {
        let changes = configs.map { AlterConfigs.Change(.set, name: $0.key, value: $0.value) }
        var command = AlterConfigs([(ConfigTarget(.topic, name: name), changes)])
        command.mayWeaken = mayWeaken
        return try run(command)[0].refusal
    }

    fileprivate subscript(topic: String, setting: String) -> String? { image.configValue(setting, of: .topic(topic)) }
}

@Suite("copies inherit the protection of their origins")
struct InheritanceTests {
    @Test("a dead-letter topic gets its edge whichever topic comes first, and keeps it when another is named")
    func deadLetters() throws {
        var world = try Deciding(topics: [
            "early": [:], "t": [letters: "early", masks: "card"], "u": [letters: "late", rank: "Personal"], "late": [:],
        ])
        #expect(world["early", edges] == "dead-letters:t" && world["early", masks] == "card")
        #expect(world["late", edges] == "dead-letters:u" && world["late", rank] == "personal")
        try world.set("t", [letters: "late"])
        try world.set("t", [masks: "card,phone"])
        #expect(world["early", masks] == "card,phone" && world["late", masks] == "card,phone")
    }

    @Test("protection passes through chains and cycles, and past a copy that is deleted")
    func chains() throws {
        var world = try Deciding(topics: [
            "a": [edges: "derived:c"], "b": [edges: "derived:a"], "c": [edges: "archive:b"],
        ])
        try world.set("b", [masks: "card"])
        #expect(["a", "c"].map { world[$0, masks] } == ["card", "card"])
        _ = try world.run(DeleteTopics([.name("b")]))
        try world.set("a", [residency: "eu-*"])
        #expect(world["c", residency] == "eu-*")
    }

    @Test("a derived topic inherits all but the erasure subject, and may give up its own")
    func derivedSubject() throws {
        let subject = Protection.subjectName
        var world = try Deciding(topics: [
            "t": [subject: "key", masks: "card"], "sums": [edges: "derived:t"], "kept": [edges: "archive:t"],
        ])
        #expect(["sums", "kept"].map { world[$0, subject] } == [nil, "key"] && world["sums", masks] == "card")
        try world.set("sums", [subject: "field:who"])
        #expect(try world.set("sums", [subject: ""]) == nil)
    }

    @Test("the copies of a former name inherit from the restored topic, also once another topic has that name")
    func formerName() throws {
        var world = try Deciding(topics: [
            "dead": [edges: "dead-letters:old"], "sums": [edges: "derived:old"], "below": [edges: "derived:sums"],
            "new": [edges: "archive:old"],
        ])
        try world.set("new", [masks: "card"])
        _ = try world.run(CreateTopics([Deciding.topic("late", [edges: "dead-letters:old"])]))
        #expect(["dead", "sums", "below", "late"].allSatisfy { world[$0, masks] == "card" })
        #expect(try world.set("dead", [masks: ""], mayWeaken: true) != nil)
        let map = CopyMap(of: "new", in: CopyMap.Surroundings(CopyGraph(of: world.image)))
        #expect(map.places.map(\.name) == ["new", "old", "dead", "late", "sums", "below"])
        #expect(try world.set("new", [masks: "phone"], mayWeaken: true) == nil)
        #expect(world["dead", masks] == "card,phone")
        _ = try world.run(CreateTopics([Deciding.topic("old", [:]), Deciding.topic("theirs", [edges: "derived:old"])]))
        try world.set("new", [masks: "phone,name"])
        #expect(["dead", "sums", "below", "late"].allSatisfy { world[$0, masks] == "card,phone,name" })
        #expect(world["old", masks] == nil && world["theirs", masks] == nil)
        #expect(try world.set("sums", [masks: "card"], mayWeaken: true) != nil)
    }

    @Test("a topic that is restored after another has taken its name finds its copies, also a deleted one")
    func nameTakenBeforeRestore() throws {
        let tiered = ["remote.storage.enable": "true"]
        var world = try Deciding(topics: [
            "t": tiered, "sums": [edges: "derived:t"], "gone": tiered.merging([edges: "derived:t"]) { $1 },
        ])
        func restore(_ name: String, as new: String) throws {
            let (folder, retirement) = try #require(world.image.retiredTiers().first { $0.folder.name == name })
            let command = RestoreTopic(
                folder, isDeleted: true, as: new, replicationFactor: 1, configs: retirement.remains?.configs ?? [:],
                pointers: [nil], lastEpoch: .zero)
            _ = try world.run(command).get()
        }
        _ = try world.run(DeleteTopics([.name("t")]))
        try restore("t", as: "t")
        #expect(world["sums", edges] == "derived:t" && world.image.tiers().allSatisfy { $0.topic != nil })

        _ = try world.run(DeleteTopics([.name("t"), .name("gone")]))
        _ = try world.run(CreateTopics([Deciding.topic("t", [:]), Deciding.topic("theirs", [edges: "derived:t"])]))
        try restore("t", as: "back")
        try world.set("back", [masks: "card"])
        try restore("gone", as: "gone")
        #expect(["sums", "gone", "t", "theirs"].map { world[$0, masks] } == ["card", "card", nil, nil])
    }

    @Test("a name that is used again leaves no alias if its former topic cannot come back")
    func nameOfNothing() throws {
        var world = try Deciding(topics: ["t": [:], "sums": [edges: "derived:t"], "dead": [edges: "dead-letters:t"]])
        _ = try world.run(DeleteTopics([.name("t")]))
        _ = try world.run(CreateTopics([Deciding.topic("t", [:])]))
        #expect(world["sums", edges] == "derived:t")
    }

    @Test("the graph names a mirror that has not confirmed the residency")
    func unconfirmed() throws {
        var world = try Deciding(topics: ["t": [residency: "eu-*"]])
        let id = try #require(world.image.topic(named: "t")).id
        let cases: [(Protection?, String?)] = [
            (nil, "has not confirmed"), (Protection(), "Until it confirms"), (world.image.protection(of: "t"), nil),
        ]
        for (reported, words) in cases {
            var copy = AnnounceCopies.Copy(of: id, named: "t")
            copy.protection = reported
            _ = try world.run(AnnounceCopies(cluster: "near", link: "dr", region: "eu-north", [copy])).get()
            let problem = CopyMap(of: "t", in: CopyMap.Surroundings(CopyGraph(of: world.image))).places[1].problem
            #expect(words.map { problem?.contains($0) == true } ?? (problem == nil))
        }
    }

    @Test("what a topic for any dead letters collects from all others is bounded, and a refusal changes nothing")
    func anyLetters() throws {
        var world = try Deciding(topics: ["dead": [edges: "dead-letters:*"]])
        let topics = (0..<500).map { Deciding.topic("t\($0)", [masks: "field\($0 % 5)"]) }
        _ = try world.run(CreateTopics(topics)).map { try $0.get() }
        #expect(world["dead", masks] == "field0,field1,field2,field3,field4")
        #expect(world["dead", edges] == "dead-letters:*")
        let many = (0..<2_000).map { "another\($0)" }.joined(separator: ",")
        #expect(
            try world.set("t0", [masks: "field0,\(many)"]) == .setting(.protection(.tooManyOrigins(copy: "dead"))))
        #expect(world["t0", masks] == "field0")
    }

    @Test("records that a mirror has passed abroad are a breach, and a planned mirror is none")
    func breach() throws {
        var world = try Deciding(topics: ["t": [residency: "eu-*"]])
        let (id, europe) = (try #require(world.image.topic(named: "t")).id, world.image.protection(of: "t"))
        let abroad = ReportedPlace(
            .deleted, cluster: "near", name: "t", region: "us-west", parent: nil, route: .deleted)
        let cases: [(Protection, [ReportedPlace], Bool)] = [
            (europe, [], false), (Protection(), [], true), (europe, [abroad], true),
        ]
        for (reported, places, isBreach) in cases {
            var copy = AnnounceCopies.Copy(of: id, named: "t", storeRegions: ["us-west"])
            (copy.protection, copy.places) = (reported, places)
            _ = try world.run(AnnounceCopies(cluster: "near", link: "dr", region: "eu-north", [copy])).get()
            let problem = world.image.problem(of: world.image.copies(of: id)[0])
            #expect(isBreach ? problem?.contains("is in breach") == true : problem == nil)
        }
    }

    @Test(
        "a copy that can be restored stays connected when its origin is deleted", arguments: [["b", "c"], ["c", "b"]])
    func deletedChain(names: [String]) throws {
        var world = try Deciding(topics: [
            "a": [:], "b": [edges: "derived:a"], "c": [edges: "derived:b", "remote.storage.enable": "true"],
        ])
        _ = try world.run(DeleteTopics(names.map { .name($0) }))
        #expect(world.image.retiredTiers().map { $0.retirement.remains?.configs[edges] } == ["derived:b,derived:a"])
    }

    @Test("weakening needs the right, and must not leave a copy below its origin")
    func weakening() throws {
        var world = try Deciding(topics: [
            "t": [masks: "card", letters: "dead"], "dead": [:], "view": [edges: "derived:t"],
        ])
        #expect(try world.set("t", [masks: ""]) == .weakensProtection("the mask on card"))
        #expect(try world.set("view", [edges: ""]) == .weakensProtection("the edge derived:t"))
        let context = ["confluent.schema.validation.context.name": ".mine"]
        #expect(try world.set("t", context) == .weakensProtection("the schema context in which the masks are applied"))
        #expect(try world.set("t", context.mapValues { _ in "default" }) != nil)
        #expect(try world.set("t", context, mayWeaken: true) == nil)
        let below = ProtectionProblem.weakerThanOrigin(copy: "view", origin: "t", [.unmasked(["card"])])
        #expect(try world.set("view", [masks: ""], mayWeaken: true) == .setting(.protection(below)))
        let inUse = ProtectionProblem.edgeInUse(copy: "dead", edge: "dead-letters:t")
        #expect(try world.set("dead", [edges: ""], mayWeaken: true) == .setting(.protection(inUse)))
        #expect(try world.set("view", [masks: "", edges: ""], mayWeaken: true) == nil)
        #expect(try world.set("t", [masks: ""], mayWeaken: true) == nil)
        #expect(["t", "view", "dead"].map { world[$0, masks] } == [nil, nil, "card"])
    }

    @Test("a request that replaces all settings keeps the protection that it does not name")
    func replacing() throws {
        let own = [
            masks: "card", rank: "personal", residency: "eu-*", Protection.subjectName: "key", edges: "derived:x",
        ]
        var world = try Deciding(topics: ["t": own.merging(["retention.ms": "5"]) { $1 }])
        let target = ConfigTarget(.topic, name: "t")
        #expect(try world.run(ReplaceConfigs([(target, [])]))[0].refusal == nil)
        #expect(world.image.ownConfigs(of: "t") == own)
        let outcome = try world.run(ReplaceConfigs([(target, [NewTopic.Config(name: masks, value: "")])]))
        #expect(outcome[0].refusal == .weakensProtection("the mask on card"))
    }

    @Test("a residency is refused if a copy, or a copy of its mirror, is outside")
    func obeying() throws {
        var world = try Deciding(topics: [
            "t": [:], "view": [edges: "derived:t", "remote.storage.enable": "true"], "u": [:],
        ])
        let europe = try #require(Residency("eu-*"))
        let tiered = ResidencyProblem(topic: "view", europe, .store(broker: 1, region: "us-east"))
        #expect(try world.set("t", [residency: "eu-*"]) == .setting(.protection(.copyCannotObey(origin: "t", tiered))))
        var copy = AnnounceCopies.Copy(of: try #require(world.image.topic(named: "u")).id, named: "u")
        copy.places = [ReportedPlace(.topic, cluster: "far", name: "v", region: "us-west", parent: nil, route: .mirror)]
        _ = try world.run(AnnounceCopies(cluster: "near", link: "dr", region: "eu-north", [copy])).get()
        let place = ResidencyProblem.Place.behindCopy(
            topic: "v", isStore: false, cluster: "far", link: "dr", region: "us-west")
        #expect(
            try world.set("u", [residency: "eu-*"]) == .setting(.residency(ResidencyProblem(topic: "u", europe, place)))
        )
    }

    @Test("a restored copy gets what its origin has gained meanwhile")
    func restoring() throws {
        var world = try Deciding(topics: ["t": [masks: "card"]])
        let restore = RestoreTopic(
            TierFolder(name: "dead", id: TopicID(high: 1, low: 2)), isDeleted: false, as: "back", replicationFactor: 1,
            configs: [edges: "dead-letters:t", rank: "personal"], pointers: [nil], lastEpoch: .zero)
        _ = try world.run(restore).get()
        #expect(world.image.protection(of: "back") == Protection(classification: .personal, maskedFields: ["card"]))
    }

    @Test("a deleted topic that is restored under another name is a copy of its former name")
    func renaming() throws {
        var world = try Deciding(topics: ["t": ["remote.storage.enable": "true"]])
        let folder = try #require(world.image.tiers().first).folder
        _ = try world.run(DeleteTopics([.name("t")]))
        let restore = RestoreTopic(
            folder, isDeleted: true, as: "old", replicationFactor: 1, configs: [:], pointers: [nil], lastEpoch: .zero)
        _ = try world.run(restore).get()
        _ = try world.run(CreateTopics([Deciding.topic("t", [masks: "card"])]))
        #expect(world["old", edges] == "archive:t" && world["old", masks] == "card")
    }

    @Test("a dead-letter topic with more origins than its setting holds inherits from all of them")
    func manyOrigins() throws {
        var world = try Deciding(topics: ["dead": [:]])
        let names = (0..<80).map { String(repeating: "t", count: 240) + "\($0)" }
        _ = try world.run(CreateTopics(names.map { Deciding.topic($0, [letters: "dead"]) })).map { try $0.get() }
        #expect(world["dead", edges]?.hasSuffix(",dead-letters:*") == true)
        try world.set(names[79], [letters: ""])
        try world.set(names[79], [masks: "card"])
        #expect(world["dead", masks] == "card")
    }

    @Test("copies from an earlier level are found by settings and names, and raised with the first mask")
    func earlierLevel() throws {
        var world = try Deciding(topics: [:])
        let names = ["t", "dead", "dead.unmirrored", "_archive.1"]
        _ = try world.run(CreateTopics(names.map { Deciding.topic($0, [:]) })).map { try $0.get() }
        // Below level 12, no edge was recorded.
        try world.image.replay(.configRemoved(.topic("dead.unmirrored"), name: edges))
        try world.image.replay(.configSet(.topic("t"), name: letters, value: "dead"))
        let found = CopyGraph(of: world.image).edges(below: ["t"], downTo: .possible)
        #expect(found.map(\.copy) == ["_archive.1", "dead", "dead.unmirrored"])
        #expect(found.map(\.evidence) == [.possible, .implied, .implied])
        try world.set("t", [masks: "card"])
        #expect(world["dead.unmirrored", masks] == "card" && world["_archive.1", masks] == nil)
    }

    @Test("a mirror gets records only with its topic's protection, and only the link weakens it")
    func mirrors() throws {
        var world = try Deciding(topics: ["t": [masks: "card", rank: "internal", Protection.subjectName: "key"]])
        var copy = AnnounceCopies.Copy(of: try #require(world.image.topic(named: "t")).id, named: "t")
        for (reported, isStopped) in [(nil, true), (Protection(), true), (Protection(maskedFields: ["card"]), false)] {
            copy.protection = reported
            _ = try world.run(AnnounceCopies(cluster: "near", link: "dr", region: nil, [copy])).get()
            let map = CopyMap(of: "t", in: CopyMap.Surroundings(CopyGraph(of: world.image)))
            #expect(map.places.map { $0.problem != nil } == [false, isStopped])
        }
        _ = try world.run(AlterLink("dr", [.create(Link(name: "dr", source: ["h:1"], topics: ["m"]))])).get()
        _ = try world.run(
            StartMirrors(link: "dr", [NewMirror(Deciding.topic("m", [masks: "card"]), of: "m", id: .zero)]))
        let problem = ProtectionProblem.weakensMirror("m", [.unmasked(["card"])])
        #expect(try world.set("m", [masks: ""], mayWeaken: true) == .setting(.protection(problem)))
    }

    @Test(
        "after any history every copy is at least like its origins, and a snapshot has the same graph", arguments: 0..<8
    )
    func histories(seed: UInt64) throws {
        var (world, entropy) = (try Deciding(topics: [:]), Entropy(seed: seed))
        func pick(_ values: String...) -> String { values[entropy.index(below: values.count)] }
        func name() -> String { pick("a", "b", "c", "d", "a.unmirrored") }
        for _ in 0..<150 {
            let choices = [
                masks: pick("", "x", "y", "x,z"), rank: pick("", "open", "personal"), letters: pick("", name()),
                residency: pick("", "eu-*", "eu-west"), edges: pick("", "derived:\(name())", "archive:\(name())"),
            ]
            let setting = pick(masks, rank, letters, residency, edges)
            let change = choices.filter { $0.key == setting }
            switch pick("create", "create", "delete", "set", "set", "set", "set") {
            case "create": _ = try world.run(CreateTopics([Deciding.topic(name(), change)]))
            case "delete": _ = try world.run(DeleteTopics([.name(name())]))
            default: try world.set(name(), change, mayWeaken: true)
            }
            let image = world.image
            for edge in image.topicsByName().flatMap({ CopyGraph(of: image).edges(into: $0.name) }) {
                #expect(image.protection(of: edge.copy).isAtLeast(image.protection(of: edge.origin)), "\(edge)")
            }
        }
        let snapshot = MetadataSnapshot(image: world.image, nextOffset: world.nextOffset, term: Term(1))
        #expect(try MetadataSnapshot(decoding: snapshot.encoded()).image == world.image)
    }
}
