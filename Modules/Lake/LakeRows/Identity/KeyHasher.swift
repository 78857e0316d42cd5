// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import SchemaRegistry
internal import Text

/// Computes `_key_hash` from what a key means. Tables keep these hashes, so the rules must never change.
struct KeyHasher {
    private let key: UInt128
    private var connectSchemas = ConnectSchemaCache()

    init(secret: UInt128) { key = RowIdentity.key(for: "keys", from: secret) }

    /// - Parameter stored: What an unmasked row has in `_key`, or else in `_key_bytes`.
    /// - Returns: Nil for Connect's JSON with a null payload.
    mutating func hash(of stored: SharedBytes) -> UInt128? {
        meaning(of: stored).map { SubjectHash.hash(of: $0, under: key) }
    }

    private mutating func meaning(of stored: SharedBytes) -> SharedBytes? {
        guard Self.mayHaveOtherSpellings(stored) else { return stored }
        var text = stored
        // A row of version 0.4.0 has the embedded schema too.
        if case .connect(_, let place) = RecordFraming(of: stored, header: nil, cache: &connectSchemas) {
            text = stored.slice(from: place.lowerBound, count: place.count)
        }
        guard let document = try? JSONRow.document(in: text) else { return stored }
        return document == .null ? nil : SharedBytes(document.stringValue ?? Self.normalized(document).text)
    }

    /// Spares a plain key, and the usual object with one field, from being parsed.
    private static func mayHaveOtherSpellings(_ text: SharedBytes) -> Bool {
        guard !text.isEmpty, text[0] == UInt8(ascii: "{") else { return false }
        return (1..<text.count).contains { index in
            let byte = text[index]
            return byte <= 0x20 || byte >= 0x7f || byte == UInt8(ascii: ",") || byte == UInt8(ascii: "\\")
                || byte == UInt8(ascii: "n") && text[index - 1] == UInt8(ascii: ":")
        }
    }

    /// A new version of a schema may reorder the fields, or add an optional one.
    private static func normalized(_ value: JSONValue) -> JSONValue {
        switch value {
        case .array(let elements): return .array(elements.map(normalized))
        case .object(let members):
            let present = members.filter { $0.value != .null }.map { JSONMember($0.name, normalized($0.value)) }
            return .object(present.sorted { $0.name.utf8.lexicographicallyPrecedes($1.name.utf8) })
        default: return value
        }
    }
}
