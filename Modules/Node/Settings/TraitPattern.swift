// SPDX-License-Identifier: Apache-2.0

internal import Text

/// A restricted regular expression for selecting clients. It supports literal characters, `.`, `[a-z0-9]`, `[^…]`, `\`
/// to escape a character, the quantifiers `*`, `+` and `?`, and `|` between alternatives, but no groups.
///
/// `TextPattern` matches it, at a cost of at most the length of the text times the length of the pattern.
public struct TraitPattern: Sendable {
    /// The longest pattern, and the length of the prefix of a text that is matched, in Unicode scalars.
    static let lengthMax = 256

    private let pattern: TextPattern

    /// Returns nil if the pattern is invalid or too long.
    public init?(_ text: String) {
        guard text.unicodeScalars.count <= Self.lengthMax, let tree = Self.parse(text),
            let pattern = TextPattern(text, meaning: .sequence([.start, tree, .end]))
        else { return nil }
        self.pattern = pattern
    }

    /// Whether the pattern matches the whole of `text`.
    public func matches(_ text: String) -> Bool {
        // The two lengths bound the work, so the matcher needs no budget.
        var steps = Int.max
        return pattern.matches(String(text.unicodeScalars.prefix(Self.lengthMax)), steps: &steps)
    }

    private static func parse(_ text: String) -> PatternTree? {
        var alternatives: [PatternTree] = []
        var parts: [PatternTree] = []
        var rest = text.unicodeScalars[...]
        while let scalar = rest.popFirst() {
            switch scalar {
            case "|":
                alternatives.append(.sequence(parts))
                parts = []
            case "*", "+", "?":
                guard let part = parts.popLast(), case .character = part else { return nil }
                parts.append(.repeated(part, scalar == "+" ? 1 : 0, scalar == "?" ? 1 : nil))
            case "(", ")", "]", "{", "}", "^", "$": return nil
            case ".": parts.append(.character(CharacterClass(isNegated: true)))
            case "[":
                guard let characters = set(&rest) else { return nil }
                parts.append(.character(characters))
            default:
                guard let literal = scalar == "\\" ? escaped(&rest) : scalar else { return nil }
                parts.append(.character(CharacterClass(ranges: [literal...literal])))
            }
        }
        return .choice(alternatives + [.sequence(parts)])
    }

    /// Refuses an escaped letter or digit, which in other regular expressions would mean a character class.
    private static func escaped(_ rest: inout Substring.UnicodeScalarView) -> Unicode.Scalar? {
        guard let scalar = rest.popFirst(), !scalar.properties.isAlphabetic, scalar.properties.numericType == nil
        else { return nil }
        return scalar
    }

    /// Parses a character class, from after `[` up to and including `]`.
    private static func set(_ rest: inout Substring.UnicodeScalarView) -> CharacterClass? {
        var ranges: [ClosedRange<Unicode.Scalar>] = []
        let negated = rest.first == "^"
        if negated { rest.removeFirst() }
        while let next = rest.popFirst() {
            if next == "]" { return ranges.isEmpty ? nil : CharacterClass(ranges: ranges, isNegated: negated) }
            guard next != "[", let low = next == "\\" ? escaped(&rest) : next else { return nil }
            guard rest.first == "-", rest.dropFirst().first != "]" else {
                ranges.append(low...low)
                continue
            }
            rest.removeFirst()
            guard let bound = rest.popFirst(), let high = bound == "\\" ? escaped(&rest) : bound, low <= high
            else { return nil }
            ranges.append(low...high)
        }
        return nil
    }
}

extension TraitPattern: Hashable {
    public static func == (left: Self, right: Self) -> Bool {
        left.pattern.text.utf8.elementsEqual(right.pattern.text.utf8)
    }

    public func hash(into hasher: inout Hasher) { hasher.combine(pattern.text) }
}
