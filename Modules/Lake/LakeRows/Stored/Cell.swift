// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import RecordPrivacy
internal import SchemaRegistry
internal import Text

/// A part of a row as JSON, with what it holds within its strings and bytes.
struct Cell {
    private let json: JSONValue

    init(_ json: JSONValue) { self.json = json }

    /// The stretches of text in bytes whose format is not known.
    static func texts(in bytes: [UInt8]) -> [JSONValue] {
        String(decoding: bytes, as: UTF8.self).unicodeScalars.split { $0.value < 0x20 || $0 == "\u{fffd}" }
            .filter { $0.count >= 4 }.map { .string(String($0)) }
    }

    var objectMembers: [JSONMember] { if case .object(let members) = json { members } else { [] } }

    /// The type's URL, if this is a `google.protobuf.Any` with content.
    var packedType: String? {
        guard objectMembers.count == 2, json["value"]?.stringValue?.isEmpty == false else { return nil }
        return json["type_url"]?.stringValue
    }

    /// Whether it has fields that JSON does not show.
    var hasNestedRecord: Bool {
        switch json {
        case .null, .boolean, .number: false
        case .string(let text): text.hasPrefix("AA") && Base64.decode(text).flatMap(NestedRecords.schemaID) != nil
        case .array(let elements): elements.contains(where: { Cell($0).hasNestedRecord })
        case .object(let members): packedType != nil || members.contains(where: { Cell($0.value).hasNestedRecord })
        }
    }

    /// Its strings and numbers, also those of documents in strings and in Base64.
    func scalars(depth: Int = 0) -> [JSONValue] {
        switch json {
        case .null, .boolean: return []
        case .number: return [json]
        case .array(let elements): return elements.flatMap { Cell($0).scalars(depth: depth) }
        case .object(let members): return members.flatMap { Cell($0.value).scalars(depth: depth) }
        case .string(let text):
            guard depth < MaskedTopic.embeddingCountMax else { return [json] }
            if text.utf8.contains(UInt8(ascii: "{")), let inner = try? JSONValue(record: SharedBytes(text)) {
                return Cell(inner).scalars(depth: depth + 1)
            }
            return [json]
                + Self.texts(in: Base64.decodeCanonical(text) ?? []).flatMap { Cell($0).scalars(depth: depth + 1) }
        }
    }

    /// The object with this member in place of any that has its name.
    func setting(_ name: String, to value: JSONValue) -> JSONValue {
        guard json[name] != nil else { return json.adding([name: value]) }
        return .object(objectMembers.map { $0.name == name ? JSONMember(name, value) : $0 })
    }
}
