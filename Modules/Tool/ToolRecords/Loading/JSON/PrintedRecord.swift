// SPDX-License-Identifier: Apache-2.0

import Primitives
import RecordBatch
import Text

/// A record that is read back from its `FoundRecord.document`.
struct PrintedRecord {
    private static let names = ["offset", "key", "keyEncoding", "value", "valueEncoding", "headers"]

    let key, value: SharedBytes?
    let timestamp: Timestamp?
    private(set) var headers: [RecordHeader] = []
    /// Whether the value is the JSON that the portal has made of the stored bytes.
    let isDecoded: Bool

    /// - Throws: A sentence that lacks the row as its subject.
    init(_ row: SharedBytes) throws(Failure) {
        guard let json = Self.document(row), case .array(let printedHeaders)? = json["headers"] else {
            throw Failure(
                "is not a record as `topic consume --output json` prints it", advice: ["For values: --input jsonl"])
        }
        let storedKey = try Self.bytes("key", in: json)
        value = try Self.bytes("value", in: json)
        timestamp = json["timestamp"].flatMap { Int64($0.text) }.flatMap { $0 < 0 ? nil : Timestamp($0) }
        isDecoded =
            json["valueSchema"]?["guid"] == JSONValue.null
            && json["valueDecoded"] == json["value"]?.stringValue.flatMap { try? JSONValue(parsing: $0) }
        // The encoder takes the key of such a record as people write it.
        key = isDecoded ? json["keyDecoded"]?.stringValue.map { SharedBytes($0) } ?? storedKey : storedKey
        for header in printedHeaders {
            headers.append(
                RecordHeader(
                    key: try Self.bytes("name", in: header) ?? .empty, value: try Self.bytes("value", in: header)))
        }
    }

    static func isOne(_ row: SharedBytes) -> Bool { document(row) != nil }

    private static func document(_ row: SharedBytes) -> JSONValue? {
        guard let json = try? JSONValue(parsing: row), names.allSatisfy({ json[$0] != nil }) else { return nil }
        return json
    }

    private static func bytes(_ name: String, in json: JSONValue) throws(Failure) -> SharedBytes? {
        switch (json[name], json[name + "Encoding"]?.stringValue) {
        case (.null?, _): return nil
        case (.string(let text)?, "utf8"): return SharedBytes(text)
        case (.string(let text)?, "base64"): if let bytes = Base64.decode(text) { return SharedBytes(bytes) }
        default: break
        }
        throw Failure("has a '\(name)' that is not written as its '\(name)Encoding' says")
    }
}
