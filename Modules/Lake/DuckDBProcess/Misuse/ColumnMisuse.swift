// SPDX-License-Identifier: Apache-2.0
package import Iceberg
internal import Text

/// A column that does not compare as its values do, such as numbers among strings, or ciphertext.
package struct MarkedColumn: Sendable {
    package let table: TableName
    /// The names from the top-level column inward. A list or a map adds none.
    package let path: [String]
    /// Nil for ciphertext.
    package let mark: ColumnMark?

    package init(table: TableName, path: [String], mark: ColumnMark?) {
        self.table = table
        self.path = path
        self.mark = mark
    }

    /// The columns of these tables that have a mark.
    package static func all(in schemas: [TableName: IcebergSchema]) -> [MarkedColumn] {
        schemas.flatMap { table, schema in
            schema.markedColumns.map { MarkedColumn(table: table, path: $0.path, mark: $0.field.mark) }
        }
    }

    /// The kinds of values that it has as text.
    var kinds: ValueKinds? { mark?.kinds }
}

/// Why a query that DuckDB would run gives a wrong result.
package struct ColumnMisuse: Sendable {
    /// A clause, with the line and the column in the query if they are known.
    package let problem: String
    /// The column that is the cause; nil if `problem` has the cause and the remedy too.
    package let column: MarkedColumn?
}
