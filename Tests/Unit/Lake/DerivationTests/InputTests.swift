// SPDX-License-Identifier: Apache-2.0

import Derivation
import Iceberg
import Primitives
import RecordBatch
import SchemaRegistry
import Synchronization
import TestDuckDB
import Testing
import Text

@Suite(.serialized, .needsDuckDB) struct InputTests {
    @Test("however limits cut the slices, each record is dealt with once and in order, and partitions take turns")
    func cuts() async throws {
        let shop = try Shop()
        shop.limits.inputCountMax = 7
        shop.limits.turn = .zero
        let engine = shop.engine(try await shop.plan("SELECT note::INT AS n FROM shop.orders"))
        let values = try shop.orders(notes: (0..<20).map { $0 == 9 ? "x" : "1" })
        var slice = DerivedSlice()
        slice.nextOffsets = [0: Offset(2), 1: Offset(2)]
        var passed: [InputRecord] = []
        var errors: [String] = []
        repeat {
            slice = try await engine.run(slice.nextOffsets.map { InputBatches(values, partition: $0, from: $1) })
            passed += slice.records.map(\.origin)
            errors += slice.errors
        } while slice.isCut
        #expect(slice.nextOffsets == [0: Offset(20), 1: Offset(20)])
        #expect(errors == ["9 ConversionError", "9 ConversionError"])
        #expect(passed.dropFirst(7).first?.partition == 1)
        for partition: Int32 in [0, 1] {
            let offsets = passed.filter { $0.partition == partition }.map(\.record.offset.rawValue)
            #expect(offsets == (2..<20).filter { $0 != 9 })
        }
    }

    @Test("a query keeps its columns when fields are added, renamed or dropped, and stops at one of another type")
    func evolution() async throws {
        let shop = try Shop()
        let plan = try await shop.plan("SELECT COLUMNS('^[a-z]') FROM shop.orders")
        let engine = shop.engine(plan)
        shop.register(
            fields: #"{"name":"id","type":"long"},{"name":"text","aliases":["note"],"type":"string"},"#
                + #"{"name":"card","type":"string"}"#)
        var values = [try shop.order(["id": 1, "text": "renamed", "card": "4111"])]
        shop.register(fields: #"{"name":"id","type":"long"}"#)
        values.append(try shop.order(["id": 2]))
        shop.register(fields: #"{"name":"id","type":"string"}"#)
        values.append(try shop.order(["id": "three"]))
        let slice = try await engine.run([InputBatches(values)])
        #expect(slice.rows(plan) == [#"{"id":1,"note":"renamed"}"#, #"{"id":2,"note":null}"#])
        #expect(slice.failures.isEmpty && slice.isCut && slice.nextOffsets == [0: Offset(2)])
        #expect(try await engine.outgrowth(in: InputBatches(values, from: Offset(2)))?.need == .secondColumn("id"))
    }

    @Test("a tagged field has a column under a full grant, and stops the query under a masked one")
    func masks() async throws {
        let shop = try Shop(
            fields: #"{"name":"id","type":"long"},{"name":"note","type":"string","confluent:tags":["PII"]}"#)
        let plan = try await shop.plan("SELECT note FROM shop.orders")
        let input = InputBatches(try shop.orders(notes: ["ann"]))
        #expect(try await shop.engine(plan).run([input]).rows(plan) == [#"{"note":"ann"}"#])

        shop.source.maskedFields = []
        #expect(try await shop.source.columns(sampling: []).fields.prefix(2).map(\.name) == ["id", "_partition"])
        await #expect(throws: DerivationFault.maskedColumns(["note"])) { try await shop.engine(plan).run([input]) }
    }

    @Test("Connect's JSON has the columns of the samples, and a query that asks for tombstones gets them")
    func samples() async throws {
        let shop = try Shop(fields: nil)
        let value = #"{"schema":{"type":"struct","fields":[{"field":"id","type":"int64"}]},"payload":{"id":4}}"#
        let input = InputBatches([nil, SharedBytes(value)])
        let plan = try await shop.plan("SELECT id, _tombstone AS gone FROM shop.orders", samples: [input])
        let slice = try await shop.engine(plan).run([input])
        #expect(slice.rows(plan) == [#"{"id":null,"gone":true}"#, #"{"id":4,"gone":false}"#])
    }

    @Test(
        "a star gives a tombstone no row unless the query names its column",
        arguments: [
            ("SELECT * FROM shop.orders -- without _tombstone", [1]),
            ("SELECT *, 1 AS no_tombstone FROM shop.orders", [1]),
            ("SELECT *, o._TOMBSTONE AS gone FROM shop.orders o", [0, 1]),
            ("SELECT * FROM shop.orders WHERE _tombstone", [0]),
        ] as [(String, [Int64])])
    func star(query: String, offsets: [Int64]) async throws {
        let shop = try Shop()
        let input = InputBatches([nil] + (try shop.orders(notes: [""])))
        #expect(try await shop.engine(try await shop.plan(query)).run([input]).origins == offsets)
    }

    @Test("the input's format is that of a sampled schema, and is not guessed if none can be read")
    func format() async throws {
        let shop = try Shop(fields: nil)
        shop.register(SchemaDefinition(.json, #"{"type":"object"}"#))
        let (known, unknown): (SharedBytes, SharedBytes) = (try shop.order([:]), [0, 0, 0, 0, 9, 2])
        _ = try await shop.source.columns(sampling: [InputBatches([known, unknown])])
        #expect(try shop.source.format(of: [InputBatches([known, unknown])]) == .json)
        #expect(try shop.source.format(of: [InputBatches([SharedBytes("{}")])]) == nil)
        #expect(throws: DerivationFault.unknownFormat) { try shop.source.format(of: [InputBatches([unknown])]) }
    }

    @Test("a tombstone is skipped, an undecodable record fails, and a mirror's record waits for its schema")
    func unreadable() async throws {
        let shop = try Shop()
        let engine = shop.engine(try await shop.plan("SELECT id FROM shop.orders"))
        var input = InputBatches([nil, [0, 0, 0, 0, 1, 2], [0, 0, 0, 0, 9, 2]] + (try shop.orders(notes: [""])))
        shop.registry.awaitsSchemas.store(true, ordering: .relaxed)
        let waiting = try await engine.run([input])
        #expect(waiting.awaitingSchemas == [0] && waiting.nextOffsets == [0: Offset(2)] && !waiting.isCut)

        input.hasWaitedForSchemas = true
        let slice = try await engine.run([input])
        #expect(slice.errors == ["1 UnreadableRecord", "2 UnreadableRecord"])
        #expect(slice.origins == [3])

        var bytes = input.batches[0].bytes.array
        bytes[bytes.count - 1] ^= 1
        let damaged = InputBatches(partition: 0, batches: [try Batch(parsing: SharedBytes(bytes))], from: .zero)
        await #expect(throws: DerivationFault.corruptBatch(partition: 0, offset: .zero)) {
            try await engine.run([damaged])
        }
    }
}
