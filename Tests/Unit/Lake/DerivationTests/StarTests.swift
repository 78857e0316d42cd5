// SPDX-License-Identifier: Apache-2.0

import Derivation
import DuckDBProcess
import Iceberg
import TestDuckDB
import Testing

@Suite(.serialized, .needsDuckDB) struct StarTests {
    private func columns(of text: String, starOmitsMetadata: Bool = true) async throws -> [String] {
        let limits = QueryLimits(
            timeoutMilliseconds: 120_000, memoryBytes: 128 << 20, threadCount: 1, rowCountMax: 1, byteCountMax: 1 << 20)
        let schema = try await Shop().source.columns(sampling: [])
        return try await DerivedQuery(parsing: text, by: DuckDB(setting: installedDuckDB), limits: limits).analyze(
            streams: [Shop.orders], schemas: [Shop.orders: schema, Shop.customers: schema],
            starOmitsMetadata: starOmitsMetadata
        ).columns.map(\.name)
    }

    @Test(
        "a star means the fields of the records, and a metadata column has to be selected",
        arguments: [
            ("FROM shop.orders WHERE _offset > 5", "id note"),
            ("SELECT * EXCLUDE (_value, note) RENAME (_key AS k), _offset FROM shop.orders", "id k _offset"),
            ("SELECT COLUMNS(*)::VARCHAR FROM shop.orders", "id note"),
            ("SELECT * FROM shop.orders JOIN shop.customers_current USING (id)", "id note note_1"),
            ("SELECT o.id, c.* EXCLUDE (id) FROM shop.orders o JOIN shop.customers_current c USING (_key)", "id note"),
            ("WITH w AS (FROM shop.orders) SELECT *, _key FROM (FROM w) WHERE _offset > 5", "id note _key"),
            ("FROM (SELECT *, _offset FROM shop.orders)", "id note _offset"),
        ])
    func fields(query: String, names: String) async throws {
        #expect(try await columns(of: query).joined(separator: " ") == names)
    }

    @Test("a query that an earlier release has saved keeps its columns")
    func saved() async throws {
        #expect(try await columns(of: "FROM shop.orders", starOmitsMetadata: false).count == 14)
    }
}
