// SPDX-License-Identifier: Apache-2.0
import Text

/// Finds where the result of a query depends on the nanoseconds that a column of times lacks.
///
/// A column has each time rounded down to its microsecond. So `t >= x` and `t < x` are exact for any `x` in whole
/// microseconds, while `t > x`, `t = x`, an order and a group are not. An unknown function counts as inexact.
struct CutTimeUses {
    /// The offset is in the query's text, in bytes.
    typealias Use = (column: MarkedColumn, offset: Int?)
    /// Gives the marked column whose times an expression may have.
    private typealias Source = (JSONValue) throws(DerivedRefusal) -> MarkedColumn?

    /// These functions and operators pass a time on, shift it by whole microseconds, or ask whether it is there.
    private static let passing: Set = [
        "__cast", "+", "-", "add", "subtract", "date_add", "timezone", "isfinite", "isinf", "first", "last",
        "any_value",
        "first_value", "last_value", "nth_value", "lag", "lead", "list", "array_agg", "list_value", "row",
        "struct_pack", "struct_extract", "struct_extract_at", "array_extract", "list_extract", "element_at",
        "map_extract", "map_extract_value", "map_values", "map_entries", "OPERATOR_COALESCE", "OPERATOR_IS_NULL",
        "OPERATOR_IS_NOT_NULL", "WINDOW_FIRST_VALUE", "WINDOW_LAST_VALUE", "WINDOW_NTH_VALUE", "WINDOW_LAG",
        "WINDOW_LEAD",
    ]
    /// These aggregates pass on their first argument, and order by their second.
    private static let picking: Set = ["arg_max", "arg_min", "argmax", "argmin", "max_by", "min_by"]

    private let columns: [MarkedColumn]
    private let lineage: PlanLineage
    /// See `QueryOutline.clockOffsets`.
    private let clockOffsets: Set<Int>

    init(of columns: [MarkedColumn], in lineage: PlanLineage, clockOffsets: Set<Int>) {
        self.clockOffsets = clockOffsets
        self.columns = columns
        self.lineage = lineage
    }

    func first() throws(DerivedRefusal) -> Use? {
        for step in lineage.steps { if let use = try use(in: step) { return use } }
        return nil
    }

    /// A column whose cut times the result has, without their originals.
    func firstShown() -> MarkedColumn? { Self.column(among: columns, in: lineage.shownWithoutOriginals) }

    private func use(in step: PlanLineage.Step) throws(DerivedRefusal) -> Use? {
        let (node, all) = (step.node, source(among: step.inputs.flatMap(\.self)))
        if node["type"] == "LOGICAL_EXCEPT" || node["type"] == "LOGICAL_INTERSECT" {
            for (child, origins) in zip(node.list("children"), step.inputs) {
                let types =
                    child["type"] == "LOGICAL_PROJECTION" ? child.list("expressions").map(SQLType.init(of:)) : []
                for (index, origin) in origins.enumerated() where index >= types.count || types[index].holdsTime {
                    if let column = Self.column(among: columns, in: origin) { return (column, nil) }
                }
            }
        }
        for condition in node.list("conditions") {
            guard let left = condition["left"], let right = condition["right"] else {
                if let use = try self.use(within: condition, all) { return use }
                continue
            }
            let (first, second) = (source(among: step.inputs.first ?? []), source(among: step.inputs.last ?? []))
            if let use = try self.use(within: left, first) { return use }
            if let use = try self.use(within: right, second) { return use }
            // An ASOF join also orders the rows of its second input.
            if node["type"] == "LOGICAL_ASOF_JOIN", let column = try second(right) { return (column, nil) }
            let sides = [(left, try first(left)), (right, try second(right))]
            if let column = inexact(sides, by: condition["comparison"]?.stringValue ?? "") { return (column, nil) }
        }
        return try self.use(within: node, except: ["children", "conditions"], all)
    }

    private func source(among origins: [Origin]) -> Source {
        let expressions = ExpressionLineage(columns: origins, bindings: lineage.bindings, focus: lineage.focus)
        return { node throws(DerivedRefusal) in
            SQLType(of: node).holdsTime ? Self.column(among: columns, in: try expressions.origin(of: node)) : nil
        }
    }

    private static func column(among columns: [MarkedColumn], in origin: Origin) -> MarkedColumn? {
        let fields = origin.sources
        return columns.first { column in
            fields.contains { $0.table == column.table && column.path.starts(with: $0.path) }
        }
    }

    private func use(
        within node: JSONValue, except names: Set<String> = ExpressionLineage.withoutColumns, _ source: Source
    ) throws(DerivedRefusal) -> Use? {
        for part in SyntaxTree.parts(of: node, except: names) {
            if let use = try use(within: part, source) { return use }
        }
        var keys = ["groups", "distinct_targets", "partitions"].flatMap(node.list)
        if node["null_order"] != nil, let key = node["expression"] { keys.append(key) }
        for key in keys { if let column = try source(key) { return (column, nil) } }
        guard node["expression_class"] != nil else { return nil }
        var operands: [(JSONValue, MarkedColumn?)] = []
        for operand in node.list("children") + ["input", "lower", "upper"].compactMap({ node[$0] }) {
            operands.append((operand, try source(operand)))
        }
        guard let column = operands.compactMap(\.1).first else { return nil }
        // A lambda numbers its own parameters, so any time in its body may be the marked one.
        if let body = node["function_data"]?["lambda_expr"] {
            return try use(within: body) { SQLType(of: $0).holdsTime && $0.list("children").isEmpty ? column : nil }
        }
        return inexact(operands, of: node).map { ($0, node.integer("query_location")) }
    }

    private func inexact(_ operands: [(JSONValue, MarkedColumn?)], of call: JSONValue) -> MarkedColumn? {
        let (name, type, result) = (SyntaxTree.function(of: call), call["type"]?.stringValue ?? "", SQLType(of: call))
        let column = operands.compactMap(\.1).first
        if type.hasPrefix("COMPARE_") { return inexact(operands, by: type) }
        if call["aggregate_type"] == "DISTINCT" || call["distinct"] == true { return column }
        if Self.picking.contains(name) { return operands.dropFirst().compactMap(\.1).first }
        if case .scalar(let name) = result, name.hasSuffix("_NS") { return column }
        guard result.holdsTime || result == .scalar("BOOLEAN") else {
            return TimeDigits.areSpelled(by: call) ? column : nil
        }
        return Self.passing.contains(name) || Self.passing.contains(type) || TimeDigits.truncating.contains(name)
            ? nil : column
    }

    private func inexact(_ sides: [(JSONValue, MarkedColumn?)], by comparison: String) -> MarkedColumn? {
        let marked = sides.compactMap(\.1)
        guard marked.count == 1, sides.count > 1 else { return marked.first }
        let isLeft = sides[0].1 != nil
        // The clock's own nanoseconds are unknown, so either answer is right within its microsecond.
        let isExact =
            switch comparison {
            case "COMPARE_GREATERTHANOREQUALTO", "COMPARE_LESSTHAN": isLeft || isClock(sides[0].0)
            case "COMPARE_LESSTHANOREQUALTO", "COMPARE_GREATERTHAN": !isLeft || isClock(sides[1].0)
            case "COMPARE_BETWEEN": sides.count == 3 && (isLeft ? isClock(sides[2].0) : sides[2].1 != nil)
            default: false
            }
        return isExact ? nil : marked[0]
    }

    /// Whether it is the present time, perhaps shifted.
    private func isClock(_ node: JSONValue) -> Bool {
        let name = SyntaxTree.function(of: node)
        return node.integer("query_location").map(clockOffsets.contains) == true
            || SQLType(of: node).holdsTime && Self.passing.contains(name)
                && node.list("children").contains(where: isClock)
    }
}
