// SPDX-License-Identifier: Apache-2.0

package import Primitives
internal import Synchronization
package import Text

/// Reads keys and values of every framing as JSON, with the schemas that have been looked up so far.
///
/// The caller asks `missing` before it reads a part, fetches that schema from a registry, and calls `note`.
package struct RecordSchemas: Sendable {
    /// A key or a value as its schema reads it.
    package struct Decoded: Sendable {
        enum Writer: Sendable {
            /// - Parameter message: Which of a Protobuf schema's messages the value is.
            case registered(ParsedSchema, message: Int?)
            case embedded(ConnectSchema)
        }

        /// In the JSON encoding of its format. For Connect's JSON, it is the payload as it is stored.
        package let value: JSONValue
        /// Nil if the schema is embedded, or is the subject's latest version.
        package let tag: SchemaTag?
        /// For a name in `value`, the other names that the schema gives the field.
        package let synonyms: [String: [String]]
        let writer: Writer

        package var format: SchemaFormat {
            if case .registered(let schema, _) = writer { schema.format } else { .json }
        }
        package var connectSchema: ConnectSchema? { if case .embedded(let schema) = writer { schema } else { nil } }
    }

    package enum Reading: Sendable {
        case decoded(Decoded)
        /// Text, JSON or bytes to which no schema applies.
        case plain
        /// A binary key, as people write it in its topic's `KeyFormat`.
        case formatted(String)
        case failed(DecodingFailure)
    }

    /// A tag that has to be looked up before a record can be read.
    package struct Missing: Equatable, Sendable {
        package let tag: SchemaTag
        package let part: RecordPart
    }

    private struct Entry {
        let schema: ParsedSchema
        let synonyms: [String: [String]]
        let encrypted: EncryptedFields?

        init(_ schema: ParsedSchema, encrypting encrypted: EncryptedFields? = nil) {
            self.schema = schema
            self.encrypted = encrypted
            synonyms = SchemaOutline(of: schema).synonyms
        }
    }

    /// Copies of a reader share it, since it changes no result.
    private final class Embedded: Sendable {
        let cache = Mutex(ConnectSchemaCache())
    }

    /// Binary numbers often look like tags. After so many in a row that name no schema, no more are looked up.
    static let missCountMax = 100
    private static let entryCountMax = 10_000

    /// Holds nil for a tag that names no schema.
    private var entries: [SchemaTag: Entry?] = [:]
    private var latest: [RecordPart: Entry] = [:]
    private var missCounts: [RecordPart: Int] = [:]
    private var ownKeyTags: Set<SchemaTag> = []
    private let embedded = Embedded()
    private let appliesLogicalTypes: Bool
    /// For `.auto`, the caller has to tell `note(ownKeyTag:)`.
    package var keyFormat = KeyFormat.schema

    /// - Parameter appliesLogicalTypes: False leaves decimals as bytes, and dates and times as numbers.
    package init(appliesLogicalTypes: Bool = true) { self.appliesLogicalTypes = appliesLogicalTypes }

    // MARK: Looking up

    /// Nil if the tag has been looked up, or is not worth it.
    package func missing(_ tag: SchemaTag, for part: RecordPart) -> Missing? {
        if case .id(let id) = tag, id.rawValue < 0 { return nil }
        guard entries.index(forKey: tag) == nil, missCounts[part, default: 0] < Self.missCountMax else { return nil }
        return Missing(tag: tag, part: part)
    }

    /// - Parameter schema: Nil if the tag names no schema that the reader may see.
    package mutating func note(_ schema: ParsedSchema?, encrypting fields: EncryptedFields? = nil, for missing: Missing)
    {
        if entries.count >= Self.entryCountMax { entries.removeAll() }
        entries[missing.tag] = .some(schema.map { Entry($0, encrypting: fields) })
        missCounts[missing.part] = schema == nil ? missCounts[missing.part, default: 0] + 1 : 0
    }

    /// Notes that a subject connects a schema with the topic's keys.
    package mutating func note(ownKeyTag tag: SchemaTag) { ownKeyTags.insert(tag) }

    /// Sets the schema for parts that name none. With another writer's schema, Avro and Protobuf can show a value under
    /// the wrong name, so a caller with masks must not set those.
    package mutating func note(latest schema: ParsedSchema?, of part: RecordPart) {
        latest[part] = schema.map { Entry($0) }
    }

    /// Nil if the tag has not been looked up, or names no schema.
    package func schema(_ tag: SchemaTag) -> ParsedSchema? { (entries[tag] ?? nil)?.schema }

    package func encryptedFields(_ tag: SchemaTag) -> EncryptedFields? { (entries[tag] ?? nil)?.encrypted }

    // MARK: Reading

    /// - Parameter header: The record's last `__key_schema_id` or `__value_schema_id`.
    package func read(_ part: RecordPart, _ content: SharedBytes, header: SharedBytes?, _ budget: WorkBudget?)
        -> Reading
    {
        if part == .key, header == nil {
            if let text = keyFormat.text(of: content) { return .formatted(text) }
            if let tag = SchemaTag(startOf: content),
                !keyFormat.decodes(content, isSchemaOfTopic: ownKeyTags.contains(tag))
            {
                return .plain
            }
        }
        let latest = latest[part]
        let framing = embedded.cache.withLock {
            RecordFraming(of: content, header: header, cache: &$0, latest: latest?.schema)
        }
        do throws(ParseError) {
            switch framing {
            case .tagged(let tag):
                guard let entry = entries[tag] ?? nil else {
                    if header == nil, Self.isBinaryNumber(part, content, tag) { return .plain }
                    return .failed(entries.index(forKey: tag) == nil ? .notLookedUp : .unknownSchema)
                }
                // Ciphertext can be a valid value by chance.
                if entry.encrypted?.encryptsPayload == true { return .failed(.encrypted) }
                // The indexes of a Protobuf message follow the tag, also into a header.
                return .decoded(try decode(content, after: header ?? .empty, tag: tag, by: entry, budget))
            case .invalidHeader: return .failed(.invalidHeader)
            case .connect(let schema, let place):
                let payload = content.slice(from: place.lowerBound, count: place.count)
                let value = try JSONValue(parsing: payload.array, budget: budget)
                return .decoded(Decoded(value: value, tag: nil, synonyms: [:], writer: .embedded(schema)))
            case .untagged(let schema):
                let indexes: SharedBytes = schema.format == .protobuf ? [0] : .empty
                return .decoded(try decode(content, after: indexes, tag: nil, by: latest ?? Entry(schema), budget))
            case .plain:
                let isReadable = latest == nil || String(validating: content.array, as: UTF8.self) != nil
                return isReadable ? .plain : .failed(.noSchemaID)
            }
        } catch {
            return .failed(budget?.refusal == nil ? .mismatch(error) : .tooLarge)
        }
    }

    /// The first field that a part's schema encrypts, and whose value cannot be ciphertext. It is
    /// `EncryptedFields.anyName` for a whole payload.
    package func clearTextField(in content: SharedBytes, header: SharedBytes?) -> String? {
        guard let tag = SchemaTag(startOf: header ?? content), let entry = entries[tag] ?? nil,
            case .success(let check) = entry.encrypted?.ciphertext
        else { return nil }
        let rest = ((header?.array ?? []) + content.array).dropFirst(tag.byteCount)
        let hasIndexes = entry.schema.format == .protobuf
        guard let (indexes, start) = hasIndexes ? try? ProtobufSchema.messageIndexes(in: rest) : ([], 0) else {
            return nil
        }
        do {
            try check.check(SharedBytes(Array(rest.dropFirst(start))), message: indexes)
        } catch {
            if case .clearText(let field) = error { return String((field ?? EncryptedFields.anyName).prefix(200)) }
        }
        return nil
    }

    private func decode(
        _ content: SharedBytes, after prefix: SharedBytes, tag: SchemaTag?, by entry: Entry, _ budget: WorkBudget?
    ) throws(ParseError) -> Decoded {
        // The payload is copied twice, and its strings once more.
        let byteCount = 3 * (prefix.count + content.count)
        try budget?.require(steps: 1 + byteCount / 16, bytes: byteCount)
        let payload = (prefix.array + content.array).dropFirst(tag?.byteCount ?? 0)
        let value =
            try appliesLogicalTypes
            ? entry.schema.plainValue(of: payload, budget: budget)
            : entry.schema.decode(payload: payload, budget: budget)
        var message: Int?
        if case .protobuf(let schema) = entry.schema {
            message = try schema.message(ProtobufSchema.messageIndexes(in: payload).0)
        }
        return Decoded(
            value: value, tag: tag, synonyms: entry.synonyms, writer: .registered(entry.schema, message: message))
    }

    /// Whether a part whose tag names no schema is more likely a number or a UUID. Ids stay far below 2^24.
    private static func isBinaryNumber(_ part: RecordPart, _ content: SharedBytes, _ tag: SchemaTag) -> Bool {
        if case .id(let id) = tag, !(1..<1 << 24).contains(id.rawValue) { return true }
        return part == .key && KeyFormat.mayBeBinary(content)
    }
}
