// SPDX-License-Identifier: Apache-2.0

/// A regular expression (ECMA 262, with the common additions of Java), matched within a budget of steps.
///
/// All paths through the expression advance together, one character at a time, so `(a+)+$` is as fast as `a`.
/// Backreferences, possessive repetitions and very large counts cannot be matched this way: `PatternSearch` takes them.
package struct TextPattern: Sendable {
    /// The limit for a pattern's steps and visited tree nodes. `(a{99}){99}` has many of both.
    package static let costMax = 20_000

    package let text: String
    /// The last program is the whole expression. The others are its lookaheads and lookbehinds, inner ones first.
    private var programs: [Program] = []
    /// The expression, if it has no programs.
    private var tree: PatternTree?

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
        /// Whether flags such as `(?i)`, named classes such as `\p{Alpha}`, and Java's escapes are read.
        var hasAdditions = false
        /// Whether the syntax is that of RE2: with `[[:alpha:]]`, `\Q…\E` and `\pL`, and without lookarounds.
        var isRE2 = false

        package static let ecma = Dialect(space: .space, lineEnd: .lineEnd, hasAdditions: true)
        package static let re2 = Dialect(
            space: CharacterClass(ranges: ["\t"..."\r", " "..." "]), lineEnd: CharacterClass(ranges: ["\n"..."\n"]))
    }

    package init(_ text: String, dialect: Dialect = .ecma) throws(ParseError) {
        self.text = text
        do throws(PatternFault) {
            var parser = TextPatternParser(text, dialect: dialect)
            let parsed = try parser.parse()
            var compiler = TextPatternCompiler()
            tree = parsed
            try compiler.compile(parsed, isBackwards: false)
            (programs, tree) = (compiler.programs, nil)
        } catch {
            guard case .invalid(let reason) = error else { return }
            throw ParseError("'\(text)' is not a valid regular expression: \(reason).")
        }
    }

    /// A pattern in the syntax of RE2 that must match a whole text. It always matches in linear time.
    package init(wholly text: String) throws(ParseError) {
        var dialect = Dialect.re2
        (dialect.hasAdditions, dialect.isRE2) = (true, true)
        var parser = TextPatternParser(text, dialect: dialect)
        var compiler = TextPatternCompiler()
        do throws(PatternFault) {
            try compiler.compile(.sequence([.start, try parser.parse(), .end]), isBackwards: false)
        } catch {
            var reason = "it is too large, or has syntax that RE2 lacks, such as lookarounds or backreferences"
            if case .invalid(let cause) = error { reason = cause }
            throw ParseError("'\(text)' is not a valid regular expression: \(reason).")
        }
        (self.text, programs) = (text, compiler.programs)
    }

    /// A pattern that keeps a text which cannot be read.
    package init(unsupported text: String) { self.text = text }

    /// The size of the compiled pattern; 0 for one that cannot be matched in linear time.
    package var stepCount: Int { programs.reduce(0) { $0 + $1.steps.count } }

    /// The most steps that a linear match takes for one character of a text.
    package var costPerCharacter: Int {
        programs.flatMap(\.steps).reduce(0) { sum, step in
            guard case .character(let characters) = step else { return sum + 1 }
            return sum + 1 + characters.cost
        }
    }

    /// False for a pattern with syntax of another dialect, such as `(?x)` or `\p{Greek}`.
    package var isSupported: Bool { !programs.isEmpty || tree != nil }

    /// Whether the expression matches somewhere in `text`. One that is not supported matches nothing.
    /// - Parameter steps: How many steps the matcher may still take; not above zero when it gave up.
    package func matches(_ text: String, steps: inout Int) -> Bool {
        guard steps > 0 else { return false }
        // What a match costs before its first step.
        steps -= 20
        let characters = Array(text.unicodeScalars)
        guard let whole = programs.last else {
            return tree.map { PatternSearch(characters).finds($0, steps: &steps) } ?? false
        }
        var looks: [[Bool]] = []
        for program in programs.dropLast() {
            guard steps > 0 else { return false }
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
                case .wordBoundary(let wanted): if text.hasWordBoundary(at: place) == wanted { open.append(index + 1) }
                case .look(let program, let wanted): if looks[program][place] == wanted { open.append(index + 1) }
                case .match: places[place] = true
                }
            }
            guard taken < text.count, budget > 0, !(isFirstEnough && places[place]) else { break }
            let character = text[isBackwards ? place - 1 : place]
            for index in waiting {
                guard case .character(let characters) = steps[index] else { continue }
                budget -= characters.cost
                if characters.contains(character) { open.append(index + 1) }
            }
        }
        return places
    }
}

extension [Unicode.Scalar] {
    func hasWordBoundary(at place: Int) -> Bool {
        func isWord(_ index: Int) -> Bool { indices.contains(index) && CharacterClass.word.contains(self[index]) }
        return isWord(place - 1) != isWord(place)
    }
}
