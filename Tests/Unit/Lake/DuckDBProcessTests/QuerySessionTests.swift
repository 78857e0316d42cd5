// SPDX-License-Identifier: Apache-2.0
import DuckDBProcess
import Iceberg
import ResultRows
import TestDuckDB
import Testing
import Text

@Suite(.needsDuckDB)
struct QuerySessionTests {
    private static let schema = IcebergSchema(fields: [field(1, "id", .int)])

    private let fixture: Fixture
    private let session: QuerySession

    init() throws {
        fixture = try Fixture()
        session = QuerySession(fixture.duckDB, scratchFolder: fixture.path("cache"))
    }

    /// The query calls the table `s.t`.
    @discardableResult
    private func run(
        _ text: String, on table: LocalTable? = nil, into spool: ResultSpool? = nil,
        limits: QueryLimits = Fixture.limits
    ) async throws -> [[JSONValue]] {
        let tables = table.map { [TableName(namespace: "s", name: "t"): $0] } ?? [:]
        return try await Query(checking: text, in: session, limits: Fixture.limits)
            .run(on: tables, toleratesText: true, into: spool, limits: limits).rows
    }

    private func keepsProcess(through work: () async throws -> Void) async throws -> Bool {
        try await run("SELECT 1")
        let startCount = session.startCount
        try await work()
        session.endProcessIfUnfit()
        try await run("SELECT 1")
        return session.startCount == startCount
    }

    private func copy(of id: Int) async throws -> LocalTable {
        LocalTable(schema: Self.schema, copies: [try await fixture.write(Self.schema, #"{"1":\#(id)}"#).content])
    }

    @Test("answers, errors, plans and spooled results share one process, in which no table outlasts its query")
    func oneProcess() async throws {
        try await fixture.write("a", Self.schema, #"{"1":1}"#)
        let table = LocalTable(schema: Self.schema, files: [fixture.path("a")], in: fixture.path(""))
        try await run("FROM s.t", on: table)
        try await fixture.write("b", Self.schema, #"{"1":2}"#)
        let grown = LocalTable(schema: Self.schema, files: ["a", "b"].map(fixture.path), in: fixture.path(""))
        let isKept = try await keepsProcess {
            #expect(try await run("SELECT sum(id) FROM s.t", on: grown) == [[3]])
            for text in ["SELECT error('no') FROM s.t", "SELECT price FROM s.t", "SELECT FROM WHERE"] {
                await #expect(throws: DuckDBFault.self) { try await run(text, on: table) }
            }
            #expect(try await run("FROM range(1000)").count == Fixture.limits.rowCountMax)
            _ = try await Query(checking: "DESCRIBE s.t", in: session, limits: Fixture.limits)
                .plan(on: [TableName(namespace: "s", name: "t"): Self.schema], limits: Fixture.limits)
            for _ in 0..<3 {
                let spool = ResultSpool(in: fixture.path("cache"), sharing: .init(byteCountMax: 1 << 20), for: "ada")
                try await run("FROM s.t", on: grown, into: spool)
                #expect(try spool.read()?.values() == [[1], [2]])
            }
            let left = """
                CREATE TEMP TABLE rest AS \
                SELECT current_setting('disabled_optimizers'), count(*) FROM (SELECT view_name FROM duckdb_views \
                UNION ALL SELECT table_name FROM duckdb_tables WHERE table_name <> 'rest' \
                UNION ALL SELECT name FROM duckdb_variables() WHERE name NOT LIKE 'v%' \
                UNION ALL SELECT function_name FROM duckdb_functions() WHERE NOT internal)
                """
            let query = try await Query(checking: "FROM temp.rest", in: session, limits: Fixture.limits)
            #expect(try await query.run(on: [:], after: [left], limits: Fixture.limits).rows == [["", 0]])
        }
        #expect(isKept)
    }

    @Test("a process gets the files of its predecessor, so two tables can take turns")
    func alternating() async throws {
        let tables = [try await copy(of: 0), try await copy(of: 1)]
        for table in tables { try await run("FROM s.t", on: table) }
        let isKept = try await keepsProcess {
            for id in [0, 1, 0] {
                let rows = try await run("FROM s.t", on: tables[id])
                #expect(rows == [[.number("\(id)")]])
            }
        }
        #expect(isKept)
    }

    @Test("a file that has the path of a freed one is not taken for it, and a freed file ends the process")
    func reusedPath() async throws {
        for id in 0..<4 { #expect(try await run("FROM s.t", on: copy(of: id)) == [[.number("\(id)")]]) }
        #expect(try await !keepsProcess {})
    }

    @Test("a limit and a seed end the process, and the next query gets another")
    func ending() async throws {
        var brief = Fixture.limits
        brief.timeoutMilliseconds = 100
        for (text, limits) in [
            ("SELECT sum(hash(range)) FROM range(1000000000000000)", brief),
            ("SELECT len(repeat('x', 2000000000))", Fixture.limits),
            ("SELECT repeat('x', 400000) FROM range(10)", Fixture.limits), ("SELECT setseed(0.5)", Fixture.limits),
        ] {
            #expect(try await !keepsProcess { _ = try? await run(text, limits: limits) }, "\(text)")
        }
    }

    @Test("a revocation ends the running query and all later ones")
    func revocation() async throws {
        let endless = "SELECT sum(hash(range)) FROM range(1000000000000000)"
        let query = try await Query(checking: endless, in: session, limits: Fixture.limits)
        let task = Task { try await query.run(on: [:], limits: Fixture.limits) }
        await Task.yield()
        session.revoke()
        await #expect(throws: DuckDBFault.cancelled) { try await task.value }
        await #expect(throws: DuckDBFault.cancelled) { try await run("SELECT 1") }
    }

    @Test("several threads keep the order of spooled rows", arguments: ["", "UNION ALL FROM range(200000, 400000)"])
    func order(rest: String) async throws {
        var limits = Fixture.limits
        (limits.rowCountMax, limits.byteCountMax, limits.threadCount) = (.max, 1 << 30, 2)
        let spool = ResultSpool(in: fixture.path("cache"), sharing: .init(byteCountMax: 1 << 30), for: "ada")
        try await run("(SELECT 199999 - range AS n FROM range(200000) ORDER BY n) \(rest)", into: spool, limits: limits)
        var count = 0
        while let batch = try spool.read() {
            #expect(try batch.values().first == [.number("\(count)")])
            count += batch.rowCount
        }
        #expect(count == (rest.isEmpty ? 200_000 : 400_000))
    }

    @Test("definitions and a time zone end with their query")
    func definitions() async throws {
        func rows(of text: String, after definitions: [String] = []) async throws -> [[JSONValue]] {
            try await Query(checking: text, in: session, limits: Fixture.limits)
                .run(on: [:], after: definitions, limits: Fixture.limits).rows
        }
        #expect(try await rows(of: "FROM temp.names", after: ["CREATE TEMP TABLE names AS SELECT 'a'"]) == [["a"]])
        await #expect(throws: DuckDBFault.self) { try await rows(of: "FROM temp.names") }
        let day = "SELECT (TIMESTAMPTZ '2027-01-05 23:30:00Z')::DATE"
        session.timeZone = "Europe/Rome"
        #expect(try await rows(of: day) == [["2027-01-06"]])
        await #expect(throws: DuckDBFault.self) { try await rows(of: "SELECT error('fails')") }
        session.timeZone = nil
        #expect(try await rows(of: day) == [["2027-01-05"]])
    }
}
