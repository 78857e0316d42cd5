// SPDX-License-Identifier: Apache-2.0

internal import Text

/// What people type into the search bar out of habit from SQL and Lucene. As text, it would find the wrong records.
///
/// It becomes a comparison where one means the same. Otherwise the refusal names what to type.
enum ForeignSyntax {
    typealias Refusal = SearchBar.Refusal

    static let negation = refusal("Only = and != can be negated. Write store != Rome, or cents >= 10.")
    static let joinedWords = refusal("A search takes one text, so OR and AND cannot join words.")

    private static let pattern = refusal(
        "A search has no wildcards or patterns. Write Ro to find a part of a record, store = Rome for a whole value, "
            + "or has:store for any value.")
    private static let list = refusal("A search has no lists. Write store = Rome or store = Oslo.")
    private static let range = refusal("Write a range as cents >= 10 and cents <= 50.")
    private static let opposites = ["=": "!=", "==": "!=", "!=": "=", "<>": "=", "≠": "="]

    private static func refusal(_ advice: String) -> Refusal {
        Refusal("\(advice) To search for the text as it is, put it in quotation marks.")
    }

    /// The comparison that holds for exactly the other records.
    static func opposite(of comparison: String) throws(Refusal) -> String {
        var scanner = SearchScanner(comparison)
        guard FieldCondition.alternatives(of: comparison).joined().count == 1, let name = scanner.takeName() else {
            throw negation
        }
        if let test = scanner.takeNullTest() { return "\(name.typed) \(test == "is null" ? "is not null" : "is null")" }
        guard let sign = scanner.takeSign(), let opposite = opposites[sign] else { throw negation }
        return "\(name.typed) \(opposite) \(scanner.takeRest())"
    }

    /// Reads `between 10 and 50` after a name, and refuses `in (…)` and `like`. Nil for the words of a sentence.
    static func comparison(on name: SearchScanner.Value, _ scanner: inout SearchScanner, isTime: (String) -> Bool)
        throws(Refusal) -> String?
    {
        guard name.isQuoted || name.isIdentifier else { return nil }
        var ahead = scanner
        let isNegated = ahead.nextWord.lowercased() == "not"
        if isNegated { _ = ahead.takeWord() }
        let typed = ahead.takeWord()
        let word = typed.lowercased()
        let isShouted = typed == typed.uppercased()
        let next = ahead.nextWord
        if word.hasPrefix("in(") || word == "in" && (next.hasPrefix("(") || next.hasPrefix("[")) { throw list }
        if word == "like" || word == "ilike", let first = next.first {
            if isShouted || next.contains("%") || QuotedText.opens(first) { throw pattern }
        }
        guard word == "between" else { return nil }
        guard let low = bound(&ahead, isTime: isTime), ahead.takeWord().lowercased() == "and",
            let high = bound(&ahead, isTime: isTime)
        else {
            if isShouted { throw range }
            return nil
        }
        guard !isNegated else { throw negation }
        scanner = ahead
        return "\(name.typed) >= \(low) and \(name.typed) <= \(high)"
    }

    /// Refuses `Ro*` and `[10 TO 50]`, unless they have quotation marks.
    static func check(_ value: SearchScanner.Value) throws(Refusal) {
        guard !value.isQuoted else { return }
        if value.text.hasPrefix("*") || value.text.hasSuffix("*") { throw pattern }
        let words = value.text.split(separator: " ")
        if value.text.hasPrefix("["), words.count == 3, words[1] == "TO" { throw range }
    }

    /// Takes a time, a number or a text in quotation marks.
    private static func bound(_ scanner: inout SearchScanner, isTime: (String) -> Bool) -> String? {
        if let time = scanner.takeWords(where: isTime) { return time }
        guard let value = try? scanner.takeValue() else { return nil }
        return value.isQuoted || value.text.contains(where: \.isNumber) ? value.typed : nil
    }
}
