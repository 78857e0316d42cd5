// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import RecordBatch
internal import RecordPrivacy
internal import SchemaRegistry
internal import Text

/// Masks the records and documents that the cells of a row hold as bytes. Each function returns nil for content that
/// cannot be read, since any field could be in there.
final class NestedRecords {
    /// Above this many entries, a cache begins again.
    private static let cacheCountMax = 64
    private static let wrapperName = "myelindocument"

    /// What the nested records have lost and kept, for the row's key and headers. The caller empties both.
    var hidden: [JSONValue] = []
    var shown: [JSONValue] = []
    var withdrawnMasks: [String] = []
    /// The schemas of the topics' values and those that they refer to, the latest first.
    private(set) var family: [SourceSchema] = []
    private let topic: String
    private let scope: SchemaScope
    private let registry: RegistryImage
    private let reader: MaskedTopic
    private let row = Row()
    private var maskers: [[String]: MaskedTopic] = [:]
    private var sources: [SchemaTag: SourceSchema] = [:]

    init(of topic: String, subjects: [SubjectName], in scope: SchemaScope, _ registry: RegistryImage) {
        self.topic = topic
        self.scope = scope
        self.registry = registry
        reader = MaskedTopic(topic, fields: [], learnedMasks: [])
        family = registry.family(of: subjects.map(registry.resolvingAlias)).compactMap {
            source(tagged: .guid($0.guid))
        }
    }

    /// The id with which bytes begin, by the masker's rules: eight bytes are a number, and no registry counts to 2^24.
    static func schemaID(leading bytes: [UInt8]) -> SchemaID? {
        guard bytes.count != 8, bytes.starts(with: [0, 0]), case .id(let id)? = SchemaTag(leading: bytes) else {
            return nil
        }
        return id.rawValue > 0 ? id : nil
    }

    /// Bytes that are neither a record nor JSON stay as they are.
    func mask(bytes: [UInt8], at trail: MaskTrail) -> [UInt8]? {
        if let id = Self.schemaID(leading: bytes) {
            let isKnown = registry.contexts.contains { !registry.versions(withID: id, in: $0).isEmpty }
            guard isKnown || scope.distrustsIDs || scope.mayLackSchemas else { return bytes }
            return mask(record: bytes, tagged: .id(id), at: trail)
        }
        if case .guid(let guid)? = SchemaTag(leading: bytes), !registry.versions(withGUID: guid).isEmpty {
            return mask(record: bytes, tagged: .guid(guid), at: trail)
        }
        guard bytes.contains(UInt8(ascii: "{")) else { return bytes }
        let text = String(decoding: bytes, as: UTF8.self)
        let first = text.unicodeScalars.first { !$0.properties.isWhitespace && $0 != "\u{feff}" }
        guard first == "{" || first == "[" || first == "\"" else { return bytes }
        // The masker cannot read a document that is not UTF-8. The added byte keeps it unreadable.
        let original = JSONValue.string(text.utf8.elementsEqual(bytes) ? text : text + "\0")
        let masked = mask(document: original, at: trail)
        return masked == original ? bytes : masked?.stringValue.map { Array($0.utf8) }
    }

    /// Masks the content of a `google.protobuf.Any`.
    func mask(packed bytes: [UInt8], url: String, at trail: MaskTrail) -> [UInt8]? {
        let name = String(url.split(separator: "/").last ?? "")
        var builtIn: (source: SourceSchema, message: Int)?
        for source in family {
            guard let schema = source.schema, case .protobuf(let protobuf) = schema.parsed,
                case .message(let message)? = protobuf.types.references[name]
            else { continue }
            guard let indexes = protobuf.indexes(ofMessage: name) else {
                builtIn = (source, message)
                continue
            }
            var written = ByteWriter()
            for number in [indexes.count] + indexes { written.writeVarint64(Int64(number)) }
            let tag = SchemaTag.guid(schema.version.guid)
            let prefix = tag.bytes + written.shared.array
            return mask(record: prefix + bytes, tagged: tag, at: trail).map { Array($0.dropFirst(prefix.count)) }
        }
        // No record can name a built-in type, so it stays whole or goes whole.
        if let builtIn, let plain = document(SharedBytes(bytes), builtIn.source, builtIn.message), row.rest.count == 0,
            name != "google.protobuf.BytesValue", !Cell(plain).hasNestedRecord,
            mask(document: plain, at: trail) == plain
        {
            return bytes
        }
        hidden += Cell.texts(in: bytes)
        return nil
    }

    func mask(document: JSONValue, at trail: MaskTrail) -> JSONValue? {
        let wrapped: JSONValue = [Self.wrapperName: document]
        let masked = mask(value: SharedBytes(wrapped.text), at: trail)
            .flatMap { try? JSONValue(parsing: $0.array) }?[Self.wrapperName]
        if masked != document { note(document, remainder: masked) }
        return masked
    }

    private func mask(record bytes: [UInt8], tagged tag: SchemaTag, at trail: MaskTrail) -> [UInt8]? {
        let original = SharedBytes(bytes)
        guard let masked = mask(value: original, at: trail), let plain = document(original, tagged: tag) else {
            hidden += Cell.texts(in: bytes)
            return nil
        }
        let hasUnknownFields = row.rest.count > 0
        note(plain, remainder: masked == original ? plain : document(masked, tagged: tag))
        if hasUnknownFields { hidden += Set(Cell.texts(in: bytes)).subtracting(Cell.texts(in: masked.array)) }
        return masked.array
    }

    private func mask(value: SharedBytes, at trail: MaskTrail) -> SharedBytes? {
        let fields = trail.masks
        let masker = maskers[fields] ?? MaskedTopic(topic, fields: fields, learnedMasks: [])
        masker.withdraw(withdrawnMasks)
        if maskers.count > Self.cacheCountMax { maskers = [:] }
        maskers[fields] = masker
        let record = Record(timestamp: .none, value: value)
        return masker.using(registry, in: scope) { try? masker.mask(record, isLatest: true).value }
    }

    private func note(_ original: JSONValue, remainder: JSONValue?) {
        var counts = Dictionary(Cell(remainder ?? .null).scalars().map { ($0, 1) }, uniquingKeysWith: +)
        for scalar in Cell(original).scalars() {
            if counts[scalar, default: 0] > 0 { shown.append(scalar) } else { hidden.append(scalar) }
            counts[scalar, default: 0] -= 1
        }
    }

    // MARK: Reading

    private func source(tagged tag: SchemaTag) -> SourceSchema? {
        if let known = sources[tag] { return known }
        let schema = reader.using(registry, in: scope) {
            try? reader.schema(tagged: tag, of: .value, in: scope, registry)
        }
        if sources.count > Self.cacheCountMax { sources = [:] }
        sources[tag] = schema.map { SourceSchema($0, readBy: nil, isRaw: true) }
        return sources[tag]
    }

    private func document(_ record: SharedBytes, tagged tag: SchemaTag) -> JSONValue? {
        guard let source = source(tagged: tag) else { return nil }
        var start = tag.byteCount
        var node = source.root
        if case .protobuf(let protobuf)? = source.schema?.parsed {
            guard let message = try? protobuf.message(indexedIn: record, at: &start) else { return nil }
            node = message
        }
        return document(record.slice(from: start, count: record.count - start), source, node)
    }

    private func document(_ payload: SharedBytes, _ source: SourceSchema, _ node: Int) -> JSONValue? {
        row.begin()
        do {
            switch source.format {
            case .json: return try JSONRow.document(in: payload)
            case .avro:
                var walk = AvroRow(source.avroPlan, payload, isAllBytes: source.isAllBytes, into: row)
                try walk.run(node)
            case .protobuf:
                var walk = ProtobufRow(source.plan, payload, into: row)
                try walk.run(node)
            }
            return try JSONRow.document(in: row.line.cut(from: 0))
        } catch { return nil }
    }
}

extension ProtobufSchema {
    /// Nil for a message of an imported file.
    fileprivate func indexes(ofMessage name: String) -> [Int]? {
        var indexes = [0]
        while let place = try? message(indexes) {
            let found = types.messages[place].name
            if found == name { return indexes }
            if name.hasPrefix(found + ".") { indexes.append(0) } else { indexes[indexes.count - 1] += 1 }
        }
        return nil
    }
}
