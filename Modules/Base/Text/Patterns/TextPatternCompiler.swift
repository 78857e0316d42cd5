// SPDX-License-Identifier: Apache-2.0

/// A regular expression as a tree.
indirect enum PatternTree: Sendable {
    case character(CharacterClass)
    case sequence([PatternTree])
    case choice([PatternTree])
    case repeated(PatternTree, Int, Int?, isGreedy: Bool = true)
    case start
    case end
    case wordBoundary(Bool)
    case look(PatternTree, isAhead: Bool, isWanted: Bool)
    /// A group whose text a backreference can ask for again, by the group's number.
    case group(PatternTree, Int)
    case backreference(Int, ignoresCase: Bool)
    /// Only the first way in which the part matches counts.
    case atomic(PatternTree)
}

/// Turns an expression's tree into the steps of a matcher.
struct TextPatternCompiler {
    private(set) var programs: [TextPattern.Program] = []
    private var steps: [TextPattern.Step] = []
    private var cost = 0

    /// - Throws: `.unsupported` when the expression takes too many steps, or needs backtracking.
    mutating func compile(_ tree: PatternTree, isBackwards: Bool) throws(PatternFault) {
        let outer = steps
        steps = []
        try add(tree, isBackwards)
        steps.append(.match)
        programs.append(TextPattern.Program(steps: steps, isBackwards: isBackwards))
        steps = outer
    }

    private mutating func add(_ tree: PatternTree, _ isBackwards: Bool) throws(PatternFault) {
        cost += 1
        guard cost <= TextPattern.costMax else { throw .unsupported }
        switch tree {
        case .character(let characters): steps.append(.character(characters))
        case .sequence(let parts):
            for part in isBackwards ? parts.reversed() : parts { try add(part, isBackwards) }
        case .choice(let parts): try addChoice(parts, isBackwards)
        case .repeated(let part, let least, let most, _): try addRepeated(part, least, most, isBackwards)
        case .group(let part, _):
            // A group adds no step, so it costs nothing.
            cost -= 1
            try add(part, isBackwards)
        case .backreference, .atomic: throw .unsupported
        case .start: steps.append(.start)
        case .end: steps.append(.end)
        case .wordBoundary(let isWanted): steps.append(.wordBoundary(isWanted))
        case .look(let part, let isAhead, let isWanted):
            // Read backwards, a program tells where its matches begin: that is what looking ahead asks.
            try compile(part, isBackwards: isAhead)
            steps.append(.look(programs.count - 1, isWanted))
        }
    }

    private mutating func addChoice(_ parts: [PatternTree], _ isBackwards: Bool) throws(PatternFault) {
        var ends: [Int] = []
        for part in parts.dropLast() {
            let fork = steps.count
            steps.append(.match)
            try add(part, isBackwards)
            ends.append(steps.count)
            steps.append(.match)
            steps[fork] = .fork(fork + 1, steps.count)
        }
        if let last = parts.last { try add(last, isBackwards) }
        for end in ends { steps[end] = .jump(steps.count) }
    }

    private mutating func addRepeated(
        _ part: PatternTree, _ least: Int, _ most: Int?, _ isBackwards: Bool
    ) throws(PatternFault) {
        for _ in 0..<least { try add(part, isBackwards) }
        let first = steps.count
        guard let most else {
            steps.append(.match)
            try add(part, isBackwards)
            steps.append(.jump(first))
            steps[first] = .fork(first + 1, steps.count)
            return
        }
        var forks: [Int] = []
        for _ in least..<most {
            forks.append(steps.count)
            steps.append(.match)
            try add(part, isBackwards)
        }
        for fork in forks { steps[fork] = .fork(fork + 1, steps.count) }
    }
}
