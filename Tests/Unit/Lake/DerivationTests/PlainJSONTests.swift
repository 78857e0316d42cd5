// SPDX-License-Identifier: Apache-2.0

import Derivation
import LakeRows
import Primitives
import SchemaRegistry
import TestDuckDB
import Testing

@Suite(.serialized, .needsDuckDB) struct PlainJSONTests {
    private static let order = #"{"id":"o-1","total":2.5}"#

    @Test("a query names the fields of plain JSON, and a record that is no object fails")
    func columns() async throws {
        let shop = try Shop(fields: nil)
        let samples = [#"{"total":1}"#, Self.order].enumerated().map {
            InputBatches([SharedBytes($1)], partition: Int32($0))
        }
        let plan = try await shop.plan("SELECT (total * 2)::INT AS n FROM shop.orders", samples: samples)
        let values = [Self.order, #"{"id":7,"total":4,"new":1}"#, "hello"]
        let slice = try await shop.engine(plan).run([InputBatches(values.map { SharedBytes($0) })])
        #expect(slice.rows(plan) == [#"{"n":5}"#, #"{"n":8}"#])
        #expect(slice.failures.map(\.reason) == ["The value is not a JSON object, but the query reads its columns."])
    }

    @Test("a filter passes plain JSON on with the names that its fields have")
    func names() async throws {
        let shop = try Shop(fields: nil)
        let value = SharedBytes(#"{"id":1,"ID":2,"_key":"k","service.name":"a","is-gift":true,"b":[{"c.d":2.5}]}"#)
        let input = InputBatches([value])
        let plan = try await shop.plan("FROM shop.orders WHERE id = 1", samples: [input], format: nil)
        #expect(try await shop.engine(plan).run([input]).records.map(\.value) == [value])
    }

    @Test("a declared column has its type, and a value that does not fit it is null, as in the table")
    func declared() async throws {
        let shop = try Shop(fields: nil)
        shop.source.declaredTypes = DeclaredTypes(["total": "double"])
        let input = InputBatches(["9", #""n/a""#, #""10.5""#].map { SharedBytes(#"{"total":\#($0)}"#) })
        let plan = try await shop.plan("SELECT total > 9 AS large FROM shop.orders", samples: [input], format: nil)
        let slice = try await shop.engine(plan).run([input])
        #expect(slice.rows(plan) == ["false", "null", "true"].map { #"{"large":\#($0)}"# })
    }

    @Test(
        "a first JSON Schema breaks no query, not even one from before inferred columns",
        arguments: [("id", true), ("_value->>'id'", true), ("_value->>'id'", false)])
    func firstSchema(expression: String, infers: Bool) async throws {
        let shop = try Shop(fields: nil)
        if !infers { shop.source.inference = .never }
        let plain = SharedBytes(Self.order)
        let plan = try await shop.plan("SELECT \(expression) AS x FROM shop.orders", samples: [InputBatches([plain])])
        shop.register(SchemaDefinition(.json, #"{"type":"object","properties":{"id":{"type":"string"}}}"#))
        let framed = SharedBytes(SchemaTag.id(SchemaID(1)).bytes + plain.array)
        let slice = try await shop.engine(plan).run([InputBatches([plain, framed])])
        #expect(slice.rows(plan) == [#"{"x":"o-1"}"#, #"{"x":"o-1"}"#])
    }
}
