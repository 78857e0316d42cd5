// SPDX-License-Identifier: Apache-2.0

internal import Iceberg
internal import SchemaRegistry
internal import ShapeInference
internal import Primitives
internal import Text

extension StoredRow {
    /// The cells of which `_rest` has an original with more digits, or an infinity.
    ///
    /// `_rest` names a field as the record's schema did, which an alias may have changed since. It also has members
    /// that had no column at the time. So an original belongs to the cells that have its rounded value, and its name
    /// only decides among those.
    var inexactValues: [InexactValue] {
        guard let text = self[.rest]?.stringValue,
            case .object(let members)? = try? JSONValue(parsing: text, depthMax: 200)
        else { return [] }
        let cells = Self.cells(in: line, .structure(layout.fields), at: [])
        return members.flatMap { member in
            Self.leaves(of: member.value).flatMap { original in
                let all = cells.filter { Self.isRounding($0.value, $0.type, of: original) }
                let named = all.filter { $0.path.allSatisfy { member.name.contains(ColumnName.field(of: $0)) } }
                return (named.isEmpty ? all : named).map { cell in
                    let isInfinity = original == "infinity" || original == "-infinity"
                    return InexactValue(kind: isInfinity ? .infinity : cell.type.inexactKinds[0], path: cell.path)
                }
            }
        }
    }

    /// Those of the types that can round.
    private static func cells(in cell: JSONValue, _ type: IcebergType, at path: [String])
        -> [(path: [String], type: IcebergType, value: String)]
    {
        switch type {
        case .structure(let fields):
            fields.flatMap { field in
                Line.member(field, of: cell).map { cells(in: $0, field.type, at: path + [field.name]) } ?? []
            }
        case .list(let element): Line.elements(cell).flatMap { cells(in: $0, element.type, at: path) }
        case .map(_, let value): Line.elements(cell).flatMap { cells(in: $0["v"] ?? .null, value.type, at: path) }
        default: cell == .null || type.inexactKinds.isEmpty ? [] : [(path, type, cell.stringValue ?? cell.text)]
        }
    }

    /// After a widening, `_rest` has a list or a map as a whole.
    private static func leaves(of value: JSONValue) -> [JSONValue] {
        switch value {
        case .array(let elements): elements.flatMap(leaves)
        case .object(let members): members.flatMap { leaves(of: $0.value) }
        default: [value]
        }
    }

    private static func isRounding(_ cell: String, _ type: IcebergType, of original: JSONValue) -> Bool {
        switch (type, original) {
        case (_, "infinity"), (_, "-infinity"):
            guard type.inexactKinds.contains(.infinity), let count = Int64(cell) else { return false }
            let day = type == .date ? count : count.floorDivided(by: 86_400_000_000).0
            return day == (original == "infinity" ? Row.days.upperBound : Row.days.lowerBound)
        case (.timestamp, .string(let text)), (.timestamptz, .string(let text)):
            guard let time = ISOTime(bytes: SharedBytes(text)) else { return false }
            return !time.isExact && time.microseconds == Int64(cell)
        case (.decimal(_, let scale), .number(let text)):
            guard let point = text.firstIndex(of: ".") else { return false }
            let cut = JSONNumber(String(text[..<point] + text[point...].prefix(1 + scale)))
            return cut == JSONNumber(cell) && cut != JSONNumber(text)
        case (.float, .number(let text)), (.double, .number(let text)):
            guard let number = type == .float ? Float(cell).map(Double.init) : Double(cell) else { return false }
            // A column of doubles may have been one of floats.
            let isNearest = number == Double(text) || number == Int64(text).map { Double(Float($0)) }
            return isNearest && !JSONNumber(text).denotes(number)
        default: return false
        }
    }
}
