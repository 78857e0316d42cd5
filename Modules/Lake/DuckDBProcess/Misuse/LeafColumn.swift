// SPDX-License-Identifier: Apache-2.0
package import Iceberg

/// A column of single values, at any depth of a table.
package struct LeafColumn: Equatable, Sendable {
    /// The names that lead to it, with nil for a list or a map.
    package let steps: [String?]
    package let type: IcebergType
    /// The positions among `steps` that stand for a map.
    private let mapPositions: Set<Int>

    /// The names that lead to it. A list or a map adds none.
    package var path: [String] { steps.compactMap(\.self) }
    package var name: String { path.last ?? "" }

    /// The cast to its own type, as an author would write it. Within a list, `x` is the parameter of a lambda.
    package var ownCast: String {
        let (containerCount, cast) = (steps.reversed().prefix { $0 == nil }.count, SQL.type(type).uppercased())
        let isInStructs = !steps.dropLast(containerCount).contains(nil)
        let operand = isInStructs ? path.joined(separator: ".") : "x.\(name)"
        return containerCount == 0 ? "\(operand)::\(cast)" : "\(operand) to a list or a map of \(cast)"
    }

    /// The expression that has its times in whole microseconds, as an author would write it.
    package var truncation: String { truncation(of: "", from: 0) }

    /// The expression for its value in the first element of each list. Nil if it is within a map.
    package var firstValue: String? {
        mapPositions.isEmpty ? String(steps.map { $0.map { ".\($0)" } ?? "[1]" }.joined().dropFirst()) : nil
    }

    private func truncation(of value: String, from position: Int) -> String {
        guard position < steps.count else { return "date_trunc('microseconds', \(value))" }
        if let name = steps[position] {
            return truncation(of: position == 0 ? name : "\(value).\(name)", from: position + 1)
        }
        let list = mapPositions.contains(position) ? "map_values(\(value))" : value
        return "list_transform(\(list), lambda x: \(truncation(of: "x", from: position + 1)))"
    }

    package static func all(in fields: [IcebergField]) -> [Self] { all(in: .structure(fields), at: [], maps: []) }

    private static func all(in type: IcebergType, at steps: [String?], maps: Set<Int>) -> [Self] {
        switch type {
        case .structure(let fields): fields.flatMap { all(in: $0.type, at: steps + [$0.name], maps: maps) }
        case .list(let inner): all(in: inner.type, at: steps + [nil], maps: maps)
        case .map(_, let inner): all(in: inner.type, at: steps + [nil], maps: maps.union([steps.count]))
        default: [Self(steps: steps, type: type, mapPositions: maps)]
        }
    }
}
