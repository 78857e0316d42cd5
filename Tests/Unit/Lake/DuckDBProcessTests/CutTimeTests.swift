// SPDX-License-Identifier: Apache-2.0

import DuckDBProcess
import Iceberg
import TestDuckDB
import Testing
import Text

/// Each case starts DuckDB, so they take turns.
@Suite(.serialized, .needsDuckDB)
struct CutTimeTests {
    private static let schemas: [TableName: IcebergSchema] = {
        let mark = ColumnMark.cutTimes.text
        let members = [
            IcebergField(id: 5, name: "seen", type: .timestamp, doc: mark),
            IcebergField(id: 6, name: "due", type: .timestamp),
        ]
        let fields = [
            IcebergField(id: 1, name: "id", type: .long), IcebergField(id: 2, name: "t", type: .timestamptz, doc: mark),
            IcebergField(id: 3, name: "other", type: .timestamptz),
            IcebergField(id: 4, name: "part", type: .structure(members)),
            IcebergField(id: 7, name: "l", type: .list(IcebergField(id: 8, name: "e", type: .timestamptz)), doc: mark),
            IcebergField(id: 9, name: "_rest", type: .string),
        ]
        return [TableName(namespace: "s", name: "o"): IcebergSchema(fields: fields)]
    }()

    private static let exact: [String] = [
        "SELECT *, coalesce(t, other), t + INTERVAL 1 DAY FROM s.o WHERE t IS NOT NULL ORDER BY other, part.due LIMIT 5",
        "SELECT count(*), count(t), max(other), arg_max(t, id) FROM s.o WHERE t > now() - INTERVAL 1 HOUR",
        "SELECT id FROM s.o WHERE t >= '2027-01-05' AND t < other AND '2027-01-05' <= part.seen AND t <= now()",
        "SELECT t BETWEEN '2027-01-05' AND now(), t::DATE = '2027-01-05', epoch_ms(t), year(l[1]) FROM s.o",
        "SELECT date_trunc('hour', t), count(*) FROM s.o WHERE t >= current_date GROUP BY 1 ORDER BY 1",
        "SELECT max(date_trunc('microseconds', t)), count(DISTINCT t::DATE), first(t) FROM s.o",
        "SELECT a.t, lag(b.t) OVER (ORDER BY a.id) FROM s.o a JOIN s.o b ON a.id = b.id AND a.t >= b.other",
        "SELECT list_transform(l, lambda x: date_trunc('microseconds', x)) FROM s.o",
        "SELECT id FROM s.o WHERE t > current_timestamp - INTERVAL 1 DAY - INTERVAL 1 HOUR AND part.seen <= now()",
        "SELECT date_trunc('day', t) FROM s.o USING SAMPLE 5", "DESCRIBE s.o",
        "SELECT max(other) AS m FROM s.o WHERE t >= '2027-01-05' GROUP BY id ORDER BY m",
        "SELECT coalesce(_rest->>'t', date_trunc('microseconds', t)::VARCHAR)::TIMESTAMPTZ_NS AS n FROM s.o ORDER BY n",
    ]
    private static let inexact: [String] = [
        "SELECT id FROM s.o WHERE t = '2027-01-05'", "SELECT id FROM s.o WHERE t > '2027-01-05'",
        "SELECT id FROM s.o WHERE other >= t", "SELECT t BETWEEN '2027-01-05' AND '2027-01-06' FROM s.o",
        "SELECT id FROM s.o WHERE t IN (SELECT other FROM s.o)", "SELECT max(t) FROM s.o",
        "SELECT DISTINCT part FROM s.o", "SELECT count(DISTINCT t) FROM s.o", "SELECT t, count(*) FROM s.o GROUP BY t",
        "FROM s.o ORDER BY t DESC LIMIT 1", "SELECT arg_max(id, part.seen) FROM s.o",
        "SELECT row_number() OVER (PARTITION BY t) FROM s.o", "SELECT list(id ORDER BY t) FROM s.o",
        "SELECT a.id FROM s.o a JOIN s.o b ON a.t < b.t", "SELECT other FROM s.o EXCEPT SELECT t FROM s.o",
        "SELECT t FROM s.o UNION SELECT other FROM s.o", "SELECT epoch_ns(t) FROM s.o", "SELECT t - other FROM s.o",
        "WITH w AS (SELECT coalesce(t, other) + INTERVAL 1 DAY AS u FROM s.o) SELECT min(u) FROM w",
        "SELECT max(x) FROM s.o, unnest(l) u(x)", "SELECT list_filter(l, lambda x: x = other) FROM s.o",
        "SELECT id FROM s.o WHERE t > date_trunc('day', now()) - INTERVAL 1 DAY",
        "SELECT part.seen::TIMESTAMP_NS FROM s.o", "SELECT max(t) FROM s.o USING SAMPLE 5",
        "SELECT max(coalesce(t, date_trunc('day', t))) FROM s.o",
        "WITH RECURSIVE r AS (SELECT t FROM s.o UNION ALL SELECT t FROM r WHERE false) SELECT max(t) FROM r",
    ]
    private static let shown: [(String, String?)] = [
        ("SELECT id, t FROM s.o", "t"), ("SELECT * EXCLUDE (_rest) FROM s.o", "t"),
        ("SELECT part FROM s.o", "part.seen"), ("SELECT unnest(l) FROM s.o", "l"),
        ("SELECT t + INTERVAL 1 DAY FROM (FROM s.o) ORDER BY id LIMIT 1", "t"),
        ("SELECT first(t) FROM s.o WHERE date_trunc('day', t) = other", "t"),
        ("SELECT list_transform(l, lambda x: coalesce(x, date_trunc('day', x))) FROM s.o", "l"),
        ("FROM s.o", nil), ("FROM s.o UNION ALL FROM s.o", nil), ("FROM s.o USING SAMPLE 5", nil),
        ("SELECT t + INTERVAL 1 HOUR, _rest FROM s.o", "t"), ("SELECT a.t, b._rest FROM s.o a, s.o b", "t"),
        ("WITH w AS (FROM s.o) SELECT a.t, b._rest FROM w a, w b", "t"), ("SELECT first(t), last(_rest) FROM s.o", "t"),
        ("SELECT t, _rest FROM s.o UNION ALL SELECT t, '' FROM s.o", "t"),
        ("SELECT a.t, a._rest, b.id FROM s.o a, s.o b", nil), ("SELECT l[1], part.seen, _rest FROM s.o", nil),
        ("SELECT t, _rest FROM s.o", nil), ("DESCRIBE s.o", nil),
        ("SELECT date_trunc('microseconds', t), t::DATE, part.due, t IS NULL FROM s.o", nil),
        ("SELECT max(other), count(t) FROM s.o WHERE t >= '2027-01-05'", nil),
        ("SELECT CASE WHEN t < other THEN other END FROM s.o", nil),
        ("SELECT list_transform(l, lambda x: date_trunc('microseconds', x)) FROM s.o", nil),
    ]

    private func misuse(_ text: String, showsResult: Bool = false) async throws -> ColumnMisuse? {
        let query = try await DerivedQuery(parsing: text, by: Fixture().duckDB, limits: Fixture.limits)
        let marked = MarkedColumn.all(in: Self.schemas)
        return try await query.columnCheck.misuse(
            of: marked, on: Self.schemas, showsResult: showsResult, limits: Fixture.limits)
    }

    @Test("a query passes if the nanoseconds that a column lacks cannot change its result", arguments: exact)
    func allowed(text: String) async throws {
        #expect(try await misuse(text)?.problem == nil)
        // The check also passes a query that DuckDB would refuse.
        let query = try await Query(checking: text, by: Fixture().duckDB, limits: Fixture.limits)
        let tables = Self.schemas.mapValues { LocalTable(schema: $0, files: []) }
        #expect(try await !query.run(on: tables, limits: Fixture.limits).columns.isEmpty)
    }

    @Test("an answer has a cut time only beside its original", arguments: shown)
    func answer(text: String, path: String?) async throws {
        let problem = try await misuse(text, showsResult: true)?.problem
        #expect(problem == path.map { "its result would lack the nanoseconds of '\($0)'" })
    }

    @Test("any other query is refused", arguments: inexact)
    func refused(text: String) async throws {
        let found = try #require(try await misuse(text))
        let verb = text.contains("RECURSIVE") ? "may" : "would"
        #expect(found.problem.hasPrefix("its result \(verb) depend on the nanoseconds of"), "\(found.problem)")
    }
}
