// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import PostgresProtocol
internal import ResultRows
internal import Text

/// The rows of a statement, which the connection reads once. Dropping it frees what they occupy.
struct ResultRows {
    private enum Source {
        case query(QueryRows)
        case memory(RowBatch?)
    }

    /// A column may have another type than `PostgresType(duckDB:)` gives, such as `oid` or `name`, if its values fit.
    var columns: [PostgresColumn]
    private var source: Source

    init(_ rows: QueryRows) {
        columns = zip(rows.columns, rows.types).map { PostgresColumn(name: $0, type: PostgresType(duckDB: $1)) }
        source = .query(rows)
    }

    /// A few rows that are in memory.
    init(columns: [PostgresColumn], rows: [[JSONValue]]) {
        self.columns = columns
        source = .memory(RowBatch(rows, columnCount: columns.count))
    }

    /// Nil after the last row.
    mutating func next(by encoder: RowEncoder) async throws -> DataRows? {
        switch source {
        case .query(let rows): return try await rows.next { try encoder.dataRows(of: $0) }
        case .memory(let batch):
            source = .memory(nil)
            return try batch.map(encoder.dataRows)
        }
    }

    /// Refuses after an erasure, a mask or a revocation, as `next` does.
    func requireUnchanged() async throws { if case .query(let rows) = source { try await rows.requireUnchanged() } }
}
