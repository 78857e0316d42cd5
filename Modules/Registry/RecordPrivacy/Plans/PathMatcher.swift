// SPDX-License-Identifier: Apache-2.0

package import Text

/// How far the names on the way to a value have come in a list of paths.
struct PathState: Hashable {
    fileprivate let index: Int32
    /// Whether a field on the way fits a subject's path only as a mask would.
    fileprivate var fitsLoosely = false

    /// No name has been passed: a value here is bare, and could be the content of any field.
    static let bare = PathState(index: 0)
    /// A path is complete, here or further out.
    static let matched = PathState(index: -1)
    fileprivate static let unknown = PathState(index: -2)
    /// Names have been passed, and none is a step of a path.
    static let notBegun = PathState(index: 1)
}

/// Matches names against a list of paths, as an automaton whose states and transitions are made on first use.
final class PathMatcher {
    /// How well a field fits a subject's path.
    enum Fit: Comparable {
        case absent
        /// As it would fit a mask: usually, other fields stand before or between the steps.
        case loose
        case whole
    }

    private struct Transition: Hashable {
        let state: PathState
        let name: String
        let role: FieldRole

        /// A name nearly always has one role.
        func hash(into hasher: inout Hasher) {
            hasher.combine(state.index)
            hasher.combine(name)
        }
    }

    /// Names in data can be as many as the records, so only short ones are remembered, and only so many.
    private static let nameByteCountMax = 64
    private static let nameCountMax = 2_048
    private static let recentCount = 256

    /// Whether the first path is a subject's, which allows no other field before and between its steps. The others
    /// then complete nothing, and only tell that a field fits loosely.
    private let isForSubjects: Bool
    /// What is left of each path; nil for a subject's path that has gone astray.
    private var states: [[FieldPath?]]
    private var known: [[FieldPath?]: PathState]
    private var transitions: [Transition: PathState] = [:]
    /// Transitions by a cheap hash, each until another takes its slot. Most members then need no keyed hash.
    private var recent: [(transition: Transition, next: PathState)?] = []
    /// An estimate of the memory of the automaton, with the tables that plans keep of it.
    fileprivate(set) var byteCount = 0
    /// The best fit of a field since the caller last set this.
    var fit = Fit.absent
    /// The state from which a first name is passed. It is not `.bare` only within the data of a CloudEvent.
    var origin = PathState.bare

    private init(paths: [FieldPath], isForSubjects: Bool) {
        self.isForSubjects = isForSubjects
        // The second state has the paths of the first, but is not bare.
        (states, known) = ([paths, paths], [paths: .notBegun])
    }

    convenience init(masking entries: [String]) {
        self.init(paths: entries.flatMap(FieldPath.readings), isForSubjects: false)
    }

    convenience init(subjectsAt path: String) {
        let whole = FieldPath(path: path.filter { !$0.isWhitespace })
        self.init(paths: [whole] + FieldPath.readings(of: path), isForSubjects: true)
    }

    /// The state below a member of a JSON object, an entry of a map, or a header.
    func state(below name: String, as role: FieldRole = .data, from state: PathState, _ budget: WorkBudget) -> PathState
    {
        let state = state == .bare ? origin : state
        guard state != .matched else { return state }
        // The price is the same for a known name, so that the fate of a record does not depend on those before it.
        guard budget.spend(steps: (1 + name.utf8.count) * (1 + states[0].count / 16)) else { return state }
        let transition = Transition(state: state, name: name, role: role)
        guard name.utf8.count <= Self.nameByteCountMax else { return arrive(at: learn(transition, budget)) }
        if recent.isEmpty {
            recent = Array(repeating: nil, count: Self.recentCount)
            byteCount += Self.nameByteCountMax * Self.recentCount
        }
        var text = name
        let hash = text.withUTF8 { unsafe $0.reduce(Int(state.index)) { 31 &* $0 &+ Int($1) } }
        let slot = hash & (Self.recentCount - 1)
        if let known = recent[slot], known.transition == transition { return arrive(at: known.next) }
        let next = transitions[transition] ?? learn(transition, budget)
        recent[slot] = (transition, next)
        return arrive(at: next)
    }

    fileprivate func arrive(at next: PathState) -> PathState {
        if next == .matched { fit = .whole } else if next.fitsLoosely, fit == .absent { fit = .loose }
        return next
    }

    private func learn(_ transition: Transition, _ budget: WorkBudget) -> PathState {
        let steps = FieldPath.steps(ofMember: transition.name)
        let next = state(below: steps, as: transition.role, from: transition.state, isMember: true, budget)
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
    fileprivate func state(
        below steps: [String], as role: FieldRole, from state: PathState, isMember: Bool = false, _ budget: WorkBudget
    )
        -> PathState
    {
        if role == .statement, !isForSubjects, !states[0].isEmpty { return .matched }
        let paths = states[Int(state.index)]
        var rests = zip(states[0], paths).map { whole, rest in
            whole?.hitsByAccident(steps, as: role) == true ? rest : rest?.passing(steps)
        }
        if isForSubjects {
            let passed = rests[0] == paths[0] ? nil : isMember ? paths[0]?.passing(onlyMember: steps) : rests[0]
            switch role {
            case .attribute: rests[0] = paths[0]
            case .row, .wrapper: rests[0] = passed ?? (paths[0] == states[0][0] ? paths[0] : nil)
            case .data, .own, .statement: rests[0] = passed
            }
        }
        let isAnyComplete = rests.contains { $0?.isComplete == true }
        if isForSubjects ? rests[0]?.isComplete == true : isAnyComplete { return .matched }
        if let next = known[rests] { return next }
        let next = PathState(index: Int32(states.count), fitsLoosely: isAnyComplete)
        states.append(rests)
        known[rests] = next
        byteCount += 64 + 32 * rests.count
        budget.spend(bytes: 64 + 32 * rests.count)
        return next
    }
}

extension FieldPath {
    /// Whether this whole path is meant for a column, and would end at a framework's field with these steps.
    fileprivate func hitsByAccident(_ steps: [String], as role: FieldRole) -> Bool {
        switch role {
        case .data, .row, .statement, .attribute: return false
        case .own(let isShadowed), .wrapper(let isShadowed):
            guard let name = steps.last, passing(steps).isComplete, self != FieldPath(name: "*") else { return false }
            return isShadowed || self != FieldPath(name: name)
        }
    }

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
    private var roles: [FieldRole] = []
    /// By state and field.
    private var rows: [[PathState]] = []

    init(_ matcher: PathMatcher) { self.matcher = matcher }

    /// - Parameter names: All names of the field. Without any, the field is transparent, like the value in a wrapper.
    /// - Returns: The field's number in this table.
    mutating func add(_ names: [String], as role: FieldRole = .data) -> Int {
        roles.append(role)
        var seen: Set<String> = []
        steps.append(
            names.map(FieldPath.steps(ofMember:)).filter { seen.insert($0.joined(separator: ".")).inserted }.flatMap(
                \.self))
        matcher.byteCount += names.reduce(64) { $0 + 32 + $1.utf8.count }
        return steps.count - 1
    }

    mutating func state(below field: Int, from state: PathState, _ budget: WorkBudget) -> PathState {
        let state = state == .bare && matcher.origin != .bare && !steps[field].isEmpty ? matcher.origin : state
        guard state != .matched else { return state }
        let row = Int(state.index)
        let isKnown = row < rows.count && field < rows[row].count && rows[row][field] != .unknown
        return matcher.arrive(at: isKnown ? rows[row][field] : learn(field, from: state, budget))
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
            ? state : matcher.state(below: steps[field], as: roles[field], from: state, budget)
        return rows[row][field]
    }
}
