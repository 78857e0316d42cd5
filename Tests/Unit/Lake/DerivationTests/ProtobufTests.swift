// SPDX-License-Identifier: Apache-2.0

import Derivation
import DuckDBProcess
import Primitives
import SchemaRegistry
import TestDuckDB
import Testing
import Text

@Suite(.serialized, .needsDuckDB) struct ProtobufTests {
    private let shop: Shop

    init() throws { shop = try Shop() }

    private func plan(_ columns: String, key: String? = nil, after present: String? = nil) async throws
        -> DerivationPlan
    {
        try await shop.plan(
            "SELECT \(columns) FROM shop.orders", key: key, columns: shop.source.columns(sampling: []),
            format: .protobuf, present: present)
    }

    private func schema(_ columns: String, after present: String? = nil) async throws -> String {
        try #require(try await plan(columns, after: present).schema(forTopic: "shop.copy"))
    }

    @Test("every type keeps its value, and zero is not null")
    func types() async throws {
        let cases = [
            ("false", "false"), ("0::INT", "0"), ("NULL::INT", "null"), ("(-5)::BIGINT", "-5"), ("''", #""""#),
            ("18446744073709551615::UBIGINT", "18446744073709551615"), ("0.1::FLOAT", "0.1"), ("-2.5::DOUBLE", "-2.5"),
            ("-1.28", "-1.28"), ("0.00::DECIMAL(9,2)", "0.00"), ("'ab'::BLOB", #""YWI=""#),
            ("DATE '1969-12-31'", #""1969-12-31""#), ("TIME '00:00:01.5'", #""00:00:01.500000""#),
            ("TIMESTAMPTZ '1969-12-31 23:59:59.25Z'", #""1969-12-31T23:59:59.250Z""#), ("[1, -2]", "[1,-2]"),
            ("MAP {'a': 0}", #"{"a":0}"#), ("[{a_b: 1, c: ['x']}]", #"[{"a_b":1,"c":["x"]}]"#),
            ("MAP {'': {a: NULL::INT}}", #"{"":{"a":null}}"#),
        ]
        let plan = try await plan(cases.enumerated().map { "\($1.0) AS c_\($0)" }.joined(separator: ","))
        let record = try #require(
            try await shop.engine(plan).run([InputBatches(shop.orders(notes: ["a"]))]).records.first)
        #expect(record.value.array.starts(with: [0, 0, 0, 0, 7, 0]))
        let row = plan.row(of: record)
        #expect(cases.indices.map { row["c_\($0)"]?.text } == cases.map(\.1))
    }

    @Test(
        "a value that Protobuf cannot hold is a dead letter",
        arguments: [
            "[nullif(id, 1)]", "MAP {'a': nullif(id, 1)}", "(-id)::DECIMAL(20,0)", "DATE '9999-12-31' + id::INT",
            "TIMESTAMP '0001-01-01' - to_microseconds(id)",
        ])
    func misfits(value: String) async throws {
        let slice = try await shop.engine(plan("\(value) AS v")).run([InputBatches(shop.orders(notes: ["a", "b"]))])
        #expect(slice.origins == [0] && slice.errors == ["1 ConversionError"])
    }

    @Test("edits keep the number of each field, use no number twice, and are compatible with all earlier schemas")
    func edits() async throws {
        let edits = [
            "id::INT AS id, note, {a: 1, b: {c: 2}} AS place", "1.5 AS total, id, {d: 'x', a: 1} AS place", "id",
            "1 AS note, 1.25 AS total, {b: 'x'} AS place, id",
        ]
        var texts: [String] = []
        for columns in edits { texts.append(try await schema(columns, after: texts.last)) }
        let lines = texts[3].split(separator: "\n").map { String($0.drop(while: \.isWhitespace)) }
        let expected = [
            "package shop.copy;", "reserved 2, 3, 4;", "optional int32 note = 5;", "PlaceValue place = 7;",
            "optional int64 id = 1;", "optional string b = 4;",
        ]
        #expect(Set(expected).subtracting(lines) == [], "\(texts[3])")
        let schemas = try texts.map { try ProtobufSchema(SchemaSource($0)) }
        for (index, reader) in schemas.enumerated() {
            #expect(schemas[..<index].allSatisfy { reader.incompatibilities(readingDataOf: $0).isEmpty })
        }
        #expect(try await schema(edits[3], after: texts[3]) == texts[3], "a worker has to find the same numbers")
    }

    @Test(
        "a result or an edit that readers would get wrong is refused",
        arguments: [
            ("id > 0 AS id", "is int64 in the output's schema, and would become bool"), ("id::INT AS id", "int32"),
            ("[note] AS note", "repeated string"), ("[[id]] AS l", "directly within another"),
            ("1 AS a_b, 2 AS aB", "cannot tell 'a_b' from 'aB'"), ("id + 1", "name of a Protobuf field"),
        ])
    func refusals(columns: String, cause: String) async throws {
        let present = try await schema("id, note")
        let refusal = await #expect(throws: DerivedRefusal.self) { try await plan(columns, after: present) }
        #expect(refusal?.description.contains(cause) == true, "\(String(describing: refusal))")
    }

    @Test("a key has to be a value that a mask recognizes in its field")
    func keys() async throws {
        _ = try await plan("id::UBIGINT AS k", key: "k")
        await #expect(throws: DerivedRefusal.self) { try await plan("_timestamp AS k", key: "k") }
    }
}
