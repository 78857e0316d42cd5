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
        let latest = latest
        let isMaskable = latest?.format == .json || masksUntaggedProtobuf
        let candidate = isMaskable || !masks.hasMasks ? latest?.schema?.parsed : nil
        switch (RecordFraming(of: value, header: nil, cache: &connectSchemas, latest: candidate), latest) {
        case (.connect(let schema, let place), _):
            return source(embedded: schema, byteCount: value.count - place.count).map {
                FramedValue(source: $0, payload: value.slice(from: place.lowerBound, count: place.count))
            }
        case (.untagged(let schema), let latest?):
            var framed = FramedValue(
                source: latest, payload: value, isAssumed: latest.format != .json, isMaskable: isMaskable)
            if case .protobuf(let protobuf) = schema { framed.variant = (try? protobuf.message([0])) ?? 0 }
            guard let branches = latest.branches else { return framed }
            var cursor = AvroCursor(value)
            guard let branch = try? cursor.readIndex(below: branches.count) else { return nil }
            framed.variant = branch
            framed.payload = value.slice(from: cursor.position, count: value.count - cursor.position)
            return framed
        case (.plain, let latest?) where latest.format == .json && !latest.plan.nodes[latest.root].kind.isRecord:
            return (try? JSONRow.document(in: value)).map { FramedValue(source: latest, payload: value, document: $0) }
        default:
            let start = Self.envelopeStart
            guard value.count > start.count, value.slice(from: 0, count: start.count) == start,
                let document = (try? JSONRow.document(in: value)) ?? PlainJSON.document(in: value),
                ChangeEvent(document) != nil
            else { return nil }
            return FramedValue(source: schemalessEnvelope, payload: value, document: document)
        }
    }
}
