// SPDX-License-Identifier: Apache-2.0
import DuckDBProcess
import Iceberg
import TestDuckDB
import Testing

@Suite(.needsDuckDB)
struct QueryPlanTests {
    private static let name = TableName(namespace: "s", name: "t")
    private static let schema = IcebergSchema(fields: [field(1, "id", .int), field(2, "_timestamp", .timestamptz)])
    /// One without statistics, and one for each of the first days of January 2020.
    private static let files = (0...3).map { day in
        let times = ColumnStatistics(
            of: schema.fields[1], minimum: "2020-01-0\(day) 00:00:00+00", maximum: "2020-01-0\(day) 23:59:59.999+00")
        return DataFile(path: "", day: day, recordCount: 2, byteCount: 1, columns: day == 0 ? [] : [times])
    }

    @Test(
        "a query needs the files that any of its scans may get rows from",
        arguments: [
            ("DESCRIBE s.t", []), ("FROM s.t WHERE _timestamp >= '2020-01-02' AND _timestamp < '2020-01-03'", [0, 2]),
            ("WITH c AS (SELECT _timestamp::DATE AS d FROM s.t) FROM c WHERE d = '2020-01-03'", [0, 3]),
            ("FROM s.t a, s.t b WHERE a._timestamp < '2020-01-02' AND b._timestamp > '2020-01-03'", [0, 1, 3]),
            ("FROM s.t WHERE _timestamp > now() OR id = 1", [0, 1, 2, 3]),
            ("FROM (FROM s.t ORDER BY id LIMIT 1) WHERE _timestamp > now()", [0, 1, 2, 3]),
        ] as [(String, [Int])])
    func needs(text: String, days: [Int]) async throws {
        let query = try await Query(checking: text, by: Fixture().duckDB, limits: Fixture.limits)
        let plan = try await query.plan(on: [Self.name: Self.schema], limits: Fixture.limits)
        #expect(Self.files.filter { plan.needs($0, of: Self.name, schema: Self.schema) }.map(\.day) == days)
    }

    @Test(
        "in another time zone, a local day or time also needs the files of the days around it",
        arguments: [
            ("_timestamp::DATE = '2020-01-03'", 2), ("_timestamp::TIMESTAMP >= '2020-01-03 05:00:00'", 2),
            ("_timestamp >= '2020-01-03 05:00:00'", 2), ("_timestamp >= '2020-01-03 10:00:00'", 3),
        ])
    func timeZone(filter: String, firstDay: Int) async throws {
        let session = QuerySession(try Fixture().duckDB)
        session.timeZone = "Asia/Tokyo"
        let query = try await Query(checking: "FROM s.t WHERE \(filter)", in: session, limits: Fixture.limits)
        let plan = try await query.plan(on: [Self.name: Self.schema], limits: Fixture.limits)
        let days = Self.files.filter { plan.needs($0, of: Self.name, schema: Self.schema) }.map(\.day)
        #expect(days.contains(firstDay) && (filter.contains("::") || days.dropFirst().first == firstDay))
    }

    @Test("a query gives no answer without a file that it needs at the time of its run")
    func outdated() async throws {
        let query = try await Query(
            checking: "FROM s.t WHERE _timestamp < now()", by: Fixture().duckDB, limits: Fixture.limits)
        let table = LocalTable(schema: Self.schema, files: [], skipped: [Self.files[1]])
        await #expect(throws: DuckDBFault.planOutdated) {
            try await query.run(on: [Self.name: table], limits: Fixture.limits)
        }
    }
}
