// SPDX-License-Identifier: Apache-2.0

package import SchemaRegistry
package import Text

/// A field that holds strings or bytes, which are the only values that serializers encrypt.
package struct TextField: Sendable {
    let entity: SchemaEntity
    let tags: [String]
    /// The names that lead to it, for each place of a record that has it.
    package var paths: [[String]]
    /// Why the portal does not encrypt it; nil if it can.
    package var obstacle: String?

    package var names: [String] { paths.map { $0.joined(separator: ".") } }
    package var name: String { names[0] }

    /// In the schema's order. Of a Protobuf file these are the fields of the first message, which serializers write.
    package static func all(in schema: ParsedSchema, budget: WorkBudget) throws(ParseError) -> [TextField] {
        var walk = Walk(budget: budget)
        switch schema {
        case .avro(let avro): try walk.visit(avro.type, at: [], in: avro)
        case .json(let json): try walk.visit(json.document, scope: "", at: [], in: json.document)
        case .protobuf(let protobuf):
            if let first = protobuf.types.ownMessages.first { try walk.visit(message: first, at: [], in: protobuf) }
        }
        return walk.fields
    }
}

private struct Walk {
    private static let depthMax = 48
    private static let foreign = "it is defined by another subject"

    let budget: WorkBudget
    private(set) var fields: [TextField] = []
    private var indexes: [SchemaEntity: Int] = [:]
    /// The types that are being visited, outermost first.
    private var entered: [String] = []

    init(budget: WorkBudget) { self.budget = budget }

    private mutating func add(_ entityPath: String, at path: [String], tags: [String], obstacle: String?)
        throws(ParseError)
    {
        try budget.require(steps: 64 + path.reduce(entityPath.utf8.count) { $0 + $1.utf8.count })
        let entity = SchemaEntity(.field, entityPath)
        guard let index = indexes[entity] else {
            indexes[entity] = fields.count
            fields.append(TextField(entity: entity, tags: tags, paths: [path], obstacle: obstacle))
            return
        }
        fields[index].paths.append(path)
        fields[index].obstacle = fields[index].obstacle ?? obstacle
    }

    /// Returns whether the caller goes into the type, and then has to remove it from `entered`.
    private mutating func enter(_ type: String, timesMax: Int = 1) throws(ParseError) -> Bool {
        try budget.require(steps: 16)
        guard entered.count < Self.depthMax, entered.count(where: { $0 == type }) < timesMax else { return false }
        entered.append(type)
        return true
    }

    // MARK: Avro

    mutating func visit(_ type: AvroType, at path: [String], in schema: AvroSchema) throws(ParseError) {
        switch type.form {
        case .primitive: break
        case .array(let inner), .map(let inner): try visit(inner, at: path, in: schema)
        case .union(let branches): for branch in branches { try visit(branch, at: path, in: schema) }
        case .named(let place):
            let name = schema.definitions[place].name.rawValue
            guard case .record(let members, _) = schema.definitions[place].body, try enter(name, timesMax: 2) else {
                return
            }
            defer { entered.removeLast() }
            // Python's serializer leaves the inner records of such a type in clear text.
            let recursion = Set(entered).count < entered.count ? "it is in a record that contains itself" : nil
            for member in members {
                if Self.holdsText(member.type) {
                    try add(
                        "\(name).\(member.name)", at: path + [member.name], tags: member.attributes.inlineTags,
                        obstacle: place < schema.referencedCount ? Self.foreign : recursion)
                }
                try visit(member.type, at: path + [member.name], in: schema)
            }
        }
    }

    private static func holdsText(_ type: AvroType) -> Bool {
        switch type.form {
        case .primitive(let primitive):
            return [.string, .bytes].contains(primitive) && !type.attributes.contains { $0.name == "logicalType" }
        case .array(let inner), .map(let inner): return holdsText(inner)
        case .union(let branches):
            let present = branches.filter { $0.form != .primitive(.null) }
            return present.count == 1 && holdsText(present[0])
        case .named: return false
        }
    }

    // MARK: JSON Schema

    /// - Parameter scope: The entity path of `schema`, with a dot at its end unless it is empty.
    mutating func visit(_ schema: JSONValue, scope: String, at path: [String], in document: JSONValue)
        throws(ParseError)
    {
        guard try enter(scope) else { return }
        defer { entered.removeLast() }
        if let steps = schema["$ref"]?.stringValue?.split(separator: "/").map(String.init), steps.count == 3,
            steps[0] == "#", ["definitions", "$defs"].contains(steps[1]), let target = document[steps[1]]?[steps[2]]
        {
            try visit(target, scope: "object.\(steps[1]).\(steps[2]).", at: path, in: document)
            return
        }
        if let items = schema["items"] { try visit(items, scope: "\(scope)array.", at: path, in: document) }
        for keyword in ["allOf", "anyOf", "oneOf"] {
            for (index, part) in elements(of: schema[keyword]).enumerated() {
                try visit(part, scope: "\(scope)\(keyword.lowercased()).\(index).", at: path, in: document)
            }
        }
        guard case .object(let properties)? = schema["properties"] else { return }
        for property in properties {
            let entityPath = "\(scope)object.\(property.name)"
            if case .object(let members) = property.value, let string = Self.string(in: property.value) {
                let limits = ["enum", "const", "pattern", "format", "minLength", "maxLength"]
                let limit = limits.first { string[$0] != nil || property.value[$0] != nil }
                try add(
                    entityPath, at: path + [property.name], tags: members.inlineTags,
                    obstacle: limit.map { "ciphertext would not meet its '\($0)'" })
            }
            try visit(property.value, scope: "\(entityPath).", at: path + [property.name], in: document)
        }
    }

    /// The schema of the strings, if the values are strings, lists of them, or null.
    private static func string(in schema: JSONValue) -> JSONValue? {
        let types = (schema["type"]?.stringValue.map { [.string($0)] } ?? elements(of: schema["type"])).filter {
            $0 != "null"
        }
        if types == ["string"] { return schema }
        if types == ["array"] { return schema["items"].flatMap(string) }
        let branches = (elements(of: schema["oneOf"]) + elements(of: schema["anyOf"])).filter { $0["type"] != "null" }
        return types.isEmpty && branches.count == 1 ? string(in: branches[0]) : nil
    }

    // MARK: Protobuf

    mutating func visit(message place: Int, at path: [String], in schema: ProtobufSchema) throws(ParseError) {
        let message = schema.types.messages[place]
        guard message.wellKnown == nil, try enter(message.name) else { return }
        defer { entered.removeLast() }
        let outermost = message.localName.prefix { $0 != "." }
        let isOwn = message.package == schema.types.package && schema.file.messages.contains { $0.name == outermost }
        for field in message.fields {
            switch field.type {
            case .scalar(.string) where !message.isMapEntry, .scalar(.bytes) where !message.isMapEntry:
                let options = schema.types.fieldOptions["\(message.name).\(field.name)"] ?? []
                try add(
                    "\(isOwn ? message.localName : "/" + message.name).\(field.name)", at: path + [field.jsonName],
                    tags: options.inlineTags(in: ProtoOption.fieldMeta), obstacle: isOwn ? nil : Self.foreign)
            case .message(let inner):
                try visit(message: inner, at: path + (message.isMapEntry ? [] : [field.jsonName]), in: schema)
            case .scalar, .enumeration: break
            }
        }
    }
}

private func elements(of list: JSONValue?) -> [JSONValue] {
    if case .array(let elements)? = list { elements } else { [] }
}
