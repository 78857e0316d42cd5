// SPDX-License-Identifier: Apache-2.0

import DuckDBProcess
import Iceberg
import TestDuckDB
import Testing
import Text

/// Each case starts DuckDB, so they take turns.
@Suite(.serialized, .needsDuckDB)
struct ColumnCheckTests {
    private static let orders = TableName(namespace: "s", name: "o")
    private static let schema = IcebergSchema(fields: [
        field(1, "id", .long), field(2, "name", .string), field(3, "v", .string), field(4, "ts", .string),
        field(5, "items", .list(field(6, "element", .structure([field(7, "p", .string), field(8, "q", .string)])))),
        field(9, "l", .list(field(10, "element", .string))), field(11, "card", .string),
        field(12, "amount", .decimal(precision: 38, scale: 4)), field(13, "paid", .timestamptz),
        field(14, "due", .date), field(15, "seen", .timestamp),
    ])
    private static let marked = [
        MarkedColumn(table: orders, path: ["v"], mark: ColumnMark(textOf: [.numbers, .strings])),
        MarkedColumn(table: orders, path: ["ts"], mark: ColumnMark(textOf: [.times, .strings])),
        MarkedColumn(table: orders, path: ["items", "p"], mark: ColumnMark(textOf: [.numbers, .strings])),
        MarkedColumn(table: orders, path: ["l"], mark: ColumnMark(textOf: [.numbers, .strings])),
        MarkedColumn(table: orders, path: ["card"], mark: nil),
    ]

    private static let exact = [
        "SELECT *, coalesce(v, 'none'), {a: v}, 'nan'::DOUBLE FROM s.o WHERE name > 'a' ORDER BY id LIMIT 5",
        "SELECT v::VARCHAR, count(*), count(ts), arg_max(ts, id), string_agg(ts) FROM s.o GROUP BY 1 ORDER BY 2",
        "SELECT DISTINCT ON (id) v, card FROM s.o", "SELECT card, count(DISTINCT v::DOUBLE) FROM s.o GROUP BY card",
        "SELECT (SELECT count(*) FROM s.o b WHERE length(a.v) > b.id) FROM s.o a, unnest([a.ts])",
        "SELECT (SELECT DISTINCT id FROM s.o b WHERE length(a.v) > b.id ORDER BY id LIMIT 1) FROM s.o a",
        "SELECT (SELECT count(*) FROM s.o b WHERE EXISTS (FROM s.o c WHERE length(b.v) + length(a.v) > c.id)) FROM s.o a",
        "FROM s.o a, (WITH t AS MATERIALIZED (FROM s.o WHERE length(a.v) > id) SELECT count(*) FROM t JOIN t u USING (id))",
        "SELECT id FROM s.o WHERE v = 'n/a' OR v IN ('', 'NaN') OR ts <> '' OR v IS NULL OR 'x' IN l",
        "SELECT max(TRY_CAST(v AS DOUBLE)), sum(nullif(v, 'n/a')::DOUBLE), min(CAST(ts AS TIMESTAMPTZ)) FROM s.o",
        "SELECT v::VARCHAR AS t FROM s.o WHERE v LIKE '1%' AND length(v) > 1 AND (v->>'a') > 'a' ORDER BY t, upper(v)",
        "SELECT v::DOUBLE AS a, a + 1, ts::VARCHAR AS t, TRY_CAST(ts AS DATE) AS d FROM s.o WHERE a > 1 AND t > d::TEXT",
        "SELECT max(items[1].q), max(list_transform(l, lambda x: x::INT)) FROM s.o",
        "SELECT id FROM s.o a WHERE EXISTS (FROM s.o b WHERE b.id = a.id AND length(a.v) > 1)",
        "SELECT lag(name) OVER (PARTITION BY v::DOUBLE ORDER BY id) AS n FROM s.o, json_each(ts) ORDER BY n",
        "SELECT v FROM s.o UNION ALL SELECT ts FROM s.o",
        "FROM (PIVOT (SELECT id, v FROM s.o) ON v IN ('a', 'b') USING count(*))",
        "SELECT a.card, length(a.card::VARCHAR) FROM s.o a JOIN s.o b USING (card) WHERE a.card IS NOT NULL",
        "SELECT id // 2, 'http://a' FROM s.o", "DESCRIBE s.o", "SELECT v, misspelled FROM s.o",
    ]
    private static let wrong: [(String, String)] = [
        ("SELECT id FROM s.o WHERE v > '10'", "compare 'v' as text (line 1, column 26)"),
        ("SELECT id FROM s.o WHERE v > 10", "Cannot compare values of type VARCHAR"),
        ("SELECT w::DOUBLE AS w FROM (SELECT v AS w FROM s.o) WHERE w > '10'", "compare 'v'"),
        ("SELECT id::TEXT AS v FROM s.o WHERE v > '10'", "compare 'v'"),
        ("SELECT id FROM s.o WHERE v IN ('9', '10')", "compare 'v'"),
        ("SELECT count(DISTINCT v) FROM s.o", "group 'v'"), ("SELECT DISTINCT ts FROM s.o", "group 'ts'"),
        ("SELECT v, count(*) FROM s.o GROUP BY ALL", "group 'v'"), ("SELECT mode(v) FROM s.o", "group 'v'"),
        ("SELECT coalesce(v, '0'), count(*) FROM s.o GROUP BY ROLLUP (1)", "group 'v'"),
        ("SELECT name FROM s.o UNION SELECT v FROM s.o", "group 'v'"),
        ("SELECT count(*) OVER (PARTITION BY v) FROM s.o", "group 'v'"),
        ("SELECT list_distinct(l) FROM s.o", "group 'l'"),
        ("SELECT v FROM s.o a WHERE EXISTS (FROM s.o b WHERE length(a.v) > b.id) GROUP BY v", "group 'v'"),
        ("FROM s.o a, (SELECT count(*) FROM s.o b WHERE length(a.v) > b.id GROUP BY b.v)", "group 'v'"),
        ("FROM s.o a, (SELECT DISTINCT b.v FROM s.o b WHERE length(a.v) > b.id)", "group 'v'"),
        ("SELECT (SELECT count(DISTINCT b.v) FROM s.o b WHERE length(a.v) > b.id) FROM s.o a", "group 'v'"),
        ("FROM s.o a, (SELECT count(*) OVER (PARTITION BY b.v) FROM s.o b WHERE length(a.v) > b.id)", "group 'v'"),
        ("SELECT (SELECT count(*) FROM (SELECT DISTINCT v FROM s.o) WHERE length(a.v) > 1) FROM s.o a", "group 'v'"),
        ("SELECT (SELECT count(*) FROM s.o b WHERE a.v IS NOT DISTINCT FROM b.v) FROM s.o a", "'v' as text"),
        ("FROM s.o a, (FROM s.o b JOIN s.o c ON b.v IS NOT DISTINCT FROM c.v WHERE length(a.v) > 1)", "compare 'v'"),
        ("SELECT a.id FROM s.o a JOIN s.o b ON a.v IS NOT DISTINCT FROM b.v", "compare 'v'"),
        ("SELECT id FROM s.o WHERE v = 12", "convert 'v'"),
        ("SELECT id FROM s.o WHERE ts = '2027-01-05 12:00'", "compare 'ts'"),
        ("SELECT id FROM s.o WHERE ts BETWEEN '2027' AND '2028'", "compare 'ts'"),
        ("SELECT max(V) FROM s.o", "order 'v'"), ("SELECT arg_min(id, v) FROM s.o", "order 'v'"),
        ("SELECT greatest(v, '0') FROM s.o", "order 'v'"), ("SELECT list_max(l) FROM s.o", "order 'l'"),
        ("FROM s.o ORDER BY 3", "order 'v'"), ("SELECT id FROM s.o x ORDER BY x", "order 'v'"),
        ("SELECT c FROM s.o t(a, b, c) ORDER BY c", "order 'v'"), ("SUMMARIZE s.o", "'v' as text"),
        ("SELECT rank() OVER (ORDER BY ts) FROM s.o", "order 'ts'"),
        ("SELECT list(id ORDER BY ts) FROM s.o", "order 'ts'"),
        ("WITH t AS (SELECT v AS w FROM (FROM s.o)) SELECT min(w) FROM t", "order 'v'"),
        ("WITH t AS (SELECT coalesce(v, '0') AS w FROM s.o) SELECT w FROM t WHERE w < '5'", "compare 'v'"),
        ("SELECT name FROM s.o UNION ALL SELECT v FROM s.o ORDER BY 1", "order 'v'"),
        ("SELECT CASE WHEN id > 1 THEN v ELSE '' END AS w FROM s.o ORDER BY w", "order 'v'"),
        ("SELECT max(item.p) FROM (SELECT unnest(items) AS item FROM s.o)", "order 'items.p'"),
        ("SELECT list_filter(l, lambda x: x > '5') FROM s.o", "compare 'l'"),
        ("SELECT a.id FROM s.o a JOIN s.o b ON a.name = b.v", "compare 'v'"),
        ("SELECT a.id FROM s.o a JOIN s.o b USING (v)", "compare 'v'"),
        ("SELECT id FROM s.o WHERE name IN (SELECT v FROM s.o)", "compare 'v'"),
        ("SELECT name FROM s.o EXCEPT SELECT v FROM s.o", "compare 'v'"),
        ("SELECT v[1:2] FROM s.o", "read 'v'"),
        ("SELECT id FROM s.o WHERE card = '4711'", "compare 'card'"),
        ("SELECT id FROM s.o WHERE card LIKE '47%'", "read 'card'"),
        ("SELECT amount // 5 FROM s.o", "trunc(a / b)"),
    ]

    @Test(
        "the columns of a result that have marked values are known",
        arguments: [
            ("SELECT id, v, v::VARCHAR, coalesce(v, 'x'), items FROM s.o ORDER BY name LIMIT 3", Set([1, 3, 4])),
            ("WITH t AS (SELECT DISTINCT ON (id) v w FROM s.o) SELECT 1, w FROM t UNION ALL SELECT 2, 'a'", Set([1])),
        ])
    func outputs(text: String, positions: Set<Int>) async throws {
        let query = try await Query(checking: text, by: try Fixture().duckDB, limits: Fixture.limits)
        let schemas = [Self.orders: Self.schema]
        #expect(try await query.columnCheck.outputs(of: Self.marked, on: schemas, limits: Fixture.limits) == positions)
    }

    private func misuse(_ text: String, timeoutMilliseconds: Int = Fixture.limits.timeoutMilliseconds) async throws
        -> ColumnMisuse?
    {
        let query = try await DerivedQuery(parsing: text, by: Fixture().duckDB, limits: Fixture.limits)
        var limits = Fixture.limits
        limits.timeoutMilliseconds = timeoutMilliseconds
        return try await query.columnCheck.misuse(of: Self.marked, on: [Self.orders: Self.schema], limits: limits)
    }

    @Test("a query may select, count and cast a marked column, and pass it to a function of text", arguments: exact)
    func allowed(query: String) async throws { #expect(try await misuse(query)?.problem == nil) }

    @Test("a query that compares, orders, groups or joins it is refused, wherever it has passed it", arguments: wrong)
    func refused(query: String, problem: String) async throws {
        let found = try #require(try await misuse(query))
        #expect(found.problem.contains(problem), "\(found.problem)")
        #expect((found.column == nil) == query.contains("//"))
    }

    @Test("a query that reads no marked column needs no process, so it passes without any time")
    func free() async throws {
        let query = "SELECT count(*), max(name) FROM s.o WHERE name = 'http://a'"
        #expect(try await misuse(query, timeoutMilliseconds: 0) == nil)
        await #expect(throws: DuckDBFault.timedOut) { try await misuse("SELECT v FROM s.o", timeoutMilliseconds: 0) }
    }

    @Test(
        "a literal is refused if a cast would change it",
        arguments: [
            ("amount = '9.00001'", "round '9.00001' to a DECIMAL(38, 4)"), ("'1.4' <= id", "to an integer"),
            ("id IN ('1', '14e-1')", "round '14e-1'"), ("id + 1 BETWEEN '0' AND ' 1.5'", "to an integer"),
            ("nullif(id, '1.4') IS NULL", "to an integer"), ("CASE id WHEN '.5' THEN true END", "to an integer"),
            ("EXISTS (FROM (SELECT id AS name FROM s.o) WHERE name = '1.4')", "to an integer"),
            ("paid = '2026-01-01T00:00:00.123456789Z'", "6 decimal places"), ("due >= '2026-01-01 12:00'", "to a date"),
            ("paid::DATE = '2026-01-01 12:00'", "to a date"), ("seen < '2026-01-01 12:00:00+02'", "drop the offset"),
            ("paid >= TIMESTAMPTZ '2027-01-05 10:00:00.123456002'", "6 decimal places"),
            ("paid < '2027-01-05 10:00:00.123456002'::TIMESTAMPTZ", "6 decimal places"),
        ])
    func roundedLiteral(condition: String, problem: String) async throws {
        let found = try #require(try await misuse("SELECT id FROM s.o WHERE \(condition)"))
        #expect(found.problem.contains(problem) && found.column == nil, "\(found.problem)")
    }

    @Test("a literal passes if it keeps its value, or if the author has asked for the cut")
    func keptLiteral() async throws {
        let query = """
            SELECT '1.4'::INT AS a, a + 1, DATE '2026-01-01 12:00' FROM s.o WHERE amount + 1 = '9.001' AND id / 2 = '0.1'
            AND upper(name) = '1.4' AND date_trunc('hour', paid) = '2026-01-01 12:00:00+02'
            AND paid::TIMESTAMP_NS = '2026-01-01 00:00:00.123456789'
            """
        #expect(try await misuse(query)?.problem == nil)
    }

    @Test("ordinary literals need no process")
    func freeLiterals() async throws {
        let query = """
            SELECT id FROM s.o WHERE name IN ('1.4', '12:30') AND amount >= '9.5' AND id = '1.0' AND due = '2026-01-01'
            AND paid BETWEEN '2026-01-01 12:00' AND '2026-01-01T13:00:00.123456000+02:00' AND (name->>'a') = '1.4'
            AND paid > TIMESTAMPTZ '2026-01-01 12:00'
            """
        #expect(try await misuse(query, timeoutMilliseconds: 0) == nil)
    }
}
