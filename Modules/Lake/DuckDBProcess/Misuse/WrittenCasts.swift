// SPDX-License-Identifier: Apache-2.0
import Text

/// The casts that a query's author has applied to columns. Each accepts what the column has rounded, for that one use.
///
/// A plan lacks the cast of a value to its own type. So the query that is planned has a marker around each cast, which
/// is `coalesce` with a few nulls, because that takes and gives any type.
enum WrittenCasts {
    private static let nullCount = 3
    private static let references: [JSONValue?] = ["COLUMN_REF", "STRUCT_EXTRACT", "ARRAY_EXTRACT", "STAR"]

    /// The syntax tree with the markers.
    static func marked(_ node: JSONValue) -> JSONValue {
        switch node {
        case .array(let elements): return .array(elements.map(marked))
        case .object(let members):
            let inner = members.map { JSONMember($0.name, marked($0.value)) }
            guard node["class"] == "CAST", references.contains(node["child"]?["type"]) else { return .object(inner) }
            let null: JSONValue = ["class": "CONSTANT", "type": "VALUE_CONSTANT", "literal": ["kind": "NULL_LITERAL"]]
            let operands = [.object(inner.filter { $0.name != "alias" })] + Array(repeating: null, count: nullCount)
            return [
                "class": "OPERATOR", "type": "OPERATOR_COALESCE", "alias": node["alias"] ?? "",
                "children": .array(operands),
            ]
        default: return node
        }
    }

    /// What is within a marker of a plan; nil for any other expression.
    static func content(of expression: JSONValue) -> JSONValue? {
        let operands = expression.list("children")
        guard expression["type"] == "OPERATOR_COALESCE", operands.count == 1 + nullCount,
            operands.dropFirst().allSatisfy({ ($0.list("children").first ?? $0)["value"]?["is_null"] == true })
        else { return nil }
        return operands[0]
    }

    /// The operand, if the `content` of a marker casts it to its own type, or to one of that kind with fewer digits.
    static func acceptedOperand(of content: JSONValue) -> JSONValue? {
        guard SyntaxTree.function(of: content) == "__cast" else { return content }
        return content.list("children").first { accepts(SQLType(of: $0), as: SQLType(of: content)) }
    }

    private static func accepts(_ own: SQLType, as target: SQLType) -> Bool {
        switch (own, target) {
        case (.list(let inner), .list(let other)), (.map(_, let inner), .map(_, let other)): accepts(inner, as: other)
        case (.decimal(_, let scale), .decimal(_, let fewer)): fewer <= scale
        case (.scalar("DOUBLE"), .scalar("FLOAT")): true
        default: own == target
        }
    }
}
