// SPDX-License-Identifier: Apache-2.0

package import Iceberg
package import Primitives
internal import RecordBatch
package import Text

/// Which members of a table's lines are its own columns, and which the fields of its records.
package struct RowLayout: Sendable {
    let fields: [IcebergField]
    let own: [OwnColumn: IcebergField]

    package init(_ schema: IcebergSchema) {
        own = Dictionary(
            uniqueKeysWithValues: OwnColumn.allCases.compactMap { name in name.field(in: schema).map { (name, $0) } })
        fields = schema.fields.filter { OwnColumn(rawValue: $0.name) == nil }
    }

    /// The columns that every `StoredRow` needs, and these.
    package func ids(with columns: [OwnColumn] = []) -> Set<Int> {
        Set(([.partition, .offset, .timestamp, .error] + columns).compactMap { own[$0]?.id })
    }

    package var allIDs: Set<Int> { ids(with: OwnColumn.allCases).union(fields.map(\.id)) }
}

/// A row that was read back from a table, and what it has of its record.
package struct StoredRow {
    static let valueSchemaHeader = SharedBytes("__value_schema_id")

    package let line: JSONValue
    let layout: RowLayout

    package init(_ line: JSONValue, in layout: RowLayout) { (self.line, self.layout) = (line, layout) }

    subscript(column: OwnColumn) -> JSONValue? { layout.own[column].flatMap { Line.member($0, of: line) } }

    package var partition: Int { Int(Line.integer(self[.partition]) ?? 0) }
    package var offset: Offset { Offset(Line.integer(self[.offset]) ?? 0) }
    package var timestamp: Timestamp { Timestamp((Line.integer(self[.timestamp]) ?? 0) / 1_000) }
    package var hasError: Bool { self[.error] != nil }

    var key: SharedBytes? { Self.bytes(self[.keyBytes], or: self[.key]) }
    /// Of a value without a schema, or one that did not fit.
    var value: SharedBytes? { Self.bytes(self[.valueBytes], or: self[.value]) }

    var headers: [RecordHeader] {
        let parts = layout.own[.headers]?.type.children.flatMap(\.type.children) ?? []
        guard parts.count == 3 else { return [] }
        return Line.elements(self[.headers]).map {
            RecordHeader(
                key: SharedBytes(Line.member(parts[0], of: $0)?.stringValue ?? ""),
                value: Self.bytes(Line.member(parts[2], of: $0), or: Line.member(parts[1], of: $0)))
        }
    }

    /// The values of the headers with one of these names, as text.
    package func headerValues(named names: [String]) -> [String] {
        let names = names.map { SharedBytes($0) }
        return headers.filter { names.contains($0.key) }.map { String(decoding: $0.value?.array ?? [], as: UTF8.self) }
    }

    /// The members of `_rest`, each with a document that has it at its path.
    var rest: [(member: JSONMember, document: JSONValue)] {
        guard let text = self[.rest]?.stringValue,
            case .object(let members)? = try? JSONValue(parsing: text, depthMax: 200)
        else { return [] }
        return members.map { member in
            let steps = member.name.split(separator: ".", maxSplits: 32).reversed()
            return (member, steps.reduce(member.value) { .object([JSONMember(String($1), $0)]) })
        }
    }

    /// The row for a person to read, with the names of its columns.
    package var document: JSONValue {
        var shown = RowDocument()
        return shown.document(of: line, .structure(layout.fields + OwnColumn.allCases.compactMap { layout.own[$0] }))
    }

    private static func bytes(_ binary: JSONValue?, or text: JSONValue?) -> SharedBytes? {
        binary?.stringValue.flatMap(Base64.decode).map { SharedBytes($0) } ?? text?.stringValue.map { SharedBytes($0) }
    }
}

/// Turns the members of a line into JSON with the fields' names, which masks and subjects apply to.
struct RowDocument {
    var parsesJSONText = true
    /// The values of these columns go to `hiddenValues` instead.
    var hidden: Set<Int> = []
    private(set) var hiddenValues: [JSONValue] = []

    init(parsesJSONText: Bool = true, hiding hidden: Set<Int> = []) {
        (self.parsesJSONText, self.hidden) = (parsesJSONText, hidden)
    }

    mutating func document(of value: JSONValue, _ type: IcebergType) -> JSONValue {
        switch type {
        case .structure(let fields):
            return JSONValue(Self.members(of: value, fields).map { ($0.name, document(of: $0.value, in: $0.field)) })
        case .list(let element): return .array(Line.elements(value).map { document(of: $0, in: element) })
        case .map(_, let field):
            return JSONValue(
                Line.elements(value).map { (Line.name(ofEntry: $0), document(of: $0["v"] ?? .null, in: field)) })
        case .date: return Line.integer(value).map { .string("\(CivilDate(dayNumber: Int($0)))") } ?? value
        case .binary:
            let text = value.stringValue.flatMap(Base64.decode).flatMap { String(validating: $0, as: UTF8.self) }
            return text.flatMap { $0.utf8.contains { $0 < 9 } ? nil : .string($0) } ?? value
        default: return value
        }
    }

    private mutating func document(of value: JSONValue, in field: IcebergField) -> JSONValue {
        guard value != .null else { return value }
        var shown = document(of: value, field.type)
        if parsesJSONText, field.doc == OwnColumn.jsonTextNote, let text = shown.stringValue {
            shown = (try? JSONValue(parsing: text)) ?? shown
        }
        guard hidden.contains(field.id) else { return shown }
        hiddenValues.append(shown)
        return .null
    }

    /// The fields that have a value. A column `x__2` stands for the field `x`, unless the row has both.
    static func members(of value: JSONValue, _ fields: [IcebergField])
        -> [(name: String, field: IcebergField, value: JSONValue)]
    {
        var taken: Set<String> = []
        return fields.compactMap { field in
            guard let member = Line.member(field, of: value) else { return nil }
            var name = ColumnName.field(of: field.name)
            // Names match with any punctuation.
            while !taken.insert(name).inserted { name += "_" }
            return (name, field, member)
        }
    }
}

/// Reads the parts of a line.
enum Line {
    /// Nil if it is null.
    static func member(_ field: IcebergField, of value: JSONValue) -> JSONValue? {
        value["\(field.id)"].flatMap { $0 == .null ? nil : $0 }
    }

    static func elements(_ value: JSONValue?) -> [JSONValue] {
        if case .array(let elements)? = value { elements } else { [] }
    }

    static func integer(_ value: JSONValue?) -> Int64? {
        if case .number(let text)? = value { Int64(text) } else { nil }
    }

    static func name(ofEntry entry: JSONValue) -> String { entry["k"].map { $0.stringValue ?? $0.text } ?? "" }
}
