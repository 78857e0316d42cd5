// SPDX-License-Identifier: Apache-2.0
import Text

/// What the syntax tree of a query tells about its columns and casts.
struct QueryOutline {
    /// The parts of all references to columns, as the query spells them.
    private(set) var names: Set<String> = []
    /// The start and the length of each cast that the author has written.
    private(set) var casts: Set<[Int?]> = []
    private(set) var hasIntegerDivision = false
    /// Whether it reaches columns without their names, as `*` does.
    private var hasUnnamedColumns = false
    /// The names and aliases of its tables, in lower case. Used as a value, each stands for a whole row.
    private var rowNames: Set<String> = []
    private var lastNames: Set<String> = []

    /// - Parameter syntax: What `json_serialize_sql` returns.
    init(of syntax: JSONValue) { add(syntax) }

    /// False only if the query cannot read this top-level column.
    func mayRead(_ column: String) -> Bool {
        hasUnnamedColumns || !rowNames.isDisjoint(with: lastNames)
            || names.contains { $0.lowercased() == column.lowercased() }
    }

    /// Tells the nodes of a plan apart, and finds them in the syntax tree.
    static func place(of node: JSONValue) -> [Int?] {
        [node.integer("query_location"), node.integer("query_location_length")]
    }

    private mutating func add(_ node: JSONValue) {
        for part in SyntaxTree.parts(of: node) { add(part) }
        guard case .object = node else { return }
        let reference = node.list("column_names")
        names.formUnion((reference + node.list("using_columns")).compactMap(\.stringValue))
        if let last = reference.last { lastNames.insert(QuerySyntax.text(last)) }
        if node["type"] == "BASE_TABLE" { rowNames.insert(QuerySyntax.text(node["alias"] ?? node["table_name"])) }
        if node["class"] == "CAST" { casts.insert(Self.place(of: node)) }
        if node["function_name"] == "//" { hasIntegerDivision = true }
        if node["class"] == "STAR" || node["class"] == "POSITIONAL_REFERENCE" || node["type"] == "PIVOT"
            || node["ref_type"] == "NATURAL" || node["column_name_alias"] != nil
        {
            hasUnnamedColumns = true
        }
    }
}
