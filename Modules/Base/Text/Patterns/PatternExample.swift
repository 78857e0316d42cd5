// SPDX-License-Identifier: Apache-2.0

/// Makes up a text that a pattern probably matches. Lookarounds are ignored, so the caller must check the result.
package struct PatternExample {
    private static let preferred = Array(
        "0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ".unicodeScalars)
    private static let printable = (UInt8(0x20)...0x7e).map { Unicode.Scalar($0) }

    private var text: [Unicode.Scalar] = []
    private var groups: [Int: Range<Int>] = [:]
    private var stepsLeft = TextPattern.costMax
    private var extraCount: Int
    private var variant: Int
    private let repeatCountMin: Int
    private let branch: Int

    /// - Parameters:
    ///   - extraCount: How many characters the repetitions add to the shortest text, as far as they can.
    ///   - skipsNothing: Whether an optional repetition is taken once, as `.*@example` needs to be an address.
    ///   - branch: Which alternative of each choice is taken; the last one if there are fewer.
    ///   - variant: Different numbers give different texts, as far as the pattern has any.
    /// - Returns: Nil if the pattern cannot be read, or asks for a very long text.
    package static func text(
        of pattern: TextPattern, extraCount: Int = 0, skipsNothing: Bool = false, branch: Int = 0, variant: Int = 0,
        budget: WorkBudget
    ) -> String? {
        var parser = TextPatternParser(pattern.text, dialect: .ecma)
        guard budget.spend(steps: pattern.text.utf8.count), let tree = try? parser.parse() else { return nil }
        var example = PatternExample(
            extraCount: extraCount, variant: variant, repeatCountMin: skipsNothing ? 1 : 0, branch: branch)
        let isMade = example.add(tree)
        budget.spend(steps: Self.preferred.count * (TextPattern.costMax - example.stepsLeft))
        return isMade ? String(String.UnicodeScalarView(example.text)) : nil
    }

    private init(extraCount: Int, variant: Int, repeatCountMin: Int, branch: Int) {
        (self.extraCount, self.variant, self.repeatCountMin, self.branch) = (
            extraCount, variant, repeatCountMin, branch
        )
    }

    private mutating func add(_ tree: PatternTree) -> Bool {
        stepsLeft -= 1
        guard stepsLeft > 0 else { return false }
        switch tree {
        case .character(let characters): return add(characters)
        case .sequence(let parts): return parts.allSatisfy { add($0) }
        case .choice(let parts): return parts.isEmpty || add(parts[min(branch, parts.count - 1)])
        case .repeated(let part, let least, let most, _): return add(part, least: least, most: most ?? .max)
        case .atomic(let part): return add(part)
        case .group(let part, let number):
            let start = text.count
            defer { groups[number] = start..<text.count }
            return add(part)
        case .backreference(let number, _):
            let repeated = groups[number].map { Array(text[$0]) } ?? []
            stepsLeft -= repeated.count
            text += repeated
            return true
        case .start, .end, .wordBoundary, .look: return true
        }
    }

    private mutating func add(_ part: PatternTree, least: Int, most: Int) -> Bool {
        var count = 0
        while count < most, count < max(least, repeatCountMin) || extraCount > 0 {
            let (length, extra) = (text.count, extraCount)
            guard add(part) else { return false }
            if count >= least { extraCount = extra - max(1, text.count - length) }
            count += 1
        }
        return true
    }

    private mutating func add(_ characters: CharacterClass) -> Bool {
        var choices = Self.preferred.filter(characters.contains)
        if choices.isEmpty {
            choices = (Self.printable + characters.ranges.map(\.lowerBound)).filter(characters.contains)
        }
        guard !choices.isEmpty else { return false }
        text.append(choices[variant % choices.count])
        variant /= choices.count
        return true
    }
}
