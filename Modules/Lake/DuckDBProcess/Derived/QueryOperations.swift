// SPDX-License-Identifier: Apache-2.0
import Text

/// The operations in a query's plan, with the types of their arguments.
///
/// SQL chooses an operation by those types. So the same query can mean something else for a wider column: `>` compares
/// text, `//` keeps the fraction, and a cast to text has more digits.
package struct QueryOperations: Sendable {
    private struct Operation: Hashable {
        let name: String
        let arguments: [SQLType]
        let result: SQLType
    }

    private static let cast = "__cast", tryCast = "try_cast"
    /// These pass a value on, or ask whether there is one. The nameless ones are parts of a CASE or a lambda.
    private static let forAnyType: Set = [
        "", "CASE_EXPR", "LAMBDA", "OPERATOR_COALESCE", "OPERATOR_IS_NULL", "OPERATOR_IS_NOT_NULL", "struct_pack",
        "list_value", "list", "first", "count", "error",
    ]
    private static let forNestedTypes: Set = [
        "BOUND_UNNEST", "struct_extract", "array_extract", "list_extract", "list_apply", "list_transform",
        "list_filter",
        "len", "length",
    ]
    private static let forNumbers: Set = [
        "+", "-", "*", "/", "%", "abs", "round", "floor", "ceil", "sign", "least", "greatest", "min", "max", "sum",
        "avg", "ASCENDING", "DESCENDING",
    ]

    private var counts: [Operation: Int] = [:]

    /// - Parameter plan: What `json_serialize_plan` returns.
    init(in plan: JSONValue) { add(plan) }

    /// Whether every value that the query could read before gives the same result. An unknown function does not.
    ///
    /// - Parameter former: Those of the same query on narrower columns.
    package func meanTheSame(as former: QueryOperations) -> Bool {
        Set(counts.keys).union(former.counts.keys)
            .allSatisfy { counts[$0] == former.counts[$0] || Self.ignoresWidth($0) }
    }

    private mutating func add(_ node: JSONValue) {
        let parts = SyntaxTree.parts(of: node)
        for part in parts { add(part) }
        guard case .object = node else { return }
        let kind = (node["comparison"] ?? node["type"])?.stringValue ?? ""
        let operands = parts.flatMap { part -> [JSONValue] in if case .array(let list) = part { list } else { [part] } }
        let arguments = operands.filter { $0["expression_class"] != nil }.map(SQLType.init(of:))
        guard !arguments.isEmpty, !kind.hasPrefix("LOGICAL_") else { return }
        var name = SyntaxTree.function(of: node)
        if name.isEmpty || kind.hasPrefix("COMPARE_") { name = kind }
        if name == Self.cast, node["function_data"]?["try_cast"] == true { name = Self.tryCast }
        counts[Operation(name: name, arguments: arguments, result: SQLType(of: node)), default: 0] += 1
    }

    private static func ignoresWidth(_ operation: Operation) -> Bool {
        let first = operation.arguments[0]
        let hasNumbers = operation.arguments.allSatisfy(isNumber)
        switch operation.name {
        case cast, tryCast:
            if first == .scalar("NULL") { return true }
            if operation.result.mayHoldDocument { return first.isInteger && operation.result.isText }
            // DuckDB adds plain casts by itself, and rounds the text 12.5 to compare it with an integer.
            return operation.name == tryCast || hasNumbers && isNumber(operation.result)
        case "arg_min", "arg_max", "argmin", "argmax", "min_by", "max_by": return !operation.arguments[1].isText
        case "//": return operation.arguments.allSatisfy(\.isInteger)
        case let name where forNestedTypes.contains(name): return !first.isText
        case let name:
            return forAnyType.contains(name) || hasNumbers && (forNumbers.contains(name) || name.hasPrefix("COMPARE_"))
        }
    }

    private static func isNumber(_ type: SQLType) -> Bool {
        if case .decimal = type { return true }
        return type.isInteger || type == .scalar("FLOAT") || type == .scalar("DOUBLE")
    }
}
