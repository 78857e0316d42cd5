// SPDX-License-Identifier: Apache-2.0

internal import ResultRows

/// The target of a cast that DuckDB does not know, or knows with another meaning.
struct CastType {
    private static let renamed = ["float": "DOUBLE", "name": "VARCHAR", "jsonb": "JSON", "xid": "BIGINT"]
    private static let decimals: Set = ["numeric", "decimal", "dec"]
    /// The catalog has a macro for each.
    private static let references: Set = ["regclass", "regtype", "regproc", "regnamespace", "regrole"]
    /// Brackets after one of these words are an expression, and not the arguments of a function.
    private static let beforeExpression: Set = [
        "select", "distinct", "all", "from", "on", "where", "by", "having", "qualify", "limit", "offset", "and", "or",
        "not", "case", "when", "then", "else", "between", "like", "ilike", "in", "for", "zone",
    ]

    private let name: String
    private let isArray: Bool

    /// Nil if the tokens begin with a type that needs no rewrite.
    init?(_ tokens: ArraySlice<Token>) {
        let after = tokens.key(at: tokens.startIndex + 1)
        guard let name = tokens.first?.name, after != "(" else { return nil }
        (self.name, isArray) = (name, after == "[" && tokens[tokens.startIndex + 1].children.isEmpty)
        guard isArray || isNumber || function != nil || Self.renamed[name] != nil || name == "bytea" else { return nil }
    }

    var tokenCount: Int { isArray ? 2 : 1 }
    var isNumber: Bool { name == "float" || Self.decimals.contains(name) }
    var function: String? { Self.references.contains(name) && !isArray ? "as_" + name : nil }

    func cast(_ operand: [Token], isTry: Bool) -> String {
        var value = operand.sql
        if operand.count == 1, let text = operand[0].string {
            if isArray, let list = operand[0].list { value = list }
            if name == "bytea", text.hasPrefix("\\x") {
                value = "from_hex(\(SQLQuoting.literal(String(text.dropFirst(2)))))"
            }
        }
        if let function { return "\(function)(\(value))" }
        guard Self.decimals.contains(name) else {
            let type = Self.renamed[name] ?? (Self.references.contains(name) ? "VARCHAR" : Token(.quotedName, name).sql)
            return "\(isTry ? "TRY_CAST" : "CAST")(\(value) AS \(type)\(isArray ? "[]" : ""))"
        }
        // PostgreSQL's numeric has any number of places, and DuckDB's would round to three. So a number keeps its type,
        // and text gets 18 places unless it has more.
        let text = "replace_type(\(value), NULL::JSON, NULL::VARCHAR)"
        let number = "replace_type(\(text), NULL::VARCHAR, NULL::DECIMAL(38, 18))"
        let isTooFine = #"'\.\d{18}\d*[1-9]|\.\d{10,}[eE]-|[eE]-0*[1-9]\d'"#
        return
            "(CASE WHEN typeof(\(text)) LIKE 'VARCHAR%' AND regexp_matches(CAST(\(value) AS VARCHAR), \(isTooFine)) "
            + "THEN error('a cast to numeric keeps 18 decimal places: name a scale, as in numeric(38, 30)') "
            + "ELSE \(isTry ? "TRY(\(number))" : number) END)"
    }

    /// Where the expression begins to which a `::` after these tokens applies.
    static func startOfOperand(endingWith tokens: [Token]) -> Int {
        var start = tokens.count - 1
        while start > 0 {
            let (key, previous) = (tokens[start].key, tokens[start - 1])
            if previous.key == "." || previous.key == "::" || previous.key == "over" || previous.key == "filter" {
                start -= 2
            } else if key == "(" && previous.key == "group" || key == "zone" && previous.key == "time" {
                start -= 3
            } else if key == "end" {
                var depth = 1
                while depth > 0, start > 0 {
                    start -= 1
                    depth += ["end": 1, "case": -1][tokens[start].key] ?? 0
                }
                break
            } else if key == "(" || key == "[", previous.kind != .symbol, !beforeExpression.contains(previous.key) {
                start -= 1
            } else if key == "precision" && previous.key == "double" || key == "varying" {
                start -= 1
            } else if tokens[start].kind == .string,
                ["date", "time", "timestamp", "timestamptz"].contains(previous.key)
            {
                start -= 1
            } else {
                break
            }
        }
        return max(start, 0)
    }
}
