// SPDX-License-Identifier: Apache-2.0

import MyelinClient
import Primitives
package import SchemaRegistry
package import Text

/// Turns keys and values that are JSON into what Confluent's deserializers read.
package struct RecordEncoder: Sendable {
    package struct Part: Sendable {
        let schema: ParsedSchema
        let id: SchemaID
        /// `subject:version`.
        let name: String
        let messageIndexes: [Int]
        /// Set if the schema encrypts. The tool has no key, so it writes only ciphertext that it is given.
        package var ciphertext: CiphertextCheck?

        package init(_ schema: ParsedSchema, id: SchemaID, name: String, messageIndexes: [Int]) {
            (self.schema, self.id, self.name, self.messageIndexes) = (schema, id, name, messageIndexes)
        }
    }

    package var key: Part?
    package var value: Part?
    /// The format of keys without a schema.
    package var keyFormat = KeyFormat.auto
    /// Whether Avro is read only in its JSON encoding, and not also as people write it.
    package var isAvroJSON = false
    /// If undecided, the records read so far may decide it.
    package var decimalStrings = DecimalStrings.undecided

    package init() {}

    package var isEmpty: Bool { key == nil && value == nil && !keyFormat.isBinary }

    /// The records up to the first one that does not fit its schema, and what is wrong with that one.
    ///
    /// - Parameter noun: What records were made of: `line` or `value`.
    package mutating func encode(_ records: [LineRecord], noun: String) -> (records: [LineRecord], flaw: Failure?) {
        guard !isEmpty else { return (records, nil) }
        var encoded: [LineRecord] = []
        for (index, line) in records.enumerated() {
            do {
                encoded.append(try encode(line, noun: noun))
            } catch {
                guard hasDoubtfulDecimal(line) else { return (encoded, error) }
                for later in records[index...] where decimalStrings == .undecided { _ = try? encode(later, noun: noun) }
                guard decimalStrings == .undecided else { return encode(records, noun: noun) }
                return (encoded, Failure(error.message, advice: Self.decimalAdvice))
            }
        }
        return (encoded, nil)
    }

    private static let decimalAdvice = [
        "If such strings are numbers: --quoted-decimals",
        "If they are bytes, as older versions printed them: --avro-json",
    ]

    /// Whether a refused line would pass if its decimals were known to be bytes, or known to be numbers.
    private func hasDoubtfulDecimal(_ line: LineRecord) -> Bool {
        decimalStrings == .undecided
            && [DecimalStrings.bytes, .numbers].contains { meaning in
                var decided = self
                decided.decimalStrings = meaning
                return (try? decided.encode(line, noun: "")) != nil
            }
    }

    private mutating func encode(_ line: LineRecord, noun: String) throws(Failure) -> LineRecord {
        guard !line.isEncoded else { return line }
        var record = line.record
        if let key, let text = record.key {
            record.key = try encode(text, as: key, called: "the key of \(noun) \(line.line)")
        } else if keyFormat.isBinary, let text = record.key {
            guard let key = keyFormat.key(from: text.text(in: 0..<text.count)) else {
                throw Failure(
                    "the key of \(noun) \(line.line) is not in the format '\(keyFormat)', which the topic's "
                        + "\(KeyFormat.settingName) names")
            }
            record.key = key
        }
        if let value, let text = record.value {
            record.value = try encode(text, as: value, called: "\(noun) \(line.line)")
        }
        return LineRecord(line: line.line, record: record)
    }

    private mutating func encode(_ text: SharedBytes, as part: Part, called name: String) throws(Failure) -> SharedBytes
    {
        let json: JSONValue
        do { json = try JSONValue(parsing: text.array) } catch {
            throw Failure(
                "\(name) is not valid JSON: \(error.path.replacing("line 1, ", with: "")): \(error.message)",
                advice: ["Write each record in one line, and a text between double quotes."])
        }
        let payload: [UInt8]
        do {
            payload =
                isAvroJSON
                ? try part.schema.payload(of: json, message: part.messageIndexes)
                : try part.schema.payload(ofPlain: json, message: part.messageIndexes, decimalStrings: &decimalStrings)
        } catch {
            throw Failure("\(name) does not fit \(part.name): \(error)")
        }
        let start =
            part.schema.format == .protobuf ? ProtobufSchema.bytes(ofMessageIndexes: part.messageIndexes).count : 0
        do { try part.ciphertext?.check(SharedBytes(Array(payload[start...])), message: part.messageIndexes) } catch {
            throw Failure(
                "\(name) \(error)",
                advice: ["The tool has no key. Write with a serializer: docs/guides/field-encryption.md"])
        }
        return SharedBytes(SchemaTag.id(part.id).bytes + payload)
    }
}
