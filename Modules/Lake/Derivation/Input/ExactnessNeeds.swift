// SPDX-License-Identifier: Apache-2.0

internal import DuckDBProcess
internal import Iceberg
internal import LakeRows
internal import RecordBatch

/// The columns of a query's source in which an `InexactValue` would make the output wrong without its author's consent.
struct ExactnessNeeds {
    private var needs: [InexactValue.Kind: [[String]: Outgrowth.Need]] = [:]

    /// Those of the input.
    init(of plan: DerivationPlan) {
        self.init(of: plan.writtenColumns.recordFields, in: plan.query.analysis.stream, plan.query.analysis)
    }

    private init(of fields: [IcebergField], in table: TableName, _ analysis: DerivedAnalysis) {
        // The result gets these times untruncated, be it as a timestamp, a text or a number.
        let times = analysis.columns.flatMap { $0.spelled.union($0.type.holdsTime ? $0.untruncated : []) }
        for column in LeafColumn.all(in: fields) {
            let path = column.path
            func isAmong(_ fields: some Sequence<SourceField>) -> Bool {
                fields.contains { $0.table == table && path.starts(with: $0.path) }
            }
            func need(_ kind: InexactValue.Kind, accepting remedy: String) {
                needs[kind, default: [:]][path] = .consent(kind, field: path.joined(separator: "."), remedy: remedy)
            }
            let cast = "cast \(column.ownCast) wherever it reads that column"
            switch column.type {
            case .float, .double, .decimal:
                guard isAmong(analysis.uncastFields) else { continue }
                need(.number, accepting: cast)
            case .date, .timestamp, .timestamptz:
                if isAmong(analysis.fieldsNeedingInfinity) { need(.infinity, accepting: cast) }
                guard isAmong(times) else { continue }
                let call = column.truncation
                need(
                    .time, accepting: "select \(call) AS \(column.name), and to use that call within other expressions")
            default: continue
            }
        }
    }

    /// Why the query cannot run with a lookup that has had such a value; nil if it can. A lookup whose marks go beyond
    /// those of the plan does not load, so the plan gets them first.
    static func unmet(inLookupsOf plan: DerivationPlan) -> DerivationFault? {
        for table in plan.query.analysis.lookups {
            let schema = IcebergSchema(fields: plan.query.usedColumns(of: table))
            let needs = ExactnessNeeds(of: schema.recordFields, in: table, plan.query.analysis).needs
            for (path, field) in schema.markedColumns {
                for kind in field.inexactKinds {
                    guard case .consent(_, let name, let remedy)? = needs[kind]?[path] else { continue }
                    return .inexactLookup(table, kind, field: name, remedy: remedy)
                }
            }
        }
        return nil
    }

    var isEmpty: Bool { needs.isEmpty }

    /// The first record with such a value, and its number.
    func firstUnmet(in input: SliceInput) -> (Int, Outgrowth)? {
        guard !isEmpty else { return nil }
        for (number, values) in input.lines.inexactValues.sorted(by: { $0.key < $1.key }) {
            guard let need = values.lazy.compactMap({ needs[$0.kind]?[$0.path] }).first else { continue }
            let origin = input.records[number]
            return (number, Outgrowth(partition: origin.partition, offset: origin.record.offset, need: need))
        }
        return nil
    }
}
