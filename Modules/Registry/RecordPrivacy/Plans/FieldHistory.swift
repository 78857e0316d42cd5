// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import SchemaRegistry
internal import Text

/// All names that each field has had in the versions of a schema, so that a path holds for old and new records alike.
///
/// Two fields are one if their types are one, and they share a name, an Avro alias or a Protobuf number. Two types are
/// one if they share a name or an alias, if one field has held both, or if one took the other's place at the top.
struct FieldHistory {
    private struct Field: Hashable {
        let type: String
        /// What identifies the field within its type.
        let keys: [String]
        let names: [String]
        /// The record or message that it holds, if there is only one.
        let target: String?
    }

    /// Sets of names that stand for the same thing.
    private struct Classes {
        private var parents: [String: String] = [:]

        func root(of name: String) -> String {
            var root = name
            while let parent = parents[root] { root = parent }
            return root
        }

        /// - Returns: Whether the two were apart.
        @discardableResult
        mutating func join(_ one: String, _ other: String) -> Bool {
            let (first, second) = (root(of: one), root(of: other))
            guard first != second else { return false }
            // Names that were passed point at the root from now on, which keeps the chains short.
            for start in [one, other] {
                var name = start
                while name != first, let parent = parents.updateValue(first, forKey: name) { name = parent }
            }
            return true
        }
    }

    /// Whether a type at the top is taken for a renamed one only if half of its fields have stayed. A mask may hide too
    /// much, but an erasure must not take the field of another kind of event for the subject.
    private let needsLikeness: Bool
    private var fields: [Field] = []
    private var knownFields: Set<Field> = []
    /// The types at the top of the version that was added last, with their fields.
    private var previous: [(type: String, keys: Set<[String]>)] = []
    private var types = Classes()
    private var keys = Classes()
    private var names: [String: Set<String>] = [:]

    init(needsLikeness: Bool) { self.needsLikeness = needsLikeness }

    var byteCount: Int { 512 * fields.count }

    /// Adds the versions of a subject from the oldest on.
    mutating func add(_ schema: ParsedSchema, isFirstOfSubject: Bool) {
        let (tops, added): ([String], [Field]) =
            switch schema {
            case .avro(let avro): outline(of: avro)
            case .protobuf(let protobuf): Self.outline(of: protobuf.types)
            case .json: ([], [])
            }
        fields += added.filter { knownFields.insert($0).inserted }
        let byType = Dictionary(grouping: added, by: \.type)
        let current = tops.map { (type: $0, keys: Set(byType[$0, default: []].map(\.keys))) }
        let former = Set(previous.map(\.type))
        let gone = isFirstOfSubject ? [] : previous.filter { byType[$0.type] == nil }
        for (old, new) in zip(gone, current.filter { !former.contains($0.type) }) {
            guard !needsLikeness || 2 * old.keys.intersection(new.keys).count >= old.keys.count else { continue }
            types.join(old.type, new.type)
        }
        previous = current
    }

    /// Draws the conclusions from all that was added. The result is void if the budget runs out.
    mutating func finish(_ budget: WorkBudget) {
        var isSettled = false
        while !isSettled, budget.spend(steps: 32 * fields.count) {
            (keys, isSettled) = (Classes(), true)
            for field in fields {
                for key in field.keys.dropFirst() {
                    keys.join(qualified(field.keys[0], in: field.type), qualified(key, in: field.type))
                }
            }
            var targets: [String: String] = [:]
            for (field, root) in zip(fields, fields.map { root(of: $0.keys[0], in: $0.type) }) {
                guard let target = field.target, let other = targets.updateValue(target, forKey: root) else { continue }
                if types.join(other, target) { isSettled = false }
            }
        }
        for field in fields { names[root(of: field.keys[0], in: field.type), default: []].formUnion(field.names) }
    }

    func names(of field: AvroField, in record: AvroDefinition) -> [String] {
        names[root(of: field.name, in: String(record.name.simple)), default: []].sorted()
    }

    func names(ofNumber number: Int32, in message: String) -> [String] {
        names[root(of: "\(number)", in: message), default: []].sorted()
    }

    /// For each name, all names of the fields that have had it, in any type.
    func otherNames(of wanted: Set<String>) -> [String: [String]] {
        var found: [String: [String]] = [:]
        for group in names.values where group.count > 1 {
            for name in group where wanted.contains(name) { found[name, default: []] += group }
        }
        return found.mapValues { Set($0).sorted() }
    }

    /// The names by which a path finds a field.
    func maskNames(of field: AvroField, in record: AvroDefinition, _ synonyms: [String: [String]]?) -> [String] {
        [field.name] + field.aliases + (synonyms?[field.name] ?? []) + names(of: field, in: record)
    }

    func maskNames(of field: ProtoTypes.Field, in message: ProtoTypes.Message, _ synonyms: [String: [String]]?)
        -> [String]
    {
        // People do not see the fields of these as fields, and a mask on `value` must not hide all wrappers.
        if message.isMapEntry || message.wellKnown != nil || message.name == "confluent.type.Decimal" { return [] }
        let oneof = field.oneof.map { [message.oneofs[$0]] } ?? []
        return oneof + [field.jsonName, field.name] + (synonyms?[field.jsonName] ?? [])
            + names(ofNumber: field.number, in: message.name)
    }

    private func qualified(_ key: String, in type: String) -> String { "\(types.root(of: type)) \(key)" }
    private func root(of key: String, in type: String) -> String { keys.root(of: qualified(key, in: type)) }

    /// Avro's readers match records by their names without the namespace.
    private mutating func outline(of schema: AvroSchema) -> (tops: [String], fields: [Field]) {
        func records(in type: AvroType) -> [String] {
            switch type.form {
            case .primitive: return []
            case .array(let inner), .map(let inner): return records(in: inner)
            case .union(let branches): return branches.flatMap(records)
            case .named(let place):
                guard case .record = schema.definitions[place].body else { return [] }
                return [String(schema.definitions[place].name.simple)]
            }
        }
        var found: [Field] = []
        for definition in schema.definitions {
            guard case .record(let fields, _) = definition.body else { continue }
            let type = String(definition.name.simple)
            for alias in definition.aliases { types.join(type, String(alias.simple)) }
            for field in fields {
                let (names, targets) = ([field.name] + field.aliases, records(in: field.type))
                found.append(
                    Field(type: type, keys: names, names: names, target: targets.count == 1 ? targets[0] : nil))
            }
        }
        return (records(in: schema.type), found)
    }

    private static func outline(of types: ProtoTypes) -> (tops: [String], fields: [Field]) {
        let fields = types.messages.flatMap { message in
            message.fields.map { field in
                let target: String? =
                    if case .message(let index) = field.type { types.messages[index].name } else { nil }
                let names = [field.name, field.jsonName] + (field.oneof.map { [message.oneofs[$0]] } ?? [])
                return Field(type: message.name, keys: ["\(field.number)", field.name], names: names, target: target)
            }
        }
        return (types.ownMessages.map { types.messages[$0].name }, fields)
    }
}
