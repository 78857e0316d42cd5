// SPDX-License-Identifier: Apache-2.0

package import Iceberg
package import Primitives
internal import RecordBatch
internal import SchemaRegistry
package import Text

/// Which members of a table's lines are its own columns, and which the fields of its records.
package struct RowLayout: Sendable {
    let fields: [IcebergField]
    let own: [OwnColumn: IcebergField]
    let hasConnectRows: Bool

    package init(_ schema: IcebergSchema) {
        hasConnectRows = OwnColumn.hasConnectRows(schema)
        own = Dictionary(
            uniqueKeysWithValues: OwnColumn.allCases.compactMap { name in name.field(in: schema).map { (name, $0) } })
        fields = schema.fields.filter { OwnColumn($0) == nil }
    }

    /// The columns that every `StoredRow` needs, and these.
    package func ids(with columns: [OwnColumn] = []) -> Set<Int> {
        Set(([.partition, .offset, .timestamp, .error, .generation] + columns).compactMap { own[$0]?.id })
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
    /// With the partition and the offset, it identifies the row.
    package var generation: Int { Int(Line.integer(self[.generation]) ?? 0) }
    package var hasError: Bool { self[.error] != nil }

    /// Whether its columns come from a guess at the schema, which may have put a value under another name.
    var isAssumed: Bool { !isInferred && self[.type]?.stringValue?.hasSuffix(OwnColumn.assumedSuffix) == true }
    /// Whether its columns only repeat what `_value` has.
    var isInferred: Bool { self[.value] != nil && self[.type] != nil }
    /// Whether its value is text that has no columns, and no error.
    var isRaw: Bool { self[.value] != nil && self[.type] == nil && !hasError }
    /// Whether `_key` is the payload of a key in Connect's JSON.
    var hasConnectKey: Bool {
        self[.keyBytes] != nil && key.flatMap { try? JSONValue(parsing: $0.array) }?["payload"] != nil
            && !headers.contains { $0.key == SharedBytes(SchemaTag.keyHeader) }
    }

    package var key: SharedBytes? { Self.bytes(self[.keyBytes], or: self[.key]) }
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
        guard let members = self[.rest]?.stringValue.map(Line.members(ofRest:)) else { return [] }
        /// A position in the path stands for the key of a map's entry or of an attribute.
        func nest(_ value: JSONValue, _ steps: ArraySlice<String>, in cell: JSONValue, _ type: IcebergType) -> JSONValue
        {
            guard let step = steps.first else { return value }
            let element = Int(step).flatMap { Line.elements(cell).dropFirst(max($0, 0)).first }
            switch (type, element) {
            case (.map(_, let field), let entry?):
                return [Line.name(ofEntry: entry): nest(value, steps.dropFirst(), in: entry["v"] ?? .null, field.type)]
            case (.list(let field), let element?):
                let inner = nest(value, steps.dropFirst(), in: element, field.type)
                let key = RowDocument.members(of: element, field.type.children).first { $0.name == "key" }?.value
                let keys = members.lazy.filter { $0.name.hasSuffix(".\(step).key") }.map(\.value)
                guard inner["value"] != nil else { return [inner] }
                let pairs = (key.map { [$0] } ?? Array(keys)).map { Cell(inner).setting("key", to: $0) }
                return pairs.isEmpty ? [inner] : .array(pairs)
            default:
                let column = RowDocument.members(of: cell, type.children).first { $0.name == step }
                return [step: nest(value, steps.dropFirst(), in: column?.value ?? .null, column?.field.type ?? .string)]
            }
        }
        return members.map { member in
            let steps = member.name.split(separator: ".", maxSplits: 32).map(String.init)
            return (member, nest(member.value, steps[...], in: line, .structure(layout.fields)))
        }
    }

    /// The row for a person to read, with the names of its columns.
    package var document: JSONValue {
        var shown = RowDocument()
        let own = OwnColumn.allCases.filter { $0 != .keyHash && $0 != .subjectHashes }.compactMap { layout.own[$0] }
        return shown.document(of: line, .structure(layout.fields + own))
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
    /// Whether a value with several spellings becomes a list of them.
    var spellsOut = false
    /// Whether a large floating-point number may be another integer than the record had.
    var mayBeRounded = false
    private(set) var hiddenValues: [JSONValue] = []
    private var isText = false

    init(parsesJSONText: Bool = true, hiding hidden: Set<Int> = [], spellsOut: Bool = false) {
        self.parsesJSONText = parsesJSONText
        self.hidden = hidden
        self.spellsOut = spellsOut
    }

    mutating func document(of value: JSONValue, _ type: IcebergType) -> JSONValue {
        if mayBeRounded, type == .float || type == .double, case .number(let text) = value,
            abs(Double(text) ?? 0) >= (type == .float ? 0x1p24 : 0x1p53)
        {
            return .string(Spellings.incomplete)
        }
        let usual = usualDocument(of: value, type)
        let others = spellsOut ? Spellings.others(of: value, type) : []
        return others.isEmpty ? usual : .array([usual] + others)
    }

    private mutating func usualDocument(of value: JSONValue, _ type: IcebergType) -> JSONValue {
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
        case .string where parsesJSONText && isText: return (try? JSONValue(parsing: value.stringValue ?? "")) ?? value
        default: return value
        }
    }

    private mutating func document(of value: JSONValue, in field: IcebergField) -> JSONValue {
        guard value != .null else { return value }
        let wasText = isText
        defer { isText = wasText }
        if field.isJSONText { isText = true }
        guard hidden.contains(field.id) else { return document(of: value, field.type) }
        var whole = RowDocument(spellsOut: true)
        hiddenValues.append(whole.document(of: value, in: field))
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

extension JSONMember {
    /// For a member of `_rest`: whether it has the bytes of Protobuf fields that their schema lacks.
    var isUnknownFields: Bool { name.split(separator: ".").last?.hasPrefix("_unknown") == true }
}

/// Reads the parts of a line.
enum Line {
    /// Nil if it is null.
    static func member(_ field: IcebergField, of value: JSONValue) -> JSONValue? {
        value["\(field.id)"].flatMap { $0 == .null ? nil : $0 }
    }

    /// A nested `user.email` and a member of that very name have one path, and the parser refuses a repeated name. So
    /// the object is read as a list of names and values.
    static func members(ofRest text: String) -> [JSONMember] {
        var bytes = Array(text.utf8.dropFirst().dropLast())
        var depth = 0
        var isInString = false
        var index = 0
        while index < bytes.count {
            switch Unicode.Scalar(bytes[index]) {
            case "\\": index += 1
            case "\"": isInString.toggle()
            case "{" where !isInString: depth += 1
            case "}" where !isInString: depth -= 1
            case ":" where !isInString && depth == 0: bytes[index] = UInt8(ascii: ",")
            default: break
            }
            index += 1
        }
        let list = elements(try? JSONValue(parsing: [UInt8(ascii: "[")] + bytes + [UInt8(ascii: "]")], depthMax: 200))
        return stride(from: 1, to: list.count, by: 2).map { JSONMember(list[$0 - 1].stringValue ?? "", list[$0]) }
    }

    static func elements(_ value: JSONValue?) -> [JSONValue] {
        if case .array(let elements)? = value { elements } else { [] }
    }

    static func integer(_ value: JSONValue?) -> Int64? {
        if case .number(let text)? = value { Int64(text) } else { nil }
    }

    static func name(ofEntry entry: JSONValue) -> String { entry["k"].map { $0.stringValue ?? $0.text } ?? "" }
}
