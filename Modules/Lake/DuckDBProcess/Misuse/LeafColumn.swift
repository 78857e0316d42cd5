// SPDX-License-Identifier: Apache-2.0
package import Iceberg

/// A column of single values, at any depth of a table.
package struct LeafColumn: Equatable, Sendable {
    /// The names that lead to it, with nil for a list or a map.
    package let steps: [String?]
    package let type: IcebergType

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

    package static func all(in fields: [IcebergField]) -> [Self] { all(in: .structure(fields), at: []) }

    private static func all(in type: IcebergType, at steps: [String?]) -> [Self] {
        switch type {
        case .structure(let fields): fields.flatMap { all(in: $0.type, at: steps + [$0.name]) }
        case .list(let inner), .map(_, let inner): all(in: inner.type, at: steps + [nil])
        default: [Self(steps: steps, type: type)]
        }
    }
}
