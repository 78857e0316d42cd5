// SPDX-License-Identifier: Apache-2.0

import Text

/// The steps of a bound plan from its last aggregation to its result, written in terms of that aggregation's columns.
struct AggregatePlan {
    /// The operator. Its columns are its groups, and then its aggregates.
    let aggregation: JSONValue
    private(set) var columns: [JSONValue]
    /// The types of the `columns`. A state has the type in which DuckDB keeps it.
    private(set) var outputTypes: [SQLType] = []
    /// Those of each filter, from the first on.
    private(set) var conditions: [[JSONValue]] = []

    /// - Parameter answer: What `json_serialize_plan` returns.
    init(_ answer: JSONValue) throws(DerivedRefusal) {
        guard let plan = answer.list("plans").first else { throw Self.unclearNames }
        try self.init(node: plan)
    }

    private init(aggregation: JSONValue) {
        self.aggregation = aggregation
        columns = (0..<aggregation.list("groups").count + aggregation.list("expressions").count).map(Self.column)
    }

    private init(node: JSONValue) throws(DerivedRefusal) {
        let input = node.list("children").last ?? .null
        switch node["type"]?.stringValue {
        case "LOGICAL_AGGREGATE_AND_GROUP_BY":
            self.init(aggregation: node)
        case "LOGICAL_MATERIALIZED_CTE": try self.init(node: input)
        case "LOGICAL_PROJECTION":
            try self.init(node: input)
            columns = node.list("expressions").map(inlined)
            outputTypes = node.list("expressions").map(SQLType.init(of:))
        case "LOGICAL_FILTER":
            try self.init(node: input)
            conditions.append(node.list("expressions").map(inlined))
        default:
            throw .invalid(
                "an aggregate cannot use a subquery or unnest on its groups. Do that in FROM, or in the query that reads "
                    + "the output")
        }
    }

    static let unclearNames = DerivedRefusal.invalid(
        "the query's totals cannot be told from its other expressions. Select each expression of GROUP BY, give each "
            + "column a name that the input does not have, and use those names in HAVING")

    static func column(_ index: Int) -> JSONValue { ["column": .string("\(index)")] }

    /// The expression that gives each of the aggregation's columns.
    var expressions: [JSONValue] { aggregation.list("groups") + aggregation.list("expressions") }

    /// The expression of the aggregation that a column of the result repeats.
    func source(ofColumn index: Int) -> JSONValue? {
        columns[index]["column"]?.stringValue.flatMap { Int($0) }.map { expressions[$0] }
    }

    /// What min, max and their kin keep, with the fields that it is made from. Also refuses unknown aggregates.
    static func pickedValues(in lineage: PlanLineage) throws(DerivedRefusal) -> [AggregateAnalysis.PickedValue] {
        let aggregation = try Self(node: lineage.steps.last?.node ?? .null).aggregation
        let input = lineage.steps.last { $0.node == aggregation }?.inputs.first ?? []
        let origins = ExpressionLineage(columns: input, bindings: lineage.bindings, focus: .everything)
        var picked: [AggregateAnalysis.PickedValue] = []
        for call in aggregation.list("expressions") {
            let function = SyntaxTree.function(of: call)
            guard AggregateSplit.functions.contains(function) else { throw .needsState(.aggregate) }
            guard AggregateSplit.pickingFunctions.contains(function) else { continue }
            // With a further argument, they return a list.
            guard call.list("children").count == (["min", "max"].contains(function) ? 1 : 2) else {
                throw .needsState(.aggregate)
            }
            // The state of arg_max also has the greatest value of its second argument.
            for value in call.list("children") {
                let sources = lineage.uses.revealed(by: try origins.origin(of: value))
                picked.append(.init(function: function, type: SQLType(of: value), sources: sources))
            }
        }
        return picked
    }

    private func inlined(_ expression: JSONValue) -> JSONValue {
        SyntaxTree.replacing(in: SyntaxTree.meaning(of: expression)) { node in
            // A lambda numbers its own parameters.
            if node["lambda_expr"] != nil { return node }
            guard node["expression_class"] == "BOUND_REF", let index = node.integer("index") else { return nil }
            return columns.indices.contains(index) ? columns[index] : node
        }
    }
}
