// SPDX-License-Identifier: Apache-2.0

import Iceberg
import LakeRows
import Primitives
import RecordBatch
import RecordPrivacy
import SchemaRegistry
import Testing
import Text

extension Table {
    fileprivate convenience init(masking fields: [String], subject: SubjectReader.Source) {
        self.init(masking: fields)
        writer.identity = RowIdentity(secret: 9, sources: [subject])
    }

    fileprivate func cell(_ column: OwnColumn, of row: StoredRow) -> String? {
        column.field(in: writer.schema).flatMap { row.line["\($0.id)"]?.stringValue }
    }

    fileprivate func hash(ofKey key: SharedBytes) throws -> String {
        let row = try stored(Record(key: key, value: nil))
        return try #require(cell(.keyHash, of: row))
    }

    /// The row after a later mask, with the hashes that it has got before.
    fileprivate func remask(
        _ row: StoredRow, by masks: [String], subject: SubjectReader.Source, masked: MaskedRows = .markedRows
    ) throws -> StoredRow {
        let identity = RowIdentity(secret: 9, sources: [subject])
        let schema = identity.columns(addedTo: writer.schema, lastColumnID: 0, isMasked: true)
        try resume(schema: schema)
        let hashed = RowHasher(identity, of: "sales", image, masked: masked)
            .addingHashes(to: StoredRow(row.line, in: RowLayout(schema)))
        let masker = RowMasker(topic: "sales", maskedFields: masks, learnedMasks: [], schema: schema, in: scope, image)
        return StoredRow(masker.mask(hashed), in: RowLayout(masker.remaining))
    }

    /// `found`, `blind` or `other`.
    fileprivate func look(
        for person: String, in row: StoredRow, at source: SubjectReader.Source, secret: UInt128? = 9
    ) -> String {
        let digest = SubjectHash.bytes(of: [SubjectHash.hash(of: SharedBytes(person), under: 0)])
        let people = SubjectIndex(
            key: 1, hashes: [SubjectHash.hash(of: SharedBytes(person), under: 1)],
            digestHashes: [SubjectHash.hash(of: digest, under: 1)])
        let reading = RowSieve([source], of: "sales", image, masked: .markedRows, secret: secret).read(row)
        return !people.named(in: reading).isEmpty ? "found" : reading.isBlind ? "blind" : "other"
    }
}

@Suite("The hashes of a row's key and subjects")
struct IdentityTests {
    private static let sale = avroRecord(["customer": "string", "card": "string"])

    private static func connectKey(_ name: String) -> SharedBytes {
        SharedBytes(
            #"{"schema":{"type":"struct","name":"\#(name)","fields":[{"type":"int32","field":"id"}]},"payload":{"id":7}}"#
        )
    }

    @Test("they are those that OpenSSL's SipHash gives for the documented format")
    func vector() throws {
        let table = Table(masking: ["card"], subject: .key)
        let row = try table.stored(Record(key: SharedBytes("c7"), value: nil))
        #expect(table.cell(.key, of: row) == nil)
        #expect(table.cell(.keyHash, of: row) == "pLFKaLSEDIAUMUFEiQE0dw==")
        #expect(table.cell(.subjectHashes, of: row) == "AQADjY9zXp3dVduzC3Hy9yfHVuBvC0DF4W3/bYyydO6MvlU=")
    }

    @Test("a key has one hash under every schema and mask", arguments: [[], ["id"]])
    func meaning(masks: [String]) throws {
        let table = Table(masking: masks, subject: .key)
        let first = table.register(.avro, avroRecord("Key", ["id": "int"]), under: "sales-key")
        let second = table.register(
            .avro, avroRecord("Key", ["a": #"["null","int"]"#, "id": "long"]), under: "sales-key")
        let keys = [
            table.tagged([14], first), table.tagged([0, 14], second), Self.connectKey("A"), Self.connectKey("B"),
        ]
        let plain = try Table(masking: [], subject: .key).hash(ofKey: SharedBytes(#"{"id":7}"#))
        #expect(try Set(keys.map(table.hash(ofKey:))) == [plain])
        #expect(try table.hash(ofKey: table.tagged([16], first)) != plain)
        #expect(
            try table.hash(ofKey: table.tagged([2, 2, 14], second))
                == table.hash(ofKey: SharedBytes(#"{"id":7, "a":1}"#)))
    }

    @Test("a stored row gets the hash that its record would")
    func storedKeys() throws {
        let old = Table()
        let text = old.register(.avro, #""string""#, under: "sales-key")
        let new = Table(masking: [], subject: .key)
        new.image = old.image
        for key in [SharedBytes("é"), [0xff, 0], Self.connectKey("A"), old.tagged([4, 0x22, 0x61], text)] {
            let row = try old.remask(old.stored(Record(key: key, value: nil)), by: ["id"], subject: .key)
            #expect(try old.cell(.keyHash, of: row) == new.hash(ofKey: key))
        }
    }

    @Test(
        "a masked subject is found, and without its hashes the row is not looked at",
        arguments: [SubjectReader.Source.key, .header("customer"), .field("customer")], [false, true])
    func subjects(source: SubjectReader.Source, isLater: Bool) throws {
        let masks = ["customer", "card"]
        let table = Table(masking: isLater ? [] : masks, subject: source)
        let value = try table.encode(#"{"customer":"ann-1","card":"4711"}"#, table.register(.avro, Self.sale))
        var row = try table.stored(Record(key: SharedBytes("ann-1"), value: value, ["customer": SharedBytes("ann-1")]))
        #expect((table.cell(.subjectHashes, of: row) == nil) == isLater)
        if isLater { row = try table.remask(row, by: masks, subject: source) }
        #expect(!row.line.text.contains("ann-1"))
        #expect(table.look(for: "ann-1", in: row, at: source) == "found")
        #expect(table.look(for: "bob-2", in: row, at: source) == "other")
        #expect(table.look(for: "ann-1", in: row, at: source, secret: nil) == "blind")
        #expect(table.look(for: "ann-1", in: row, at: source, secret: 8) == "blind")
        #expect(table.look(for: "4711", in: row, at: .field("card")) == "blind")

        row = try table.remask(row, by: masks + ["phone"], subject: .field("card"))
        #expect(table.look(for: "ann-1", in: row, at: source) == "found")
        #expect(table.look(for: "4711", in: row, at: .field("card")) == "blind")
    }

    @Test("a row that was masked without hashes gets none from its blanks")
    func earlierMask() throws {
        let table = Table(masking: ["id"])
        let stored = try table.stored(Record(key: Self.connectKey("A"), value: nil))
        let row = try table.remask(stored, by: ["id"], subject: .key, masked: .allRows)
        #expect(row.hasLostKey && table.look(for: "7", in: row, at: .key) == "blind")
    }

    @Test("a path that leads to no column does not clear a stored row, whose field may have been renamed")
    func renamed() throws {
        let table = Table()
        let value = try table.encode(#"{"customer":"ann-1","card":""}"#, table.register(.avro, Self.sale))
        let row = try table.remask(table.stored(Record(value: value)), by: ["customer"], subject: .field("buyer"))
        #expect(table.look(for: "ann-1", in: row, at: .field("buyer")) == "blind")
    }

    @Test("a row with more subjects than a cell holds is not looked at")
    func bound() throws {
        let table = Table(masking: ["to"], subject: .field("to"))
        let row = try table.stored(Record(value: SharedBytes(#"{"to":\#(Array(0..<3_000))}"#)))
        #expect(table.look(for: "2999", in: row, at: .field("to")) == "blind")
    }

    @Test("another secret is noticed, and replaces the hash of a key")
    func lostSecret() throws {
        let table = Table(masking: [], subject: .key)
        let row = try table.stored(Record(key: SharedBytes("c7"), value: nil))
        let other = RowIdentity(secret: 8)
        #expect(other.isForeign(to: table.writer.schema) && !RowIdentity(secret: 9).isForeign(to: table.writer.schema))
        let hasher = RowHasher(other, of: "sales", table.image, masked: .noRows)
        #expect(hasher.addingKeyHash(to: row) == nil)
        let replaced = try #require(hasher.addingKeyHash(to: row, replaces: true))
        #expect(!replaced.hasLostKey && table.cell(.keyHash, of: replaced) != table.cell(.keyHash, of: row))
    }

    @Test("a field of an earlier table keeps the name _key_hash")
    func takenName() {
        var schema = Table().writer.schema
        schema.fields.insert(IcebergField(id: 99, name: "_key_hash", type: .long), at: 0)
        let grown = RowIdentity(secret: 9).columns(addedTo: schema, lastColumnID: 0, isMasked: false)
        #expect(grown.fields.starts(with: schema.fields) && OwnColumn.keyHash.field(in: grown)?.name == "_key_hash_")
    }
}
