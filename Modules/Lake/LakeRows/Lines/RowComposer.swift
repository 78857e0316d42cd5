// SPDX-License-Identifier: Apache-2.0

internal import Iceberg
internal import Primitives
internal import RecordBatch
internal import RecordPrivacy
internal import SchemaRegistry
internal import ShapeInference
internal import Text

/// Masks a record and writes its line: the table's own columns, and between them those of its value.
final class RowComposer {
    /// Why a key or value is not read by a schema.
    private enum Obstacle: Error {
        case gap(SubjectReader.Gap)
        case refusal(SchemaRefusal)
        case failure(Row.Failure)
        case encrypted
    }

    /// `"id":` for each own column.
    private struct Keys {
        let partition, offset, timestamp, key, keyBytes, headers, tombstone, type, rest, value, valueBytes,
            error: SharedBytes
        let headerName, headerValue, headerBytes: SharedBytes

        init(_ fields: [IcebergField]) {
            let header = fields[5].type.children.flatMap(\.type.children)
            let all = (Array(fields.prefix(12)) + header).map { SharedBytes("\"\($0.id)\":") }
            (partition, offset, timestamp, key, keyBytes, headers) = (all[0], all[1], all[2], all[3], all[4], all[5])
            (tombstone, type, rest, value, valueBytes, error) = (all[6], all[7], all[8], all[9], all[10], all[11])
            (headerName, headerValue, headerBytes) = (all[12], all[13], all[14])
        }
    }

    private static let plainType = SharedBytes(JSONValue.string(OwnColumn.plainType).text)
    private static let markedType = SharedBytes(JSONValue.string(OwnColumn.plainType + " with BOM").text)

    let row = Row()
    var valuePlaces = ValuePlaces.all
    private(set) var refusal: SchemaRefusal?
    /// The `SourceSchema.rowFields` of the last record.
    private(set) var rowFields: SourceSchema.RowFields?
    /// Whether the last record is whole in `_value`, and has a value that its inferred columns do not hold.
    private(set) var isMisfit = false
    /// See `InferredRow.hasNewKind`. The caller resets it.
    var hasNewKind = false
    let sampler: ShapeSampler
    private let line: LineBuffer
    private let plans: TablePlans
    private let keys: Keys
    private let partition: Int32
    private let isLatest: Bool
    /// Of the last Protobuf message.
    private var hasUnknownFields = false
    /// A dead letter gets the masks of its origins later, so its keys must not become the names of columns.
    private var isLetter = false

    init(_ plans: TablePlans, partition: Int32, isLatest: Bool) {
        (self.plans, self.partition, self.isLatest) = (plans, partition, isLatest)
        (line, keys) = (row.line, Keys(plans.columns.ownFields))
        sampler = ShapeSampler(plans)
    }

    /// A timestamp that is not in the years 1 to 9999 counts as the beginning of 1970.
    static func day(of timestamp: Timestamp) -> Int { Int(day(ifValid: timestamp) ?? 0) }

    private static func day(ifValid timestamp: Timestamp) -> Int64? {
        let day = timestamp.rawValue.floorDivided(by: 86_400_000).quotient
        return Row.days.contains(day) ? day : nil
    }

    /// - Returns: Why the record has to wait; nil if `row` has the line.
    func compose(_ record: Record, originHeaders: [SharedBytes]) throws(MaskedColumns) -> WrittenRows.End? {
        isLetter = record.isLetter(by: originHeaders)
        sampler.begin()
        while true {
            var missing: SchemaTag?
            var keyText: SharedBytes?
            do throws(SubjectReader.Gap) {
                keyText = try text(ofKeyOf: record)
                let masked = try plans.masks.mask(record, isLatest: isLatest)
                try compose(
                    masked: masked.marked(likeLetter: record, by: originHeaders),
                    keyText: masked.key == record.key ? keyText : text(ofKeyOf: masked))
            } catch {
                if plans.masks.hasUnknownColumn { return .unknownColumn }
                var cause = "it is not valid JSON, Avro or Protobuf, is too large, or its schema id is ambiguous"
                if case .missingSchema(let tag, _) = error {
                    (missing, cause) = (isLatest ? nil : tag, "its schema is not known for this topic")
                }
                compose(withoutContent: record, "The record may have masked fields, and cannot be read: \(cause).")
            }
            guard try plans.settle(), !sampler.maybeAddColumns(after: record.offset) else { continue }
            addHashes(of: record, keyText: keyText)
            return missing.map(WrittenRows.End.missingSchema)
        }
    }

    /// Writes a record that a broker has masked already, or that needs no mask.
    ///
    /// - Returns: False if the record has to wait for its schema.
    func maybeCompose(asItIs record: Record) throws(MaskedColumns) -> Bool {
        sampler.begin()
        repeat {
            do throws(SubjectReader.Gap) {
                try compose(masked: record, keyText: text(ofKeyOf: record))
            } catch { return false }
        } while try !plans.settle() || sampler.maybeAddColumns(after: record.offset)
        return true
    }

    private func addHashes(of record: Record, keyText: SharedBytes?) {
        guard let hasher = plans.hasher else { return }
        // A dead letter gets the masks of its origins after it has become a line.
        if !hasher.hashesSubjects, plans.masks.hasMasks || isLetter { plans.addHashColumns(isMasked: true) }
        line.rewind(to: line.count - "}\n".utf8.count)
        line.append(",")
        hasher.write(record, key: keyText ?? record.key, partition: partition, by: plans, to: line)
        line.close("}")
        line.append("\n")
    }

    func compose(withoutContent record: Record, _ error: String) {
        begin(record)
        row.error = error
        finish(record)
    }

    private func compose(masked record: Record, keyText: SharedBytes?) throws(SubjectReader.Gap) {
        guard !ConnectorSettings.areIn(key: record.key, value: record.value) else {
            return compose(withoutContent: record, "The record has the settings of a Kafka Connect worker.")
        }
        begin(record)
        line.append(keys.tombstone)
        row.write(record.value == nil)
        line.append(",")
        let envelopeByteCount = record.headers.reduce(record.key?.count ?? 0) {
            $0 + $1.key.count + ($1.value?.count ?? 0)
        }
        if envelopeByteCount <= Row.byteCountMax {
            if let key = record.key { write(key: key, keyText, of: record) }
            if !record.headers.isEmpty { write(record.headers) }
        }
        guard max(envelopeByteCount, line.count) <= Row.byteCountMax else {
            return compose(withoutContent: record, "The key and the headers are too large for a row.")
        }
        if let value = record.value { try write(value: value, of: record) }
        finish(record)
    }

    private func begin(_ record: Record) {
        row.begin()
        rowFields = nil
        isMisfit = false
        sampler.lacking = nil
        line.append("{")
        let microseconds = Self.day(ifValid: record.timestamp) == nil ? 0 : record.timestamp.rawValue * 1_000
        write(keys.partition, Int64(partition))
        write(keys.offset, record.offset.rawValue)
        write(keys.timestamp, microseconds)
    }

    private func finish(_ record: Record) {
        if row.error == nil, Self.day(ifValid: record.timestamp) == nil {
            row.error = "The record's timestamp \(record.timestamp.rawValue) is not in the years 1 to 9999."
        }
        if let error = row.error {
            line.append(keys.error)
            line.append(string: String(error.unicodeScalars.prefix(2_000)))
        }
        line.close("}")
        line.append("\n")
    }

    private func write(_ key: SharedBytes, _ integer: Int64) {
        line.append(key)
        line.append(integer: integer)
        line.append(",")
    }

    /// Writes bytes into the first column if they are text, and otherwise into the second.
    private func write(_ bytes: SharedBytes, asText textKey: SharedBytes?, or bytesKey: SharedBytes) {
        let start = line.count
        defer { line.append(",") }
        if let textKey, !(0..<bytes.count).contains(where: { bytes[$0] < 0x20 && !(9...13).contains(bytes[$0]) }) {
            line.append(textKey)
            if line.append(string: bytes) { return }
            line.rewind(to: start)
        }
        line.append(bytesKey)
        line.append(base64: bytes)
    }

    // MARK: Keys and headers

    /// A key as the schema that it seems to name reads it; nil for any other. It overwrites the line.
    ///
    /// `_key_hash` is made of this, whatever `_key` shows, so that no setting parts a key from its earlier rows.
    private func text(ofKeyOf record: Record) throws(SubjectReader.Gap) -> SharedBytes? {
        guard let key = record.key, key.count <= Row.byteCountMax else { return nil }
        guard let (tag, header) = MaskedTopic.tag(of: .key, key, in: record) else {
            guard let payload = plans.connectPayload(ofKey: key), payload != .null else { return nil }
            return SharedBytes(payload.stringValue ?? payload.text)
        }
        row.begin()
        do throws(Obstacle) {
            let framed = try open(key, tag, header, as: .key)
            row.paths = []
            try walk(framed, by: nil, from: framed.source.node(of: framed.variant))
        } catch {
            if case .gap(let gap) = error, case .missingSchema = gap, !isLatest { throw gap }
            // A binary key can begin like a tag, so this is no error.
            return nil
        }
        guard line.count > 0, row.error == nil else { return nil }
        let json = line.cut(from: 0)
        guard json[0] == UInt8(ascii: "\"") else { return json }
        guard (0..<json.count).contains(where: { json[$0] == UInt8(ascii: "\\") }) else {
            return json.slice(from: 1, count: json.count - 2)
        }
        return (try? JSONRow.document(in: json))?.stringValue.map { SharedBytes($0) }
    }

    /// What `_key` has, unless it has the key as it is stored.
    private func shown(key: SharedBytes, decoded: SharedBytes?, of record: Record) -> SharedBytes? {
        let format = plans.home.keyFormat
        guard decoded != nil || format.isBinary else { return decoded }
        let named = MaskedTopic.tag(of: .key, key, in: record)
        guard named?.header == nil else { return decoded }
        if let text = format.text(of: key) { return SharedBytes(text) }
        guard let tag = named?.tag else { return decoded }
        return format.decodes(key, isSchemaOfTopic: plans.isOfKeys(tag)) ? decoded : nil
    }

    private func write(key: SharedBytes, _ decoded: SharedBytes?, of record: Record) {
        let text = shown(key: key, decoded: decoded, of: record)
        if let text {
            let start = line.count
            line.append(keys.key)
            if line.append(string: text) { line.append(",") } else { line.rewind(to: start) }
        }
        let hasSchema =
            text != nil || MaskedTopic.tag(of: .key, key, in: record) != nil || plans.connectPayload(ofKey: key) != nil
        write(key, asText: hasSchema ? nil : keys.key, or: keys.keyBytes)
    }

    private func write(_ headers: [RecordHeader]) {
        line.append(keys.headers)
        line.append("[")
        for header in headers {
            line.append("{")
            line.append(keys.headerName)
            if !line.append(string: header.key) {
                line.append(string: String(decoding: header.key.array, as: UTF8.self))
                row.error = "The name of a header is not valid UTF-8."
            }
            line.append(",")
            if let value = header.value { write(value, asText: keys.headerValue, or: keys.headerBytes) }
            line.close("}")
            line.append(",")
        }
        line.close("]")
        line.append(",")
    }

    // MARK: Values

    private func write(value: SharedBytes, of record: Record) throws(SubjectReader.Gap) {
        var textKey = Optional(keys.value)
        let earlierError = exchange(&row.error, with: nil)
        defer { row.error = row.error ?? earlierError }
        let columnsStart = line.count
        let tagged = MaskedTopic.tag(of: .value, value, in: record)
        do throws(Obstacle) {
            if let (tag, header) = tagged {
                textKey = nil
                let framed = try open(value, tag, header, as: .value)
                if framed.source.format == .json, maybeWrite(json: framed.payload, of: framed.source) { return }
                try writeColumns(of: framed)
                if !valuePlaces.contains(.columns) {
                    row.error = "The value has a schema, but the query reads only _value."
                }
            } else if !value.isEmpty, valuePlaces.contains(.columns) {
                let framed = plans.frame(untagged: value)
                let isPlain = plans.columns.isInferring && plans.isPlain(value, framed)
                if isPlain, maybeWrite(json: value, of: nil) { return }
                if isPlain, plans.latest?.format ?? .json == .json {
                    if !valuePlaces.contains(.raw) {
                        row.error = "The value is not a JSON object, but the query reads its columns."
                    }
                } else if let framed {
                    textKey = nil
                    try writeColumns(of: framed)
                } else if plans.latest != nil {
                    row.error = "The value names no schema, and does not fit the latest version of its subject."
                } else if !valuePlaces.contains(.raw) {
                    row.error = "The value has no schema, but the query reads its columns."
                }
            }
        } catch {
            line.rewind(to: columnsStart)
            row.error = try text(of: error, isTagged: tagged != nil)
        }
        // A value that a schema has read keeps its bytes only after an error, and never under a mask.
        if textKey == nil, row.error == nil || plans.masks.hasMasks { return }
        let start = line.count
        if value.count <= Row.byteCountMax { write(value, asText: textKey, or: keys.valueBytes) }
        guard max(value.count, line.count) > Row.byteCountMax else { return }
        line.rewind(to: start)
        row.error = (row.error.map { $0 + " " } ?? "") + "Its bytes are too many for a row, and are only in the topic."
    }

    /// Writes a JSON object into `_value` and the inferred columns, as far as the reader looks at those.
    ///
    /// - Parameter source: The schema that the record names, which decides no column.
    /// - Returns: False, with nothing written, if the value has to be written in another way.
    private func maybeWrite(json text: SharedBytes, of source: SourceSchema?) -> Bool {
        let needsColumns = valuePlaces.contains(.columns)
        guard !needsColumns || plans.columns.isInferring && !isLetter else { return false }
        let document = InferredShape.withoutByteOrderMark(text)
        var cursor = JSONCursor(document)
        guard !needsColumns || cursor.take("{"), text.count <= Row.byteCountMax, text.isUTF8(in: 0..<text.count) else {
            return false
        }
        let start = line.count
        line.append(keys.type)
        // DuckDB reads no JSON with a byte order mark, so `_value` lacks it, and is then not the record's bytes.
        line.append(source?.inferredTypeName ?? (document.count == text.count ? Self.plainType : Self.markedType))
        line.append(",")
        if valuePlaces.contains(.raw) {
            line.append(keys.value)
            _ = line.append(string: document)
            line.append(",")
        }
        guard !needsColumns || maybeWriteColumns(of: document) || maybeWriteColumns(ofLenient: document),
            line.count <= Row.byteCountMax
        else {
            line.rewind(to: start)
            row.forgetValue()
            sampler.lacking = nil
            return false
        }
        isMisfit = row.error != nil
        return true
    }

    private func maybeWriteColumns(of document: SharedBytes, in dialect: JSONDialect = .strict) -> Bool {
        let start = line.count
        var walk = InferredRow(plans.inferredPlan, document, in: dialect, into: row, lack: sampler.lack)
        guard (try? walk.run()) != nil else {
            line.rewind(to: start)
            row.forgetValue()
            return false
        }
        if walk.hasNewKind { hasNewKind = true }
        if walk.lacksColumns { sampler.lacking = document }
        return true
    }

    /// For a document that the strict walk has refused.
    private func maybeWriteColumns(ofLenient document: SharedBytes) -> Bool {
        PlainJSON.document(in: document).map { maybeWriteColumns(of: SharedBytes($0.text), in: .lenient) } ?? false
    }

    private func text(of obstacle: Obstacle, isTagged: Bool) throws(SubjectReader.Gap) -> String {
        switch obstacle {
        case .gap(let gap):
            guard case .missingSchema = gap else {
                return "The value's schema id is ambiguous, or its schema is faulty."
            }
            guard isLatest else { throw gap }
            return "The value names a schema that is not known for this topic."
        case .refusal(let cause):
            refusal = cause
            return cause.description
        case .encrypted: return "The value is encrypted as a whole."
        case .failure(let cause) where !cause.isTooLarge:
            return isTagged ? "The value does not fit the schema that it names." : "The value cannot be decoded."
        case .failure: return "The value is too large or too deeply nested for a row."
        }
    }

    private func writeColumns(of value: FramedValue) throws(Obstacle) {
        let bound: BoundPlan
        do { bound = try plans.plan(of: value.source, variant: value.variant) } catch { throw .refusal(error) }
        if let field = bound.retypedField { row.error = "'\(field)' has another type than its column." }
        if !value.isAssumed { write(typeOf: bound, isDoubtful: false) }
        (row.paths, row.columnPaths) = (bound.plan.paths, bound.plan.columnPaths)
        rowFields = value.source.rowFields
        let start = line.count
        if bound.isRecord {
            try walk(value, by: bound, from: bound.root)
            // The record's fields become members of the line itself.
            if line.count > start + 2 {
                (line[start], line[line.count - 1]) = (UInt8(ascii: " "), UInt8(ascii: ","))
            } else {
                line.rewind(to: start)
            }
        } else if case let top = bound.plan.nodes[bound.root],
            case let only = bound.plan.members[top.members.lowerBound],
            !only.isSkipped
        {
            line.append(only.key, of: bound.plan.texts)
            let valueStart = line.count
            try walk(value, by: bound, from: only.node)
            row.endMember(from: start, valueStart: valueStart, of: top)
        } else if value.source.format == .avro, !value.payload.isEmpty,
            value.source.plan.nodes[value.source.node(of: value.variant)].kind.isNull
        {
            throw .failure(.malformed)
        }
        if value.isAssumed { write(typeOf: bound, isDoubtful: !value.isMaskable || hasUnknownFields) }
        if row.rest.count > 0 {
            line.append(keys.rest)
            let restStart = line.count
            line.append("{")
            line.append(contentsOf: row.rest)
            line.close("}")
            row.quote(from: restStart)
            line.append(",")
        }
        guard line.count <= Row.byteCountMax else { throw .failure(.tooLarge) }
    }

    private func write(typeOf bound: BoundPlan, isDoubtful: Bool) {
        guard let name = bound.typeName else { return }
        line.append(keys.type)
        line.append(name)
        if isDoubtful {
            line.rewind(to: line.count - 1)
            line.append(verbatim: OwnColumn.assumedSuffix + "\"")
        }
        line.append(",")
    }

    /// Finds the schema of a key or value, which of its types it is, and where it begins.
    private func open(_ content: SharedBytes, _ tag: SchemaTag, _ header: SharedBytes?, as part: RecordPart)
        throws(Obstacle) -> FramedValue
    {
        let source: SourceSchema
        do { source = try plans.source(tagged: tag, of: part) } catch { throw .gap(error) }
        // Ciphertext can be a valid value by chance, and its bytes would then be lost.
        guard source.encrypted?.encryptsPayload != true else { throw .encrypted }
        var start = tag.byteCount
        var variant = 0
        do throws(Row.Failure) {
            if source.format == .protobuf, case .protobuf(let protobuf)? = source.schema?.parsed {
                // The indexes of the message follow the tag, also into a header.
                variant = try protobuf.message(indexedIn: header ?? content, at: &start)
            }
            var cursor = AvroCursor(content, from: header == nil ? start : 0)
            if let branches = source.branches { variant = try cursor.readIndex(below: branches.count) }
            let payload = content.slice(from: cursor.position, count: content.count - cursor.position)
            return FramedValue(source: source, variant: variant, payload: payload)
        } catch { throw .failure(error) }
    }

    /// - Parameter bound: Nil for a key, which has no columns.
    private func walk(_ value: FramedValue, by bound: BoundPlan?, from node: Int) throws(Obstacle) {
        let isKey = bound == nil
        let source = value.source
        let payload = value.payload
        do throws(Row.Failure) {
            switch source.format {
            case .avro:
                var walk = AvroRow(
                    bound?.avroPlan ?? source.avroPlan, payload, isAllBytes: source.isAllBytes, into: row)
                try walk.run(node, isBranch: source.branches != nil)
            case .protobuf:
                var walk = ProtobufRow(bound?.plan ?? source.plan, payload, into: row)
                try walk.run(node)
                hasUnknownFields = walk.unknownCount > 0
                // The masker passes only valid values.
                guard walk.needsValidation, !value.isAssumed, isKey || !plans.masks.hasMasks,
                    case .protobuf(let protobuf)? = source.schema?.parsed
                else { return }
                guard protobuf.accepts(payload, as: value.variant) else { throw .malformed }
            case .json:
                let document = if let known = value.document { known } else { try JSONRow.document(in: payload) }
                guard let bound else { return line.append(verbatim: document.text) }
                try JSONRow(plan: bound.plan, row: row, isConnect: source.schema == nil).write(document, node)
            }
        } catch { throw .failure(error) }
    }
}
