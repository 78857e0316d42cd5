// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import PostgresProtocol
internal import ResultRows
internal import Text

/// The rows of a statement, which the connection reads once. Dropping it frees what they occupy.
struct ResultRows {
    private enum Source {
        case query(QueryRows, unreadCount: Int)
        case memory(RowBatch?)
    }

    /// A column may have another type than `PostgresType(duckDB:)` gives, such as `oid` or `name`, if its values fit.
    var columns: [PostgresColumn]
    private var source: Source

    init(_ rows: QueryRows) {
        columns = zip(rows.columns, rows.types).map { PostgresColumn(name: $0, type: PostgresType(duckDB: $1)) }
        source = .query(rows, unreadCount: rows.rowCount)
    }

    /// A few rows that are in memory.
    init(columns: [PostgresColumn], rows: [[JSONValue]]) {
        self.columns = columns
        source = .memory(RowBatch(rows, columnCount: columns.count))
    }

    /// Nil after the last row.
    mutating func next(by encoder: RowEncoder) async throws -> DataRows? {
        switch source {
        case .query(let rows, let unreadCount):
            guard unreadCount > 0, let part = try await rows.next(converting: { try encoder.dataRows(of: $0) }) else {
                return nil
            }
            source = .query(rows, unreadCount: unreadCount - part.count)
            // A client may take its time over the last part, and need not keep the spool for that.
            if part.count == unreadCount { rows.close() }
            return part
        case .memory(let batch):
            source = .memory(nil)
            return try batch.map(encoder.dataRows)
        }
    }

    /// Refuses after an erasure, a mask or a revocation, as `next` does.
    func requireUnchanged() async throws { if case .query(let rows, _) = source { try await rows.requireUnchanged() } }
}
