// SPDX-License-Identifier: Apache-2.0
import Iceberg
import Text

/// Follows each column through the plan that DuckDB has bound, but not optimized.
///
/// In that plan all names, stars and macros are resolved, and subqueries are joins. Masks rest on the answer, so
/// a plan with an unknown operator is refused.
struct PlanLineage {
    /// The output of an operator.
    struct Rows {
        var columns: [Origin] = []
        var tables: Set<TableName> = []
        /// The fields that have decided which rows these are.
        var conditions: Set<SourceField> = []
        var equalities: Set<FieldEquality> = []
        /// The lookups that inner joins have added to the stream's records.
        var joinedLookups: Set<TableName> = []
    }

    /// An operator with the columns of each of its inputs.
    typealias Step = (node: JSONValue, inputs: [[Origin]])

    let streams: Set<TableName>
    private let allowsAggregates: Bool
    let schemas: [TableName: IcebergSchema]
    let focus: ExpressionLineage.Focus
    private(set) var result = Rows()
    /// The types of the result's columns, which are those of the last projection.
    private(set) var types: [SQLType] = []
    private(set) var uses = FieldUses()
    private(set) var mixedTables: Set<TableName> = []
    /// The `mixedTables` of the rows that the last aggregation groups.
    private(set) var mixedBeforeGrouping: Set<TableName> = []
    private(set) var unnests = false
    /// Whether a step other than WHERE keeps or drops rows by the columns of one of the `Rows.joinedLookups`.
    private(set) var dropsByJoinedLookup = false
    private(set) var steps: [Step] = []
    private(set) var bindings: [Int: [Origin]] = [:]
    private var commonTables: [Int: Rows] = [:]
    /// The common tables by which DuckDB gives a correlated subquery its outer rows.
    private var outerTables: Set<Int> = []
    /// The values of those rows, while such a subquery is read. DuckDB adds them to its groups.
    private var outerValues: [Origin] = []

    private static let equalComparisons: [JSONValue?] = ["COMPARE_EQUAL", "COMPARE_NOT_DISTINCT_FROM"]
    /// The id of a column that is not in the schema. A scan that needs no column reads `rowid`.
    private static let rowID = -1

    /// - Parameters:
    ///   - answer: What `json_serialize_plan` returns.
    ///   - streams: Empty for a query that reads only whole tables.
    ///   - allowsAggregates: Whether the caller checks by itself how the query combines the records of its streams.
    init(
        _ answer: JSONValue, streams: Set<TableName> = [], schemas: [TableName: IcebergSchema],
        focus: ExpressionLineage.Focus = .everything, allowsAggregates: Bool = false
    ) throws(DerivedRefusal) {
        self.focus = focus
        self.streams = streams
        self.allowsAggregates = allowsAggregates
        self.schemas = schemas
        uses.ignoresUnchanged = focus == .numbers
        guard let plan = answer.list("plans").first else {
            throw .invalid("the query has no plan: \((answer["error_message"]?.stringValue ?? "").prefix(1_000))")
        }
        result = try rows(of: plan)
        result.equalities = result.equalities.filter { !uses.isAmbiguous($0.left) && !uses.isAmbiguous($0.right) }
        guard !uses.all(with: result.columns).contains(where: { $0.id == Self.rowID }) else {
            throw .invalid("there is no column rowid; _partition and _offset identify a record")
        }
    }

    /// The fields that the result is made of, except those that it has unchanged beside their originals in `_rest`.
    var shownWithoutOriginals: Origin {
        .computed(Set(result.columns.flatMap { $0.sources(lackingOriginalsIn: result.columns) }))
    }

    static func notUnderstood(_ part: String) -> DerivedRefusal {
        .invalid("the lineage of \(part) in the query's plan is unknown, so a derived topic cannot use it")
    }

    private mutating func rows(of node: JSONValue) throws(DerivedRefusal) -> Rows {
        let type = (node["type"]?.stringValue ?? "").trimmingPrefix("LOGICAL_")
        if type == "MATERIALIZED_CTE" { return try withCommonTable(node) }
        if type == "RECURSIVE_CTE" { return try recursing(node) }
        var inputs: [Rows] = []
        for child in node.list("children") { inputs.append(try rows(of: child)) }
        steps.append((node, inputs.map(\.columns)))
        var rows = inputs.first ?? Rows()
        let expressions = node.list("expressions")
        switch type {
        case "DUMMY_SCAN": rows.columns = [.computed([])]
        case "EMPTY_RESULT": rows.columns = node.list("return_types").map { _ in .computed([]) }
        case "CHUNK_GET" where focus != .everything: rows.columns = node.list("chunk_types").map { _ in .computed([]) }
        case "SAMPLE" where focus != .everything: break
        case "GET": rows = SyntaxTree.function(of: node) == "seq_scan" ? try scan(node) : try call(node, on: rows)
        case "CTE_REF":
            let index = node.integer("cte_index") ?? 0
            guard let common = commonTables[index] else { throw Self.notUnderstood("WITH") }
            rows = common
            if !outerTables.contains(index) { rows.columns = scanned(rows.columns, by: node) }
        case "EXPRESSION_GET":
            var listed: [[Origin]] = []
            for row in expressions { listed.append(try origins(of: SyntaxTree.parts(of: row), on: rows)) }
            rows.columns = stacked(listed)
        case "PROJECTION":
            rows.columns = try origins(of: expressions, on: rows)
            uses.touch(rows.columns.filter { $0.copied == nil })
            types = expressions.map(SQLType.init(of:))
        case "FILTER": for condition in expressions { try filter(&rows, by: condition) }
        case "UNNEST":
            let elements = try origins(of: expressions, on: rows)
            uses.unnest(elements)
            noteDropping(of: rows, by: Origin(from: elements))
            unnests = true
            rows.columns += elements
        case "WINDOW": rows.columns += combining(try origins(of: expressions, on: rows), over: rows)
        case "AGGREGATE_AND_GROUP_BY": rows.columns = try aggregate(node, over: rows)
        case "DISTINCT", "ORDER_BY", "LIMIT":
            try filter(&rows, by: .array(SyntaxTree.parts(of: node, except: ["children"])))
        case "UNION", "EXCEPT", "INTERSECT":
            rows = merged(inputs)
            rows.columns = stacked(inputs.map(\.columns))
            rows.equalities = []
            rows.joinedLookups = Set(inputs.flatMap(\.joinedLookups))
            if type != "UNION" { restrict(&rows, by: Origin(from: rows.columns)) }
        case "CROSS_PRODUCT", "COMPARISON_JOIN", "ANY_JOIN", "ASOF_JOIN": rows = try join(node, of: inputs)
        default: throw Self.notUnderstood(String(type))
        }
        rows.columns = try Self.picking(node["projection_map"], of: rows.columns)
        if let index = node.integer("table_index") { bindings[index] = rows.columns }
        return rows
    }

    private mutating func withCommonTable(_ node: JSONValue) throws(DerivedRefusal) -> Rows {
        let (name, index) = (node["ctename"]?.stringValue ?? "", node.integer("table_index") ?? 0)
        let (earlierUses, earlierValues) = (uses, outerValues)
        defer { outerValues = earlierValues }
        var common = try rows(of: node.list("children").first ?? .null)
        if name.hasPrefix("__duckdb_delim") { outerTables.insert(index) }
        // These are the parameters of a correlated subquery, whose result the outer query's filters do not change.
        if name.hasPrefix("__duckdb_delim_dedup") {
            common = Rows(columns: common.columns, tables: common.tables.intersection(streams))
            outerValues += common.columns
            if focus == .numbers { uses = earlierUses }
        }
        commonTables[index] = common
        return try rows(of: node.list("children").last ?? .null)
    }

    /// Each field that enters the recursion counts as a condition, so its later rounds can add no use.
    private mutating func recursing(_ node: JSONValue) throws(DerivedRefusal) -> Rows {
        guard focus == .numbers else { throw Self.notUnderstood("WITH RECURSIVE") }
        let first = try rows(of: node.list("children").first ?? .null)
        commonTables[node.integer("table_index") ?? 0] = first
        var rows = merged([first, try rows(of: node.list("children").last ?? .null)])
        restrict(&rows, by: Origin(from: rows.columns))
        rows.columns = first.columns
        return rows
    }

    private func scanned(_ columns: [Origin], by node: JSONValue) -> [Origin] {
        guard focus != .everything else { return columns }
        return columns.map { $0.editingSources { $0.scan.append(node.integer("table_index") ?? 0) } }
    }

    private func scan(_ node: JSONValue) throws(DerivedRefusal) -> Rows {
        let names = node["function_data"]
        let table = TableName(namespace: names?["schema"]?.stringValue ?? "", name: names?["table"]?.stringValue ?? "")
        guard let fields = schemas[table]?.fields else { throw Self.notUnderstood("\(table)") }
        let columns = node.list("column_indexes").map { column -> Origin in
            guard let index = column.integer("index"), fields.indices.contains(index) else {
                return .copy(SourceField(table: table, id: Self.rowID, path: ["rowid"]), .long)
            }
            return .copy(
                SourceField(table: table, id: fields[index].id, path: [fields[index].name]), fields[index].type)
        }
        return Rows(columns: scanned(columns, by: node), tables: [table])
    }

    /// A table function, whose arguments are the first columns of its input.
    private mutating func call(_ node: JSONValue, on input: Rows) throws(DerivedRefusal) -> Rows {
        let function = SyntaxTree.function(of: node)
        guard QuerySyntax.tableFunctions.contains(function) else { throw Self.notUnderstood(function) }
        unnests = true
        let arguments = Array(input.columns.prefix(node.list("input_table_types").count))
        let element = function == "unnest" && arguments.count == 1 ? arguments[0].element : nil
        if let element { uses.unnest([element]) } else { uses.touch(arguments) }
        var rows = input
        rows.columns = node.list("column_indexes").map { column in
            (column.integer("index") == 0 ? element : nil) ?? Origin(from: arguments).rewritten
        }
        if !node.list("projected_input").isEmpty {
            rows.columns += try Self.picking(node["projected_input"], of: input.columns)
        }
        return rows
    }

    private mutating func aggregate(_ node: JSONValue, over input: Rows) throws(DerivedRefusal) -> [Origin] {
        let groups = try origins(of: node.list("groups"), on: input)
        // `RecordTracer` has refused GROUP BY on the stream, so any groups here belong to a subquery for one record.
        if groups.isEmpty, readsStream(input), !allowsAggregates { throw .needsState(.aggregate) }
        uses.touch(groups)
        mixedBeforeGrouping = mixedTables
        if focus == .numbers {
            uses.addCondition(on: Origin(from: groups.filter { !outerValues.contains($0) }).sources)
        }
        // The number of a group's records says nothing about their other fields, but that of a list's elements does.
        let countedColumns = allowsAggregates && readsStream(input) && !unnests ? groups : input.columns
        let counted = Origin(from: countedColumns.filter { focus == .everything && $0.copied?.id != Self.rowID })
        let values = try origins(of: node.list("expressions"), on: input).map { $0.sources.isEmpty ? counted : $0 }
        return groups + combining(values, over: input)
            + node.list("grouping_functions").map { _ in Origin(from: groups) }
    }

    /// A value that is made of several rows also tells which rows have passed the conditions.
    private mutating func combining(_ values: [Origin], over input: Rows) -> [Origin] {
        mixedTables.formUnion(input.tables.intersection(Origin(from: values).sources.map(\.table)))
        let conditions = focus == .everything ? input.conditions : []
        return values.map { $0.sources.isEmpty ? $0 : .computed($0.sources.union(conditions)) }
    }

    private mutating func join(_ node: JSONValue, of inputs: [Rows]) throws(DerivedRefusal) -> Rows {
        guard inputs.count == 2 else { throw Self.notUnderstood("a join") }
        let left = withStandIn(inputs[0])
        let right = withStandIn(inputs[1])
        var rows = merged([left, right])
        rows.conditions = right.conditions
        var parameters: [Origin] = []
        for condition in node.list("conditions") {
            guard let first = condition["left"], let second = condition["right"] else {
                try filter(&rows, by: condition["left"] ?? condition)
                continue
            }
            let sides = try origins(of: [first], on: left) + origins(of: [second], on: right)
            // This is how DuckDB returns the result of a correlated subquery to its outer row.
            if sides[0] == sides[1], condition["comparison"] == "COMPARE_NOT_DISTINCT_FROM" {
                parameters.append(sides[0])
            } else {
                compare(sides, by: condition["comparison"], in: &rows)
            }
        }
        if let condition = node["condition"] { try filter(&rows, by: condition) }
        uses.touch(parameters)
        let match = Origin(from: focus == .everything ? parameters + [.computed(rows.conditions)] : [])
        rows.conditions.formUnion(left.conditions)
        let kind = node["join_type"]?.stringValue ?? "INNER"
        let (records, other) = readsStream(left) ? (left, right) : (right, left)
        let added = kind == "INNER" && readsStream(records) ? other.tables.subtracting(streams) : []
        if kind == "SEMI" || kind == "INNER" && added.isEmpty { noteDropping(of: records, by: match) }
        rows.joinedLookups = records.joinedLookups.union(added)
        rows.columns = try Self.picking(node["left_projection_map"], of: left.columns)
        switch kind {
        case "SEMI": break
        case "ANTI": rows.equalities = left.equalities
        case "MARK":
            rows.equalities = left.equalities
            rows.columns.append(match)
        case "INNER": rows.columns += try Self.picking(node["right_projection_map"], of: right.columns)
        case "LEFT", "RIGHT", "FULL", "SINGLE":
            // A constant is null here unless a row has matched.
            let optional = zip(inputs[1].columns, right.columns).map {
                $0.sources.isEmpty ? Origin(from: [$1, match]) : $1
            }
            rows.columns += try Self.picking(node["right_projection_map"], of: optional)
        default: throw Self.notUnderstood("a \(kind) join")
        }
        return rows
    }

    private func readsStream(_ rows: Rows) -> Bool { !rows.tables.isDisjoint(with: streams) }

    private mutating func noteDropping(of rows: Rows, by origin: Origin) {
        if origin.sources.contains(where: { rows.joinedLookups.contains($0.table) }) { dropsByJoinedLookup = true }
    }

    private mutating func withStandIn(_ side: Rows) -> Rows {
        guard focus == .everything, side.tables.isEmpty else { return side }
        let standIn = uses.makeStandIn()
        var side = side
        side.columns = side.columns.map { .computed($0.sources.union([standIn])) }
        return side
    }

    /// The inputs side by side.
    private mutating func merged(_ inputs: [Rows]) -> Rows {
        var rows = Rows()
        for input in inputs {
            mixedTables.formUnion(rows.tables.intersection(input.tables))
            rows.columns += input.columns
            rows.tables.formUnion(input.tables)
            rows.conditions.formUnion(input.conditions)
            rows.equalities.formUnion(input.equalities)
        }
        return rows
    }

    private mutating func filter(_ rows: inout Rows, by condition: JSONValue) throws(DerivedRefusal) {
        let operands = condition.list("children")
        if condition["type"] == "CONJUNCTION_AND" {
            for operand in operands { try filter(&rows, by: operand) }
        } else if Self.equalComparisons.contains(condition["type"]), operands.count == 2 {
            compare(try origins(of: operands, on: rows), by: condition["type"], in: &rows)
        } else {
            restrict(&rows, by: try origins(of: [condition], on: rows)[0])
            try equateOperands(within: condition, on: rows)
        }
    }

    /// An `=` under an OR holds only for some rows, but reveals its other side in those.
    private mutating func equateOperands(within condition: JSONValue, on rows: Rows) throws(DerivedRefusal) {
        let operands = condition.list("children")
        if Self.equalComparisons.contains(condition["type"]) || condition["type"] == "COMPARE_IN" {
            let sides = try origins(of: operands, on: rows)
            uses.equate(Origin(from: sides.prefix(1)), Origin(from: sides.dropFirst()))
        } else {
            for operand in operands { try equateOperands(within: operand, on: rows) }
        }
    }

    private mutating func compare(_ sides: [Origin], by comparison: JSONValue?, in rows: inout Rows) {
        restrict(&rows, by: Origin(from: sides))
        guard Self.equalComparisons.contains(comparison) else { return }
        uses.equate(sides[0], sides[1])
        guard let left = sides[0].copied, let right = sides[1].copied, left != right else { return }
        rows.equalities.insert(FieldEquality(left: min(left, right), right: max(left, right)))
    }

    private mutating func restrict(_ rows: inout Rows, by condition: Origin) {
        rows.conditions.formUnion(condition.sources)
        uses.addCondition(on: condition.sources)
    }

    private func origins(of expressions: [JSONValue], on rows: Rows) throws(DerivedRefusal) -> [Origin] {
        try ExpressionLineage(columns: rows.columns, bindings: bindings, focus: focus).origins(of: expressions)
    }

    /// The columns of rows that stand below each other.
    private func stacked(_ parts: [[Origin]]) -> [Origin] {
        (0..<(parts.map(\.count).min() ?? 0)).map { index in .stacked(parts.map { $0[index] }) }
    }

    /// The columns at a list of positions. An empty list means all.
    private static func picking(_ positions: JSONValue?, of columns: [Origin]) throws(DerivedRefusal) -> [Origin] {
        guard case .array(let positions)? = positions, !positions.isEmpty else { return columns }
        return try positions.map { position throws(DerivedRefusal) in
            try ExpressionLineage.column(Int(position.text), of: columns)
        }
    }
}
