// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import RecordBatch
internal import SchemaRegistry
internal import Text

/// One record of the produce call of Confluent's REST Proxy API v3.
struct ProxyRecord {
    /// The last millisecond of the year 9999.
    private static let timestampMax = Timestamp(253_402_300_799_999)

    private let partition: Int32?
    private let headers: [RecordHeader]
    private let key: ProxyPart?
    private let value: ProxyPart?
    private let timestamp: Timestamp?

    init(_ json: JSONValue) throws(EventRefusal) {
        do throws(ParseError) {
            let fields = try JSONFields(json, allowing: ["partition_id", "headers", "key", "value", "timestamp"])
            partition = try fields.integer("partition_id")
            headers = try fields.list("headers", Self.header)
            key = try fields.value("key", ProxyPart.init)
            value = try fields.value("value", ProxyPart.init)
            timestamp = try fields.value("timestamp", Self.timestamp)
        } catch {
            let path = error.path.split(separator: "/").joined(separator: ".")
            throw .malformed(error.message, field: path.isEmpty ? nil : path)
        }
    }

    func encoded(at now: Timestamp, by schemas: inout TopicSchemas, _ rights: SchemaRights, _ budget: WorkBudget)
        throws(EventRefusal) -> EventRecord
    {
        let key = try key?.encoded(as: .key, by: &schemas, rights, budget)
        let value = try value?.encoded(as: .value, by: &schemas, rights, budget)
        var event = EventRecord(
            record: Record(timestamp: timestamp ?? now, key: key?.bytes, value: value?.bytes, headers: headers),
            partition: partition)
        event.keyEncoding = key?.encoding
        event.valueEncoding = value?.encoding
        return event
    }

    private static func header(_ json: JSONValue) throws(ParseError) -> RecordHeader {
        let fields = try JSONFields(json, allowing: ["name", "value"])
        guard let name = try fields.text("name") else { throw ParseError("A header needs a name.") }
        return RecordHeader(key: SharedBytes(name), value: try fields.value("value", JSONFields.base64))
    }

    private static func timestamp(_ json: JSONValue) throws(ParseError) -> Timestamp {
        guard let time = json.stringValue.flatMap(TimeText.parse), (Timestamp(0)...timestampMax).contains(time) else {
            throw ParseError("A time after 1970 such as '2026-01-31T12:00:00Z' is expected.")
        }
        return time
    }
}

extension JSONFields {
    /// Refuses other members, since a misspelled `value` or `data` would make a tombstone.
    init(_ json: JSONValue, allowing names: [String]) throws(ParseError) {
        if case .object(let members) = json, let other = members.first(where: { !names.contains($0.name) }) {
            throw ParseError("The member '\(other.name)' is unknown. Use \(names.joined(separator: ", ")).")
        }
        try self.init(json)
    }

    static func base64(_ json: JSONValue) throws(ParseError) -> SharedBytes {
        guard let bytes = json.stringValue.flatMap(Base64.decode) else {
            throw ParseError("Bytes in base64 are expected.")
        }
        return SharedBytes(bytes)
    }
}
