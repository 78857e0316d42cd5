// SPDX-License-Identifier: Apache-2.0

import Text

/// Finds the calls of `time_bucket` and `date_trunc` that a column of an aggregate can come from.
enum TimeBuckets {
    /// For each of them, a statement that prints the longest time of one bucket in milliseconds.
    ///
    /// - Returns: Nil if the column is computed in another way, so that nothing tells how long its periods are.
    static func questions(aboutColumn place: Int, of select: JSONValue) -> [String]? {
        let item = select.list("select_list")[place]
        var unvisited = Dictionary(grouping: items(in: select)) { QuerySyntax.text($0["alias"]) }
        guard hasKnownPeriod(item, &unvisited) else { return nil }
        let own = calls(in: item)
        // A column without a call of its own may repeat another column, or one of a subquery.
        let found = own.isEmpty ? calls(in: select) : own
        return found.compactMap { call in
            guard let argument = constantWidth(of: call) else { return nil }
            let node: JSONValue = [
                "type": "SELECT_NODE", "cte_map": [:], "select_list": [argument], "from_table": ["type": "EMPTY"],
                "aggregate_handling": "STANDARD_HANDLING",
            ]
            let isUnit = QuerySyntax.text(call["function_name"]) != "time_bucket"
            // A unit without an interval, such as isoyear, is at most 53 weeks.
            let width = isUnit ? "coalesce(TRY_CAST('1 '||given AS INTERVAL),INTERVAL 371 DAY)" : "given::INTERVAL"
            // DuckDB counts 30 days for a month.
            return "SELECT to_json(epoch_ms(width+to_days((12*year(width)+month(width))::INTEGER))) FROM "
                + "(SELECT \(width) AS width FROM query(\(SyntaxTree.writing(node))) AS arguments(given))"
        }
    }

    /// - Parameter unvisited: The columns that the query and its subqueries define, by name.
    private static func hasKnownPeriod(_ node: JSONValue, _ unvisited: inout [String: [JSONValue]]) -> Bool {
        switch node["class"]?.stringValue {
        case "COLUMN_REF":
            let definitions = unvisited.removeValue(forKey: QuerySyntax.text(node.list("column_names").last)) ?? []
            return definitions.allSatisfy { hasKnownPeriod($0, &unvisited) }
        case "CAST":
            let child = node["child"] ?? .null
            let isDay = QuerySyntax.text(node["type_expr"]?["type_name"]) == "date"
            return isDay || hasKnownPeriod(child, &unvisited)
        default: return isBucket(node) && constantWidth(of: node) != nil
        }
    }

    private static func items(in node: JSONValue) -> [JSONValue] {
        node.list("select_list") + SyntaxTree.parts(of: node).flatMap(items)
    }

    private static func calls(in node: JSONValue) -> [JSONValue] {
        (isBucket(node) ? [node] : [])
            + SyntaxTree.parts(of: node, except: ["where_clause", "having", "condition"]).flatMap(calls)
    }

    private static func isBucket(_ node: JSONValue) -> Bool {
        ["time_bucket", "date_trunc", "datetrunc"].contains(QuerySyntax.text(node["function_name"]))
    }

    private static func constantWidth(of call: JSONValue) -> JSONValue? {
        call.list("arguments").first?["expression"].flatMap { hasColumn($0) ? nil : $0 }
    }

    private static func hasColumn(_ node: JSONValue) -> Bool {
        node["class"] == "COLUMN_REF" || SyntaxTree.parts(of: node).contains(where: hasColumn)
    }
}
