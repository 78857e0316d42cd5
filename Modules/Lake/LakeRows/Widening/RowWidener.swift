// SPDX-License-Identifier: Apache-2.0

package import Iceberg
package import Primitives
internal import ShapeInference
internal import Text

/// Writes the rows that a table has for its widened columns.
///
/// A row of plain JSON gets all its inferred columns from `_value` again, and may widen them further. In any other row,
/// the cells are converted. It is not thread-safe.
/// - SeeAlso: docs/contributing/decisions/0073-plain-json.md
package final class RowWidener {
    private enum Outcome { case written, lacksColumns, unreadable }

    private let plans: TablePlans
    private let stored: IcebergSchema
    /// The names that the table's own columns have in a line, except that of `_error`.
    private let ownKeys: Set<String>
    private let errorKey: String
    private let row = Row()
    private var converter: CellConverter?

    /// - Parameters:
    ///   - widened: The columns that new records need; nil for those that the table has.
    ///   - maskedFields: With `learnedMasks`, those that the stored rows obey.
    package init(
        from stored: IcebergSchema, to widened: IcebergSchema?, lastColumnID: Int, topic: String,
        maskedFields: [String], learnedMasks: [String], declared: DeclaredTypes
    ) {
        var columns = TableColumns(widened ?? stored, lastID: lastColumnID, .latest)
        if widened == nil { columns.joinSplitNumbers() }
        plans = TablePlans(columns, topic: topic, maskedFields: maskedFields, learnedMasks: learnedMasks)
        plans.declare(declared)
        self.stored = stored
        var keys = RowLayout(stored).own.mapValues { "\($0.id)" }
        errorKey = keys.removeValue(forKey: .error) ?? ""
        ownKeys = Set(keys.values)
    }

    package var schema: IcebergSchema { plans.columns.schema }

    /// Like `RowWriter.wideningCount`.
    package var wideningCount: Int { plans.columns.wideningCount }

    /// The line that replaces a row's, with its line break. It is valid until the next call.
    package func line(for old: StoredRow) -> SharedBytes {
        guard old.isInferred, var document = old.value else {
            let converter = converter ?? CellConverter(from: stored, to: schema)
            self.converter = converter
            return SharedBytes(converter.line(for: old).text + "\n")
        }
        var dialect = JSONDialect.strict
        var outcome = write(document, in: dialect, of: old, lack: .report)
        if outcome == .unreadable, let plain = PlainJSON.document(in: document) {
            (document, dialect) = (SharedBytes(plain.text), .lenient)
            outcome = write(document, in: dialect, of: old, lack: .report)
        }
        if outcome == .lacksColumns {
            var shape = InferredShape()
            shape.add(document)
            plans.addColumns(for: shape)
            converter = nil
            _ = write(document, in: dialect, of: old, lack: .count)
        }
        let line = row.line
        let earlier = old[.error]?.stringValue.flatMap { Self.mayBeOutdated($0) ? nil : $0 }
        if let error = earlier ?? row.error {
            line.append(verbatim: "\"\(errorKey)\":")
            line.append(string: error)
        }
        line.close("}")
        line.append("\n")
        return line.finished
    }

    /// Writes the line up to its error.
    private func write(_ document: SharedBytes, in dialect: JSONDialect, of old: StoredRow, lack: InferredRow.Lack)
        -> Outcome
    {
        let line = row.line
        row.begin()
        line.append("{")
        for member in Cell(old.line).objectMembers where member.value != .null && ownKeys.contains(member.name) {
            line.append(string: member.name)
            line.append(":")
            switch member.value {
            case .string(let text): line.append(string: text)
            case .number(let text): line.append(verbatim: text)
            default: line.append(verbatim: member.value.text)
            }
            line.append(",")
        }
        let start = line.count
        var walk = InferredRow(plans.inferredPlan, document, in: dialect, into: row, lack: lack)
        guard (try? walk.run()) == nil || line.count > Row.byteCountMax else {
            return walk.lacksColumns ? .lacksColumns : .written
        }
        line.rewind(to: start)
        row.error = "The value cannot be written into its columns."
        return .unreadable
    }

    /// Whether an error may be about a value that had no place in the earlier columns.
    private static func mayBeOutdated(_ error: String) -> Bool {
        .string(error) == RowMasker.error
            || [" column.", " columns.", " column needs.", " range of a double."].contains(where: error.hasSuffix)
    }
}
