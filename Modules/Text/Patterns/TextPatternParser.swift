// SPDX-License-Identifier: Apache-2.0

/// Reads a regular expression by the grammar of ECMA 262.
struct TextPatternParser {
    /// The deepest nesting of groups.
    private static let depthMax = 100

    private let text: [Unicode.Scalar]
    private let dialect: TextPattern.Dialect
    private var position = 0
    private var depth = 0

    init(_ text: String, dialect: TextPattern.Dialect) {
        self.dialect = dialect
        self.text = Array(text.unicodeScalars)
    }

    mutating func parse() throws(PatternFault) -> PatternTree {
        let tree = try readChoice()
        guard next == nil else { throw .invalid("a ')' has no '('") }
        return tree
    }

    private mutating func readChoice() throws(PatternFault) -> PatternTree {
        depth += 1
        defer { depth -= 1 }
        guard depth <= Self.depthMax else { throw .unsupported }
        var choices = [try readSequence()]
        while take("|") { choices.append(try readSequence()) }
        return choices.count == 1 ? choices[0] : .choice(choices)
    }

    private mutating func readSequence() throws(PatternFault) -> PatternTree {
        var parts: [PatternTree] = []
        while let character = next, character != "|", character != ")" {
            let part = try readPart()
            parts.append(try readQuantifier(of: part))
        }
        return parts.count == 1 ? parts[0] : .sequence(parts)
    }

    private mutating func readPart() throws(PatternFault) -> PatternTree {
        let character = text[position]
        position += 1
        switch character {
        case "(": return try readGroup()
        case "[": return .character(try readClass())
        case "\\": return try readEscape()
        case "^": return .start
        case "$": return .end
        case ".": return .character(CharacterClass(ranges: dialect.lineEnd.ranges, isNegated: true))
        case "*", "+", "?": throw .invalid("'\(character)' has nothing to repeat")
        default:
            position -= 1
            guard readCounts() == nil else { throw .invalid("'{' has nothing to repeat") }
            position += 1
            return .character(CharacterClass(ranges: [character...character]))
        }
    }

    private mutating func readGroup() throws(PatternFault) -> PatternTree {
        let look: (isAhead: Bool, isWanted: Bool)? =
            if take("?=") { (true, true) } else if take("?!") { (true, false) } else if take("?<=") {
                (false, true)
            } else if take("?<!") { (false, false) } else { nil }
        if look == nil, !take("?:") {
            if take("?<") {
                while let character = next, character != ">" { position += 1 }
                guard take(">") else { throw .invalid("the name of a group has no end") }
            } else if next == "?" {
                throw .unsupported
            }
        }
        let tree = try readChoice()
        guard take(")") else { throw .invalid("a '(' has no ')'") }
        return look.map { .look(tree, isAhead: $0.isAhead, isWanted: $0.isWanted) } ?? tree
    }

    private mutating func readQuantifier(of part: PatternTree) throws(PatternFault) -> PatternTree {
        let repeated: PatternTree
        if take("*") {
            repeated = .repeated(part, 0, nil)
        } else if take("+") {
            repeated = .repeated(part, 1, nil)
        } else if take("?") {
            repeated = .repeated(part, 0, 1)
        } else if let (least, most) = readCounts() {
            guard least <= most ?? least else { throw .invalid("the counts of a repetition are in the wrong order") }
            repeated = .repeated(part, least, most)
        } else {
            return part
        }
        // A reluctant repetition matches the same texts. A possessive one, which Java knows, does not.
        if !take("?"), next == "+" { throw .unsupported }
        if let next, "*+?".unicodeScalars.contains(next) { throw .invalid("'\(next)' has nothing to repeat") }
        return repeated
    }

    /// The counts of `{2}`, `{2,}` or `{2,5}`; nil, and nothing read, for any other text, which stands for itself.
    private mutating func readCounts() -> (Int, Int?)? {
        let start = position
        guard take("{"), let least = readInteger() else {
            position = start
            return nil
        }
        var most: Int? = least
        if take(",") { most = readInteger() }
        guard take("}") else {
            position = start
            return nil
        }
        return (least, most)
    }

    /// Reads a count, capped at a million, which is more than any pattern may repeat.
    private mutating func readInteger() -> Int? {
        var value: Int?
        while let digit = next, ("0"..."9").contains(digit) {
            value = min((value ?? 0) * 10 + Int(digit.value - 0x30), 1_000_000)
            position += 1
        }
        return value
    }

    // MARK: Classes and escapes

    private mutating func readClass() throws(PatternFault) -> CharacterClass {
        var result = CharacterClass(isNegated: take("^"))
        while !take("]") {
            let first = try readMember()
            guard first.isOne, next == "-", position + 1 < text.count, text[position + 1] != "]" else {
                result.ranges += first.ranges
                result.categories.formUnion(first.categories)
                continue
            }
            position += 1
            let last = try readMember()
            guard last.isOne else {
                result.ranges += first.ranges + ["-"..."-"] + last.ranges
                result.categories.formUnion(last.categories)
                continue
            }
            guard first.ranges[0].lowerBound <= last.ranges[0].lowerBound else {
                throw .invalid("a range of characters is in the wrong order")
            }
            result.ranges.append(first.ranges[0].lowerBound...last.ranges[0].lowerBound)
        }
        return result
    }

    private mutating func readMember() throws(PatternFault) -> CharacterClass {
        guard let character = next else { throw .invalid("a '[' has no ']'") }
        position += 1
        guard character == "\\" else { return CharacterClass(ranges: [character...character]) }
        if take("b") { return CharacterClass(ranges: ["\u{8}"..."\u{8}"]) }
        guard case .character(let characters) = try readEscape() else { throw .unsupported }
        return characters
    }

    private mutating func readEscape() throws(PatternFault) -> PatternTree {
        guard let character = next else { throw .invalid("nothing follows the last '\\'") }
        position += 1
        switch character {
        case "d": return .character(.digit)
        case "D": return .character(CharacterClass(ranges: CharacterClass.digit.complement))
        case "w": return .character(.word)
        case "W": return .character(CharacterClass(ranges: CharacterClass.word.complement))
        case "s": return .character(dialect.space)
        case "S": return .character(CharacterClass(ranges: dialect.space.complement))
        case "b": return .wordBoundary(true)
        case "B": return .wordBoundary(false)
        case "p": return .character(try readCategory(isNegated: false))
        case "P": return .character(try readCategory(isNegated: true))
        default:
            let scalar = try readCharacterEscape(character)
            return .character(CharacterClass(ranges: [scalar...scalar]))
        }
    }

    private mutating func readCharacterEscape(_ character: Unicode.Scalar) throws(PatternFault) -> Unicode.Scalar {
        switch character {
        case "t": return "\t"
        case "n": return "\n"
        case "v": return "\u{b}"
        case "f": return "\u{c}"
        case "r": return "\r"
        case "0": return "\0"
        case "c":
            guard let letter = next, letter.properties.isAlphabetic, letter.isASCII else { throw .unsupported }
            position += 1
            return Unicode.Scalar(UInt8(letter.value % 32))
        case "x": return try readHexadecimal(2)
        case "u":
            guard take("{") else { return try readHexadecimal(4) }
            let digits = text[position...].prefix { $0 != "}" }.count
            defer { position += 1 }
            return try readHexadecimal(digits)
        // Other dialects give these letters and digits a meaning: backreferences, names, Java's anchors.
        case "0"..."9", "A"..."Z", "a"..."z": throw .unsupported
        default: return character
        }
    }

    private mutating func readHexadecimal(_ count: Int) throws(PatternFault) -> Unicode.Scalar {
        let digits = text[position...].prefix(count)
        guard digits.count == count, let value = UInt32(String(String.UnicodeScalarView(digits)), radix: 16) else {
            throw .invalid("'\\x' and '\\u' need hexadecimal digits")
        }
        position += count
        // Half of a surrogate pair stands for no character of a text.
        guard let scalar = Unicode.Scalar(value) else { throw .unsupported }
        return scalar
    }

    private mutating func readCategory(isNegated: Bool) throws(PatternFault) -> CharacterClass {
        guard take("{") else { throw .unsupported }
        let name = String(String.UnicodeScalarView(text[position...].prefix { $0 != "}" }))
        position += name.unicodeScalars.count
        guard take("}") else { throw .invalid("a '\\p{' has no '}'") }
        let prefix = Unicode.GeneralCategory.groups[name] ?? name
        let categories = Unicode.GeneralCategory.abbreviations.filter { $0.key.hasPrefix(prefix) != isNegated }
        guard !name.isEmpty, !categories.isEmpty, categories.count < Unicode.GeneralCategory.abbreviations.count else {
            throw .unsupported
        }
        return CharacterClass(categories: Set(categories.values))
    }

    // MARK: Places

    private var next: Unicode.Scalar? { position < text.count ? text[position] : nil }

    private mutating func take(_ token: String) -> Bool {
        guard text[position...].starts(with: token.unicodeScalars) else { return false }
        position += token.unicodeScalars.count
        return true
    }
}

extension CharacterClass {
    /// Whether the class is one character, which can begin or end a range.
    fileprivate var isOne: Bool {
        ranges.count == 1 && ranges[0].lowerBound == ranges[0].upperBound && categories.isEmpty
    }
}

extension Unicode.GeneralCategory {
    /// By the names that `\p{…}` uses; a first letter alone stands for all that begin with it.
    fileprivate static let abbreviations: [String: Unicode.GeneralCategory] = [
        "Lu": .uppercaseLetter, "Ll": .lowercaseLetter, "Lt": .titlecaseLetter, "Lm": .modifierLetter,
        "Lo": .otherLetter, "Mn": .nonspacingMark, "Mc": .spacingMark, "Me": .enclosingMark, "Nd": .decimalNumber,
        "Nl": .letterNumber, "No": .otherNumber, "Pc": .connectorPunctuation, "Pd": .dashPunctuation,
        "Ps": .openPunctuation, "Pe": .closePunctuation, "Pi": .initialPunctuation, "Pf": .finalPunctuation,
        "Po": .otherPunctuation, "Sm": .mathSymbol, "Sc": .currencySymbol, "Sk": .modifierSymbol, "So": .otherSymbol,
        "Zs": .spaceSeparator, "Zl": .lineSeparator, "Zp": .paragraphSeparator, "Cc": .control, "Cf": .format,
        "Cs": .surrogate, "Co": .privateUse, "Cn": .unassigned,
    ]

    fileprivate static let groups = [
        "Letter": "L", "Mark": "M", "Number": "N", "Punctuation": "P", "Symbol": "S", "Separator": "Z", "Other": "C",
        "digit": "Nd",
    ]
}
