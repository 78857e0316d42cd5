// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import SchemaRegistry
internal import Text

/// How deep the shallowest field that fits a subject's path is in each schema. A record may lack that field, and a
/// deeper one of the same name must not stand in for it.
struct SchemaDepths {
    /// An Avro node, a Protobuf message or a JSON subschema, with the state that leads there.
    private struct Place: Hashable {
        let node: Int
        let state: PathState
    }

    private struct Start: Hashable {
        let plan: ObjectIdentifier
        let place: Place
    }

    /// Counted from the start. Nil if no field fits.
    private var known: [Start: Int32?] = [:]

    /// Nil if no field fits.
    mutating func depth(in plan: TopicPlans.Plan, at node: Int, from state: PathState, _ matcher: PathMatcher) -> Int32?
    {
        let identity =
            switch plan {
            case .avro(let plan): ObjectIdentifier(plan)
            case .protobuf(let plan): ObjectIdentifier(plan)
            case .json(let filler): ObjectIdentifier(filler)
            }
        let start = Start(plan: identity, place: Place(node: node, state: state))
        let depth = known[start] ?? Self.search(plan, from: start.place, matcher).map { $0 - state.depth }
        known[start] = .some(depth)
        return depth.map { $0 + state.depth }
    }

    /// Goes level by level, and visits each node once for each step of the path.
    private static func search(_ plan: TopicPlans.Plan, from start: Place, _ matcher: PathMatcher) -> Int32? {
        let budget = WorkBudget(WorkLimits(stepCountMax: .max, byteCountMax: .max))
        var (levels, seen) = ([start.state.depth: [start]], Set<Place>())
        while let depth = levels.keys.min() {
            while let place = levels[depth]?.popLast() {
                if place.state == .matched { return depth }
                guard seen.insert(place).inserted else { continue }
                for next in places(below: place, in: plan, matcher, budget) {
                    levels[next.state.depth, default: []].append(next)
                }
            }
            levels[depth] = nil
        }
        return nil
    }

    private static func places(
        below place: Place, in plan: TopicPlans.Plan, _ matcher: PathMatcher, _ budget: WorkBudget
    )
        -> [Place]
    {
        let state = place.state
        func same(_ nodes: [Int?]) -> [Place] { nodes.compactMap { $0.map { Place(node: $0, state: state) } } }
        func entry(_ node: Int) -> Place { Place(node: node, state: matcher.state(belowAnyNameFrom: state, budget)) }
        switch plan {
        case .avro(let plan):
            switch plan.nodes[place.node] {
            case .array(let element): return same([element])
            case .map(let value): return [entry(value)]
            case .record(let members), .union(let members):
                return plan.members[members].map {
                    Place(node: $0.node, state: plan.table.state(below: $0.field, from: state, budget))
                }
            default: return []
            }
        case .protobuf(let plan):
            return plan.fields[plan.messages[place.node].fields].compactMap { field in
                let next = plan.table.state(below: field.field, from: state, budget)
                guard next != .matched else { return Place(node: place.node, state: next) }
                guard case .message(let index) = field.type else { return nil }
                let isMap = plan.messages[index].kind == .mapEntry
                return Place(node: index, state: isMap ? matcher.state(belowAnyNameFrom: next, budget) : next)
            }
        case .json(let filler):
            switch filler.writer.subschemas[place.node].shape {
            case .reference(let target): return same([target])
            case .parts(let parts), .combined(_, let parts): return same(parts)
            case .conditional(_, let then, let otherwise): return same([then, otherwise])
            case .array(let rules): return same([rules.schema(at: 0), rules.schema(at: .max)])
            case .object(let rules):
                let named = rules.properties.map {
                    Place(node: $1, state: matcher.state(below: $0.rawValue, from: state, budget))
                }
                return named + [rules.additional].compactMap { $0.map(entry) }
            default: return []
            }
        }
    }
}
