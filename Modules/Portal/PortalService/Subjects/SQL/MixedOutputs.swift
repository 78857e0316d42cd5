// SPDX-License-Identifier: Apache-2.0

internal import DuckDBProcess
internal import Iceberg
internal import Text

/// The columns of a result that have numbers or booleans as text, because their fields have values of several kinds.
///
/// An export writes those values in their own kinds. As text, they would load back into a column that SQL compares as
/// text without a refusal.
struct MixedOutputs: Sendable {
    private(set) var positions: Set<Int> = []
    /// Of the mixed fields, by which they are found within structs.
    private var names: Set<String> = []
    private var kinds: ValueKinds = []

    init() {}

    init(of check: ColumnCheck, on schemas: [TableName: IcebergSchema], limits: QueryLimits) async throws(DuckDBFault) {
        let marked = MarkedColumn.all(in: schemas).filter {
            $0.mark?.kinds?.isDisjoint(with: [.numbers, .booleans]) == false
        }
        names = Set(marked.compactMap(\.path.last))
        kinds = ValueKinds(marked.compactMap(\.mark?.kinds))
        positions = try await check.outputs(of: marked, on: schemas, limits: limits)
    }

    /// - Parameter types: DuckDB's names for the types of the columns.
    func restoringKinds(in rows: [[JSONValue]], types: [String]) -> [[JSONValue]] {
        var rows = rows
        for (position, type) in types.enumerated() where positions.contains(position) {
            let isMixed = !type.contains("STRUCT(")
            for row in rows.indices { rows[row][position] = restoringKinds(in: rows[row][position], isMixed: isMixed) }
        }
        return rows
    }

    private func restoringKinds(in value: JSONValue, isMixed: Bool) -> JSONValue {
        switch value {
        case .string(let text) where isMixed:
            if kinds.contains(.booleans), let flag = Bool(text) { return .boolean(flag) }
            return kinds.contains(.numbers) && JSONNumber(validating: text) != nil ? .number(text) : value
        case .array(let elements): return .array(elements.map { restoringKinds(in: $0, isMixed: isMixed) })
        case .object(let members):
            return .object(
                members.map {
                    JSONMember($0.name, restoringKinds(in: $0.value, isMixed: isMixed || names.contains($0.name)))
                })
        default: return value
        }
    }
}
