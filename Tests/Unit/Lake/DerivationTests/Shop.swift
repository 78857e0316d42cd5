// SPDX-License-Identifier: Apache-2.0

import Derivation
import DuckDBProcess
import Foundation
import Iceberg
import MaskedReading
import Primitives
import RecordBatch
import SchemaRegistry
import Synchronization
import TestDuckDB
import Testing
import Text

final class TestRegistry: RegistrySource {
    let image = Mutex(RegistryImage())
    let awaitsSchemas = Atomic(false)

    func latest() -> RegistryImage { image.withLock { $0 } }

    func doubts(aboutIDsIn topic: String) -> (areForeign: Bool, areAwaited: Bool) {
        (false, awaitsSchemas.load(ordering: .relaxed))
    }

    func context(of id: SchemaID, in part: RecordPart, ofTopic topic: String) -> ContextName? { .default }
}

/// The topic `shop.orders` with a registry, the lookup `shop.customers_current`, and a real DuckDB.
final class Shop {
    static let orders = TableName(namespace: "shop", name: "orders")
    static let customers = TableName(namespace: "shop", name: "customers_current")

    var customerColumns = IcebergSchema(fields: [
        IcebergField(id: 1, name: "id", type: .long), IcebergField(id: 2, name: "region", type: .string),
    ])
    let registry = TestRegistry()
    var source: StreamSource
    var limits = DerivationLimits()
    private let duckDB: DuckDB
    private let folder = FileManager.default.temporaryDirectory.path
    private var latest: SchemaVersion?

    init(fields: String? = #"{"name":"id","type":"long"},{"name":"note","type":"string"}"#) throws {
        duckDB = try DuckDB(setting: installedDuckDB)
        source = StreamSource(topic: "shop.orders", masking: TopicMasking(of: "shop.orders", registry))
        limits.turn = .seconds(3_600)
        limits.cpuTimeMax = .seconds(60)
        if let fields { register(fields: fields) }
    }

    func register(fields: String) {
        register(SchemaDefinition(.avro, #"{"type":"record","name":"Order","fields":[\#(fields)]}"#))
    }

    func register(_ definition: SchemaDefinition) {
        let number = (latest?.id.rawValue ?? 0) + 1
        let version = SchemaVersion(VersionKey("shop.orders-value", number), id: SchemaID(number), definition)
        registry.image.withLock { image in
            image.replay(.version(version))
            image.position = image.position.next
        }
        latest = version
    }

    /// A value of the latest schema.
    func order(_ fields: JSONValue) throws -> SharedBytes {
        let version = try #require(latest)
        let payload = try registry.latest().parse(version).payload(of: fields, message: [0])
        return SharedBytes(SchemaTag.id(version.id).bytes + payload)
    }

    /// Orders whose ids count from 0.
    func orders(notes: [String]) throws -> [SharedBytes?] {
        try notes.enumerated().map { try order(["id": JSONValue($0), "note": .string($1)]) }
    }

    /// Customers whose ids count from 0.
    func customers(regions: [String], column: String = "region") async throws -> [TableName: LocalTable] {
        var schema = customerColumns
        schema.fields[1].name = column
        let lines = regions.enumerated().reversed().map { #"{"1":\#($0),"2":"\#($1)"}\#n"# }.joined()
        let file = try await ParquetFiles(duckDB, in: folder, memoryBytes: 256 << 20, timeoutMilliseconds: 120_000)
            .write(lines: UnnamedFile(Array(lines.utf8), in: folder), schema: schema)
        return [Self.customers: LocalTable(schema: schema, copies: [file.content])]
    }

    func plan(_ text: String, key: String? = nil, samples: [InputBatches] = [], format: SchemaFormat? = .avro)
        async throws
        -> DerivationPlan
    {
        try await plan(text, key: key, columns: source.columns(sampling: samples), format: format)
    }

    func plan(_ text: String, key: String? = nil, columns: IcebergSchema, format: SchemaFormat?, present: String? = nil)
        async throws
        -> DerivationPlan
    {
        let limits = QueryLimits(
            timeoutMilliseconds: 120_000, memoryBytes: 128 << 20, threadCount: 1, rowCountMax: 1, byteCountMax: 1 << 20)
        let schemas = [Self.orders: columns, Self.customers: customerColumns]
        let query = try await DerivedQuery(parsing: text, by: duckDB, limits: limits)
        let analysis = try await query.analyze(streams: [Self.orders], schemas: schemas)
        return try DerivationPlan(analysis, schemas: schemas, key: key, format: format, present: present)
    }

    func engine(_ plan: DerivationPlan, countCPUTime: @escaping @Sendable (Duration) -> Void = { _ in })
        -> DerivationEngine
    {
        DerivationEngine(
            plan, sources: [source], schemaID: 7, duckDB: duckDB, folder: folder, limits: limits,
            countCPUTime: countCPUTime)
    }
}

extension InputBatches {
    /// One batch from offset 0, whose keys are `k0`, `k1` and so on.
    init(_ values: [SharedBytes?], partition: Int32 = 0, from start: Offset = .zero) {
        var builder = BatchBuilder(codec: .lz4)
        for (index, value) in values.enumerated() {
            builder.append(Record(timestamp: Timestamp(1_000), key: SharedBytes("k\(index)"), value: value))
        }
        let batch = builder.build(using: Compressor(), baseOffset: .zero, leaderEpoch: LeaderEpoch(0))
        self.init(partition: partition, batches: [batch], from: start)
    }
}

extension DerivedSlice {
    func rows(_ plan: DerivationPlan) -> [String] { records.map { plan.row(of: $0).text } }

    /// Of the input record of each output record.
    var origins: [Int64] { records.map(\.origin.record.offset.rawValue) }

    var errors: [String] { failures.map { "\($0.origin.record.offset.rawValue) \($0.error)" } }
}
