// SPDX-License-Identifier: Apache-2.0
package import Text

/// A column whose text does not compare as its values do, such as numbers among strings, or ciphertext.
package struct MarkedColumn: Sendable {
    package let table: TableName
    /// The names from the top-level column inward. A list or a map adds none.
    package let path: [String]
    /// The kinds of its values; nil for ciphertext.
    package let kinds: ValueKinds?

    package init(table: TableName, path: [String], kinds: ValueKinds?) {
        self.table = table
        self.path = path
        self.kinds = kinds
    }
}

/// Why a query that DuckDB would run gives a wrong result.
package struct ColumnMisuse: Sendable {
    /// A clause, with the line and the column in the query if they are known.
    package let problem: String
    /// The column that is the cause; nil if `problem` has the cause and the remedy too.
    package let column: MarkedColumn?
}
