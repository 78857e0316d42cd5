// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import SchemaRegistry
internal import Text

/// The `key` or the `value` of a record of the REST Proxy API.
enum ProxyPart {
    case schemaless(ProxyEncoding.Format, SharedBytes?)
    case typed(SchemaChoice, JSONValue?)

    private static let schemaMembers = ["subject", "subject_name_strategy", "schema_id", "schema_version", "schema"]
    private static let members = ["type", "data"] + schemaMembers

    init(_ json: JSONValue) throws(ParseError) {
        let fields = try JSONFields(json, allowing: Self.members)
        let format: ProxyEncoding.Format? = try fields.choice("type")
        guard let format, format.schemaFormat == nil else {
            self = .typed(try Self.choice(fields, format: format?.schemaFormat), fields["data"])
            return
        }
        if let name = Self.schemaMembers.first(where: { fields[$0] != nil }) {
            throw ParseError("The type \(format.rawValue) has no schema, so it cannot be used with '\(name)'.")
        }
        let bytes = try fields.value("data") { data throws(ParseError) -> SharedBytes in
            if format == .binary { return try JSONFields.base64(data) }
            guard let text = format == .json ? data.text : data.stringValue else {
                throw ParseError("A string is expected.")
            }
            return SharedBytes(text)
        }
        self = .schemaless(format, bytes)
    }

    func encoded(as part: RecordPart, by schemas: inout TopicSchemas, _ rights: SchemaRights, _ budget: WorkBudget)
        throws(EventRefusal) -> (bytes: SharedBytes?, encoding: ProxyEncoding)
    {
        switch self {
        case .schemaless(let format, let bytes): return (bytes, ProxyEncoding(format))
        case .typed(let choice, let data):
            do throws(EventRefusal) {
                let schema = try schemas.chosen(choice, for: part, rights, budget)
                guard let data else { return (nil, ProxyEncoding(schema.version)) }
                // This API takes Avro's JSON encoding, in which a string holds the bytes of a decimal. But people also
                // write amounts in quotes.
                let bytes = try schema.encoded(data, at: [part.rawValue, "data"], decimalStrings: .undecided, budget)
                return (bytes, ProxyEncoding(schema.version))
            } catch {
                throw .malformed(error.message, field: error.field ?? part.rawValue)
            }
        }
    }

    private static func choice(_ fields: JSONFields, format: SchemaFormat?) throws(ParseError) -> SchemaChoice {
        for names in [schemaMembers.prefix(2), schemaMembers.suffix(3)]
        where names.count(where: { fields[$0] != nil }) > 1 {
            throw ParseError("Only one of these can be used: \(names.joined(separator: ", ")).")
        }
        var choice = SchemaChoice(format: format, subject: try fields.text("subject"))
        switch try fields.text("subject_name_strategy") {
        case nil, "TOPIC_NAME": break
        case "RECORD_NAME": choice.strategy = .recordName
        case "TOPIC_RECORD_NAME": choice.strategy = .topicRecordName
        default: throw ParseError("Use TOPIC_NAME, RECORD_NAME or TOPIC_RECORD_NAME.", at: "/subject_name_strategy")
        }
        if let id: Int32 = try fields.integer("schema_id") { choice.version = .id(SchemaID(id)) }
        if let number: Int32 = try fields.integer("schema_version") { choice.version = .number(number) }
        if let text = try fields.text("schema") {
            guard let format else { throw ParseError("A 'schema' needs a 'type'.") }
            choice.version = .text(text, format)
        }
        return choice
    }
}
