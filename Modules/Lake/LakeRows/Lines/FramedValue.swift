// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import RecordPrivacy
internal import SchemaRegistry
internal import ShapeInference
internal import Text

/// A key or value with the schema by which it is read.
struct FramedValue {
    let source: SourceSchema
    /// Which of the schema's types it is.
    var variant = 0
    var payload: SharedBytes
    /// The payload, if it is parsed already.
    var document: JSONValue?
    /// Whether it is read by the guess that the latest version has written it.
    var isAssumed = false
    /// Whether the masker would make the same guess.
    var isMaskable = true
}

extension TablePlans {
    /// Debezium writes this field first. The test spares other JSON from being parsed.
    private static let envelopeStart = SharedBytes(#"{"before":"#)

    /// The payload of a key in Connect's JSON.
    func connectPayload(ofKey key: SharedBytes) -> JSONValue? {
        guard let place = connectSchemas.split(key)?.payload else { return nil }
        return try? JSONRow.document(in: key.slice(from: place.lowerBound, count: place.count))
    }

    /// Whether a table that infers columns does so for a value without a schema id, given what `frame` has found.
    func isPlain(_ value: SharedBytes, _ framed: FramedValue?) -> Bool {
        // Connect's JSON is left without columns under some masks.
        guard let source = framed?.source else { return !masks.hasMasks || connectSchemas.split(value) == nil }
        return source.format == .json && source.schema != nil
    }

    /// Finds a schema for a value without a schema id; nil if there is none.
    func frame(untagged value: SharedBytes) -> FramedValue? {
        guard let latest else {
            guard let (schema, place) = connectSchemas.split(value) else { return frame(event: value) }
            return frame(value, embedding: schema, payload: place)
        }
        let isMaskable = latest.format == .json || masksUntaggedProtobuf
        let candidate = isMaskable || !masks.hasMasks ? latest.schema?.parsed : nil
        switch RecordFraming(of: value, header: nil, cache: &connectSchemas, latest: candidate) {
        case .connect(let schema, let place): return frame(value, embedding: schema, payload: place)
        case .untagged(let schema):
            var framed = FramedValue(
                source: latest, payload: value, isAssumed: latest.format != .json, isMaskable: isMaskable)
            if case .protobuf(let protobuf) = schema { framed.variant = (try? protobuf.message([0])) ?? 0 }
            guard let branches = latest.branches else { return framed }
            var cursor = AvroCursor(value)
            guard let branch = try? cursor.readIndex(below: branches.count) else { return nil }
            framed.variant = branch
            framed.payload = value.slice(from: cursor.position, count: value.count - cursor.position)
            return framed
        case .plain where latest.format == .json && !latest.plan.nodes[latest.root].kind.isRecord:
            return (try? JSONRow.document(in: value)).map { FramedValue(source: latest, payload: value, document: $0) }
        default: return frame(event: value)
        }
    }

    private func frame(_ value: SharedBytes, embedding schema: ConnectSchema, payload: Range<Int>) -> FramedValue? {
        source(embedded: schema, byteCount: value.count - payload.count).map {
            FramedValue(source: $0, payload: value.slice(payload))
        }
    }

    /// Nil unless the value is a change event of Debezium without a schema.
    private func frame(event value: SharedBytes) -> FramedValue? {
        let start = Self.envelopeStart
        guard value.count > start.count, (0..<start.count).allSatisfy({ value[$0] == start[$0] }),
            let document = (try? JSONRow.document(in: value)) ?? PlainJSON.document(in: value),
            ChangeEvent(document) != nil
        else { return nil }
        return FramedValue(source: schemalessEnvelope, payload: value, document: document)
    }
}
