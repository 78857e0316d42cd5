// SPDX-License-Identifier: Apache-2.0

import Primitives
import RecordBatch
package import SchemaRegistry
import Text

/// A key or a value as its schema reads it.
struct DecodedPart: Sendable {
    let tag: SchemaTag
    let format: SchemaFormat
    let json: JSONValue

    var bytes: SharedBytes { SharedBytes(json.text) }

    /// - Parameter part: `key` or `value`.
    func fields(of part: String) -> [JSONMember] {
        let (id, guid): (JSONValue, JSONValue) =
            switch tag {
            case .id(let id): (.integer(id.rawValue), .null)
            case .guid(let guid): (.null, .string("\(guid)"))
            }
        return [
            .init("\(part)Schema", ["id": id, "guid": guid, "type": .string(format.rawValue)]),
            .init("\(part)Decoded", json),
        ]
    }
}

/// Reads keys and values by the schemas that they name. All others stay bytes.
package final class RecordDecoder {
    /// What a registry says about a tag.
    package enum Answer {
        case schema(ParsedSchema)
        case unknown
        /// The registry failed in a way that does not end the command.
        case unavailable(reason: String)
    }

    package typealias Lookup = (SchemaTag, _ subject: String) async throws -> Answer

    private enum Part: String {
        case key, value

        var header: SharedBytes { SharedBytes(self == .key ? SchemaTag.keyHeader : SchemaTag.valueHeader) }
    }

    /// Binary numbers often look like tags. After so many in a row that name no schema, the registry is no longer
    /// asked.
    private static let missCountMax = 100
    private static let schemaCountMax = 10_000

    private let isPlain: Bool
    private let lookUp: Lookup
    private let console: Console
    /// Holds nil for a tag that names no schema.
    private var schemas: [SchemaTag: ParsedSchema?] = [:]
    private var missCounts: [Part: Int] = [:]
    private var hasTold = false

    /// - Parameter isPlain: Whether decimals, dates and times are shown as people write them.
    package init(isPlain: Bool, console: Console, lookUp: @escaping Lookup) {
        (self.isPlain, self.console, self.lookUp) = (isPlain, console, lookUp)
    }

    func decode(_ stored: FoundRecord) async throws -> FoundRecord {
        var found = stored
        if let key = stored.record.key { found.decodedKey = try await decode(.key, key, of: stored) }
        if let value = stored.record.value { found.decodedValue = try await decode(.value, value, of: stored) }
        return found
    }

    private func decode(_ part: Part, _ bytes: SharedBytes, of found: FoundRecord) async throws -> DecodedPart? {
        let header = found.record.headers.last { $0.key == part.header }?.value
        let tagged = header ?? bytes
        guard let tag = tagged.withUnsafeBytes({ SchemaTag(leading: $0) }),
            let schema = try await schema(tag, part, of: found.topic)
        else { return nil }
        // The indexes of a Protobuf message follow the tag, also into a header.
        let payload = tagged.array.dropFirst(tag.byteCount) + (header == nil ? [] : bytes.array)
        do {
            let json = try isPlain ? schema.plainValue(of: payload) : schema.decode(payload: payload)
            return DecodedPart(tag: tag, format: schema.format, json: json)
        } catch {
            tellOnce(
                "the \(part) at \(found.partition)/\(found.record.offset) does not fit the schema it names: \(error)")
            return nil
        }
    }

    private func schema(_ tag: SchemaTag, _ part: Part, of topic: String) async throws -> ParsedSchema? {
        if case .id(let id) = tag, id.rawValue < 0 { return nil }
        if let known = schemas[tag] { return known }
        guard missCounts[part, default: 0] < Self.missCountMax else { return nil }
        let schema = try await fetch(tag, for: "\(topic)-\(part)")
        missCounts[part] = schema == nil ? missCounts[part, default: 0] + 1 : 0
        if schemas.count >= Self.schemaCountMax { schemas.removeAll() }
        schemas[tag] = .some(schema)
        return schema
    }

    private func fetch(_ tag: SchemaTag, for subject: String) async throws -> ParsedSchema? {
        switch try await lookUp(tag, subject) {
        case .schema(let schema): return schema
        case .unknown: return nil
        case .unavailable(let reason):
            tellOnce("the registry does not give a schema that records name: \(reason)")
            return nil
        }
    }

    private func tellOnce(_ message: String) {
        if !hasTold { console.tell(message, advice: ["Such records are printed as they are stored."]) }
        hasTold = true
    }
}
