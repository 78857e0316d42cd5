// SPDX-License-Identifier: Apache-2.0
import Iceberg
import Text

/// Makes the query that finds the records which an inner join drops because a lookup has no row for them.
///
/// It compares two variants of the traced query, of which one has outer joins in place of the inner ones. A record that
/// gives more rows there lacks a match. In both, a condition on a lookup rejects a row only if it is false, because the
/// missing row might have met it.
struct MatchProbe {
    private let streams: [TableName]
    private let schemas: [TableName: IcebergSchema]
    private let keepsUnmatched: Bool

    /// The trees of the variant with outer joins and of the other; none if the query has no inner join with a lookup.
    static func variants(of traced: JSONValue, streams: [TableName], schemas: [TableName: IcebergSchema]) -> [JSONValue]
    {
        let trees = [true, false].map { Self(streams: streams, schemas: schemas, keepsUnmatched: $0).rewritten(traced) }
        return trees[0] == trees[1] ? [] : trees
    }

    /// The statement prints one line: the numbers of the unmatched records as a JSON array.
    static func statement(outer: String, inner: String) -> String {
        let record = SQL.name(DerivedAnalysis.recordColumn)
        let rows = [outer, inner].map { "SELECT \(record) FROM query(\(SQL.encoded($0)))" }
        return "SELECT to_json(coalesce(list(DISTINCT \(record)),[])) FROM (\(rows[0]) EXCEPT ALL \(rows[1]))"
    }

    private func rewritten(_ node: JSONValue) -> JSONValue {
        switch node {
        case .array(let elements): return .array(elements.map(rewritten(_:)))
        case .object(let members):
            let node = JSONValue.object(members.map { JSONMember($0.name, rewritten($0.value)) })
            return RecordTracer.isTraced(node) ? rewritten(select: node) : node
        default: return node
        }
    }

    private func rewritten(select: JSONValue) -> JSONValue {
        var conditions = select["where_clause"].map(Self.conjuncts) ?? []
        let source = rewritten(source: select["from_table"] ?? .null, taking: &conditions)
        let own = names(in: Self.tables(in: source).filter { Self.name(of: $0).map(streams.contains) == true })
        let filter = Self.conjunction(of: conditions.map { lenient($0, besides: own) })
        return SyntaxTree.setting(
            ["where_clause"], of: SyntaxTree.setting(["from_table"], of: select, to: source), to: filter)
    }

    /// - Parameter conditions: Those of WHERE. A join with a comma takes the ones that would be its ON.
    private func rewritten(source: JSONValue, taking conditions: inout [JSONValue]) -> JSONValue {
        guard let side = source[RecordTracer.streamSide]?.stringValue else { return source }
        let other = source[side == "left" ? "right" : "left"] ?? .null
        // DuckDB writes a comma without parentheses, which would bind less tightly than a join around it.
        var join = SyntaxTree.setting(["is_implicit"], of: source, to: false)
        if join["join_type"] == "INNER", Self.readsTable(other) {
            let lookups = names(in: Self.tables(in: other))
            if join["ref_type"] == "CROSS", conditions.contains(where: lookups.areJoined) {
                let condition = Self.conjunction(of: conditions.filter(lookups.areJoined))
                conditions.removeAll(where: lookups.areJoined)
                join = SyntaxTree.setting(["condition"], of: join, to: condition)
                join = SyntaxTree.setting(["ref_type"], of: join, to: "REGULAR")
            }
            if keepsUnmatched, join["ref_type"] != "CROSS" {
                join = SyntaxTree.setting(["join_type"], of: join, to: .string(side.uppercased()))
            }
        }
        return SyntaxTree.setting([side], of: join, to: rewritten(source: join[side] ?? .null, taking: &conditions))
    }

    /// The condition with `IS NOT FALSE` after each part that may read more than the stream's own columns.
    private func lenient(_ condition: JSONValue, besides own: Names) -> JSONValue {
        guard !Self.columns(in: condition).allSatisfy(own.contains) else { return condition }
        guard condition["class"] != "CONJUNCTION" else {
            let parts = condition.list("children").map { lenient($0, besides: own) }
            return SyntaxTree.setting(["children"], of: condition, to: .array(parts))
        }
        let type: JSONValue = [
            "class": "TYPE", "type": "TYPE", "type_name": "BOOLEAN", "qualified_name": ["path": ["BOOLEAN"]],
        ]
        let cast: JSONValue = ["class": "CAST", "type": "OPERATOR_CAST", "child": condition, "type_expr": type]
        return [
            "class": "COMPARISON", "type": "COMPARE_DISTINCT_FROM", "left": cast, "right": SyntaxTree.constant(false),
        ]
    }

    // MARK: Names

    /// How a query can name the columns of some tables.
    private struct Names {
        let tables, columns: Set<String>

        func contains(_ path: [String]) -> Bool {
            path.count == 1 ? columns.contains(path[0]) : path.dropLast().contains(where: tables.contains)
        }

        /// Whether the condition equates columns of these tables with columns of others.
        func areJoined(by condition: JSONValue) -> Bool {
            let sides = ["left", "right"].map { MatchProbe.columns(in: condition[$0] ?? .null) }
            return ["COMPARE_EQUAL", "COMPARE_NOT_DISTINCT_FROM"].contains(condition["type"]?.stringValue ?? "")
                && !sides.contains(where: \.isEmpty) && sides.count { $0.contains(where: contains) } == 1
        }
    }

    private func names(in tables: [JSONValue]) -> Names {
        let fields = tables.compactMap(Self.name).flatMap { schemas[$0]?.fields ?? [] }
        return Names(
            tables: Set(tables.map { QuerySyntax.text($0["alias"] ?? $0["table_name"]) }),
            columns: Set(fields.map { QuerySyntax.text(.string($0.name)) }))
    }

    // MARK: Syntax

    /// What a FROM clause joins.
    private static func tables(in source: JSONValue) -> [JSONValue] {
        source["type"] == "JOIN" ? ["left", "right"].flatMap { tables(in: source[$0] ?? .null) } : [source]
    }

    /// Nil for a subquery, a function or a name that WITH has given.
    private static func name(of table: JSONValue) -> TableName? {
        let path = Array((table["qualified_name"]?.list("path") ?? []).map(QuerySyntax.text).suffix(2))
        return table["type"] == "BASE_TABLE" && path.count == 2 ? TableName(namespace: path[0], name: path[1]) : nil
    }

    private static func readsTable(_ node: JSONValue) -> Bool {
        node["type"] == "BASE_TABLE" || SyntaxTree.parts(of: node).contains(where: readsTable)
    }

    private static func columns(in expression: JSONValue) -> [[String]] {
        expression["class"] == "COLUMN_REF"
            ? [expression.list("column_names").map(QuerySyntax.text)]
            : SyntaxTree.parts(of: expression).flatMap(columns)
    }

    private static func conjuncts(of condition: JSONValue) -> [JSONValue] {
        condition["type"] == "CONJUNCTION_AND" ? condition.list("children").flatMap(conjuncts) : [condition]
    }

    private static func conjunction(of conditions: [JSONValue]) -> JSONValue {
        guard conditions.count > 1 else { return conditions.first ?? SyntaxTree.constant(true) }
        return ["class": "CONJUNCTION", "type": "CONJUNCTION_AND", "children": .array(conditions)]
    }
}
