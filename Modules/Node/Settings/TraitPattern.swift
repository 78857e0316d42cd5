// SPDX-License-Identifier: Apache-2.0

internal import Text

/// A regular expression for selecting clients, in the syntax of RE2. A `.` also matches a line break.
public struct TraitPattern: Sendable {
    /// The longest pattern, and the length of the prefix of a text that is matched, in Unicode scalars.
    static let lengthMax = 256
    /// Counts such as `(a{99}){99}` make a short pattern costly. No pattern without counts has this many steps.
    private static let stepCountMax = 4 * lengthMax
    /// Characters, `.` and classes, each with at most one of `*`, `+` and `?`, and `|` between them.
    private static let basicSyntax = try? TextPattern(
        #"^(\||(\\[^\p{L}\p{N}]|[^\]\[(){}^$*+?|\\]|\[(?!\^\])(\\[^\p{L}\p{N}]|[^\]\[\\])+\])[*+?]?)*$"#)

    private let pattern: TextPattern

    /// Returns nil if the pattern is invalid, too long or too costly.
    public init?(_ text: String) {
        // The text must be valid by itself, or a leading `*` would repeat the flag.
        guard text.unicodeScalars.count <= Self.lengthMax, (try? TextPattern(wholly: text)) != nil,
            let pattern = try? TextPattern(wholly: "(?s)" + text), pattern.stepCount <= Self.stepCountMax
        else { return nil }
        self.pattern = pattern
    }

    /// Whether the pattern matches the whole of `text`.
    public func matches(_ text: String) -> Bool {
        // The two limits bound the work, so the matcher needs no budget.
        var steps = Int.max
        return pattern.matches(String(text.unicodeScalars.prefix(Self.lengthMax)), steps: &steps)
    }

    /// Whether the patterns in `text` need `MetadataFeature.fullClientPatterns`.
    static func exceedsBasicSyntax(_ text: String) -> Bool {
        var steps = Int.max
        return basicSyntax?.matches(text, steps: &steps) != true
    }
}

extension TraitPattern: Hashable {
    public static func == (left: Self, right: Self) -> Bool {
        left.pattern.text.utf8.elementsEqual(right.pattern.text.utf8)
    }

    public func hash(into hasher: inout Hasher) { hasher.combine(pattern.text) }
}
