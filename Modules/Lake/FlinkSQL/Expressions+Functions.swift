// SPDX-License-Identifier: Apache-2.0

internal import DuckDBProcess
internal import Text

// DuckDB's functions. `Tests/System/interop/flink dialect` compares each of them with DuckDB's own result.
extension Expressions {
    private static let dateParts = [
        "year": "yyyy", "quarter": "Q", "month": "M", "day": "d", "hour": "H", "minute": "m", "second": "s",
    ]

    func call(_ node: JSONValue) throws -> Term {
        let (name, children) = (node.functionName, node.list("children"))
        let refusal = FlinkRefusal(lacking: "the function \(name), as the query calls it,")
        guard let type = try? TermType(of: node), !children.isEmpty else { throw refusal }
        if let moved = try monthArithmetic(name, children, type) { return moved }
        if name == "array_extract", let part = try splitPart(children) { return part }
        let terms = try children.map(term)
        let constants = children.map(\.constant)
        let found: Term? =
            if name == "constant_or_null" {
                Term(
                    "CASE WHEN \(terms.map { "\($0) IS NOT NULL" }.joined(separator: " AND ")) THEN \(terms[0]) END",
                    type)
            } else if ["greatest", "least"].contains(name), terms.count == 2, !type.isFloating {
                // DuckDB skips nulls.
                Term("COALESCE(\(name.uppercased())(\(terms[0]), \(terms[1])), \(terms[0]), \(terms[1]))", type)
            } else if (terms.map(\.type) + [type]).contains(where: { $0.isTime || $0 == .interval }) {
                try Self.timeFunction(name, terms, constants, type)
            } else if terms[0].type == .text {
                Self.textFunction(name, terms, constants).map { Term($0, type) }
            } else {
                Self.numberFunction(name, terms, constants, type)
            }
        guard let found else { throw refusal }
        return found
    }

    /// `split_part` is a macro for an element of `string_split`. Nil for any other subscript.
    private func splitPart(_ children: [JSONValue]) throws -> Term? {
        let split = children[0].list("children")
        guard children[0].functionName == "string_split", split.last?.constant?.stringValue?.isEmpty == false,
            let number = children.last?.constant.flatMap({ Int32($0.text) }), number > 0
        else { return nil }
        let text = try term(split[0])
        let part = "SPLIT_INDEX(\(text), \(try term(split[1])), \(number - 1))"
        return Term(number == 1 ? "CASE WHEN \(text) = '' THEN '' ELSE \(part) END" : part, .text)
    }

    /// An interval of months has no length in microseconds, so it is no term. Nil for a call without one.
    private func monthArithmetic(_ name: String, _ children: [JSONValue], _ type: TermType) throws -> Term? {
        guard children.count == 2, type.isTime,
            let place = children.firstIndex(where: { $0.constant?.integer("months") ?? 0 != 0 }),
            let interval = children[place].constant, let months = interval.integer("months")
        else { return nil }
        let (time, rest) = (try term(children[1 - place]), Self.microseconds(of: interval))
        switch name {
        case "+", "-": return Term("(\(time.adding(months: name == "+" ? months : -months)) \(name) (\(rest)))", type)
        case "time_bucket" where rest == 0:
            return try [1: "month", 3: "quarter", 12: "year"][months].map { try time.truncated(to: $0, as: type) }
        default: return nil
        }
    }

    private static func timeFunction(_ name: String, _ terms: [Term], _ constants: [JSONValue?], _ type: TermType)
        throws
        -> Term?
    {
        let (first, last) = (terms[0], terms[terms.count - 1])
        let unit = constants[0]?.stringValue.map {
            String($0.lowercased().dropLast($0.lowercased().hasSuffix("s") ? 1 : 0))
        }
        switch (name, terms.count) {
        case ("+", 2), ("-", 2):
            // An integer beside a date counts days, and so does the difference of two dates.
            let sides = terms.map { $0.type.scale == nil ? "\($0)" : "\($0) * \(Term.day)" }
            return Term("((\(sides[0]) \(name) \(sides[1]))\(type == .long ? " / \(Term.day)" : ""))", type)
        case ("time_bucket", 2):
            guard let width = constants[0].map(microseconds), (1..<1 << 60).contains(width) else { return nil }
            let bucket = last.floored(to: Int(width), from: Term.monday, as: .timestamp)
            return try bucket.cast(to: type)
        case ("date_trunc", 2) where type.isTime, ("datetrunc", 2) where type.isTime:
            return try unit.map { try last.truncated(to: $0, as: type) }
        case ("date_diff", 3), ("datediff", 3):
            guard let width = unit.flatMap({ Term.fixedUnits[$0] }) else { return nil }
            return Term(
                "((\(last.floored(to: width, as: .long)) - \(terms[1].floored(to: width, as: .long))) / \(width))", type
            )
        case ("strftime", 2): return try constants[1]?.stringValue.map(first.formatted(like:))
        case ("epoch", 1): return Term("(\(first.plainly(.double)) / 1E6)", type)
        case ("epoch_us", 1), ("make_timestamp", 1), ("normalized_interval", 1): return Term(first.description, type)
        case ("epoch_ms", 1) where type.isTime: return Term("(\(first.plainly(.long)) * 1000)", type)
        case ("epoch_ms", 1) where first.type.isTime: return Term("(\(first) / 1000)", type)
        case ("to_timestamp", 1): return Term(try Term("(\(first) * 1E6)", .double).cast(to: .long).description, type)
        case ("dayofweek", 1) where first.type.isTime:
            return Term("(\(first.remainder(of: 7 * Term.day, from: Term.monday - Term.day)) / \(Term.day))", type)
        case (_, 1) where first.type.isTime: return dateParts[name].map { first.formatted($0).plainly(type) }
        default: return nil
        }
    }

    private static func numberFunction(_ name: String, _ terms: [Term], _ constants: [JSONValue?], _ type: TermType)
        -> Term?
    {
        let (first, last) = (terms[0], terms[terms.count - 1])
        guard type.isFloating || type.scale != nil else { return nil }
        let isInteger = if case .integer = type { true } else { false }
        switch (name, terms.count) {
        case ("-", 1), ("+", 1): return Term("(\(name)\(first))", type)
        case ("+", 2), ("-", 2), ("*", 2), ("/", 2):
            if type.isFloating { return Term("(\(first) \(name) \(last))", type) }
            guard name != "/" else { return nil }
            if isInteger { return .checked("CAST(\(first) AS DECIMAL(19, 0)) \(name) \(last)", as: type) }
            return decimalArithmetic(name, terms, type)
        case ("//", 2) where isInteger: return Term("(\(first) / \(last))", type)
        case ("%", 2) where type.scale == 0: return Term("MOD(\(first), \(last))", type).plainly(type)
        case ("abs", 1): return Term("ABS(\(first))", type)
        case ("floor", 1), ("ceil", 1), ("ceiling", 1):
            return Term("\(name.uppercased())(\(first))", type).plainly(type)
        case ("round", 1), ("round", 2):
            guard let places = terms.count == 1 ? 0 : constants[1].flatMap({ Int($0.text) }), (0...18).contains(places)
            else { return nil }
            if type.isFloating { return type == .double ? first.rounded(to: places) : nil }
            return Term("ROUND(\(first), \(places))", type).plainly(type)
        default: return nil
        }
    }

    /// Flink cuts a result to six decimal places if it might have over 38 digits, so wide operands are narrowed.
    private static func decimalArithmetic(_ sign: String, _ terms: [Term], _ type: TermType) -> Term? {
        var terms = terms
        for (index, term) in terms.enumerated() {
            let digitCount = sign == "*" ? 18 : 37
            guard let scale = term.type.scale else { return nil }
            guard type.scale ?? 0 > 6, case .decimal((digitCount + 1)..., _) = term.type else { continue }
            guard scale <= digitCount / 2 else { return nil }
            terms[index] = term.plainly(.decimal(precision: digitCount, scale: scale)).requiringValue(of: term)
        }
        return Term("\(terms[0]) \(sign) \(terms[1])", type).plainly(type)
    }

    private static func textFunction(_ name: String, _ terms: [Term], _ constants: [JSONValue?]) -> String? {
        let (text, last) = (terms[0], terms[terms.count - 1])
        let (word, number) = (
            constants.dropFirst().first??.stringValue, constants.last?.flatMap { Int32($0.text) } ?? -1
        )
        let list = terms.map(\.description).joined(separator: ", ")
        guard terms.allSatisfy({ $0.type == .text }) || !["||", "concat", "concat_ws"].contains(name) else {
            return nil
        }
        switch (name, terms.count) {
        case ("||", 2): return "(\(text) || \(last))"
        // Both skip nulls.
        case ("concat", _): return "CONCAT_WS('', \(list))"
        case ("concat_ws", 2...): return "CONCAT_WS(\(list))"
        case ("length", 1), ("len", 1), ("char_length", 1): return "CHAR_LENGTH(\(text))"
        case ("md5", 1): return "MD5(\(text))"
        // DuckDB maps each letter to one letter. Java looks at the neighbours, and writes some letters as several.
        case ("lower", 1): return "LOWER(REPLACE(REPLACE(\(text), 'İ', 'i'), 'Σ', 'σ'))"
        case ("upper", 1):
            let upper = Term("UPPER(REPLACE(\(text), 'ß', 'ẞ'))", .text)
            let isSame = "CHAR_LENGTH(\(upper)) = CHAR_LENGTH(\(text))"
            return text.giving(upper, if: isSame, else: "has a ligature, which upper() would split").description
        case ("trim", 1), ("ltrim", 1), ("rtrim", 1):
            let ends = [name == "rtrim" ? nil : #"^\p{Zs}+"#, name == "ltrim" ? nil : #"\p{Zs}+\z"#]
            return "REGEXP_REPLACE(\(text), '\(ends.compactMap(\.self).joined(separator: "|"))', '')"
        case ("substring", 2) where number > 0, ("substr", 2) where number > 0: return "SUBSTRING(\(list))"
        case ("substring", 3), ("substr", 3):
            return number >= 0 && constants[1].flatMap { Int32($0.text) } ?? 0 > 0 ? "SUBSTRING(\(list))" : nil
        case ("left", 2) where number >= 0, ("right", 2) where number >= 0: return "\(name.uppercased())(\(list))"
        case ("replace", 3) where word?.isEmpty == false: return "REPLACE(\(list))"
        case ("prefix", 2), ("starts_with", 2), ("^@", 2): return "STARTSWITH(\(list))"
        case ("suffix", 2), ("ends_with", 2): return "ENDSWITH(\(list))"
        case ("contains", 2): return "(POSITION(\(last) IN \(text)) > 0)"
        case ("position", 2), ("strpos", 2), ("instr", 2): return "POSITION(\(last) IN \(text))"
        case ("~~", 2), ("!~~", 2), ("~~*", 2), ("!~~*", 2):
            // Flink's LIKE takes a backslash for an escape.
            let pattern = word?.unicodeScalars.map { scalar in
                scalar == "%" ? ".*" : scalar == "_" ? "." : "\\x{\(String(scalar.value, radix: 16))}"
            }
            let (flags, negation) = (name.hasSuffix("*") ? "siu" : "s", name.hasPrefix("!") ? "NOT " : "")
            return pattern.map { "(\(negation)REGEXP(\(text), '(?\(flags))^\($0.joined())\\z'))" }
        default: return nil
        }
    }
}
