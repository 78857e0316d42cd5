// SPDX-License-Identifier: Apache-2.0

internal import DuckDBProcess
internal import Text

/// Translates the operators of DuckDB's plan into the named queries of a WITH clause.
struct Steps {
    /// The rows of one step.
    struct Relation {
        var name: String
        var columns: [Column]
        /// Whether a row can change or go after it has appeared.
        var isUpdating = false
        /// Whether it has an aggregate without groups. Flink gives that no row until its first record.
        var hasTotal = false
    }

    /// A topic's rows as they are stored.
    struct Scan {
        let table: String
        let columns: [Column]
        let condition: String?
        /// Text that no other row has.
        let key: String
        let isUpdating: Bool
    }

    /// Identifies a row for as long as it exists, and becomes the key of its record.
    static let key = "`$key`"
    /// A WITH that is used twice is translated twice, so a short query could have very many steps.
    private static let countMax = 200, byteCountMax = 1 << 20
    private static let missingOperators = [
        "LOGICAL_ORDER_BY": ordering, "LOGICAL_LIMIT": FlinkRefusal(lacking: "LIMIT", whenReading),
        "LOGICAL_WINDOW": FlinkRefusal(lacking: "a window function", whenReading),
        "LOGICAL_EXPRESSION_GET": FlinkRefusal(lacking: "VALUES"),
        "LOGICAL_DUMMY_SCAN": FlinkRefusal(lacking: "a SELECT without FROM"),
    ]
    private static let whenReading = "Put it into the query that reads the output"
    static let ordering = FlinkRefusal(lacking: "ORDER BY", whenReading)
    private static let subquery = FlinkRefusal(
        lacking: "a subquery in an expression", "Write it as a JOIN, a SEMI JOIN or an ANTI JOIN")

    private(set) var texts: [String] = []
    /// Whether an aggregate is too slow to compute its result for each record.
    private(set) var needsMiniBatches = false
    private var commonTables: [Int: JSONValue] = [:]
    private let scan: (JSONValue) throws -> Scan

    /// - Parameter scan: Declares the table for a `LOGICAL_GET`.
    init(scan: @escaping (JSONValue) throws -> Scan) { self.scan = scan }

    /// - Parameter hasKey: Whether the step needs the column `key`.
    mutating func relation(_ node: JSONValue, hasKey: Bool) throws -> Relation {
        let (kind, children) = (node.string("type"), node.list("children"))
        let key = hasKey ? Self.key : nil
        guard node.list("projection_map").isEmpty, node.list("grouping_sets").count <= 1,
            node.list("grouping_functions").isEmpty
        else {
            throw FlinkRefusal(
                lacking: "ROLLUP, CUBE or GROUPING SETS",
                "Group by all the columns, and add them up in the query that reads the output")
        }
        switch (kind, children.count) {
        case ("LOGICAL_GET", _):
            let scan = try scan(node)
            let rest = scan.table + (scan.condition.map { " WHERE \($0)" } ?? "")
            return try add(scan.columns, key: hasKey ? scan.key : nil, from: rest, isUpdating: scan.isUpdating)
        case ("LOGICAL_PROJECTION", 1):
            let input = try relation(children[0], hasKey: hasKey)
            let columns = try node.list("expressions").map(Expressions(columns: input.columns).column)
            return try add(columns, key: key, from: input.name, like: [input])
        case ("LOGICAL_FILTER", 1):
            let input = try relation(children[0], hasKey: hasKey)
            let conditions = try node.list("expressions").map(Expressions(columns: input.columns).term)
            let condition = (conditions.map(\.description) + (conditions.isEmpty ? ["TRUE"] : [])).joined(
                separator: " AND ")
            return try add(input.columns, key: key, from: "\(input.name) WHERE \(condition)", like: [input])
        case ("LOGICAL_AGGREGATE_AND_GROUP_BY", 1):
            let input = try operand(children[0], hasKey: false)
            let groups = try node.list("groups").map(Expressions(columns: input.columns).term)
            return try aggregate(node.list("expressions"), by: groups, of: input)
        case ("LOGICAL_DISTINCT", 1):
            guard node["distinct_type"] == "DISTINCT" else { throw FlinkRefusal(lacking: "DISTINCT ON") }
            let input = try operand(children[0], hasKey: false)
            return try aggregate([], by: input.columns.map { try $0.term() }, of: input)
        case ("LOGICAL_UNION", 2...) where node["setop_all"] == true: return try union(children, hasKey: hasKey)
        case ("LOGICAL_COMPARISON_JOIN", 2), ("LOGICAL_ANY_JOIN", 2), ("LOGICAL_CROSS_PRODUCT", 2):
            return try join(node, hasKey: hasKey)
        case ("LOGICAL_MATERIALIZED_CTE", 2):
            guard !node.string("ctename").hasPrefix("__duckdb") else { throw Self.subquery }
            commonTables[node.integer("table_index") ?? -1] = children[0]
            return try relation(children[1], hasKey: hasKey)
        case ("LOGICAL_CTE_REF", 0):
            return try relation(commonTables[node.integer("cte_index") ?? -1] ?? .null, hasKey: hasKey)
        default:
            throw Self.missingOperators[kind]
                ?? FlinkRefusal(lacking: kind.replacing("LOGICAL_", with: "").replacing("_", with: " "))
        }
    }

    /// The input of a join or an aggregate, whose result a missing row would change.
    private mutating func operand(_ node: JSONValue, hasKey: Bool) throws -> Relation {
        let input = try relation(node, hasKey: hasKey)
        guard !input.hasTotal else {
            throw FlinkRefusal(lacking: "an aggregate without GROUP BY in a subquery", "Group it by a column")
        }
        return input
    }

    /// Flink's keys cannot be null, and groups can. So it groups by the key's text, and takes the values along.
    private mutating func aggregate(_ calls: [JSONValue], by groups: [Term], of input: Relation) throws -> Relation {
        let looksBack = try calls.contains { try Expressions.looksBack($0, isUpdating: input.isUpdating) }
        if calls.contains(where: Expressions.sortsGroup) { needsMiniBatches = true }
        var arguments = groups
        func read(_ term: Term) -> Term {
            arguments.append(term)
            return Term(Self.name(of: arguments.count - 1), term.type)
        }
        let results =
            try groups.enumerated().map { Term("MAX(\(Self.name(of: $0)))", $1.type) }
            + calls.map { try Expressions(columns: input.columns).aggregate($0, reading: read) }
        var key = groups.isEmpty ? "'all'" : try groups.map { try $0.keyPart() }.joined(separator: " || '/' || ")
        if groups.map(\.type) == [.text] {
            key = "CASE WHEN \(groups[0]) = '' THEN '%C0' ELSE \(key) END"
        }
        // This step has the same names for the input's columns.
        let source = looksBack ? try add(input.columns, key: key, from: input.name) : input
        let prepared = try add(arguments.map(Column.term), key: looksBack ? Self.key : key, from: source.name)
        var result = try add(
            results.map(Column.term), key: Self.key, from: "\(prepared.name) GROUP BY \(Self.key)", isUpdating: true)
        result.hasTotal = groups.isEmpty
        return result
    }

    private mutating func union(_ children: [JSONValue], hasKey: Bool) throws -> Relation {
        let branches = try children.map { try relation($0, hasKey: hasKey) }
        let columns = branches[0].columns.indices.map { index -> Column in
            do {
                return .term(try branches.map { try $0.columns[index].term() }[0])
            } catch {
                return .unusable(error as? FlinkRefusal ?? FlinkRefusal("\(error)"))
            }
        }
        let selects = branches.enumerated().map { number, branch in
            let values = columns.indices.compactMap { index -> String? in
                guard case .term(let first) = columns[index], case .term(let own) = branch.columns[index] else {
                    return nil
                }
                return "\(own) AS \(first)"
            }
            let key = hasKey ? "'\(number)/' || \(Self.key)" : "0"
            return "SELECT \((values + ["\(key) AS \(Self.key)"]).joined(separator: ", ")) FROM \(branch.name)"
        }
        let rest = "(\n    \(selects.joined(separator: "\n    UNION ALL ")))"
        return try add(columns, key: hasKey ? Self.key : nil, from: rest, like: branches)
    }

    private mutating func join(_ node: JSONValue, hasKey: Bool) throws -> Relation {
        let kind = node["join_type"]?.stringValue ?? "INNER"
        let isFilter = Self.isFilter(node)
        guard isFilter || ["INNER", "LEFT", "RIGHT", "FULL"].contains(kind) else { throw Self.subquery }
        let left = try operand(node.list("children")[0], hasKey: hasKey)
        let right = try operand(node.list("children")[1], hasKey: hasKey && !isFilter)
        let sides = [left, right].map { side in
            side.columns.map { $0.mapping { term in Term("\(side.name).\(term)", term.type) } }
        }
        let both = Expressions(columns: sides[0] + sides[1])
        var conditions = try node.list("conditions").map { condition in
            // A condition that is no comparison of the two sides has only a left part, which can read both.
            guard let other = condition["right"] else { return try both.term(condition["left"] ?? .null).description }
            return try Expressions.comparison(
                condition.string("comparison"), both.term(condition["left"] ?? .null),
                Expressions(columns: sides[1]).term(other))
        }
        if let condition = node["condition"] { conditions.append(try both.term(condition).description) }
        let condition = conditions.isEmpty ? "TRUE" : conditions.joined(separator: "\n    AND ")
        let keys = [left, right].prefix(isFilter ? 1 : 2).map { "COALESCE(\($0.name).\(Self.key), '!')" }
        let rest =
            isFilter
            ? "\(left.name) WHERE \(kind == "ANTI" ? "NOT " : "")EXISTS (SELECT 1 FROM \(right.name) WHERE \(condition))"
            : "\(left.name) \(kind) JOIN \(right.name) ON \(condition)"
        return try add(
            isFilter ? sides[0] : both.columns, key: hasKey ? keys.joined(separator: " || '/' || ") : nil, from: rest,
            like: [left, right], isUpdating: kind != "INNER" && kind != "SEMI")
    }

    /// Whether the translation of an operator, or of one below it, has an EXISTS.
    static func hasExists(_ node: JSONValue) -> Bool {
        isFilter(node) || node.list("children").contains(where: hasExists)
    }

    private static func isFilter(_ join: JSONValue) -> Bool { ["SEMI", "ANTI"].contains(join.string("join_type")) }

    private static func name(of index: Int) -> String { "c\(index + 1)" }

    /// Adds a step that selects the columns, and returns them by their names in it.
    private mutating func add(
        _ columns: [Column], key: String?, from rest: String, like inputs: [Relation] = [], isUpdating: Bool = false
    ) throws -> Relation {
        var items: [String] = []
        let named = columns.map { column in
            column.mapping { term in
                let name = Self.name(of: items.count)
                items.append(term.description == name ? name : "\(term) AS \(name)")
                return Term(name, term.type)
            }
        }
        if let key = key ?? (items.isEmpty ? "0" : nil) {
            items.append(key == Self.key ? key : "\(key) AS \(Self.key)")
        }
        let name = "step\(texts.count + 1)"
        let separator = items.contains { $0.count > 40 } ? "\n    " : " "
        texts.append("\(name) AS (\n  SELECT\(separator)\(items.joined(separator: "," + separator))\n  FROM \(rest))")
        guard texts.count <= Self.countMax, texts.reduce(0, { $0 + $1.utf8.count }) <= Self.byteCountMax else {
            throw FlinkRefusal("its script would be too long. Split the query into several")
        }
        return Relation(
            name: name, columns: named, isUpdating: isUpdating || inputs.contains(where: \.isUpdating),
            hasTotal: inputs.contains(where: \.hasTotal))
    }
}
