// SPDX-License-Identifier: Apache-2.0

package import Primitives
internal import Text

/// How a key or a value says what its bytes mean.
///
/// - SeeAlso: docs/contributing/decisions/0059-one-reader-of-records.md
package enum RecordFraming: Sendable {
    /// It names a schema of the registry, in its header if it has one and otherwise in its first bytes.
    case tagged(SchemaTag)
    /// Its schema header holds no tag, so no deserializer reads it.
    case invalidHeader
    /// `{"schema": …, "payload": …}`, as Kafka Connect's `JsonConverter` writes it.
    ///
    /// Only the schema and punctuation lie outside `payload`. The caller still has to parse the bytes inside it.
    case connect(ConnectSchema, payload: Range<Int>)
    /// It names no schema and fits the subject's latest version. Protobuf is the first message, without indexes.
    case untagged(ParsedSchema)
    case plain

    /// - Parameters:
    ///   - header: The record's last `__key_schema_id` or `__value_schema_id`.
    ///   - latest: The latest version of the part's subject. It is evaluated only if the content names no schema.
    package init(
        of content: SharedBytes, header: SharedBytes?, cache: inout ConnectSchemaCache,
        latest: @autoclosure () -> ParsedSchema? = nil
    ) {
        if let tag = SchemaTag(startOf: header ?? content) {
            self = .tagged(tag)
        } else if header != nil {
            self = .invalidHeader
        } else if let (schema, payload) = cache.split(content) {
            self = .connect(schema, payload: payload)
        } else if !content.isEmpty, let schema = latest(), schema.fits(untagged: content) {
            self = .untagged(schema)
        } else {
            self = .plain
        }
    }
}

extension ParsedSchema {
    /// Whether bytes without a tag can be taken for a value of this schema.
    ///
    /// JSON names its own fields, so it only has to open an object, and is neither parsed nor validated here.
    package func fits(untagged content: SharedBytes) -> Bool {
        var cursor = JSONCursor(content)
        let opensObject = cursor.take("{")
        var isJSON: Bool {
            var whole = JSONCursor(content)
            return opensObject && cursor.take("\"") && whole.skipValue() != nil && whole.isAtEnd
        }
        switch self {
        case .json: return opensObject
        case .avro(let schema):
            // Too many texts are also a valid number, string or run of bytes.
            guard schema.fields(of: schema.type) != nil, !isJSON else { return false }
            return (try? schema.validate(content)) != nil
        case .protobuf(let schema):
            // Many texts are a valid message that has only unknown fields.
            var reader = ByteReader(content)
            guard !isJSON, let message = try? schema.message([0]), let key = try? reader.readUnsignedVarint32(),
                schema.types.messages[message].fields.contains(where: { $0.number == key >> 3 })
            else { return false }
            return (try? ProtoReader(types: schema.types).check(content, as: message)) != nil
        }
    }
}
