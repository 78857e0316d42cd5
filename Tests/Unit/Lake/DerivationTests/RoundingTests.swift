// SPDX-License-Identifier: Apache-2.0

import Derivation
import DuckDBProcess
import Iceberg
import Primitives
import SchemaRegistry
import TestDuckDB
import Testing
import Text

@Suite(.serialized, .needsDuckDB) struct RoundingTests {
    private static let limits = QueryLimits(
        timeoutMilliseconds: 120_000, memoryBytes: 128 << 20, threadCount: 1, rowCountMax: 1, byteCountMax: 1 << 20)

    /// Why the query stops at the second of two records; nil if it passes both.
    private func stop(of query: String, at values: [SharedBytes], in shop: Shop) async throws -> String? {
        let plan = try await shop.plan("SELECT \(query)")
        let engine = shop.engine(plan)
        let slice = try await engine.run([InputBatches(values)])
        let outgrowth = try await engine.outgrowth(in: InputBatches(values, from: Offset(1)))
        #expect(slice.origins == (outgrowth == nil ? [0, 1] : [0]) && slice.failures.isEmpty)
        let isAccepted = (try? shop.source.requireExactValues(of: [InputBatches(values)], in: plan)) != nil
        #expect(isAccepted == (outgrowth == nil))
        return outgrowth.map { DerivationFault.outgrown($0).description }
    }

    @Test(
        "a query stops before a number that a double would round, unless it casts the column",
        arguments: [
            ("* FROM shop.orders", "n::DOUBLE"), ("id FROM shop.orders WHERE n > 0", "n::DOUBLE"),
            ("n::BIGINT AS n FROM shop.orders", "n::DOUBLE"), ("items FROM shop.orders", "x.price::DOUBLE"),
            ("id, items[1].size AS size FROM shop.orders", nil), ("n::DOUBLE AS n FROM shop.orders", nil),
            ("n::DOUBLE AS n, n + 1 AS more FROM shop.orders", "n::DOUBLE"),
            ("* EXCLUDE (items) REPLACE (n::DOUBLE AS n) FROM shop.orders", nil),
            ("list_transform(items, lambda x: x.size) AS sizes FROM shop.orders", nil),
            ("list_transform(items, lambda x: x.price::DOUBLE) AS prices FROM shop.orders", nil),
        ] as [(String, String?)])
    func jsonSchema(query: String, cast: String?) async throws {
        let shop = try Shop(fields: nil)
        let item = #"{"type":"object","properties":{"price":{"type":"number"},"size":{"type":"number"}}}"#
        let fields = #""id":{"type":"integer"},"n":{"type":"number"},"items":{"type":"array","items":\#(item)}"#
        shop.register(SchemaDefinition(.json, #"{"type":"object","properties":{\#(fields)}}"#))
        let values = try ["0.10000000000000001", "9007199254740993"].map {
            try shop.order(["id": 1, "n": .number($0), "items": [["price": .number($0), "size": 1]]])
        }
        let message = try await stop(of: query, at: values, in: shop)
        if let cast {
            #expect(message?.hasSuffix(" cast \(cast) wherever it reads that column.") == true)
        } else {
            #expect(message == nil)
        }
    }

    @Test("that holds for an integer of an earlier schema")
    func promoted() async throws {
        let shop = try Shop(fields: #"{"name":"n","type":"long"}"#)
        let values = try ["9007199254740992", "9007199254740993"].map { try shop.order(["n": .number($0)]) }
        shop.register(fields: #"{"name":"n","type":"double"}"#)
        #expect(try await stop(of: "n FROM shop.orders", at: values, in: shop)?.contains("a number in 'n'") == true)
    }

    @Test(
        "that holds for Debezium's decimals without a scale, and for an infinite date that reaches the output",
        arguments: [
            ("n FROM shop.orders", "cast n::DECIMAL(38, 18) "), ("n::DECIMAL(38, 20) AS n FROM shop.orders", "rounded"),
            ("n::DECIMAL(38, 18) AS n FROM shop.orders", nil), ("n::DECIMAL(18, 2) AS n FROM shop.orders", nil),
            ("until FROM shop.orders", "an infinity in 'until'"), ("until::DATE AS until FROM shop.orders", nil),
            ("until::DATE AS until, year(until) AS y FROM shop.orders", "an infinity in 'until'"),
            ("until = 'infinity' AS open FROM shop.orders", "an infinity in 'until'"),
            ("until > '2000-01-01' AS later FROM shop.orders WHERE until > '1960-01-01'", nil),
        ] as [(String, String?)])
    func debezium(query: String, words: String?) async throws {
        let decimal = """
            {"type":"record","name":"io.debezium.data.VariableScaleDecimal",
            "fields":[{"name":"scale","type":"int"},{"name":"value","type":"bytes"}]}
            """
        let date = #"{"type":"string","connect.name":"io.debezium.time.IsoDate"}"#
        let shop = try Shop(fields: #"{"name":"n","type":\#(decimal)},{"name":"until","type":\#(date)}"#)
        let values = try [(18, "2027-01-05Z"), (20, "infinity")].map { scale, until in
            try shop.order(["n": ["scale": JSONValue(scale), "value": "A"], "until": .string(until)])
        }
        let message = try await stop(of: query, at: values, in: shop)
        if let words { #expect(message?.contains(words) == true) } else { #expect(message == nil) }
    }

    @Test(
        "a query stops once a lookup has an inexact value that it would read, unless it accepts that",
        arguments: [
            ("until", "an infinity in 'until'"), ("until::DATE AS until", nil), ("until > '2027-01-05' AS open", nil),
            ("rate::DOUBLE AS rate, rate + 1 AS more", "cast rate::DOUBLE "), ("rate", "cast rate::DOUBLE "),
            ("rate > 1 AS high", "cast rate::DOUBLE "), ("rate::DOUBLE AS rate", nil),
            ("seen", "date_trunc('microseconds', seen) AS seen"), ("region", nil), ("seen::DATE AS day", nil),
            ("date_trunc('microseconds', seen) AS seen", nil),
        ] as [(String, String?)])
    func lookup(selection: String, remedy: String?) async throws {
        let shop = try Shop()
        shop.customerColumns.fields += [
            IcebergField(id: 3, name: "rate", type: .double), IcebergField(id: 4, name: "seen", type: .timestamptz),
            IcebergField(id: 5, name: "until", type: .date),
        ]
        let query = "SELECT \(selection) FROM shop.orders JOIN shop.customers_current USING (id)"
        let earlier = shop.engine(try await shop.plan(query))
        shop.customerColumns.fields[2].mark = .roundedNumbers
        shop.customerColumns.fields[3].mark = .cutTimes
        shop.customerColumns.fields[4].mark = .infinities(besideCutTimes: false)
        let plan = try await shop.plan(query)
        let (engine, input) = (shop.engine(plan), InputBatches(try shop.orders(notes: ["a"])))
        let lookups = try await shop.customers(regions: ["north"])
        await engine.setLookups(lookups)
        guard let remedy else {
            try shop.source.requireExactValues(of: [], in: plan)
            #expect(try await engine.run([input]).origins == [0])
            return
        }
        await earlier.setLookups(lookups)
        await #expect(throws: DerivationFault.lookupChanged(Shop.customers)) { try await earlier.run([input]) }
        let fault = try #require(await #expect(throws: DerivationFault.self) { try await engine.run([input]) })
        #expect(fault.description.hasPrefix("The table shop.customers_current") && fault.description.contains(remedy))
        #expect(throws: fault) { try shop.source.requireExactValues(of: [], in: plan) }
    }

    @Test(
        "SQL refuses to read a column with rounded numbers, unless it casts the column or has the originals",
        arguments: [
            ("sum(n) FROM shop.orders", "n"), ("* FROM shop.orders WHERE n > 1", "n"),
            ("* EXCLUDE (_rest) FROM shop.orders", "n"), ("max(COLUMNS('^n')) FROM shop.orders", "n"),
            ("line.prices FROM shop.orders", "line.prices"), ("line FROM shop.orders", "line.prices"),
            ("* FROM shop.orders", nil), ("count(*) FROM shop.orders", nil),
            ("sum(n::DOUBLE), sum(line.size) FROM shop.orders", nil), ("line.prices::DOUBLE[] FROM shop.orders", nil),
            ("coalesce(_rest->>'n', n::VARCHAR) FROM shop.orders", nil),
            ("later FROM (SELECT * FROM shop.orders)", nil), ("o.* FROM shop.orders AS o", nil),
            ("* EXCLUDE (later) FROM shop.orders", nil), ("line.* FROM shop.orders", "line.prices"),
            ("o.* EXCLUDE (o._rest) FROM shop.orders AS o", "n"),
            ("sum(m) FROM (SELECT * RENAME (n AS m) FROM shop.orders)", "n"),
            ("later AS n FROM shop.orders ORDER BY n", nil), ("count(n) FROM shop.orders", nil),
            ("* FROM shop.orders WHERE n IS NOT NULL", nil), ("count(DISTINCT n) FROM shop.orders", "n"),
            ("count(nullif(n, 1)) FROM shop.orders", "n"), ("count(later) FILTER (n > 1) FROM shop.orders", "n"),
            ("count(*) FROM shop.orders GROUP BY n", "n"),
            ("a.n FROM shop.exact a JOIN shop.orders b ON a.later = b.later", nil),
            ("b.n FROM shop.exact a JOIN shop.orders b ON a.later = b.later", "n"),
        ] as [(String, String?)])
    func sql(text: String, refused: String?) async throws {
        let prices = Self.field(5, "prices", .list(Self.field(6, "element", .double)), .roundedNumbers)
        let cause = try await refusal(
            of: text,
            on: [
                Self.field(1, "n", .double, .roundedNumbers),
                Self.field(2, "line", .structure([prices, Self.field(7, "size", .double)])),
                Self.field(3, "later", .double),
            ])
        guard let refused else { return #expect(cause == nil) }
        #expect(cause?.contains("in shop.orders, '\(refused)' has numbers with more digits") == true, "\(cause ?? "")")
    }

    private static let withoutConsent = [
        "sum(n), max(n::DOUBLE) FROM shop.orders", "sum(n) FROM shop.orders WHERE _rest IS NULL OR true",
        "a.n::DOUBLE, b.n FROM shop.exact a, shop.orders b", "a.n, b._rest FROM shop.orders a, shop.orders b",
        "n + 1, _rest FROM shop.orders", "n::DOUBLE FROM shop.orders WHERE n > 1", "* FROM shop.orders ORDER BY 1",
        "m::DOUBLE FROM (SELECT sum(n) AS m FROM shop.orders)", "* REPLACE ('' AS _rest) FROM shop.orders",
        "coalesce(_rest->>'later', n::VARCHAR) FROM shop.orders", "coalesce(n::VARCHAR, _rest->>'n') FROM shop.orders",
        "coalesce(a._rest->>'n', b.n::VARCHAR) FROM shop.orders a, shop.orders b",
        "list_transform(items, lambda x: x.price::DOUBLE + n) FROM shop.orders",
        "list_transform(items, lambda x, i: x.price + x.price::DOUBLE) FROM shop.orders",
        "count(*) FROM shop.orders, unnest(items) u(x) GROUP BY x.price",
        "count(*) FROM shop.orders a JOIN shop.orders b ON a.n IS NOT DISTINCT FROM b.n",
        "(SELECT count(*) FROM shop.exact e WHERE e.n > o.n) FROM shop.orders o",
        "count(*) FROM (WITH RECURSIVE r AS (SELECT n FROM shop.orders UNION SELECT n FROM r) FROM r)",
    ]
    private static let withConsent = [
        "n::DOUBLE AS k, count(*) FROM shop.orders WHERE n::DOUBLE > 1 GROUP BY k ORDER BY k",
        "CAST(n AS FLOAT), count(*) FROM shop.orders GROUP BY CAST(n AS FLOAT)",
        "sum(k) FROM (SELECT n::DOUBLE AS k FROM shop.orders)", "max(COLUMNS('^n')::DOUBLE) FROM shop.orders",
        "a.n, b.n::DOUBLE FROM shop.exact a, shop.orders b", "n, _rest->>'n' FROM shop.orders",
        "n, items[1].price, m, _rest FROM shop.orders", "* FROM (FROM shop.orders UNION ALL FROM shop.orders) LIMIT 1",
        "sum(n::DOUBLE) FROM (FROM shop.orders UNION ALL FROM shop.orders)",
        "sum(coalesce((_rest->>'n')::DECIMAL(38, 2), n::DECIMAL(38, 2))) FROM shop.orders",
        "coalesce(_rest->>'items.1.price', items[2].price::VARCHAR) FROM shop.orders",
        "sum(x.price::DOUBLE), sum(x.size) FROM shop.orders, unnest(items) u(x)",
        "sum(x.price::DOUBLE) FROM (SELECT unnest(items) AS x FROM shop.orders)",
        "list_transform(items, lambda x, i: {price: x.price::DOUBLE * later + i, size: x.size}) FROM shop.orders",
        "m['a']::DOUBLE, m::MAP(VARCHAR, DOUBLE), list_transform(map_values(m), lambda x: x::DOUBLE) FROM shop.orders",
        "(SELECT count(*) FROM shop.exact e WHERE e.n > o.n::DOUBLE) FROM shop.orders o",
        "rank() OVER (ORDER BY n::DOUBLE), later IN (SELECT n::DOUBLE FROM shop.orders) FROM shop.orders",
        "* FROM (WITH RECURSIVE r AS (SELECT n::DOUBLE AS k FROM shop.orders UNION SELECT k FROM r) FROM r)",
        "* FROM (DESCRIBE shop.orders)",
    ]

    @Test("a cast or an original counts only for its own use of the column", arguments: withoutConsent + withConsent)
    func consent(text: String) async throws {
        let item = [Self.field(6, "price", .double, .roundedNumbers), Self.field(7, "size", .double)]
        let map = IcebergType.map(key: Self.field(9, "key", .string), value: Self.field(10, "value", .double))
        let fields = [
            Self.field(1, "n", .double, .roundedNumbers), Self.field(2, "later", .double),
            Self.field(3, "items", .list(Self.field(5, "element", .structure(item)))),
            Self.field(8, "m", map, .roundedNumbers),
        ]
        let cause = try await refusal(of: text, on: fields)
        guard Self.withConsent.contains(text) else { return #expect(cause?.contains("more digits") == true) }
        #expect(cause == nil)
        // The check also passes a query that DuckDB would refuse.
        let query = try await Query(
            checking: "SELECT \(text)", in: QuerySession(DuckDB(setting: installedDuckDB)), limits: Self.limits)
        let table = LocalTable(schema: IcebergSchema(fields: fields + [Self.field(4, "_rest", .string)]), files: [])
        let tables = Dictionary(uniqueKeysWithValues: query.tables.map { ($0, table) })
        #expect(try await !query.run(on: tables, limits: Self.limits).columns.isEmpty)
    }

    @Test(
        "SQL accepts the remedy that it names",
        arguments: [
            ("l[2]", "coalesce(_rest->>'l.0', l[1]::VARCHAR)"), ("paid", "date_trunc('microseconds', paid)"),
            ("paid", "coalesce(_rest->>'paid', date_trunc('microseconds', paid)::VARCHAR)"),
            ("ts", "list_transform(ts, lambda x: date_trunc('microseconds', x))"),
            ("ts", "coalesce(_rest->>'ts.0', date_trunc('microseconds', ts[1])::VARCHAR)"),
        ])
    func remedy(value: String, remedy: String) async throws {
        let fields = [
            Self.field(1, "l", .list(Self.field(2, "element", .double)), .roundedNumbers),
            Self.field(3, "paid", .timestamptz, .cutTimes),
            Self.field(5, "ts", .list(Self.field(6, "element", .timestamptz)), .cutTimes),
        ]
        let cause = try #require(try await refusal(of: "\(value) FROM shop.orders", on: fields))
        #expect(cause.contains(remedy), "\(cause)")
        #expect(try await refusal(of: "\(remedy) FROM shop.orders", on: fields) == nil)
    }

    private static func field(_ id: Int, _ name: String, _ type: IcebergType, _ mark: ColumnMark? = nil) -> IcebergField
    {
        IcebergField(id: id, name: name, type: type, doc: mark?.text)
    }

    /// Why SQL refuses a selection, if `shop.orders` has these fields and `shop.exact` has no marks.
    private func refusal(of selection: String, on fields: [IcebergField]) async throws -> String? {
        let limits = Self.limits
        let query = try await Query(
            checking: "SELECT \(selection)", in: QuerySession(DuckDB(setting: installedDuckDB)), limits: limits)
        let exact = IcebergSchema(fields: [Self.field(1, "n", .double), Self.field(2, "later", .double)])
        let marked = IcebergSchema(fields: fields + [Self.field(4, "_rest", .string)])
        let tables: [TableName: ColumnRefusals.Table] = [
            Shop.orders: .init(topic: "shop.orders", schema: marked),
            TableName(namespace: "shop", name: "exact"): .init(topic: "shop.exact", schema: exact),
        ]
        do throws(DuckDBFault) {
            try await ColumnRefusals(tables: tables, coversCiphertext: true)
                .requireExactAnswer(query.columnCheck, limits: limits)
            return nil
        } catch {
            return error.description
        }
    }
}
