// SPDX-License-Identifier: Apache-2.0

package import DuckDBProcess
package import Primitives

/// The rows of a topic's records after those of its table, or of all its records if there is no table.
///
/// - SeeAlso: docs/contributing/decisions/0095-tail.md
package struct TailRows: Sendable {
    /// The columns of the table and of these rows together.
    package let columns: CombinedColumns
    package let edition: TailEdition
    /// If set, records with an earlier timestamp may be missing.
    package let since: Timestamp?
    /// By partition, the offset before which the table and these rows have all records.
    package let ends: [Offset]
    /// Nil unless the topic follows a source.
    package let link: LinkProgress?
    package let schemaWatch: SchemaWatch
    /// Whether a partition has records from its end on, which an open transaction holds back.
    package var isHeldBack = false
    package var files: [UnnamedFile] = []
    /// The rows that are in no file yet; nil if there are none.
    package var openLines: SharedBytes?
    package var recordCount = 0, errorCount = 0
    /// Of the records, as the brokers have sent them.
    package var byteCount = 0
    /// By partition, the offset from which it has read.
    var starts: [Offset] = []
    /// Like `WrittenRows.rowTimes`.
    var rowTimes: [String: Int64] = [:]
}
