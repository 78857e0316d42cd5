// SPDX-License-Identifier: Apache-2.0

import Derivation
import DuckDBProcess
import Primitives
import SchemaRegistry
import TestDuckDB
import Testing
import Text

@Suite(.serialized, .needsDuckDB) struct OutputTests {
    @Test("each type of SQL becomes Avro that the registry's decoder reads back")
    func types() async throws {
        let cases: KeyValuePairs = [
            "id = 0": "true", "id = 1": "false", "(-128)::TINYINT": "-128", "NULL::INT": "null", "NULL": "null",
            "(-9223372036854775808)::BIGINT": "-9223372036854775808",
            "18446744073709551615::UBIGINT": "18446744073709551615", "0.1::FLOAT": "0.1", "-2.5::DOUBLE": "-2.5",
            "'nan'::DOUBLE": #""NaN""#, "'-inf'::FLOAT": #""-Infinity""#, "1.28": "1.28", "-1.29": "-1.29",
            "-0.05::DECIMAL(2,2)": "-0.05", "repeat('9',38)::HUGEINT": String(repeating: "9", count: 38),
            "repeat('a',17) || '\"' || repeat('b',20)": #""aaaaaaaaaaaaaaaaa\"bbbbbbbbbbbbbbbbbbbb""#,
            "note": #""é\"\\\n\u0000😀""#, "'ab'::BLOB": #""ab""#, "to_json({a:1})": #""{\"a\":1}""#,
            "DATE '1969-12-31'": #""1969-12-31""#, "TIME '01:02:03.5'": #""01:02:03.500000""#,
            "_timestamp": #""1970-01-01T00:00:01.000000Z""#,
            "TIMESTAMP_MS '2027-01-02 03:04:05'": #""2027-01-02T03:04:05.000000""#, "INTERVAL 2 DAY": #""2 days""#,
            "[[1,NULL],[],NULL]": "[[1,null],[],null]",
            "range(126)": JSONValue.array((0..<126).map { JSONValue($0) }).text,
            "MAP{1:{a:[1.5]},2:NULL}": #"{"1":{"a":[1.5]},"2":null}"#,
            "{a:{b:NULL::INT},c:''}": #"{"a":{"b":null},"c":""}"#,
        ]
        let shop = try Shop()
        let columns = cases.enumerated().map { "\($1.key) AS c\($0)" }.joined(separator: ",")
        let plan = try await shop.plan("SELECT \(columns) FROM shop.orders")
        let slice = try await shop.engine(plan).run([InputBatches(shop.orders(notes: ["é\"\\\n\0😀"]))])
        let record = try #require(slice.records.first)
        #expect(record.key == SharedBytes("k0"))
        #expect(record.value.array.starts(with: [0, 0, 0, 0, 7]))
        let row = plan.row(of: record)
        for (index, (sql, expected)) in cases.enumerated() { #expect(row["c\(index)"]?.text == expected, "\(sql)") }
        let schema = try JSONValue(parsing: #require(try plan.schema(forTopic: "shop.1st-orders")))
        #expect(schema["namespace"] == "shop._1st_orders")
    }

    @Test("an output with a JSON Schema has its id, and only values that the schema allows")
    func jsonSchema() async throws {
        let shop = try Shop()
        let columns =
            "id, 1 / id AS share, 1.5 AS d, NULL AS n, _timestamp AS t, DATE '2027-01-02' AS day, [{a: note}] AS l, "
            + "MAP{'k': true} AS m, '[1]'::JSON AS j"
        let plan = try await shop.plan("SELECT \(columns) FROM shop.orders", format: .json)
        let slice = try await shop.engine(plan).run([InputBatches(shop.orders(notes: ["a", "b"]))])
        #expect(slice.errors == ["0 ConversionError"])
        let record = try #require(slice.records.first)
        let expected =
            #"{"id":1,"share":1,"d":1.5,"n":null,"t":"1970-01-01T00:00:01Z","day":"2027-01-02","l":[{"a":"b"}],"#
            + #""m":{"k":true},"j":[1]}"#
        #expect(record.value.array == [0, 0, 0, 0, 7] + Array(expected.utf8))
        #expect(plan.row(of: record).text == expected)
        let schema = try ParsedSchema(.json, SchemaSource(#require(try plan.schema(forTopic: "shop.shares"))))
        _ = try schema.payload(of: plan.row(of: record), message: [0])
        #expect(throws: (any Error).self) { try schema.payload(of: ["l": [["a": 1]]], message: [0]) }
    }

    @Test("each type of SQL becomes plain JSON")
    func plainTypes() async throws {
        let cases: KeyValuePairs = [
            "id = 0": "true", "NULL::INT": "null", "(-9223372036854775808)::BIGINT": "-9223372036854775808",
            "18446744073709551615::UBIGINT": "18446744073709551615", "0.1::FLOAT": "0.1", "12::DOUBLE": "12",
            "1.1::DOUBLE * 3": "3.3000000000000003", "'nan'::DOUBLE": #""NaN""#, "'-inf'::FLOAT": #""-Infinity""#,
            "19.5::DECIMAL(38,9)": "19.5", "100::DECIMAL(38,9)": "100", "-0.05::DECIMAL(2,2)": "-0.05",
            "0::DECIMAL(2,2)": "0", "note": #""é\"\\\n\u0000😀""#, "'ab'::BLOB": #""YWI=""#,
            #"'{"a": [1]}'::JSON"#: #"{"a":[1]}"#, "DATE '1969-12-31'": #""1969-12-31""#,
            "TIME '01:02:03.5'": #""01:02:03.500""#, "_timestamp": #""1970-01-01T00:00:01Z""#,
            "TIMESTAMP '1927-01-02 03:04:05.000006'": #""1927-01-02T03:04:05.000006""#,
            "[[1,NULL],[],NULL]": "[[1,null],[],null]",
            "MAP{1:{a:[1.5]},2:NULL}": #"{"1":{"a":[1.5]},"2":null}"#,
        ]
        let shop = try Shop()
        let columns = cases.enumerated().map { #"\#($1.key) AS "c \#($0)""# }.joined(separator: ",")
        let plan = try await shop.plan("SELECT \(columns) FROM shop.orders", format: nil)
        let slice = try await shop.engine(plan).run([InputBatches(shop.orders(notes: ["é\"\\\n\0😀"]))])
        let members = cases.enumerated().map { #""c \#($0)":\#($1.value)"# }.joined(separator: ",")
        #expect(slice.records.map { String(decoding: $0.value.array, as: UTF8.self) } == ["{\(members)}"])
    }

    @Test(
        "a key of plain JSON has the text of its field, by which masks find it",
        arguments: [("19.5::DECIMAL(38,9)", "19.5"), ("_timestamp", "1970-01-01T00:00:01Z"), ("to_json([id])", "[0]")])
    func plainKeys(column: String, key: String) async throws {
        let shop = try Shop()
        let plan = try await shop.plan("SELECT \(column) AS k FROM shop.orders", key: "k", format: nil)
        let slice = try await shop.engine(plan).run([InputBatches(shop.orders(notes: [""]))])
        let record = try #require(slice.records.first)
        let field = try #require(plan.row(of: record)["k"])
        #expect(record.key == SharedBytes(key) && (field.stringValue ?? field.text) == key)
    }

    @Test("a join and an unnest keep the order of the input, and see the lookups that were set last")
    func lookups() async throws {
        let shop = try Shop()
        let plan = try await shop.plan(
            "SELECT region, unnest(split(note,' ')) AS word FROM shop.orders JOIN shop.customers_current USING (id)",
            key: "Region")
        let engine = shop.engine(plan)
        let input = InputBatches(try shop.orders(notes: ["a b", "c", "d"]))
        await engine.setLookups(try await shop.customers(regions: ["north", "south", "east", "west", "west"]))
        let slice = try await engine.run([input])
        #expect(slice.origins == [0, 0, 1, 2])
        #expect(slice.records.map { plan.row(of: $0)["word"] } == ["a", "b", "c", "d"])
        #expect(slice.records.last?.key == SharedBytes("east"))

        await engine.setLookups(try await shop.customers(regions: ["moved"]))
        #expect(try await engine.run([input]).records.map(\.key) == [SharedBytes("moved"), SharedBytes("moved")])

        await engine.setLookups(try await shop.customers(regions: ["north"], column: "area"))
        await #expect(throws: DerivationFault.lookupChanged(Shop.customers)) { try await engine.run([input]) }
    }

    @Test("a column without an Avro name and an unknown key are refused")
    func refusals() async throws {
        let shop = try Shop()
        for (column, key, advice) in [("id + 1", nil, "with AS"), ("id", "note", "which has id")] {
            let refusal = await #expect(throws: DerivedRefusal.self) {
                try await shop.plan("SELECT \(column) FROM shop.orders", key: key)
            }
            #expect(refusal?.description.contains(advice) == true)
        }
    }
}
