// SPDX-License-Identifier: Apache-2.0

package import SchemaRegistry
internal import Tenancy

/// The columns that Flink derives from an Avro schema. Its format refuses a table that differs from them at all.
struct FlinkAvroColumns {
    /// Flink has no type for a union of several types, or for a type within itself.
    private struct Unsupported: Error {}

    /// Named types multiply where they are used, so their expansion is bounded.
    private static let depthMax = 32
    private var bytesLeft = 256 << 10
    private let definitions: [AvroDefinition]

    /// Nil unless the schema is a record whose types Flink has.
    static func columns(of schema: AvroSchema) -> [String]? {
        guard case .named(let place) = schema.type.form, case .record(let fields, _) = schema.definitions[place].body
        else { return nil }
        var writer = FlinkAvroColumns(definitions: schema.definitions)
        return try? writer.columns(fields, depth: 0)
    }

    /// The schema that matches the columns. Flink takes microseconds for milliseconds, so they stay plain numbers.
    static func readerText(of schema: AvroSchema) -> String {
        ["timestamp-micros", "time-micros"].reduce(schema.selfContainedText) { text, unit in
            text.replacing(#""logicalType":"\#(unit)""#, with: #""originalLogicalType":"\#(unit)""#)
        }
    }

    fileprivate init(definitions: [AvroDefinition]) { self.definitions = definitions }

    private mutating func columns(_ fields: [AvroField], depth: Int) throws -> [String] {
        try fields.map { field in
            bytesLeft -= field.name.utf8.count
            return "\(FlinkSettings.name(field.name)) \(try type(field.type, depth: depth))"
        }
    }

    private mutating func type(_ type: AvroType, depth: Int) throws -> String {
        bytesLeft -= 16
        guard depth < Self.depthMax, bytesLeft > 0 else { throw Unsupported() }
        let branches = type.branches
        let present = branches.filter { $0.form != .primitive(.null) }
        guard present.count == 1 else { throw Unsupported() }
        return try name(of: present[0], depth: depth + 1) + (branches.count == 1 ? " NOT NULL" : "")
    }

    fileprivate mutating func name(of type: AvroType, depth: Int) throws -> String {
        switch AvroLogicalType(of: type, among: definitions) {
        case .decimal(let precision, let scale, _):
            guard precision <= 38 else { throw Unsupported() }
            return "DECIMAL(\(precision), \(scale))"
        case .date: return "DATE"
        case .time(unitNanoseconds: 1_000_000): return "TIME(3)"
        case .timestamp(unitNanoseconds: 1_000_000, isLocal: false): return "TIMESTAMP(3)"
        default: break
        }
        switch type.form {
        case .primitive(.long): return "BIGINT"
        case .primitive(let primitive): return primitive.rawValue.uppercased()
        case .array(let element): return "ARRAY<\(try self.type(element, depth: depth))>"
        case .map(let value): return "MAP<STRING NOT NULL, \(try self.type(value, depth: depth))>"
        case .union: throw Unsupported()
        case .named(let place):
            return switch definitions[place].body {
            case .record(let fields, _): "ROW<\(try columns(fields, depth: depth).joined(separator: ", "))>"
            case .enumeration: "STRING"
            case .fixed(let byteCount): "VARBINARY(\(byteCount))"
            }
        }
    }
}

extension AvroSchema {
    /// What Flink makes of a field.
    package enum FlinkValue: Equatable {
        /// With the name of its type.
        case plain(String)
        /// A time that stays a number.
        case epoch(unitMicroseconds: Int64)
    }

    /// Nil if the schema has no such field, or Flink no type for it.
    package func flinkValue(at path: [String]) -> FlinkValue? {
        var found = type
        for name in path {
            guard case .named(let place) = found.form, case .record(let fields, _) = definitions[place].body,
                let present = fields.first(where: { $0.name == name })?.type.branches.filter({
                    $0.form != .primitive(.null)
                }),
                present.count == 1
            else { return nil }
            found = present[0]
        }
        var writer = FlinkAvroColumns(definitions: definitions)
        guard let name = try? writer.name(of: found, depth: 0) else { return nil }
        switch AvroLogicalType(of: found, among: definitions) {
        case .timestamp(let unit, _) where name == "BIGINT":
            return unit < 1_000 ? nil : .epoch(unitMicroseconds: unit / 1_000)
        default: return .plain(name)
        }
    }

    /// The reader schema from which the columns follow. All fields of its nested records are optional, because Flink
    /// before 2.2 drops NOT NULL inside an optional row (FLINK-20539), and one record can stand in several places.
    var withOptionalNestedFields: AvroSchema {
        var relaxed = definitions
        for place in relaxed.indices where type.form != .named(place) {
            guard case .record(var fields, let isError) = relaxed[place].body else { continue }
            for index in fields.indices { fields[index].type = fields[index].type.optional }
            relaxed[place].body = .record(fields, isError: isError)
        }
        return AvroSchema(type: type, definitions: relaxed, referencedCount: referencedCount)
    }
}

extension AvroType {
    fileprivate var branches: [AvroType] { if case .union(let branches) = form { branches } else { [self] } }

    /// Null comes last, because a field's default has the type of the first branch.
    fileprivate var optional: AvroType {
        guard !branches.contains(where: { $0.form == .primitive(.null) }) else { return self }
        return AvroType(form: .union(branches + [AvroType(form: .primitive(.null))]))
    }
}
