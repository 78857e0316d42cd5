// SPDX-License-Identifier: Apache-2.0

/// The value of a `$n`.
package struct Parameter: Hashable, Sendable {
    /// An expression in DuckDB's SQL that is safe in any place of a value, such as `'it''s'` or `CAST('7' AS INTEGER)`.
    /// Text, and a value whose type the client left open, is a bare string, which takes its type from its context.
    package let literal: String

    package init(literal: String) { self.literal = literal }

    /// A null of the type, with which a statement can be described before it has its values.
    package static func null(_ type: PostgresType?) -> Parameter {
        guard let type else { return Parameter(literal: "NULL") }
        return Parameter(literal: "CAST(NULL AS \(type.scalar.duckDBName ?? "DECIMAL")\(type.isArray ? "[]" : ""))")
    }
}
