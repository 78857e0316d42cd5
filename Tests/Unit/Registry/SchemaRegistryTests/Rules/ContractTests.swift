// SPDX-License-Identifier: Apache-2.0

import Primitives
import SchemaRegistry
import Testing
import Text

@Suite("Contracts")
struct ContractTests {
    private let avro: RuleSample
    private let protobuf: RuleSample
    private let json: RuleSample

    init() throws {
        avro = try RuleSample(
            .avro,
            """
            {"type": "record", "name": "Order", "namespace": "acme", "fields": [
              {"name": "id", "type": "long"},
              {"name": "ssn", "type": ["null", "string"], "confluent:tags": ["PII"]},
              {"name": "note", "type": ["null", "string"]},
              {"name": "rate", "type": "float"},
              {"name": "at", "type": {"type": "long", "logicalType": "timestamp-millis"}},
              {"name": "kind", "type": {"type": "enum", "name": "Kind", "symbols": ["A", "B"]}},
              {"name": "counts", "type": {"type": "map", "values": "int"}},
              {"name": "lines", "type": {"type": "array", "items":
                {"type": "record", "name": "Line", "fields": [{"name": "price", "type": "double"}]}}}]}
            """,
            record: """
                {"id": 7, "ssn": {"string": "123"}, "note": null, "rate": 0.1, "at": 1000, "kind": "B",
                 "counts": {"a": -1}, "lines": [{"price": 2.5}, {"price": -1}]}
                """)
        protobuf = try RuleSample(
            .protobuf,
            """
            syntax = "proto3";
            package acme;
            import "confluent/meta.proto";
            import "google/protobuf/timestamp.proto";
            import "google/protobuf/wrappers.proto";
            message Order {
              int64 id = 1; string ssn = 2 [(confluent.field_meta).tags = "PII"]; optional string note = 3;
              uint32 item_count = 4; Kind kind = 5; map<int32, string> names = 6; repeated Line lines = 7;
              Order parent = 8; google.protobuf.Timestamp at = 9; google.protobuf.Int32Value boxed = 10;
              string empty = 11;
            }
            message Line { double price = 1; }
            enum Kind { A = 0; B = 1; }
            """,
            record: """
                {"id": 7, "ssn": "123", "itemCount": 2, "kind": "B", "names": {"1": "a"},
                 "lines": [{"price": 2.5}, {"price": -1}], "at": "1970-01-01T00:00:01Z"}
                """)
        json = try RuleSample(
            .json,
            """
            {"type": "object", "definitions": {"Line": {"properties": {"price": {"type": "number"}}}}, "properties": {
              "id": {"type": "integer"}, "ssn": {"type": ["null", "string"], "confluent:tags": ["PII"]},
              "note": {"type": ["null", "string"]}, "lines": {"items": {"$ref": "#/definitions/Line"}}}}
            """,
            record: #"{"id": 7, "ssn": "123", "note": null, "lines": [{"price": 2.5}, {"price": -1}]}"#)
    }

    private var samples: [RuleSample] { [avro, protobuf, json] }

    private func field(_ expression: String, tags: JSONValue = []) throws -> Rule {
        try .condition(expression, ["type": "CEL_FIELD", "tags": tags])
    }

    @Test("a violation names the rule and what it asks")
    func message() throws {
        for sample in samples {
            #expect(try sample.violations(.condition("message.id == 7 && message.ssn == '123'")).isEmpty)
            #expect(
                try sample.violations(.condition("message.id >\n 7"), .condition("message.x", ["name": "other"])) == [
                    "The record breaks the rule 'check' (message.id > 7).",
                    "The record breaks the rule 'other' (a field or key does not exist).",
                ])
        }
    }

    @Test("Avro values are typed, in the way of any client")
    func avroValues() throws {
        let expression = "message.kind == 'B' && message.counts.a == -1 && message.note == null"
        #expect(try avro.outcome(of: expression) == .holds)
        for either in [
            "message.at == 1000", "message.at == timestamp(1)", "message.rate <= 0.1", "has(message.note)",
            "!has(message.note) || size(message.note) > 0",
        ] {
            #expect(try avro.violations(.condition(either)).isEmpty)
        }
        #expect(try avro.violations(.condition("message.at > timestamp(1)")).count == 1)
    }

    @Test("Protobuf fields have their declared names and their defaults")
    func protobufValues() throws {
        let expression = """
            type(message.item_count) == uint && message.kind == 1 && message.names[1] == 'a' && message.note == ''
            && !has(message.note) && has(message.id) && message.parent.parent.lines == [] && message.boxed == null
            && message.at == timestamp(1)
            """
        #expect(try protobuf.outcome(of: expression) == .holds)
        #expect(try protobuf.violations(field("name == 'item_count' ; value + 1 == 3")).isEmpty)
        #expect(try protobuf.violations(field("name == 'item_count' ; value + 1u == 3u")).isEmpty)
        #expect(try protobuf.violations(field("name == 'empty' ; value != ''")).count == 1)
        let old = try RuleSample(.protobuf, "message M { optional int32 n = 1 [default = -5]; }", record: "{}")
        #expect(try old.outcome(of: "message.n == -5") == .holds)
    }

    @Test("a field condition sees each primitive field with its record")
    func fields() throws {
        for (sample, name) in zip(samples, ["acme.Line.price", "acme.Line.price", "$.lines.price"]) {
            let expression = "name == 'price' && typeName == 'DOUBLE' && message.price == value ; value > 0"
            #expect(
                try sample.violations(field(expression)) == [
                    "The field '\(name)' breaks the rule 'check' (\(expression))."
                ])
            #expect(try sample.violations(field("name == 'note' ; false")).isEmpty)
            #expect(try sample.violations(field("1 / 0 == 1 ; false")).isEmpty)
        }
    }

    @Test("tags come from the schema and from its metadata")
    func tags() throws {
        for sample in samples {
            #expect(try sample.violations(field("value == '123' && tags == ['PII']", tags: ["PII"])).isEmpty)
            #expect(try sample.violations(field("size(value) == 9", tags: ["PII"])).count == 1)
            for (path, count) in [("**.price", 1), ("*.*.pri?e", 1), ("*.price", 0), ("**.rice", 0)] {
                #expect(try sample.violations(field("value > 0", tags: ["M"]), tags: [path: ["M"]]).count == count)
            }
        }
    }

    @Test("a condition is not judged on what a later transform has changed")
    func transforms() throws {
        let encrypt = try Rule.condition("", ["name": "hide", "kind": "TRANSFORM", "type": "ENCRYPT", "tags": ["PII"]])
        let rewrite = try Rule.condition("message", ["name": "rewrite", "kind": "TRANSFORM"])
        for sample in samples {
            for condition in [try .condition("size(message.ssn) == 9"), try field("false", tags: ["PII"])] {
                #expect(try sample.violations(condition, encrypt).isEmpty)
                #expect(try sample.violations(encrypt, condition).count == 1)
            }
            #expect(try sample.violations(.condition("size(message.ssn) == 9 && message.id > 7"), encrypt).count == 1)
            #expect(try sample.violations(.condition("message.id > 7"), rewrite).isEmpty)
            #expect(try sample.violations(rewrite, .condition("message.id > 7")).count == 1)
        }
    }

    @Test(
        "a semicolon in a string or a comment ends no guard",
        arguments: [
            ("message.ssn == 'a;b'", 1), ("message.ssn != 'a;b'", 0), (#"message.ssn == "a\";b""#, 1),
            ("message.ssn == '''a';b'''", 1), ("false // never; not once", 1), ("message.ssn != ';' ; false", 1),
            ("message.ssn == ';' ; false", 0), ("true ; message.ssn == ';'", 1),
        ])
    func semicolons(expression: String, violationCount: Int) throws {
        #expect(try json.violations(.condition(expression)).count == violationCount)
    }

    @Test("only rules that stop a write are enforced")
    func selection() throws {
        let cases: [([String: JSONValue], Int)] = [
            (["mode": "READ"], 0), (["disabled": true], 0), (["onFailure": "NONE"], 0), (["type": "OWN"], 0),
            (["mode": "WRITEREAD", "onFailure": "NONE,ERROR"], 0),
            (["mode": "WRITEREAD", "onFailure": "ERROR,NONE"], 1),
            (["onFailure": "DLQ"], 1), (["type": "cel"], 1),
        ]
        for (members, count) in cases { #expect(try json.violations(.condition("false", members)).count == count) }
        var ruleSet = RuleSet()
        ruleSet.domainRules = [try .condition("false")]
        for (place, isEmpty) in [
            ("ALL", false), ("SERVER", false), ("CLIENT", true), ("GATEWAY", true), ("NONE", true),
        ] {
            ruleSet.enableAt = place
            #expect(try json.contract(ruleSet).isEmpty == isEmpty)
        }
        ruleSet.enableAt = nil
        ruleSet.encodingRules = [try .condition("", ["kind": "TRANSFORM", "type": "ENCRYPT_PAYLOAD"])]
        #expect(try json.contract(ruleSet).isEmpty)
    }

    @Test("now is the time that the caller gives")
    func now() throws {
        #expect(try protobuf.violations(.condition("message.at <= now"), at: Timestamp(1000)).isEmpty)
        #expect(try protobuf.violations(.condition("message.at <= now"), at: Timestamp(999)).count == 1)
    }

    @Test("bytes that do not fit the schema are a violation, and no damage traps")
    func damage() throws {
        for sample in samples {
            var damaged = sample
            damaged.payload.removeLast()
            #expect(try damaged.violations(.condition("true")).first?.contains("does not fit its schema") == true)
            for place in sample.payload.indices {
                damaged.payload = sample.payload
                damaged.payload[place] ^= 0x85
                #expect(try damaged.violations(.condition("false"), field("value == value")).count >= 1)
            }
        }
    }
}
