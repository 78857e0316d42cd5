// SPDX-License-Identifier: Apache-2.0
import Iceberg
import Text

/// Goes through the tree that DuckDB's parser has made of a query: refuses all that does more than read tables, and
/// collects their names.
struct QuerySyntax {
    /// A name as DuckDB compares it: by bytes, and ignoring the case of ASCII letters only.
    private typealias Name = [UInt8]

    /// `WITH x AS (COPY …) SELECT 1` parses as a SELECT, so the parts of a query are checked too.
    private static let queries: Set = ["SELECT_NODE", "SET_OPERATION_NODE", "RECURSIVE_CTE_NODE"]
    private static let sources: Set = ["JOIN", "SUBQUERY", "EMPTY", "EXPRESSION_LIST", "PIVOT"]
    private static let filters: Set = ["where_clause", "having", "qualify"]
    /// These make rows of their arguments alone.
    static let tableFunctions: Set = ["range", "generate_series", "unnest", "json_each", "json_tree"]
    /// These show the process, its settings or the paths of its files, or plan a query that was not checked.
    private static let hiddenFunctions: Set = [
        "getenv", "current_setting", "getvariable", "current_query", "pg_get_viewdef", "json_serialize_plan",
        "write_log",
    ]

    private(set) var tables: Set<TableName> = []
    /// Whether it changes its process in a way that no ROLLBACK undoes.
    private(set) var outlastsTransaction = false
    /// Whether it calls one of `QueriedTable.extractors`.
    private(set) var extractsText = false
    private var describes = false, namesTime = false, hasFilter = false

    /// Whether it has a DESCRIBE, or both `_timestamp` and a filter. No other query is worth the time of a plan.
    var maySkipFiles: Bool { describes || namesTime && hasFilter }

    private let source: QuerySource

    init(_ source: QuerySource) throws(DuckDBFault) {
        self.source = source
        try check(source.statement(), isSource: false, with: [])
    }

    private func refusal(_ message: String, at node: JSONValue) -> DuckDBFault {
        .refused(source.message(message, at: QuerySource.offset(of: node)))
    }

    private static func folded(_ name: JSONValue?) -> Name {
        (name?.stringValue ?? "").utf8.map { (65...90).contains($0) ? $0 + 32 : $0 }
    }

    static func text(_ name: JSONValue?) -> String { String(decoding: folded(name), as: UTF8.self) }

    /// - Parameter visible: The names that a WITH has given, as far as they reach this node.
    private mutating func check(_ node: JSONValue, isSource: Bool, with visible: Set<Name>) throws(DuckDBFault) {
        if case .array(let elements) = node {
            for element in elements { try check(element, isSource: false, with: visible) }
        }
        guard case .object(let members) = node else { return }
        let type = node["type"]?.stringValue ?? ""
        if type.hasSuffix("_NODE"), !Self.queries.contains(type) { throw .refused("a query may only read") }
        if isSource { try checkSource(node, type, with: visible) }
        let function = node["function_name"].map { Self.text($0) } ?? ""
        if Self.hiddenFunctions.contains(function) {
            throw refusal("the function \(function) is not available", at: node)
        }
        if function == "setseed" { outlastsTransaction = true }
        if QueriedTable.extractors.contains(function) { extractsText = true }
        if node["show_type"] == "DESCRIBE" { describes = true }
        if let name = node.list("column_names").last, Self.text(name) == TableMetadata.timeColumn { namesTime = true }
        if type == "JOIN" || type == "SELECT_NODE" && members.contains(where: { Self.filters.contains($0.name) }) {
            hasFilter = true
        }
        var visible = visible
        if case .array(let entries)? = node["cte_map"]?["map"] {
            for entry in entries {
                try check(entry, isSource: false, with: visible)
                visible.insert(Self.folded(entry["key"]))
            }
        }
        for member in members where member.name != "cte_map" {
            let isSource =
                member.name == "from_table" || (type == "JOIN" && ["left", "right"].contains(member.name))
                || (type == "PIVOT" && member.name == "source")
            let recurs = type == "RECURSIVE_CTE_NODE" && member.name == "right"
            try check(
                member.value, isSource: isSource,
                with: recurs ? visible.union([Self.folded(node["cte_name"])]) : visible)
        }
    }

    private mutating func checkSource(_ node: JSONValue, _ type: String, with visible: Set<Name>) throws(DuckDBFault) {
        switch type {
        case "BASE_TABLE":
            guard case .array(var path)? = node["qualified_name"]?["path"] else { throw .failed("a table has no name") }
            if path.count == 1, visible.contains(Self.folded(path[0])) { return }
            // DuckDB asks for this prefix if the namespace is `temp` or `system`.
            if path.count == 3, Self.text(path[0]) == "memory" { path.removeFirst() }
            guard path.count == 2 else {
                let name = path.compactMap(\.stringValue).joined(separator: ".").prefix(200)
                throw refusal("there is no table \(name); a table's name has two parts, such as shop.orders", at: node)
            }
            tables.insert(TableName(namespace: Self.text(path[0]), name: Self.text(path[1])))
        case "TABLE_FUNCTION":
            let function = Self.text(node["function"]?["function_name"])
            guard Self.tableFunctions.contains(function) else {
                throw refusal(
                    "the function \(function.prefix(200)) is not available: a query reads only tables", at: node)
            }
        case "SHOW_REF":
            guard node["query"] != nil, node["table_name"] == nil, ["DESCRIBE", "SUMMARY"].contains(node["show_type"])
            else {
                throw .refused("SHOW is not available but as SHOW TABLES; DESCRIBE shop.orders gives a table's columns")
            }
        default:
            guard Self.sources.contains(type) else { throw .refused("a query reads only tables") }
        }
    }
}
