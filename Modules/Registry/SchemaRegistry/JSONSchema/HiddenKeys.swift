// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import Text

/// Finds the parts of JSON Schemas that name the keys inside masked objects, across references, and removes them.
///
/// A subschema that also describes an unmasked value keeps its keys, because the reader needs them for that value.
/// What is left accepts all that the schemas do.
struct HiddenKeys {
    /// A value in a document. The documents are numbered, so that schemas with a common reference share its places.
    private struct Place: Hashable {
        let document: Int
        var steps: [String] = []

        subscript(step: String) -> Place { Place(document: document, steps: steps + [step]) }
    }

    /// What the reader sees of a value.
    private enum Sight: Comparable {
        /// The value is a member of a masked object, or lies below one.
        case nothing
        case masked
        case open
    }

    private struct Visit: Hashable {
        let index: Int
        var sight: Sight
        /// What is left of each mask at an open value.
        var paths: [FieldPath]

        func moved(to index: Int) -> Visit { Visit(index: index, sight: sight, paths: paths) }

        /// Goes on to a member of the value.
        func entering(_ name: String) -> Visit {
            guard sight == .open else { return self }
            let steps = FieldPath.steps(ofMember: name)
            let rest = paths.map { $0.passing(steps) }
            let isMasked = rest.contains(where: \.isComplete)
            return Visit(index: index, sight: isMasked ? .masked : .open, paths: isMasked ? [] : rest)
        }

        /// Whether an example of the value has keys inside a masked object.
        func findsKeys(in value: JSONValue) -> Bool {
            switch value {
            case .array(let elements): elements.contains(where: findsKeys)
            case .object(let members): members.contains { sight != .open || entering($0.name).findsKeys(in: $0.value) }
            default: false
            }
        }
    }

    private static let references: Set = ["$ref", "$dynamicRef", "$recursiveRef"]
    private static let literals: Set = ["enum", "const", "default", "examples"]
    private static let keyLists: Set = [
        "properties", "patternProperties", "propertyNames", "required", "dependencies", "dependentRequired",
        "dependentSchemas",
    ]

    private let budget: WorkBudget
    private var documents: [String: Int] = [:]
    /// The most that the reader sees of any value that a subschema describes, and the keywords with its keys.
    private var subschemas: [Place: (sight: Sight, keyKeywords: Set<String>)] = [:]
    /// How each subschema applies others. A user comes before those that it has led to.
    private var uses: [(user: Place, keyword: String, used: Place)] = []
    private var removed: Set<Place> = []
    /// The subschemas that may accept more than they did.
    private var loosened: Set<Place> = []
    /// The `oneOf` keywords of whose alternatives several may match one value.
    private var overlapping: Set<Place> = []

    init(budget: WorkBudget) { self.budget = budget }

    // MARK: Following the masks

    /// Takes the schema of a topic's records. A reference that `source` lacks is not followed.
    mutating func add(_ source: SchemaSource, maskedBy masks: [String]) throws(ParseError) {
        try budget.require(steps: source.references.values.reduce(source.text.utf8.count) { $0 + $1.utf8.count } / 16)
        var reader = try JSONSchemaReader(source, limits: SchemaLimits(), budget: budget)
        let numbers = source.references.mapValues { number(of: $0) }
        let root = Place(document: number(of: source.text))
        func place(of index: Int, in reader: JSONSchemaReader) -> Place? {
            let step = reader.subschemas[index].step?.rawValue
            guard let parent = reader.subschemas[index].parent else {
                return index == 0 ? root : step.flatMap { numbers[$0] }.map { Place(document: $0) }
            }
            return step.flatMap { place(of: parent, in: reader)?[$0] }
        }
        var pending = [Visit(index: 0, sight: .open, paths: masks.flatMap(FieldPath.readings))]
        var seen = Set(pending)
        while let visit = pending.popLast() {
            guard case .object(let keywords) = reader.value(of: visit.index),
                let user = place(of: visit.index, in: reader)
            else { continue }
            let keyKeywords = Self.keyKeywords(among: keywords)
            subschemas[user] = (max(visit.sight, subschemas[user]?.sight ?? .nothing), keyKeywords)
            for keyword in keywords {
                try budget.require()
                if Self.literals.contains(keyword.name), visit.findsKeys(in: keyword.value) {
                    remove([keyword.name], of: user)
                }
                var inner = visit
                if visit.sight == .masked, keyKeywords.contains(keyword.name) { inner.sight = .nothing }
                for next in try visits(of: keyword, after: inner, in: &reader) {
                    try budget.require(steps: 1 + user.steps.count + visit.paths.count, bytes: 64 * user.steps.count)
                    guard let used = place(of: next.index, in: reader) else { continue }
                    uses.append((user, keyword.name, used))
                    if seen.insert(next).inserted { pending.append(next) }
                }
            }
        }
    }

    private mutating func number(of text: String) -> Int {
        let number = documents[text] ?? documents.count
        documents[text] = number
        return number
    }

    /// The keywords that list an object's keys, or whose meaning depends on such a list.
    private static func keyKeywords(among keywords: [JSONMember]) -> Set<String> {
        let lists = keyLists.intersection(keywords.map(\.name))
        let hasOthers = !lists.isDisjoint(with: ["properties", "patternProperties"])
        return hasOthers ? lists.union(["additionalProperties"]) : lists
    }

    /// The subschemas that a keyword applies.
    private func visits(of keyword: JSONMember, after visit: Visit, in reader: inout JSONSchemaReader)
        throws(ParseError) -> [Visit]
    {
        if Self.references.contains(keyword.name), let reference = keyword.value.stringValue {
            guard let target = try? reader.target(of: reference, from: visit.index) else { return [] }
            let anchor = keyword.name == "$ref" ? nil : reader.value(of: target).dynamicAnchor
            let namesakes = anchor.map { anchor in reader.dynamicAnchors.values.compactMap { $0[anchor] } } ?? []
            return ([target] + namesakes).map(visit.moved)
        }
        guard JSONSchemaRole.applicators.contains(keyword.name),
            let child = try reader.child(keyword.name, of: visit.index)
        else { return [] }
        guard JSONSchemaRole.schema.role(of: keyword.value, at: keyword.name) == .collection else {
            return [visit.moved(to: child)]
        }
        let steps: [String] =
            switch keyword.value {
            case .object(let members): members.map(\.name)
            case .array(let elements): elements.indices.map { String($0) }
            default: []
            }
        var visits: [Visit] = []
        for step in steps {
            guard let next = try reader.child(step, of: child).map(visit.moved) else { continue }
            visits.append(keyword.name == "properties" ? next.entering(step) : next)
        }
        return visits
    }

    // MARK: Removing the keys

    /// The document with that text, without the hidden keys; nil if it has none.
    mutating func shownDocument(of text: String) throws(ParseError) -> JSONValue? {
        for (place, subschema) in subschemas where subschema.sight != .open {
            if !subschema.keyKeywords.isEmpty { remove(Array(subschema.keyKeywords), of: place) }
            // Tools that infer a schema name its definitions after the keys.
            let isDefinition = ["$defs", "definitions"].contains(place.steps.dropLast().last)
            if subschema.sight == .nothing, isDefinition { removed.insert(place) }
        }
        try keepAccepting()
        let text = SchemaSource(text).text
        let document = try JSONValue(parsing: text, budget: budget)
        let shown = shown(document, at: Place(document: number(of: text)))
        return shown == document ? nil : shown
    }

    private mutating func remove(_ keywords: [String], of place: Place) {
        removed.formUnion((keywords + ["unevaluatedProperties", "unevaluatedItems"]).map { place[$0] })
        loosened.insert(place)
    }

    /// Removes the references to what is gone, and the keywords by which a looser subschema would reject a value.
    private mutating func keepAccepting() throws(ParseError) {
        var countBefore = 0
        while countBefore < removed.count + overlapping.count {
            countBefore = removed.count + overlapping.count
            for (user, keyword, used) in uses.reversed() {
                try budget.require(steps: 1 + used.steps.count)
                if Self.references.contains(keyword), isGone(used) { remove([keyword], of: user) }
                guard loosened.contains(used) else { continue }
                switch keyword {
                case "not": remove(["not"], of: user)
                case "if": remove(["if", "then", "else"], of: user)
                case "contains": remove(["maxContains"], of: user)
                default: remove([], of: user)
                }
                if keyword == "oneOf" { overlapping.insert(user[keyword]) }
            }
        }
    }

    private func isGone(_ place: Place) -> Bool {
        place.steps.indices.contains { last in
            let outer = Place(document: place.document, steps: Array(place.steps[...last]))
            return removed.contains(outer) || overlapping.contains(outer)
        }
    }

    private func shown(_ value: JSONValue, at place: Place) -> JSONValue {
        switch value {
        case .object(let members):
            return .object(
                members.filter { !removed.contains(place[$0.name]) }
                    .map { JSONMember($0.name, shown($0.value, at: place[$0.name])) })
        case .array(let elements):
            let kept = JSONValue.array(elements.enumerated().map { shown($1, at: place[String($0)]) })
            return overlapping.contains(place) ? .array([.object([JSONMember("anyOf", kept)])]) : kept
        default: return value
        }
    }
}
