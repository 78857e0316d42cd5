// SPDX-License-Identifier: Apache-2.0

import Primitives
import RecordBatch
import RecordPrivacy
import SchemaRegistry
import Testing
import Text

@Suite("Keys and headers of masked records")
struct KeyAndHeaderTests {
    private let topic = Topic()
    private let value = #"{"id":"a-b","name":"Ann","email":"lee7@example.com","card":"4111 2222","pin":42,"n":7}"#
    private let fields = "name, email, card, pin"

    @Test(
        "a plain key stays only where the portal would show it",
        arguments: [
            ("a-b", "a-b"), ("order-8", "order-8"), ("7", "7"), ("8", "8"), ("42", nil), ("41112222", nil),
            ("941112222", nil),
            ("ann-8", nil), ("Lee_7", nil), ("pin:42", nil), ("card-11122", nil), ("lee7@example.com", nil),
            ("other", nil),
            ("\0\0\0\0\0\0\0\u{7}", nil), (#"{"card":1,"shop":2}"#, #"{"card":null,"shop":2}"#),
            (#"{"user":"LEE7@example.com","shop":"x"}"#, #"{"user":null,"shop":"x"}"#),
            (#"{"lee7@example.com":1}"#, nil),
        ] as [(String, String?)])
    func plainKeys(key: String, masked: String?) throws {
        let record = try #require(try topic.mask(Record(key: key, json: value), fields))
        #expect(record.key?.string == masked)
    }

    @Test("a key that is a masked text is taken away, even if it is JSON", arguments: [#"{"a":1}"#, "[true]", "true"])
    func wholeKeys(key: String) throws {
        let value: JSONValue = ["name": .string(key)]
        let record = try #require(try topic.mask(Record(key: key, json: value.text), fields))
        #expect(record.key == nil)
    }

    @Test("the bare key of a tombstone is taken away, and a structured one is masked by its names")
    func tombstones() throws {
        #expect(try topic.mask(Record(key: "41112222", json: nil), fields) == Record(json: nil))
        #expect(
            try topic.mask(Record(key: #"{"id":1,"pin":2}"#, json: nil), fields)?.key?.string == #"{"id":1,"pin":null}"#
        )
    }

    @Test("a reader of a compacted topic stops before a deletion whose key it may not get")
    func lostDeletions() throws {
        topic.keepsDeletions = true
        let text = topic.register(.avro, #""string""#, under: "sales-key")
        let first = Batch(of: [Record(key: "order-8", json: value), Record(key: #"{"id":8}"#, json: nil)])
        for key in [SharedBytes("order-8"), try topic.encode(#""order-8""#, text)] {
            let masked = topic.mask([first, Batch(of: [Record(key: key, value: nil)], at: 2)], fields)
            #expect(masked.end == .lostDeletion(Offset(2)) && masked.nextOffset == Offset(2))
        }
    }

    @Test("keys that are declared visible are the same on a record and its deletion, and lose only masked fields")
    func visibleKeys() throws {
        (topic.showsKeys, topic.keepsDeletions) = (true, true)
        let text = try topic.encode(#""other""#, topic.register(.avro, #""string""#, under: "sales-key"))
        let same = [
            SharedBytes("other"), SharedBytes("42"), [0, 0, 0, 0, 0, 0, 0, 7], [0, 0, 0, 9, 0, 0, 0, 7], text,
        ]
        let cases = same.map { ($0, $0) } + [(SharedBytes(#"{"n":42,"pin":2}"#), SharedBytes(#"{"n":42,"pin":null}"#))]
        for (key, shown) in cases {
            #expect(try topic.mask(Record(key: key, value: SharedBytes(value)), fields)?.key == shown)
            #expect(try topic.mask(Record(key: key, value: nil), fields)?.key == shown)
        }
        #expect(try topic.mask(Record(key: #"{"pin":2"#, json: value), fields)?.key == nil)
    }

    @Test("a key with a schema is blanked within that schema")
    func taggedKeys() throws {
        let text = topic.register(.avro, #""string""#, under: "sales-key")
        let pair = topic.register(
            .protobuf, "syntax = 'proto3'; message K { int64 a = 1; string b = 2; }", under: "sales-key")
        let cases = [
            (text, #""lee7@example.com""#, #""""#), (text, #""a-b""#, #""a-b""#),
            (pair, #"{"a":"41112222","b":"x"}"#, #"{"b":"x"}"#),
        ]
        for (schema, key, masked) in cases {
            let record = try topic.mask(Record(key: topic.encode(key, schema), value: SharedBytes(value)), fields)
            #expect(try topic.decode(record?.key, schema).text == masked)
        }
    }

    @Test("a key whose schema is missing is asked for, and then taken away")
    func missingKeySchema() throws {
        let record = Record(key: [0, 0, 0, 0, 9, 2, 83], value: SharedBytes("{}"))
        #expect(topic.mask([Batch(of: [record])], fields, isLatest: false).end == .missingSchema(.id(SchemaID(9))))
        #expect(try topic.mask(record, fields) == Record(json: "{}"))
    }

    @Test(
        "a header is emptied if it is masked, binary, the reason of a failure, or repeats a masked value",
        arguments: [
            ("E-Mail", "S", ""), ("trace", "00-42ab-01", "00-42ab-01"), ("who", "for ANN only", ""), ("code", "42", ""),
            ("url", "/cards/4111-2222", ""), ("raw", "\u{1}", ""),
            ("user", #"{"pin":1,"n":2}"#, #"{"pin":null,"n":2}"#),
            ("user", #"{"a":"lee7\u0040example.com"}"#, #"{"a":null}"#), ("seen-lee7@example.com", "1", nil),
            ("myelin.dead.letter.reason", "S", ""), ("__connect.errors.exception.stacktrace", "S", ""),
            ("kafka_dlt-exception-message", "S", ""), ("__streams.errors.exception", "a.B: S", ""),
            ("__streams.errors.exception", "a.B", "a.B"), ("__dlq.errors.message", "S", ""), ("reason", "P", "P"),
        ] as [(String, String, String?)])
    func headers(name: String, content: String, masked: String?) throws {
        var record = Record(json: value)
        record.headers = [RecordHeader(key: SharedBytes(name), value: SharedBytes(content))]
        #expect(try #require(try topic.mask(record, fields)).headers.first?.value?.string == masked)
    }

    @Test("the mask of a derived record's subjects alone takes nothing but subjects in clear text")
    func clearSubjects() throws {
        let name = SubjectStamps.headerName
        let clear = Record(key: "opaque", json: "not JSON", [name: SharedBytes("ann@example.com")])
        #expect(try topic.mask(clear, name) == Record(key: "opaque", json: "not JSON", [name: []]))
        let stamp = try #require(SubjectStamps(secret: 5).stamp(7, at: .empty))
        let stamped = Record(key: "opaque", json: "{}", [name: stamp])
        #expect(try topic.mask(stamped, name) == stamped)
    }

    @Test("what the key or a header hides is not repeated by the others")
    func repeats() throws {
        let record = Record(
            key: #"{"pin":"KEYPIN","x":"HEADERCARD"}"#, json: "{}",
            ["a": SharedBytes("HEADERCARD"), "b": SharedBytes("KEYPIN"), "card": SharedBytes("HEADERCARD")])
        #expect(
            try topic.mask(record, fields)
                == Record(key: #"{"pin":null,"x":null}"#, json: "{}", ["a": [], "b": [], "card": []]))
    }
}
