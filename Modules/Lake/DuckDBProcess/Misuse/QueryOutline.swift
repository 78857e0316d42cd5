// SPDX-License-Identifier: Apache-2.0
import Text

/// What the syntax tree of a query tells about its columns and casts.
struct QueryOutline {
    private static let clocks: Set = [
        "now", "current_timestamp", "get_current_timestamp", "transaction_timestamp", "localtimestamp",
        "current_localtimestamp",
    ]

    /// Where the text has the present time, perhaps shifted. A plan may have a constant in its place.
    private(set) var clockOffsets: Set<Int> = []
    /// The parts of all references to columns, as the query spells them.
    private(set) var names: Set<String> = []
    /// The places of the casts that the author has written, and of their operands.
    private var castPlaces: Set<[Int?]> = []
    /// The aliases of such casts, in lower case.
    private var castAliases: Set<String> = []
    /// The places of the references that are a single name, by that name in lower case.
    private var references: [String: [[Int?]]] = [:]
    private(set) var hasIntegerDivision = false
    /// Whether it reaches columns without their names, as `*` does.
    private(set) var hasUnnamedColumns = false
    /// The names and aliases of its tables, in lower case. Used as a value, each stands for a whole row.
    private var rowNames: Set<String> = []
    /// How many references end with each name, in lower case.
    private var lastNames: [String: Int] = [:]
    /// How many references have each name as a part and are not truncated right away, in lower case.
    private var untruncatedCounts: [String: Int] = [:]

    /// - Parameter syntax: What `json_serialize_sql` returns.
    init(of syntax: JSONValue) { add(syntax) }

    /// False only if the query cannot read this top-level column.
    func mayRead(_ column: String) -> Bool {
        readsRows || names.contains { $0.lowercased() == column.lowercased() }
    }

    /// False only if the query reads this top-level column at most as an argument of `date_trunc` or the like.
    func mayReadUntruncated(_ column: String) -> Bool { readsRows || untruncatedCounts[column.lowercased()] ?? 0 > 0 }

    private var readsRows: Bool { hasUnnamedColumns || !rowNames.isDisjoint(with: lastNames.keys) }

    /// The places that the author's casts have in a plan.
    ///
    /// A cast that is the body of a lambda has the place of its operand, and one that the query repeats by its alias
    /// has the place of that alias.
    /// - Parameter columns: Names that mean a column even if an alias has them too.
    func casts(beside columns: [String]) -> Set<[Int?]> {
        castPlaces.union(castAliases.subtracting(columns.map { $0.lowercased() }).flatMap { references[$0] ?? [] })
    }

    /// Tells the nodes of a plan apart, and finds them in the syntax tree.
    static func place(of node: JSONValue) -> [Int?] {
        [node.integer("query_location"), node.integer("query_location_length")]
    }

    private mutating func add(_ node: JSONValue) {
        let alias = QuerySyntax.text(node["alias"])
        let useCount = lastNames[alias]
        for part in SyntaxTree.parts(of: node) { add(part) }
        guard case .object = node else { return }
        let reference = node.list("column_names")
        names.formUnion((reference + node.list("using_columns")).compactMap(\.stringValue))
        for name in reference + node.list("using_columns") {
            untruncatedCounts[QuerySyntax.text(name), default: 0] += 1
        }
        if TimeDigits.truncating.contains(QuerySyntax.text(node["function_name"])) {
            // An argument is the reference itself, or has it as its expression.
            let arguments = (node.list("children") + node.list("arguments")).map { $0["expression"] ?? $0 }
            for name in arguments.flatMap({ $0.list("column_names") }) {
                untruncatedCounts[QuerySyntax.text(name), default: 0] -= 1
            }
        }
        if let last = reference.last { lastNames[QuerySyntax.text(last), default: 0] += 1 }
        if node["type"] == "BASE_TABLE" { rowNames.insert(QuerySyntax.text(node["alias"] ?? node["table_name"])) }
        if reference.count == 1 { references[QuerySyntax.text(reference[0]), default: []].append(Self.place(of: node)) }
        if node["class"] == "CAST", let operand = node["child"] {
            castPlaces.formUnion([Self.place(of: node), Self.place(of: operand)].filter { $0[0] != nil })
            // In `total::DOUBLE AS total`, the name keeps meaning the column.
            if !alias.isEmpty, lastNames[alias] == useCount { castAliases.insert(alias) }
        }
        let operands = node.list("arguments").compactMap { $0["expression"]?.integer("query_location") }
        let isShift = node["function_name"] == "+" || node["function_name"] == "-"
        if Self.clocks.contains(QuerySyntax.text(node["function_name"] ?? reference.first))
            || isShift && operands.contains(where: clockOffsets.contains),
            let offset = node.integer("query_location")
        {
            clockOffsets.insert(offset)
        }
        if node["function_name"] == "//" { hasIntegerDivision = true }
        if node["class"] == "STAR" || node["class"] == "POSITIONAL_REFERENCE" || node["type"] == "PIVOT"
            || node["ref_type"] == "NATURAL" || node["column_name_alias"] != nil
        {
            hasUnnamedColumns = true
        }
    }
}
