// SPDX-License-Identifier: Apache-2.0

internal import Primitives
package import RecordBatch
internal import SchemaRegistry
package import SchemaValidation

extension Record {
    private static let keyHeader = SharedBytes(SchemaTag.keyHeader)
    private static let valueHeader = SharedBytes(SchemaTag.valueHeader)

    /// The last header of the name counts, as in Confluent's Java deserializers.
    fileprivate func schemaHeader(for part: RecordPart) -> SharedBytes? {
        guard !headers.isEmpty else { return nil }
        let name = part == .key ? Self.keyHeader : Self.valueHeader
        return headers.last { $0.key == name }?.value
    }
}

extension RecordValidator {
    /// What is wrong with the key, or else with the value.
    package mutating func violation(in record: Record, schemas: inout SchemaCache) -> RecordViolation? {
        do {
            try check(.key, record.key, header: record.schemaHeader(for: .key), schemas: &schemas)
            try check(.value, record.value, header: record.schemaHeader(for: .value), schemas: &schemas)
            return nil
        } catch {
            return error
        }
    }

    /// Whether the key or the value may have clear text in a field that its subject encrypts.
    mutating func mayExposeClearText(_ record: Record, schemas: inout SchemaCache) -> Bool {
        mayExposeClearText(.key, record.key, header: record.schemaHeader(for: .key), schemas: &schemas)
            || mayExposeClearText(.value, record.value, header: record.schemaHeader(for: .value), schemas: &schemas)
    }
}

extension AcceptedTags {
    /// Whether every checked part of every record has one of these tags.
    func cover(_ batch: Batch, using decompressor: Decompressor) -> Bool {
        let (checksKeys, checksValues) = (!uncheckedParts.contains(.key), !uncheckedParts.contains(.value))
        func covers(_ part: RecordPart, _ content: SharedBytes?, of record: Record) -> Bool {
            guard let content, part == .key ? checksKeys : checksValues else { return true }
            return contains(part, record.schemaHeader(for: part) ?? content)
        }
        do {
            var records = try Records(batch, using: decompressor)
            while let record = try records.next() {
                guard covers(.key, record.key, of: record), covers(.value, record.value, of: record) else {
                    return false
                }
            }
            return true
        } catch {
            preconditionFailure("a validated batch cannot be read again: \(error)")
        }
    }
}
