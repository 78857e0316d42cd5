// SPDX-License-Identifier: Apache-2.0

internal import PostgresProtocol

/// Gives patterns PostgreSQL's meaning where DuckDB would silently match other texts.
enum Patterns {
    /// It does not look into brackets.
    static func rewritten(_ original: [Token]) throws(PostgresError) -> [Token] {
        // From the end, so that a change moves no operator that is still to come.
        var tokens = original
        for index in original.indices.dropLast().reversed() where !original.isLabel(at: index) {
            switch (original.key(at: index - 1), original[index].key) {
            case (_, "like"), (_, "ilike"):
                // PostgreSQL's patterns have the backslash as their escape, and DuckDB's have none.
                let end = endOfOperand(at: index + 1, of: tokens)
                guard hasBackslash(tokens[(index + 1)..<end]), tokens.key(at: end) != "escape" else { continue }
                tokens.insert(contentsOf: [Token(.word, "ESCAPE"), Token(.string, "\\")], at: end)
            case ("similar", "to"): try rewriteSimilarPattern(at: index + 1, of: &tokens)
            case (_, "~"), ("~", "*"):
                guard let pattern = tokens[index + 1].string else { continue }
                if original.key(at: index - (original[index].key == "*" ? 2 : 1)) == "~" {
                    guard hasBackslash([tokens[index + 1]]) else { continue }
                    throw PostgresError(
                        .featureNotSupported, "a backslash does not escape after ~~", hint: "Write LIKE or ILIKE.")
                }
                // In PostgreSQL, a dot also matches the end of a line.
                guard pattern.contains(".") else { continue }
                tokens[index + 1] = Token(.string, "(?s)" + pattern, space: tokens[index + 1].space)
            default: break
            }
        }
        return tokens
    }

    /// An operand here is made of values, names and calls, with casts and `||`.
    private static func endOfOperand(at start: Int, of tokens: [Token]) -> Int {
        var end = start + 1
        while end < tokens.count {
            // So no token is read for more than one operator.
            if ["like", "ilike"].contains(tokens[end - 1].key) { return end }
            switch tokens[end].key {
            case "(", "[": end += 1
            case "::", ".": end += 2
            case "|" where tokens.key(at: end + 1) == "|": end += 3
            default: return end
            }
        }
        return tokens.count
    }

    private static func hasBackslash(_ tokens: ArraySlice<Token>) -> Bool {
        tokens.contains { $0.string?.utf8.contains(UInt8(ascii: "\\")) == true || hasBackslash($0.children[...]) }
    }

    /// DuckDB's SIMILAR TO takes a regular expression for the whole text.
    private static func rewriteSimilarPattern(at start: Int, of tokens: inout [Token]) throws(PostgresError) {
        func constant(_ range: Range<Int>) -> Token? {
            let isAlone = range.count == 1 || range.count == 3 && Rewriter.hasCastToText(tokens, at: range.lowerBound)
            return isAlone ? tokens[range.lowerBound] : nil
        }
        var end = endOfOperand(at: start, of: tokens)
        let pattern = constant(start..<end)
        var escape: Token? = Token(.string, "\\")
        if tokens.key(at: end) == "escape", end + 1 < tokens.count {
            let first = end + 1
            end = endOfOperand(at: first, of: tokens)
            escape = constant(first..<end)
        }
        let replacement: Token
        if [pattern, escape].contains(where: { $0.map { Rewriter.isNull([$0]) } == true }) {
            replacement = Token(.verbatim, "CAST(NULL AS VARCHAR)")
        } else if let text = pattern?.string, let marks = escape?.string?.unicodeScalars, marks.count <= 1 {
            replacement = Token(.string, regularExpression(similarTo: text, escape: marks.first))
        } else {
            throw PostgresError(
                .featureNotSupported, "SIMILAR TO takes a constant pattern, and an escape of one character",
                hint: "Use LIKE, or ~ with a regular expression.")
        }
        tokens.replaceSubrange(start..<end, with: [replacement])
    }

    private static func regularExpression(similarTo pattern: String, escape: Unicode.Scalar?) -> String {
        var (result, isEscaped) = ("(?s)", false)
        // The open square brackets, as in `[[:alpha:]_]`, and what the outer ones have so far.
        var (depth, members) = (0, "")
        for scalar in pattern.unicodeScalars {
            var part = String(scalar)
            if exchange(&isEscaped, with: false) {
                part = scalar == "\"" && depth == 0 ? "" : "\\" + part
            } else if scalar == escape {
                isEscaped = true
                continue
            } else if scalar == "\\" {
                part = "\\\\"
            } else if depth > 0 {
                if scalar == ":", members.last == "[" { depth += 1 }
                if scalar == "]", members != "", members != "^" { depth -= 1 }
            } else if scalar == "[" {
                (depth, members) = (1, "")
                result += part
                continue
            } else {
                part = ["%": ".*", "_": ".", ".": "\\.", "^": "\\^", "$": "\\$", "(": "(?:"][part] ?? part
            }
            if depth > 0 { members += part }
            result += part
        }
        return result
    }
}
