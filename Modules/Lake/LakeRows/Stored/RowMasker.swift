// SPDX-License-Identifier: Apache-2.0

package import Iceberg
internal import Primitives
internal import RecordBatch
package import RecordPrivacy
package import SchemaRegistry
internal import ShapeInference
package import Text

/// Applies a new mask to the rows that a table has, by showing each to the masker as a record in JSON.
///
/// It is not thread-safe.
/// - SeeAlso: docs/reference/tables.md
package final class RowMasker {
    /// Raise it when the masker hides more than before. Every masked table is then checked once.
    package static let version = 2
    /// The members that carry the values of hidden columns, so that keys and headers lose their copies, and `_rest`.
    private static let hiddenName = "myelinhiddenvalues", restName = "myelinrest"
    static let error = JSONValue.string("The record has an error, whose text and bytes may have masked fields.")

    /// They identify a row, and no mask takes them.
    private static let keptColumns: [OwnColumn] = [
        .partition, .offset, .timestamp, .generation, .keyHash, .subjectHashes,
    ]

    /// The table's schema without the columns that the masks hide.
    package let remaining: IcebergSchema
    package let learnedMasks: [String]
    /// Of the schemas by which it reads nested records. With others, it may take more or less.
    package let schemaGUIDs: [String]
    private let originHeaders: [SharedBytes]
    private let hidden: Set<Int>
    private let masks: MaskedTopic
    private let scope: SchemaScope
    private let registry: RegistryImage
    private let cells: CellMasker
    /// The envelope's fields that share their name with a column of its rows, which a mask of that name then means.
    private let shadowed: [String]

    /// - Parameters:
    ///   - appliedMasks: Those that the rows have already.
    ///   - subjects: Those that describe the values, besides the topic's own in the scope's context.
    ///   - usedSchemas: See `RowWriter.usedSchemas`.
    package init(
        topic: String, maskedFields: [String], learnedMasks: [String], schema: IcebergSchema, in scope: SchemaScope,
        _ registry: RegistryImage, originHeaders: [String] = [], appliedMasks: [String] = [],
        subjects: [SubjectName] = [], usedSchemas: Set<UsedSchema>? = nil, withdrawnMasks: [String] = [],
        showsKeys: Bool = false
    ) {
        self.originHeaders = originHeaders.map { SharedBytes($0) }
        let layout = RowLayout(schema)
        // An applied mask has either taken the envelope's field, or dropped the column.
        let columns = layout.children(of: "after").map(\.name) + appliedMasks.flatMap(FieldPath.list)
        shadowed = layout.fields.map(\.name).filter(Set(columns.map { $0.lowercased() }).contains)
        var (schema, learned, hidden, names) = (schema, learnedMasks, Set<Int>(), [Self.hiddenName])
        while true {
            let writer = RowWriter(topic: topic, maskedFields: maskedFields, learnedMasks: learned, schema: schema)
            writer.withdraw(withdrawnMasks)
            writer.usedSchemas = usedSchemas
            defer { learned = writer.learnedMasks }
            do { try writer.prepare(in: scope, registry) } catch {
                (schema, hidden, names) = (error.remaining, hidden.union(error.ids), names + error.names)
                continue
            }
            break
        }
        hidden.formUnion(layout.statementIDs)
        (remaining, self.learnedMasks, self.hidden, self.scope, self.registry) = (
            schema, learned, hidden, scope, registry
        )
        masks = MaskedTopic(topic, fields: maskedFields + names, learnedMasks: learned)
        masks.withdraw(withdrawnMasks)
        masks.showsKeys = showsKeys || maskedFields + learned == [SubjectStamps.headerName]
        let own = SubjectName(RecordPart.value.subject(of: topic).rawValue, in: scope.context)
        let nested = NestedRecords(of: topic, subjects: subjects + [own], in: scope, registry)
        nested.withdrawnMasks = withdrawnMasks
        schemaGUIDs = nested.family.compactMap { $0.schema.map { "\($0.version.guid)" } }
        cells = CellMasker(maskedFields + learned, hiding: hidden, nested)
    }

    /// Whether a path leads to the SQL statement of a change event. It quotes the row, so any mask hides it.
    package static func isStatement(_ path: [String]) -> Bool {
        StoredRow.statementNames.contains { path.suffix(2) == ["source", $0] }
    }

    /// The line that replaces a row's.
    package func mask(_ row: StoredRow) -> JSONValue { Self.line(of: row, with: content(of: row), error: Self.error) }

    static func line(of row: StoredRow, with content: [(IcebergField?, JSONValue?)]?, error: JSONValue) -> JSONValue {
        var line: [(IcebergField?, JSONValue?)] = keptColumns.map {
            (row.layout.own[$0], row[$0])
        }
        line += content ?? []
        if row.hasError || content == nil { line.append((row.layout.own[.error], error)) }
        return Self.object(line)
    }

    /// Nil for a row of which a masked reader would get nothing.
    private func content(of row: StoredRow) -> [(IcebergField?, JSONValue?)]? {
        guard !row.isAssumed else { return nil }
        let own = row.layout.own
        let opened = cells.mask(row)
        var shown = RowDocument(parsesJSONText: false, hiding: hidden)
        let columns = shown.document(of: opened.line, .structure(row.layout.fields))
        let hasColumns = columns != .object([])
        // The bytes of a row with an error go, since they have defeated a reader already.
        let raw = row.hasError && row[.valueBytes] != nil ? nil : row.value
        guard let isTombstone = row[.tombstone], raw != nil || hasColumns || !row.hasError || isTombstone == true
        else { return nil }
        let unknown = row.rest.map(\.member).filter(\.isUnknownFields).flatMap { Cell($0.value).scalars() }
        let rest = row.rest.filter { !$0.member.isUnknownFields }
        let extras: JSONValue = [
            Self.hiddenName: .array(shown.hiddenValues + opened.hidden + unknown),
            Self.restName: .array(rest.map(\.document) + opened.shown),
        ]
        let event = row.envelope(of: columns)
        let document =
            event.map { adding(extras, toRowOf: $0, isText: columns["source"]?.stringValue != nil) }
            ?? Self.restoringEvent(columns, from: rest.map(\.member)).adding(extras)
        let original = Record(
            timestamp: .none, key: row.key,
            value: isTombstone == true ? nil : raw ?? SharedBytes(document.text),
            headers: row.headers.filter { $0.key != StoredRow.valueSchemaHeader })
        let remnant = masks.using(registry, in: scope) { try? masks.mask(original, isLatest: true) }
        guard let record = remnant?.marked(likeLetter: original, by: originHeaders) else { return nil }
        var line = [OwnColumn.tombstone, .type].map { (own[$0], row[$0]) }
        line += Self.cells(ofKey: record.key, in: row)
        if let parts = own[.headers]?.type.children.flatMap(\.type.children), row[.headers] != nil {
            let headers = (record.headers + row.headers.filter { $0.key == StoredRow.valueSchemaHeader }).map {
                Self.object([Self.cell($0.key, parts[0], nil), Self.cell($0.value, parts[1], parts[2])])
            }
            line.append((own[.headers], .array(headers)))
        }
        if raw != nil {
            line.append(Self.cell(record.value, own[.value], own[.valueBytes]))
            guard row.isInferred, let masked = record.value.flatMap(PlainJSON.document) else {
                return line
            }
            return line + InferredCells(hidden: hidden).members(of: row.line, row.layout.fields, in: masked)
        }
        let masked = record.value.flatMap { try? JSONValue(parsing: $0.array, depthMax: 200) } ?? .null
        // Only the whole record shows that an attribute of a CloudEvent repeats a masked value.
        let unrepeated = masked[Self.restName].map {
            zip(rest, Line.elements($0)).filter { $0.document == $1 }.map(\.0)
        }
        let kept = untouched(
            EventBinding.isStructured(document) ? unrepeated ?? [] : rest, of: row,
            isEvent: columns["op"] != nil || rest.contains { $0.member.name == "op" })
        if !kept.isEmpty { line.append((own[.rest], .string(JSONValue.object(kept).text))) }
        return line + members(of: opened.line, row.layout.fields, masked)
    }

    /// A schema can lack the members by which the masker recognizes a CloudEvent, which are then in `_rest`.
    private static func restoringEvent(_ columns: JSONValue, from rest: [JSONMember]) -> JSONValue {
        let whole = columns.adding(.object(rest.filter { !$0.name.contains(".") && columns[$0.name] == nil }))
        return !EventBinding.isStructured(columns) && EventBinding.isStructured(whole) ? whole : columns
    }

    /// An envelope must not have further members, so its row carries them.
    ///
    /// - Parameter isText: Whether the row is JSON text, which has its null columns.
    private func adding(_ extras: JSONValue, toRowOf event: JSONValue, isText: Bool) -> JSONValue {
        let name = event["after"] == .null ? "before" : "after"
        var row = JSONValue.object(Cell(event[name] ?? .null).objectMembers)
        for column in shadowed where !isText && row[column] == nil { row = Cell(row).setting(column, to: .null) }
        return Cell(event).setting(name, to: row.adding(extras))
    }

    /// The members of `_rest` in which nothing is masked.
    private func untouched(_ rest: [(member: JSONMember, document: JSONValue)], of row: StoredRow, isEvent: Bool)
        -> [JSONMember]
    {
        guard !rest.isEmpty else { return [] }
        let record = Record(
            timestamp: .none, value: SharedBytes(JSONValue.array(rest.map(\.document)).text),
            headers: EventBinding.attributes(among: row.headers))
        let bytes = masks.using(registry, in: scope) { try? masks.mask(record, isLatest: true).value }
        let masked = Line.elements(bytes.flatMap { try? JSONValue(parsing: $0.array, depthMax: 200) })
        return zip(rest, masked).filter { original, masked in
            let hasStatement = StoredRow.statementNames.contains { masked["source"]?[$0]?.stringValue != nil }
            return original.document == masked && !(isEvent && hasStatement)
        }.map(\.0.member)
    }

    private static func cells(ofKey key: SharedBytes?, in row: StoredRow) -> [(IcebergField?, JSONValue?)] {
        let own = row.layout.own
        guard key != row.key else { return [OwnColumn.key, .keyBytes].map { (own[$0], row[$0]) } }
        guard row.hasConnectKey, let bytes = key?.array, let payload = (try? JSONValue(parsing: bytes))?["payload"]
        else {
            return [cell(key, own[.key], own[.keyBytes])]
        }
        let text = payload == .null ? nil : JSONValue.string(payload.stringValue ?? payload.text)
        return [(own[.key], text), (own[.keyBytes], .string(Base64.encode(bytes)))]
    }

    private func members(of value: JSONValue, _ fields: [IcebergField], _ masked: JSONValue)
        -> [(IcebergField?, JSONValue?)]
    {
        RowDocument.members(of: value, fields).map { ($0.field, remainder(of: $0.value, $0.field, masked[$0.name])) }
    }

    /// What is left of a line's value, given what the masker has made of its document.
    private func remainder(of value: JSONValue, _ field: IcebergField, _ masked: JSONValue?) -> JSONValue? {
        guard let masked, masked != .null, value != .null, !hidden.contains(field.id) else { return nil }
        switch field.type {
        case .structure(let fields): return Self.object(members(of: value, fields, masked))
        case .list(let element):
            return .array(
                zip(Line.elements(value), Line.elements(masked)).map { remainder(of: $0, element, $1) ?? .null })
        case .map(_, let inner):
            guard case .object(let members) = masked else { return nil }
            let byName = Dictionary(members.map { (Array($0.name.utf8), $0.value) }) { $1 }
            return .array(
                Line.elements(value).compactMap { entry in
                    guard let new = byName[Array(Line.name(ofEntry: entry).utf8)] else { return nil }
                    return ["k": entry["k"] ?? .null, "v": remainder(of: entry["v"] ?? .null, inner, new) ?? .null]
                })
        case .string:
            guard case .object(let members) = masked else { return masked.stringValue == nil ? nil : masked }
            return .string(
                JSONValue.object(members.filter { ![Self.hiddenName, Self.restName].contains($0.name) }).text)
        default:
            var shown = RowDocument()
            return shown.document(of: value, field.type) == masked ? value : nil
        }
    }

    private static func cell(_ bytes: SharedBytes?, _ textField: IcebergField?, _ bytesField: IcebergField?)
        -> (IcebergField?, JSONValue?)
    {
        guard let bytes = bytes?.array else { return (nil, nil) }
        let text = bytes.contains { $0 < 9 } && bytesField != nil ? nil : String(validating: bytes, as: UTF8.self)
        return text.map { (textField, .string($0)) } ?? (bytesField, .string(Base64.encode(bytes)))
    }

    static func object(_ cells: [(IcebergField?, JSONValue?)]) -> JSONValue {
        JSONValue(cells.compactMap { field, value in field.flatMap { field in value.map { ("\(field.id)", $0) } } })
    }
}
