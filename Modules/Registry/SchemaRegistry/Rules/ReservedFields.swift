// SPDX-License-Identifier: Apache-2.0

internal import Text

/// The names that a schema's metadata keeps from its top-level fields. The config `validateFields` enforces them.
struct ReservedFields {
    private static let property = "confluent:reserved"

    private let names: Set<String>

    init(of metadata: SchemaMetadata) {
        let entries = (metadata.properties[Self.property] ?? "").split(separator: ",").map { entry in
            String(entry.drop(while: \.isWhitespace).reversed().drop(while: \.isWhitespace).reversed())
        }
        names = Set(entries).subtracting([""])
    }

    /// Why a version with these names and this schema may not follow one with `previous`; empty if it may.
    func objections(to schema: ParsedSchema, after previous: ReservedFields?) -> [String] {
        let released = (previous?.names ?? []).subtracting(names).sorted()
        return released.map { "The field '\($0)' is reserved, so the property '\(Self.property)' has to keep it." }
            + names.intersection(schema.topLevelFields).sorted().map {
                "The schema has the field '\($0)', which the property '\(Self.property)' reserves."
            }
    }
}

extension ParsedSchema {
    /// As in Confluent's registry, those of all outermost messages of a Protobuf file count, except for their oneofs.
    fileprivate var topLevelFields: [String] {
        switch self {
        case .avro(let avro):
            guard case .named(let place) = avro.type.form, case .record(let fields, _) = avro.definitions[place].body
            else { return [] }
            return fields.map(\.name)
        case .json(let json):
            guard case .object(let properties)? = json.document["properties"] else { return [] }
            return properties.map(\.name)
        case .protobuf(let protobuf): return protobuf.file.messages.flatMap(\.fields).map(\.name)
        }
    }
}
