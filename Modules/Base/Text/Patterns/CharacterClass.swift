// SPDX-License-Identifier: Apache-2.0

/// Characters that one place of a pattern takes.
package struct CharacterClass: Sendable {
    var ranges: [ClosedRange<Unicode.Scalar>]
    /// Further characters, by their Unicode properties.
    var properties: [@Sendable (Unicode.Scalar) -> Bool] = []
    var isNegated: Bool
    var ignoresCase = false

    init(ranges: [ClosedRange<Unicode.Scalar>] = [], isNegated: Bool = false) {
        (self.ranges, self.isNegated) = (ranges, isNegated)
    }

    package func contains(_ character: Unicode.Scalar) -> Bool {
        (lists(character) || ignoresCase && character.cases.contains(where: lists)) != isNegated
    }

    private func lists(_ character: Unicode.Scalar) -> Bool {
        ranges.contains { $0.contains(character) } || properties.contains { $0(character) }
    }

    /// The steps that `contains` counts as.
    var cost: Int { (ranges.count + properties.count) * (ignoresCase ? 4 : 1) }

    /// The characters that this class leaves out, where it has only ranges.
    var complement: [ClosedRange<Unicode.Scalar>] {
        var gaps: [ClosedRange<Unicode.Scalar>] = []
        var next: UInt32 = 0
        for range in ranges.sorted(by: { $0.lowerBound < $1.lowerBound }) {
            if let last = Unicode.Scalar(before: range.lowerBound), let first = Unicode.Scalar(next), first <= last {
                gaps.append(first...last)
            }
            next = max(next, range.upperBound.value + 1)
            if next == 0xd800 { next = 0xe000 }
        }
        if let first = Unicode.Scalar(next) { gaps.append(first..."\u{10ffff}") }
        return gaps
    }

    package static let digit = CharacterClass(ranges: ["0"..."9"])
    package static let word = CharacterClass(ranges: ["0"..."9", "A"..."Z", "_"..."_", "a"..."z"])
    static let space = CharacterClass(ranges: [
        "\t"..."\r", " "..." ", "\u{a0}"..."\u{a0}", "\u{1680}"..."\u{1680}", "\u{2000}"..."\u{200a}",
        "\u{2028}"..."\u{2029}", "\u{202f}"..."\u{202f}", "\u{205f}"..."\u{205f}", "\u{3000}"..."\u{3000}",
        "\u{feff}"..."\u{feff}",
    ])
    static let lineEnd = CharacterClass(ranges: ["\n"..."\n", "\r"..."\r", "\u{2028}"..."\u{2029}"])
}

extension Unicode.Scalar {
    /// The character in lowercase and in uppercase, as far as these are single characters.
    var cases: [Unicode.Scalar] {
        [properties.lowercaseMapping, properties.uppercaseMapping].flatMap {
            $0.unicodeScalars.count == 1 ? Array($0.unicodeScalars) : []
        }
    }

    fileprivate init?(before scalar: Unicode.Scalar) {
        guard scalar.value > 0 else { return nil }
        self.init(scalar.value == 0xe000 ? 0xd7ff : scalar.value - 1)
    }
}
