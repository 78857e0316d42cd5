// SPDX-License-Identifier: Apache-2.0
import Text

/// Finds the origins of the expressions of one operator in a plan.
///
/// An expression is computed from every column that it mentions. Only the few functions that pick a part of a value
/// have a narrower rule, so an unknown function can never hide a source.
struct ExpressionLineage {
    /// What counts as a source of a value.
    enum Focus {
        /// Each field about which the value tells anything, as masks need it.
        case everything
        /// A field whose times the value has with their last digits.
        case times
        /// A field whose digits can change the value. Its presence alone does not count, nor does a use with consent.
        case numbers
    }

    /// The operator's input, which most expressions refer to by position.
    let columns: [Origin]
    /// The outputs of earlier operators by their `table_index`, which the arguments of a table function refer to.
    let bindings: [Int: [Origin]]
    let focus: Focus

    /// A lambda numbers its own parameters. The columns that it captures are further arguments of its function.
    static let withoutColumns: Set = ["lambda_expr", "function_data", "return_type"]
    /// These functions and operators pass on or compare whole values.
    private static let keepingWhole: Set = [
        "struct_pack", "list_value", "list", "first", "min", "max", "count", "OPERATOR_COALESCE", "OPERATOR_IS_NULL",
        "OPERATOR_IS_NOT_NULL",
    ]

    func origins(of expressions: [JSONValue]) throws(DerivedRefusal) -> [Origin] { try expressions.map(origin) }

    func origin(of expression: JSONValue) throws(DerivedRefusal) -> Origin {
        if focus == .numbers, let origin = try origin(withConsent: expression) { return origin }
        switch expression["expression_class"]?.stringValue {
        case "BOUND_REF": return try Self.column(expression.integer("index") ?? 0, of: columns)
        case "BOUND_COLUMN_REF":
            let table = expression["binding"]?.integer("table_index").flatMap { bindings[$0] }
            return try Self.column(expression["binding"]?.integer("column_index"), of: table ?? [])
        case _ where focus == .times && !TimeDigits.mayBePassed(by: expression): return .computed([])
        case "BOUND_UNNEST":
            let list = try origin(of: expression["child"] ?? .null)
            return list.element ?? .computed(list.sources)
        case "BOUND_FUNCTION":
            let arguments = try origins(of: expression.list("children"))
            return Self.part(pickedBy: expression, from: arguments) ?? Self.result(of: expression, from: arguments)
        default:
            let arguments = try origins(of: expression.list("children"))
            let others = SyntaxTree.parts(of: expression, except: Self.withoutColumns.union(["children"]))
            let isBlind = focus == .numbers && Self.asksForPresence(expression) && arguments.first?.copied != nil
            return Origin(
                from: try origins(of: others) + (isBlind ? [] : [Self.result(of: expression, from: arguments)]))
        }
    }

    static func column(_ index: Int?, of columns: [Origin]) throws(DerivedRefusal) -> Origin {
        guard let index, columns.indices.contains(index) else { throw PlanLineage.notUnderstood("a column") }
        return columns[index]
    }

    private static func asksForPresence(_ call: JSONValue) -> Bool {
        call["type"] == "OPERATOR_IS_NULL" || call["type"] == "OPERATOR_IS_NOT_NULL"
            || SyntaxTree.function(of: call) == "count" && call["aggregate_type"] == "NON_DISTINCT"
    }

    private static func result(of call: JSONValue, from arguments: [Origin]) -> Origin {
        let whole = unspelledResult(of: call, from: arguments)
        guard TimeDigits.areSpelled(by: call) else { return whole }
        let times = zip(call.list("children"), arguments).filter { SQLType(of: $0.0).holdsTime }
        return Origin(from: [whole] + times.map(\.1.spelled))
    }

    private static func unspelledResult(of call: JSONValue, from arguments: [Origin]) -> Origin {
        let function = SyntaxTree.function(of: call)
        let type = call["type"]?.stringValue ?? ""
        let keepsWhole = keepingWhole.contains(function) || keepingWhole.contains(type) || type.hasPrefix("COMPARE_")
        if keepsWhole || function == "__cast" && !SQLType(of: call).mayHoldDocument { return Origin(from: arguments) }
        let result = Origin(
            from: zip(call.list("children"), arguments).map { SQLType(of: $0).mayHoldDocument ? $1.rewritten : $1 })
        return TimeDigits.areDropped(by: call) ? result.truncated : result
    }

    private static func part(pickedBy call: JSONValue, from arguments: [Origin]) -> Origin? {
        guard let whole = arguments.first, arguments.dropFirst().allSatisfy(\.sources.isEmpty) else { return nil }
        let children = call.list("children")
        let name = children.last?["value"]?["value"]?.stringValue
        switch SyntaxTree.function(of: call) {
        case "struct_extract", "array_extract", "list_extract":
            return whole.element.map(Origin.indexed) ?? name.flatMap(whole.member)
        case "json_extract": return name.flatMap { whole.extracting($0, asText: false) }
        case "->>", "json_extract_string": return name.flatMap { whole.extracting($0, asText: true) }
        case "__cast" where call["function_data"]?["try_cast"] != true:
            let old = SQLType(of: children[0])
            let new = SQLType(of: call)
            let keepsValue =
                old == new || (old.isInteger && new.isInteger) || ((old.isInteger || old.isText) && new.isText)
            return keepsValue ? whole : nil
        default: return nil
        }
    }
}
