// SPDX-License-Identifier: Apache-2.0

internal import FoundationEssentials
internal import Text
internal import Usage

/// A JSON object that the API takes or gives.
///
/// Its JSON Schema is derived from `example` by reflection, so the two cannot disagree.
protocol APIBody: Codable, Sendable {
    /// Must set every member, including the optional ones.
    static var example: Self { get }
    /// Extra JSON Schema keywords per member, for the OpenAPI document only. `Governance` enforces the rules.
    static var rules: [String: JSONValue] { get }
    static var schemaName: String { get }
}

extension APIBody {
    static var rules: [String: JSONValue] { [:] }
    static var schemaName: String {
        // Optimized builds add a private type's file: `(NewAccount in _12AB)`.
        let name = "\(Self.self)"
        return name.hasPrefix("(") ? String(name.dropFirst().prefix { $0 != " " }) : name
    }
}

extension Encodable {
    /// The value as JSON, its members in the order of their names.
    func json() throws -> Data {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        return try encoder.encode(self)
    }
}

/// An enumeration that the API spells as one of a fixed set of strings.
protocol Choice: CaseIterable, RawRepresentable, Sendable where RawValue == String {}

extension Choice {
    static var words: [JSONValue] { allCases.map { .string($0.rawValue) } }
}

extension JSONValue {
    /// The JSON Schema of `Body` in a request.
    static func request<Body: APIBody>(_ body: Body.Type, withRules: Bool = true) -> JSONValue {
        schema(of: body.example, isRequest: true, withRules: withRules)
    }

    /// The JSON Schema of `Body` in a response. It is open, because later versions may add members.
    static func answer<Body: APIBody>(_ body: Body.Type) -> JSONValue {
        schema(of: body.example, isRequest: false, withRules: false)
    }

    private static func schema(of example: Any, isRequest: Bool, withRules: Bool) -> JSONValue {
        switch example {
        case let choice as any Choice: return ["type": "string", "enum": .array(type(of: choice).words)]
        case is String, is any TextCodable: return ["type": "string"]
        case is Moment: return ["type": "string", "examples": ["2027-12-31", "2027-12-31T18:00:00Z"]]
        case is Bool: return ["type": "boolean"]
        case is any BinaryInteger: return ["type": "integer"]
        case is Double: return ["type": "number"]
        case let list as [Any]:
            guard let first = list.first else { preconditionFailure("an empty list as example") }
            return ["type": "array", "items": schema(of: first, isRequest: isRequest, withRules: withRules)]
        case is [String: SettingText]:
            return ["type": "object", "additionalProperties": ["type": ["string", "number", "boolean"]]]
        case is [String: String]: return ["type": "object", "additionalProperties": ["type": "string"]]
        default: return object(example, isRequest: isRequest, withRules: withRules)
        }
    }

    private static func object(_ example: Any, isRequest: Bool, withRules: Bool) -> JSONValue {
        let rules = withRules ? (example as? any APIBody).map { type(of: $0).rules } ?? [:] : [:]
        var required: [JSONValue] = []
        var members: [(String, JSONValue)] = []
        for case (let name?, let value) in Mirror(reflecting: example).children {
            let mirror = Mirror(reflecting: value)
            let isOptional = mirror.displayStyle == .optional
            guard let content = isOptional ? mirror.children.first?.value : value else {
                preconditionFailure("the example of \(type(of: example)) lacks '\(name)'")
            }
            if !isOptional { required.append(.string(name)) }
            let schema = schema(of: content, isRequest: isRequest, withRules: withRules).adding(rules[name] ?? [:])
            members.append((name, isOptional && isRequest ? schema.orNull : schema))
        }
        let schema: JSONValue = [
            "type": "object", "required": .array(required), "properties": JSONValue(members),
        ]
        return isRequest ? schema.adding(["additionalProperties": false]) : schema
    }

    /// The schema with null allowed, because clients may send null for an optional member.
    private var orNull: JSONValue {
        guard case .object(let members) = self else { return self }
        return .object(
            members.map { member in
                switch (member.name, member.value) {
                case ("type", let type): JSONMember("type", [type, "null"])
                case ("enum", .array(let words)): JSONMember("enum", .array(words + [.null]))
                default: member
                }
            })
    }
}

// Rules that several bodies share.
extension JSONValue {
    static let email: JSONValue = ["format": "email", "maxLength": 254]
    static let name: JSONValue = ["pattern": "^[a-z][a-z0-9-]{0,58}[a-z0-9]$"]
    static let positive: JSONValue = ["minimum": 1]
    static func text(_ countMax: Int) -> JSONValue { ["maxLength": .number("\(countMax)")] }
}
