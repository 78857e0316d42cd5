// SPDX-License-Identifier: Apache-2.0
import Iceberg
import Text

/// The casts that a query's author has applied to columns, by which the author accepts what a column has rounded.
///
/// A plan lacks the cast of a column to its own type, so they come from the syntax tree.
package struct WrittenCasts: Sendable {
    /// The target types by the last name of the operand, in lower case. A list or a map stands for its innermost type.
    private var targets: [String: [IcebergType]] = [:]

    init(in syntax: JSONValue) { add(syntax) }

    /// Whether the query casts the column to its own type, or to one of that kind with fewer digits.
    package func accept(_ column: LeafColumn) -> Bool {
        targets[column.name.lowercased(), default: []].contains { target in
            switch (column.type, target) {
            case (.decimal(_, let scale), .decimal(_, let fewer)): fewer <= scale
            case (.double, .float): true
            default: column.type == target
            }
        }
    }

    private mutating func add(_ node: JSONValue) {
        for part in SyntaxTree.parts(of: node) { add(part) }
        guard case .object = node, node["class"] == "CAST", let name = node["child"].flatMap(Self.operandName),
            let target = node["type_expr"].flatMap(Self.targetType)
        else { return }
        targets[name, default: []].append(target)
    }

    private static func operandName(_ operand: JSONValue) -> String? {
        switch operand["type"]?.stringValue {
        case "COLUMN_REF": operand.list("column_names").last?.stringValue?.lowercased()
        case "STRUCT_EXTRACT": operand.list("children").last?["literal"]?["text"]?.stringValue?.lowercased()
        case "ARRAY_EXTRACT": operand.list("children").first.flatMap(operandName)
        default: nil
        }
    }

    private static func targetType(_ expression: JSONValue) -> IcebergType? {
        let parameters = expression.list("children")
        switch QuerySyntax.text(expression["type_name"]) {
        case "list", "map": return parameters.last.flatMap(targetType)
        case "double", "float8": return .double
        case "float", "float4", "real": return .float
        case "date": return .date
        case "timestamp", "datetime": return .timestamp
        case "timestamptz", "timestamp with time zone": return .timestamptz
        case "decimal", "numeric":
            let given = parameters.compactMap { $0["literal"]?["text"]?.stringValue.flatMap { Int($0) } }
            return .decimal(precision: given.first ?? 18, scale: given.isEmpty ? 3 : given.dropFirst().first ?? 0)
        default: return nil
        }
    }
}
