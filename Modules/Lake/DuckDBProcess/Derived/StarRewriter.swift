// SPDX-License-Identifier: Apache-2.0
import Iceberg
import Text

/// Rewrites a query's syntax tree, so that `*` means the fields of the records, without the metadata columns.
///
/// A `*` in a subquery still passes on the metadata columns that the query names, and the next `*` leaves those out.
struct StarRewriter {
    /// A table or a subquery in a FROM clause.
    private struct Relation {
        let name: String
        /// The metadata columns that it has although nobody has selected them.
        let metadata: [String]
        var isStream = false
    }

    /// Whether a `*` or a pattern selects the stream's columns, so that a new field may reach the result.
    private(set) var selectsAllFields = false
    private let streams: [TableName]
    private let schemas: [TableName: IcebergSchema]
    private let words: Set<String>
    /// The `Relation.metadata` of the queries that a WITH has named, as far as the names reach.
    private var commonTables: [String: [String]] = [:]

    init(for query: JSONValue, streams: [TableName], schemas: [TableName: IcebergSchema]) {
        self.streams = streams
        self.schemas = schemas
        words = Set(Self.words(in: query))
    }

    /// - Returns: The new tree, and the metadata columns that its stars pass on.
    mutating func rewrite(_ query: JSONValue, isResult: Bool = true) -> (node: JSONValue, metadata: [String]) {
        let outer = commonTables
        defer { commonTables = outer }
        var node = query
        if var entries = query["cte_map"]?.list("map"), !entries.isEmpty {
            for (index, entry) in entries.enumerated() {
                let inner = rewrite(entry["value"]?["query_node"] ?? .null, isResult: false)
                entries[index] = SyntaxTree.setting(["value", "query_node"], of: entry, to: inner.node)
                commonTables[QuerySyntax.text(entry["key"])] = inner.metadata
            }
            node = SyntaxTree.setting(["cte_map", "map"], of: node, to: .array(entries))
        }
        switch query["type"]?.stringValue {
        case "SELECT_NODE": return rewrite(select: node, isResult: isResult)
        case "SET_OPERATION_NODE":
            let sides = query.list("children").map { rewrite($0, isResult: isResult) }
            return (
                SyntaxTree.setting(["children"], of: node, to: .array(sides.map(\.node))), sides.first?.metadata ?? []
            )
        default: return (node, [])
        }
    }

    private mutating func rewrite(select: JSONValue, isResult: Bool) -> (node: JSONValue, metadata: [String]) {
        var relations: [Relation] = []
        let source = rewrite(source: select["from_table"] ?? .null, adding: &relations)
        var node = SyntaxTree.setting(["from_table"], of: select, to: source)
        var items = select.list("select_list")
        var taken = Set(items.map { QuerySyntax.text($0["alias"] ?? $0.list("column_names").last) })
        var passed: [String] = []
        for (index, item) in items.enumerated() {
            var kept: [String] = []
            if !isResult, item["class"] == "STAR", item["expr"] == nil {
                let offered = Self.relations(of: item, among: relations).flatMap(\.metadata)
                let listed = Self.listedNames(of: item)
                kept = offered.filter { name in
                    words.contains(name) && !listed.contains(name) && offered.count { $0 == name } == 1
                        && taken.insert(name).inserted
                }
            }
            items[index] = hidingMetadata(in: item, of: relations, except: kept)
            passed += kept
        }
        node = SyntaxTree.setting(["select_list"], of: node, to: .array(items))
        if let filter = select["where_clause"] {
            node = SyntaxTree.setting(["where_clause"], of: node, to: hidingMetadata(in: filter, of: relations))
        }
        return (node, passed)
    }

    private mutating func rewrite(source node: JSONValue, adding relations: inout [Relation]) -> JSONValue {
        let name = QuerySyntax.text(node["alias"] ?? node["table_name"])
        switch node["type"]?.stringValue {
        case "BASE_TABLE":
            let path = (node["qualified_name"]?.list("path") ?? []).map(QuerySyntax.text)
            let table = schemas.first { path.suffix(2) == [$0.key.namespace, $0.key.name] }
            let metadata = table.map { Self.metadata(in: $0.value) } ?? path.first.flatMap { commonTables[$0] }
            let isStream = streams.contains { $0 == table?.key }
            relations.append(Relation(name: name, metadata: metadata ?? [], isStream: isStream))
            return node
        case "SUBQUERY":
            let inner = rewrite(node["subquery"]?["node"] ?? .null, isResult: false)
            relations.append(Relation(name: name, metadata: inner.metadata))
            return SyntaxTree.setting(["subquery", "node"], of: node, to: inner.node)
        default:
            // These are the parts of a join and of a pivot.
            var node = node
            for part in ["left", "right", "source"] {
                guard let inner = node[part] else { continue }
                node = SyntaxTree.setting([part], of: node, to: rewrite(source: inner, adding: &relations))
            }
            return node
        }
    }

    private mutating func hidingMetadata(in expression: JSONValue, of relations: [Relation], except kept: [String] = [])
        -> JSONValue
    {
        if expression["class"] == "STAR" {
            let own = Self.relations(of: expression, among: relations)
            if own.contains(where: \.isStream) { selectsAllFields = true }
            let hidden = Set(own.flatMap(\.metadata)).subtracting(kept + Self.listedNames(of: expression))
            guard expression["expr"] == nil, !hidden.isEmpty else { return expression }
            let excluded = expression.list("exclude_list") + hidden.sorted().map(JSONValue.string)
            return SyntaxTree.setting(["exclude_list"], of: expression, to: .array(excluded))
        }
        switch expression {
        case .array(let elements): return .array(elements.map { hidingMetadata(in: $0, of: relations) })
        case .object(let members):
            return .object(
                members.map {
                    $0.name == "subquery" ? $0 : JSONMember($0.name, hidingMetadata(in: $0.value, of: relations))
                })
        default: return expression
        }
    }

    private static func relations(of star: JSONValue, among all: [Relation]) -> [Relation] {
        all.filter { ["", $0.name].contains(QuerySyntax.text(star["relation_name"])) }
    }

    /// The columns in a star's EXCLUDE, REPLACE and RENAME. DuckDB refuses one that is listed twice.
    private static func listedNames(of star: JSONValue) -> [String] {
        let names: [JSONValue?] =
            star.list("qualified_exclude_list").map { $0["column"] } + star.list("replace_list").map { $0["key"] }
            + star.list("rename_list").map { $0["key"]?["column"] }
        return star.list("exclude_list").map(QuerySyntax.text) + names.map(QuerySyntax.text)
    }

    /// They follow the fields. The state of a change stream has none, and without any field `_value` is the record.
    private static func metadata(in schema: IcebergSchema) -> [String] {
        let names = schema.fields.map(\.name).drop { $0 != "_partition" }
        guard names.starts(with: ["_partition", "_offset"]) else { return [] }
        return names.filter { $0 != "_value" || names.startIndex > 0 }
    }

    private static func words(in node: JSONValue) -> [String] {
        node.stringValue == nil ? SyntaxTree.parts(of: node).flatMap(words) : [QuerySyntax.text(node)]
    }
}
