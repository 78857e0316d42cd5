// SPDX-License-Identifier: Apache-2.0
import Text

/// Goes through a plan in which each `MarkedColumn` is an enum, and throws at the first operation that would give a
/// wrong result on its text.
///
/// A cast that the author has written, or a function of text, makes plain text of such a value. A cast that DuckDB
/// adds, as in `coalesce(total, '0')`, does not. Its result has lost the enum, so this type follows it by its position.
struct MarkedPlan {
    struct Finding: Error {
        let problem: String
        let column: MarkedColumn?
        /// In the query's text, in bytes.
        let offset: Int?
    }

    /// A value of a marked column.
    struct Value {
        /// In `columns`.
        let index: Int
        var isEnum = true
        var offset: Int?
        /// The type that has the enum, as the plan describes it.
        var type: JSONValue?
    }

    /// The marked values among the columns of an operator, by position.
    typealias Outputs = [Int: Value]
    /// Gives the value that has lost its enum at a position of an expression's input. Nil stands for any position.
    private typealias Input = (Int?) -> Value?

    let columns: [MarkedColumn]
    /// See `QueryOutline.casts`.
    let casts: Set<[Int?]>
    private var commonTables: [Int?: Outputs] = [:]
    /// The marked columns that a correlated subquery takes from its outer row, as far as the rows at hand carry them.
    ///
    /// DuckDB adds each of them once to every grouping of such rows, and to every join of two such inputs. That is
    /// exact on their text. Any further use of the same column is the author's.
    private var correlated: [Int] = []
    private var correlatedInTables: [Int?: [Int]] = [:]

    private static let label = "myelin:marked:"
    private static let castName = "__cast"
    /// Begins the name of the common table that has the distinct outer values of a correlated subquery.
    private static let outerValuesName = "__duckdb_delim_dedup_"
    private static let equalities: Set = [
        "COMPARE_EQUAL", "COMPARE_NOTEQUAL", "COMPARE_IN", "COMPARE_NOT_IN", "COMPARE_DISTINCT_FROM",
        "COMPARE_NOT_DISTINCT_FROM",
    ]
    /// DuckDB has several names for most functions, so these four sets have the words that the names are made of.
    private static let orderWords: Set<Substring> = [
        "min", "max", "argmin", "argmax", "least", "greatest", "median", "quantile", "sort", "grade",
    ]
    private static let groupWords: Set<Substring> = ["distinct", "unique", "mode", "histogram", "entropy"]
    private static let searchWords: Set<Substring> = ["contains", "has", "position", "indexof", "intersect"]
    private static let containerWords: Set<Substring> = ["list", "array", "map", "struct", "row", "element"]

    init(columns: [MarkedColumn], casts: Set<[Int?]>) {
        self.columns = columns
        self.casts = casts
    }

    static func type(ofColumn index: Int) -> String { "ENUM('\(label)\(index)')" }

    /// Of the first marked column whose type a text names.
    static func index(in text: String) -> Int? {
        text.firstRange(of: label).flatMap { Int(text[$0.upperBound...].prefix(while: \.isNumber)) }
    }

    // MARK: Operators

    mutating func outputs(of node: JSONValue) throws(Finding) -> Outputs {
        let type = (node["type"]?.stringValue ?? "").trimmingPrefix("LOGICAL_")
        var inputs: [Outputs] = []
        var carried: [[Int]] = []
        let outer = beginSubquery(at: node)
        for child in node.list("children") {
            inputs.append(try outputs(of: child))
            carried.append(correlated)
            guard type == "MATERIALIZED_CTE", inputs.count == 1 else { continue }
            commonTables[node.integer("table_index")] = inputs[0]
            correlatedInTables[node.integer("table_index")] = correlated
        }
        if let outer { correlatedInTables[outer.table] = outer.correlated }
        switch type {
        case "CTE_REF": correlated = correlatedInTables[node.integer("cte_index")] ?? []
        case "MATERIALIZED_CTE": correlated = outer?.correlated ?? carried.last ?? []
        default: correlated = carried.max { $0.count < $1.count } ?? []
        }
        let first = inputs.first ?? [:]
        let input = Self.input(first)
        var joined = carried.min { $0.count < $1.count } ?? []
        for condition in node.list("conditions") {
            guard let left = condition["left"], let right = condition["right"] else {
                _ = try value(of: condition, input)
                continue
            }
            let values = [try value(of: left, input), try value(of: right, Self.input(inputs.last ?? [:]))]
            let comparison = condition["comparison"]?.stringValue ?? ""
            let isReturn = comparison == "COMPARE_NOT_DISTINCT_FROM" && values[0]?.index == values[1]?.index
            if isReturn, Self.maybeTake(values[0], from: &joined) { continue }
            try compare([left, right], values, by: comparison)
        }
        let others = SyntaxTree.parts(of: node, except: ["children", "conditions", "groups", "expressions"])
        _ = try values(of: others, input)
        let computed = try values(of: node.list("groups") + node.list("expressions"), input)
        try group(by: values(of: node.list("groups") + node.list("distinct_targets"), input), besides: correlated)
        switch type {
        case "PROJECTION", "AGGREGATE_AND_GROUP_BY":
            return Dictionary(uniqueKeysWithValues: zip(0..., computed)).compactMapValues(\.self)
        case "MATERIALIZED_CTE": return inputs.last ?? [:]
        case "CTE_REF": return commonTables[node.integer("cte_index")] ?? [:]
        case "UNION": return inputs.reduce([:]) { $0.merging($1) { first, _ in first } }
        case "EXCEPT", "INTERSECT":
            if let value = inputs.flatMap(\.values).first { throw finding("compare", value) }
            return [:]
        default:
            // Most operators begin with the columns of their first input. The other positions are unknown here.
            let picks = !node.list("projection_map").isEmpty || !node.list("left_projection_map").isEmpty
            let keepsFirst = !picks && type != "GET" && type != "RECURSIVE_CTE"
            let lost = inputs.dropFirst(keepsFirst ? 1 : 0).flatMap(\.values) + computed.compactMap(\.self)
            if let value = lost.first(where: { !$0.isEnum }) { throw finding("read", value) }
            return keepsFirst ? first : [:]
        }
    }

    /// If the operator begins a correlated subquery, this notes the values that it takes from the table of outer rows.
    ///
    /// - Returns: That table, and what its rows carry outside of the subquery.
    private mutating func beginSubquery(at node: JSONValue) -> (table: Int?, correlated: [Int])? {
        guard node["ctename"]?.stringValue?.hasPrefix(Self.outerValuesName) == true,
            let distinct = node.list("children").first,
            let table = distinct.list("children").first?.integer("cte_index")
        else { return nil }
        let taken = distinct.list("groups").compactMap(typedValue).map(\.index)
        return (table, correlatedInTables.updateValue(taken, forKey: table) ?? [])
    }

    private static func maybeTake(_ value: Value?, from columns: inout [Int]) -> Bool {
        guard let position = value.flatMap({ columns.firstIndex(of: $0.index) }) else { return false }
        columns.remove(at: position)
        return true
    }

    private static func input(_ outputs: Outputs) -> Input {
        let converted = outputs.filter { !$0.value.isEnum }
        return { position in
            guard let position else { return converted.values.first }
            return converted[position]
        }
    }

    // MARK: Expressions

    private func values(of nodes: [JSONValue], _ input: Input) throws(Finding) -> [Value?] {
        var found: [Value?] = []
        for node in nodes { found.append(try value(of: node, input)) }
        return found
    }

    /// For a node that is no expression, the first marked value within it.
    private func value(of node: JSONValue, _ input: Input) throws(Finding) -> Value? {
        switch node["expression_class"]?.stringValue {
        case nil:
            let value = try values(of: SyntaxTree.parts(of: node), input).compactMap(\.self).first
            if let value, node["null_order"] != nil, node["expression"] != nil { throw finding("order", value) }
            return value
        // The `function_data` of its function repeats the body of a lambda.
        case "BOUND_CONSTANT", "BOUND_LAMBDA": return nil
        case "BOUND_REF", "BOUND_COLUMN_REF":
            return typedValue(of: node) ?? (SQLType(of: node).mayHoldDocument ? input(node.integer("index")) : nil)
        default: return try value(ofCall: node, input)
        }
    }

    private func value(ofCall call: JSONValue, _ input: Input) throws(Finding) -> Value? {
        let (name, type) = (SyntaxTree.function(of: call), call["type"]?.stringValue ?? "")
        let (arguments, result) = (call.list("children"), SQLType(of: call))
        let values = try values(of: arguments, input)
        let converted = values.compactMap(\.self).first { !$0.isEnum }
        let branchNames = ["case_checks", "else_expr", "child"]
        let branches = try self.values(of: branchNames.compactMap { call[$0] }, input)
        // Lambdas, and the aggregates of lists, number their own inputs.
        let inner = try value(of: call["function_data"] ?? .null) { _ in converted }
        let rest = SyntaxTree.parts(of: call, except: Set(branchNames + ["children", "function_data", "return_type"]))
        _ = try self.values(of: rest, input)
        if name == Self.castName { return try cast(values.first ?? nil, by: call) }
        if name == "//", !result.isInteger {
            throw Finding(
                problem: "// cuts off the fraction only if both sides are integers, and an inferred column becomes a "
                    + "decimal with its first fraction. Write trunc(a / b), or / to keep the fraction",
                column: nil, offset: call.integer("query_location"))
        }
        let words = Set(name.split(separator: "_"))
        if call["aggregate_type"] == "DISTINCT" || call["distinct"] == true || !words.isDisjoint(with: Self.groupWords)
        {
            try group(by: values)
        }
        try group(by: self.values(of: call.list("partitions"), input), besides: correlated)
        if type.hasPrefix("COMPARE_") {
            try compare(arguments, values, by: type)
        } else if !words.isDisjoint(with: Self.searchWords), case .list? = arguments.first.map(SQLType.init(of:)) {
            try compare(arguments, values, by: "COMPARE_EQUAL")
        } else if !words.isDisjoint(with: Self.orderWords) {
            // `arg_max` and `max_by` only return their first argument.
            let ordered = values.dropFirst(name.hasPrefix("arg") || words.contains("by") ? 1 : 0)
            if let value = ordered.compactMap(\.self).first { throw finding("order", value) }
        }
        let isScalar = call["expression_class"] == "BOUND_FUNCTION" && words.isDisjoint(with: Self.containerWords)
        if isScalar || name == "string_agg" {
            if let converted, columns[converted.index].kinds == nil, !type.hasPrefix("COMPARE_") {
                throw finding("read", converted)
            }
            return typedValue(of: call)
        }
        let passed = (values + branches + [inner]).compactMap(\.self).first { !$0.isEnum }
        return typedValue(of: call) ?? (result.mayHoldDocument ? passed : nil)
    }

    private func cast(_ value: Value?, by call: JSONValue) throws(Finding) -> Value? {
        let isWritten = call["function_data"]?["try_cast"] == true || casts.contains(QueryOutline.place(of: call))
        if let operand = call.list("children").first, operand["expression_class"] == "BOUND_CONSTANT",
            SQLType(of: operand).isText, let text = operand["value"]?["value"]?.stringValue,
            let literal = QuotedLiteral(text), case let type = SQLType(of: call),
            let problem = isWritten ? literal.problem(asWritten: type) : literal.problem(as: type)
        {
            throw Finding(problem: problem, column: nil, offset: call.integer("query_location"))
        }
        guard !isWritten, let value else { return nil }
        let converted = Value(index: value.index, isEnum: false, offset: call.integer("query_location"))
        // DuckDB rounds the text 12.4 to compare it with the integer 12.
        guard SQLType(of: call).mayHoldDocument else { throw finding("convert", converted) }
        return typedValue(of: call) ?? converted
    }

    /// A number or a time has several spellings, so 10 and 10.0 would be two groups.
    private func group(by values: [Value?], besides exempt: [Int] = []) throws(Finding) {
        var exempt = exempt
        for case let value? in values where !Self.maybeTake(value, from: &exempt) {
            if columns[value.index].kinds?.isDisjoint(with: [.numbers, .times]) == false {
                throw finding("group", value)
            }
        }
    }

    private func compare(_ sides: [JSONValue], _ values: [Value?], by comparison: String) throws(Finding) {
        let marked = values.compactMap(\.self)
        guard let first = marked.first else { return }
        guard Self.equalities.contains(comparison) else { throw finding("compare", first) }
        // Deterministic ciphertext can be joined.
        if marked.count == sides.count, marked.allSatisfy({ columns[$0.index].kinds == nil }) { return }
        let others = zip(sides, values).filter { $1 == nil }.map(\.0)
        guard marked.count == 1, others.allSatisfy({ Self.isMeantAsText($0, beside: columns[first.index]) }) else {
            throw finding("compare", first)
        }
    }

    /// Whether it is null, or a constant in quotes such as `'n/a'`. A number or a time has several spellings.
    private static func isMeantAsText(_ node: JSONValue, beside column: MarkedColumn) -> Bool {
        if SyntaxTree.function(of: node) == castName, let inner = node.list("children").first {
            return isMeantAsText(inner, beside: column)
        }
        guard node["expression_class"] == "BOUND_CONSTANT" else { return false }
        if node["value"]?["is_null"] == true { return true }
        guard let kinds = column.kinds, SQLType(of: node).isText, let text = node["value"]?["value"]?.stringValue
        else { return false }
        if kinds.contains(.numbers), text.contains(where: \.isNumber), Double(text) != nil { return false }
        return !kinds.contains(.times) || text.prefixMatch(of: #/\s*\d{4}-\d\d?-\d/#) == nil
    }

    private func typedValue(of node: JSONValue) -> Value? {
        guard let details = node["return_type"]?["type_info"], let index = Self.index(in: details.text),
            columns.indices.contains(index)
        else { return nil }
        return Value(index: index, type: node["return_type"])
    }

    private func finding(_ verb: String, _ value: Value) -> Finding {
        let column = columns[value.index]
        let problem =
            verb == "convert"
            ? "it would convert \(column.quotedPath) without a cast" : "it would \(verb) \(column.quotedPath) as text"
        return Finding(problem: problem, column: column, offset: value.offset)
    }
}
