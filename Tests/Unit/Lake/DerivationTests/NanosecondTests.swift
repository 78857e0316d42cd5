// SPDX-License-Identifier: Apache-2.0

import Derivation
import DuckDBProcess
import Iceberg
import Primitives
import SchemaRegistry
import TestDuckDB
import Testing
import Text

@Suite(.serialized, .needsDuckDB) struct NanosecondTests {
    @Test(
        "a query stops before a record whose time would lose digits in the output, unless it asks for that",
        arguments: [
            ("* FROM shop.orders", true), ("coalesce(other, paid) AS t FROM shop.orders", true),
            ("line FROM shop.orders", true), ("id, other FROM shop.orders WHERE paid > '1960-01-01'", false),
            ("paid::DATE AS day FROM shop.orders", false),
            ("date_trunc('microseconds', paid) AS paid FROM shop.orders", false),
            ("epoch_ns(paid) AS n FROM shop.orders", true), ("paid::VARCHAR AS t FROM shop.orders", true),
            ("to_json(line) AS j FROM shop.orders", true), ("strftime(paid, '%S.%n') AS t FROM shop.orders", true),
            ("concat(date_trunc('day', paid), paid) AS t FROM shop.orders", true),
            ("list_transform(line.times, lambda t: t::VARCHAR) AS l FROM shop.orders", true),
            ("list_transform(line.times, lambda t: year(t)) AS l FROM shop.orders", false),
            ("list_transform(line.times, lambda x: date_trunc('microseconds', x)) AS l FROM shop.orders", false),
            ("epoch_ns(date_trunc('microseconds', paid)) AS n, paid::DATE::VARCHAR AS d FROM shop.orders", false),
            (
                "epoch_ms(paid) AS n, strftime(paid, '%Y') AS y, extract(hour FROM paid) AS h, paid > other AS b, "
                    + "date_diff('day', other, paid) AS d FROM shop.orders", false
            ),
        ])
    func protobuf(query: String, isRefused: Bool) async throws {
        let shop = try Shop(fields: nil)
        let schema = """
            syntax = "proto3"; import "google/protobuf/timestamp.proto";
            message Order { int32 id = 1; google.protobuf.Timestamp paid = 2; google.protobuf.Timestamp other = 3;
              message Line { repeated google.protobuf.Timestamp times = 1; } Line line = 4; }
            """
        shop.register(SchemaDefinition(.protobuf, schema))
        let values = try ["000001000", "000001001"].enumerated().map { id, fraction in
            let time = JSONValue.string("2027-01-05T08:00:00.\(fraction)Z")
            return try shop.order(["id": JSONValue(id), "paid": time, "line": ["times": [time]]])
        }
        let plan = try await shop.plan("SELECT \(query)", format: .protobuf)
        let engine = shop.engine(plan)
        let slice = try await engine.run([InputBatches(values)])
        #expect(slice.origins == [0] && slice.failures.isEmpty)
        let rest = InputBatches(values, from: Offset(1))
        let need = try #require(try await engine.outgrowth(in: rest)).need
        if case .columns(let marked) = need {
            let again = try await shop.plan("SELECT \(query)", columns: marked, format: .protobuf)
            #expect(try await shop.engine(again).run([rest]).origins == [1])
        }
        let needsConsent = if case .consent = need { true } else { false }
        #expect(needsConsent == isRefused)
        let isAccepted = (try? shop.source.requireExactValues(of: [InputBatches(values)], in: plan)) != nil
        #expect(isAccepted != isRefused)
    }

    @Test(
        "a condition is checked again before the first time with nanoseconds",
        arguments: [("paid >= other", true), ("paid = other", false)])
    func condition(text: String, isExact: Bool) async throws {
        let type = #""type":{"type":"long","logicalType":"timestamp-nanos"}"#
        let shop = try Shop(fields: #"{"name":"paid",\#(type)},{"name":"other",\#(type)}"#)
        let query = "SELECT _offset FROM shop.orders WHERE \(text)"
        let input = InputBatches([try shop.order(["paid": 1_001, "other": 1_000])])
        let need = try await shop.engine(shop.plan(query)).outgrowth(in: input)?.need
        let marked = if case .columns(let schema)? = need { schema } else { IcebergSchema(fields: []) }
        #expect(marked.markedColumns.map(\.path) == [["paid"]])
        let limits = QueryLimits(
            timeoutMilliseconds: 120_000, memoryBytes: 128 << 20, threadCount: 1, rowCountMax: 1, byteCountMax: 1 << 20)
        let check = try await DerivedQuery(parsing: query, by: DuckDB(setting: installedDuckDB), limits: limits)
        let table = ColumnRefusals.Table(topic: "shop.orders", schema: marked)
        var cause = ""
        do {
            try await ColumnRefusals(tables: [Shop.orders: table], coversCiphertext: false)
                .require(check.columnCheck, limits: limits)
        } catch { cause = "\(error)" }
        #expect(isExact ? cause.isEmpty : cause.contains("date_trunc('microseconds', paid)"), "\(cause)")
    }

    @Test("that holds for Avro's renamed field too")
    func avro() async throws {
        let type = #""type":{"type":"long","logicalType":"timestamp-nanos"}"#
        let shop = try Shop(fields: #"{"name":"paid",\#(type)}"#)
        let engine = shop.engine(try await shop.plan("SELECT paid FROM shop.orders"))
        shop.register(fields: #"{"name":"settled","aliases":["paid"],\#(type)}"#)
        let input = InputBatches([try shop.order(["settled": 1_001])])
        let outgrowth = try #require(try await engine.outgrowth(in: input))
        #expect(DerivationFault.outgrown(outgrowth).description.contains("has nanoseconds in 'paid'"))
        #expect(DerivationFault.outgrown(outgrowth).description.contains("date_trunc('microseconds', paid) AS paid"))
    }
}
