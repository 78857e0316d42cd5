// SPDX-License-Identifier: Apache-2.0

package import DuckDBProcess
package import LakeRows
package import Primitives

/// Why a slice has no result. No single record is to blame, and no text has a value of a record or a lookup.
package enum DerivationFault: Error, Equatable, CustomStringConvertible {
    case duckDB(DuckDBFault)
    case registry(String)
    case corruptBatch(partition: Int32, offset: Offset)
    /// The paths of fields that the query uses, and that the team may no longer see.
    case maskedColumns([String])
    /// All records before it in its partition are dealt with.
    case outgrown(Outgrowth)
    case lookupChanged(TableName)
    /// The lookup has had a value that its column holds only roughly, and the query has not accepted that.
    case inexactLookup(TableName, InexactValue.Kind, field: String, remedy: String)
    case lookupsTooLarge
    /// It fails without any input.
    case queryFails(String)
    /// Record after record exceeds the limit of time or memory.
    case tooCostly
    /// The input's subject has no version, and its records name only schemas that cannot be read.
    case unknownFormat
    /// An aggregate cannot make the row of a group. The text is one word, such as `ConversionError`.
    case groupFails(String)

    /// Whether a later attempt may succeed although nobody has changed the query.
    package var mayPass: Bool {
        switch self {
        case .duckDB, .registry, .corruptBatch: true
        case .maskedColumns, .outgrown, .lookupChanged, .inexactLookup, .lookupsTooLarge, .queryFails, .tooCostly,
            .unknownFormat, .groupFails:
            false
        }
    }

    package var description: String {
        switch self {
        case .duckDB(let fault): "\(fault)."
        case .registry(let cause): "The schemas of the input cannot be read from the registry: \(cause)"
        case .corruptBatch(let partition, let offset):
            "The batch at offset \(offset) of partition \(partition) has a wrong checksum."
        case .maskedColumns(let names):
            "The query reads fields that are now masked for its team: \(names.joined(separator: ", ")). Edit the query."
        case .outgrown(let outgrowth):
            switch outgrowth.need {
            case .secondColumn(let field):
                "\(outgrowth.record) has another type in '\(field)' than its column. Save the query again. If records "
                    + "of both types remain, edit it to read both columns, of which the second ends in __2."
            case .consent(let kind, let field, let remedy):
                "\(outgrowth.record) has \(Self.loss(of: kind, in: field)). To accept that, edit the query to \(remedy)."
            case .columns: "\(outgrowth.record) needs wider columns than the query has."
            }
        case .lookupChanged(let table):
            "A column of \(table) that the query uses is gone or is masked. Edit the query."
        case .inexactLookup(let table, let kind, let field, let remedy):
            "The table \(table) has \(Self.loss(of: kind, in: field)). To accept that, edit the query to \(remedy)."
        case .lookupsTooLarge: "The lookup tables do not fit into the query's memory. Use fewer of their columns."
        case .queryFails(let cause): "The query fails even without input records: \(cause)"
        case .tooCostly: "The query exceeds its limit of CPU time or memory even for single records. Simplify it."
        case .unknownFormat:
            "The input's records name a schema that the registry cannot give for this topic, so the output's format is "
                + "unknown. Register or import that schema first."
        case .groupFails(let error):
            "The row of a group cannot be computed (\(error)). No record is lost. Edit the query to put TRY() around the "
                + "expression, or to cast a sum beyond BIGINT to DOUBLE."
        }
    }

    private static func loss(of kind: InexactValue.Kind, in field: String) -> String {
        switch kind {
        case .time: "nanoseconds in '\(field)', and the output would keep only its microseconds"
        case .number: "a number in '\(field)' with more digits than its column, and the query would see it rounded"
        case .infinity: "an infinity in '\(field)', and the query would see the year 1 or 9999 in its place"
        }
    }
}
