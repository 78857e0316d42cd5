// SPDX-License-Identifier: Apache-2.0
import Text

/// Refuses what would give another result when a slice runs again, as it does after a crash and in a replay.
///
/// This looks at the syntax, because DuckDB's binder may already have replaced `now()` by a constant in the plan.
enum Repeatability {
    /// SQL writes these without parentheses, so they parse as columns.
    private static let clockKeywords: Set = [
        "current_date", "current_time", "current_timestamp", "localtime", "localtimestamp",
    ]
    private static let clockFunctions = clockKeywords.union([
        "now", "today", "ago", "transaction_timestamp", "get_current_time", "get_current_timestamp",
        "current_localtime", "current_localtimestamp", "pg_conf_load_time", "pg_postmaster_start_time",
    ])
    private static let randomFunctions: Set = ["random", "setseed", "uuid", "uuidv4", "uuidv7", "gen_random_uuid"]
    /// `stats` would also show the smallest and largest value of the slice's other records.
    private static let processFunctions: Set = [
        "stats", "vector_type", "txid_current", "current_transaction_id", "current_query_id", "current_connection_id",
    ]

    static func check(_ node: JSONValue) throws(DerivedRefusal) {
        let function = QuerySyntax.text(node["function_name"])
        let column = node.list("column_names").map(QuerySyntax.text).joined(separator: ".")
        // With one argument, `age` counts from today.
        let isAge = function == "age" && node.list("arguments").count + (node["schema"] == nil ? 0 : 1) == 1
        if isAge || clockFunctions.contains(function) || clockKeywords.contains(column) {
            throw .invalid("\(function + column) depends on when a record is processed; use the record's _timestamp")
        }
        if randomFunctions.contains(function) {
            throw .invalid("\(function) gives another value in each run; use hash(_partition, _offset)")
        }
        if processFunctions.contains(function) { throw .invalid("\(function) is not available in a derived topic") }
        // `PlanLineage` knows the parts that DuckDB has added to a plan by this prefix.
        if QuerySyntax.text(node["key"]).hasPrefix("__duckdb") { throw .invalid("names with __duckdb are reserved") }
        if node["sample"] != nil { throw .needsState(.sample) }
        for part in SyntaxTree.parts(of: node) { try check(part) }
    }
}
