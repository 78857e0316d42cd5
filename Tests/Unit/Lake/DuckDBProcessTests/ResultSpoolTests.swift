// SPDX-License-Identifier: Apache-2.0
import DuckDBProcess
import ResultRows
import TestDuckDB
import Testing
import Text

@Suite(.needsDuckDB)
struct ResultSpoolTests {
    private let fixture: Fixture
    private let room = ResultSpool.Room(byteCountMax: 2 << 20)

    init() throws { fixture = try Fixture() }

    private func spool(_ text: String, rowCountMax: Int = .max, for account: String = "ada") async throws -> (
        rows: ResultSpool, isCutOff: Bool
    ) {
        var limits = Fixture.limits
        (limits.rowCountMax, limits.byteCountMax) = (rowCountMax, room.byteCountMaxOfAccount)
        let spool = ResultSpool(in: fixture.path("cache"), sharing: room, for: account)
        let result = try await Query(checking: text, by: fixture.duckDB, limits: limits)
            .run(on: [:], into: spool, limits: limits)
        #expect(result.rows.isEmpty)
        return (spool, result.isCutOff)
    }

    private func rows(of spool: ResultSpool) throws -> [[JSONValue]] {
        var rows: [[JSONValue]] = []
        while let part = try spool.read() { rows += try part.values() }
        return rows
    }

    @Test("a spool gives back all rows in order, also one that is longer than two of its parts")
    func allRows() async throws {
        let length = { (row: Int) in row == 500 ? 600_000 : 300 }
        let (spool, isCutOff) = try await spool(
            "SELECT range, repeat('x', if(range = 500, 600000, 300)), 0.1::FLOAT FROM range(1000)")
        let expected: [[JSONValue]] = (0..<1_000).map {
            [.number("\($0)"), .string(String(repeating: "x", count: length($0))), .number("0.1")]
        }
        let isSame = try rows(of: spool) == expected
        #expect(isSame && !isCutOff && spool.rowCount == 1_000)
    }

    @Test("a result that is larger than the query's memory has all its rows")
    func beyondMemory() async throws {
        var limits = Fixture.limits
        (limits.rowCountMax, limits.byteCountMax, limits.threadCount) = (.max, 1 << 30, 2)
        let spool = ResultSpool(in: fixture.path("cache"), sharing: .init(byteCountMax: 1 << 30), for: "ada")
        let text = "SELECT repeat('x', 2000) || range FROM range(80000)"
        let result = try await Query(checking: text, by: fixture.duckDB, limits: limits)
            .run(on: [:], into: spool, limits: limits)
        #expect(spool.rowCount == 80_000 && !result.isCutOff)
    }

    @Test("no character of a value is quoted or escaped twice, and an error after many rows fails the query")
    func asPrinted() async throws {
        let special = try await spool(#"SELECT 'a,"b' || chr(10) || '#\é', NULL"#).rows
        #expect(try rows(of: special) == [["a,\"b\n#\\é", .null]])
        let fault = await #expect(throws: DuckDBFault.self) {
            try await spool("SELECT if(range < 50000, range, error('late')) FROM range(60000)")
        }
        #expect(fault?.description.contains("late") == true)
    }

    @Test("a limit of rows cuts nothing off, and a result beyond the room does")
    func limits() async throws {
        let first = try await spool("FROM range(9)", rowCountMax: 2)
        #expect(try rows(of: first.rows) == [[0], [1]] && !first.isCutOff)
        first.rows.close()
        #expect(try await spool("SELECT repeat('x', 1000) FROM range(2000)").isCutOff)
    }

    @Test("spools share their room until they are closed, and a closed one does not pass for an ended one")
    func sharedRoom() async throws {
        let text = "SELECT repeat('x', 1000) FROM range(1450)"
        let first = try await spool(text).rows
        await #expect(throws: DuckDBFault.crowded) { try await spool(text, for: "bob") }
        first.close()
        #expect(throws: DuckDBFault.cancelled) { try first.read() }
        #expect(try await rows(of: spool(text).rows).count == 1_450)
    }

    @Test("an account that has used up its share leaves room for others, and still gets small results without a file")
    func shareOfAccount() async throws {
        let large = try await spool("SELECT repeat('x', 1500000)").rows
        let text = "SELECT repeat('x', 400000)"
        await #expect(throws: DuckDBFault.crowded) { try await spool(text) }
        #expect(try await spool(text, for: "bob").rows.hasFile)
        let small = try await spool("FROM range(2)").rows
        #expect(try !small.hasFile && rows(of: small) == [[0], [1]])
        // The room is free as soon as the last row has been read.
        #expect(try rows(of: large).count == 1 && !large.hasFile)
        #expect(try await spool(text).rows.rowCount == 1)
    }

    @Test("a row that cannot be read refuses the query before any row is read")
    func unreadableRow() async throws {
        let fault = await #expect(throws: DuckDBFault.self) {
            try await spool("SELECT (repeat('[', range * 999 + 1) || repeat(']', range * 999 + 1))::JSON FROM range(2)")
        }
        #expect(fault?.description.contains("nested too deeply") == true)
    }
}
