// SPDX-License-Identifier: Apache-2.0

internal import Text

/// Reads what a person types into the search bar, such as `cents < -1000 key:Bexley last 15m`.
///
/// - SeeAlso: docs/reference/topics.md
package struct SearchBar {
    /// Why a text is not understood, in whole sentences.
    package struct Refusal: Error, Equatable, Sendable {
        package let message: String

        init(_ message: String) { self.message = message }
    }

    private static let byteCountMax = 4_000
    private static let keywords: [String: SearchTerms.Name] = [
        "key": .key, "header": .header, "partition": .partition, "offset": .offset, "order": .order, "from": .from,
        "since": .from, "to": .to, "until": .to, "text": .contains, "contains": .contains, "field": .field,
    ]
    private static let joints = ["and": "and", "&&": "and", "or": "or", "||": "or"]

    private let isTime: (String) -> Bool
    private let today: String

    /// - Parameters:
    ///   - today: The date to which a time of day belongs, as `2027-01-31`.
    ///   - isTime: Whether `from` and `to` take a text.
    package init(today: String, isTime: @escaping (String) -> Bool) {
        self.today = today
        self.isTime = isTime
    }

    package func read(_ text: String) throws(Refusal) -> SearchTerms {
        guard text.utf8.count <= Self.byteCountMax else {
            throw Refusal("A search can have at most \(Self.byteCountMax) bytes.")
        }
        var scanner = SearchScanner(text)
        var items: [Item] = []
        while !scanner.isAtEnd { items.append(try item(&scanner)) }
        return try Self.terms(of: items)
    }

    /// What a person would type to get this filter.
    package func text(for name: SearchTerms.Name, _ value: String) -> String {
        let keyword = name == .contains ? "text" : name.rawValue
        let spellings = (name == .field || name == .contains ? [value] : []) + ["\(keyword):\(value)"]
        return spellings.first { (try? read($0)) == SearchTerms([name: value]) }
            ?? "\(keyword):\(JSONValue.string(value).text)"
    }

    // MARK: One item

    private enum Item {
        case filters([SearchTerms.Name: String])
        case comparison(String)
        /// `and` or `or`, as it was typed.
        case joint(String)
        case text(String)
    }

    private func item(_ scanner: inout SearchScanner) throws(Refusal) -> Item {
        if Self.joints[scanner.nextWord.lowercased()] != nil { return .joint(scanner.takeWord()) }
        if let period = period(&scanner) { return .filters(period) }
        if let comparison = try negation(&scanner) { return .comparison(comparison) }
        var ahead = scanner
        if let name = ahead.takeName(), let item = try condition(on: name, &ahead) {
            scanner = ahead
            return item
        }
        if let sign = scanner.takeSign() {
            throw Refusal("'\(sign)' has no field before it. Write a comparison such as cents > 2500.")
        }
        let value = try scanner.takeValue()
        guard !value.text.allSatisfy(\.isWhitespace) else { throw Refusal("The quotation marks have no text in them.") }
        try ForeignSyntax.check(value)
        return .text(value.text)
    }

    /// Reads `NOT store:Rome` or `-store:Rome`. Nil for the words of a sentence, such as `not found`.
    private func negation(_ scanner: inout SearchScanner) throws(Refusal) -> String? {
        var ahead = scanner
        guard let word = ahead.takeNegation() else { return nil }
        guard let name = ahead.takeName(), let item = try condition(on: name, &ahead) else {
            if word == "NOT" || word == "-" { throw ForeignSyntax.negation }
            return nil
        }
        guard case .comparison(let comparison) = item else { throw ForeignSyntax.negation }
        scanner = ahead
        return try ForeignSyntax.opposite(of: comparison)
    }

    /// Nil if the name is only a word of a text.
    private func condition(on name: SearchScanner.Value, _ scanner: inout SearchScanner) throws(Refusal) -> Item? {
        let keyword = name.isQuoted ? nil : Self.keywords[name.text.lowercased()]
        let hasColon = scanner.takeColon()
        if hasColon, let keyword { return try filter(keyword, typedAs: name.text, &scanner) }
        if hasColon, name.typed.lowercased() == "has" {
            return .comparison("\(try scanner.takeValue(after: "has:").typed) != null")
        }
        var sign = scanner.takeSign()
        if hasColon, sign == nil {
            // An address or a URN is text, and so is `Error:` in a line of a log.
            let isText = scanner.followsSpace || scanner.nextWord.hasPrefix("//") || scanner.nextWord.contains(":")
            guard name.isQuoted || name.isIdentifier && (!isText || startsTime(scanner)) else { return nil }
            sign = "="
        }
        guard let sign else {
            if let test = scanner.takeNullTest() { return .comparison("\(name.typed) \(test)") }
            guard let range = try ForeignSyntax.comparison(on: name, &scanner, isTime: isTime) else { return nil }
            guard let keyword, [.key, .partition, .offset].contains(keyword) else { return .comparison(range) }
            throw Refusal("'\(name.text)' takes no range. Write \(keyword):VALUE.")
        }
        guard name.isQuoted || !name.text.hasPrefix("(") else {
            throw Refusal("A search has no parentheses. 'and' binds more tightly than 'or'.")
        }
        if let keyword, [.key, .partition, .offset].contains(keyword) {
            guard sign == "=" || sign == "==" || keyword == .offset && sign == ">=" else {
                throw Refusal(
                    "'\(name.text)' cannot be compared with '\(sign)'. Write \(keyword):VALUE, or put the name in "
                        + "quotation marks if you mean a field.")
            }
            return try filter(keyword, typedAs: name.text, &scanner)
        }
        if let time = scanner.takeWords(where: isTime) { return .comparison("\(name.typed) \(sign) \(time)") }
        let operand = try scanner.takeValue(after: "\(name.typed) \(sign)")
        try ForeignSyntax.check(operand)
        var value = operand.typed
        if name.isQuoted, hasColon {
            // A line that was copied from JSON ends in a comma.
            if value.hasSuffix(",") { value.removeLast() }
            if scanner.nextWord == "," { _ = scanner.takeWord() }
        }
        return .comparison("\(name.typed) \(sign) \(value)")
    }

    private func filter(
        _ name: SearchTerms.Name, typedAs keyword: String, _ scanner: inout SearchScanner
    ) throws(Refusal) -> Item {
        if name == .from || name == .to, let time = scanner.takeWords(where: { isTime(dated($0)) }) {
            return .filters([name: dated(time)])
        }
        if name == .header, let header = try Self.header(&scanner) { return .filters([.header: header]) }
        let operand = try scanner.takeValue(after: "\(keyword):")
        try ForeignSyntax.check(operand)
        let value = operand.text
        guard name == .key || !value.allSatisfy(\.isWhitespace) else { throw Refusal("'\(keyword):' has no value.") }
        return name == .field ? .comparison(value) : .filters([name: name == .key ? SearchTerms.exact(value) : value])
    }

    /// Reads `name=value`, in which either part may have quotation marks.
    private static func header(_ scanner: inout SearchScanner) throws(Refusal) -> String? {
        var ahead = scanner
        guard let name = ahead.takeName(), let sign = ahead.takeSign() else { return nil }
        guard sign == "=" || sign == "==" else {
            throw Refusal("A header cannot be compared with '\(sign)'. Write header:NAME or header:NAME=VALUE.")
        }
        let value = try ahead.takeValue(after: "header:\(name.typed)=")
        try ForeignSyntax.check(value)
        scanner = ahead
        return "\(name.text)=\(SearchTerms.exact(value.text))"
    }

    // MARK: Times

    /// Reads a period without a keyword: `last 15 minutes`, `15m`, `10:45..11:00`, `yesterday` or `2h ago`.
    private func period(_ scanner: inout SearchScanner) -> [SearchTerms.Name: String]? {
        if let words = scanner.takeWords(where: { age(after: $0) != nil }), let age = age(after: words) {
            return [.from: age, .order: "newest"]
        }
        if let words = scanner.takeWords(where: { ends(of: $0) != nil }), let (from, to) = ends(of: words) {
            return [.from: from, .to: to]
        }
        if let time = scanner.takeWords(where: isMoment) {
            let isDay = !time.contains(":") && !time.lowercased().hasSuffix("ago")
            return isDay ? [.from: time, .to: time, .order: "newest"] : [.from: dated(time)]
        }
        // A longer word, such as `4711d`, is more likely an identifier.
        guard scanner.nextWord.count <= 4, isAge(scanner.nextWord) else { return nil }
        return [.from: scanner.takeWord(), .order: "newest"]
    }

    /// The age in `last 15 minutes` or `past hour`.
    private func age(after words: String) -> String? {
        guard ["last ", "past ", "last:"].contains(words.prefix(5).lowercased()) else { return nil }
        let age = String(words.dropFirst(5))
        return isAge(age) ? age : age.count > 2 && isAge("1 \(age)") ? "1 \(age.lowercased())" : nil
    }

    private func ends(of period: String) -> (from: String, to: String)? {
        let ends = period.split(separator: "..").map { String($0.trimmed) }
        guard ends.count == 2, ends.allSatisfy({ isMoment($0) || isAge($0) || $0 == "now" }) else { return nil }
        return (dated(ends[0]), dated(ends[1]))
    }

    /// Puts today's date before a time of day.
    private func dated(_ time: String) -> String {
        let hour = time.prefix(while: \.isNumber)
        guard (1...2).contains(hour.count), time.dropFirst(hour.count).first == ":" else { return time }
        return "\(today) \(hour.count == 1 ? "0" : "")\(time)"
    }

    private func startsTime(_ scanner: SearchScanner) -> Bool { !scanner.followsSpace && isMoment(scanner.nextWord) }

    private func isAge(_ text: String) -> Bool { text.first?.isNumber == true && isTime("\(text) ago") }

    /// Whether a text without a keyword can hardly be anything but a time. A number may be an order's, so it is text.
    private func isMoment(_ text: String) -> Bool {
        let words = text.lowercased()
        let hasDate = dated(text).prefix(10).split(separator: "-").map(\.count) == [4, 2, 2]
        return (hasDate || words.hasSuffix(" ago") || words == "today" || words == "yesterday") && isTime(dated(text))
    }

    // MARK: All items

    private static func terms(of items: [Item]) throws(Refusal) -> SearchTerms {
        var terms = SearchTerms()
        func set(_ name: SearchTerms.Name, to value: String) throws(Refusal) {
            guard terms[name] == nil || terms[name] == value || name == .order else {
                let noun = [.contains: "text", .from: "beginning", .to: "end"][name] ?? name.rawValue
                throw Refusal("A search takes one \(noun), and this one has '\(terms[name] ?? "")' and '\(value)'.")
            }
            terms[name] = value
        }
        var phrase: [String] = []
        var joint = "and"
        for (index, item) in items.enumerated() {
            let next = items.dropFirst(index + 1).first
            switch (item, next) {
            case (.text(let word), _):
                phrase.append(word)
                continue
            case (.joint(let word), .text) where !phrase.isEmpty:
                guard word != word.uppercased() else { throw ForeignSyntax.joinedWords }
                phrase.append(word)
                continue
            case (.joint(let word), _) where joints[word.lowercased()] == "or":
                guard index > 0, case .comparison = items[index - 1], case .comparison = next else {
                    throw Refusal("'\(word)' can only join two comparisons, as in store = Frome or store = Elgin.")
                }
                joint = "or"
            case (.joint(let word), nil): throw Refusal("Nothing follows '\(word)'.")
            case (.joint, _): break
            case (.comparison(let comparison), _):
                terms[.field] = terms[.field].map { "\($0) \(joint) \(comparison)" } ?? comparison
                joint = "and"
            case (.filters(let filters), _):
                for name in SearchTerms.Name.allCases {
                    if let value = filters[name] { try set(name, to: value) }
                }
            }
            if !phrase.isEmpty { try set(.contains, to: phrase.joined(separator: " ")) }
            phrase = []
        }
        if !phrase.isEmpty { try set(.contains, to: phrase.joined(separator: " ")) }
        return terms
    }
}
