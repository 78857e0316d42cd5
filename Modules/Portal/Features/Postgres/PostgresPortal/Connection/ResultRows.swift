// SPDX-License-Identifier: Apache-2.0

internal import PostgresProtocol
internal import Text

/// The rows of a statement, which the connection reads once. Dropping it frees what they occupy.
struct ResultRows {
    /// A column may have another type than `PostgresType(duckDB:)` gives, such as `oid` or `name`, if its values fit.
    var columns: [PostgresColumn]
    /// The next rows, each a JSON array as DuckDB writes it and a line break; nil after the last row.
    let nextLines: () async throws -> [UInt8]?
}

extension ResultRows {
    /// A few rows that are in memory.
    init(columns: [PostgresColumn], rows: [[JSONValue]]) {
        var lines: [UInt8]? = rows.flatMap { Array(JSONValue.array($0).text.utf8) + [UInt8(ascii: "\n")] }
        self.init(columns: columns) { lines.take() }
    }
}
