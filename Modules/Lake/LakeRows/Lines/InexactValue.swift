// SPDX-License-Identifier: Apache-2.0

/// A value of a record that its column holds only roughly. A table keeps the original in `_rest`.
package struct InexactValue: Equatable, Sendable {
    package enum Kind: Sendable {
        /// A time with digits beyond microseconds.
        case time
        /// A number with more digits than its column.
        case number
        /// PostgreSQL's infinite date or time, for which the column has its first or last value.
        case infinity
    }

    package let kind: Kind
    /// The names of the columns that lead to it. A list or a map adds none.
    package let path: [String]
}
