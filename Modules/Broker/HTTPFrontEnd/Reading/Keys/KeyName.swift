// SPDX-License-Identifier: Apache-2.0

package import Primitives
package import RecordBatch
internal import RecordText
internal import SchemaRegistry
package import Text

/// A record's key as a reader writes it. Keys with the same name are one key to a lookup.
package struct KeyName: Equatable, Sendable {
    /// The forms that a topic's keys have show whether a request can name one of them at all.
    package enum Form: Hashable, Sendable {
        /// Also a string or a number that a schema or `myelin.key.format` describes.
        case text
        /// An `AggregateKey`.
        case groups(count: Int)
        /// A JSON string, with its quotes.
        case quoted
        /// A JSON object or a record of a schema, with the sorted names of its fields. An array has none.
        case fields([String])
        /// Bytes whose meaning the broker does not know.
        case binary
    }

    private static let groupsHeader = SharedBytes(AggregateKey.headerName)
    private static let schemaHeader = SharedBytes(SchemaTag.keyHeader)

    package let bytes: SharedBytes
    package let form: Form

    var isOfGroups: Bool { if case .groups = form { true } else { false } }

    /// Whether a lookup takes the two for the same key.
    package func matches(_ other: KeyName) -> Bool { bytes == other.bytes && isOfGroups == other.isOfGroups }

    /// The name of a key that has no schema; nil if the key is null, or may have a schema.
    package init?(plainKeyOf record: Record, format: KeyFormat) {
        guard let key = record.key else { return nil }
        if record.headers.contains(where: { $0.key == Self.groupsHeader }) {
            self.init(groups: key)
        } else if record.headers.contains(where: { $0.key == Self.schemaHeader }) {
            return nil
        } else if let text = format.text(of: key) {
            self.init(bytes: SharedBytes(text), form: .text)
        } else if !key.isEmpty, key[0] <= 1 || key[0] == UInt8(ascii: "{") {
            // It may begin with a schema's id, or be Kafka Connect's JSON.
            return nil
        } else {
            self.init(plain: key)
        }
    }

    /// The name of a key for which `init(plainKeyOf:format:)` has none.
    init?(of record: Record, in topic: String, decodedBy decoder: DecodingSession) async throws {
        guard let key = record.key else { return nil }
        let found = try await decoder.decodeKey(
            of: FoundRecord(topic: topic, partition: PartitionIndex(0), record: record))
        if let json = found.decodedKey?.json, let name = KeyName(decoded: json) {
            self = name
        } else if record.headers.contains(where: { $0.key == Self.schemaHeader }) {
            self.init(bytes: key, form: .binary)
        } else {
            self.init(plain: key)
        }
    }

    init(bytes: SharedBytes, form: Form) { (self.bytes, self.form) = (bytes, form) }

    init(groups key: SharedBytes) {
        self.init(bytes: key, form: .groups(count: 1 + (0..<key.count).count { key[$0] == UInt8(ascii: "/") }))
    }

    /// JSON has one spelling, whatever its writer has done about blanks, escapes and the order of members.
    package init(plain key: SharedBytes) {
        if !key.isEmpty, #"{[""#.utf8.contains(key[0]),
            let json = try? JSONValue(parsing: key, budget: WorkBudget(.record)),
            let name = KeyName(json: json)
        {
            self = name
            return
        }
        self.init(bytes: key, form: Self.isText(key) ? .text : .binary)
    }

    /// A small binary number is valid UTF-8 too, but consists of control characters.
    static func isText(_ bytes: SharedBytes) -> Bool {
        !(0..<bytes.count).contains { bytes[$0] < 0x20 && !"\t\n\r".utf8.contains(bytes[$0]) }
            && bytes.isUTF8(in: 0..<bytes.count)
    }

    private init?(decoded json: JSONValue) {
        switch json {
        case .object, .array: self.init(json: json)
        case .string(let text): self.init(bytes: SharedBytes(text), form: .text)
        case .null, .boolean, .number: self.init(bytes: SharedBytes(json.text), form: .text)
        }
    }

    /// Nil if its text is too large.
    init?(json: JSONValue) {
        let sorted = json.withSortedMembers
        guard let text = sorted.text(within: WorkBudget(.record)) else { return nil }
        let form: Form =
            switch sorted {
            case .object(let members): .fields(members.map(\.name))
            case .array: .fields([])
            default: .quoted
            }
        self.init(bytes: SharedBytes(text), form: form)
    }
}
