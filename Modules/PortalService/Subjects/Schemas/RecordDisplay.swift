// SPDX-License-Identifier: Apache-2.0

internal import MyelinClient
package import Primitives
internal import RecordBatch
internal import SchemaRegistry
internal import Tenancy
internal import Text

/// A record prepared for display.
package struct SeenRecord: Sendable {
    package var partition: Int32
    package var offset: Int64
    package var timestamp: Timestamp
    /// Masked fields are hidden here and in the value.
    package var key: String?
    /// nil for a tombstone.
    package var value: String?
}

/// Turns records into text: as JSON where they name a schema that the account may read, and with fields masked.
struct RecordDisplay: Sendable {
    private static let textLengthMax = 4_000

    private let mask: FieldMask
    private var schemas: [SchemaTag: (schema: ParsedSchema, synonyms: [String: [String]])] = [:]

    /// Fetches the schemas that `records` name. A record whose schema does not arrive in time is shown undecoded.
    init(for records: [ConsumerRecord], of topic: OwnedTopic, registry: VisibleRegistry) async {
        mask = FieldMask(topic.maskedFields)
        let deadline = ContinuousClock.now + ClusterEnvironment.registryTimeout
        for tag in Set(records.flatMap { record in RecordPart.allCases.compactMap { record.tagged($0)?.tag } }) {
            let schema = try? await registry.environment.askRegistry(until: deadline) {
                try await registry.schema(tag, in: topic.name)
            }
            schemas[tag] = schema.map { ($0, SchemaOutline(of: $0).synonyms) }
        }
    }

    func seen(_ record: ConsumerRecord) -> SeenRecord {
        let (key, value) = mask.showing(key: content(.key, of: record), value: content(.value, of: record))
        return SeenRecord(
            partition: record.partition.partition.rawValue, offset: record.offset.rawValue, timestamp: record.timestamp,
            key: key.map { String($0.prefix(Self.textLengthMax)) },
            value: value.map { String($0.prefix(Self.textLengthMax)) })
    }

    private func content(_ part: RecordPart, of record: ConsumerRecord) -> FieldMask.Content? {
        guard let (tag, payload) = record.tagged(part), let (schema, synonyms) = schemas[tag],
            let value = try? schema.plainValue(of: payload)
        else { return (part == .key ? record.key : record.value).map { .undecoded($0.array) } }
        return .decoded(value, synonyms: synonyms)
    }
}

extension ConsumerRecord {
    /// The schema that the key or the value names, in a header or in its first bytes, and the bytes that follow the
    /// tag.
    fileprivate func tagged(_ part: RecordPart) -> (tag: SchemaTag, payload: [UInt8])? {
        guard let bytes = part == .key ? key : value else { return nil }
        let name = SharedBytes(part == .key ? SchemaTag.keyHeader : SchemaTag.valueHeader)
        let whole = (headers.last { $0.key == name }?.value?.array ?? []) + bytes.array
        return SchemaTag(leading: whole).map { ($0, Array(whole.dropFirst($0.byteCount))) }
    }
}
