// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import RecordBatch
internal import Text

/// The status and the JSON body that answer a request.
public struct EventAnswer: Sendable {
    public var status: Int
    public var body: [UInt8]

    /// Answers a request of which nothing was written.
    public init(refusing refusal: EventRefusal, _ call: EventCall) {
        status = refusal.status
        body = Array("\(Self.json(of: refusal, call).text)\n".utf8)
    }

    /// - Parameter outcomes: One for each of `records`.
    public init(
        to request: EventRequest, records: [Result<EventRecord, EventRefusal>],
        outcomes: [Result<StoredEvent, EventRefusal>]
    ) {
        precondition(records.count == outcomes.count, "\(outcomes.count) outcomes for \(records.count) records")
        switch request.call {
        case .events: self.init(offsetsOf: outcomes)
        case .restProxy(let cluster):
            self.init(
                reports: zip(records, outcomes).lazy.map { record, outcome in
                    do throws(EventRefusal) {
                        return try Self.report(of: record.get(), outcome.get(), cluster: cluster, topic: request.topic)
                    } catch {
                        return Self.json(of: error, request.call)
                    }
                })
        }
    }

    /// Writes the text directly, since a tree for each offset would cost as much as reading the record.
    private init(offsetsOf outcomes: [Result<StoredEvent, EventRefusal>]) {
        var writer = ByteWriter(capacity: 16 + 36 * outcomes.count)
        var failure: EventRefusal?
        writer.writeUTF8(#"{"offsets":["#)
        for (index, outcome) in outcomes.enumerated() {
            if index > 0 { writer.writeUTF8(",") }
            switch outcome {
            case .success(let stored):
                writer.writeUTF8(#"{"partition":"#)
                writer.writeUTF8(String(stored.partition))
                writer.writeUTF8(#","offset":"#)
                writer.writeUTF8(String(stored.offset))
                writer.writeUTF8("}")
            case .failure(let refusal):
                writer.writeUTF8("null")
                failure = failure ?? refusal.about(record: index)
            }
        }
        // The failure's members continue the object that is open.
        writer.writeUTF8(failure.map { "],\(Self.json(of: $0, .events).text.dropFirst())\n" } ?? "]}\n")
        status = failure?.status ?? 200
        body = writer.bytes
    }

    private init(reports: some Sequence<JSONValue>) {
        status = 200
        body = reports.flatMap { "\($0.text)\r\n".utf8 }
    }

    private static func report(of event: EventRecord, _ stored: StoredEvent, cluster: String, topic: String)
        -> JSONValue
    {
        JSONValue(omittingEmpty: [
            "error_code": 200, "cluster_id": .string(cluster), "topic_name": .string(topic),
            "partition_id": JSONValue(stored.partition), "offset": JSONValue(stored.offset),
            "timestamp": .string(TimeText.format(stored.timestamp)),
            "key": event.keyEncoding?.report(of: event.record.key),
            "value": event.valueEncoding?.report(of: event.record.value),
        ])
    }

    private static func json(of refusal: EventRefusal, _ call: EventCall) -> JSONValue {
        let code = JSONValue(refusal.status)
        guard call == .events else {
            // Clients of the REST Proxy know only these two members.
            let place = refusal.field.map { "\($0): " } ?? ""
            return ["error_code": code, "message": .string(place + refusal.message)]
        }
        return JSONValue(omittingEmpty: [
            "error_code": code, "message": .string(refusal.message), "record": refusal.record.map { JSONValue($0) },
            "field": refusal.field.map(JSONValue.string),
        ])
    }
}
