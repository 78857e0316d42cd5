// SPDX-License-Identifier: Apache-2.0

package import Iceberg
package import Primitives
package import SchemaRegistry

/// The rows for the first records of a fetch.
package struct WrittenRows: Sendable {
    package struct Day: Sendable {
        /// Days since 1970 in UTC, by the records' timestamps.
        package let day: Int
        /// A JSON object for each row, whose names are the ids of columns.
        package let lines: SharedBytes
        package let rowCount: Int
    }

    /// Why the writer did not continue.
    package enum End: Equatable, Sendable {
        /// No whole batch is left.
        case complete
        /// The limit of bytes, days or work is reached. The caller passes the same bytes again, from `nextOffset`.
        case limit
        /// The next record names a schema that the image lacks. The caller catches up, and asks again.
        case missingSchema(SchemaTag)
        /// In the next record, a masked column may have another name. It waits for other masks or known columns.
        case unknownColumn
        /// The next batch has a wrong checksum or length.
        case corruptBatch
    }

    /// Ascending.
    package var days: [Day] = []
    package var nextOffset: Offset
    /// Of the batch before `nextOffset`; nil if that has not moved.
    package var lastEpoch: LeaderEpoch?
    package var recordCount = 0
    /// The rows with an `_error`.
    package var errorCount = 0
    /// Those of them that are whole in `_value`, and only have a value that their inferred columns do not hold.
    package var misfitCount = 0
    package var firstError: (offset: Offset, text: String)?
    /// Set if rows have an `_error` because their schema has no columns.
    package var refusal: SchemaRefusal?
    /// What the rows' records have in the writer's `watchedHeaders`, before any mask.
    package var watchedValues: Set<String> = []
    /// By a digest of the names of a row's columns, the timestamp of the last change event whose schema has them.
    package var rowTimes: [String: Int64] = [:]
    /// The names that the rows of all those events have; nil without any.
    package var commonRowNames: Set<String>?
    package var end = End.complete
}

/// Why a schema gets no columns. Its records become rows with an `_error`.
package enum SchemaRefusal: Error, Equatable, Sendable, CustomStringConvertible {
    /// Without a key for a schema that a record carries.
    case tooManyColumns(VersionKey?)
    case nameTooLong(VersionKey?)

    /// For a table, with nested fields and the elements of lists. DuckDB takes about 256 KiB for each.
    static let columnCountMax = 1_000
    static let nameByteCountMax = 255

    package var description: String {
        switch self {
        case .tooManyColumns(let key):
            "\(Self.name(of: key)) would give the table more than \(Self.columnCountMax) columns. "
                + "Put rare fields into a map, or give each type of record a topic of its own."
        case .nameTooLong(let key):
            "\(Self.name(of: key)) has a field whose name has more than \(Self.nameByteCountMax) "
                + "bytes. Register a version with a shorter name."
        }
    }

    private static func name(of key: VersionKey?) -> String {
        key.map { "Version \($0.number) of \($0.subject)" } ?? "The schema within a record"
    }
}

/// The table has columns that its masks hide, because a mask, a tag or an alias came after them.
///
/// The caller drops the lines that it has not committed, takes the columns out of the files, and makes a new writer
/// with the old one's `learnedMasks`.
package struct MaskedColumns: Error, Sendable {
    /// Paths, such as `customer.email`.
    package var names: [String] = []
    package var ids: Set<Int> = []
    /// The schema without them, and without the structs that they leave empty.
    package var remaining: IcebergSchema
}
