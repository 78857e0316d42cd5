// SPDX-License-Identifier: Apache-2.0

import Derivation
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
        #expect(slice.origins == (isRefused ? [0] : [0, 1]) && slice.failures.isEmpty)
        let outgrowth = try await engine.outgrowth(in: InputBatches(values, from: Offset(1)))
        #expect(outgrowth?.offset == (isRefused ? Offset(1) : nil))
        let isAccepted = (try? shop.source.requireExactValues(of: [InputBatches(values)], in: plan)) != nil
        #expect(isAccepted != isRefused)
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
