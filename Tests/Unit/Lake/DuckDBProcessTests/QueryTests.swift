// SPDX-License-Identifier: Apache-2.0
import DuckDBProcess
import Foundation
import Iceberg
import TestDuckDB
import Testing
import Text

@Suite(.needsDuckDB)
struct QueryTests {
    private func run(_ text: String, on tables: [TableName: LocalTable] = [:], limits: QueryLimits = Fixture.limits)
        async throws -> QueryResult
    {
        try await Query(checking: text, by: Fixture().duckDB, limits: Fixture.limits).run(on: tables, limits: limits)
    }

    @Test("a query names its tables, and joins them")
    func join() async throws {
        let fixture = try Fixture()
        let schema = IcebergSchema(fields: [field(1, "id", .int), field(2, "price", .float)])
        try await fixture.write("a", schema, #"{"1":1,"2":0.1}"#, #"{"1":2,"2":"-Infinity"}"#)
        let query = try await Query(
            checking: """
                WITH RECURSIVE Ids AS (SELECT 1 AS id UNION ALL SELECT id + 1 FROM ids WHERE id < 2)
                SELECT id, price, '
                .print NaN "\\' AS text, 2::HUGEINT << 100 AS big FROM ids JOIN Shop.Orders USING (id)
                WHERE id NOT IN (SELECT id FROM memory.temp.empty) ORDER BY id DESC; -- the end
                """, by: fixture.duckDB, limits: Fixture.limits)
        #expect(query.tables.map(\.description) == ["shop.orders", "temp.empty"])
        let result = try await query.run(
            on: [
                query.tables[0]: LocalTable(schema: schema, files: [fixture.path("a")]),
                query.tables[1]: LocalTable(schema: schema, files: []),
            ], limits: Fixture.limits)
        #expect(result.columns == ["id", "price", "text", "big"])
        #expect(result.types == ["INTEGER", "FLOAT", "VARCHAR", "HUGEINT"])
        let rest: [JSONValue] = ["\n.print NaN \"\\", .number("2535301200456458802993406410752")]
        #expect(result.rows == [[2, "-Infinity"] + rest, [1, .number("0.1")] + rest])
        #expect(!result.isCutOff)
    }

    @Test("a value is spelled alike at any depth")
    func nestedValues() async throws {
        let text = """
            SELECT t, [t], MAP {'k': [t]}, [{'a, (b': t, 'text': t::VARCHAR, 'e': 'x'::ENUM('x', ')'), 'f': 0.1::FLOAT,
                'in': {'amount': 1.5::DECIMAL(38, 9), 'price': 1.5::DECIMAL(20, 4)}}]
            FROM (SELECT TIMESTAMPTZ '2027-01-31 18:00:00+00' AS t)
            """
        let result = try await Query(checking: text, by: Fixture().duckDB, limits: Fixture.limits)
            .run(on: [:], limits: Fixture.limits)
        let time = #""2027-01-31T18:00:00Z""#
        let members = #""text":"2027-01-31 18:00:00+00","e":"x","f":0.1,"in":{"amount":1.5,"price":1.5000}"#
        #expect(
            result.rows.first?.map(\.text)
                == [time, "[\(time)]", #"{"k":[\#(time)]}"#, #"[{"a, (b":\#(time),\#(members)}]"#])
    }

    @Test("a query reads copies that no folder lists")
    func unnamedFiles() async throws {
        let fixture = try Fixture()
        let schema = IcebergSchema(fields: [field(1, "id", .int)])
        let bytes = try await fixture.write(schema, #"{"1":3}"#).content.read()
        let copies = try (0..<200).map { _ in try UnnamedFile(bytes, in: fixture.path("cache")) }
        #expect(try FileManager.default.contentsOfDirectory(atPath: fixture.path("cache")).isEmpty)
        let tables = [TableName(namespace: "shop", name: "orders"): LocalTable(schema: schema, copies: copies)]
        #expect(try await run("SELECT sum(id) FROM shop.orders", on: tables).rows == [[600]])
    }

    @Test(
        "all but one SELECT of tables is refused",
        arguments: [
            ("SELECT 1; SELECT 2", "one SELECT"), ("SET threads = 9", "one SELECT"), (".print x", "syntax error"),
            ("WITH x AS (COPY (SELECT 1) TO 'out.csv') SELECT 1", "only read"),
            ("SELECT (SELECT 1 FROM range(1), read_text('notes.txt'))", "read_text is not available"),
            ("FROM 'orders.parquet'", "no table orders.parquet"),
            ("SELECT 'threads'.Current_Setting()", "not available"),
            ("FROM (WITH pg_settings AS (SELECT 1) SELECT 1), pg_settings", "no table pg_settings"),
            ("WITH RECURSIVE pg_settings AS (FROM pg_settings UNION SELECT 1) SELECT 1", "no table pg_settings"),
            ("SHOW threads", "SHOW is not"),
        ])
    func refusal(text: String, cause: String) async throws {
        let fault = await #expect(throws: DuckDBFault.self) {
            try await Query(checking: text, by: Fixture().duckDB, limits: Fixture.limits)
        }
        #expect(fault?.description.contains(cause) == true, "\(String(describing: fault))")
    }

    @Test(
        "an error names its line and column in the author's text",
        arguments: [
            ("SELECT 'ää',\n  'é' FROM range(1) WHERE AND", "(line 2, column 27)"),
            ("SELECT 'ää', price FROM range(1)", "(line 1, column 14)"),
            ("SELECT range,\n\n ('x' || range)::INT FROM range(1)", "(line 3, column 16)"),
            ("SELECT 1\nFROM orders", "(line 2, column 6)"),
        ])
    func place(text: String, place: String) async throws {
        let fault = await #expect(throws: DuckDBFault.self) { try await run(text) }
        #expect(fault?.description.contains(place) == true, "\(String(describing: fault))")
    }

    @Test("an error within a macro of the portal names no place of the query")
    func placeInMacro() async throws {
        let text = "SELECT json_extract_string('{}', [[1]]) AS a_name_that_makes_the_query_longer_than_the_macro"
        let query = try await Query(checking: text, by: Fixture().duckDB, limits: Fixture.limits)
        let fault = await #expect(throws: DuckDBFault.self) {
            try await query.run(on: [:], toleratesText: true, limits: Fixture.limits)
        }
        let message = try #require(fault?.description)
        #expect(message.hasPrefix("Binder Error") && !message.contains("(line "), "\(message)")
    }

    @Test("the further lines of an error are indented with spaces")
    func indentedError() async throws {
        let fault = await #expect(throws: DuckDBFault.self) { try await run("SELECT 1 + 'a'::VARCHAR") }
        let message = try #require(fault?.description)
        #expect(message.contains("\n  Candidate functions") && !message.contains("\t"), "\(message)")
    }

    @Test("a result is cut off at its rows or bytes, and says so")
    func cutOff() async throws {
        let long = try await run("FROM range(1000000000000)")
        #expect(long.rows.count == 100 && long.isCutOff)
        let wide = try await run("SELECT repeat('x', 400000) FROM range(10)")
        #expect(wide.rows.count == 2 && wide.isCutOff)
    }

    @Test("a query that runs away is ended by its time, its memory or its caller")
    func runaway() async throws {
        let endless = "SELECT sum(hash(range)) FROM range(1000000000000000)"
        var brief = Fixture.limits
        brief.timeoutMilliseconds = 100
        await #expect(throws: DuckDBFault.timedOut) { try await run(endless, limits: brief) }
        await #expect(throws: DuckDBFault.outOfMemory) { try await run("SELECT len(repeat('x', 2000000000))") }
        let query = try await Query(checking: endless, by: Fixture().duckDB, limits: Fixture.limits)
        let task = Task { try await query.run(on: [:], limits: Fixture.limits) }
        task.cancel()
        await #expect(throws: DuckDBFault.cancelled) { try await task.value }
    }

    @Test("a fault does not show where the files are")
    func lostFile() async throws {
        let table = LocalTable(schema: IcebergSchema(fields: [field(1, "id", .int)]), files: ["/nowhere/a"])
        await #expect(throws: DuckDBFault.failed("a file of the table could not be read")) {
            try await run("FROM a.b", on: [TableName(namespace: "a", name: "b"): table])
        }
    }
}
