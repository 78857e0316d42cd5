// SPDX-License-Identifier: Apache-2.0

import PortalService
import ResultRows
import TestDuckDB
import Testing

@Suite("all rows of a query", .needsDuckDB, .timeLimit(.minutes(5)))
struct QueryRowsTests {
    @Test("a reader gets all rows in parts, and an error instead of an early end once it is overdue")
    func parts() async throws {
        try await TestPortal.with(lake: ["myelin.lake.duckdb.location": installedDuckDB]) { portal, ann in
            let (sql, text) = (portal.service.sql, "SELECT range AS id, repeat('x', 100) AS note FROM range(30000)")
            let (columns, types) = try await sql.describe(text, in: nil, for: ann, from: "")
            #expect(columns == ["id", "note"] && types == ["BIGINT", "VARCHAR"])

            let rows = try await sql.rows(of: text, in: nil, for: ann, from: "")
            var ids: [String] = []
            while let batch = try await rows.next() {
                let found = batch.filter { $0.kind == .number }.map(batch.text)
                #expect(found.count == batch.rowCount && found.count < 15_000)
                ids += found
            }
            let hasAll = ids == (0..<30_000).map(String.init)
            #expect(hasAll && rows.rowCount == 30_000)

            let late = try await sql.rows(of: text, in: nil, for: ann, from: "")
            #expect(try await late.next() != nil)
            portal.pass(seconds: 86_400)
            for _ in 0..<2 { await #expect(throws: QueryRows.Abandoned.self) { try await late.next() } }
        }
    }
}
