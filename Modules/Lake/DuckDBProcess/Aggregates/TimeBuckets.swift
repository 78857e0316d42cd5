// SPDX-License-Identifier: Apache-2.0

import Text

/// Finds the calls of `time_bucket` and `date_trunc` that a column of an aggregate can come from.
enum TimeBuckets {
    /// For each of them, a statement that prints the longest time of one bucket in milliseconds.
    static func questions(aboutColumn place: Int, of select: JSONValue) -> [String] {
        let own = calls(in: select.list("select_list")[place])
        // A column without a call of its own may repeat another column, or one of a subquery.
        let found = own.isEmpty ? calls(in: select) : own
        return found.compactMap { call in
            guard let argument = call.list("arguments").first?["expression"], !hasColumn(argument) else { return nil }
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

    private static func calls(in node: JSONValue) -> [JSONValue] {
        let isBucket = ["time_bucket", "date_trunc", "datetrunc"].contains(QuerySyntax.text(node["function_name"]))
        return (isBucket ? [node] : [])
            + SyntaxTree.parts(of: node, except: ["where_clause", "having", "condition"]).flatMap(calls)
    }

    private static func hasColumn(_ node: JSONValue) -> Bool {
        node["class"] == "COLUMN_REF" || SyntaxTree.parts(of: node).contains(where: hasColumn)
    }
}
