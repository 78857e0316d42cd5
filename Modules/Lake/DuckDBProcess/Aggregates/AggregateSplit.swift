// SPDX-License-Identifier: Apache-2.0

import Text

/// Cuts the syntax tree of an aggregate into a *partial query* and a *final query*.
///
/// The partial query keeps the author's FROM, WHERE and GROUP BY, and gives the state of each aggregate. The final
/// query has the remaining expressions and HAVING. What a name in those means is only guessed here, and `AggregatePlan`
/// proves the guess on DuckDB's plan.
struct AggregateSplit {
    static let mainFunctions = [
        "count", "count_if", "sum", "avg", "min", "max", "arg_min", "arg_max", "bool_and", "bool_or", "stddev",
        "approx_count_distinct", "approx_quantile",
    ]
    /// These return one of the values that they were given.
    static let pickingFunctions: Set = ["min", "max", "arg_min", "arg_max", "argmin", "argmax", "min_by", "max_by"]
    /// The aggregates whose states merge, and stay small however many records they have seen.
    static let functions = pickingFunctions.union(
        mainFunctions + [
            "count_star", "countif", "mean", "stddev_samp", "stddev_pop", "variance", "var_samp", "var_pop",
        ])
    /// The view that the final query reads. It has this column, and then the `names`.
    static let finalSource = "finalized groups", numberColumn = "number"

    /// The author's columns.
    let items: [JSONValue]
    /// The places of the items that use no aggregate.
    let plainPlaces: [Int]
    /// The distinct calls of aggregates. They are sorted, so that their order in the query does not matter.
    let calls: [JSONValue]
    private let select: JSONValue

    static func isAggregate(_ select: JSONValue) -> Bool {
        select["type"] == "SELECT_NODE"
            && (["group_expressions", "group_sets", "having"].contains { select[$0] != nil }
                || select["aggregate_handling"] != "STANDARD_HANDLING" || !calls(in: select["select_list"]).isEmpty)
    }

    /// Nil if the outermost SELECT is no aggregate.
    init?(_ select: JSONValue) throws(DerivedRefusal) {
        guard Self.isAggregate(select) else { return nil }
        let items = select.list("select_list")
        let all = Self.calls(in: .array(items)) + Self.calls(in: select["having"])
        guard select.list("group_sets").count <= 1 else { throw .needsState(.groupingSets) }
        guard !items.contains(where: RecordTracer.hasWindow) else { throw .needsState(.window) }
        guard !all.contains(where: { $0["distinct"] == true }) else { throw .needsState(.distinctAggregate) }
        guard all.allSatisfy({ $0["order_bys"]?["orders"] == nil && $0["export_state"] != true }) else {
            throw .needsState(.aggregate)
        }
        guard !items.contains(where: Self.hasStar) else {
            throw .invalid("an aggregate has to name the columns that it selects, without * or COLUMNS")
        }
        self.select = select
        self.items = items
        var totalNames: Set<String> = []
        plainPlaces = items.indices.filter { place in
            guard !Self.calls(in: items[place]).isEmpty || Self.mentions(totalNames, in: items[place]) else {
                return true
            }
            totalNames.insert(QuerySyntax.text(items[place]["alias"]))
            return false
        }
        calls = Set(all.map(SyntaxTree.meaning)).sorted { $0.text < $1.text }
    }

    /// The names of the values in a group's state: the plain items, and then the calls.
    var names: [String] { (0..<plainPlaces.count + calls.count).map { "v\($0)" } }

    /// The places of the `names` among the columns of the partial query, whose last column counts the group's rows.
    var partialPlaces: [Int] { plainPlaces + calls.indices.map { $0 + (plainPlaces.last ?? -1) + 1 } }

    /// The rows that are grouped. WHERE may use the names of the plain items.
    var feed: JSONValue {
        let ungrouped = SyntaxTree.removing(["group_expressions", "group_sets", "having"], from: select)
        return Self.selecting(
            plainPlaces.map { items[$0] } + [SyntaxTree.constant(true)],
            in: SyntaxTree.setting(["aggregate_handling"], of: ungrouped, to: "STANDARD_HANDLING"))
    }

    /// - Parameter traced: The traced `feed`.
    func partial(reading traced: JSONValue) -> JSONValue {
        // Each plain item keeps its place, because GROUP BY may refer to that.
        let plain = items.indices.prefix((plainPlaces.last ?? -1) + 1).map {
            plainPlaces.contains($0) ? items[$0] : SyntaxTree.constant(true)
        }
        let states = calls.map { SyntaxTree.setting(["export_state"], of: $0, to: true) }
        let count: JSONValue = [
            "class": "FUNCTION", "type": "FUNCTION", "function_name": "count_star",
            "order_bys": ["type": "ORDER_MODIFIER"], "qualified_name": ["path": ["count_star"]],
        ]
        let grouped = ["group_expressions", "group_sets", "aggregate_handling"].reduce(traced) { node, clause in
            select[clause].map { SyntaxTree.setting([clause], of: node, to: $0) } ?? node
        }
        return Self.selecting(plain + states + [count], in: grouped)
    }

    var final: JSONValue {
        let name = JSONValue.string(Self.finalSource)
        return finalSelect(
            beginningWith: [SyntaxTree.column(Self.numberColumn)],
            from: ["type": "BASE_TABLE", "table_name": name, "qualified_name": ["path": [name]]])
    }

    /// Gives each of the author's columns, and then the final query's version of each. It also has both versions of
    /// HAVING.
    var proof: JSONValue {
        var labels = items.indices.map { "item\($0)" }
        for (place, name) in zip(plainPlaces, names) { labels[place] = name }
        let source: JSONValue = [
            "type": "SUBQUERY", "alias": "original", "subquery": ["node": Self.selecting(items + calls, in: select)],
            "column_name_alias": .array((labels + names.dropFirst(plainPlaces.count)).map(JSONValue.string)),
        ]
        return finalSelect(beginningWith: labels.map(SyntaxTree.column), from: source)
    }

    private func finalSelect(beginningWith first: [JSONValue], from source: JSONValue) -> JSONValue {
        var finals: [JSONValue] = []
        // An item can use the names of those before it.
        for item in items { finals.append(finalized(SyntaxTree.meaning(of: item), after: finals)) }
        let node: JSONValue = [
            "type": "SELECT_NODE", "cte_map": [:], "select_list": .array(first + finals), "from_table": source,
            "aggregate_handling": "STANDARD_HANDLING",
        ]
        guard let having = select["having"] else { return node }
        return SyntaxTree.setting(
            ["where_clause"], of: node, to: finalized(SyntaxTree.meaning(of: having), after: finals))
    }

    /// The expression in terms of the `names`.
    private func finalized(_ expression: JSONValue, after finals: [JSONValue]) -> JSONValue {
        let values = plainPlaces.map { SyntaxTree.meaning(of: items[$0]) } + calls
        let names = names
        return SyntaxTree.replacing(in: expression) { node in
            // Functions such as round want their constants as such.
            if node["class"] == "CONSTANT" { return node }
            if let index = values.firstIndex(of: node) { return SyntaxTree.column(names[index]) }
            guard node["class"] == "COLUMN_REF" else { return nil }
            let name = QuerySyntax.text(node.list("column_names").last)
            if let index = values.firstIndex(where: { QuerySyntax.text($0.list("column_names").last) == name }) {
                return SyntaxTree.column(names[index])
            }
            return zip(items, finals).first { QuerySyntax.text($0.0["alias"]) == name }?.1
        }
    }

    private static func selecting(_ items: [JSONValue], in select: JSONValue) -> JSONValue {
        SyntaxTree.setting(["select_list"], of: select, to: .array(items))
    }

    private static func calls(in node: JSONValue?) -> [JSONValue] {
        guard let node else { return [] }
        if node["class"] == "FUNCTION", functions.contains(QuerySyntax.text(node["function_name"])) { return [node] }
        return SyntaxTree.parts(of: node, except: ["subquery"]).flatMap(calls)
    }

    private static func mentions(_ names: Set<String>, in node: JSONValue) -> Bool {
        let path = node.list("column_names").map(QuerySyntax.text)
        return path.count == 1
            ? names.contains(path[0]) : SyntaxTree.parts(of: node).contains { mentions(names, in: $0) }
    }

    private static func hasStar(_ node: JSONValue) -> Bool {
        node["class"] == "STAR" || SyntaxTree.parts(of: node, except: ["subquery"]).contains(where: hasStar)
    }
}
