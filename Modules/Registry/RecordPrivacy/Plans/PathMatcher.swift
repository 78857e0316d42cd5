// SPDX-License-Identifier: Apache-2.0

internal import Text

/// How far the names on the way to a value have come in a list of paths.
struct PathState: Hashable {
    fileprivate let index: Int32

    /// No name has been passed: a value here is bare, and could be the content of any field.
    static let bare = PathState(index: 0)
    /// A path is complete, here or further out.
    static let matched = PathState(index: -1)
    fileprivate static let unknown = PathState(index: -2)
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

    /// For each path, whether it allows no other field before and between its steps.
    private let isExact: [Bool]
    /// What is left of each path; nil for an exact path that has gone astray.
    private var states: [[FieldPath?]]
    private var known: [[FieldPath?]: PathState]
    private var transitions: [Transition: PathState] = [:]
    /// An estimate of the memory of the automaton, with the tables that plans keep of it.
    fileprivate(set) var byteCount = 0

    private init(paths: [FieldPath], isExact: [Bool]) {
        self.isExact = isExact
        // The second state has the paths of the first, but is not bare.
        (states, known) = ([paths, paths], [paths: PathState(index: 1)])
    }

    convenience init(masking entries: [String]) {
        let paths = entries.flatMap(FieldPath.readings)
        self.init(paths: paths, isExact: paths.map { _ in false })
    }

    /// A path that begins with `$` or `/` is exact, because an erasure must not mistake `items.id` for `id`.
    convenience init(subjectsAt entry: String) {
        let listed = FieldPath.list(entry)
        let exact = listed.filter { $0.hasPrefix("$") || $0.hasPrefix("/") }
        let loose =
            exact.isEmpty
            ? FieldPath.readings(of: entry) : listed.filter { !exact.contains($0) }.flatMap(FieldPath.readings)
        self.init(
            paths: exact.map(FieldPath.init(path:)) + loose, isExact: exact.map { _ in true } + loose.map { _ in false }
        )
    }

    /// The state below a member of a JSON object, an entry of a map, or a header.
    func state(below name: String, from state: PathState, _ budget: WorkBudget) -> PathState {
        guard state != .matched else { return state }
        // The price is the same for a known name, so that the fate of a record does not depend on those before it.
        guard budget.spend(steps: (1 + name.utf8.count) * (1 + isExact.count / 16)) else { return state }
        let transition = Transition(state: state, name: name)
        if let next = transitions[transition] { return next }
        let next = self.state(below: FieldPath.steps(ofMember: name), from: state, budget)
        guard name.utf8.count <= Self.nameByteCountMax else { return next }
        if transitions.count == Self.nameCountMax {
            byteCount -= 2 * Self.nameByteCountMax * transitions.count
            transitions = [:]
        }
        transitions[transition] = next
        byteCount += 2 * Self.nameByteCountMax
        return next
    }

    /// - Parameter steps: The folded names of one field.
    func state(below steps: [String], from state: PathState, _ budget: WorkBudget) -> PathState {
        guard state != .matched else { return state }
        let rests = zip(states[Int(state.index)], isExact).map { path, isExact in
            path.flatMap { path -> FieldPath? in
                let rest = path.passing(steps)
                return isExact && rest == path ? nil : rest
            }
        }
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
        if row < rows.count, field < rows[row].count, rows[row][field] != .unknown { return rows[row][field] }
        return learn(field, from: state, budget)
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
        rows[row][field] = steps[field].isEmpty ? state : matcher.state(below: steps[field], from: state, budget)
        return rows[row][field]
    }
}
