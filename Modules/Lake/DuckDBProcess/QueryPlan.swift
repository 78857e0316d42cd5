// SPDX-License-Identifier: Apache-2.0
public import Iceberg
import Text

/// Tells which files a query needs.
///
/// DuckDB plans the query on empty tables: it resolves names, computes constants, and moves each filter as close
/// to its scan as the query's meaning allows. Only filters that end up directly above a scan count here, so this type
/// needs no rules for joins, windows or limits.
public struct QueryPlan: Sendable {
    /// A table's rows after some filters and projections.
    private struct Scan {
        let table: TableName
        var columns: [TimeCondition.Operand?]
        var conditions: [TimeCondition] = []
    }

    static let byteCountMax = 4 << 20
    static let restoration = "RESET disabled_optimizers"
    /// The others would conclude too much from an empty table.
    private static let optimizers = "'expression_rewriter','filter_pushdown','cte_inlining','cte_filter_pusher'"
    private static let leavesWithoutTable: Set = [
        "LOGICAL_DUMMY_SCAN", "LOGICAL_EMPTY_RESULT", "LOGICAL_CHUNK_GET", "LOGICAL_CTE_REF", "LOGICAL_DELIM_GET",
    ]

    /// The condition of each scan; nil if the query may need all files.
    private var scans: [TableName: [TimeCondition]]?
    private var isUTC = true

    /// A plan that needs all files.
    public init() {}

    /// - Parameter line: What the `statements` print.
    init(_ line: [UInt8], of tables: [TableName], isUTC: Bool) {
        self.isUTC = isUTC
        guard let plans = try? JSONValue(parsing: line, depthMax: 200).list("plans"), plans.count == 1 else { return }
        scans = Dictionary(uniqueKeysWithValues: tables.map { ($0, []) })
        collect(plans[0])
    }

    public func needs(_ file: DataFile, of table: TableName, schema: IcebergSchema) -> Bool {
        guard let conditions = scans?[table] else { return true }
        guard let times = file.times(in: schema) else { return !conditions.isEmpty }
        return conditions.contains { $0.admits(times, isUTC: isUTC) }
    }

    /// They create the tables, print one line, and fail if the query is wrong. `restoration` has to follow.
    static func statements(for text: String, on schemas: [TableName: IcebergSchema]) -> [String] {
        schemas.flatMap { $0.creation(of: "TABLE", from: SQL.rows(of: [], as: QueriedTable($1).fields)) } + [
            "FROM (DESCRIBE FROM query(\(SQL.encoded(text)))) LIMIT 0"
        ] + statements(enablingOnly: optimizers) + [
            "SELECT json_serialize_plan(\(SQL.encoded(text)),optimize:=true,skip_null:=true,skip_empty:=true)"
        ]
    }

    /// `restoration` has to follow.
    static func statements(enablingOnly optimizers: String) -> [String] {
        [
            "SET VARIABLE unused=(SELECT string_agg(name) FROM duckdb_optimizers() WHERE name NOT IN (\(optimizers)))",
            "SET disabled_optimizers=getvariable('unused')", "RESET VARIABLE unused",
        ]
    }

    private mutating func collect(_ node: JSONValue) {
        if let scan = Self.scan(node), scans?[scan.table] != nil {
            scans?[scan.table]?.append(.all(scan.conditions))
            return
        }
        let children = node.list("children")
        for child in children { collect(child) }
        // Another version of DuckDB may describe a scan in a way that would be missed here.
        let type = node["type"]?.stringValue ?? ""
        let isUnderstood =
            type == "LOGICAL_GET"
            ? QuerySyntax.tableFunctions.contains(SyntaxTree.function(of: node))
            : !children.isEmpty || Self.leavesWithoutTable.contains(type)
        if !isUnderstood { scans = nil }
    }

    private static func scan(_ node: JSONValue) -> Scan? {
        if node["type"] == "LOGICAL_GET" { return tableScan(node) }
        let isFilter = node["type"] == "LOGICAL_FILTER" && node.list("projection_map").isEmpty
        guard isFilter || node["type"] == "LOGICAL_PROJECTION", var found = node.list("children").first.flatMap(scan)
        else { return nil }
        let columns = found.columns
        if isFilter {
            found.conditions += node.list("expressions").map { .read($0, columns: columns) }
        } else {
            found.columns = node.list("expressions").map { TimeCondition.operand($0, columns: columns) }
        }
        return found
    }

    private static func tableScan(_ node: JSONValue) -> Scan? {
        guard SyntaxTree.function(of: node) == "seq_scan", node["table_filters_by_projection"] == true,
            node.list("projection_ids").isEmpty, let namespace = node["function_data"]?["schema"]?.stringValue,
            let name = node["function_data"]?["table"]?.stringValue
        else { return nil }
        let place = node.list("names").firstIndex(of: .string(TableMetadata.timeColumn)) ?? -1
        var scan = Scan(
            table: TableName(namespace: namespace, name: name),
            columns: node.list("column_indexes").map { $0.integer("index") == place ? .time : nil })
        guard let column = scan.columns.firstIndex(of: .time) else { return scan }
        for filter in node["table_filters"]?.list("filters") ?? [] where filter.integer("key") == column {
            scan.conditions.append(.read(filter: filter["value"] ?? .null))
        }
        return scan
    }
}
