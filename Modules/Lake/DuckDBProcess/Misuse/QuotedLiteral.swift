// SPDX-License-Identifier: Apache-2.0
import Iceberg
import Text

/// A number or a time in quotes that some type cannot hold.
///
/// DuckDB casts such text to the type of the other operand, and rounds it without an error. So `amount = '9.001'` would
/// find 9.00. It also drops the nanoseconds of `TIMESTAMPTZ '2027-01-05 10:00:00.123456002'`.
struct QuotedLiteral {
    private enum Content {
        case number(places: Int)
        case time(places: Int, isMidnight: Bool, hasOffset: Bool)
    }

    /// The digits of a second that each type of times keeps.
    private static let secondPlaces = [
        "TIMESTAMP_S": 0, "TIMESTAMP_SEC": 0, "TIMESTAMP_MS": 3, "TIMESTAMP_NS": 9, "TIME_NS": 9, "TIMESTAMPTZ_NS": 9,
    ]

    private let text: String
    private let content: Content

    /// Nil for any other text, and for an integer or a date.
    init?(_ text: String) {
        guard text.first(where: { !$0.isWhitespace && !"+-.".contains($0) })?.isNumber == true else { return nil }
        self.text = text
        if let number = text.wholeMatch(of: #/\s*+[+-]?([\d_]*+)\.?([\d_]*+)(?:[eE]([+-]?\d{1,9}))?\s*+/#) {
            let (whole, fraction) = (number.1.filter(\.isNumber), number.2.filter(\.isNumber))
            let zeroCount = (whole + fraction).reversed().prefix { $0 == "0" }.count
            let places = fraction.count - zeroCount - (number.3.flatMap { Int($0) } ?? 0)
            guard places > 0, zeroCount < whole.count + fraction.count else { return nil }
            content = .number(places: places)
        } else if let time = text.prefixMatch(
            of: #/\s*+(?:[\d\/-]++[T\s]++)?(\d++:[\d:]++)\.?(\d*+)\s*+([+-][\d:]++)?/#)
        {
            func isZero(_ digits: Substring) -> Bool { !digits.contains { $0.isNumber && $0 != "0" } }
            let places = time.2.reversed().drop { $0 == "0" }.count
            content = .time(places: places, isMidnight: isZero(time.1) && places == 0, hasOffset: !isZero(time.3 ?? ""))
            guard problem(as: .scalar("DATE")) != nil else { return nil }
        } else {
            return nil
        }
    }

    /// What a written cast would change unasked. `DATE` or `INT` asks for a cut, but `TIMESTAMP` does not.
    func problem(asWritten type: SQLType) -> String? {
        guard case .time(let places, _, _) = content, places > 6, case .scalar(let name) = type,
            name.hasPrefix("TIME"), Self.secondPlaces[name] == nil
        else { return nil }
        return problem(as: type)
    }

    /// What a cast to the type would change, with the remedy; nil if it keeps the value.
    func problem(as type: SQLType) -> String? {
        let quoted = "'\(text.prefix(100))'"
        let bare = "Write it without quotation marks"
        switch (content, type) {
        case (.number(let places), .decimal(let precision, let scale)) where places > scale:
            return "it would round \(quoted) to a DECIMAL(\(precision), \(scale)). \(bare)"
        case (.number, _) where type.isInteger: return "it would round \(quoted) to an integer. \(bare)"
        case (.time(_, let isMidnight, let hasOffset), .scalar("DATE")) where !isMidnight || hasOffset:
            return "it would cut \(quoted) to a date. Write only the date, or TIMESTAMPTZ \(quoted)"
        case (.time(let places, _, let hasOffset), .scalar(let name)) where name.hasPrefix("TIME"):
            let kept = Self.secondPlaces[name] ?? 6
            if places > kept {
                return
                    "it would cut \(quoted) to the \(kept) decimal places that such a time has. Write no more than those"
            }
            guard hasOffset, !name.contains("TZ"), !name.contains("ZONE") else { return nil }
            return
                "it would drop the offset of \(quoted), because its type here has no zone. Write it without an offset"
        default: return nil
        }
    }
}

/// The `QuotedLiteral`s of a query.
struct QuotedLiterals {
    /// Each with the name of the column that it is compared with, in lower case, if the syntax tells that.
    private var uses: [(literal: QuotedLiteral, column: String?)] = []
    /// Whether one of them has a cast of its own that may change it.
    private var hasDoubtfulCast = false
    /// The names that may mean something else than a column of a table, in lower case.
    private var aliases: Set<String> = []
    /// Whether any name may.
    private var renamesColumns = false

    /// - Parameter syntax: What `json_serialize_sql` returns.
    init(in syntax: JSONValue) { add(syntax, comparedWith: nil) }

    /// False if the syntax shows that each of them keeps its value, so that nobody needs the query's plan.
    func mayChange(on schemas: [TableName: IcebergSchema]) -> Bool {
        guard !hasDoubtfulCast else { return true }
        guard !uses.isEmpty else { return false }
        let fields = Dictionary(grouping: schemas.values.flatMap(\.allFields)) { $0.name.lowercased() }
        return uses.contains { literal, column in
            guard let column, !renamesColumns, !aliases.contains(column), let named = fields[column] else {
                return true
            }
            return named.contains { literal.problem(as: Self.type(of: $0.type)) != nil }
        }
    }

    private static func type(of type: IcebergType) -> SQLType {
        switch type {
        case .int, .long: .scalar("BIGINT")
        case .decimal(let precision, let scale): .decimal(precision: precision, scale: scale)
        default: .scalar(SQL.type(type).uppercased())
        }
    }

    private static func text(of node: JSONValue) -> String? {
        node["literal"]?["kind"] == "STRING" ? node["literal"]?["text"]?.stringValue ?? "" : nil
    }

    private mutating func add(_ node: JSONValue, comparedWith column: String?) {
        if let alias = node["alias"]?.stringValue { aliases.insert(alias.lowercased()) }
        if node["column_name_alias"] != nil || node["aliases"] != nil || node["type"] == "TABLE_FUNCTION"
            || node["type"] == "PIVOT" || node["type"] == "SET_OPERATION_NODE" || node["class"] == "LAMBDA"
            || node["replace_list"] != nil || node["rename_list"] != nil
        {
            renamesColumns = true
        }
        if let text = Self.text(of: node) {
            if let literal = QuotedLiteral(text) { uses.append((literal, column)) }
            return
        }
        if node["class"] == "CAST", let text = node["child"].flatMap(Self.text(of:)) {
            if QuotedLiteral(text)?.problem(asWritten: .scalar("TIMESTAMP")) != nil { hasDoubtfulCast = true }
            return
        }
        guard node["type"]?.stringValue?.hasPrefix("COMPARE_") == true else {
            for part in SyntaxTree.parts(of: node) { add(part, comparedWith: nil) }
            return
        }
        let operands = node.list("children") + ["left", "right", "input", "lower", "upper"].compactMap { node[$0] }
        let others = operands.filter { Self.text(of: $0) == nil }
        let only = others.count == 1 ? others.first : nil
        // This operator gives text.
        let isText = only?["function_name"] == "->>"
        let name = only?.list("column_names").last.map { QuerySyntax.text($0) }
        for operand in isText ? others : operands { add(operand, comparedWith: name) }
    }
}
