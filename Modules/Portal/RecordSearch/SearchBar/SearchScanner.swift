// SPDX-License-Identifier: Apache-2.0

/// Takes names, signs and values from the text of the search bar. It skips the white space between them.
struct SearchScanner {
    struct Value {
        /// With its quotation marks.
        let typed: String
        let text: String

        var isQuoted: Bool { typed != text }

        var isIdentifier: Bool {
            (text.first?.isLetter == true || text.first == "_")
                && text.allSatisfy { $0.isLetter || $0.isNumber || "_.[]".contains($0) }
        }
    }

    private static let signs: Set<Character> = ["=", "<", ">", "!", "~", "≠", "≤", "≥"]
    /// The longest period has two times, each with a date and a zone, and two dots between them.
    private static let phraseWordCountMax = 7

    private var rest: Substring
    private(set) var followsSpace = false

    init(_ text: String) { rest = text[...].trimmed }

    var isAtEnd: Bool { rest.isEmpty }

    var nextWord: String { String(rest.prefix { !$0.isWhitespace }) }

    mutating func takeWord() -> String { take(rest.prefix { !$0.isWhitespace }) }

    mutating func takeRest() -> String { take(rest) }

    /// Takes `not`, or a `-` or `!` that stands right before a name.
    mutating func takeNegation() -> String? {
        if nextWord.lowercased() == "not" { return takeWord() }
        guard rest.first == "-" || rest.first == "!", let next = rest.dropFirst().first else { return nil }
        return next.isLetter || next == "_" || QuotedText.opens(next) ? take(rest.prefix(1)) : nil
    }

    /// Takes the longest run of words that `accepts` takes, with one space between them.
    mutating func takeWords(where accepts: (String) -> Bool) -> String? {
        var ahead = self
        var words: [String] = []
        var longest: String?
        while !ahead.isAtEnd, words.count < Self.phraseWordCountMax {
            words.append(ahead.takeWord())
            let phrase = words.joined(separator: " ")
            guard accepts(phrase) else { continue }
            longest = phrase
            self = ahead
        }
        return longest
    }

    /// Takes what may be the name of a field or a keyword.
    mutating func takeName() -> Value? {
        if let quoted = takeQuoted() { return quoted }
        guard let first = rest.first, !QuotedText.opens(first), first != "{", first != "[" else { return nil }
        let name = take(rest.prefix { !$0.isWhitespace && $0 != ":" && !Self.signs.contains($0) })
        return name.isEmpty ? nil : Value(typed: name, text: name)
    }

    mutating func takeColon() -> Bool {
        guard rest.first == ":" else { return false }
        _ = take(rest.prefix(1))
        return true
    }

    /// Also takes a wrong operator such as `=>`, so that the search can name it. A lone `!` or `~` is text.
    mutating func takeSign() -> String? {
        let sign = rest.prefix(while: Self.signs.contains)
        return sign.allSatisfy { $0 == "!" || $0 == "~" } ? nil : take(sign)
    }

    mutating func takeNullTest() -> String? {
        takeWords { ["is null", "is not null"].contains($0.lowercased()) }?.lowercased()
    }

    /// - Parameter lead: What stands before the value, for the message if there is none.
    mutating func takeValue(after lead: String) throws(SearchBar.Refusal) -> Value {
        guard !isAtEnd else {
            throw SearchBar.Refusal("'\(lead)' has no value. To search for this text, put it in quotation marks.")
        }
        return try takeValue()
    }

    /// Takes a text in quotation marks, a document of JSON, or a word.
    mutating func takeValue() throws(SearchBar.Refusal) -> Value {
        if let quoted = takeQuoted() { return quoted }
        if let first = rest.first, QuotedText.opens(first) {
            throw SearchBar.Refusal("The quotation mark in \(rest.prefix(40)) is not closed.")
        }
        let text = document.map { take($0) } ?? takeWord()
        return Value(typed: text, text: text)
    }

    /// The brackets at the beginning, with all that they enclose.
    private var document: Substring? {
        guard rest.first == "{" || rest.first == "[" else { return nil }
        var after = rest
        var depth = 0
        while let next = after.first {
            after = (next == "\"" ? QuotedText(leading: after)?.rest : nil) ?? after.dropFirst()
            if next == "{" || next == "[" { depth += 1 }
            if next == "}" || next == "]" { depth -= 1 }
            if depth == 0, after.first?.isWhitespace != false { return rest[..<after.startIndex] }
        }
        // A part of a document that was copied from a record.
        return rest
    }

    private mutating func takeQuoted() -> Value? {
        guard let quoted = QuotedText(leading: rest) else { return nil }
        return Value(typed: take(rest[..<quoted.rest.startIndex]), text: quoted.text)
    }

    private mutating func take(_ beginning: Substring) -> String {
        let after = rest[beginning.endIndex...]
        followsSpace = after.first?.isWhitespace != false
        rest = after.drop(while: \.isWhitespace)
        return String(beginning)
    }
}
