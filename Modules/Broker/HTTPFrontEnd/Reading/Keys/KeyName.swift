// SPDX-License-Identifier: Apache-2.0

internal import Metadata
package import Primitives
internal import RecordBatch
internal import RecordText
internal import SchemaRegistry
package import Text

/// A record's key as a reader writes it. Keys with the same name are one key to a lookup.
package struct KeyName: Equatable, Sendable {
    /// The forms that a topic's keys have show whether a request can name one of them at all.
    package enum Form: Hashable, Sendable {
        /// Also a string or a number that a schema or `myelin.key.format` describes.
        case text
        /// The values of an aggregate's group, each percent-encoded, joined with `/`.
        case groups(count: Int)
        /// A JSON string, with its quotes.
        case quoted
        /// A JSON object or a record of a schema, with the sorted names of its fields. It has none for an array,
        /// and if the names are too long for an index to keep.
        case fields([String])
        /// Bytes whose meaning the broker does not know.
        case binary
    }

    private static let fieldNamesByteCountMax = 1_024
    private static let schemaHeader = SharedBytes(SchemaTag.keyHeader)

    /// Lookups compare only these.
    package let bytes: SharedBytes
    package let form: Form

    /// Nil if the key is null.
    init?(of record: Record, in terms: TopicTerms, decodedBy decoder: DecodingSession) async throws {
        guard let key = record.key else { return nil }
        guard !terms.isAggregate else {
            self.init(groups: key)
            return
        }
        let namesSchema = record.headers.contains { $0.key == Self.schemaHeader }
        // It may begin with a schema's id, or be Kafka Connect's JSON.
        if namesSchema || !key.isEmpty && (key[0] <= 1 || key[0] == UInt8(ascii: "{")) {
            let stored = FoundRecord(topic: terms.topic.name, partition: PartitionIndex(0), record: record)
            if let json = try await decoder.decodeKey(of: stored).decodedKey?.json, let name = KeyName(decoded: json) {
                self = name
                return
            }
        }
        self = namesSchema ? KeyName(bytes: key, form: .binary) : KeyName(plain: key, format: terms.keyFormat)
    }

    init(bytes: SharedBytes, form: Form) { (self.bytes, self.form) = (bytes, form) }

    package init(groups key: SharedBytes) {
        self.init(bytes: key, form: .groups(count: 1 + (0..<key.count).count { key[$0] == UInt8(ascii: "/") }))
    }

    /// JSON has one spelling, whatever its writer has done about blanks, escapes and the order of members.
    package init(plain key: SharedBytes, format: KeyFormat = .auto) {
        if let text = format.text(of: key) {
            self.init(bytes: SharedBytes(text), form: .text)
        } else if !key.isEmpty, #"{[""#.utf8.contains(key[0]),
            let json = try? JSONValue(parsing: key, budget: WorkBudget(.record)),
            let name = KeyName(json: json)
        {
            self = name
        } else {
            self.init(bytes: key, form: Self.isText(key) ? .text : .binary)
        }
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
            case .object(let members)
            where members.reduce(0, { $0 + $1.name.utf8.count + 1 }) <= Self.fieldNamesByteCountMax:
                .fields(members.map(\.name))
            case .object, .array: .fields([])
            default: .quoted
            }
        self.init(bytes: SharedBytes(text), form: form)
    }
}
