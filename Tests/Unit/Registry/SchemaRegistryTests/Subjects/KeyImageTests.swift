// SPDX-License-Identifier: Apache-2.0

import Primitives
import SchemaRegistry
import Testing
import Text

@Suite("Key registry")
struct KeyImageTests {
    /// As version 0.6.0 stores them.
    private static let stored = [
        (
            #"{"keytype":"KEK","magic":0,"name":"shop.cards"}"#,
            #"{"name":"shop.cards","kmsType":"hcvault","kmsKeyId":"cards","kmsProps":{"namespace":"shop"},"doc":"PCI","shared":false,"ts":5,"deleted":false}"#
        ),
        (
            #"{"keytype":"DEK","magic":0,"kekName":"shop.cards","subject":"orders-value","version":1,"algorithm":"AES256_GCM"}"#,
            #"{"kekName":"shop.cards","subject":"orders-value","version":1,"algorithm":"AES256_GCM","encryptedKeyMaterial":"AAAA","ts":7,"deleted":false,"changeTs":9,"creator":"east"}"#
        ),
    ]

    private static let rewrapped = (
        stored[1].0,
        #"{"kekName":"shop.cards","subject":"orders-value","version":1,"algorithm":"AES256_GCM","encryptedKeyMaterial":"BBBB","ts":7,"deleted":false,"formerKeyMaterials":["AAAA"],"rewrapTs":8,"changeTs":9,"creator":"east"}"#
    )

    /// 1,000 s after the beginning of 2025.
    private static let east = KeyStorage(registry: "east", now: Timestamp(1_735_690_600_000))
    private static let west = KeyStorage(registry: "west", now: east.now, awaitsSnapshots: true)

    private let series = DataEncryptionKey.Series(kek: "shop.cards", subject: "orders-value")
    private var image = KeyImage()

    init() throws {
        for (key, value) in Self.stored { image.replay(try KeyRecord(key: key.utf8, value: value.utf8)) }
    }

    private func dek(_ version: Int, _ material: String) throws -> DataEncryptionKey {
        let id = DataEncryptionKey.ID(series, version: Int32(version))
        return try DataEncryptionKey(id.json.adding(["encryptedKeyMaterial": .string(material)]))
    }

    @Test(
        "stored records are written as they were read, and a later format is refused", arguments: stored + [rewrapped])
    func format(key: String, value: String) throws {
        let record = try KeyRecord(key: key.utf8, value: value.utf8)
        #expect(record.key.text == key && record.value?.text == value)
        let tombstone = try KeyRecord(key: key.utf8, value: [UInt8]?.none)
        #expect(tombstone.key.text == key && tombstone.value == nil)
        #expect(throws: ParseError.self) {
            try KeyRecord(key: key.replacing(":0,", with: ":1,").utf8, value: value.utf8)
        }
    }

    @Test(
        "a version that exists, or is beyond the limits, is refused",
        arguments: [(1, 4, 40971), (0, 4, 42202), (2, 2_052, 42271)])
    func creation(version: Int, length: Int, code: Int) throws {
        let key = try dek(version, String(repeating: "B", count: length))
        #expect(#expect(throws: RegistryRefusal.self) { try image.create(key, in: Self.east) }?.code == code)
    }

    @Test("two registries that rotate one key create different versions, and none below the latest")
    func distantVersions() throws {
        var standby = image
        let own = try image.create(dek(2, "BBBB"), in: Self.east).answer
        let other = try standby.create(dek(2, "CCCC"), in: Self.west).answer
        #expect([own.id.version, other.id.version] == [2, 1_000])
        standby.replay(.dek(other))
        let late = #expect(throws: RegistryRefusal.self) { try standby.create(dek(2, "DDDD"), in: Self.west) }
        #expect(late?.code == 40971)
        #expect(try standby.create(dek(1_001, "DDDD"), in: Self.west).answer.id.version == 1_001)
        #expect(standby.merge(KeySet(deks: [own])).records == [.dek(own)])
    }

    @Test("the first version skips ahead only after a failover", arguments: [(false, 1), (true, 1_000)])
    func firstVersion(hasFailedOver: Bool, version: Int) throws {
        let empty = KeyImage(KeySet(keks: image.keks))
        let first = try empty.create(dek(1, "BBBB"), in: Self.east, hasFailedOver: hasFailedOver).answer
        #expect(first.id.version == version)
    }

    @Test("a key stays unsaved in its own registry until a snapshot has that very key")
    mutating func saving() throws {
        let created = try image.create(dek(2, "BBBB"), in: Self.west)
        let record = created.records[0]
        image.replay(try KeyRecord(key: record.key.text.utf8, value: record.value?.text.utf8))
        #expect(image.unsaved == [created.answer])
        #expect(try KeyImage(KeySet(image.all.json)).unsaved.isEmpty)
        #expect(image.markSaved([try dek(1_000, "CCCC")]).records.isEmpty)
        for record in image.markSaved([created.answer]).records { image.replay(record) }
        #expect(image.unsaved.isEmpty && image.versions(of: series).count == 2)
    }

    @Test("a link does not bring back a key that its creator has deleted permanently, and an import does")
    mutating func permanentDelete() {
        let copy = image.all
        image.replay(.dekRemoved(.init(series, version: 1)))
        #expect(image.merge(copy, keepingDeletionsOf: "east").answer.conflicts.count == 1)
        #expect(image.merge(copy, keepingDeletionsOf: "west").records == copy.deks.map(KeyRecord.dek))
        #expect(image.merge(copy).records == copy.deks.map(KeyRecord.dek))
    }

    @Test("a topic needs the keys of its subjects and origins, and those of record names unless it has a subject")
    func needsOfTopics() throws {
        var schemas = RegistryImage()
        let rule: JSONValue = ["type": "ENCRYPT_PAYLOAD", "params": ["encrypt.kek.name": "shop.cards"]]
        for (place, subject) in ["plain-value", "orders-value", "orders-shop.Refund", "shop.Order"].enumerated() {
            var definition = SchemaDefinition(.avro, #""bytes""#)
            if place > 0 { definition.ruleSet = try RuleSet(["encodingRules": [rule]]) }
            let id = SchemaID(Int32(place + 1))
            schemas.replay(.version(SchemaVersion(VersionKey(SubjectName(subject), 1), id: id, definition)))
        }
        let needs = TopicKeyNeeds(schemas)
        let subjects = [["plain"], ["dead", "orders"], ["other"]].map { needs.of($0).map(\.series.subject).sorted() }
        #expect(subjects == [[], ["orders-shop.Refund", "orders-value"], ["shop.Order"]])
    }

    @Test("a merge adds keys and replaces none")
    func merge() throws {
        let change = image.merge(KeySet(deks: [try dek(1, "BBBB"), try dek(2, "CCCC"), try dek(2, "DDDD")]))
        #expect(change.records == [.dek(try dek(2, "CCCC"))])
        #expect(change.answer.conflicts.map(\.name) == [1, 2].map { "key:shop.cards/orders-value/AES256_GCM/\($0)" })
        #expect(try KeyMerge(change.answer.json) == change.answer)

        let stranger = KeyEncryptionKey("shop.cards", kmsType: "hcvault", kmsKeyID: "other")
        let refused = image.merge(KeySet(keks: [stranger], deks: [try dek(2, "CCCC")]))
        #expect(refused.records.isEmpty && refused.answer.conflicts.count == 2)
    }

    @Test("a soft delete travels one way between two registries, even if the clock went back")
    func softDelete() throws {
        var later = image
        for record in try image.mark(series, version: nil, isDeleted: true, at: Timestamp(1)).records {
            later.replay(record)
        }
        #expect(image.merge(later.all).records == later.versions(of: series).map(KeyRecord.dek))
        #expect(later.merge(image.all).records.isEmpty)
        #expect(later.versions(of: series).map(\.creationTime) == [Timestamp(7)])
    }

    // MARK: Names

    @Test("a new KEK needs a name that Java accepts, unless the cluster can still go back")
    func newNames() throws {
        let unfinished = KeyStorage(registry: "east", now: Self.east.now, isUpgraded: false)
        for name in ["shop.people", "1st", "-a"] {
            let kek = KeyEncryptionKey(name, kmsType: "hcvault", kmsKeyID: "key")
            #expect(#expect(throws: RegistryRefusal.self) { try image.create(kek, in: Self.east) }?.code == 42271)
            #expect(try image.create(kek, in: unfinished).answer.name == name)
            #expect(image.merge(KeySet(keks: [kek])).records == [.kek(kek)])
        }
    }

    @Test("both spellings of a name are one key")
    mutating func spellings() throws {
        var other = series
        other.kek = "shop__cards"
        let twin = KeyEncryptionKey(other.kek, kmsType: "hcvault", kmsKeyID: "cards")
        #expect(#expect(throws: RegistryRefusal.self) { try image.create(twin, in: Self.east) }?.code == 40971)
        var second = try dek(2, "BBBB")
        second.id.series = other
        #expect(image.merge(KeySet(keks: [twin], deks: [second])).records == [.dek(try dek(2, "BBBB"))])
        apply(try image.create(second, in: Self.east))
        #expect(image.versions(of: other).map(\.id) == [1, 2].map { .init(series, version: $0) })

        apply(try image.mark(other, version: nil, isDeleted: true, at: Self.east.now))
        apply(try image.remove(other, version: nil))
        apply(try image.mark(kek: other.kek, isDeleted: true, at: Self.east.now))
        apply(try image.remove(kek: other.kek))
        #expect(image.isEmpty)
    }

    @Test("two stored keys whose names differ only in spelling stay two, also in a copy")
    mutating func storedTwins() throws {
        var own = try dek(1, "BBBB")
        own.id.series.kek = "shop__cards"
        image.replay(.kek(KeyEncryptionKey("shop__cards", kmsType: "hcvault", kmsKeyID: "other")))
        image.replay(.dek(own))
        #expect([series, own.id.series].flatMap(image.versions).map(\.encryptedKeyMaterial) == ["AAAA", "BBBB"])
        #expect(
            KeyImage().merge(image.all).records == image.keks.map(KeyRecord.kek) + image.all.deks.map(KeyRecord.dek))
    }

    @Test("an Azure key needs its version, or the property with which clients save it")
    mutating func azureVersions() throws {
        let address = "https://shop.vault.azure.net/keys/people"
        func kek(_ end: String) -> KeyEncryptionKey { .init("people", kmsType: "azure-kms", kmsKeyID: address + end) }
        for end in ["", "/"] { #expect(throws: RegistryRefusal.self) { try image.create(kek(end), in: Self.east) } }
        #expect(try image.create(kek("/0a1b"), in: Self.east).records.count == 1)

        var saving = kek("")
        saving.kmsProperties = ["encrypt.azure.key.version.save": "true"]
        apply(try image.create(saving, in: Self.east))
        #expect(throws: RegistryRefusal.self) {
            try image.update(kek: "people", properties: [:], doc: nil, at: Self.east.now)
        }
        image.replay(.kek(kek("")))
        #expect(try image.update(kek: "people", properties: nil, doc: "PII", at: Self.east.now).answer.doc == "PII")
    }

    // MARK: Rewraps

    private mutating func apply<Answer>(_ change: KeyChange<Answer>) {
        for record in change.records { image.replay(record) }
    }

    private func rewrapping(_ image: KeyImage, to materials: [String], in storage: KeyStorage = east) throws -> KeyImage
    {
        try materials.reduce(into: image) { image, material in
            for record in try image.rewrap(dek(1, material), in: storage).records { image.replay(record) }
        }
    }

    private func materials(in image: KeyImage) -> [String] {
        image.versions(of: series).flatMap { $0.formerMaterials + [$0.encryptedKeyMaterial] }
    }

    @Test("a rewrap keeps the first material and the latest ones, and does not make the key younger")
    func rewrap() throws {
        #expect(try materials(in: rewrapping(image, to: ["BBBB", "BBBB", "AAAA"])) == ["AAAA", "BBBB", "AAAA"])
        let often = try rewrapping(image, to: (1...7).map { "BBB\($0)" }, in: Self.west)
        #expect(materials(in: often) == ["AAAA", "BBB3", "BBB4", "BBB5", "BBB6", "BBB7"])
        #expect(often.unsaved.map(\.creationTime) == [Timestamp(7)])
    }

    @Test("a rewrap waits for the end of an upgrade, and does not bring back a destroyed key")
    mutating func refusedRewraps() throws {
        let (sent, unfinished) = (
            try dek(1, "BBBB"), KeyStorage(registry: "east", now: Self.east.now, isUpgraded: false)
        )
        #expect(#expect(throws: RegistryRefusal.self) { try image.rewrap(sent, in: unfinished) }?.code == 42205)
        apply(try image.mark(series, version: 1, isDeleted: true, at: Self.east.now))
        apply(try image.rewrap(sent, in: Self.east))
        apply(try image.remove(series, version: 1))
        #expect(!image.all.json.text.contains("AAAA"))
        #expect(#expect(throws: RegistryRefusal.self) { try image.rewrap(sent, in: Self.east) }?.code == 40470)
    }

    @Test("a rewrap and its undoing travel one way, past a later soft delete, and only with the right to rewrap")
    mutating func mergedRewraps() throws {
        let (old, source) = (image, try rewrapping(image, to: ["BBBB"]))
        let sent = try KeySet(source.all.json)
        #expect(source.merge(old.all).answer.entries.isEmpty)
        let refused = image.merge(sent, rewrapObstacle: "No.")
        #expect(refused.records.isEmpty && refused.answer.conflicts.count == 1)

        apply(try image.mark(series, version: 1, isDeleted: true, at: Timestamp(.max)))
        apply(image.merge(sent, awaitsSnapshots: true))
        #expect(materials(in: image) == ["AAAA", "BBBB"] && image.unsaved.map(\.isDeleted) == [true])
        #expect(image.merge(sent, rewrapObstacle: "No.").answer.entries.isEmpty)
        apply(image.merge(try rewrapping(source, to: ["AAAA"]).all))
        #expect(materials(in: image) == ["AAAA", "BBBB", "AAAA"])
    }

    @Test("of two registries that have each rewrapped a key, the later wins, and neither material is lost")
    mutating func rivalRewraps() throws {
        let later = try rewrapping(image, to: ["CCCC", "DDDD"])
        image = try rewrapping(image, to: ["BBBB"])
        #expect(later.merge(image.all).answer.entries.isEmpty)
        apply(image.merge(later.all))
        #expect(materials(in: image) == ["AAAA", "CCCC", "BBBB", "DDDD"])
    }

    @Test("the registry knows which keys its rules need, for as long as it has their versions")
    func needs() throws {
        var definition = SchemaDefinition(.avro, #""bytes""#)
        let rule: JSONValue = ["type": "ENCRYPT_PAYLOAD", "params": ["encrypt.kek.name": "shop.cards"]]
        definition.ruleSet = try RuleSet(["encodingRules": [rule]])
        definition.metadata.properties = ["encrypt.dek.expiry.days": "30"]
        let version = SchemaVersion(VersionKey(series.subject, 1), id: SchemaID(1), definition)
        var schemas = RegistryImage()
        schemas.replay(.version(version))
        schemas.replay(.subjectDeleted(series.subject, upTo: 1))
        #expect(schemas.keyNeeds.map { $0.series == series && $0.rotates } == [true])
        schemas.replay(.versionRemoved(version.key))
        #expect(!schemas.hasKeyNeeds)
    }
}
