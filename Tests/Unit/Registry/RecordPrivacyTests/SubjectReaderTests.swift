// SPDX-License-Identifier: Apache-2.0

import Primitives
import RecordBatch
import RecordPrivacy
import SchemaRegistry
import Testing
import Text

@Suite("Whom a record is about")
struct SubjectReaderTests {
    private let topic = Topic()

    @Test(
        "an entry of a state store is about the key of its message, which may have a bar",
        arguments: [
            ("a|b|12345678|12345678", ["a|b"]), ("c-1|__min_eligible_timestamps__", ["c-1"]), (#"c-1|"sum""#, ["c-1"]),
            ("c-1|x", []),
        ] as [(String, [String])])
    func stateKeys(key: String, subjects: [String]) {
        let reader = SubjectReader(.key(of: "changelog__shop.join--x")) { _, _ in nil }
        let reading = reader.read(Record(key: SharedBytes(key), value: nil))
        #expect(reading.subjects == subjects.map { SharedBytes($0) } && (reading.gap != nil) == subjects.isEmpty)
    }

    @Test(
        "a key with a schema yields its bytes, and the one string or number in it",
        arguments: [
            (.avro, #""string""#, #""c-17""#, "c-17"), (.avro, #"["null","long"]"#, #"{"long":-17}"#, "-17"),
            (.avro, #""bytes""#, #""c-17""#, "c-17"), (.avro, avroRecord("K", ["id": #""int""#]), #"{"id":17}"#, "17"),
            (.avro, #"{"type":"bytes","logicalType":"decimal","precision":9}"#, #""\u0011""#, "17"),
            (
                .avro, #"{"type":"fixed","name":"U","size":16,"logicalType":"uuid"}"#, #""zzzzzzzzzzzzzzz0""#,
                "7a7a7a7a-7a7a-7a7a-7a7a-7a7a7a7a7a30"
            ),
            (.protobuf, "syntax = 'proto3'; message K { sint64 id = 1; }", #"{"id":"-17"}"#, "-17"),
            (.json, "{}", #""c-17""#, "c-17"), (.json, "{}", #"{"id":17.0}"#, "17"),
        ] as [(SchemaFormat, String, String, String?)])
    func taggedKeys(format: SchemaFormat, schema: String, value: String, subject: String?) throws {
        let key = try topic.encode(value, topic.register(format, schema, under: "sales-key"))
        #expect(topic.subjects(.key, of: Record(key: key, value: nil)) == [key.string, subject].compactMap(\.self))
    }

    @Test(
        "a key without a schema is never undecodable",
        arguments: [
            ("c-17", nil), (#""c-17""#, "c-17"), (#"{"id":"c-17"}"#, "c-17"), ("{x", nil),
            ("\0\0\0\0\0\0\0\u{11}", "17"), ("\0\0\0\u{11}", "17"), ("\0\u{7f}abcdef", "35854397244466534"),
            ("\u{2}x", nil),
        ] as [(String, String?)])
    func plainKeys(key: String, subject: String?) {
        #expect(topic.subjects(.key, of: Record(key: key, json: nil)) == [key, subject].compactMap(\.self))
    }

    @Test("a tagged key without its schema is reported, unless it is a long in a topic whose keys have no schemas")
    func missingSchema() {
        let record = Record(key: [0, 0, 0, 0, 9, 4, 65, 66], value: nil)
        func read(isLatest: Bool) -> SubjectReader.Reading {
            SubjectReader(.key, in: topic.scope, registry: topic.image, isLatest: isLatest).read(record)
        }
        #expect(read(isLatest: true).gap == .missingSchema(.id(SchemaID(9)), .key))
        #expect(read(isLatest: true).subjects.first == record.key)
        topic.register(.avro, #""int""#)
        #expect(read(isLatest: false).gap != nil && read(isLatest: true).gap == nil)
    }

    @Test("the id of another registry is neither masked nor read with the schema that has this id here")
    func foreignIDs() throws {
        let local = topic.register(.avro, avroRecord("Sale", ["note": #""string""#]))
        let record = Record(value: try topic.encode(#"{"note":"4111"}"#, local))
        #expect(try topic.mask(record, "card") != nil)
        var mirror = topic.scope
        mirror.hasForeignIDs = true
        for scope in [mirror, SchemaScope(topic: "letters", origins: [mirror])] {
            topic.scope = scope
            #expect(try topic.mask(record, "card") == nil)
            #expect(topic.subjects(.field("card"), of: record) == nil)
            #expect(try topic.mask(Record(json: #"{"card":"4111"}"#), "card") != nil)
        }
    }

    @Test("a key that begins with a digit has fields only if a header names its schema")
    func keyLikeText() throws {
        let schema = topic.register(.avro, avroRecord("K", ["id": #""int""#]), under: "sales-key")
        let tag = try topic.encode(#"{"id":24}"#, schema).slice(from: 0, count: 5)
        // Avro writes 24 as the byte of this digit.
        let key = SharedBytes("0")
        #expect(topic.subjects(.field("id"), of: Record(key: key, value: nil, [SchemaTag.keyHeader: tag])) == ["24"])
        #expect(topic.subjects(.field("id"), of: Record(key: key, value: nil)) == [])
    }

    @Test("a key or header with several fields yields its bytes, and is not looked at")
    func severalFields() throws {
        let pair = avroRecord("K", ["a": #""int""#, "b": #"["null","int"]"#])
        let tagged = try topic.encode(#"{"a":1,"b":null}"#, topic.register(.avro, pair, under: "sales-key"))
        let plain = SharedBytes(#"{"a":1,"b":2}"#)
        let cases: [(SubjectReader.Source, SharedBytes)] = [
            (.key, tagged), (.key, plain), (.key, SharedBytes("[1,2]")), (.header("user"), plain),
        ]
        for (source, bytes) in cases {
            let reading = SubjectReader(source, in: topic.scope, registry: topic.image)
                .read(Record(key: bytes, value: nil, ["user": bytes]))
            #expect(reading.subjects == [bytes] && reading.gap == .ambiguous)
        }
    }

    @Test(
        "only a field with the whole path names the person",
        arguments: [
            ("id", #"{"items":[{"id":2}],"id":1}"#, ["1"]), ("id", #"{"a":{"id":2},"id":null}"#, []),
            ("before.id, after.id", #"{"before":{"id":1},"after":{"id":2,"a":{"id":3}}}"#, ["1", "2"]),
            ("id", #"{"a":{"id":{"x":2,"y":3}},"id":1}"#, ["1"]), ("id", #"{"a.id":2,"id":1}"#, ["1"]),
            ("customer.id", #"{"customer":{"id":1},"product":{"id":2}}"#, ["1"]), ("id", #"[{"id":1}]"#, ["1"]),
            ("$.a.id", #"{"a.id":2}"#, ["2"]), ("id, $.a.mail", #"{"id":1,"a":[{"mail":"m"}]}"#, ["1", "m"]),
            ("Buyer ID", #"{"id":2,"buyerId":1}"#, ["1"]), ("customer.id", #"{"product":{"id":2}}"#, []),
        ] as [(String, String, [String]?)])
    func wholePath(paths: String, value: String, subjects: [String]?) {
        #expect(topic.subjects(.field(paths), of: Record(json: value)) == subjects)
    }

    @Test(
        "a field that fits only as a mask would yields nobody, and the record is not looked at",
        arguments: [
            ("id", #"{"customer":{"id":1},"product":{"id":2}}"#), ("id", #"{"items":[{"id":2}]}"#),
            ("$.id", #"{"a.id":2}"#), ("a.id", #"{"a":{"b":{"id":2}}}"#), ("Buyer ID", #"{"id":2}"#),
            ("a b", #"{"a":1,"b":2}"#),
        ])
    func looseFit(paths: String, value: String) {
        let reading = SubjectReader(.field(paths), in: topic.scope, registry: topic.image).read(Record(json: value))
        #expect(reading.subjects.isEmpty && reading.gap == .ambiguous)
    }

    @Test(
        "a deeper field does not stand in under a schema either, and another path still counts",
        arguments: [
            (
                .avro,
                avroRecord(
                    "Sale",
                    [
                        "buyer": "[\"null\",\(avroRecord("B", ["id": #""int""#]))]",
                        "a": avroRecord("A", ["item": avroRecord("I", ["id": #""int""#, "n": #""int""#])]),
                    ]), #"{"buyer":null,"a":{"item":{"id":2,"n":3}}}"#
            ),
            (
                .protobuf, "syntax = 'proto3'; message S { int32 id = 1; repeated S items = 2; int32 n = 3; }",
                #"{"items":[{"id":2}],"n":3}"#
            ),
            (
                .json, #"{"properties":{"id":{},"items":{"items":{"properties":{"n":{}}}}}}"#,
                #"{"items":[{"id":2,"n":3}]}"#
            ),
        ] as [(SchemaFormat, String, String)])
    func absent(format: SchemaFormat, schema: String, value: String) throws {
        let record = Record(value: try topic.encode(value, topic.register(format, schema)))
        let reader = SubjectReader(.field("id, items.n, a.item.n, n"), in: topic.scope, registry: topic.image)
        for _ in 0..<2 {
            let reading = reader.read(record)
            #expect(reading.subjects == [SharedBytes("3")] && reading.gap == .ambiguous)
        }
    }

    @Test("Avro's unions and lists add no step to a path")
    func transparent() throws {
        let buyers = #"["null",{"type":"array","items":["null",\#(avroRecord("B", ["id": #"["null","int"]"#]))]}]"#
        let schema = topic.register(.avro, avroRecord("Sale", ["buyers": buyers]))
        let record = Record(value: topic.tagged([2, 2, 2, 2, 14, 0], schema))
        #expect(topic.subjects(.field("buyers.id"), of: record) == ["7"])
    }

    @Test("each header of the name counts")
    func headers() {
        let record = Record(
            json: nil, ["user": SharedBytes("ann"), "x": SharedBytes("eve"), "user": SharedBytes(#""bob""#)])
        #expect(topic.subjects(.header("user"), of: record) == ["ann", #""bob""#, "bob"])
    }

    @Test(
        "paths find people in the value and the key, in lists and in documents inside of strings",
        arguments: [
            ("buyer", ["ann", "kim"]), ("$.buyer", ["ann", "kim"]), ("guests, /id", ["x", "y", "1"]),
            ("items.id", ["2"]), ("id", ["1"]), ("old.buyer, id", ["bob", "1"]), ("nobody", []), ("items", nil),
        ] as [(String, [String]?)])
    func fields(paths: String, subjects: [String]?) {
        let value = #"{"id":1,"buyer":"ann","guests":["x","y"],"items":[{"id":2,"n":3}],"old":"{\"buyer\":\"bob\"}"}"#
        #expect(topic.subjects(.field(paths), of: Record(key: #"{"buyer":"kim"}"#, json: value)) == subjects)
    }

    @Test(
        "a value that could hide the field is undecodable",
        arguments: ["buyer=ann", #"{"a":"{\"buyer\":"}"#])
    func undecodable(value: String) {
        #expect(topic.subjects(.field("buyer"), of: Record(key: "ann", json: value)) == nil)
        #expect(topic.subjects(.field("buyer"), of: Record(key: "ann", json: nil)) == [])
    }

    @Test("every occurrence of a repeated name is a subject, and NaN is none")
    func lenient() {
        let value = #"{"buyer":"ann","text":"\ud83d","buyer":NaN,"buyer":"bob"}"#
        #expect(topic.subjects(.field("buyer"), of: Record(json: value)) == ["ann", "bob"])
    }

    @Test("a numeric key is a subject although it fits another topic's schema", arguments: ["other-key", "sales-key"])
    func numberLikeTag(subject: String) {
        topic.register(.avro, #""long""#, under: SubjectName(subject))
        let subjects = topic.subjects(.key, of: Record(key: [0, 0, 0, 0, 1, 0x81, 0x82, 3], value: nil))
        #expect(subjects?.contains("25264643") == (subject == "other-key"))
    }

    @Test("a renamed field is found in old records, but not the same number in another kind of event")
    func renamed() throws {
        let texts = [
            "A { int32 n = 1; string user = 2; }", "A { int32 n = 1; string buyer = 2; }",
            "B { int32 x = 1; string y = 2; }",
        ]
        let versions = texts.map { topic.register(.protobuf, "syntax = 'proto3'; message \($0)") }
        let records = versions.map { Record(value: topic.tagged([0, 18, 1, 65], $0)) }
        #expect(records.map { topic.subjects(.field("buyer"), of: $0) } == [["A"], ["A"], []])
        let schemas = try versions.map { try topic.image.parse($0) }
        let reader = SubjectReader(.field("buyer"), versions: schemas) { _, _ in schemas[0] }
        #expect(reader.read(records[0]).subjects == [SharedBytes("A")])
    }

    @Test("a Protobuf field that only a later version has is not passed over")
    func laterField() {
        let old = topic.register(.protobuf, "syntax = 'proto3'; message A { int32 n = 1; }")
        topic.register(.protobuf, "syntax = 'proto3'; message A { int32 n = 1; string buyer = 2; }")
        #expect(topic.subjects(.field("buyer"), of: Record(value: topic.tagged([0, 18, 1, 65], old))) == nil)
    }

    @Test("several threads share one reader")
    func threads() async {
        let schema = topic.register(.avro, avroRecord("Sale", ["buyer": #""int""#]))
        let reader = SubjectReader(.field("buyer"), in: topic.scope, registry: topic.image)
        await withTaskGroup { group in
            for number in 0..<8 {
                let record = Record(value: topic.tagged([UInt8(2 * number)], schema))
                group.addTask {
                    (0..<200).allSatisfy { _ in reader.read(record).subjects == [SharedBytes("\(number)")] }
                }
            }
            for await isRight in group { #expect(isRight) }
        }
    }
}
