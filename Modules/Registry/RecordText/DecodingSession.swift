// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import RecordBatch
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

    /// Shows the user a sentence about the records, and below it some advice.
    package typealias Notice = (String, _ advice: [String]) -> Void

    private static let keyHeader = SharedBytes(SchemaTag.keyHeader)
    private static let valueHeader = SharedBytes(SchemaTag.valueHeader)

    private let form: Form
    private let lookUp: Lookup
    private let isOfKeys: KeyCheck
    private var checkedKeyIDs: Set<SchemaID> = []
    private let limits: WorkLimits?
    private let tell: Notice
    private var schemas: RecordSchemas
    private var partsWithLatest: Set<RecordPart> = []
    private var undecoded = UndecodedRecords()
    private var lastFailure: DecodingFailure?
    private var hasToldOfFailure = false
    private var toldNotes: Set<String> = []

    /// - Parameter limits: Bounds the work for each key and value. A server must set them, since users write records.
    package init(
        _ form: Form, keys keyFormat: KeyFormat, limits: WorkLimits?, tell: @escaping Notice,
        isOfKeys: @escaping KeyCheck, lookUp: @escaping Lookup
    ) {
        self.isOfKeys = isOfKeys
        self.form = form
        self.limits = limits
        self.tell = tell
        self.lookUp = lookUp
        schemas = RecordSchemas(appliesLogicalTypes: form != .encoded)
        schemas.keyFormat = keyFormat
    }

    package func decode(_ stored: FoundRecord) async throws -> FoundRecord {
        try await decodeValue(of: decodeKey(of: stored))
    }

    package func decodeKey(of stored: FoundRecord) async throws -> FoundRecord {
        guard let key = stored.record.key else { return stored }
        var found = stored
        found.decodedKey = try await decode(.key, key, of: stored)
        if found.decodedKey == nil { found.keyText = schemas.keyFormat.text(of: key) }
        return found
    }

    package func decodeValue(of stored: FoundRecord) async throws -> FoundRecord {
        guard let value = stored.record.value else { return stored }
        var found = stored
        lastFailure = nil
        found.decodedValue = try await decode(.value, value, of: stored)
        found.valueFailure = lastFailure
        return found
    }

    package func reportUndecoded() {
        if let summary = undecoded.summary { tell(summary, []) }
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
            if let note, toldNotes.insert(note).inserted { tell(note, []) }
        } else if header == nil {
            guard form == .readable else { return nil }
            if partsWithLatest.insert(part).inserted {
                schemas.note(latest: try await fetch(nil, part, of: found.topic)?.schema, of: part)
            }
        }
        switch schemas.read(part, bytes, header: header, limits.map { WorkBudget($0) }) {
        case .decoded(let decoded):
            let budget = WorkBudget(limits ?? .request)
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
        lastFailure = failure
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
        if !hasToldOfFailure { tell(message, ["Such records are printed as they are stored."]) }
        hasToldOfFailure = true
    }
}
