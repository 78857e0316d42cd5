// SPDX-License-Identifier: Apache-2.0

import Primitives
import RecordBatch
package import SchemaRegistry
package import Text

/// Fetches the schemas that `RecordSchemas` needs for one topic, and reports the records that stay undecoded.
package final class DecodingSession {
    package enum Form {
        /// Parts that name a schema, in the JSON encoding of their format.
        case encoded
        /// The same with decimals, dates and times as people write them, which `topic produce` reads too.
        case standard
        /// Parts of every framing, as a table would show them.
        case readable
    }

    /// What a registry says about a schema.
    package enum Answer {
        case schema(ParsedSchema, EncryptedFields?)
        case unknown
        /// The registry failed in a way that does not end the command.
        case unavailable(reason: String)
    }

    /// Without a tag, it asks for the subject's latest version.
    package typealias Lookup = (SchemaTag?, _ subject: String) async throws -> Answer

    /// Whether a subject connects a schema with the topic's keys.
    package typealias KeyCheck = (SchemaID) async throws -> Bool

    private static let keyHeader = SharedBytes(SchemaTag.keyHeader)
    private static let valueHeader = SharedBytes(SchemaTag.valueHeader)

    private let form: Form
    private let lookUp: Lookup
    private let isOfKeys: KeyCheck
    private var checkedKeyIDs: Set<SchemaID> = []
    private let console: Console
    private var schemas: RecordSchemas
    private var partsWithLatest: Set<RecordPart> = []
    private var undecoded = UndecodedRecords()
    private var hasToldOfFailure = false
    private var toldNotes: Set<String> = []

    package init(
        _ form: Form, keys keyFormat: KeyFormat, console: Console, isOfKeys: @escaping KeyCheck,
        lookUp: @escaping Lookup
    ) {
        self.isOfKeys = isOfKeys
        self.form = form
        self.console = console
        self.lookUp = lookUp
        schemas = RecordSchemas(appliesLogicalTypes: form != .encoded)
        schemas.keyFormat = keyFormat
    }

    func decode(_ stored: FoundRecord) async throws -> FoundRecord {
        var found = stored
        if let key = stored.record.key {
            found.decodedKey = try await decode(.key, key, of: stored)
            if found.decodedKey == nil { found.keyText = schemas.keyFormat.text(of: key) }
        }
        if let value = stored.record.value { found.decodedValue = try await decode(.value, value, of: stored) }
        return found
    }

    package func reportUndecoded() {
        if let summary = undecoded.summary { console.tell(summary) }
    }

    private func decode(_ part: RecordPart, _ bytes: SharedBytes, of found: FoundRecord) async throws -> DecodedPart? {
        let header = found.record.headers.last { $0.key == (part == .key ? Self.keyHeader : Self.valueHeader) }?.value
        var encryptedNames: [String] = []
        if let tag = SchemaTag(startOf: header ?? bytes) {
            let isBareKey = part == .key && header == nil
            guard !isBareKey || schemas.keyFormat.decodes(bytes, isSchemaOfTopic: true) else { return nil }
            if let missing = schemas.missing(tag, for: part) {
                let known = try await fetch(tag, part, of: found.topic)
                schemas.note(known?.schema, encrypting: known?.encrypted, for: missing)
            }
            if isBareKey, KeyFormat.mayBeBinary(bytes), schemas.schema(tag) != nil, case .id(let id) = tag,
                checkedKeyIDs.insert(id).inserted, try await isOfKeys(id)
            {
                schemas.note(ownKeyTag: tag)
            }
            let clearText = schemas.clearTextField(in: bytes, header: header)
            if clearText == nil { encryptedNames = schemas.encryptedFields(tag)?.names ?? [] }
            let note =
                clearText.map { EncryptedFields.warning(ofClearTextIn: $0, topic: found.topic) }
                ?? FoundRecord.note(onEncrypted: encryptedNames)
            if let note, toldNotes.insert(note).inserted { console.tell(note) }
        } else if header == nil {
            guard form == .readable else { return nil }
            if partsWithLatest.insert(part).inserted {
                schemas.note(latest: try await fetch(nil, part, of: found.topic)?.schema, of: part)
            }
        }
        switch schemas.read(part, bytes, header: header, nil) {
        case .decoded(let decoded):
            let budget = WorkBudget()
            let json = form == .readable ? decoded.readable(budget) : decoded.value
            if budget.refusal == nil {
                return DecodedPart(tag: decoded.tag, format: decoded.format, json: json, encryptedNames: encryptedNames)
            }
            note(.tooLarge, of: part, in: found)
        case .failed(let failure): note(failure, of: part, in: found)
        case .plain, .formatted: break
        }
        return nil
    }

    private func note(_ failure: DecodingFailure, of part: RecordPart, in found: FoundRecord) {
        undecoded.note(failure, of: part, partition: found.partition, offset: found.record.offset)
        guard case .mismatch(let error) = failure else { return }
        tellFirstFailure("the \(part) at \(found.partition)/\(found.record.offset) \(failure.reason): \(error)")
    }

    private func fetch(_ tag: SchemaTag?, _ part: RecordPart, of topic: String) async throws -> (
        schema: ParsedSchema, encrypted: EncryptedFields?
    )? {
        switch try await lookUp(tag, part.subject(of: topic).rawValue) {
        case .schema(let schema, let encrypted): return (schema, encrypted)
        case .unknown: return nil
        case .unavailable(let reason):
            tellFirstFailure("the registry does not give a schema that records need: \(reason)")
            return nil
        }
    }

    private func tellFirstFailure(_ message: String) {
        if !hasToldOfFailure { console.tell(message, advice: ["Such records are printed as they are stored."]) }
        hasToldOfFailure = true
    }
}
