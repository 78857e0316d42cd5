// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import RecordBatch
internal import SchemaRegistry
internal import Text

/// Makes the records of one request to `/events`.
struct EventMapping {
    private static let structuredHeader = RecordHeader("content-type", "application/cloudevents+json")
    /// Begins the path of a field in a CloudEvent's data.
    private static let dataPrefix = "data."

    private let schema: EventSchema?
    private let keyField: KeyField?
    private let keptHeaders: [RecordHeader]
    private let now: Timestamp
    private let budget: WorkBudget

    init(
        _ request: EventRequest, at now: Timestamp, _ schemas: inout TopicSchemas, _ rights: SchemaRights,
        _ budget: WorkBudget
    ) throws(EventRefusal) {
        schema = try schemas.latest(.value, recordName: request.query["recordName"], rights, budget)
        if let path = request.query["key"] {
            keyField = KeyField(
                path, schema: try schemas.latest(.key, recordName: request.query["keyRecordName"], rights, budget))
        } else {
            keyField = nil
        }
        keptHeaders = try request.keptHeaders()
        self.now = now
        self.budget = budget
    }

    /// Without a schema, a value is stored as it was sent, and its readers accept what common producers write. To
    /// encode it, the broker would have to choose between the values of a repeated name.
    var dialect: JSONDialect { schema == nil ? .lenient : .strict }

    func record(of json: JSONSlice) throws(EventRefusal) -> EventRecord {
        guard json.isObject || schema != nil else { throw .invalid("A record has to be a JSON object.") }
        let value = try schema?.encoded(json, budget)
        let key = try keyField?.key(from: keyField?.value(in: json, budget), budget)
        return record(key, value ?? json.bytes, keptHeaders)
    }

    /// Follows the Kafka binding of CloudEvents. A schema describes the data, so with one the mode is always binary.
    func record(of event: CloudEvent) throws(EventRefusal) -> EventRecord {
        let key = try key(of: event)
        guard let schema else {
            if let whole = event.structured { return record(key, whole.bytes, [Self.structuredHeader] + keptHeaders) }
            return record(key, event.data, event.headers(contentType: event.contentType) + keptHeaders)
        }
        let data = try event.jsonData(in: dialect, budget)
        // Only a sender in binary mode expects that an event without data deletes its key.
        guard data != nil || event.structured == nil else {
            throw .invalid("The topic has a schema, so the event needs data.", field: "data")
        }
        let headers = event.headers(contentType: schema.contentType) + keptHeaders
        guard let data else { return record(key, nil, headers) }
        return record(key, try schema.encoded(data, at: ["data"], budget), headers)
    }

    private func key(of event: CloudEvent) throws(EventRefusal) -> SharedBytes? {
        guard let field = keyField else { return nil }
        if field.path.hasPrefix(Self.dataPrefix) {
            guard let data = try event.jsonData(in: dialect, budget) else { return try field.key(from: nil, budget) }
            return try field.key(from: field.value(in: data, from: Self.dataPrefix.utf8.count, budget), budget)
        }
        if let attribute = event.attributes[field.path] { return try field.key(from: .string(attribute), budget) }
        // The binding maps this attribute only if the event has it.
        if field.path == "partitionkey" { return nil }
        throw .invalid(
            "The event has no attribute '\(field.path)'. For a field of its data, use ?key=data.\(field.path).",
            field: field.path)
    }

    private func record(_ key: SharedBytes?, _ value: SharedBytes?, _ headers: [RecordHeader]) -> EventRecord {
        EventRecord(record: Record(timestamp: now, key: key, value: value, headers: headers))
    }
}
