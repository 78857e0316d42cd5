// SPDX-License-Identifier: Apache-2.0

internal import Text

extension JSONForm {
    /// Objects are closed, because only then is a further property a backward compatible change.
    static func schema(of members: [Member]) -> JSONValue {
        let properties = members.map { JSONMember($0.name, $0.form.nullableSchema) }
        return ["type": "object", "properties": .object(properties), "additionalProperties": false]
    }

    private var nullableSchema: JSONValue {
        func nullable(_ type: JSONValue) -> JSONValue { ["type": [type, "null"]] }
        switch self {
        case .boolean: return nullable("boolean")
        case .integer: return nullable("integer")
        case .float, .double, .decimal: return nullable("number")
        // JSON Schema's formats of times all need a zone.
        case .string, .inputText, .mixedText, .keyText, .time, .timestamp(isLocal: true): return nullable("string")
        case .date: return nullable("string").adding(["format": "date"])
        case .timestamp: return nullable("string").adding(["format": "date-time"])
        case .document: return [:]
        case .array(let element): return nullable("array").adding(["items": element.nullableSchema])
        case .map(let element): return nullable("object").adding(["additionalProperties": element.nullableSchema])
        case .object(let members):
            let properties = Self.schema(of: members)["properties"] ?? [:]
            return nullable("object").adding(["properties": properties, "additionalProperties": false])
        }
    }
}
