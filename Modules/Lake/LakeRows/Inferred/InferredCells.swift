// SPDX-License-Identifier: Apache-2.0

internal import Iceberg
internal import ShapeInference
internal import Text

/// Takes from the inferred columns of a stored row all that a mask has taken from its `_value`.
struct InferredCells {
    /// The columns that the caller drops.
    let hidden: Set<Int>

    /// The cells that the masked object still has.
    func members(of line: JSONValue, _ fields: [IcebergField], in masked: JSONValue) -> [(IcebergField?, JSONValue?)] {
        let values = Dictionary(Cell(masked).objectMembers.map { (Array($0.name.utf8), $0.value) }) { $1 }
        let alike = Dictionary(Cell(masked).objectMembers.map { (InferredShape.folded($0.name), $0.value) }) { $1 }
        return fields.compactMap { field in
            guard let cell = Line.member(field, of: line),
                let value = values[ColumnInference.member(of: field.name)]
                    ?? alike[ColumnInference.foldedMember(of: field.name)]
            else { return nil }
            return (field, remainder(of: cell, field, in: value, within: field))
        }
    }

    /// - Parameter column: The field itself, or the one whose lists and maps have it.
    private func remainder(of cell: JSONValue, _ field: IcebergField, in masked: JSONValue, within column: IcebergField)
        -> JSONValue?
    {
        guard cell != .null, masked != .null, !hidden.contains(field.id) else { return nil }
        switch field.type {
        case .structure(let fields): return RowMasker.object(members(of: cell, fields, in: masked))
        case .list(let element):
            let pairs = zip(Line.elements(cell), Line.elements(masked))
            return .array(pairs.map { remainder(of: $0, element, in: $1, within: column) ?? .null })
        case .map(_, let inner):
            let values = Dictionary(Cell(masked).objectMembers.map { (JSONValue.string($0.name), $0.value) }) { $1 }
            return .array(
                Line.elements(cell).compactMap { entry in
                    guard let key = entry["k"], let value = values[key] else { return nil }
                    let kept = remainder(of: entry["v"] ?? .null, inner, in: value, within: column)
                    return ["k": key, "v": kept ?? .null]
                })
        case .string where column.isProvisional: return cell
        case .string: return .string(column.isJSONText ? masked.text : masked.stringValue ?? masked.text)
        case .date, .timestamp, .timestamptz:
            let time = masked.stringValue.flatMap(ISOTime.init)
            return Line.integer(cell) == (field.type == .date ? time?.day : time?.microseconds) ? cell : nil
        case .boolean: return cell == masked ? cell : nil
        default:
            // DuckDB spells a number in its own way, and a decimal as a string.
            return Double(masked.stringValue ?? masked.text) == Double(cell.stringValue ?? cell.text) ? cell : nil
        }
    }
}
