// SPDX-License-Identifier: Apache-2.0

package import Primitives
package import RecordBatch
package import SchemaRegistry
package import Text

/// A record and where it was found.
package struct FoundRecord: Sendable {
    package let topic: String
    package let partition: PartitionIndex
    package let record: Record
    /// A binary key, as people write it in its topic's `KeyFormat`.
    package var keyText: String?
    package internal(set) var decodedKey: DecodedPart?
    package internal(set) var decodedValue: DecodedPart?
    /// Why a value that seems to have a schema was not decoded.
    package internal(set) var valueFailure: DecodingFailure?

    package init(topic: String, partition: PartitionIndex, record: Record) {
        self.topic = topic
        self.partition = partition
        self.record = record
    }

    /// For a value that the portal has already turned into JSON.
    package mutating func markValueDecoded(from format: SchemaFormat, encrypting names: [String] = []) {
        let json = record.value.flatMap { try? JSONValue(parsing: $0.array) }
        decodedValue = json.map { DecodedPart(tag: nil, format: format, json: $0, encryptedNames: names) }
    }

    /// Tells the user which fields of the printed records are encrypted; nil if none is.
    package static func note(onEncrypted names: [String]) -> String? {
        let listed = Set(names).sorted().map { $0 == EncryptedFields.anyName ? "the whole content" : $0 }
        return listed.isEmpty ? nil : "encrypted, and shown as ciphertext: \(listed.joined(separator: ", "))"
    }
}

extension FoundRecord {
    /// The stored bytes are always there, so that a program can copy the record; what a schema makes of them is added.
    package var document: JSONValue {
        guard case .object(let stored) = storedDocument else { preconditionFailure("a record has fields") }
        let key = decodedKey?.fields(of: "key") ?? keyText.map { [JSONMember("keyDecoded", .string($0))] } ?? []
        return .object(stored + key + (decodedValue?.fields(of: "value") ?? []))
    }

    /// Text where the bytes are UTF-8, else base64; the encoding says which.
    private var storedDocument: JSONValue {
        let (key, value) = (Self.content(record.key), Self.content(record.value))
        return [
            "topic": .string(topic), "partition": JSONValue(partition.rawValue),
            "offset": JSONValue(record.offset.rawValue), "timestamp": JSONValue(record.timestamp.rawValue),
            "key": key.text, "keyEncoding": key.encoding, "value": value.text, "valueEncoding": value.encoding,
            "headers": .array(
                record.headers.map { header in
                    let (name, value) = (Self.content(header.key), Self.content(header.value))
                    return [
                        "name": name.text, "nameEncoding": name.encoding, "value": value.text,
                        "valueEncoding": value.encoding,
                    ]
                }),
        ]
    }

    private static func content(_ bytes: SharedBytes?) -> (text: JSONValue, encoding: JSONValue) {
        guard let bytes = bytes?.array else { return (.null, .null) }
        if let text = String(validating: bytes, as: UTF8.self) { return (.string(text), "utf8") }
        return (.string(Base64.encode(bytes)), "base64")
    }
}
