// SPDX-License-Identifier: Apache-2.0

import Iceberg
import LakeRows
import Primitives
import RecordBatch
import RecordPrivacy
import SchemaRegistry
import Testing
import Text

/// The table of the topic `sales`, with a registry.
final class Table {
    var image = RegistryImage()
    let scope = SchemaScope(topic: "sales")
    var writer: RowWriter

    init(masking fields: [String] = []) {
        writer = RowWriter(topic: "sales", maskedFields: fields, schema: nil)
    }

    /// Continues as another worker does, from what the table's metadata has.
    func resume(masking fields: [String] = [], schema: IcebergSchema? = nil) throws {
        writer = RowWriter(
            topic: "sales", maskedFields: fields, learnedMasks: writer.learnedMasks,
            schema: try IcebergSchema(json: (schema ?? writer.schema).json), lastColumnID: writer.schema.highestFieldID)
    }

    @discardableResult
    func register(
        _ format: SchemaFormat, _ text: String, under subject: SubjectName = "sales-value",
        references: [SchemaReference] = [], rules: RuleSet = RuleSet()
    ) -> SchemaVersion {
        let text = format == .protobuf && !text.contains("syntax") ? "syntax = 'proto3'; " + text : text
        let version = SchemaVersion(
            VersionKey(subject, Int32(image.versions(of: subject).count + 1)),
            id: SchemaID(image.lastID(in: subject.context).rawValue + 1),
            SchemaDefinition(format, text, references: references, ruleSet: rules))
        image.replay(.version(version))
        image.position = image.position.next
        return version
    }

    /// What a serializer writes for a value in the JSON encoding of its format. JSON is not validated.
    func encode(_ json: String, _ version: SchemaVersion, message: [Int] = [0]) throws -> SharedBytes {
        guard version.definition.format != .json else { return tagged(Array(json.utf8), version) }
        return tagged(try image.parse(version).payload(of: JSONValue(parsing: json), message: message), version)
    }

    func tagged(_ payload: [UInt8], _ version: SchemaVersion) -> SharedBytes {
        SharedBytes(SchemaTag.id(version.id).bytes + payload)
    }

    func write(
        _ batches: [Batch], from start: Int64 = 0, upTo end: Int64 = .max, isLatest: Bool = true,
        byteCountMax: Int = 8 << 20, takes: @escaping (Batch) -> Bool = { _ in true }
    ) throws(MaskedColumns) -> WrittenRows {
        try writer.write(
            SharedBytes(joining: batches.map(\.bytes)), of: 3, from: Offset(start), upTo: Offset(end), in: scope, image,
            isLatest: isLatest, byteCountMax: byteCountMax, takes: takes)
    }

    /// The lines with names in place of ids. Each value has to be one that DuckDB takes for its column.
    func rows(of written: WrittenRows) throws -> [JSONValue] {
        let rows = try written.days.flatMap { $0.lines.array.split(separator: 0x0a) }.map {
            try Self.named(JSONValue(parsing: $0), as: .structure(writer.schema.fields))
        }
        #expect(rows.count == written.recordCount && rows.count == written.days.reduce(0) { $0 + $1.rowCount })
        #expect(rows.count { $0["_error"] != nil } == written.errorCount)
        return rows
    }

    /// The row without the columns that every row has.
    func row(_ record: Record) throws -> String {
        guard case .object(let members)? = try rows(of: write([Batch(of: [record])])).first else { return "" }
        let usual = ["_partition", "_offset", "_timestamp", "_type"]
        return JSONValue.object(members.filter { !usual.contains($0.name) && $0 != JSONMember("_tombstone", false) })
            .text
    }

    func row(_ json: String, _ version: SchemaVersion) throws -> String {
        try row(Record(value: encode(json, version)))
    }

    /// The columns that the schemas have brought, such as `id long, tags list<string>`.
    var columns: String {
        func text(_ fields: [IcebergField]) -> String {
            fields.map { "\($0.name) \(text($0.type))\($0.isJSONText ? " as JSON" : "")" }.joined(separator: ", ")
        }
        func text(_ type: IcebergType) -> String {
            switch type {
            case .structure(let fields): "{\(text(fields))}"
            case .list(let element): "[\(text(element.type))]"
            case .map(let key, let value): "[\(key.type): \(text(value.type))]"
            default: type.description
            }
        }
        return text(writer.schema.fields.filter { OwnColumn($0) == nil })
    }

    static func named(_ value: JSONValue, as type: IcebergType) throws -> JSONValue {
        switch (type, value) {
        case (.structure(let fields), .object(let members)):
            #expect(Set(fields.map { $0.name.lowercased() }).count == max(fields.count, 1))
            return .object(
                try members.map { member in
                    let field = try #require(fields.first { "\($0.id)" == member.name })
                    return JSONMember(field.name, try named(member.value, as: field.type))
                })
        case (.list(let element), .array(let elements)):
            return .array(try elements.map { try named($0, as: element.type) })
        case (.map(let key, let element), .array(let entries)):
            let keys = try entries.map { try named($0["k"] ?? .null, as: key.type) }
            #expect(Set(keys).count == keys.count && !keys.contains(.null))
            return .object(
                try zip(keys, entries).map {
                    JSONMember($0.stringValue ?? $0.text, try named(#require($1["v"]), as: element.type))
                })
        case (.int, .number(let text)), (.date, .number(let text)): #expect(Int32(text) != nil)
        case (.long, .number(let text)): #expect(Int64(text) != nil)
        case (.timestamp, .number(let text)), (.timestamptz, .number(let text)):
            #expect(Int64(text).map { $0.magnitude < 254_000_000_000_000_000 } == true)
        case (.decimal(let precision, let scale), .string(let text)):
            #expect(JSONNumber(validating: text)?.unscaled(by: scale, digitCountMax: precision) != nil)
        case (.float, .string(let text)), (.double, .string(let text)):
            #expect(["NaN", "Infinity", "-Infinity"].contains(text))
        case (.decimal(let precision, let scale), .number(let text)):
            #expect(Int64(text) != nil && precision - scale >= 19)
        case (.binary, .string(let text)): #expect(Base64.decodeCanonical(text) != nil)
        case (_, .null), (.boolean, .boolean), (.string, .string), (.float, .number), (.double, .number): break
        default: Issue.record("\(value.excerpt) is no \(type)")
        }
        return value
    }
}

func avroRecord(_ fields: KeyValuePairs<String, String>) -> String { avroRecord("Sale", fields) }

func avroRecord(_ name: String, _ fields: KeyValuePairs<String, String>) -> String {
    let listed = fields.map { #"{"name":"\#($0)","type":\#($1.first?.isLetter == true ? "\"\($1)\"" : $1)}"# }
    return #"{"type":"record","name":"\#(name)","fields":[\#(listed.joined(separator: ","))]}"#
}

func logical(_ base: String, _ name: String, _ more: String = "") -> String {
    #"{"type":"\#(base)","logicalType":"\#(name)"\#(more)}"#
}

extension Record {
    init(key: SharedBytes? = nil, value: SharedBytes?, _ headers: KeyValuePairs<String, SharedBytes?> = [:]) {
        self.init(
            timestamp: Timestamp(1_000), key: key, value: value,
            headers: headers.map { RecordHeader(key: SharedBytes($0), value: $1) })
    }
}

extension Batch {
    init(of records: [Record], codec: Codec = .none, at offset: Int64 = 0) {
        var builder = BatchBuilder(codec: codec)
        for record in records { builder.append(record) }
        self = builder.build(using: Compressor(), baseOffset: Offset(offset), leaderEpoch: LeaderEpoch(Int32(offset)))
    }
}
