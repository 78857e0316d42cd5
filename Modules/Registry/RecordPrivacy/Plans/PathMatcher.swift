// SPDX-License-Identifier: Apache-2.0

package import Text

/// How far the names on the way to a value have come in a list of paths.
///
/// Two states are equal if the same is left of the paths, however deep they are.
struct PathState: Hashable {
    fileprivate let index: Int32
    /// How many names lead here, or to the field at which a path was complete.
    fileprivate(set) var depth: Int32 = 0
    /// Whether the way leads through a JSON list that the paths do not name.
    fileprivate(set) var isInUnnamedList = false

    /// No name has been passed: a value here is bare, and could be the content of any field.
    static let bare = PathState(index: 0)
    /// A path is complete, here or further out.
    static let matched = PathState(index: -1)
    fileprivate static let unknown = PathState(index: -2)
    fileprivate static let notBegun = PathState(index: 1)

    static func == (one: PathState, other: PathState) -> Bool { one.index == other.index }
    func hash(into hasher: inout Hasher) { hasher.combine(index) }

    /// The state of the elements of a JSON list.
    var inList: PathState {
        PathState(index: index, depth: depth, isInUnnamedList: isInUnnamedList || self == .notBegun)
    }
}

/// Matches names against a list of paths, as an automaton whose states and transitions are made on first use.
final class PathMatcher {
    private struct Transition: Hashable {
        let state: PathState
        let name: String
    }

    /// Names in data can be as many as the records, so only short ones are remembered, and only so many.
    private static let nameByteCountMax = 64
    private static let nameCountMax = 2_048
    /// Keeps the sum of depths from overflowing.
    private static let flattenedDepthMax = 64

    /// For each path, whether it allows no other field before and between its steps.
    private let isExact: [Bool]
    /// What is left of each path; nil for an exact path that has gone astray.
    private var states: [[FieldPath?]]
    private var known: [[FieldPath?]: PathState]
    private var transitions: [Transition: PathState] = [:]
    /// An estimate of the memory of the automaton, with the tables that plans keep of it.
    fileprivate(set) var byteCount = 0
    /// The depth of the shallowest field at which a path was complete, since the caller last set this.
    var matchDepth = Int32.max

    private init(paths: [FieldPath], isExact: [Bool]) {
        self.isExact = isExact
        // The second state has the paths of the first, but is not bare.
        (states, known) = ([paths, paths], [paths: .notBegun])
    }

    convenience init(masking entries: [String]) {
        let paths = entries.flatMap(FieldPath.readings)
        self.init(paths: paths, isExact: paths.map { _ in false })
    }

    /// One path, which is exact if it begins with `$` or `/`.
    convenience init(subjectsAt path: String) {
        if path.hasPrefix("$") || path.hasPrefix("/") {
            self.init(paths: [FieldPath(path: path)], isExact: [true])
        } else {
            self.init(paths: [FieldPath(name: path), FieldPath(path: path)], isExact: [false, false])
        }
    }

    /// The state below a member of a JSON object, an entry of a map, or a header.
    func state(below name: String, from state: PathState, _ budget: WorkBudget) -> PathState {
        guard state != .matched else { return state }
        // The price is the same for a known name, so that the fate of a record does not depend on those before it.
        guard budget.spend(steps: (1 + name.utf8.count) * (1 + isExact.count / 16)) else { return state }
        let transition = Transition(state: state, name: name)
        return arrive(at: transitions[transition] ?? learn(transition, budget), from: state)
    }

    /// The state below an entry of a map, whose name only a record can tell.
    func state(belowAnyNameFrom state: PathState, _ budget: WorkBudget) -> PathState {
        arrive(at: self.state(below: [], from: state, budget), from: state)
    }

    /// - Parameter step: Its depth counts from `state`.
    fileprivate func arrive(at step: PathState, from state: PathState) -> PathState {
        let next = PathState(index: step.index, depth: state.depth + step.depth, isInUnnamedList: state.isInUnnamedList)
        if next == .matched { matchDepth = min(matchDepth, next.depth) }
        return next
    }

    private func learn(_ transition: Transition, _ budget: WorkBudget) -> PathState {
        let steps = FieldPath.steps(ofMember: transition.name)
        let next = state(below: steps, from: transition.state, isMember: true, budget)
        guard transition.name.utf8.count <= Self.nameByteCountMax else { return next }
        if transitions.count == Self.nameCountMax {
            byteCount -= 2 * Self.nameByteCountMax * transitions.count
            transitions = [:]
        }
        transitions[transition] = next
        byteCount += 2 * Self.nameByteCountMax
        return next
    }

    /// - Parameters:
    ///   - steps: The folded names of one field.
    ///   - isMember: Whether they are the steps of one name, which can be flattened, instead of synonyms.
    /// - Returns: A state whose depth counts from `state`.
    fileprivate func state(below steps: [String], from state: PathState, isMember: Bool = false, _ budget: WorkBudget)
        -> PathState
    {
        let rests = zip(states[Int(state.index)], isExact).map { path, isExact in
            path.flatMap { path -> FieldPath? in
                if isExact, isMember { return path.passing(onlyMember: steps) }
                let rest = path.passing(steps)
                return isExact && rest == path ? nil : rest
            }
        }
        var next = self.state(with: rests, budget)
        next.depth = isMember ? Int32(min(max(steps.count - 1, 1), Self.flattenedDepthMax)) : 1
        return next
    }

    private func state(with rests: [FieldPath?], _ budget: WorkBudget) -> PathState {
        if rests.contains(where: { $0?.isComplete == true }) { return .matched }
        if let next = known[rests] { return next }
        let next = PathState(index: Int32(states.count))
        states.append(rests)
        known[rests] = next
        byteCount += 64 + 32 * rests.count
        budget.spend(bytes: 64 + 32 * rests.count)
        return next
    }
}

extension FieldPath {
    /// What is left of the path below a member with these steps; nil if the path would have to skip one of them.
    package func passing(onlyMember steps: [String]) -> FieldPath? {
        func take(_ path: FieldPath?, _ step: String) -> FieldPath? {
            path.flatMap { $0.passing([step]) == $0 ? nil : $0.passing([step]) }
        }
        return steps.last.flatMap { take(self, $0) } ?? (steps.count > 1 ? steps.dropLast().reduce(self, take) : nil)
    }
}

/// The transitions of a `PathMatcher` for the fields of one schema, by number, so that a walk compares no names.
struct FieldTable {
    private let matcher: PathMatcher
    private var steps: [[String]] = []
    /// By state and field.
    private var rows: [[PathState]] = []

    init(_ matcher: PathMatcher) { self.matcher = matcher }

    /// - Parameter names: All names of the field. Without any, the field is transparent, like the value in a wrapper.
    /// - Returns: The field's number in this table.
    mutating func add(_ names: [String]) -> Int {
        var seen: Set<String> = []
        steps.append(
            names.map(FieldPath.steps(ofMember:)).filter { seen.insert($0.joined(separator: ".")).inserted }.flatMap(
                \.self))
        matcher.byteCount += names.reduce(64) { $0 + 32 + $1.utf8.count }
        return steps.count - 1
    }

    mutating func state(below field: Int, from state: PathState, _ budget: WorkBudget) -> PathState {
        guard state != .matched else { return state }
        let row = Int(state.index)
        let isKnown = row < rows.count && field < rows[row].count && rows[row][field] != .unknown
        return matcher.arrive(at: isKnown ? rows[row][field] : learn(field, from: state, budget), from: state)
    }

    private mutating func learn(_ field: Int, from state: PathState, _ budget: WorkBudget) -> PathState {
        let row = Int(state.index)
        if row >= rows.count { rows += repeatElement([], count: row + 1 - rows.count) }
        if rows[row].isEmpty {
            rows[row] = Array(repeating: .unknown, count: steps.count)
            matcher.byteCount += 4 * steps.count
            budget.spend(bytes: 4 * steps.count)
        }
        budget.spend(steps: steps[field].count)
        rows[row][field] =
            steps[field].isEmpty
            ? PathState(index: state.index) : matcher.state(below: steps[field], from: state, budget)
        return rows[row][field]
    }
}
