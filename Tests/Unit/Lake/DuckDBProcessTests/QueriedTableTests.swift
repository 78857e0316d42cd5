// SPDX-License-Identifier: Apache-2.0
import DuckDBProcess
import Iceberg
import TestDuckDB
import Testing
import Text

@Suite("A table with inferred columns, as a query sees it", .needsDuckDB)
struct QueriedTableTests {
    private static let own = [
        field(20, "_partition", .int), IcebergField(id: 21, name: "_rest", type: .string, doc: "inferred"),
        field(22, "_value", .string),
    ]

    /// A column of integers, and its overflow column.
    private static func numbers(from id: Int) -> [IcebergField] {
        let column = field(id, "n", .long)
        return [
            column,
            IcebergField(id: id + 1, name: "n__2", type: .decimal(precision: 38, scale: 9), doc: column.overflowNote),
        ]
    }

    private func run(_ text: String, _ fields: [IcebergField], _ lines: String...) async throws -> QueryResult {
        let fixture = try Fixture()
        let schema = IcebergSchema(fields: fields + Self.own)
        let file = try await fixture.write(schema, lines.joined(separator: "\n")).content
        let query = try await Query(checking: text, by: fixture.duckDB, limits: Fixture.limits)
        return try await query.run(
            on: [query.tables[0]: LocalTable(schema: schema, copies: [file])], toleratesText: true,
            limits: Fixture.limits)
    }

    @Test("a sum includes the overflow columns of version 0.6.0, also within lists and maps")
    func overflows() async throws {
        let items = field(3, "items", .list(field(4, "element", .structure(Self.numbers(from: 5)))))
        let map = IcebergType.map(
            key: field(8, "key", .string), value: field(9, "value", .structure(Self.numbers(from: 10))))
        let result = try await run(
            "SELECT sum(n), sum(items[1].n), sum(byday['a'].n) FROM a.b",
            Self.numbers(from: 1) + [items, field(7, "byday", map)],
            #"{"1":1,"3":[{"5":10}],"7":[{"k":"a","v":{"10":100}}]}"#,
            #"{"2":"0.5","3":[{"6":"0.25"}],"7":[{"k":"a","v":{"11":"100"}}]}"#, "{}")
        #expect(result.rows == [[.number("1.5"), .number("10.25"), 200]])
    }

    @Test("a query of _value keeps its aliases, and passes over text")
    func value() async throws {
        let result = try await run(
            "SELECT upper(_value->>'store') AS store, count(*) FROM a.b WHERE store = 'ROME' GROUP BY store",
            [field(1, "store", .string)], #"{"1":"Rome","22":"{\"store\":\"Rome\"}"}"#, #"{"22":"hello"}"#)
        #expect(result.rows == [["ROME", 1]])
    }

    @Test("a star begins with the data")
    func star() async throws {
        #expect(try await run("FROM a.b", [], "{}").columns == ["_value", "_partition", "_rest"])
        #expect(
            try await run("FROM a.b", Self.numbers(from: 1), "{}").columns == ["n", "_partition", "_rest", "_value"])
    }
}
