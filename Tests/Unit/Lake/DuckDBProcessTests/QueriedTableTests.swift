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

    private func run(_ text: String, _ fields: [IcebergField], _ lines: String...) async throws -> QueryResult {
        let fixture = try Fixture()
        let schema = IcebergSchema(fields: fields + Self.own)
        let file = try await fixture.write(schema, lines.joined(separator: "\n")).content
        let query = try await Query(checking: text, by: fixture.duckDB, limits: Fixture.limits)
        return try await query.run(
            on: [query.tables[0]: LocalTable(schema: schema, copies: [file])], toleratesText: true,
            limits: Fixture.limits)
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
            try await run("FROM a.b", [field(1, "n", .long)], "{}").columns == ["n", "_partition", "_rest", "_value"])
    }
}
