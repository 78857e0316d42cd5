// SPDX-License-Identifier: Apache-2.0

import Primitives
import RecordBatch
import RecordPrivacy
import SchemaRegistry
import Testing
import Text

@Suite("Masked Avro")
struct AvroMaskTests {
    private let topic = Topic()

    @Test(
        "a masked field becomes null, its default, or an empty value",
        arguments: [
            (#"["string","null"],"default":"x""#, #"{"string":"S"}"#, "null"),
            (#""string","default":"x""#, #""S""#, #""x""#),
            (#""string""#, #""S""#, #""""#), (#""long""#, "77", "0"), (#""boolean""#, "true", "false"),
            (#"["int","string"]"#, #"{"string":"S"}"#, #"{"int":0}"#),
            (#"{"type":"array","items":"int"}"#, "[1]", "[]"),
            (#"{"type":"map","values":"int"}"#, #"{"S":1}"#, "{}"),
            (#"{"type":"enum","name":"E","symbols":["A","B","C"],"default":"B"}"#, #""C""#, #""B""#),
            (#"{"type":"fixed","name":"F","size":1}"#, #""S""#, #""\u0000""#),
            (#"{"type":"bytes","logicalType":"decimal","precision":4},"default":"""#, #""S""#, #""\u0000""#),
            (
                #"{"type":"string","logicalType":"uuid"},"default":"""#, #""S""#,
                #""00000000-0000-0000-0000-000000000000""#
            ),
            (avroRecord("Link", ["next": #"["Link","int"]"#]), #"{"next":{"int":7}}"#, #"{"next":{"int":0}}"#),
        ])
    func blanks(type: String, value: String, blank: String) throws {
        let schema = topic.register(.avro, avroRecord("Sale", ["a": #""int""#, "card": type, "z": #""int""#]))
        #expect(
            try topic.masked(#"{"a":1,"card":\#(value),"z":2}"#, schema, "card") == #"{"a":1,"card":\#(blank),"z":2}"#)
    }

    @Test("a path follows recursion, the keys of maps, the names of branches, and documents in strings and bytes")
    func paths() throws {
        let schema = topic.register(
            .avro,
            avroRecord(
                "Sale",
                [
                    "id": #""int""#, "more": #"{"type":"map","values":"string"}"#, "raw": #""bytes""#,
                    "to": #"["null","Sale",\#(avroRecord("Person", ["n": #""int""#]))]"#,
                ]))
        let inner = #"{"id":2,"more":{},"raw":"{\"card\":","to":{"Person":{"n":3}}}"#
        let value = #"{"id":1,"more":{"Card":"S","x":"P"},"raw":" [{\"card\":9}]","to":{"Sale":\#(inner)}}"#
        #expect(
            try topic.masked(value, schema, "card, to.id, person")
                == #"{"id":1,"more":{"Card":"","x":"P"},"raw":"[{\"card\":null}]","to":{"Sale":{"id":0,"more":{},"raw":"","to":null}}}"#
        )
    }

    @Test(
        "a mask on any name of a field holds for the records of all versions", arguments: ["mail", "email", "contact"])
    func renamed(name: String) throws {
        let fields = ["mail": "", "email": #","aliases":["mail"]"#, "contact": #","aliases":["email"]"#]
        let versions = ["mail", "email", "contact"].map { name in
            let person =
                #"{"type":"record","name":"P\#(name)","fields":[{"name":"\#(name)","type":"string"\#(fields[name] ?? "")}]}"#
            return (name, topic.register(.avro, avroRecord("Sale", ["to": person])))
        }
        for (field, version) in versions {
            #expect(try topic.masked(#"{"to":{"\#(field)":"S"}}"#, version, name) == #"{"to":{"\#(field)":""}}"#)
        }
    }

    @Test("a new version changes the plan for old records, also in a referenced subject")
    func newVersion() throws {
        topic.register(.avro, avroRecord("Person", ["mail": #""string""#]), under: "person")
        let schema = topic.register(
            .avro, avroRecord("Sale", ["to": #""Person""#]),
            references: [SchemaReference(name: "Person", subject: "person", version: 1)])
        #expect(try topic.masked(#"{"to":{"mail":"S"}}"#, schema, "email") == #"{"to":{"mail":"S"}}"#)
        topic.register(.avro, avroRecord("Person", ["email": #""string","aliases":["mail"]"#]), under: "person")
        #expect(try topic.masked(#"{"to":{"mail":"S"}}"#, schema, "email") == #"{"to":{"mail":""}}"#)
    }

    @Test("a serialized record in a field of bytes is masked by its own schema, or blanked if it does not fit that")
    func outbox() throws {
        let outer = topic.register(.avro, avroRecord("Outbox", ["payload": #""bytes""#]))
        func record(_ payload: [UInt8]) -> Record {
            Record(value: topic.tagged([UInt8(2 * (payload.count + 5)), 0, 0, 0, 0, 2] + payload, outer))
        }
        let sale = record([4, 83, 83, 10])
        #expect(topic.mask([Batch(of: [sale])], "card", isLatest: false).end == .missingSchema(.id(SchemaID(2))))
        topic.register(.avro, avroRecord("Sale", ["card": #""string""#, "sum": #""int""#]), under: "Sale")
        #expect(try topic.mask(sale, "payload.card") == record([0, 10]))
        #expect(try topic.mask(record([2, 83]), "card")?.value == topic.tagged([0], outer))
        #expect(topic.subjects(.field("payload.card"), of: sale) == ["SS"])
        #expect(topic.subjects(.field("card"), of: sale) == nil)
    }

    @Test("a serialized record in a field of bytes is blanked if another registry may have its schema")
    func outboxOfMirror() throws {
        let outer = topic.register(.avro, avroRecord("Outbox", ["payload": #""bytes""#]))
        let sale = Record(value: topic.tagged([18, 0, 0, 0, 0, 2, 4, 83, 83, 10], outer))
        #expect(try topic.mask(sale, "card") == sale)
        topic.scope.mayLackSchemas = true
        #expect(try topic.mask(sale, "card")?.value == topic.tagged([0], outer))
    }

    @Test("a block with a size loses it, and trailing or missing bytes withhold the record")
    func framing() throws {
        let schema = topic.register(.avro, #"{"type":"array","items":\#(avroRecord("Item", ["card": #""string""#]))}"#)
        let block: [UInt8] = [1, 4, 2, 83, 0]
        #expect(
            try topic.mask(Record(value: topic.tagged(block, schema)), "card")?.value
                == topic.tagged([2, 0, 0], schema))
        for payload in [block + [83], Array(block.dropLast())] {
            #expect(try topic.mask(Record(value: topic.tagged(payload, schema)), "card") == nil)
        }
    }

    @Test(
        "a bare value is blanked",
        arguments: [
            (#""string""#, #""S""#, #""""#), (#""bytes""#, #""S""#, #""""#),
            (#"["null","long"]"#, #"{"long":7}"#, #"{"long":0}"#),
        ])
    func bare(type: String, value: String, blank: String) throws {
        #expect(try topic.masked(value, topic.register(.avro, type), "card") == blank)
    }
}

@Suite("Masked Protobuf")
struct ProtobufMaskTests {
    private let topic = Topic()

    private func register(_ text: String, syntax: String = "proto3") -> SchemaVersion {
        let imports = ["any", "struct", "wrappers"].map { "import 'google/protobuf/\($0).proto';" }.joined()
        return topic.register(.protobuf, "syntax = '\(syntax)'; \(imports) \(text)")
    }

    private func masked(_ payload: [UInt8], _ schema: SchemaVersion, _ fields: String) throws -> [UInt8]? {
        try topic.mask(Record(value: topic.tagged([0] + payload, schema)), fields)?.value.map {
            Array($0.array.dropFirst(6))
        }
    }

    @Test("every occurrence goes, packed or not, and so do unknown fields and wrong wire types")
    func occurrences() throws {
        let schema = register("message M { repeated int32 card = 1; int32 sum = 2; }")
        #expect(
            try masked([8, 83, 16, 1, 10, 2, 83, 83, 26, 1, 83, 18, 1, 83, 35, 8, 83, 36, 8, 83], schema, "card") == [
                16, 1,
            ])
        #expect(try masked([16, 1, 10, 5, 83], schema, "card") == nil)
    }

    @Test("the lengths around a masked field are corrected, also where they get shorter themselves")
    func lengths() throws {
        let schema = register("message M { M next = 1; string pan = 2 [json_name = 'card']; int32 n = 3; }")
        let card = String(repeating: "S", count: 200)
        let value = #"{"next":{"next":{"card":"\#(card)","n":3},"n":2},"n":1}"#
        #expect(try topic.masked(value, schema, "card") == #"{"next":{"next":{"n":3},"n":2},"n":1}"#)
    }

    @Test("a required field stays with an empty value, also in a group")
    func required() throws {
        let schema = register(
            """
            message M { optional group G = 1 { required Card card = 2; optional int32 n = 3; } }
            message Card { enum Kind { A = 4; B = 5; } required Kind kind = 1; required fixed32 pin = 2; optional string x = 3; }
            """, syntax: "proto2")
        let value = #"{"g":{"card":{"kind":"B","pin":7,"x":"S"},"n":1}}"#
        #expect(try topic.masked(value, schema, "card") == #"{"g":{"card":{"kind":"A","pin":0},"n":1}}"#)
    }

    @Test("keys of maps and of a Struct are names, and the fields of wrappers are not")
    func maps() throws {
        let schema = register(
            """
            message M { map<string, string> tags = 1; google.protobuf.Struct rest = 2; google.protobuf.StringValue name = 3;
              oneof payment { string iban = 4; } }
            """)
        let value = #"{"tags":{"card":"S","x":"P"},"rest":{"a":[{"card":"S","b":1}]},"name":"P","iban":"S"}"#
        let seen = try topic.masked(value, schema, "card, value, fields, payment")
        #expect(seen == #"{"tags":{"x":"P"},"rest":{"a":[{"b":1.0}]},"name":"P"}"#)
        // The value of an entry may come before its key.
        #expect(try masked([10, 9, 18, 1, 83, 10, 4] + "card".utf8, schema, "card") == [])
    }

    @Test("an Any is masked by its type, and emptied if the schema lacks that")
    func any() throws {
        let schema = register("message M { google.protobuf.Any a = 1; } message C { string card = 1; int32 n = 2; }")
        func payload(_ url: String, _ content: [UInt8]) -> [UInt8] {
            let fields = (content.isEmpty ? [] : [18, UInt8(content.count)] + content) + [10, 3] + url.utf8
            return [10, UInt8(fields.count)] + fields
        }
        #expect(try masked(payload("x/C", [10, 1, 83, 16, 1]), schema, "card") == payload("x/C", [16, 1]))
        #expect(try masked(payload("x/D", [10, 1, 83, 16, 1]), schema, "card") == payload("x/D", []))
    }

    @Test("a field keeps its masks when it or its message is renamed", arguments: ["to.mail", "buyer.email"])
    func renamed(path: String) throws {
        let versions = [
            register("message A { P to = 1; string x = 2; } message P { string mail = 2; }"),
            register("package p; message B { Q buyer = 1; string x = 2; message Q { string email = 2; } }"),
        ]
        for version in versions {
            #expect(try masked([10, 3, 18, 1, 83, 18, 1, 80], version, path) == [10, 0, 18, 1, 80])
        }
    }
}

@Suite("Masked JSON")
struct JSONMaskTests {
    private let topic = Topic()

    @Test(
        "a masked member of plain JSON becomes null, however it is spelled or wrapped",
        arguments: [
            (#"{"c\u0061rd":"S","n":1.50}"#, #"{"card":null,"n":1.50}"#),
            ("\u{feff}" + #"[{"Card":[1]}]"#, #"[{"Card":null}]"#),
            (#"{"a":"{\"card\":1}"}"#, #"{"a":"{\"card\":null}"}"#), (#"{"a":"\u00a0{\"card\":1}"}"#, #"{"a":null}"#),
            (#"{"a":"[1,{\"card\":1}]"}"#, #"{"a":"[1,{\"card\":null}]"}"#), (#"{"a":"[x] {y}"}"#, #"{"a":"[x] {y}"}"#),
            (#"{"a":"eyJjYXJkIjoxfQ=="}"#, #"{"a":"eyJjYXJkIjpudWxsfQ=="}"#), (#""S""#, "null"),
            // In Base64: `{ "card":1}`, `[{"card":1}]`, and an object that is cut off.
            (#"{"a":"eyAiY2FyZCI6MX0="}"#, #"{"a":"eyJjYXJkIjpudWxsfQ=="}"#),
            (#"{"a":"W3siY2FyZCI6MX1d"}"#, #"{"a":"W3siY2FyZCI6bnVsbH1d"}"#),
            (#"{"a":"eyJjYXJkIjox"}"#, #"{"a":null}"#),
            (#"{"a":"eyes","b":"Wyoming"}"#, #"{"a":"eyes","b":"Wyoming"}"#),
            (#"{"id":"eyJxSQEnoh"}"#, #"{"id":"eyJxSQEnoh"}"#), ("[7,true]", "[null,true]"),
            (#"{"n":1} S"#, nil), ("S", nil),
            (#"{"card":1,"n":1,"card":2,"n":2}"#, #"{"card":null,"n":1,"card":null,"n":2}"#),
            (#"{"a":{"card":1},"a":2}"#, #"{"a":{"card":null},"a":2}"#),
            (#"[{"key":"a","key":"card","value":1}]"#, #"[{"key":"a","key":"card","value":null}]"#),
            (#"{"card":NaN,"n":-Infinity}"#, #"{"card":null,"n":-Infinity}"#), ("NaN", "null"),
            (#"{"card":"\ud83d","a":"x\ud83d"}"#, "{\"card\":null,\"a\":\"x\u{fffd}\"}"),
            (#"{"a":"[NaN,{\"card\":1}]"}"#, #"{"a":"[NaN,{\"card\":null}]"}"#),
        ] as [(String, String?)])
    func plain(value: String, masked: String?) throws {
        #expect(try topic.mask(Record(json: value), "card")?.value?.string == masked)
    }

    @Test(
        "a masked member gets the emptiest value that its schema accepts",
        arguments: [
            (#"{"type":["string","null"]}"#, #""S""#, "null"), (#"{"type":"string","default":"x"}"#, #""S""#, #""x""#),
            (#"{"type":"string","default":5}"#, #""S""#, #""""#),
            (#"{"type":"string","minLength":3}"#, #""SSS""#, #""xxx""#),
            (#"{"type":"string","pattern":"^[A-Z]{2}\\d+$","minLength":5}"#, #""SS123""#, #""AA000""#),
            (#"{"type":"string","format":"email"}"#, #""s@s.de""#, #""masked@example.com""#),
            (#"{"type":"string","format":"email","pattern":"^.*@s\\.de$"}"#, #""s@s.de""#, #""0@s.de""#),
            (#"{"enum":[200,100]}"#, "200", "100"),
            (#"{"type":"integer","exclusiveMinimum":17,"multipleOf":25}"#, "75", "25"),
            (#"{"type":"number","exclusiveMinimum":0,"exclusiveMaximum":1}"#, "0.7", "0.5"),
            (#"{"type":"integer","maximum":-3}"#, "-9", "-3"),
            (#"{"type":"array","items":{"type":"integer"},"minItems":2,"uniqueItems":true}"#, "[8,9]", "[0,1]"),
            (
                ##"{"type":"object","required":["a"],"properties":{"a":{"anyOf":[{"$ref":"#/properties/card"},{"type":"boolean"}]}}}"##,
                #"{"a":true}"#, #"{"a":false}"#
            ),
        ])
    func blanks(type: String, value: String, blank: String) throws {
        let schema = topic.register(.json, #"{"required":["card"],"properties":{"card":\#(type)}}"#)
        #expect(try topic.masked(#"{"card":\#(value),"n":1}"#, schema, "card") == #"{"card":\#(blank),"n":1}"#)
    }

    @Test("visible members choose the branch, and masked ones never do")
    func branches() throws {
        let kinds = (0..<100).map {
            #"{"properties":{"kind":{"const":\#($0)},"card":{"type":"integer","minimum":\#($0)}}}"#
        }
        let schema = topic.register(.json, #"{"oneOf":[\#(kinds.joined(separator: ","))]}"#)
        #expect(try topic.masked(#"{"kind":90,"card":500}"#, schema, "card") == #"{"kind":90,"card":90}"#)
        #expect(try topic.masked(#"{"kind":90,"card":500}"#, schema, "kind") == #"{"kind":0,"card":500}"#)
    }

    @Test("elements that differed only in masked members stay different")
    func unique() throws {
        let schema = topic.register(.json, #"{"uniqueItems":true,"items":{"properties":{"card":{"type":"string"}}}}"#)
        #expect(try topic.masked(#"[{"card":"S"},{"card":"T"}]"#, schema, "card") == #"[{"card":""},{"card":"1"}]"#)
    }

    @Test("a blank also fits the latest version")
    func latest() throws {
        let old = topic.register(.json, #"{"type":"object"}"#)
        #expect(try topic.masked(#"{"card":"S"}"#, old, "card") == #"{"card":null}"#)
        topic.register(.json, #"{"properties":{"card":{"type":"string","minLength":1}}}"#)
        #expect(try topic.masked(#"{"card":"S"}"#, old, "card") == #"{"card":"x"}"#)
    }

    @Test("without a valid blank, an optional member is left out and a required one withholds the record")
    func impossible() throws {
        let card = #""properties":{"card":{"type":"string","pattern":"^(?=.*§)(?=.*¶).*$"}}"#
        #expect(try topic.masked(#"{"card":"§¶"}"#, topic.register(.json, "{\(card)}"), "card") == "{}")
        let strict = topic.register(.json, #"{"required":["card"],\#(card)}"#)
        #expect(try topic.mask(Record(value: topic.encode(#"{"card":"§¶"}"#, strict)), "card") == nil)
        // A record that was invalid before is masked like plain JSON.
        let invalid = Record(value: topic.tagged(Array(#"{"card":1}"#.utf8), strict))
        #expect(try topic.decode(topic.mask(invalid, "card")?.value, strict).text == #"{"card":null}"#)
    }
}
