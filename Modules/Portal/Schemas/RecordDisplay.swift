// SPDX-License-Identifier: Apache-2.0

internal import MyelinClient
internal import PortalAPI
internal import Primitives
internal import RecordBatch
internal import SchemaRegistry
internal import Tenancy
internal import Text

/// A record prepared for display.
struct SeenRecord: Sendable {
    var partition: Int32
    var offset: Int64
    var timestamp: Timestamp
    var key: String?
    /// Masked fields are hidden. nil for a tombstone.
    var value: String?
}

/// Turns records into text: as JSON where they name a schema that the account may read, and with fields masked.
struct RecordDisplay: Sendable {
    private static let textLengthMax = 4_000
    private static let mask = "•••"

    private let maskedFields: [String]
    private var schemas: [SchemaTag: ParsedSchema] = [:]

    /// Fetches the schemas that `records` name. A record whose schema does not arrive in time is shown undecoded.
    init(for records: [ConsumerRecord], of topic: OwnedTopic, registry: VisibleRegistry) async {
        maskedFields = topic.maskedFields
        let deadline = ContinuousClock.now + ClusterEnvironment.registryTimeout
        for tag in Set(records.flatMap { record in RecordPart.allCases.compactMap { record.tagged($0)?.tag } }) {
            schemas[tag] = try? await registry.environment.askRegistry(until: deadline) {
                try await registry.schema(tag, in: topic.name)
            }
        }
    }

    func seen(_ record: ConsumerRecord) -> SeenRecord {
        let key = decoded(.key, of: record) ?? record.keyText
        let value = decoded(.value, of: record) ?? record.valueText.map(masked)
        return SeenRecord(
            partition: record.partition.partition.rawValue, offset: record.offset.rawValue, timestamp: record.timestamp,
            key: key.map { String($0.prefix(Self.textLengthMax)) },
            value: value.map { String($0.prefix(Self.textLengthMax)) })
    }

    private func decoded(_ part: RecordPart, of record: ConsumerRecord) -> String? {
        guard let (tag, payload) = record.tagged(part), let value = try? schemas[tag]?.decode(payload: payload) else {
            return nil
        }
        // Protobuf's JSON calls the field `card_number` `cardNumber`, and users may have named it either way.
        func folded(_ name: String) -> String { name.lowercased().filter { $0 != "_" } }
        let names = Set(maskedFields.map(folded))
        return value.masking(with: Self.mask) { names.contains(folded($0)) }.text
    }

    /// Text that is not JSON is hidden entirely, because the masked fields cannot be located in it.
    private func masked(_ text: String) -> String {
        guard !maskedFields.isEmpty else { return text }
        guard let value = try? JSONValue(parsing: text) else { return Self.mask }
        return value.masking(with: Self.mask, where: Set(maskedFields).contains).text
    }
}

extension JSONValue {
    /// Replaces the values of the chosen members at any depth.
    fileprivate func masking(with mask: String, where isMasked: (String) -> Bool) -> JSONValue {
        switch self {
        case .null, .boolean, .number, .string: self
        case .array(let values): .array(values.map { $0.masking(with: mask, where: isMasked) })
        case .object(let members):
            .object(
                members.map {
                    JSONMember(
                        $0.name, isMasked($0.name) ? .string(mask) : $0.value.masking(with: mask, where: isMasked))
                })
        }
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
