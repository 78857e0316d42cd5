// SPDX-License-Identifier: Apache-2.0

package import Primitives
package import RecordSearch
internal import RecordBatch
internal import SchemaRegistry
package import Tenancy

/// A record as a person may see it: decoded, and with the topic's masked fields hidden in every part.
package struct SeenRecord: Sendable {
    package struct Header: Sendable {
        package var name: String
        package var value: String?
        /// Whether those stand for bytes that are not text.
        var isNameBinary = false, isValueBinary = false

        package init(name: String, value: String?) { (self.name, self.value) = (name, value) }
    }

    /// The characters of each text that a list shows.
    package static let textLengthMax = 4_000

    package var partition: Int32
    package var offset: Int64
    package var timestamp: Timestamp
    package var key: String?
    /// Nil for a tombstone.
    package var value: String?
    /// The key and the value as a table shows them, where that differs: an optional value of Avro is not wrapped, and a
    /// Protobuf message has all its fields.
    package var plainKey, plainValue: String?
    /// Whether those are only the payloads of Connect's JSON.
    var isKeyPayload = false, isValuePayload = false
    /// Whether the key and the value stand for bytes that are not text.
    var isKeyBinary = false, isValueBinary = false
    /// The plain forms for programs, which rely on the `schema` and the `payload` of Connect's JSON.
    package var exportedKey: String? { isKeyPayload ? key : plainKey ?? key }
    package var exportedValue: String? { isValuePayload ? value : plainValue ?? value }
    /// Set if the query asks for them, and the value is an object.
    package var fields: RecordFields?
    package var headers: [Header] = []
    /// How the value is stored: `avro`, `protobuf` or `json` if a schema has decoded it, and else `text` or `binary`.
    package var format: String?
    package var schemaID: Int32?
    /// The dotted paths of the fields that the schemas encrypt, as `EncryptedFields.names` has them.
    package var encryptedFields: [String] = [], encryptedKeyFields: [String] = []
    /// A field that should be encrypted, and has clear text. The part with that field lists no encrypted fields.
    package var clearTextField: String?
    /// The record without its masks, if the query asks for it. It must never be shown.
    var stored: Record?
    /// Why the value was not decoded.
    var failure: DecodingFailure?
    /// The size of the key, the value and the headers as they are stored, without compression.
    package var byteCount = 0
    /// Whether masks apply. The stored size then tells the length of masked values, and must not be shown.
    package var hasMasks = false
    /// Whether a text was cut to `textLengthMax`.
    package var isCut = false
    /// Whether the record is too large to decode or to mask. It is then cut, and has no headers.
    package var isTooLarge = false
    /// Why the record failed, if it is a dead letter.
    package var deadLetter: DeadLetter?

    package init(partition: Int32, offset: Int64, timestamp: Timestamp, key: String?, value: String?) {
        (self.partition, self.offset, self.timestamp) = (partition, offset, timestamp)
        (self.key, self.value) = (key, value)
    }

    /// The values of a repeated name are joined by a comma and a space.
    package var joinedHeaders: [String: String] {
        Dictionary(grouping: headers, by: \.name).mapValues { $0.map { $0.value ?? "" }.joined(separator: ", ") }
    }

    /// The size of all that is shown.
    var textByteCount: Int {
        ([key, value, plainKey, plainValue] + headerTexts).reduce(fields?.byteCount ?? 0) { $0 + ($1?.utf8.count ?? 0) }
    }

    /// No less than the record takes in an answer of the API, in either form.
    var answerByteCount: Int {
        func count(_ text: String?) -> Int {
            text?.utf8.reduce(4) { $0 + ($1 < 0x20 ? 6 : $1 == 0x22 || $1 == 0x5c ? 2 : 1) } ?? 0
        }
        let parts = max(count(key), count(plainKey)) + max(count(value), count(plainValue))
        // The other members have up to 200 bytes with their names.
        let labels = encryptedFields + encryptedKeyFields + [clearTextField].compactMap(\.self)
        return (headerTexts + labels).reduce(200 + parts + (labels.isEmpty ? 0 : 44)) { $0 + count($1) }
    }

    private var headerTexts: [String?] { headers.flatMap { [$0.name, $0.value ?? ""] } }

    /// The record as a list shows it.
    var shortened: SeenRecord { shortened(to: Self.textLengthMax) }

    /// - Parameter byteCountMax: Bounds `answerByteCount`, if it is at least 1,000.
    func shortened(toFit byteCountMax: Int?) -> SeenRecord {
        var (record, lengthMax) = (shortened, Self.textLengthMax)
        while let byteCountMax, lengthMax > 0, record.answerByteCount > byteCountMax {
            lengthMax /= 2
            record.headers = Array(record.headers.prefix(lengthMax / 4))
            record.isCut = true
            record = record.shortened(to: lengthMax)
        }
        guard let byteCountMax, record.answerByteCount > byteCountMax else { return record }
        record.clearTextField = clearTextField.map { _ in EncryptedFields.anyName }
        record.encryptedFields = encryptedFields.isEmpty ? [] : [EncryptedFields.anyName]
        record.encryptedKeyFields = encryptedKeyFields.isEmpty ? [] : [EncryptedFields.anyName]
        return record
    }

    private func shortened(to lengthMax: Int) -> SeenRecord {
        var (record, isCut) = (self, isCut)
        func cut(_ text: String) -> String {
            guard text.utf8.count > lengthMax else { return text }
            let start = String(text.unicodeScalars.prefix(lengthMax))
            isCut = isCut || start.utf8.count < text.utf8.count
            return start
        }
        (record.key, record.value) = (key.map(cut), value.map(cut))
        (record.plainKey, record.plainValue) = (plainKey.map(cut), plainValue.map(cut))
        record.headers = headers.map { Header(name: cut($0.name), value: $0.value.map(cut)) }
        record.isCut = isCut
        return record
    }
}
