// SPDX-License-Identifier: Apache-2.0

import MyelinClient
import Primitives
package import SchemaRegistry
import Text

/// Turns keys and values that are JSON into what Confluent's deserializers read.
package struct RecordEncoder: Sendable {
    package struct Part: Sendable {
        let schema: ParsedSchema
        let id: SchemaID
        /// `subject:version`.
        let name: String
        let messageIndexes: [Int]

        package init(_ schema: ParsedSchema, id: SchemaID, name: String, messageIndexes: [Int]) {
            (self.schema, self.id, self.name, self.messageIndexes) = (schema, id, name, messageIndexes)
        }
    }

    package var key: Part?
    package var value: Part?

    package init() {}

    package var isEmpty: Bool { key == nil && value == nil }

    /// The records up to the first one that does not fit its schema, and what is wrong with that one.
    ///
    /// - Parameter noun: What records were made of: `line` or `value`.
    package func encode(_ records: [LineRecord], noun: String) -> (records: [LineRecord], flaw: Failure?) {
        guard !isEmpty else { return (records, nil) }
        var encoded: [LineRecord] = []
        for line in records {
            var record = line.record
            do throws(Failure) {
                if let key, let text = record.key {
                    record.key = try key.encode(text, called: "the key of \(noun) \(line.line)")
                }
                if let value, let text = record.value {
                    record.value = try value.encode(text, called: "\(noun) \(line.line)")
                }
            } catch {
                return (encoded, error)
            }
            encoded.append(LineRecord(line: line.line, record: record))
        }
        return (encoded, nil)
    }
}

extension RecordEncoder.Part {
    fileprivate func encode(_ text: SharedBytes, called name: String) throws(Failure) -> SharedBytes {
        let json: JSONValue
        do { json = try JSONValue(parsing: text.array) } catch {
            throw Failure(
                "\(name) is not valid JSON: \(error.path.replacing("line 1, ", with: "")): \(error.message)",
                advice: ["Write each record in one line, and a text between double quotes."])
        }
        do {
            return SharedBytes(SchemaTag.id(id).bytes + (try schema.payload(of: json, message: messageIndexes)))
        } catch {
            throw Failure("\(name) does not fit \(self.name): \(error)")
        }
    }
}
