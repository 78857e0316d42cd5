// SPDX-License-Identifier: Apache-2.0

internal import DuckDBProcess
internal import Text

/// Translates the expressions of one operator of DuckDB's plan.
struct Expressions {
    /// A translation repeats its operands, so nested calls grow fast.
    private static let byteCountMax = 64 << 10
    private static let comparisons = [
        "COMPARE_EQUAL": "=", "COMPARE_NOTEQUAL": "<>", "COMPARE_LESSTHAN": "<", "COMPARE_GREATERTHAN": ">",
        "COMPARE_LESSTHANOREQUALTO": "<=", "COMPARE_GREATERTHANOREQUALTO": ">=",
        "COMPARE_DISTINCT_FROM": "IS DISTINCT FROM", "COMPARE_NOT_DISTINCT_FROM": "IS NOT DISTINCT FROM",
    ]
    static let greatestDouble = "1.7976931348623157E308"

    /// What the operator reads, which the plan refers to by position.
    let columns: [Column]

    func column(_ node: JSONValue) throws -> Column {
        if node["type"] == "BOUND_REF", let index = node.integer("index"), columns.indices.contains(index) {
            return columns[index]
        }
        let children = node.list("children")
        guard Self.member(extractedBy: node) != nil else {
            let term = try translation(of: node)
            guard term.description.utf8.count <= Self.byteCountMax else {
                throw FlinkRefusal("an expression is nested too deeply for Flink. Compute its parts in a subquery")
            }
            return .term(term)
        }
        let whole = try column(children[0])
        if case .structure(let members) = whole,
            let member = members.first(where: { $0.name.lowercased() == Self.member(extractedBy: node) })
        {
            return member.column
        }
        _ = try whole.term()
        throw FlinkRefusal(lacking: "a subscript")
    }

    func term(_ node: JSONValue) throws -> Term { try column(node).term() }

    /// The name that a node takes from an object, in lower case.
    static func member(extractedBy node: JSONValue) -> String? {
        guard ["struct_extract", "array_extract"].contains(node.functionName) else { return nil }
        return node.list("children").last?.constant?.stringValue?.lowercased()
    }

    static func comparison(_ kind: String, _ left: Term, _ right: Term) throws -> String {
        guard let sign = comparisons[kind] else { throw FlinkRefusal(lacking: "the comparison \(kind)") }
        return "(\(ordered(left)) \(sign) \(ordered(right)))"
    }

    /// DuckDB puts NaN, which 0 / 0 gives, after all numbers. In Java, each comparison with it is false.
    static func ordered(_ term: Term) -> String {
        guard term.type.isFloating, Double(term.description) == nil else { return term.description }
        return "CASE WHEN ABS(\(term)) >= 0 OR \(term) IS NULL THEN \(term) ELSE \(greatestDouble) END"
    }

    private func translation(of node: JSONValue) throws -> Term {
        let (kind, children) = (node.string("type"), node.list("children"))
        if kind == "BOUND_FUNCTION" { return try call(node) }
        let type = try TermType(of: node)
        let terms = try children.map { child in
            // In a comparison, a month has 30 days, and DuckDB writes longer intervals that way.
            guard kind.hasPrefix("COMPARE_"), let interval = child.constant, let months = interval.integer("months")
            else { return try term(child) }
            return Term("(\(Int128(months) * 30 * Int128(Term.day) + Self.microseconds(of: interval)))", .interval)
        }
        func list(_ terms: some Sequence<Term>, by separator: String = ", ") -> String {
            "(\(terms.map(\.description).joined(separator: separator)))"
        }
        switch (kind, terms.count) {
        case ("VALUE_CONSTANT", _): return try Self.constant(node.constant, type)
        case ("OPERATOR_CAST", 1):
            return try terms[0].cast(to: type, isLenient: node["function_data"]?["try_cast"] == true)
        case ("CONJUNCTION_AND", _): return Term(list(terms, by: " AND "), type)
        case ("CONJUNCTION_OR", _): return Term(list(terms, by: " OR "), type)
        case ("OPERATOR_NOT", 1): return Term("(NOT \(terms[0]))", type)
        case ("OPERATOR_IS_NULL", 1): return Term("(\(terms[0]) IS NULL)", type)
        case ("OPERATOR_IS_NOT_NULL", 1): return Term("(\(terms[0]) IS NOT NULL)", type)
        case ("OPERATOR_COALESCE", 2...): return Term("COALESCE" + list(terms), type)
        case ("COMPARE_IN", 2...): return Term("(\(terms[0]) IN \(list(terms.dropFirst())))", type)
        case ("COMPARE_NOT_IN", 2...): return Term("(\(terms[0]) NOT IN \(list(terms.dropFirst())))", type)
        case ("COMPARE_BETWEEN", 3):
            let bounds = try [(1, "lower", "COMPARE_GREATERTHAN"), (2, "upper", "COMPARE_LESSTHAN")].map {
                index, end, kind in
                let isInclusive = node["function_data"]?["\(end)_inclusive"] == true
                return try Self.comparison(kind + (isInclusive ? "OREQUALTO" : ""), terms[0], terms[index])
            }
            return Term("(\(bounds[0]) AND \(bounds[1]))", type)
        case (_, 2) where Self.comparisons[kind] != nil:
            return Term(try Self.comparison(kind, terms[0], terms[1]), type)
        case ("CASE_EXPR", _):
            let cases = try node.list("case_checks").map {
                "WHEN \(try term($0["when_expr"] ?? .null)) THEN \(try term($0["then_expr"] ?? .null)) "
            }
            return Term("CASE \(cases.joined())ELSE \(try term(node["else_expr"] ?? .null)) END", type)
        default: throw FlinkRefusal(lacking: kind.replacing("OPERATOR_", with: "").replacing("BOUND_", with: ""))
        }
    }

    /// - Parameter value: Nil for null.
    static func constant(_ value: JSONValue?, _ type: TermType) throws -> Term {
        guard let value else { return Term("CAST(NULL AS \(type.sql))", type) }
        if type == .boolean { return Term(value == true ? "TRUE" : "FALSE", type) }
        if type == .text { return Term(Term.literal(value.stringValue ?? ""), type) }
        if type.isFloating, case .number(let text) = value {
            let double = Term(text.lowercased().contains("e") ? text : text + "E0", .double)
            return type == .float ? double.plainly(type) : double
        }
        var number = Int128(value.text)
        if let upper = value["upper"].flatMap({ Int64($0.text) }),
            let lower = value["lower"].flatMap({ UInt64($0.text) })
        {
            number = Int128(upper) << 64 | Int128(lower)
        }
        if type == .interval {
            guard value["months"] == 0 else { throw FlinkRefusal(lacking: "this use of an interval of months") }
            number = microseconds(of: value)
        }
        if type == .date { number = number.map { $0 * Int128(Term.day) } }
        guard let number, type.scale != nil || number.magnitude < 1 << 60 else {
            throw FlinkRefusal(lacking: "an infinite constant, or NaN,")
        }
        var digits = String(number.magnitude)
        if let scale = type.scale, scale > 0 {
            digits = String(repeating: "0", count: max(0, scale + 1 - digits.count)) + digits
            digits.insert(".", at: digits.index(digits.endIndex, offsetBy: -scale))
        }
        return Term(number < 0 ? "(-\(digits))" : digits, type)
    }

    /// Of an interval's days and clock time.
    static func microseconds(of interval: JSONValue) -> Int128 {
        Int128(interval.integer("days") ?? 0) * Int128(Term.day) + Int128(interval.integer("micros") ?? 0)
    }
}
