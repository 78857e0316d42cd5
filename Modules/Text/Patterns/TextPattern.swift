// SPDX-License-Identifier: Apache-2.0

/// A regular expression (ECMA 262), matched in time linear in the text.
///
/// All paths through the expression advance together, one character at a time, so `(a+)+$` is as fast as `a`.
/// Backreferences and language-specific syntax cannot be matched this way, so such a pattern accepts every text.
package struct TextPattern: Sendable {
    /// The limit for a pattern's steps and visited tree nodes. `(a{99}){99}` has many of both.
    package static let costMax = 20_000

    package let text: String
    /// The last program is the whole expression. The others are its lookaheads and lookbehinds, inner ones first.
    private var programs: [Program] = []

    /// One expression as steps that a matcher goes through.
    struct Program: Sendable {
        var steps: [Step]
        /// Whether the text is read from its end, which tells where a match begins instead of where it ends.
        var isBackwards: Bool
    }

    enum Step: Sendable {
        case character(CharacterClass)
        case fork(Int, Int)
        case jump(Int)
        case start
        case end
        case wordBoundary(Bool)
        /// Whether the program with this index matches from here, or up to here.
        case look(Int, Bool)
        case match
    }

    /// The classes on which the dialects of regular expressions disagree.
    package struct Dialect: Sendable {
        /// The characters that `\s` matches.
        let space: CharacterClass
        /// The characters that `.` does not match.
        let lineEnd: CharacterClass

        package static let ecma = Dialect(space: .space, lineEnd: .lineEnd)
        package static let re2 = Dialect(
            space: CharacterClass(ranges: ["\t"..."\r", " "..." "]), lineEnd: CharacterClass(ranges: ["\n"..."\n"]))
    }

    package init(_ text: String, dialect: Dialect = .ecma) throws(ParseError) {
        self.text = text
        do throws(PatternFault) {
            var parser = TextPatternParser(text, dialect: dialect)
            var compiler = TextPatternCompiler()
            try compiler.compile(try parser.parse(), isBackwards: false)
            programs = compiler.programs
        } catch {
            guard case .invalid(let reason) = error else { return }
            throw ParseError("'\(text)' is not a valid regular expression: \(reason).")
        }
    }

    /// A pattern in another syntax, which the caller has parsed into `tree`. Nil if it takes too many steps.
    package init?(_ text: String, meaning tree: PatternTree) {
        var compiler = TextPatternCompiler()
        do { try compiler.compile(tree, isBackwards: false) } catch { return nil }
        (self.text, programs) = (text, compiler.programs)
    }

    /// The size of the compiled pattern; 0 for one that cannot be matched.
    package var stepCount: Int { programs.reduce(0) { $0 + $1.steps.count } }

    /// Whether the expression matches somewhere in `text`.
    /// - Parameter steps: How many steps the matcher may still take; not above zero when it gave up.
    package func matches(_ text: String, steps: inout Int) -> Bool {
        guard let whole = programs.last, steps > 0 else { return programs.isEmpty }
        // What a match costs before its first step.
        steps -= 20
        let characters = Array(text.unicodeScalars)
        var looks: [[Bool]] = []
        for program in programs.dropLast() {
            looks.append(program.places(in: characters, looks: looks, isFirstEnough: false, steps: &steps))
        }
        return whole.places(in: characters, looks: looks, isFirstEnough: true, steps: &steps).contains(true)
    }
}

/// Why a pattern is invalid or cannot be matched.
enum PatternFault: Error {
    case invalid(String)
    case unsupported
}

extension TextPattern.Program {
    /// For each place between characters, whether a match ends there; backwards, whether one begins there.
    fileprivate func places(
        in text: [Unicode.Scalar], looks: [[Bool]], isFirstEnough: Bool, steps budget: inout Int
    ) -> [Bool] {
        var places = [Bool](repeating: false, count: text.count + 1)
        var visited = [Int](repeating: -1, count: steps.count)
        var open: [Int] = []
        var waiting: [Int] = []
        for taken in 0...text.count {
            let place = isBackwards ? text.count - taken : taken
            open.append(0)
            waiting.removeAll(keepingCapacity: true)
            while let index = open.popLast() {
                guard visited[index] != taken else { continue }
                visited[index] = taken
                budget -= 1
                switch steps[index] {
                case .character: waiting.append(index)
                case .jump(let target): open.append(target)
                case .fork(let one, let other): open += [one, other]
                case .start: if place == 0 { open.append(index + 1) }
                case .end: if place == text.count { open.append(index + 1) }
                case .wordBoundary(let wanted):
                    let isBoundary = isWord(text, place - 1) != isWord(text, place)
                    if isBoundary == wanted { open.append(index + 1) }
                case .look(let program, let wanted): if looks[program][place] == wanted { open.append(index + 1) }
                case .match: places[place] = true
                }
            }
            guard taken < text.count, budget > 0, !(isFirstEnough && places[place]) else { break }
            let character = text[isBackwards ? place - 1 : place]
            for index in waiting {
                guard case .character(let characters) = steps[index] else { continue }
                budget -= characters.ranges.count
                if characters.contains(character) { open.append(index + 1) }
            }
        }
        return places
    }

    private func isWord(_ text: [Unicode.Scalar], _ index: Int) -> Bool {
        text.indices.contains(index) && CharacterClass.word.contains(text[index])
    }
}

/// Characters that one place of a pattern takes.
package struct CharacterClass: Sendable {
    var ranges: [ClosedRange<Unicode.Scalar>]
    var categories: Set<Unicode.GeneralCategory>
    var isNegated: Bool

    package init(
        ranges: [ClosedRange<Unicode.Scalar>] = [], categories: Set<Unicode.GeneralCategory> = [],
        isNegated: Bool = false
    ) {
        (self.ranges, self.categories, self.isNegated) = (ranges, categories, isNegated)
    }

    package func contains(_ character: Unicode.Scalar) -> Bool {
        let isMember =
            ranges.contains { $0.contains(character) }
            || !categories.isEmpty && categories.contains(character.properties.generalCategory)
        return isMember != isNegated
    }

    /// The characters that this class leaves out, where it has no categories.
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
    fileprivate init?(before scalar: Unicode.Scalar) {
        guard scalar.value > 0 else { return nil }
        self.init(scalar.value == 0xe000 ? 0xd7ff : scalar.value - 1)
    }
}
