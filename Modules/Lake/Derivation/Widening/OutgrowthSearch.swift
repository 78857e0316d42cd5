// SPDX-License-Identifier: Apache-2.0

internal import DuckDBProcess
internal import Iceberg
internal import LakeRows
internal import MaskedReading
internal import Primitives
internal import RecordBatch

/// Finds the first record of a slice that needs other columns than the query is bound to.
///
/// It gives the doubtful records to a second writer, whose columns widen like those of a table. Only the one record
/// decides the new columns, so they do not depend on how the input is sliced.
final class OutgrowthSearch {
    private static let lineByteCountMax = 1 << 20

    private let plan: DerivationPlan
    private let source: StreamSource
    private let saved: IcebergSchema
    private let additions: ColumnWidening.Additions
    /// All that it has been given fits the saved columns.
    private var trial: StreamWriter?

    init(for plan: DerivationPlan, reading source: StreamSource) {
        self.plan = plan
        self.source = source
        saved = IcebergSchema(fields: plan.query.columns(of: plan.query.analysis.stream))
        additions = plan.additions
    }

    /// - Parameter written: The columns of the writer that has made the input's lines.
    /// - Returns: Also the record's number.
    func first(in input: SliceInput, written: IcebergSchema) throws(DerivationFault) -> (Int, Outgrowth)? {
        // That writer passes over new fields, and widens a column for a schema's longer numbers, without an error.
        let doubtsAll = additions != .none || ColumnWidening(of: saved, to: written, adding: .none).schema != saved
        let doubtful = input.lines.withNewKinds + input.lines.errors.keys
        let numbers = doubtsAll ? Array(input.records.indices) : doubtful.sorted()
        guard !numbers.isEmpty else { return nil }
        let known = trial.take() ?? makeTrial()
        try give(numbers.map { input.records[$0].record }, to: known)
        guard need(of: known.schema) != nil else {
            trial = known
            return nil
        }
        let fresh = makeTrial()
        var columns = fresh.schema
        for number in numbers {
            let origin = input.records[number]
            try give([origin.record], to: fresh)
            guard exchange(&columns, with: fresh.schema) != columns, let need = need(of: columns) else { continue }
            return (number, Outgrowth(partition: origin.partition, offset: origin.record.offset, need: need))
        }
        return nil
    }

    private func makeTrial() -> StreamWriter {
        let writer = source.writer(of: plan.writtenColumns, widens: true)
        writer.valuePlaces = plan.valuePlaces
        return writer
    }

    private func give(_ records: [Record], to writer: StreamWriter) throws(DerivationFault) {
        let view = source.masking.view
        var rest = records
        while !rest.isEmpty {
            let lines = StreamLines(capacity: rest.count == 1 ? 1 : Self.lineByteCountMax)
            do {
                guard try writer.write(rest, of: 0, to: lines, in: view.scope, view.registry, isLatest: true) == .limit
                else { return }
            } catch { throw .maskedColumns(error.names) }
            rest.removeFirst(lines.recordCount)
        }
    }

    private func need(of needed: IcebergSchema) -> Outgrowth.Need? {
        if let path = Self.retypedField(among: plan.writtenColumns.recordFields, in: needed.recordFields) {
            return .secondColumn(path.joined(separator: "."))
        }
        // The second writer starts without the columns that the query does not read, so it does not know their types.
        let unread = Set(saved.fields.map(\.name)).subtracting(plan.writtenColumns.fields.map(\.name))
        let read = IcebergSchema(fields: needed.fields.filter { !unread.contains($0.name) })
        let wider = ColumnWidening(of: saved, to: read, adding: additions).schema
        let visible = plan.query.analysis.valueAliases.hidingColumns(of: wider)
        return visible == saved ? nil : .columns(visible)
    }

    /// The path of a field that has got a further column beside the ones that the query reads.
    private static func retypedField(among read: [IcebergField], in needed: [IcebergField]) -> [String]? {
        let columns = Dictionary(read.map { ($0.name, $0) }) { first, _ in first }
        let names = Set(read.map { ColumnName.field(of: $0.name) })
        for column in needed {
            let name = ColumnName.field(of: column.name)
            guard let known = columns[column.name] else {
                if names.contains(name) { return [name] }
                continue
            }
            if let inner = retypedField(among: known.type.children, in: column.type.children) { return [name] + inner }
        }
        return nil
    }
}

extension DerivationPlan {
    /// The new fields that would be in the result. An output with a schema gains fields only by an edit.
    fileprivate var additions: ColumnWidening.Additions {
        guard !hasSchema else { return .none }
        let analysis = query.analysis
        if analysis.selectsAllFields { return .all }
        let ids = Set(analysis.usedFields.filter { $0.table == analysis.stream }.map(\.id))
        let used = IcebergSchema(fields: writtenColumns.recordFields).allFields.filter { ids.contains($0.id) }
        let hasObject = IcebergSchema(fields: used).allFields.contains {
            if case .structure = $0.type { true } else { false }
        }
        return hasObject ? .members : .none
    }
}
