// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import Text

extension AvroSchema {
    /// Reads a payload for rules: a record is a map, a union is its value, and an enum is its symbol.
    func read(_ payload: SharedBytes, into input: inout RuleInput) throws(CELFault) {
        // Serializers write a schema of plain bytes without the length.
        if case .primitive(.bytes) = type.form { return input.message = .bytes(payload.array) }
        do {
            try validate(payload)
        } catch {
            throw .unreadable(error)
        }
        var reader = AvroRuleReader(definitions: definitions, cursor: AvroCursor(payload))
        input.message = try reader.read(type, &input)
    }
}

/// Reads bytes that were validated before, which bounds their depth.
private struct AvroRuleReader {
    private static let nanosecondsPerUnit: [String: Int128] = [
        "timestamp-millis": 1_000_000, "timestamp-micros": 1_000, "timestamp-nanos": 1,
        "local-timestamp-millis": 1_000_000, "local-timestamp-micros": 1_000, "local-timestamp-nanos": 1,
    ]

    let definitions: [AvroDefinition]
    var cursor: AvroCursor

    mutating func read(_ type: AvroType, _ input: inout RuleInput) throws(CELFault) -> CELValue {
        try input.budget.spend(1)
        switch type.form {
        case .union: return try read(branch(of: type), &input)
        case .primitive(let primitive):
            let value = try Self.checked(read(primitive))
            guard input.options.convertsValues else { return value }
            // The client checked the double that its user wrote, such as 0.1, and rounded it to a float afterwards.
            if primitive == .float, let wide = value.double { return .double(Double("\(Float(wide))") ?? wide) }
            return Self.convert(value, by: type.attributes)
        case .array(let element):
            var elements: [CELValue] = []
            while let count = try Self.checked(cursor.readBlock())?.count {
                for _ in 0..<count { elements.append(try read(element, &input)) }
            }
            return .list(elements)
        case .map(let value):
            var map = CELMap()
            while let count = try Self.checked(cursor.readBlock())?.count {
                for _ in 0..<count {
                    let key = try Self.checked(read(.string))
                    map.set(try read(value, &input), for: key)
                }
            }
            return .map(map)
        case .named(let place): return try read(definitions[place], &input)
        }
    }

    private mutating func read(_ definition: AvroDefinition, _ input: inout RuleInput) throws(CELFault) -> CELValue {
        switch definition.body {
        case .record(let fields, _): return try read(fields, of: definition.name, &input)
        case .enumeration(let symbols, _):
            return .string(symbols[try Self.checked(cursor.readIndex(below: symbols.count))])
        case .fixed(let count):
            let place = try Self.checked(cursor.readFixed(byteCount: count))
            let value = CELValue.bytes(cursor.bytes.slice(place).array)
            return input.options.convertsValues ? Self.convert(value, by: definition.attributes) : value
        }
    }

    private mutating func read(
        _ fields: [AvroField], of name: AvroName, _ input: inout RuleInput
    ) throws(CELFault) -> CELValue {
        var record = CELMap()
        var primitives: [RuleInput.Field] = []
        var nulls: Set<String> = []
        for field in fields {
            var declaration: RuleInput.Declaration {
                .init(name: field.name, fullName: "\(name).\(field.name)", inlineTags: field.attributes.inlineTags)
            }
            let type = try branch(of: field.type)
            let value = try read(type, &input)
            if try input.hides(declaration) {
                record.set(.unknown, for: .string(field.name))
            } else if case .null = value, input.options.convertsValues {
                // A Python program may have left the field out, and then `has` was false.
                nulls.insert(field.name)
            } else {
                record.set(value, for: .string(field.name))
                guard input.needsFields, case .primitive(let primitive) = type.form, primitive != .null else {
                    continue
                }
                primitives.append(
                    try input.field(declaration, typeName: primitive.rawValue.uppercased(), value: value))
            }
        }
        if !nulls.isEmpty { record.defaultValue = { [nulls] in nulls.contains($0) ? .null : nil } }
        return input.finish(record, fields: primitives)
    }

    /// The type of the next value: for a union, the branch that the bytes choose.
    private mutating func branch(of type: AvroType) throws(CELFault) -> AvroType {
        guard case .union(let branches) = type.form else { return type }
        return branches[try Self.checked(cursor.readIndex(below: branches.count))]
    }

    private mutating func read(_ primitive: AvroPrimitive) throws(DecodeError) -> CELValue {
        switch try cursor.read(primitive) {
        case .null: .null
        case .boolean(let flag): .bool(flag)
        case .integer(let number): .int(number)
        case .float(let number): .double(Double(number))
        case .double(let number): .double(number)
        case .bytes(let place): .bytes(cursor.bytes.slice(place).array)
        case .string(let place): .string(cursor.bytes.text(in: place))
        }
    }

    /// Applies a logical type.
    private static func convert(_ value: CELValue, by attributes: [JSONMember]) -> CELValue {
        guard let logicalType = JSONValue.object(attributes)["logicalType"]?.stringValue else { return value }
        if case .int(let count) = value, let unit = nanosecondsPerUnit[logicalType] {
            return CELTime.known(Int128(count) * unit)
        }
        return AvroSchema.opaqueTypes.contains(logicalType) ? .unknown : value
    }

    private static func checked<Result>(_ part: @autoclosure () throws(DecodeError) -> Result) throws(CELFault)
        -> Result
    {
        do {
            return try part()
        } catch {
            throw .unreadable(error)
        }
    }
}

extension AvroSchema {
    /// The logical types that become objects of the client's language, which CEL lacks.
    fileprivate static let opaqueTypes = ["decimal", "time-millis", "time-micros"]

    /// Whether the type is or holds a value that rules cannot read at a broker. It does not look into records.
    func isOpaque(_ type: AvroType) -> Bool {
        func isOpaque(by attributes: [JSONMember]) -> Bool {
            Self.opaqueTypes.contains(JSONValue.object(attributes)["logicalType"]?.stringValue ?? "")
        }
        return switch type.form {
        case .primitive: isOpaque(by: type.attributes)
        case .array(let element), .map(let element): self.isOpaque(element)
        case .union(let branches): branches.contains { self.isOpaque($0) }
        case .named(let place): isOpaque(by: definitions[place].attributes)
        }
    }
}
