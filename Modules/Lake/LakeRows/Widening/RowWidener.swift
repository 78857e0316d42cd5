// SPDX-License-Identifier: Apache-2.0

package import Iceberg
package import Primitives
package import RecordPrivacy
package import SchemaRegistry
internal import ShapeInference
internal import Text

/// Writes the rows that a table has for its widened columns.
///
/// A row of plain JSON gets all its inferred columns from `_value` again, and may widen them further. In any other row,
/// the cells are converted. It is not thread-safe.
/// - SeeAlso: docs/contributing/decisions/0073-plain-json.md
package final class RowWidener {
    private enum Outcome { case written, lacksColumns, unreadable }

    /// The names of the headers in which dead letters name their origins. Those rows get no columns.
    package var originHeaders: [String] = []
    private let plans: TablePlans
    private let stored: IcebergSchema
    /// The names that the table's own columns have in a line, except that of `_error`.
    private let ownKeys: Set<String>
    private let errorKey, typeKey: String
    private let row = Row()
    /// With the `wideningCount` for which it was made.
    private var converter: (value: CellConverter, wideningCount: Int)?
    /// With the schema for which it was made.
    private var newLayout: (schema: IcebergSchema, value: RowLayout)
    private var rawRows: RawRowReader?
    private var logicalTypes: [Int: ConnectLogicalType] = [:]
    /// The columns from before `inferAgain`, and how often they had to come back.
    private var formerFields: [IcebergField]?
    private var restoreCount = 0

    /// - Parameters:
    ///   - widened: The columns that new records need; nil for those that the table has.
    ///   - maskedFields: With `learnedMasks`, those that the stored rows obey.
    package init(
        from stored: IcebergSchema, to widened: IcebergSchema?, lastColumnID: Int, topic: String,
        maskedFields: [String], learnedMasks: [String], infers: Bool, declared: DeclaredTypes
    ) {
        var columns = TableColumns(widened ?? stored, lastID: lastColumnID)
        if OwnColumn.hasFirstRules(stored) { columns.note(OwnColumn.rulesNote, on: .type) }
        if infers { columns.startInferring() }
        if widened == nil { columns.migrate { $0.joinSplitNumbers(lastID: &$1) } }
        plans = TablePlans(columns, topic: topic, maskedFields: maskedFields, learnedMasks: learnedMasks)
        plans.keepsMaskedColumns = true
        plans.declare(declared)
        self.stored = stored
        newLayout = (stored, RowLayout(stored))
        var keys = newLayout.value.own.mapValues { "\($0.id)" }
        errorKey = keys.removeValue(forKey: .error) ?? ""
        typeKey = keys[.type] ?? ""
        ownKeys = Set(keys.values)
    }

    package var schema: IcebergSchema { plans.columns.schema }

    /// Like `RowWriter.wideningCount`.
    package var wideningCount: Int { plans.columns.wideningCount + restoreCount }

    /// Lets `_value` decide again what version 0.6.0 has inferred otherwise: which strings are times, and which
    /// spellings of a name are one field. Call it before the first row.
    package func inferAgain() {
        formerFields = plans.columns.fields
        let declared = plans.columns.declared
        plans.migrate { fields, lastID in
            fields.forgetStringsAndSpellings()
            declared.apply(to: &fields, lastID: &lastID)
        }
    }

    /// Gives columns to the JSON in `_value` that a schema describes, and today's types to a table with
    /// `OwnColumn.hasFirstRules`. Call it before the first row.
    package func applySchemas(
        home: RowWriter.Home, withdrawnMasks: [String], in scope: SchemaScope, _ registry: RegistryImage
    ) throws(MaskedColumns) {
        plans.home = home
        plans.masks.withdraw(withdrawnMasks)
        var types: [Int: ConnectLogicalType] = [:]
        try plans.using(registry, in: scope) { () throws(MaskedColumns) in
            guard OwnColumn.hasFirstRules(stored) else { return }
            let sources = plans.valueSources.filter { $0.format == .avro }
            plans.migrate { $0.convertLogicalTypes(of: sources, noting: &types, lastID: &$1) }
        }
        logicalTypes = types
        rawRows = RawRowReader(plans, in: scope, registry)
    }

    /// The line that replaces a row's, with its line break. It is valid until the next call.
    package func line(for original: StoredRow) -> SharedBytes {
        let old = rawRows?.readingKey(of: original) ?? original
        if let value = old.value, old.isInferred || isPlain(value, of: old), let line = line(inferring: value, of: old)
        {
            return line
        }
        let line = rawRows?.line(for: old) ?? convertedLine(for: old)
        if StoredRow(line, in: old.layout)[.rest] != nil {
            if newLayout.schema != schema { newLayout = (schema, RowLayout(schema)) }
            plans.mark(for: StoredRow(line, in: newLayout.value).inexactValues)
        }
        return SharedBytes(line.text + "\n")
    }

    /// Whether a row without columns may be plain JSON from before the table inferred any.
    private func isPlain(_ value: SharedBytes, of old: StoredRow) -> Bool {
        plans.columns.isInferring && old.isRaw && old.headerValues(named: originHeaders).isEmpty
            && plans.isPlain(value, plans.frame(untagged: value))
    }

    private func convertedLine(for old: StoredRow) -> JSONValue {
        guard old.layout.fields.contains(where: { Line.member($0, of: old.line) != nil }) else { return old.line }
        // A schema has written these cells, and the row has no `_value` from which to infer their columns again.
        if let former = formerFields.take() {
            plans.migrate { fields, _ in fields = former }
            restoreCount += 1
        }
        if let converter, converter.wideningCount == wideningCount { return converter.value.line(for: old) }
        let new = CellConverter(from: stored, to: schema, logicalTypes: logicalTypes)
        converter = (new, wideningCount)
        return new.line(for: old)
    }

    /// Nil for a row without inferred columns whose value is not a JSON object.
    private func line(inferring value: SharedBytes, of old: StoredRow) -> SharedBytes? {
        var (document, dialect) = (value, JSONDialect.strict)
        var outcome = write(document, in: dialect, of: old, lack: .report)
        if outcome == .unreadable, let plain = PlainJSON.document(in: document) {
            (document, dialect) = (SharedBytes(plain.text), .lenient)
            outcome = write(document, in: dialect, of: old, lack: .report)
        }
        if outcome == .lacksColumns {
            var shape = InferredShape(capacity: ColumnInference.shapeCapacity)
            shape.add(document)
            plans.addColumns(for: shape)
            converter = nil
            outcome = write(document, in: dialect, of: old, lack: .count)
        }
        let line = row.line
        if !old.isInferred {
            guard outcome != .unreadable else { return nil }
            line.append(verbatim: "\"\(typeKey)\":\"\(OwnColumn.plainType)\",")
        }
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
