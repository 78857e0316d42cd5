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
    func stored(_ record: Record) throws -> StoredRow {
        let lines = try write([Batch(of: [record])]).days[0].lines
        return StoredRow(try JSONValue(parsing: lines.array), in: RowLayout(writer.schema))
    }

    /// The row after the masks were added, and the columns that are left.
    fileprivate func remasked(_ record: Record, by masks: [String]) throws -> (row: JSONValue, columns: [String]) {
        let row = try stored(record)
        let masker = RowMasker(
            topic: "sales", maskedFields: masks, learnedMasks: [], schema: writer.schema, in: scope, image)
        let line = masker.mask(row)
        #expect(!line.text.contains("SECRET"), "not even under an id that the schema has dropped")
        return (StoredRow(line, in: RowLayout(masker.remaining)).document, masker.remaining.allFields.map(\.name))
    }

    /// `found`, `possible`, `blind` or `other`, for the subject `c7`.
    fileprivate func finding(_ record: Record, by source: SubjectReader.Source, wasMasked: Bool = false) throws
        -> String
    {
        let reading = RowSieve([source], of: "sales", image, masked: wasMasked ? .allRows : .noRows).read(
            try stored(record))
        let people = SubjectIndex(key: 1, hashes: [SubjectHash.hash(of: SharedBytes("c7"), under: 1)])
        if !people.named(by: reading.subjects).isEmpty { return "found" }
        return !people.named(by: reading.words).isEmpty ? "possible" : reading.isBlind ? "blind" : "other"
    }
}

@Suite("The masks of a dead letter's origin")
struct LetterMaskerTests {
    private func masked(origin: String, card: String = "4711") throws -> JSONValue? {
        let table = Table(masking: ["card"])
        table.writer.watchedHeaders = [SharedBytes("from"), SharedBytes("birthplace")]
        let version = table.register(.avro, avroRecord(["id": "long", "phone": "string", "card": "string"]))
        let value = try table.encode(#"{"id":7,"phone":"SECRET1","card":"\#(card)"}"#, version)
        let row = try table.stored(
            Record(key: SharedBytes("SECRET1"), value: value, ["birthplace": SharedBytes(origin)]))
        let masker = LetterMasker(
            topic: "sales", headers: ["from", "birthplace"],
            masks: origin == "surplus" ? [origin: []] : ["orders": ["phone"]],
            schema: table.writer.schema, in: table.scope, table.image)
        return masker.mask(row).map { StoredRow($0, in: RowLayout(table.writer.schema)).document }
    }

    @Test("reach it, also if a mask has emptied or removed its header", arguments: ["4711", "orders", "birthplace"])
    func letter(card: String) throws {
        let row = try #require(try masked(origin: "orders", card: card))
        #expect(row["id"] == 7 && row["phone"] == nil && row["_error"] == nil && !row.text.contains("SECRET"))
    }

    @Test("leave other rows alone, and nothing of a letter whose origin the table cannot follow")
    func others() throws {
        #expect(try masked(origin: "returns") == nil)
        let row = try #require(try masked(origin: "surplus"))
        #expect(row["id"] == nil && row["_offset"] == 0 && row["_error"] != nil && !row.text.contains("SECRET"))
    }
}

@Suite("A mask that is added later")
struct RowMaskerTests {
    @Test("leaves the value in no column, map, JSON text, key or header, and keeps the rest")
    func everywhere() throws {
        let table = Table()
        let version = table.register(
            .avro,
            avroRecord([
                "id": "long", "phone": "string", "note": "string", "blob": "bytes", "day": logical("int", "date"),
                "people": #"{"type":"array","items":\#(avroRecord("P", ["phone": "string", "age": "double"]))}"#,
                "tags": #"{"type":"map","values":"string"}"#,
            ]))
        let value = try table.encode(
            #"{"id":9007199254740993,"phone":"SECRET1","note":"{\"phone\":\"SECRET2\",\"a\":1}","day":1,"#
                + #""blob":"{\"phone\":\"SECRET3\"}","people":[{"phone":"SECRET4","age":0.1}],"#
                + #""tags":{"phone":"SECRET5","kind":"x"}}"#, version)
        let record = Record(
            key: SharedBytes("SECRET1"), value: value, ["copy": SharedBytes("SECRET4"), "v": SharedBytes("two")])
        let (row, columns) = try table.remasked(record, by: ["phone"])
        #expect(
            !columns.contains("phone") && row["_key"] == nil && row["blob"] == #"{"phone":null}"#
                && row["_error"] == nil)
        #expect(row["id"] == 9_007_199_254_740_993 && row["day"] == "1970-01-02")
        #expect(row["people"]?.text == #"[{"age":0.1}]"# && row["tags"]?.text == #"{"phone":null,"kind":"x"}"#)
        #expect(row["note"] == #"{"phone":null,"a":1}"#)
        #expect(row["_headers"]?.text == #"[{"key":"copy","value":""},{"key":"v","value":"two"}]"#)
    }

    @Test("takes a column that only an alias connects with it, and that value's copy in the key")
    func alias() throws {
        let table = Table()
        let first = table.register(.avro, avroRecord(["id": "string", "tel": "string"]))
        table.register(
            .avro,
            #"{"type":"record","name":"Sale","fields":[{"name":"id","type":"string"},"#
                + #"{"name":"phone","type":"string","aliases":["tel"]}]}"#)
        let value = try table.encode(#"{"id":"a","tel":"SECRET-1"}"#, first)
        #expect(
            try table.remasked(Record(key: SharedBytes("SECRET-1"), value: value), by: ["phone"]).row["_key"] == nil)
        #expect(try table.remasked(Record(key: SharedBytes("a"), value: value), by: ["phone"]).row["_key"] == "a")
    }

    @Test("reaches values without a schema, undeclared members, keys with fields, and bytes that did not fit")
    func withoutColumns() throws {
        let table = Table()
        let keys = table.register(.avro, avroRecord(["phone": "string"]), under: "sales-key")
        let plain = Record(
            key: try table.encode(#"{"phone":"SECRET"}"#, keys), value: SharedBytes(#"{"phone":"SECRET","n":1}"#))
        let masked = try table.remasked(plain, by: ["phone"]).row
        #expect(masked["_value"] == #"{"phone":null,"n":1}"#)
        #expect(masked["_key_bytes"] == .string(Base64.encode(try table.encode(#"{"phone":""}"#, keys).array)))
        let version = table.register(.json, #"{"properties":{"id":{"type":"integer"}}}"#)
        let open = Record(value: try table.encode(#"{"id":1,"more":{"phone":"SECRET"},"n":2}"#, version))
        #expect(try table.remasked(open, by: ["phone"]).row["_rest"] == #"{"n":2}"#)
        for value in [table.tagged(Array("{SECRET".utf8), version), SharedBytes("SECRET text")] {
            let row = try table.remasked(Record(key: SharedBytes("k"), value: value), by: ["phone"]).row
            #expect(row["_error"] != nil && row["_value_bytes"] == nil && row["_value"] == nil && row["_key"] == nil)
        }
    }
}

@Suite("Whom a row is about")
struct RowSieveTests {
    @Test("a row may be about anybody if a rule encrypts the subject's field")
    func encrypted() throws {
        let table = Table()
        let rules = try RuleSet(JSONValue(parsing: #"{"domainRules":[{"name":"encrypt","type":"ENCRYPT"}]}"#))
        let version = table.register(.avro, avroRecord(["customer": "string"]), rules: rules)
        let record = Record(key: SharedBytes("c8"), value: try table.encode(#"{"customer":"QUJD"}"#, version))
        #expect(try table.finding(record, by: .field("customer")) == "blind")
        #expect(try table.finding(record, by: .key) == "other")
    }

    @Test("keys and headers are read raw and by their schemas")
    func envelopes() throws {
        let table = Table()
        let keys = table.register(.avro, avroRecord(["id": "string"]), under: "sales-key")
        #expect(try table.finding(Record(key: SharedBytes("c7"), value: nil), by: .key) == "found")
        #expect(try table.finding(Record(key: table.encode(#"{"id":"c7"}"#, keys), value: nil), by: .key) == "found")
        #expect(try table.finding(Record(key: table.encode(#"{"id":"c8"}"#, keys), value: nil), by: .key) == "other")
        #expect(try table.finding(Record(key: SharedBytes([0, 0, 0, 0, 99, 2]), value: nil), by: .key) == "blind")
        #expect(try table.finding(Record(value: nil, ["who": SharedBytes("c7")]), by: .header("who")) == "found")
    }

    @Test("a field is found in columns, undeclared members and plain JSON, and is never missed in silence")
    func fields() throws {
        let table = Table()
        let avro = table.register(.avro, avroRecord(["customer": avroRecord("C", ["id": "string"]), "n": "string"]))
        let json = table.register(.json, #"{"properties":{"n":{"type":"string"}}}"#)
        func finding(_ value: SharedBytes, _ path: String = "customer.id") throws -> String {
            try table.finding(Record(value: value), by: .field(path))
        }
        let (theirs, others) = (#"{"customer":{"id":"c7"},"n":""}"#, #"{"customer":{"id":"c8"},"n":"c7"}"#)
        for value in [try table.encode(theirs, avro), try table.encode(theirs, json), SharedBytes(theirs)] {
            #expect(try finding(value) == "found" && finding(value, "buyer") == "possible")
        }
        let twice = #"{"customer":{"id":"c7"},"a":{"b":"\":{"},"a.b":[{"c":1}]}"#
        let nested = table.register(.json, #"{"properties":{"a":{"properties":{"n":{"type":"string"}}}}}"#)
        #expect(try finding(table.encode(twice, nested)) == "found")
        #expect(try finding(table.encode(others, avro)) == "other")
        #expect(try finding(table.tagged([9], avro)) == "blind")
    }

    @Test("a row is blind where a mask may have taken its subject, and only there")
    func masked() throws {
        let table = Table(masking: ["mail"])
        let version = table.register(.avro, avroRecord(["mail": "string", "id": "string"]))
        let value = try table.encode(#"{"mail":"c7","id":"o1"}"#, version)
        let record = Record(key: SharedBytes("c7"), value: value, ["who": SharedBytes("c7")])
        for source in [SubjectReader.Source.key, .header("who"), .field("mail"), .field("id,mail")] {
            #expect(try table.finding(record, by: source, wasMasked: true) == "blind")
        }
        #expect(try table.finding(record, by: .field("id"), wasMasked: true) == "other")
        #expect(try table.finding(Record(key: SharedBytes("o1"), value: value), by: .key, wasMasked: true) == "other")
    }
}
