// SPDX-License-Identifier: Apache-2.0
import Text

/// Rewrites a query's syntax tree, so that each row carries the column that identifies its input record.
///
/// There is one way from the stream to the result, or one for each branch of a UNION ALL. Each step on it must treat
/// every record by itself, and any other step is refused. Parts beside that way read only lookups or the current
/// record, and may use all of SQL.
struct RecordTracer {
    /// A FROM clause that reads the stream.
    private struct Source {
        var node: JSONValue
        /// The name by which `name.*` means the table that has the record's column.
        let name: String
    }

    private let streams: [TableName]
    private let allowsUnion: Bool
    /// The names that a WITH has given to queries that read the stream, as far as they reach.
    private var tracedNames: Set<String> = []

    /// The member that a traced join gains. It names the side that reads the stream, and DuckDB ignores it.
    static let streamSide = "stream_side"
    private static let column = JSONValue.string(DerivedAnalysis.recordColumn)

    init(streams: [TableName], allowsUnion: Bool) {
        self.streams = streams
        self.allowsUnion = allowsUnion
    }

    /// The statements that give the tables of streams the record's column.
    static func addingColumn(to streams: [TableName]) -> [String] {
        streams.map { "ALTER TABLE \($0.sql) ADD \(SQL.name(DerivedAnalysis.recordColumn)) BIGINT" }
    }

    /// Whether a node of a traced tree is a SELECT that reads the stream.
    static func isTraced(_ node: JSONValue) -> Bool { node.list("select_list").last?["column_names"] == [column] }

    /// Returns nil if the query does not read the stream.
    func trace(_ query: JSONValue) throws(DerivedRefusal) -> JSONValue? {
        var inner = self
        var entries = query["cte_map"]?.list("map") ?? []
        for (index, entry) in entries.enumerated() {
            let name = QuerySyntax.text(entry["key"])
            if let traced = try inner.trace(entry["value"]?["query_node"] ?? .null) {
                entries[index] = SyntaxTree.setting(["value", "query_node"], of: entry, to: traced)
                inner.tracedNames.insert(name)
            } else {
                inner.tracedNames.remove(name)
            }
        }
        return try inner.traceBody(query).map { SyntaxTree.setting(["cte_map", "map"], of: $0, to: .array(entries)) }
    }

    private func traceBody(_ query: JSONValue) throws(DerivedRefusal) -> JSONValue? {
        let isUnion = query["setop_type"]?.stringValue?.hasPrefix("UNION") == true && query["setop_all"] == true
        if isUnion, allowsUnion { return try traceUnion(query) }
        let clauses = SyntaxTree.parts(of: query, except: ["cte_map", "from_table"])
        try refuseStream(in: clauses, as: query["type"] == "SELECT_NODE" ? .subquery : .setOperation)
        guard let source = try traceSource(query["from_table"] ?? .null) else { return nil }
        if let feature = Self.statefulFeature(of: query) { throw .needsState(feature) }

        let record = SyntaxTree.column(DerivedAnalysis.recordColumn)
        let columns = query.list("select_list").map { Self.hidingRecord(in: $0, of: source) } + [record]
        var traced = SyntaxTree.setting(["select_list"], of: query, to: .array(columns))
        if let filter = query["where_clause"] {
            traced = SyntaxTree.setting(["where_clause"], of: traced, to: Self.hidingRecord(in: filter, of: source))
        }
        return SyntaxTree.setting(["from_table"], of: traced, to: source.node)
    }

    private func traceUnion(_ union: JSONValue) throws(DerivedRefusal) -> JSONValue? {
        let branches = union.list("children")
        let traced = try branches.map(trace).compactMap(\.self)
        guard !traced.isEmpty else { return nil }
        // The rows of a branch without a stream would be counted with each slice.
        guard traced.count == branches.count else { throw .needsState(.setOperation) }
        if let feature = Self.modifier(of: union) { throw .needsState(feature) }
        return SyntaxTree.setting(["children"], of: union, to: .array(traced))
    }

    private func traceSource(_ node: JSONValue) throws(DerivedRefusal) -> Source? {
        let name = QuerySyntax.text(node["alias"] ?? node["table_name"])
        switch node["type"]?.stringValue {
        case "BASE_TABLE":
            let path = (node["qualified_name"]?.list("path") ?? []).map(QuerySyntax.text)
            let isStream =
                path.count == 1
                ? tracedNames.contains(path[0]) : streams.contains { path.suffix(2) == [$0.namespace, $0.name] }
            return isStream ? Source(node: node, name: name) : nil
        case "SUBQUERY":
            guard let traced = try trace(node["subquery"]?["node"] ?? .null) else { return nil }
            return Source(node: SyntaxTree.setting(["subquery", "node"], of: node, to: traced), name: name)
        case "JOIN": return try traceJoin(node)
        case "PIVOT":
            try refuseStream(in: SyntaxTree.parts(of: node, except: ["source"]), as: .subquery)
            guard let source = try traceSource(node["source"] ?? .null) else { return nil }
            guard node["unpivot_names"] != nil else { throw .needsState(.aggregate) }
            return Source(node: SyntaxTree.setting(["source"], of: node, to: source.node), name: name)
        case "SHOW_REF": throw .invalid("a derived topic cannot use DESCRIBE or SUMMARIZE")
        default:
            try refuseStream(in: [node], as: .subquery)
            return nil
        }
    }

    private func traceJoin(_ join: JSONValue) throws(DerivedRefusal) -> Source? {
        try refuseStream(in: SyntaxTree.parts(of: join, except: ["left", "right"]), as: .subquery)
        let left = try traceSource(join["left"] ?? .null)
        let right = try traceSource(join["right"] ?? .null)
        guard left == nil || right == nil else { throw .needsState(streams.count > 1 ? .twoStreams : .selfJoin) }
        guard var source = left ?? right else { return nil }
        let isLeft = left != nil
        switch join["ref_type"]?.stringValue {
        case "REGULAR", "NATURAL", "CROSS": break
        case "ASOF" where isLeft: break
        default: throw .needsState(.positionalJoin)
        }
        let kinds = isLeft ? ["INNER", "LEFT", "SEMI", "ANTI"] : ["INNER", "RIGHT"]
        guard kinds.contains(join["join_type"]?.stringValue ?? "") else { throw .needsState(.outerJoin) }
        let side = isLeft ? "left" : "right"
        source.node = SyntaxTree.setting([side], of: join, to: source.node)
        source.node = SyntaxTree.setting([Self.streamSide], of: source.node, to: .string(side))
        return source
    }

    private func refuseStream(in nodes: [JSONValue], as feature: StatefulFeature) throws(DerivedRefusal) {
        for node in nodes {
            if node["type"]?.stringValue?.hasSuffix("_NODE") == true {
                guard try trace(node) == nil else { throw .needsState(feature) }
            } else {
                try refuseStream(in: SyntaxTree.parts(of: node), as: feature)
            }
        }
    }

    /// An aggregate without GROUP BY looks like any other function here. `PlanLineage` finds it.
    private static func statefulFeature(of query: JSONValue) -> StatefulFeature? {
        let isGrouped = ["group_expressions", "group_sets", "having"].contains { query[$0] != nil }
        if isGrouped || query["aggregate_handling"] != "STANDARD_HANDLING" { return .aggregate }
        if query["qualify"] != nil || query.list("select_list").contains(where: hasWindow) { return .window }
        return modifier(of: query)
    }

    private static func modifier(of query: JSONValue) -> StatefulFeature? {
        switch query.list("modifiers").last?["type"]?.stringValue {
        case nil: nil
        case "DISTINCT_MODIFIER": .distinct
        case "ORDER_MODIFIER": .order
        default: .limit
        }
    }

    static func hasWindow(_ expression: JSONValue) -> Bool {
        expression["class"] == "WINDOW"
            || SyntaxTree.parts(of: expression, except: ["subquery"]).contains(where: hasWindow)
    }

    /// The expression with the record's column excluded from each `*` that would have it.
    private static func hidingRecord(in expression: JSONValue, of source: Source) -> JSONValue {
        if expression["class"] == "STAR", expression["expr"] == nil {
            guard ["", source.name].contains(QuerySyntax.text(expression["relation_name"])) else { return expression }
            let excluded = expression.list("exclude_list") + [column]
            return SyntaxTree.setting(["exclude_list"], of: expression, to: .array(excluded))
        }
        switch expression {
        case .array(let elements): return .array(elements.map { hidingRecord(in: $0, of: source) })
        case .object(let members):
            return .object(
                members.map { $0.name == "subquery" ? $0 : JSONMember($0.name, hidingRecord(in: $0.value, of: source)) }
            )
        default: return expression
        }
    }
}
