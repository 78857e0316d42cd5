// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import SchemaRegistry
internal import Text

/// One subschema of one of several JSON schemas.
struct JSONRule: Hashable {
    let schema: Int
    let index: Int

    func at(_ index: Int) -> JSONRule { JSONRule(schema: schema, index: index) }
}

/// Tells which subschemas apply at a place in a document.
struct JSONRules {
    /// How many ways through `anyOf`, `oneOf` and `if` are tried at one place, and how many choices one way may have.
    private static let wayCountMax = 64

    let schemas: [JSONSchema]
    let budget: WorkBudget

    subscript(rule: JSONRule) -> JSONSubschema { schemas[rule.schema].subschemas[rule.index] }

    /// Nil if a rule cannot be checked, and no other one refuses the value.
    func accept(_ value: JSONValue, _ rules: [JSONRule]) -> Bool? {
        var verdict: Bool? = true
        for rule in rules {
            switch schemas[rule.schema].accepts(value, at: rule.index, budget: budget) {
            case false?: return false
            case nil: verdict = nil
            case true?: break
            }
        }
        return verdict
    }

    /// Tries the ways to satisfy `rules` until `make` returns a value.
    ///
    /// - Parameters:
    ///   - masked: What is known of the value. It rules out branches.
    ///   - make: Gets all subschemas of one way, and whether there are other ways.
    func firstWay(
        through rules: [JSONRule], for masked: MaskedJSON, _ make: (_ way: [JSONRule], _ isChoice: Bool) -> JSONValue?
    ) -> JSONValue? {
        var open = [(pending: Array(rules.reversed()), way: [JSONRule](), isChoice: false)]
        var triesLeft = Self.wayCountMax
        ways: while triesLeft > 0, var next = open.popLast() {
            while let rule = next.pending.popLast() {
                guard budget.spend(steps: 1 + next.way.count / 4) else { return nil }
                guard !next.way.contains(rule) else { continue }
                next.way.append(rule)
                let shape = self[rule].shape
                if next.isChoice, !isPossible(shape, of: rule, for: masked) { continue ways }
                let branches = branches(of: shape, for: masked)
                guard branches.count > 1 else {
                    next.pending += branches.joined().reversed().map(rule.at)
                    continue
                }
                guard budget.spend(bytes: 16 * branches.count * (4 + next.pending.count)) else { return nil }
                open += branches.reversed().map { (next.pending + $0.reversed().map(rule.at), next.way, true) }
                continue ways
            }
            if let value = make(next.way, next.isChoice) { return value }
            triesLeft -= 1
        }
        return nil
    }

    /// The lists of subschemas of which one has to hold as well.
    private func branches(of shape: JSONSubschema.Shape, for masked: MaskedJSON) -> [[Int]] {
        switch shape {
        case .reference(let target): return [[target]]
        case .parts(let parts), .combined(.allOf, let parts): return [parts]
        case .combined(_, let branches): return branches.map { [$0] }
        case .conditional(let condition, let then, let otherwise):
            return [[condition, then].compactMap(\.self), [otherwise].compactMap(\.self)]
        case .object(let rules) where !rules.dependentSchemas.isEmpty:
            guard case .object(let members) = masked else { return [] }
            return [members.compactMap { rules.dependentSchemas[PropertyName($0.name)] }]
        default: return []
        }
    }

    /// False if the type or the visible strings and numbers already break the shape, whatever fills the holes.
    private func isPossible(_ shape: JSONSubschema.Shape, of rule: JSONRule, for masked: MaskedJSON) -> Bool {
        switch (shape, masked) {
        case (.nothing, _): return false
        case (_, .hole): return true
        case (.null, _), (.boolean, _): return false
        case (.number(let rules), _): return !rules.isTyped
        case (.string(let rules), _): return !rules.isTyped
        case (.array(let rules), .object): return !rules.isTyped
        case (.object(let rules), .array): return !rules.isTyped
        case (.object(let rules), .object(let members)):
            budget.spend(steps: members.count)
            guard members.count(where: { rules.required.contains(PropertyName($0.name)) }) == rules.required.count
            else {
                return false
            }
            return members.allSatisfy { name, member in
                guard case .kept(let value) = member, let index = rules.properties[PropertyName(name)] else {
                    return true
                }
                return accept(value, [rule.at(index)]) != false
            }
        default: return true
        }
    }

    func objects(in way: [JSONRule]) -> [(rule: JSONRule, rules: JSONSubschema.ObjectRules)] {
        way.compactMap { rule in if case .object(let rules) = self[rule].shape { (rule, rules) } else { nil } }
    }

    func arrays(in way: [JSONRule]) -> [(rule: JSONRule, rules: JSONSubschema.ArrayRules)] {
        way.compactMap { rule in if case .array(let rules) = self[rule].shape { (rule, rules) } else { nil } }
    }

    func rules(ofMember name: String, in way: [JSONRule]) -> [JSONRule] {
        let objects = objects(in: way)
        let described = objects.flatMap { rule, rules in
            var found = [rules.properties[PropertyName(name)]].compactMap(\.self)
            for (pattern, schema) in rules.patterns {
                var steps = TextPattern.costMax
                if pattern.matches(name, steps: &steps) { found.append(schema) }
                budget.spend(steps: TextPattern.costMax - steps)
            }
            return (found.isEmpty ? [rules.additional].compactMap(\.self) : found).map(rule.at)
        }
        return described.isEmpty ? objects.compactMap { $0.rules.unevaluated.map($0.rule.at) } : described
    }

    func rules(ofElement position: Int, in way: [JSONRule]) -> [JSONRule] {
        let arrays = arrays(in: way)
        let described = arrays.compactMap { $0.rules.schema(at: position).map($0.rule.at) }
        return described.isEmpty ? arrays.compactMap { $0.rules.unevaluated.map($0.rule.at) } : described
    }
}
