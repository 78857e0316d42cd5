// SPDX-License-Identifier: Apache-2.0

import Iceberg
import LakeRows
import Primitives
import RecordBatch
import SchemaRegistry
import Testing
import Text

@Suite("Masked fields stay out of a table")
struct MaskTests {
    private static let tagged =
        #"{"type":"record","name":"Sale","fields":[{"name":"id","type":"int"},"#
        + #"{"name":"mail","type":"string","confluent:tags":["PII"]}]}"#

    @Test("a masked field has no column, and its value is in no key, header or JSON text")
    func everywhere() throws {
        let table = Table(masking: ["phone", "home.*"])
        let version = table.register(
            .avro,
            avroRecord([
                "id": "int", "phone": "string", "person": avroRecord("P", ["phone": "string"]), "note": "string",
                "next": #"["null","Sale"]"#, "home": "string",
            ]))
        let inner =
            #""id":1,"phone":"SECRET1","person":{"phone":"SECRET2"},"note":"{\"phone\":\"SECRET3\"}","home":"SECRET""#
        let value = try table.encode(#"{\#(inner),"next":{"Sale":{\#(inner),"next":null}}}"#, version)
        let row = try table.row(Record(key: SharedBytes("SECRET1"), value: value, ["copy": SharedBytes("SECRET2")]))
        #expect(!row.contains("SECRET") && row.hasPrefix(#"{"_headers":[{"key":"copy","value":""}],"id":1,"#))
        #expect(table.columns == "id int, note string, next string as JSON")
    }

    @Test("what a JSON Schema puts in place of a masked member is not taken for data")
    func json() throws {
        let table = Table(masking: ["mail"])
        let version = table.register(
            .json,
            #"{"properties":{"id":{"type":"integer"},"mail":{"type":"string","format":"email"}},"required":["mail"]}"#)
        #expect(
            try table.row(#"{"id":1,"mail":"a@b.c","more":{"mail":"d@e.f"}}"#, version)
                == #"{"id":1,"_rest":"{\"more\":{\"mail\":null}}"}"#)
        #expect(try table.row(Record(value: SharedBytes(#"{"mail":"a@b.c"}"#))) == "{}")
    }

    @Test("a mask finds a Protobuf field by its oneof and its earlier name, and leaves maps and wrappers")
    func protobuf() throws {
        let table = Table(masking: ["pay", "tel", "value", "key"])
        table.register(.protobuf, "message M { string tel = 1; }")
        let version = table.register(
            .protobuf,
            """
            import "google/protobuf/wrappers.proto";
            message M { string phone = 1; oneof pay { string card = 2; } map<string, int32> m = 3; google.protobuf.Int32Value w = 4; }
            """)
        #expect(try table.row(#"{"phone":"1","card":"2","m":{"a":1},"w":2}"#, version) == #"{"m":{"a":1},"w":2}"#)
        #expect(table.columns == "m [string: int], w int")
    }

    @Test("the blank for a union's masked branch, or for a value without a name, gets no column")
    func blanks() throws {
        let table = Table(masking: ["Card"])
        let version = table.register(
            .avro, avroRecord(["id": "int", "pay": #"["int",\#(avroRecord("Card", ["n": "int"]))]"#]))
        #expect(try table.row(#"{"id":1,"pay":{"Card":{"n":5}}}"#, version) == #"{"id":1}"#)
        #expect(try table.row("7", table.register(.avro, #""int""#, under: "numbers")) == "{}")
    }

    @Test("a record that does not fit keeps no bytes, and one that the masker withholds no content")
    func errors() throws {
        let table = Table(masking: ["phone"])
        let version = table.register(.avro, avroRecord(["phone": "string", "day": logical("int", "date")]))
        #expect(
            try table.row(#"{"phone":"1","day":99999999}"#, version)
                == #"{"_error":"'day' is not in the years 1 to 9999."}"#)
        for value in [SharedBytes("SECRET"), table.tagged(Array("SECRET".utf8), version), [0, 0, 0, 0, 9, 65]] {
            let row = try table.row(Record(key: SharedBytes("SECRET"), value: value, ["h": SharedBytes("SECRET")]))
            #expect(row.hasPrefix(#"{"_error":"The record may have masked fields"#) && row.count { $0 == "\"" } == 4)
        }
    }

    @Test("a tag in any version masks the field in all, without a mask on the topic")
    func tags() throws {
        let table = Table()
        let untagged = table.register(.avro, avroRecord(["id": "int", "mail": "string"]))
        table.register(.avro, Self.tagged)
        let value = try table.encode(#"{"id":1,"mail":"SECRET"}"#, untagged)
        #expect(try table.row(Record(key: SharedBytes("SECRET"), value: value)) == #"{"id":1}"#)
        #expect(table.writer.learnedMasks == ["mail"])
    }

    private static let laterChanges: [([String], String?)] = [
        (["mail"], nil), ([], tagged), (["email"], avroRecord(["id": "int", "email": "string"])),
        (
            ["email"],
            #"{"type":"record","name":"Sale","fields":[{"name":"id","type":"int"},"#
                + #"{"name":"email","type":"string","aliases":["mail"]}]}"#
        ),
    ]

    @Test("a later version under another subject needs no record to stop the next writer", arguments: laterChanges)
    func otherSubject(masks: [String], schema: String?) throws {
        let table = Table()
        table.writer.usedSchemas = []
        let version = table.register(.avro, avroRecord(["id": "int", "mail": "string"]), under: "Sale")
        _ = try table.row(#"{"id":1,"mail":"a"}"#, version)
        let stored = try #require(table.writer.usedSchemas).map(\.description)
        #expect(stored == ["value:1"])
        if let schema { table.register(.avro, schema, under: "Sale") }
        try table.resume(masking: masks)
        table.writer.usedSchemas = Set(stored.compactMap(UsedSchema.init))
        let masked = #expect(throws: MaskedColumns.self) { try table.writer.prepare(in: table.scope, table.image) }
        #expect(masked?.names == ["mail"])
    }

    @Test("masks hide all fields of a table that cannot list another schema", arguments: [[], ["email"]])
    func tooManySchemas(masks: [String]) throws {
        let table = Table()
        try table.resume(masking: masks)
        table.writer.usedSchemas = Set((2..<UsedSchema.countMax).compactMap { UsedSchema("value:\($0 + 9)") })
        _ = try table.row(#"{"id":1}"#, table.register(.avro, avroRecord(["id": "int"]), under: "Sale"))
        #expect(table.writer.learnedMasks == [])
        table.writer.usedSchemas?.insert(try #require(UsedSchema("key:1")))
        #expect(table.writer.learnedMasks == (masks.isEmpty ? [] : ["*"]))
    }

    @Test(
        "a mask, tag, alias or suspected renaming that comes after a column stops the writer until the column is gone",
        arguments: laterChanges, [false, true])
    func maskedLater(change: (masks: [String], schema: String?), isQuiet: Bool) throws {
        let table = Table()
        let (version, value) = (
            table.register(.avro, avroRecord(["id": "int", "mail": "string"])), #"{"id":1,"mail":"a"}"#
        )
        #expect(try table.row(value, version) == value)
        if let schema = change.schema { table.register(.avro, schema) }
        try table.resume(masking: change.masks)
        func attempt() throws {
            if isQuiet {
                try table.writer.prepare(in: table.scope, table.image)
            } else {
                _ = try table.row(value, version)
            }
        }
        let masked = try #require(throws: MaskedColumns.self, performing: attempt)
        #expect(masked.names == ["mail"])
        #expect(throws: MaskedColumns.self, performing: attempt)
        try table.resume(masking: change.masks, schema: masked.remaining)
        try attempt()
        #expect(try table.row(value, version) == #"{"id":1}"#)
    }

    @Test("the writer tells which topics dead letters name, also of a record that it withholds")
    func origins() throws {
        let table = Table(masking: ["phone"])
        table.writer.watchedHeaders = [SharedBytes("origin")]
        let letter = Record(value: SharedBytes("text"), ["origin": SharedBytes("orders"), "other": SharedBytes("x")])
        #expect(try table.write([Batch(of: [letter])]).watchedValues == ["orders"])
    }

    @Test("a struct or list that has only masked columns goes with them")
    func emptiedStructs() throws {
        let table = Table()
        let people = #"{"type":"array","items":\#(avroRecord("P", ["phone": "string"]))}"#
        _ = try table.row(#"{"id":1,"people":[]}"#, table.register(.avro, avroRecord(["id": "int", "people": people])))
        try table.resume(masking: ["people.phone"])
        let masked = try #require(throws: MaskedColumns.self) { try table.writer.prepare(in: table.scope, table.image) }
        #expect(
            masked.names == ["people.phone"] && masked.remaining.fields.prefix(2).map(\.name) == ["id", "_partition"])
    }
}
