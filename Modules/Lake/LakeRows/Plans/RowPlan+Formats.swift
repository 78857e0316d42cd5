// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import RecordPrivacy
internal import SchemaRegistry

extension RowPlan {
    mutating func enumeration(_ names: [(number: Int32, name: String)]) -> Kind {
        let list = names.map { ($0.number, text($0.name)) }
        symbols.append(Dictionary(uniqueKeysWithValues: list))
        return .enumeration(symbols.count - 1)
    }

    /// Adds the nodes of a Protobuf schema. Those of its messages come first, in their order.
    mutating func add(_ types: ProtoTypes, of schema: MaskedTopic.Schema) {
        nodes = Array(repeating: Node(kind: .null), count: types.messages.count)
        let enums = types.enums.map { type in
            add(type.name == "google.protobuf.NullValue" ? .null : enumeration(type.names.map { ($0, $1) }))
        }
        // A decimal that declares its scale gets a node of its own, with the members of the message.
        var scaled: [(node: Int, message: Int)] = []
        for (place, message) in types.messages.enumerated() {
            let list = message.fields.map { field in
                var (type, isMap, isMessage) = (0, false, false)
                switch field.type {
                case .scalar(let scalar): type = add(.scalar(scalar))
                case .enumeration(let index): type = enums[index]
                case .message(let index): (type, isMap, isMessage) = (index, types.messages[index].isMapEntry, true)
                }
                if isMessage, Self.kind(of: types.messages[type]).isDecimalText,
                    let scale = Self.declaredScale(in: types.fieldOptions["\(message.name).\(field.name)"] ?? [])
                {
                    let own = add(.scaledNumber(declaredScale: scale))
                    scaled.append((own, type))
                    type = own
                }
                if field.isRepeated, !isMap { type = add(.list, [Member(node: type)]) }
                var made = member(field.name, schema.names(of: field, in: message), node: type)
                (made.number, made.wireType, made.oneof) = (field.number, field.wireType, field.oneof)
                made.canBePacked = field.canBePacked
                made.isRequired = field.presence == .required
                made.hasDefault = field.isRepeated || field.presence == .implicit && !isMessage && field.oneof == nil
                return made
            }
            switch message.wellKnown {
            case .value?, .structure?, .list?: nodes[place] = node(.text, [Member(node: add(.transparent, list))])
            case .wrapper?: nodes[place] = node(.transparent, list)
            case .timestamp?: nodes[place] = node(.timestamp(unitNanoseconds: 1, isLocal: false), list)
            default: nodes[place] = node(Self.kind(of: message), list)
            }
        }
        for (own, message) in scaled { nodes[own].members = nodes[message].members }
    }

    /// From `(confluent.field_meta) = { params: [{ key: "scale", value: "2" }] }`, as Kafka Connect writes it.
    private static func declaredScale(in options: [ProtoOption]) -> Int? {
        func scale(in constant: ProtoConstant) -> Int? {
            switch constant {
            case .list(let elements): return elements.lazy.compactMap(scale).first
            case .record(let members):
                func text(_ name: String) -> String? {
                    guard case .string(let bytes)? = members.last(where: { $0.name == name })?.value else { return nil }
                    return String(decoding: bytes, as: UTF8.self)
                }
                guard text("key") == "scale" else { return scale(in: .list(members.map(\.value))) }
                return text("value").flatMap { Int16($0) }.map { max(0, Int($0)) }
            default: return nil
            }
        }
        return scale(in: .list(options.filter { $0.name.contains("confluent.field_meta") }.map(\.value)))
    }

    private static func kind(of message: ProtoTypes.Message) -> Kind {
        if message.isMapEntry, message.fields.count == 2 { return .map }
        let isDecimal =
            message.name == "confluent.type.Decimal" && message.fields.map(\.wireType) == [.counted, .varint, .varint]
        return isDecimal ? .scaledNumber(declaredScale: nil) : .record
    }
}
