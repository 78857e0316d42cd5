// SPDX-License-Identifier: Apache-2.0

/// Finds the topics whose columns can matter to a query of the catalog.
///
/// A topic's columns may come from its records, so `\d shop.orders` must not ask for those of thousands of topics. For
/// each SELECT that reads `pg_attribute` or `information_schema.columns`, a *probe* has the same tables, but one row
/// for each topic in place of its columns, and none of the conditions on columns. So it finds every topic that the
/// SELECT could return. The probe's table lacks all that describes a column, so a condition that is missed here fails
/// to bind, and the query then gets the columns of all topics.
struct ColumnDemand {
    /// Queries with the places of topics in `CatalogContents.topics`, of which the first that binds counts.
    typealias Probes = [[Token]]

    private static let keys = [
        "pg_attribute": "topic_id AS attrelid",
        "columns": "login_database AS table_catalog, topic_namespace AS table_schema, topic_name AS table_name",
    ]
    private static let keyNames: Set = ["attrelid", "table_catalog", "table_schema", "table_name"]
    /// These can be true for the nulls of an outer join that has found no column.
    private static let testsOfNull: Set = ["is", "isnull", "coalesce", "ifnull", "else"]
    private static let joinWords: Set = ["join", "inner", "left", "cross", ","]
    private static let otherJoinWords: Set = [
        "right", "full", "natural", "anti", "semi", "asof", "positional", "using", "tablesample",
    ]
    private static let columnWords =
        Catalog.words(of: "pg_attribute").filter { $0.hasPrefix("att") }
        .union(["column_name", "column_default", "ordinal_position", "data_type", "udt_name", "is_nullable"])
        .subtracting(keyNames)

    /// The names that a probe needs beside those of its query.
    static let names: Set = ["topics", "login"]

    private(set) var selects: [Probes] = []

    /// - Parameter tokens: `Translation.resolved`.
    init(of tokens: [Token]) { add(tokens, fallback: nil) }

    /// - Parameter fallback: For a SELECT that refers to the rows of an enclosing one. It finds all topics, or none if
    ///   that one has no rows.
    private mutating func add(_ tokens: [Token], fallback: [Token]?) {
        for part in tokens.split(whereSeparator: { ["union", "intersect", "except"].contains($0.key) }) {
            let start = part.indices.first(where: part.beginsFromClause) ?? part.endIndex
            let end = part[start...].indices.first { part.beginsLaterClause(at: $0) && part[$0].key != "where" }
            let relaxed = Self.relaxed(part[start..<(end ?? part.endIndex)])
            let count = part.count { Self.columnTable($0) != nil }
            if count > 0 {
                let outputs = Token(.verbatim, "SELECT DISTINCT unnest(list_value(*COLUMNS('^topic_place')))")
                selects.append(relaxed.map { [[outputs] + $0, fallback].compactMap(\.self) } ?? [])
            }
            var inner = fallback
            if let relaxed, count == 0 {
                var rows = Token(.group, "(")
                (rows.children, rows.closing) = ([Token(.verbatim, "SELECT 1")] + relaxed, ")")
                inner = [Token(.verbatim, "SELECT topic_place FROM temp.topics WHERE EXISTS"), rows]
            }
            // An aggregate gives a row without any input, so the outputs of such a SELECT are computed in any case.
            let hasAggregate = Self.hasAggregate(part[..<start])
            for index in part.indices where part[index].kind == .group {
                let isOutput = index < start && part.first?.key != "with" && !hasAggregate
                add(part[index].children, fallback: isOutput ? inner : fallback)
            }
        }
    }

    private static func hasAggregate(_ outputs: some Sequence<Token>) -> Bool {
        outputs.contains {
            ["count", "min", "max", "sum", "bool_or", "bool_and"].contains($0.key) || $0.key.hasSuffix("_agg")
                || $0.children.key(at: 0) != "select" && hasAggregate($0.children)
        }
    }

    private static func columnTable(_ token: Token) -> String? {
        guard token.kind == .verbatim else { return nil }
        return Catalog.columnTables.first { token.text == "\"\(Catalog.namespace)\".\"\($0)\"" }
    }

    private static func contains(_ tokens: some Sequence<Token>, where test: (Token) -> Bool) -> Bool {
        tokens.contains { test($0) || contains($0.children, where: test) }
    }

    /// The FROM and the WHERE of a probe; nil if it might miss a topic.
    private static func relaxed(_ clauses: ArraySlice<Token>) -> [Token]? {
        guard !clauses.isEmpty else { return nil }
        var (result, index) = ([Token](), clauses.startIndex)
        while index < clauses.endIndex {
            let token = clauses[index]
            index += 1
            guard !otherJoinWords.contains(token.key), !contains(token.children, where: { columnTable($0) != nil })
            else {
                return nil
            }
            if let table = columnTable(token) {
                let next = clauses[index...].first
                let hasAlias = next?.name != nil && !joinWords.union(["on", "where"]).contains(next?.key ?? "")
                let rows =
                    "(SELECT topic_place AS topic_place_\(index), \(keys[table] ?? "") FROM temp.topics, temp.login)"
                result.append(Token(.verbatim, hasAlias ? rows : "\(rows) AS \"\(table)\""))
                continue
            }
            result.append(token)
            guard token.key == "on" || token.key == "where" else { continue }
            let condition = clauses[index...].prefix {
                token.key == "where"
                    || !joinWords.contains($0.key) && !otherJoinWords.contains($0.key) && $0.key != "where"
            }
            index = condition.endIndex
            result.append(Token(.word, "true"))
            for term in terms(of: condition) where isAboutTopics(term) {
                var group = Token(.group, "(")
                (group.children, group.closing) = (Array(term), ")")
                result += [Token(.word, "AND"), group]
            }
        }
        return result
    }

    private static func isAboutTopics(_ term: ArraySlice<Token>) -> Bool {
        let isOnKeys = contains(term) { $0.key == "table_name" }
        return !contains(term) {
            columnWords.contains($0.name ?? "") || columnTable($0) != nil
                || testsOfNull.contains($0.key) && !($0.key == "else" && isOnKeys)
        }
    }

    /// The parts of a condition that AND joins.
    private static func terms(of condition: ArraySlice<Token>) -> [ArraySlice<Token>] {
        if condition.count == 1, let group = condition.first, group.key == "(", group.children.key(at: 0) != "select" {
            return terms(of: group.children[...])
        }
        var (parts, start, depth, isInBetween) = ([ArraySlice<Token>](), condition.startIndex, 0, false)
        for index in condition.indices {
            let key = condition[index].key
            depth += key == "case" ? 1 : key == "end" ? -1 : 0
            guard depth == 0 else { continue }
            if key == "or" { return [condition] }
            if key == "between" { isInBetween = true }
            guard key == "and", !exchange(&isInBetween, with: false) else { continue }
            parts.append(condition[start..<index])
            start = index + 1
        }
        return parts.isEmpty ? [condition] : (parts + [condition[start...]]).flatMap(terms)
    }
}
