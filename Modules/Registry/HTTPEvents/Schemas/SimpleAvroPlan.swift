// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import SchemaRegistry
internal import Text

/// An Avro schema as `SimpleAvroWalk` follows it. Its parts are plain numbers, so the walk counts no references.
struct SimpleAvroPlan: Sendable {
    enum Part {
        case string, int, long, boolean
        /// One of `leaves`, whose plain form is the same as its JSON encoding.
        case leaf(Int)
        case array(of: Int)
        /// A union of null and one other type.
        case optional(of: Int, nullIndex: Int64)
        /// A range of `fields`.
        case record(Range<Int>)
        case other
    }

    /// Its ranges are in `bytes`.
    struct Field {
        /// With its quotes.
        let name: Range<Int>
        let part: Int
        /// What is written if the field is left out.
        let absence: Range<Int>?
    }

    /// Defaults beyond these limits, and enums with more symbols, are left to the full encoder and its budget.
    private static let defaultLimits = WorkLimits(stepCountMax: 100_000, byteCountMax: 1 << 20)
    private static let symbolCountMax = 256

    let schema: AvroSchema
    /// The parts for the schema's definitions, at the same indexes, followed by all others.
    private(set) var parts: [Part]
    private(set) var fields: [Field] = []
    private(set) var leaves: [AvroType] = []
    private(set) var bytes: [UInt8] = []
    private(set) var root = 0

    init(_ schema: AvroSchema) {
        self.schema = schema
        parts = Array(repeating: .other, count: schema.definitions.count)
        let budget = WorkBudget(Self.defaultLimits)
        for (index, definition) in schema.definitions.enumerated() {
            // In a union, a member with one of these names could also be the name of a branch.
            guard case .record(let members, _) = definition.body,
                !members.contains(where: { $0.name == "null" || $0.name == definition.name.rawValue })
            else { continue }
            let start = fields.count
            for member in members { add(member, budget) }
            parts[index] = .record(start..<fields.count)
        }
        root = place(of: schema.type)
    }

    private mutating func add(_ field: AvroField, _ budget: WorkBudget) {
        let part = place(of: field.type)
        var absence = budget.refusal == nil ? schema.encodedDefault(of: field, budget) : nil
        if field.defaultValue == nil, case .optional = parts[part] {
            absence = try? schema.encode(.null, as: field.type)
        }
        let name = store(Array(JSONValue.string(field.name).text.utf8))
        let stored = absence.map { store($0) }
        fields.append(Field(name: name, part: part, absence: stored))
    }

    private mutating func store(_ more: [UInt8]) -> Range<Int> {
        bytes += more
        return bytes.count - more.count..<bytes.count
    }

    private mutating func place(of type: AvroType) -> Int {
        if case .named(let index) = type.form, case .record = schema.definitions[index].body { return index }
        let part = part(for: type)
        parts.append(part)
        return parts.count - 1
    }

    private mutating func part(for type: AvroType) -> Part {
        switch (type.form, AvroLogicalType(of: type, among: schema.definitions)) {
        case (.primitive(.string), nil): return .string
        case (.primitive(.boolean), nil): return .boolean
        case (.primitive(.int), nil), (_, .date): return .int
        case (.primitive(.long), nil), (_, .timestamp): return .long
        case (.primitive(.float), nil), (.primitive(.double), nil): return leaf(type)
        case (.named(let index), nil):
            guard case .enumeration(let symbols, _) = schema.definitions[index].body else { return .other }
            return symbols.count <= Self.symbolCountMax ? leaf(type) : .other
        case (.array(let element), nil): return .array(of: place(of: element))
        case (.union(let branches), nil) where branches.count == 2:
            guard let index = branches.firstIndex(where: { $0.form == .primitive(.null) }) else { return .other }
            return .optional(of: place(of: branches[1 - index]), nullIndex: Int64(index))
        default: return .other
        }
    }

    private mutating func leaf(_ type: AvroType) -> Part {
        leaves.append(type)
        return .leaf(leaves.count - 1)
    }
}
