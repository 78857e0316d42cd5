// SPDX-License-Identifier: Apache-2.0

import Derivation
import DuckDBProcess
import Primitives
import RecordBatch
import TestDuckDB
import Testing
import Text

@Suite(.needsDuckDB)
struct AggregateTests {
    private static let sales = [
        #"{"store":"Rome","qty":2,"price":1.5,"at":"2027-01-09T10:01:00Z","buyer":0}"#,
        #"{"store":"Oslo","qty":7,"price":2.25,"at":"2027-01-09T10:02:00Z","buyer":1}"#,
        #"{"store":"Rome","qty":3,"price":0.1,"at":"2027-01-09T10:07:30.5Z","buyer":1}"#,
        #"{"store":"Riga","qty":null,"price":null,"at":"2027-01-09T10:08:00Z","buyer":0}"#,
    ]

    private func totals(_ query: String) async throws -> Totals { try await Totals(query, sample: Self.sales) }

    @Test(
        "records that come one at a time give the rows of the whole query",
        arguments: [
            (
                "SELECT store, sum(qty) AS qty, count(*) n, sum(price) p, avg(price) a FROM shop.sales GROUP BY 1 HAVING n > 1",
                ["Rome": #"{"store":"Rome","qty":5,"n":2,"p":1.6,"a":0.8}"#]
            ),
            (
                "SELECT sum(qty) / count(qty) AS mean, min(store) lo, arg_max(store, qty) top, bool_or(qty > 5) big, "
                    + "count_if(qty < 5) small, stddev(qty) FILTER (store = 'Rome') > 0.7 AS wide, max(\"at\") AS last, "
                    + "approx_count_distinct(store) stores, approx_quantile(buyer, 0.99) q FROM shop.sales",
                [
                    "all": #"{"mean":4,"lo":"Oslo","top":"Oslo","big":true,"small":2,"wide":true,"#
                        + #""last":"2027-01-09T10:08:00Z","stores":3,"q":1}"#
                ]
            ),
            (
                "SELECT count(*) AS n, time_bucket(INTERVAL 5 MINUTES, \"at\") AS bucket, n * 2 AS twice FROM shop.sales "
                    + "WHERE qty > 2 GROUP BY bucket HAVING minute(bucket) = 5",
                ["2027-01-09T10:05:00Z": #"{"n":1,"bucket":"2027-01-09T10:05:00Z","twice":2}"#]
            ),
            (
                "SELECT left(s.store, 1) AS letter, buyer, round(sum(price), 1) + buyer AS x FROM shop.sales s "
                    + "GROUP BY left(s.store, 1), s.buyer HAVING left(s.store, 1) = 'R' AND s.buyer = 1",
                ["R/1": #"{"letter":"R","buyer":1,"x":1.1}"#]
            ),
            (
                "WITH s AS (FROM shop.sales) SELECT region, upper(region) AS u, sum(qty) AS units FROM s "
                    + "JOIN shop.customers_current ON id = buyer GROUP BY region",
                [
                    "north": #"{"region":"north","u":"NORTH","units":2}"#,
                    "south": #"{"region":"south","u":"SOUTH","units":10}"#,
                ]
            ),
            (
                "SELECT price FROM shop.sales WHERE store <> 'Rome' GROUP BY ALL",
                ["2.25": #"{"price":2.25}"#, "%00": #"{"price":null}"#]
            ),
        ] as [(String, [String: String])])
    func merging(query: String, expected: [String: String]) async throws {
        let totals = try await totals(query)
        for record in Self.sales { try await totals.add([record]) }
        #expect(totals.rows == expected)
        #expect(totals.errors == [])
    }

    @Test("a value of each type survives in a key and in a state")
    func types() async throws {
        let values = [
            "qty > 2", "qty::UTINYINT", "price::FLOAT", "-price::DOUBLE", "price::DECIMAL(4,2)", "encode(store)",
            "md5(store)::UUID", #""at""#, #""at"::TIMESTAMP"#, #""at"::DATE"#, #""at"::TIMESTAMP::TIME"#,
        ]
        let columns = values.enumerated().map { "\($1) k\($0), min(\($1)) a\($0), arg_max(\($1), \($1)) b\($0)" }
        let totals = try await totals(
            "SELECT \(columns.joined(separator: ", ")), avg(\"at\") = min(\"at\") AS c, "
                + "avg(to_seconds(qty)) = max(to_seconds(qty)) AS d FROM shop.sales GROUP BY ALL")
        for _ in 0..<2 { try await totals.add([Self.sales[2]]) }
        let (key, text) = try #require(totals.rows.first)
        #expect(
            key == "true/3/0.1/-0.1/0.1/Um9tZQ%3D%3D/1f49f770-adc6-c846-29f5-0ce3ca2a2109/"
                + "2027-01-09T10:07:30.5Z/2027-01-09T10:07:30.5/2027-01-09/10:07:30.5")
        let row = try JSONValue(parsing: text)
        for index in values.indices {
            #expect(row["a\(index)"] == row["k\(index)"] && row["b\(index)"] == row["k\(index)"])
        }
        #expect(row["c"] == true && row["d"] == true)
    }

    @Test("a row is written only when it changes, and a group that HAVING rejects keeps its total")
    func lowStock() async throws {
        let totals = try await totals(
            "SELECT store, sum(qty) AS units FROM (SELECT store, qty FROM shop.deliveries "
                + "UNION ALL SELECT store, -qty FROM shop.sales) GROUP BY ALL HAVING units < 10")
        func rome(_ quantity: Int) -> [String] { [#"{"store":"Rome","qty":\#(quantity)}"#] }
        #expect(try await totals.add(rome(12), toStream: 0) == [])
        #expect(try await totals.add(rome(5), toStream: 1) == ["Rome"])
        #expect(try await totals.add(rome(0), toStream: 1) == [])
        #expect(totals.rows == ["Rome": #"{"store":"Rome","units":7}"#])
        #expect(try await totals.add(rome(4), toStream: 0) == ["Rome"])
        #expect(totals.rows == [:])
        #expect(try await totals.add(rome(9), toStream: 1, publishes: false) == [])
        #expect(try await totals.add(rome(6), toStream: 0, publishes: false) == [])
        #expect(try await totals.publish() == ["Rome"])
        #expect(totals.rows == ["Rome": #"{"store":"Rome","units":8}"#])
    }

    @Test("without GROUP BY there is a row before the first record")
    func empty() async throws {
        #expect(try await totals("SELECT count(*) n, sum(qty) s FROM shop.sales").rows == ["all": #"{"n":0,"s":null}"#])
    }

    @Test("different groups have different keys")
    func keys() async throws {
        let totals = try await totals("SELECT store, count(*) n FROM shop.sales GROUP BY ALL")
        let stores = [#""a/b c""#, #""""#, "null", #""\u0000""#, #""%00""#, #""Köln:1""#, ##""#checkpoint""##]
        try await totals.add(stores.map { #"{"store":\#($0)}"# })
        #expect(
            Set(totals.rows.keys) == ["a%2Fb%20c", "%C0", "%00", "%C0%80", "%2500", "K%C3%B6ln:1", "%23checkpoint"])
    }

    @Test("a dead letter does not count, even if some of its rows have a match")
    func deadLetters() async throws {
        let records = [
            #"{"store":"a","n":"1","buyers":[0]}"#, #"{"store":"a","n":"x","buyers":[0]}"#,
            #"{"store":"a","n":"10","buyers":[0,9]}"#,
            #"{"store":"\#(String(repeating: "a", count: 3_000))","n":"1","buyers":[0]}"#,
            #"{"store":"a","n":"100","buyers":[0,1]}"#,
        ]
        let totals = try await Totals(
            "SELECT store, sum(n::INT) AS n FROM (SELECT store, n, unnest(buyers) AS buyer FROM shop.sales) "
                + "JOIN shop.customers_current ON id = buyer GROUP BY store", sample: records)
        try await totals.add(records)
        #expect(totals.rows == ["a": #"{"store":"a","n":201}"#])
        #expect(totals.errors == ["1 ConversionError", "2 NoMatch", "3 InvalidInputError"])
    }

    @Test("totals and keys continue when integers widen to decimals and doubles")
    func widening() async throws {
        let query = "SELECT k, sum(x) s, avg(x) a, max(x) m, arg_min(x, x) lo FROM shop.sales GROUP BY k"
        var totals = try await Totals(query, sample: [#"{"k":1,"x":3}"#])
        try await totals.add([#"{"k":1,"x":3}"#])
        for (record, row) in [
            (#"{"k":1.0,"x":1.5}"#, #"{"k":1,"s":4.5,"a":2.25,"m":3,"lo":1.5}"#),
            (#"{"k":1,"x":1.5e0}"#, #"{"k":1,"s":6,"a":2,"m":3,"lo":1.5}"#),
        ] {
            let former = try #require(totals.analysis.aggregate).stateTypes
            let widest = record.contains("e0") ? #"{"k":1e300,"x":1e300}"# : #"{"k":0.5,"x":0.5}"#
            totals = try await Totals(query, sample: [widest], continuing: totals.table)
            let types = try #require(totals.analysis.aggregate).stateTypes
            #expect(AggregateAnalysis.canRead(former, as: types) && !AggregateAnalysis.canRead(types, as: former))
            try await totals.add([record])
            #expect(totals.rows == ["1": row])
        }
    }

    @Test("a count is made from its groups, and not from the fields of other totals")
    func countLineage() async throws {
        let totals = try await totals("SELECT store, count(*) AS n, sum(price) AS paid FROM shop.sales GROUP BY ALL")
        #expect(totals.analysis.columns.map { $0.sources.flatMap(\.path) } == [["store"], ["store"], ["price"]])
    }

    @Test("a sum keeps all its digits")
    func digits() async throws {
        let record = #"{"x":12345678901234567890123.123456789}"#
        let totals = try await Totals("SELECT sum(x) s FROM shop.sales", sample: [record])
        for _ in 0..<3 { try await totals.add([record]) }
        #expect(totals.rows == ["all": #"{"s":37037036703703703670369.370370367}"#])
    }

    /// The states are DuckDB's internals. If a later DuckDB changes them, that needs a migration of the state topics.
    @Test("states have the form in which release 0.7.0 stores them")
    func storedStates() async throws {
        let totals = try await totals(
            "SELECT store, arg_max(store, \"at\") a, avg(price) b, bool_and(qty > 0) c, count(*) d, min(\"at\") e, "
                + "stddev(qty) f, sum(price) g, approx_quantile(qty, 0.5) h FROM shop.sales GROUP BY store")
        try await totals.add([Self.sales[0]])
        #expect(
            totals.analysis.aggregate?.stateTypes == [
                "column()|VARCHAR", "approx_quantile(count,min,max,centroids)|BIGINT|FLOAT",
                "arg_max(arg,by)|VARCHAR|TIMESTAMP WITH TIME ZONE", "avg(count,value)|DECIMAL(38,4)",
                "bool_and()|BOOLEAN", "count_star()", "min()|TIMESTAMP WITH TIME ZONE",
                "stddev(count,mean,dsquared)|DOUBLE", "sum()|DECIMAL(38,4)",
            ])
        #expect(
            totals.states["Rome"].map { String(decoding: $0.array, as: UTF8.self) }
                == #"{"v0":"Rome","v1":{"count":1,"min":2.0,"max":2.0,"centroids":[{"mean":2.0,"weight":1.0}]},"#
                + #""v2":{"arg":"Rome","by":"2027-01-09 10:01:00+00"},"v3":{"count":1,"value":1.5000},"v4":true,"v5":1,"#
                + #""v6":"2027-01-09 10:01:00+00","v7":{"count":1,"mean":2.0,"dsquared":0.0},"v8":1.5000}"#)
    }

    @Test("expired groups are deleted, and their later records skipped")
    func expiry() async throws {
        let totals = try await totals(
            "SELECT store, time_bucket(INTERVAL 5 MINUTES, \"at\") b, count(*) n FROM shop.sales GROUP BY ALL")
        try await totals.add(Self.sales + [#"{"store":"Rome"}"#])
        let horizon = GroupHorizon(place: 1, time: try #require(TimeText.parse("2027-01-09T10:05:00Z")))
        #expect(try await totals.table.drop(before: horizon, byteCountMax: .max).changes.states.count == 2)
        try await totals.publish()
        #expect(try await totals.add([Self.sales[0]], after: horizon) == [])
        #expect(Set(totals.rows.keys) == ["Riga/2027-01-09T10:05:00Z", "Rome/2027-01-09T10:05:00Z", "Rome/%00"])
    }

    @Test(
        "a group's time stands for its longest bucket",
        arguments: [
            ("time_bucket(INTERVAL 5 MINUTES, t), date_trunc('year', t)::VARCHAR FROM shop.sales", 300),
            ("hour FROM (SELECT DATE_TRUNC('HOUR', t) AS hour FROM shop.sales)", 3_600),
            ("time_bucket('2 months', t) FROM shop.sales", 62 * 86_400),
            ("t FROM shop.sales WHERE t = date_trunc('day', t)", 0),
            ("epoch_ms(t)::date AS day FROM shop.sales", 0),
            ("make_date(year(t), month(t), 1) FROM shop.sales", nil),
            ("t FROM (SELECT to_timestamp(epoch(t) // 3600 * 3600) AS t FROM shop.sales)", nil),
            ("time_bucket(width, t) FROM shop.sales", nil),
        ] as [(String, Int64?)])
    func buckets(selection: String, seconds: Int64?) async throws {
        let query = try await Totals.parse("SELECT count(*), \(selection) GROUP BY ALL")
        #expect(try await query.bucketMilliseconds(ofColumn: 1) == seconds.map { $0 * 1_000 })
    }

    @Test("a row that cannot be computed stops the query, without a value in the message")
    func failingGroup() async throws {
        let totals = try await totals("SELECT store, (sum(qty) * 100)::TINYINT AS x FROM shop.sales GROUP BY store")
        await #expect(throws: DerivationFault.groupFails("ConversionError")) { try await totals.add(Self.sales) }
    }

    @Test(
        "a query whose result would depend on the slices is refused with the way out",
        arguments: [
            ("SELECT store, count(DISTINCT buyer) FROM shop.sales GROUP BY 1", "approx_count_distinct"),
            ("SELECT store, median(qty) FROM shop.sales GROUP BY 1", "running total"),
            ("SELECT store, max(qty, 3) FROM shop.sales GROUP BY 1", "running total"),
            ("SELECT store COLLATE NOCASE s, count(*) FROM shop.sales GROUP BY 1", "running total"),
            ("SELECT sum(n) FROM (SELECT count(*) n FROM shop.sales)", "outermost"),
            ("SELECT store, sum(qty) FROM shop.sales GROUP BY 1 ORDER BY 2", "reads the output"),
            ("SELECT store, rank() OVER (ORDER BY sum(qty)) FROM shop.sales GROUP BY 1", "window"),
            ("SELECT store, sum(qty) FROM shop.sales GROUP BY ROLLUP (store)", "ROLLUP"),
            ("SELECT store, sum(qty) FROM shop.sales GROUP BY store, buyer", "select 'buyer'"),
            // GROUP BY means the input's column here, which the result does not have.
            ("SELECT left(store, 1) AS store, count(*) FROM shop.sales GROUP BY store", "select 'store'"),
            // The argument of the lambda is not the column of that name.
            ("SELECT buyer, [buyer FOR buyer IN [sum(qty)]][1] AS x FROM shop.sales GROUP BY 1", "use those names"),
            ("SELECT sum(qty) FROM (SELECT qty FROM shop.sales UNION ALL SELECT 100)", "UNION ALL of topics"),
            ("SELECT sum(qty) FROM (SELECT qty FROM shop.sales UNION SELECT qty FROM shop.deliveries)", "UNION ALL"),
            ("SELECT count(*) FROM shop.sales JOIN shop.deliveries USING (store)", "two streams"),
            ("SELECT sum(qty) / (SELECT count(*) FROM shop.customers_current) FROM shop.sales", "subquery"),
            ("SELECT [store] AS s, count(*) FROM shop.sales GROUP BY 1", "cannot keep 's'"),
        ])
    func refusals(query: String, advice: String) async {
        let refusal = await #expect(throws: DerivedRefusal.self) { try await totals(query) }
        #expect(refusal?.description.contains(advice) == true, "\(String(describing: refusal))")
    }
}
