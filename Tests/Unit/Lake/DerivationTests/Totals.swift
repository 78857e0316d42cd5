// SPDX-License-Identifier: Apache-2.0

import Derivation
import DuckDBProcess
import Foundation
import Iceberg
import MaskedReading
import Primitives
import TestDuckDB
import Text

/// An aggregate over the plain JSON of `shop.deliveries` and `shop.sales`, with its groups and its output.
final class Totals {
    /// The latest value of each key.
    private(set) var rows: [String: String] = [:]
    private(set) var errors: [String] = []
    private(set) var states: [String: SharedBytes] = [:]
    let analysis: DerivedAnalysis
    let table: GroupTable
    private let engine: DerivationEngine
    private let arithmetic: GroupProcess

    /// - Parameters:
    ///   - sample: The records that give both topics their columns.
    ///   - table: The groups of an earlier version of the query.
    init(_ text: String, sample: [String], continuing table: GroupTable? = nil) async throws {
        let shop = try Shop(fields: nil)
        let duckDB = try DuckDB(setting: installedDuckDB)
        let query = try await Self.parse(text)
        let streams = try query.streams()
        let sources = streams.map { StreamSource(topic: "\($0)", masking: TopicMasking(of: "\($0)", shop.registry)) }
        var schemas = [Shop.customers: shop.customerColumns]
        for (stream, source) in zip(streams, sources) {
            schemas[stream] = try await source.columns(sampling: [InputBatches(sample.map { SharedBytes($0) })])
        }
        analysis = try await query.analyze(streams: streams, schemas: schemas)
        let plan = try DerivationPlan(analysis, schemas: schemas, key: nil, format: nil, present: nil)
        let folder = FileManager.default.temporaryDirectory.path
        engine = DerivationEngine(
            plan, sources: sources, schemaID: 0, duckDB: duckDB, folder: folder, limits: shop.limits)
        if !analysis.lookups.isEmpty { await engine.setLookups(try await shop.customers(regions: ["north", "south"])) }
        arithmetic = GroupProcess(plan, schemaID: 0, duckDB: duckDB, folder: folder, limits: shop.limits)
        self.table = try table ?? GroupTable()
        guard table == nil else { return }
        _ = try await self.table.add([arithmetic.initialGroups()], after: nil, publishes: false, by: arithmetic)
        note(try await self.table.publish(by: arithmetic, byteCountMax: .max))
    }

    static func parse(_ text: String) async throws -> DerivedQuery {
        let limits = QueryLimits(
            timeoutMilliseconds: 120_000, memoryBytes: 128 << 20, threadCount: 1, rowCountMax: 1, byteCountMax: 1 << 20)
        return try await DerivedQuery(parsing: text, by: DuckDB(setting: installedDuckDB), limits: limits)
    }

    /// - Returns: The keys of the output's new records.
    @discardableResult
    func add(_ records: [String], toStream stream: Int = 0, after horizon: GroupHorizon? = nil, publishes: Bool = true)
        async throws -> [String]
    {
        let slice = try await engine.run([InputBatches(records.map { SharedBytes($0) })], ofStream: stream)
        errors += slice.errors
        return note(
            try await table.add(slice.partialGroups, after: horizon, publishes: publishes, by: arithmetic).changes)
    }

    @discardableResult
    func publish() async throws -> [String] { note(try await table.publish(by: arithmetic, byteCountMax: .max)) }

    @discardableResult
    private func note(_ changes: GroupChanges) -> [String] {
        func text(_ bytes: SharedBytes) -> String { String(decoding: bytes.array, as: UTF8.self) }
        for (key, value) in changes.states { states[text(key)] = value }
        for (key, value) in changes.rows { rows[text(key)] = value.map(text) }
        return changes.rows.map { text($0.key) }
    }
}
