// SPDX-License-Identifier: Apache-2.0

import DuckDBProcess
import Iceberg
import TestDuckDB
import Testing

/// Each case starts DuckDB, so they take turns.
@Suite(.serialized, .needsDuckDB)
struct QueryOperationsTests {
    private static let amount = IcebergType.decimal(precision: 38, scale: 4)
    private static let numbers = IcebergType.list(IcebergField(id: 9, name: "element", type: .long))

    private static let harmless: [(String, IcebergType, IcebergType)] = [
        ("SELECT a * 2 - b, round(a / 3, 1), coalesce(a, 0) FROM s.o WHERE a > b OR a IN (1, 2)", .long, amount),
        ("SELECT *, a IS NULL, {x: a}, 'order-' || a FROM s.o WHERE name > 'a'", .long, .string),
        ("SELECT a FROM s.o WHERE TRY_CAST(a AS DOUBLE) > 1", .long, .string),
        ("SELECT a FROM s.o WHERE TRY_CAST(a AS TIMESTAMPTZ) >= '2024-01-01 12:00:00'", .timestamptz, .string),
    ]
    private static let harmful: [(String, IcebergType, IcebergType)] = [
        ("SELECT a FROM s.o WHERE a > b AND name > 'a'", .long, .string),
        ("SELECT a FROM s.o WHERE a >= '2024-01-01 12:00:00'", .timestamptz, .string),
        ("SELECT a FROM s.o WHERE a = 12", .long, .string),
        ("SELECT a FROM s.o JOIN (VALUES (2)) t(id) ON a = id", amount, .string),
        ("SELECT a // 5 FROM s.o", .long, amount),
        ("SELECT 'order-' || (a + 1) FROM s.o", .long, amount),
        ("SELECT a::VARCHAR FROM s.o", amount, .string),
        ("SELECT a[1] FROM s.o", numbers, .string),
    ]

    private func meansTheSame(_ text: String, from former: IcebergType, to wider: IcebergType) async throws -> Bool {
        let query = try await DerivedQuery(parsing: text, by: Fixture().duckDB, limits: Fixture.limits)
        let stream = try query.streams()[0]
        func operations(on type: IcebergType) async throws -> QueryOperations {
            let schema = IcebergSchema(fields: [
                IcebergField(id: 1, name: "a", type: type), IcebergField(id: 2, name: "b", type: type),
                IcebergField(id: 3, name: "name", type: .string),
            ])
            return try await query.analyze(streams: [stream], schemas: [stream: schema]).operations
        }
        return try await operations(on: wider).meanTheSame(as: operations(on: former))
    }

    @Test("a query that passes a column on, or computes with numbers, keeps its meaning", arguments: harmless)
    func kept(query: String, former: IcebergType, wider: IcebergType) async throws {
        #expect(try await meansTheSame(query, from: former, to: wider))
    }

    @Test("a query that would compare, cut or spell a wider column in another way does not", arguments: harmful)
    func changed(query: String, former: IcebergType, wider: IcebergType) async throws {
        #expect(try await !meansTheSame(query, from: former, to: wider))
    }
}
