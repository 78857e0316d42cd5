// SPDX-License-Identifier: Apache-2.0
import DuckDBProcess
import Iceberg
import TestDuckDB
import Testing
import Text

/// Each case starts DuckDB, so they take turns.
@Suite(.serialized, .needsDuckDB)
struct DerivedQueryTests {
    private static let orders = TableName(namespace: "s", name: "o")
    private static let customers = TableName(namespace: "s", name: "c_current")
    private static let item = field(9, "element", .structure([field(10, "sku", .string), field(11, "n", .int)]))
    private static let schemas = [
        orders: IcebergSchema(fields: [
            field(1, "id", .int), field(2, "buyer", .int),
            field(3, "card", .structure([field(7, "kind", .string), field(8, "pin", .int)])),
            field(4, "items", .list(item)), field(5, "_value", .string),
        ]),
        customers: IcebergSchema(fields: [field(1, "cid", .long), field(2, "region", .string)]),
    ]

    private func analyze(_ text: String) async throws -> DerivedAnalysis {
        let query = try await DerivedQuery(parsing: text, by: Fixture().duckDB, limits: Fixture.limits)
        return try await query.analyze(streams: query.streams(), schemas: Self.schemas)
    }

    private func names(_ fields: Set<SourceField>) -> String {
        fields.map { ($0.path + $0.jsonPath).joined(separator: ".") }.sorted().joined(separator: "+")
    }

    @Test(
        "a query that looks at several records at once is refused with the reason",
        arguments: [
            ("SELECT geomean(id) FROM s.o", .aggregate), ("FROM (SELECT id FROM s.o GROUP BY ALL)", .aggregate),
            ("SELECT (SELECT max(id)) FROM s.o", .aggregate),
            ("FROM s.o PIVOT (count(*) FOR id IN (1))", .aggregate),
            ("SELECT 1 + lag(id) OVER () FROM s.o", .window), ("FROM (SELECT DISTINCT id FROM s.o)", .distinct),
            ("WITH w AS (FROM s.o) FROM W LIMIT 1", .limit), ("FROM s.o ORDER BY id", .order),
            ("FROM s.o TABLESAMPLE 1", .sample), ("SELECT id FROM s.o UNION ALL SELECT 1", .setOperation),
            ("FROM s.o, s.p", .twoStreams), ("WITH w AS (FROM s.o) FROM w a, w b", .selfJoin),
            ("FROM s.o FULL JOIN s.c_current ON cid = buyer", .outerJoin),
            ("FROM s.c_current SEMI JOIN s.o ON cid = buyer", .outerJoin),
            ("FROM s.c_current ASOF JOIN s.o ON cid > buyer", .positionalJoin),
            ("FROM s.o WHERE id IN (SELECT buyer FROM s.o)", .subquery),
        ] as [(String, StatefulFeature)])
    func stateful(text: String, feature: StatefulFeature) async {
        await #expect(throws: DerivedRefusal.needsState(feature)) { try await analyze(text) }
    }

    @Test(
        "a query that cannot be repeated or traced is refused with advice",
        arguments: [
            ("SELECT current_date FROM s.o", "_timestamp"), ("FROM s.o WHERE random() < 0.1", "hash("),
            ("SELECT rowid FROM s.o", "_offset"), ("FROM s.c_current", "one topic"), ("SELECT pin FROM s.o", "pin"),
            ("FROM s.o, read_text('x')", "only tables"), ("SELECT to_json(o) FROM s.o", "whole row"),
            (#"FROM (SELECT id AS "_.record" FROM s.o)"#, "Name the columns"),
        ])
    func invalid(text: String, advice: String) async {
        let refusal = await #expect(throws: DerivedRefusal.self) { try await analyze(text) }
        #expect(refusal?.description.contains(advice) == true, "\(String(describing: refusal))")
    }

    @Test(
        "each column names its sources, with = if it is a copy",
        arguments: [
            (
                "SELECT card.*, id::TEXT, id + buyer AS x, x + 'nan'::DOUBLE FROM s.o",
                "=card.kind =card.pin =id buyer+id buyer+id"
            ),
            ("WITH w(id, buyer) AS (SELECT card.pin, id FROM s.o) SELECT W.* FROM w", "=card.pin =id"),
            ("SELECT i.sku, place FROM s.o, unnest(items) WITH ORDINALITY t(i, place)", "=items.sku items"),
            ("SELECT unnest(items, recursive := true), items[id].n FROM s.o", "=items.sku =items.n id+items"),
            ("SELECT [[x + y + id FOR y IN [1]] FOR x IN [2]], if(card.pin > 1, 1, 2) FROM s.o", "id card.pin"),
            ("SELECT _value->'a'->>'$.b', _value->'a', _value->>'$..b' FROM s.o", "=_value.a.b _value.a _value"),
            (
                "SELECT (SELECT sum(i.n) FROM unnest(items) t(i) WHERE i.sku > '') FROM s.o WHERE id > 1",
                "items.n+items.sku"
            ),
            ("SELECT (SELECT count(*) FROM range(9) WHERE range < buyer) FROM s.o", "buyer"),
            ("SELECT id IN (SELECT cid FROM s.c_current WHERE region = 'a') FROM s.o", "cid+id+region"),
            ("SELECT word FROM s.o, (VALUES (1, 'one')) v(k, word) WHERE k = card.pin", "card.pin"),
            (
                "SELECT region, id FROM (FROM s.c_current ORDER BY 1 LIMIT 9) RIGHT JOIN s.o ON cid = buyer",
                "=region =id"
            ),
            ("SELECT v FROM s.o UNPIVOT (v FOR k IN (id, buyer))", "buyer+id"),
        ])
    func lineage(text: String, expected: String) async throws {
        let columns = try await analyze(text).columns.map { ($0.copyOf == nil ? "" : "=") + names($0.sources) }
        #expect(columns.joined(separator: " ") == expected)
    }

    @Test("text counts as rewritten unless it is passed on, compared or converted as a whole")
    func rewritten() async throws {
        let expected: KeyValuePairs = [
            "split_part(card.kind, ':', 2)": "card.kind", "card.kind[3:9]": "card.kind",
            "(_value->>'a')[2]": "_value.a", "card.kind->>'$..b'": "card.kind", "j.atom": "_value.list",
            "card.kind::STRUCT(a INT)": "card.kind", "[left(card.kind, x) FOR x IN [9]]": "card",
            "(SELECT string_agg(i.sku) FROM unnest(items) t(i))": "items.sku", "region": "_value.b",
            "card.kind::INT * 2": "", "card.kind = 'a'": "", "card.kind IN ('a', 'b')": "", "card.kind IS NULL": "",
            "coalesce(card.kind, '')": "", "if(o.id > 1, card.kind, '')": "", "{a: [card.kind]}": "", "o.id + 1": "",
        ]
        let analysis = try await analyze(
            "SELECT \(expected.map(\.key).joined(separator: ",")) FROM s.o, json_each(_value->'list') j, s.c_current "
                + "WHERE region = right(_value->>'b', 5)")
        for (column, (text, fields)) in zip(analysis.columns, expected) {
            #expect(names(column.rewritten) == fields, "\(text)")
        }
    }

    @Test("a join's key reveals the other side, and only the fields that matter are used")
    func join() async throws {
        let analysis = try await analyze(
            "SELECT cid, {a: [1.5]} AS b FROM (FROM s.o) JOIN s.c_current ON cid = buyer, unnest(items) WHERE card.pin > 0"
        )
        #expect(analysis.lookups == [Self.customers])
        #expect(analysis.mixedLookups.isEmpty)
        #expect(analysis.columns.map(\.name) == ["cid", "b"])
        #expect(
            analysis.columns[1].type == .structure([.init(name: "a", type: .list(.decimal(precision: 2, scale: 1)))]))
        #expect(names(analysis.columns[0].revealed) == "buyer+cid")
        #expect(analysis.equalities.map { names([$0.left, $0.right]) } == ["buyer+cid"])
        #expect(names(analysis.conditionFields) == "buyer+card.pin+cid")
        #expect(analysis.usedColumns(of: Self.orders) == ["buyer", "card", "items"])
    }

    @Test(
        "a step that would drop an unmatched record for its missing columns is noticed",
        arguments: [
            ("SELECT unnest(split(region, ',')) FROM s.o JOIN s.c_current ON cid = buyer", true),
            ("SELECT part FROM s.o JOIN s.c_current ON cid = buyer, unnest(split(region, ',')) t(part)", true),
            ("SELECT id FROM s.o JOIN s.c_current ON cid = buyer SEMI JOIN (VALUES ('a')) v(r) ON r = region", true),
            ("SELECT id FROM (FROM s.o JOIN s.c_current ON cid = buyer) JOIN (VALUES ('a')) v(r) ON r = region", true),
            ("SELECT unnest(items), region FROM s.o JOIN s.c_current ON cid = buyer", false),
            ("SELECT i.n, region FROM s.o JOIN s.c_current ON cid = buyer, unnest(items) t(i)", false),
            ("SELECT id FROM s.o JOIN s.c_current a ON a.cid = buyer JOIN s.c_current b ON b.region = a.region", false),
            (
                "SELECT (SELECT max(p) FROM unnest(split(region, ',')) t(p)) FROM s.o JOIN s.c_current ON cid = id",
                false
            ),
            ("SELECT unnest(split(region, ',')) FROM s.o LEFT JOIN s.c_current ON cid = buyer", false),
            ("SELECT p FROM s.o JOIN (SELECT cid, unnest(split(region, ',')) p FROM s.c_current) ON cid = id", false),
        ])
    func hiddenUnmatched(text: String, isHidden: Bool) async throws {
        #expect(try await analyze(text).hidesUnmatched == isHidden)
    }

    @Test("a lookup that is joined twice is mixed, and an alternative is not an equality")
    func mixed() async throws {
        let analysis = try await analyze(
            "SELECT a.cid FROM s.o JOIN s.c_current a ON a.cid = buyer OR id = 1, s.c_current b")
        #expect(analysis.mixedLookups == [Self.customers])
        #expect(analysis.equalities.isEmpty)
        #expect(names(analysis.columns[0].revealed) == "buyer+cid")
    }

    @Test(
        "an element of a list names a lookup's row only if the query has no other element",
        arguments: [
            ("SELECT i.n FROM s.o, unnest(items) a(i), s.c_current WHERE cid = i.n", 1),
            ("SELECT j.n FROM s.o, unnest(items) a(i), unnest(items) b(j), s.c_current WHERE cid = i.n", 0),
            ("SELECT items[2].n FROM s.o, s.c_current WHERE cid = items[1].n", 0),
        ])
    func elements(text: String, equalityCount: Int) async throws {
        let analysis = try await analyze(text)
        #expect(analysis.equalities.count == equalityCount)
        #expect(names(analysis.columns[0].sources) == "items.n")
    }

    @Test("each row of the rewritten query ends with its record")
    func traced() async throws {
        let analysis = try await analyze(
            "WITH w AS (SELECT id, i.n FROM (FROM s.o), unnest(items) t(i)) SELECT COLUMNS(*) + 1, '' FROM w; -- done")
        let fixture = try Fixture()
        var schema = try #require(Self.schemas[Self.orders])
        schema.fields.append(field(20, DerivedAnalysis.recordColumn, .long))
        let file = try await fixture.write(
            schema, #"{"1":1,"4":[{"11":3},{"11":4}],"20":70}"#, #"{"1":2,"4":[{"11":5}],"20":71}"#)
        let query = try await Query(checking: analysis.tracedText, by: fixture.duckDB, limits: Fixture.limits)
        let table = LocalTable(schema: schema, copies: [file.content])
        let rows = try await query.run(on: [Self.orders: table], limits: Fixture.limits).rows
        #expect(Set(rows) == [[2, 4, "", 70], [2, 5, "", 70], [3, 6, "", 71]])
    }
}
