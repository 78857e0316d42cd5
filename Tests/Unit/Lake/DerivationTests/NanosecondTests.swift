// SPDX-License-Identifier: Apache-2.0

import Derivation
import SchemaRegistry
import TestDuckDB
import Testing
import Text

@Suite(.serialized, .needsDuckDB) struct NanosecondTests {
    @Test(
        "a record whose time would lose digits in the output is a dead letter, unless the query asks for that",
        arguments: [
            ("* FROM shop.orders", true), ("coalesce(other, paid) AS t FROM shop.orders", true),
            ("line FROM shop.orders", true), ("id, other FROM shop.orders WHERE paid > '1960-01-01'", false),
            ("* FROM shop.orders WHERE id = 0", false), ("paid::DATE AS day FROM shop.orders", false),
            ("date_trunc('microseconds', paid) AS paid FROM shop.orders", false),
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
        let slice = try await shop.engine(plan).run([InputBatches(values)])
        #expect(slice.origins.first == 0 && slice.errors == (isRefused ? ["1 ConversionError"] : []))
        #expect(slice.failures.allSatisfy { $0.reason.contains("date_trunc") })
    }

    @Test("that holds for Avro's renamed field too")
    func avro() async throws {
        let type = #""type":{"type":"long","logicalType":"timestamp-nanos"}"#
        let shop = try Shop(fields: #"{"name":"paid",\#(type)}"#)
        let engine = shop.engine(try await shop.plan("SELECT paid FROM shop.orders"))
        shop.register(fields: #"{"name":"settled","aliases":["paid"],\#(type)}"#)
        let values = [try shop.order(["settled": 1_001]), try shop.order(["settled": 1_000])]
        let slice = try await engine.run([InputBatches(values)])
        #expect(slice.errors == ["0 ConversionError"] && slice.origins == [1])
    }

    @Test("that holds for a time that the query makes with nanoseconds too")
    func computed() async throws {
        let shop = try Shop()
        let engine = shop.engine(try await shop.plan("SELECT note::TIMESTAMP_NS AS t FROM shop.orders"))
        let values = try shop.orders(notes: ["2027-01-05 08:00:00.000001001", "2027-01-05 08:00:00.000001"])
        let slice = try await engine.run([InputBatches(values)])
        #expect(slice.origins == [1] && slice.failures.map { $0.reason.contains("nanoseconds") } == [true])
    }
}
