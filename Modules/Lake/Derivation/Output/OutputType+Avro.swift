// SPDX-License-Identifier: Apache-2.0

internal import DuckDBProcess
internal import Text

enum AvroName {
    static func isValid(_ name: String) -> Bool { name.utf8.elementsEqual(valid(like: name[...]).utf8) }

    static func namespace(ofTopic topic: String) -> String {
        topic.split(separator: ".").map(valid).joined(separator: ".")
    }

    private static func valid(like name: Substring) -> String {
        let plain = String(name.map { $0.isASCII && ($0.isLetter || $0.isNumber) ? $0 : "_" })
        return plain.first?.isNumber == false ? plain : "_" + plain
    }
}

extension OutputType {
    var firstInvalidName: String? {
        switch self {
        case .list(let element), .map(let element): element.firstInvalidName
        case .record(let fields):
            fields.compactMap { AvroName.isValid($0.name) ? $0.type.firstInvalidName : $0.name }.first
        default: nil
        }
    }

    /// A record is named by its path, so that it keeps its name when an edit changes other columns.
    func avroSchema(in namespace: String) -> JSONValue {
        switch self {
        case .boolean: "boolean"
        case .int: "int"
        case .long: "long"
        case .float: "float"
        case .double: "double"
        case .string, .json: "string"
        case .bytes: "bytes"
        case .uuid: ["type": "string", "logicalType": "uuid"]
        case .date: ["type": "int", "logicalType": "date"]
        case .time: ["type": "long", "logicalType": "time-micros"]
        case .timestamp: ["type": "long", "logicalType": "timestamp-micros"]
        case .localTimestamp: ["type": "long", "logicalType": "local-timestamp-micros"]
        case .decimal(let precision, let scale):
            ["type": "bytes", "logicalType": "decimal", "precision": JSONValue(precision), "scale": JSONValue(scale)]
        case .list(let element): ["type": "array", "items": element.nullableSchema(in: namespace)]
        case .map(let element): ["type": "map", "values": element.nullableSchema(in: namespace)]
        case .record(let fields):
            [
                "type": "record", "name": "Value", "namespace": .string(namespace),
                "fields": .array(fields.map { Self.schema(of: $0, in: namespace) }),
            ]
        }
    }

    private static func schema(of field: Field, in namespace: String) -> JSONValue {
        let type = field.type.nullableSchema(in: "\(namespace).\(field.name)")
        return ["name": .string(field.name), "type": type, "default": .null]
    }

    private func nullableSchema(in namespace: String) -> JSONValue { ["null", avroSchema(in: namespace)] }

    /// - Parameter value: In Avro's JSON encoding, where a union's value is an object that names its branch.
    func withoutUnions(_ value: JSONValue) -> JSONValue {
        switch (self, value) {
        case (.list(let element), .array(let elements)): .array(elements.map(element.branch))
        case (.map(let element), .object(let members)):
            .object(members.map { JSONMember($0.name, element.branch(of: $0.value)) })
        case (.record(let fields), .object(let members)):
            .object(zip(fields, members).map { JSONMember($0.name, $0.type.branch(of: $1.value)) })
        default: value
        }
    }

    private func branch(of union: JSONValue) -> JSONValue {
        guard case .object(let members) = union, let branch = members.first else { return union }
        return withoutUnions(branch.value)
    }
}
