// SPDX-License-Identifier: Apache-2.0

internal import Primitives

extension ProtobufSchema {
    /// Reads a payload for rules: fields have the names of the `.proto` file, and unset fields have their defaults.
    func read(_ payload: SharedBytes, message indexes: [Int], into input: inout RuleInput) throws(CELFault) {
        let index: Int
        let record: ProtoRecord
        do {
            index = try message(indexes)
            record = try ProtoReader(types: types).read(payload, as: index)
        } catch {
            throw .unreadable(error)
        }
        input.message = try ProtoRuleReader(types: types).value(of: record, as: types.messages[index], &input)
    }
}

private struct ProtoRuleReader: Sendable {
    let types: ProtoTypes

    func value(of record: ProtoRecord, as message: ProtoTypes.Message, _ input: inout RuleInput) throws(CELFault)
        -> CELValue
    {
        if let value = try wellKnownValue(of: record, as: message, &input) { return value }
        try input.budget.spend(1 + message.fields.count / 4)
        var map = unset(message)
        var primitives: [RuleInput.Field] = []
        for field in message.fields {
            var declaration: RuleInput.Declaration {
                let fullName = "\(message.name).\(field.name)"
                let tags = types.fieldOptions[fullName]?.inlineTags(in: ProtoOption.fieldMeta) ?? []
                return .init(name: field.name, fullName: fullName, inlineTags: tags)
            }
            if try input.hides(declaration) {
                map.set(.unknown, for: .string(field.name))
                continue
            }
            var value: CELValue?
            if let values = record.values[field.number] { value = try self.value(of: values, in: field, &input) }
            if let value { map.set(value, for: .string(field.name)) }
            // Clients skip an unset field only where it can be told from one that has its default.
            guard input.needsFields, value != nil || field.presence == .implicit, let typeName = typeName(of: field)
            else { continue }
            var primitive = value ?? defaultValue(of: field, in: message)
            if case .uint(let bits) = primitive, !input.options.convertsValues {
                primitive = .int(typeName == "INT" ? Int64(Int32(truncatingIfNeeded: bits)) : Int64(bitPattern: bits))
            }
            primitives.append(try input.field(declaration, typeName: typeName, value: primitive))
        }
        return input.finish(map, fields: primitives)
    }

    private func value(
        of values: [ProtoRecord.Value], in field: ProtoTypes.Field, _ input: inout RuleInput
    ) throws(CELFault) -> CELValue {
        if case .message(let index) = field.type, types.messages[index].isMapEntry {
            let entry = types.messages[index]
            var map = CELMap()
            for case .record(let record) in values {
                let key = try value(ofField: 1, in: record, as: entry, &input)
                map.set(try value(ofField: 2, in: record, as: entry, &input), for: key)
            }
            return .map(map)
        }
        try input.budget.spend(values.count)
        var elements: [CELValue] = []
        for value in values {
            switch (value, field.type) {
            case (.record(let record), .message(let index)):
                elements.append(try self.value(of: record, as: types.messages[index], &input))
            case (.bytes(let bytes), _): elements.append(Self.value(of: bytes.array, as: field.type))
            case (.number(let bits), _): elements.append(Self.value(of: bits, as: field.type))
            case (.record, _): preconditionFailure("field \(field.number) has a value of another type")
            }
        }
        return field.isRepeated ? .list(elements) : elements[elements.count - 1]
    }

    private func value(
        ofField number: Int32, in record: ProtoRecord, as message: ProtoTypes.Message, _ input: inout RuleInput
    ) throws(CELFault) -> CELValue {
        guard let field = message.field(number) else { return .unknown }
        guard let values = record.values[number] else { return defaultValue(of: field, in: message) }
        return try value(of: values, in: field, &input)
    }

    /// The value of a message that CEL does not treat as a message; nil for all others.
    private func wellKnownValue(
        of record: ProtoRecord, as message: ProtoTypes.Message, _ input: inout RuleInput
    ) throws(CELFault) -> CELValue? {
        switch message.wellKnown {
        case .timestamp, .duration:
            let time = Int128(record.integer(1)) * CELTime.second + Int128(record.integer(2))
            return message.wellKnown == .timestamp ? CELTime.known(time) : (try? CELTime.duration(time)) ?? .unknown
        case .wrapper: return try value(ofField: 1, in: record, as: message, &input)
        case .fieldMask, nil: return message.isClientSpecific ? .unknown : nil
        case .any, .value, .structure, .list: return .unknown
        }
    }

    // MARK: Defaults

    /// A message without set fields. Defaults are made on demand, because a message may contain its own type.
    private func unset(_ message: ProtoTypes.Message) -> CELMap {
        var map = CELMap()
        map.defaultValue = { name in message.places[name].map { defaultValue(of: message.fields[$0], in: message) } }
        return map
    }

    private func defaultValue(of field: ProtoTypes.Field, in message: ProtoTypes.Message) -> CELValue {
        if field.isRepeated { return types.isMap(field) ? .map(CELMap()) : .list([]) }
        let declared =
            field.presence == .implicit ? nil : types.fieldOptions["\(message.name).\(field.name)"]?["default"]
        switch (field.type, declared) {
        case (.message(let index), _):
            let inner = types.messages[index]
            return switch inner.wellKnown {
            case .timestamp: .timestamp(0)
            case .duration: .duration(0)
            case .wrapper: .null
            case .fieldMask, nil: inner.isClientSpecific ? .unknown : .map(unset(inner))
            case .any, .value, .structure, .list: .unknown
            }
        case (.enumeration(let index), .word(let name)?):
            return types.enums[index].numbers[name].map { .int(Int64($0)) } ?? .unknown
        case (.enumeration(let index), _): return .int(Int64(types.enums[index].defaultNumber))
        case (.scalar(.string), nil), (.scalar(.bytes), nil): return Self.value(of: [], as: field.type)
        case (_, nil): return Self.value(of: 0, as: field.type)
        case (_, .string(let bytes)?): return Self.value(of: bytes, as: field.type)
        case (.scalar(.bool), let constant?): return .bool(constant == .word("true"))
        case (.scalar(let scalar), .number(let text)?), (.scalar(let scalar), .word(let text)?):
            if scalar == .double { return Double(text).map(CELValue.double) ?? .unknown }
            if scalar == .float { return Float(text).map { .double(Double($0)) } ?? .unknown }
            // A default in octal or hexadecimal stays unknown.
            guard let number = Int128(text), "\(number)" == text else { return .unknown }
            return Self.value(of: UInt64(truncatingIfNeeded: number), as: field.type)
        default: return .unknown
        }
    }

    // MARK: Scalars

    private static func value(of bytes: [UInt8], as type: ProtoTypes.FieldType) -> CELValue {
        if case .scalar(.string) = type { .string(String(decoding: bytes, as: UTF8.self)) } else { .bytes(bytes) }
    }

    private static func value(of bits: UInt64, as type: ProtoTypes.FieldType) -> CELValue {
        switch type {
        case .scalar(.bool): .bool(bits != 0)
        case .scalar(.uint32), .scalar(.uint64), .scalar(.fixed32), .scalar(.fixed64): .uint(bits)
        case .scalar(.float): .double(Double(Float(bitPattern: UInt32(truncatingIfNeeded: bits))))
        case .scalar(.double): .double(Double(bitPattern: bits))
        default: .int(Int64(bitPattern: bits))
        }
    }

    /// Confluent's name of a primitive type; nil for all other types.
    private func typeName(of field: ProtoTypes.Field) -> String? {
        guard !field.isRepeated, case .scalar(let scalar) = field.type else { return nil }
        return switch scalar {
        case .int32, .sint32, .uint32, .fixed32, .sfixed32: "INT"
        case .int64, .sint64, .uint64, .fixed64, .sfixed64: "LONG"
        case .bool: "BOOLEAN"
        case .float, .double, .string, .bytes: scalar.rawValue.uppercased()
        }
    }
}

extension ProtoTypes.Message {
    /// Whether clients turn the message into an object of their own: a decimal or a variant.
    fileprivate var isClientSpecific: Bool { package == "confluent.type" }

    /// Whether rules cannot read such a message at a broker.
    var isOpaque: Bool {
        switch wellKnown {
        case .timestamp, .duration, .wrapper: false
        case .fieldMask, nil: isClientSpecific
        case .any, .value, .structure, .list: true
        }
    }
}
