// SPDX-License-Identifier: Apache-2.0

package import Iceberg
internal import Primitives
internal import RecordBatch
package import RecordPrivacy
package import SchemaRegistry
package import Text

/// Applies a new mask to the rows that a table has, by showing each to the masker as a record in JSON.
///
/// It is not thread-safe.
/// - SeeAlso: docs/lake/protection.md
package final class RowMasker {
    /// The members that carry the values of hidden columns, so that keys and headers lose their copies, and `_rest`.
    private static let hiddenName = "myelinhiddenvalues", restName = "myelinrest"
    private static let error = JSONValue.string("The record has an error, whose text and bytes may have masked fields.")

    /// The table's schema without the columns that the masks hide.
    package let remaining: IcebergSchema
    package let learnedMasks: [String]
    private let originHeaders: [SharedBytes]
    private let hidden: Set<Int>
    private let masks: MaskedTopic
    private let scope: SchemaScope
    private let registry: RegistryImage

    package init(
        topic: String, maskedFields: [String], learnedMasks: [String], schema: IcebergSchema, in scope: SchemaScope,
        _ registry: RegistryImage, originHeaders: [String] = []
    ) {
        self.originHeaders = originHeaders.map { SharedBytes($0) }
        var (schema, learned, hidden, names) = (schema, learnedMasks, Set<Int>(), [Self.hiddenName])
        while true {
            let writer = RowWriter(topic: topic, maskedFields: maskedFields, learnedMasks: learned, schema: schema)
            defer { learned = writer.learnedMasks }
            do { try writer.prepare(in: scope, registry) } catch {
                (schema, hidden, names) = (error.remaining, hidden.union(error.ids), names + error.names)
                continue
            }
            break
        }
        (remaining, self.learnedMasks, self.hidden, self.scope, self.registry) = (
            schema, learned, hidden, scope, registry
        )
        masks = MaskedTopic(topic, fields: maskedFields + names, learnedMasks: learned)
    }

    /// The line that replaces a row's.
    package func mask(_ row: StoredRow) -> JSONValue { Self.line(of: row, with: content(of: row), error: Self.error) }

    static func line(of row: StoredRow, with content: [(IcebergField?, JSONValue?)]?, error: JSONValue) -> JSONValue {
        var line: [(IcebergField?, JSONValue?)] = [OwnColumn.partition, .offset, .timestamp].map {
            (row.layout.own[$0], row[$0])
        }
        line += content ?? []
        if row.hasError || content == nil { line.append((row.layout.own[.error], error)) }
        return Self.object(line)
    }

    /// Nil for a row of which a masked reader would get nothing.
    private func content(of row: StoredRow) -> [(IcebergField?, JSONValue?)]? {
        let own = row.layout.own
        var shown = RowDocument(parsesJSONText: false, hiding: hidden)
        let columns = shown.document(of: row.line, .structure(row.layout.fields))
        let hasColumns = columns != .object([])
        // The bytes of a row with an error go, since they have defeated a reader already.
        let raw = row.hasError && row[.valueBytes] != nil ? nil : row.value
        guard let isTombstone = row[.tombstone], raw != nil || hasColumns || !row.hasError || isTombstone == true
        else { return nil }
        let rest = row.rest.filter { !$0.member.name.hasSuffix("_unknown") }
        let extras: JSONValue = [
            Self.hiddenName: .array(shown.hiddenValues), Self.restName: .array(rest.map(\.document)),
        ]
        let original = Record(
            timestamp: .none, key: row.key,
            value: isTombstone == true ? nil : raw ?? SharedBytes(columns.adding(extras).text),
            headers: row.headers.filter { $0.key != StoredRow.valueSchemaHeader })
        let remnant = masks.using(registry, in: scope) { try? masks.mask(original, isLatest: true) }
        guard let record = remnant?.marked(likeLetter: original, by: originHeaders) else { return nil }
        var line = [OwnColumn.tombstone, .type].map { (own[$0], row[$0]) }
        line +=
            record.key == original.key
            ? [OwnColumn.key, .keyBytes].map { (own[$0], row[$0]) } : [Self.cell(record.key, own[.key], own[.keyBytes])]
        if let parts = own[.headers]?.type.children.flatMap(\.type.children), row[.headers] != nil {
            let headers = (record.headers + row.headers.filter { $0.key == StoredRow.valueSchemaHeader }).map {
                Self.object([Self.cell($0.key, parts[0], nil), Self.cell($0.value, parts[1], parts[2])])
            }
            line.append((own[.headers], .array(headers)))
        }
        guard raw == nil else { return line + [Self.cell(record.value, own[.value], own[.valueBytes])] }
        let masked = record.value.flatMap { try? JSONValue(parsing: $0.array, depthMax: 200) } ?? .null
        let kept = zip(rest, Line.elements(masked[Self.restName])).filter { $0.document == $1 }.map(\.0.member)
        if !kept.isEmpty { line.append((own[.rest], .string(JSONValue.object(kept).text))) }
        return line + members(of: row.line, row.layout.fields, masked)
    }

    private func members(of value: JSONValue, _ fields: [IcebergField], _ masked: JSONValue)
        -> [(IcebergField?, JSONValue?)]
    {
        RowDocument.members(of: value, fields).map { ($0.field, remainder(of: $0.value, $0.field, masked[$0.name])) }
    }

    /// What is left of a line's value, given what the masker has made of its document.
    private func remainder(of value: JSONValue, _ field: IcebergField, _ masked: JSONValue?) -> JSONValue? {
        guard let masked, masked != .null, value != .null else { return nil }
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
        case .string: return masked.stringValue == nil ? nil : masked
        default:
            var shown = RowDocument()
            return shown.document(of: value, field.type) == masked && !isRecord(value, field.type) ? value : nil
        }
    }

    /// Whether bytes are a record with a schema id, which the masker cannot look into once they are JSON.
    private func isRecord(_ value: JSONValue, _ type: IcebergType) -> Bool {
        guard type == .binary, let bytes = value.stringValue.flatMap(Base64.decode) else { return false }
        return switch SchemaTag(leading: bytes) {
        case .id(let id)?: registry.contexts.contains { !registry.versions(withID: id, in: $0).isEmpty }
        case .guid(let guid)?: !registry.versions(withGUID: guid).isEmpty
        case nil: false
        }
    }

    private static func cell(_ bytes: SharedBytes?, _ textField: IcebergField?, _ bytesField: IcebergField?)
        -> (IcebergField?, JSONValue?)
    {
        guard let bytes = bytes?.array else { return (nil, nil) }
        let text = bytes.contains { $0 < 9 } && bytesField != nil ? nil : String(validating: bytes, as: UTF8.self)
        return text.map { (textField, .string($0)) } ?? (bytesField, .string(Base64.encode(bytes)))
    }

    private static func object(_ cells: [(IcebergField?, JSONValue?)]) -> JSONValue {
        JSONValue(cells.compactMap { field, value in field.flatMap { field in value.map { ("\(field.id)", $0) } } })
    }
}
