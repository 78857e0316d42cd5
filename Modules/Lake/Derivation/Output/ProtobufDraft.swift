// SPDX-License-Identifier: Apache-2.0

internal import DuckDBProcess
internal import SchemaRegistry

/// Writes the `.proto` file of an output, whose first message is `Value`.
///
/// Readers know a field by its number alone. So a field keeps the number that it has in the output's present schema,
/// a new one gets a number that no field has had, and the number of a dropped one is reserved.
struct ProtobufDraft {
    private static let metaFile = "confluent/meta.proto", metaOption = "(confluent.field_meta)"

    /// By the dotted path of a field, in lower case.
    private let descriptions: [String: String]
    private var imports: Set<String> = []

    /// - Parameter present: The schema that the output has; nil for a new output.
    static func text(
        of fields: [OutputType.Field], in package: String, after present: ProtobufSchema?,
        descriptions: [String: String] = [:]
    ) throws(DerivedRefusal) -> String {
        var draft = ProtobufDraft(descriptions: descriptions)
        var file = ProtoFile()
        file.syntax = .proto3
        file.package = package
        file.messages = [try draft.message("Value", of: fields, after: present?.file.messages.first, at: [])]
        file.imports = draft.imports.sorted().map { ProtoFile.Import(path: $0) }
        return ProtobufSchema(file: file, types: ProtoTypes()).canonicalText
    }

    private init(descriptions: [String: String]) { self.descriptions = descriptions }

    private mutating func message(
        _ name: String, of fields: [OutputType.Field], after present: ProtoMessage?, at path: [String]
    ) throws(DerivedRefusal) -> ProtoMessage {
        try Self.requireDistinctNames(of: fields)
        var message = ProtoMessage(name: name)
        let known = Dictionary((present?.fields ?? []).map { ($0.name, $0) }) { first, _ in first }
        let knownMessages = (present?.messages ?? []).filter { !$0.isPartOfField }
        let reserved = (present?.reserved ?? []).flatMap(\.ranges).map(\.first)
        let used = reserved + known.values.map(\.number)
        var lastNumber = used.max() ?? 0
        for field in fields {
            if known[field.name] == nil { lastNumber += 1 }
            let place = path + [field.name]
            let own = try declaration(of: field, number: known[field.name]?.number ?? lastNumber, at: place)
            try known[field.name]?.requireReadable(as: own, at: place)
            message.fields.append(own)
            guard case .record(let members) = field.type.element else { continue }
            let former = knownMessages.first { $0.name == own.type }
            message.messages.append(try self.message(own.type, of: members, after: former, at: place))
        }
        // The registry takes the removal of a message for an incompatible change.
        for former in knownMessages where !message.messages.contains(where: { $0.name == former.name }) {
            message.messages.append(try self.message(former.name, of: [], after: former, at: path))
        }
        let dropped = Set(used).subtracting(message.fields.map(\.number)).sorted()
        if !dropped.isEmpty { message.reserved = [ProtoRanges(ranges: dropped.map { .init(first: $0) })] }
        return message
    }

    private mutating func declaration(of field: OutputType.Field, number: Int32, at path: [String])
        throws(DerivedRefusal) -> ProtoField
    {
        let element = field.type.element
        var declared = ProtoField(type: Self.messageName(for: field.name), name: field.name, number: number)
        switch element {
        // A message around the inner ones would add a name to the paths by which masks find their fields.
        case .list, .map:
            throw .invalid(
                "'\(path.joined(separator: "."))' has a list or a map directly within another, which Protobuf does "
                    + "not allow; put the inner one into a struct, or select the column with to_json()")
        case .record: break
        default:
            guard let (name, file) = element.protobufType else {
                preconditionFailure("\(element) has no Protobuf type")
            }
            declared.type = name
            if let file { imports.insert(file) } else { declared.label = .optional }
        }
        if case .list = field.type { declared.label = .repeated }
        if case .map = field.type { (declared.label, declared.keyType) = (nil, "string") }
        let meta = Self.meta(of: element, description: descriptions[path.joined(separator: ".").lowercased()])
        if !meta.isEmpty {
            imports.insert(Self.metaFile)
            declared.options = [ProtoOption(name: Self.metaOption, value: .record(meta))]
        }
        return declared
    }

    /// The registry keeps no comments, and Kafka Connect's converter takes the scale of a decimal from here.
    private static func meta(of type: OutputType, description: String?) -> [ProtoConstant.Member] {
        func text(_ name: String, _ value: String) -> ProtoConstant.Member {
            .init(name: name, value: .string(Array(value.utf8)))
        }
        let doc = description.map { [text("doc", $0)] } ?? []
        guard case .decimal(let precision, let scale) = type, type.protobufType?.file != nil else { return doc }
        let entries = [("precision", precision), ("scale", scale)].map {
            ProtoConstant.record([text("key", $0), text("value", "\($1)")])
        }
        return doc + [.init(name: "params", value: .list(entries))]
    }

    /// `ShippingAddressValue` for `shipping_address`.
    private static func messageName(for field: String) -> String {
        let name = ProtoName.camelCase("_" + field) + "Value"
        return name.first?.isNumber == true ? "_" + name : name
    }

    /// Compilers refuse two fields that have the same name in Protobuf's JSON.
    private static func requireDistinctNames(of fields: [OutputType.Field]) throws(DerivedRefusal) {
        var seen: [String: String] = [:]
        for field in fields {
            guard let other = seen.updateValue(field.name, forKey: ProtoName.camelCase(field.name)) else { continue }
            throw .invalid("Protobuf cannot tell '\(other)' from '\(field.name)'; give one another name with AS")
        }
    }
}

extension OutputType {
    /// That of the values of a list or a map; otherwise the type itself.
    fileprivate var element: OutputType {
        switch self {
        case .list(let element), .map(let element): element
        default: self
        }
    }
}

extension ProtoField {
    private var spelledType: String {
        let name = type.trimmingPrefix(".")
        return keyType.map { "map<\($0), \(name)>" } ?? (label == .repeated ? "repeated \(name)" : "\(name)")
    }

    /// The registry would also allow a change that readers get wrong, such as from `int64` to `bool`.
    fileprivate func requireReadable(as new: ProtoField, at path: [String]) throws(DerivedRefusal) {
        var widened = self
        if type == "int32" { widened.type = "int64" }
        guard new.spelledType != spelledType, new.spelledType != widened.spelledType else { return }
        throw .invalid(
            "'\(path.joined(separator: "."))' is \(spelledType) in the output's schema, and would become "
                + "\(new.spelledType). Cast it to its former type, or give it a new name")
    }
}
