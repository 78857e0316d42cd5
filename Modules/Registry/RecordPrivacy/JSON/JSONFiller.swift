// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import SchemaRegistry
internal import Text

/// Fills the holes of a masked document so that it is still valid by its JSON Schema, which deserializers check.
///
/// What fills a hole depends only on the schema and on the visible values. A choice by the masked value, such as the
/// branch of a `oneOf` that it fits, would give it away.
final class JSONFiller {
    /// Bounds the memory of `blanks`, in values.
    private static let blankValueCountMax = 2_048

    /// The writer's schema, and then the latest of its subject if that is another one.
    private let schemas: [JSONSchema]
    private var blanks: [[JSONRule]: JSONValue?] = [:]
    private var blankValueCount = 0

    init(writer: JSONSchema, latest: JSONSchema?) { schemas = [writer, latest].compactMap(\.self) }

    var writer: JSONSchema { schemas[0] }

    /// - Returns: Nil if the original is valid, and no valid replacement was found.
    func fill(_ masked: MaskedJSON, of original: JSONValue, _ budget: WorkBudget) -> JSONValue? {
        let rules = JSONRules(schemas: schemas, budget: budget)
        let roots = schemas.indices.map { JSONRule(schema: $0, index: 0) }
        let writer = [roots[0]]
        let attempts = (roots.count > 1 ? [(roots, false)] : []) + [(writer, false), (writer, true)]
        for (roots, omitsOptional) in attempts {
            let attempt = Attempt(filler: self, rules: rules, omitsOptional: omitsOptional)
            if let value = attempt.fill(masked, roots), rules.accept(value, roots) != false { return value }
        }
        // A reader that validates could not have read the original either.
        return rules.accept(original, writer) == false ? masked.plain : nil
    }

    private func blank(for place: [JSONRule], variant: Int, _ rules: JSONRules) -> JSONValue? {
        guard variant == 0 else { return JSONBlanks(rules).blank(for: place, variant: variant) }
        let blank: JSONValue?
        if let known = blanks[place] {
            blank = known
        } else {
            blank = JSONBlanks(rules).blank(for: place)
            blankValueCount += 1 + (blank?.stepCount ?? 0)
            if rules.budget.refusal == nil, blankValueCount <= Self.blankValueCountMax { blanks[place] = .some(blank) }
        }
        return rules.budget.spend(text: 16 * (blank?.stepCount ?? 0)) ? blank : nil
    }

    private struct Attempt {
        let filler: JSONFiller
        let rules: JSONRules
        /// Whether masked members that are not required are left out.
        let omitsOptional: Bool

        /// - Parameter variant: Above 0, asks for other blanks than the usual ones.
        func fill(_ masked: MaskedJSON, _ place: [JSONRule], variant: Int = 0) -> JSONValue? {
            switch masked {
            case .kept(let value): return value
            case .changed(let text) where rules.accept(.string(text), place) != false: return .string(text)
            case .hole, .changed: return filler.blank(for: place, variant: variant, rules)
            case .array(let elements): return firstValid(masked, place) { fill(elements, along: $0, variant: variant) }
            case .object(let members): return firstValid(masked, place) { fill(members, along: $0, variant: variant) }
            }
        }

        /// Without a choice, the check of the whole document is enough.
        private func firstValid(_ masked: MaskedJSON, _ place: [JSONRule], _ make: ([JSONRule]) -> JSONValue?)
            -> JSONValue?
        {
            rules.firstWay(through: place, for: masked) { way, isChoice in
                make(way).flatMap { !isChoice || rules.accept($0, place) != false ? $0 : nil }
            }
        }

        private func fill(_ elements: [MaskedJSON], along way: [JSONRule], variant: Int) -> JSONValue? {
            let isUnique = rules.arrays(in: way).contains { $0.rules.isUnique }
            var (filled, seen) = ([JSONValue](), Set<JSONValue>())
            for (position, element) in elements.enumerated() {
                let place = rules.rules(ofElement: position, in: way)
                guard var value = fill(element, place, variant: variant) else { return nil }
                // Elements may have differed only in their masked fields.
                if isUnique, rules.budget.spend(steps: value.stepCount), !seen.insert(value.comparable).inserted {
                    guard let other = fill(element, place, variant: variant + position) else { return nil }
                    value = other
                    seen.insert(other.comparable)
                }
                filled.append(value)
            }
            return .array(filled)
        }

        private func fill(_ members: [(name: String, value: MaskedJSON)], along way: [JSONRule], variant: Int)
            -> JSONValue?
        {
            var filled: [JSONMember] = []
            rules.budget.spend(steps: members.count)
            for (name, member) in members {
                if case .kept(let value) = member {
                    filled.append(JSONMember(name, value))
                    continue
                }
                var mayBeOmitted: Bool {
                    guard case .hole = member else { return false }
                    return !rules.objects(in: way).contains { $0.rules.required.contains(PropertyName(name)) }
                }
                if omitsOptional, mayBeOmitted { continue }
                if let value = fill(member, rules.rules(ofMember: name, in: way), variant: variant) {
                    filled.append(JSONMember(name, value))
                } else if !mayBeOmitted {
                    return nil
                }
            }
            return .object(filled)
        }
    }
}
