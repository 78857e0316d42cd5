// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import Text

/// The names of a schema's fields and how they nest, the same for all formats.
public struct SchemaOutline: Sendable {
    private struct Field {
        /// The name in decoded values comes first. Empty for a step that is no field, such as into an array.
        var names: [String]
        var type: Int
        var tags: [String] = []
        /// With the name of its type; nil in JSON Schema, whose fields are known by their paths.
        var fullName: String?
        var holdsText = false
        var isOpaque = false
        /// Marks a root that the other roots use, and that is hardly ever a record of its own.
        var isPart = false
    }

    /// A field at one place of a record.
    public struct Place: Hashable, Sendable {
        /// All names of the fields that lead to it, and its own.
        public var names: [String] = []
        /// Likewise, with one name for each field.
        public var path: [String] = []
        /// Those that the schema's text gives it, such as `PII`.
        public var tags: [String] = []
        /// The `names`, by field.
        var steps: [[String]] = []
        /// By which a schema's metadata gives it tags.
        var fullName = ""
        /// Whether it has strings or bytes, itself or in an array or a union. An Avro map counts too.
        var holdsText = false
        /// Whether clients give rules its value as an object of their own language, such as a decimal.
        var isOpaque = false
        /// Whether it is in a Protobuf message that is listed again within another one.
        var isInPart = false

        /// Whether each name of the path is one of those that the field at its step has.
        package func isAt(_ path: [String]) -> Bool { steps.count == path.count && isWithin(path) }

        /// Whether the path leads to the place, or to a field around it.
        package func isWithin(_ path: [String]) -> Bool { steps.starts(with: path) { $0.contains($1) } }
    }

    /// Types that are used many times multiply the paths.
    private static let stepCountMax = 20_000
    private static let depthMax = 200
    /// Each path repeats the names around its field, which can be long or have many aliases.
    private static let pathByteCountMax = 16 << 20

    /// The fields of each type. -1 stands for a type without any.
    private var types: [[Field]]
    private var roots: [Field]

    public init(of schema: ParsedSchema) {
        switch schema {
        case .avro(let avro):
            roots = avro.type.namedTypes.map { Field(names: [], type: $0) }
            types = avro.definitions.map { definition in
                guard case .record(let fields, _) = definition.body else { return [] }
                return fields.flatMap { field in
                    let (names, tags) = ([field.name] + field.aliases, field.attributes.inlineTags)
                    let (fullName, holdsText) = ("\(definition.name).\(field.name)", field.type.holdsText)
                    let isOpaque = avro.isOpaque(field.type)
                    return (field.type.namedTypes + [-1]).map {
                        Field(
                            names: names, type: $0, tags: tags, fullName: fullName, holdsText: holdsText,
                            isOpaque: isOpaque)
                    }
                }
            }
        case .json(let json):
            roots = [Field(names: [], type: 0)]
            types = json.subschemas.map { subschema in
                Self.fields(of: subschema.shape).map {
                    Field(
                        names: $0.names, type: $0.type, tags: json.subschemas[safe: $0.type]?.tags ?? [],
                        holdsText: !$0.names.isEmpty && Self.holdsText($0.type, in: json))
                }
            }
        case .protobuf(let protobuf):
            // A record may hold any message of the file. The nested ones are reached as fields.
            let parts = Self.parts(of: protobuf.types)
            roots = protobuf.types.ownMessages.map { Field(names: [], type: $0, isPart: parts.contains($0)) }
            types = protobuf.types.messages.map { message in
                message.fields.map { field in
                    let names = message.isMapEntry ? [] : [field.jsonName, field.name]
                    let fullName = "\(message.name).\(field.name)"
                    let tags = protobuf.types.fieldOptions[fullName]?.inlineTags(in: ProtoOption.fieldMeta) ?? []
                    var outlined = Field(names: names, type: -1, tags: tags, fullName: fullName)
                    switch field.type {
                    case .message(let type):
                        (outlined.type, outlined.isOpaque) = (type, protobuf.types.messages[type].isOpaque)
                    case .scalar(.string), .scalar(.bytes): outlined.holdsText = !message.isMapEntry
                    default: break
                    }
                    return outlined
                }
            }
        }
    }

    /// For a name in decoded values, the other names of such fields: Avro's aliases, and the name in a `.proto` file.
    public var synonyms: [String: [String]] {
        var (synonyms, known) = ([String: [String]](), [String: Set<String>]())
        // An Avro field stands here for each named type that it can hold, and once without a type.
        for field in types.joined() where field.names.count == 2 || field.names.count > 2 && field.type < 0 {
            var names = known.removeValue(forKey: field.names[0]) ?? []
            let new = field.names.dropFirst().filter { names.insert($0).inserted }
            synonyms[field.names[0], default: []] += new
            known[field.names[0]] = names
        }
        return synonyms
    }

    /// For each field, all names of the fields that lead to it and its own; nil if they are too many.
    public var paths: [[String]]? { places?.map(\.names) }

    /// nil if they are too many. A recursive type is entered twice, and a place can be listed more than once.
    public var places: [Place]? {
        var (places, byteCount) = ([Place](), 0)
        var pending = roots.map { (field: $0, above: Place(), outer: [Int]()) }
        for _ in 0..<Self.stepCountMax {
            guard let (field, above, outer) = pending.popLast() else { return places }
            guard outer.count < Self.depthMax, pending.count < Self.stepCountMax else { return nil }
            var place = Place(
                names: above.names + field.names, path: above.path + field.names.prefix(1), tags: field.tags)
            place.steps = field.names.isEmpty ? above.steps : above.steps + [field.names]
            place.isInPart = above.isInPart || field.isPart
            place.holdsText = field.holdsText && !place.isInPart
            place.isOpaque = field.isOpaque
            place.fullName = field.fullName ?? (["$"] + place.path).joined(separator: ".")
            let entered = outer + [field.type]
            byteCount = place.names.reduce(byteCount) { $0 + 16 + $1.utf8.count }
            guard byteCount <= Self.pathByteCountMax else { return nil }
            // JSON Schema can tag what a field refers to, or an array's items.
            if !field.names.isEmpty || !field.tags.isEmpty && !place.path.isEmpty { places.append(place) }
            guard outer.count(where: { $0 == field.type }) < 2, let inner = types[safe: field.type] else { continue }
            pending += inner.map { ($0, place, entered) }
        }
        return nil
    }

    /// The paths of the fields with certain tags. If the places are too many, each has only the field's own name.
    package func paths(tagged isWanted: ([String]) -> Bool) -> [[String]] {
        let tagged = types.joined().filter { !$0.tags.isEmpty && isWanted($0.tags) }
        guard !tagged.isEmpty else { return [] }
        return places?.filter { isWanted($0.tags) }.map(\.path) ?? tagged.map { [$0.names.first ?? "*"] }
    }

    /// The messages within those of the file that no other message has as a field.
    private static func parts(of types: ProtoTypes) -> Set<Int> {
        let inner = types.messages.indices.map { index in
            types.messages[index].fields.compactMap {
                if case .message(let type) = $0.type, type != index { type } else { nil }
            }
        }
        var pending = Set(types.ownMessages).subtracting(inner.joined()).sorted()
        var parts: Set<Int> = []
        while let message = pending.popLast() { pending += inner[message].filter { parts.insert($0).inserted } }
        return parts
    }

    /// Looks at the first few subschemas, since this is asked for every property.
    private static func holdsText(_ subschema: Int, in json: JSONSchema) -> Bool {
        var pending = [subschema][...]
        for _ in 0..<32 {
            guard let shape = pending.popFirst().flatMap({ json.subschemas[safe: $0] })?.shape else { break }
            switch shape {
            case .string(let rules) where rules.isTyped: return true
            case .array(let rules): pending += [rules.items].compactMap(\.self)
            case .reference(let target): pending.append(target)
            case .combined(_, let parts), .parts(let parts): pending += parts.prefix(32)
            default: break
            }
        }
        return false
    }

    private static func fields(of shape: JSONSubschema.Shape) -> [Field] {
        func unnamed(_ types: [Int?]) -> [Field] { types.compactMap { $0.map { Field(names: [], type: $0) } } }
        switch shape {
        case .object(let rules):
            return rules.properties.map { Field(names: [$0.rawValue], type: $1) }
                + unnamed(rules.patterns.map(\.schema) + rules.dependentSchemas.values.sorted())
                + unnamed([rules.additional])
        case .array(let rules): return unnamed(rules.prefix ?? []) + unnamed([rules.items, rules.additional])
        case .reference(let target): return unnamed([target])
        case .conditional(_, let then, let otherwise): return unnamed([then, otherwise])
        case .combined(_, let parts), .parts(let parts): return unnamed(parts)
        default: return []
        }
    }
}

extension AvroType {
    fileprivate var holdsText: Bool {
        switch form {
        case .primitive(let primitive): primitive == .string || primitive == .bytes
        case .array(let type), .map(let type): type.holdsText
        case .union(let branches): branches.contains(where: \.holdsText)
        case .named: false
        }
    }

    /// The definitions that the type is or holds, without those inside of them.
    fileprivate var namedTypes: [Int] {
        switch form {
        case .primitive: []
        case .array(let type), .map(let type): type.namedTypes
        case .union(let branches): branches.flatMap(\.namedTypes)
        case .named(let place): [place]
        }
    }
}
