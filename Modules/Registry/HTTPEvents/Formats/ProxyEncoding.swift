// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import SchemaRegistry
internal import Text

/// How a key or a value of the REST Proxy API was encoded.
struct ProxyEncoding: Sendable {
    enum Format: String, CaseIterable {
        case binary = "BINARY"
        case json = "JSON"
        case string = "STRING"
        case avro = "AVRO"
        case jsonSchema = "JSONSCHEMA"
        case protobuf = "PROTOBUF"

        var schemaFormat: SchemaFormat? {
            switch self {
            case .binary, .json, .string: nil
            case .avro: .avro
            case .jsonSchema: .json
            case .protobuf: .protobuf
            }
        }
    }

    private let format: Format
    private var version: SchemaVersion?

    init(_ format: Format) { self.format = format }

    init(_ version: SchemaVersion) {
        format =
            switch version.definition.format {
            case .avro: .avro
            case .json: .jsonSchema
            case .protobuf: .protobuf
            }
        self.version = version
    }

    /// The size of null is -1, as in Kafka's `RecordMetadata`.
    func report(of bytes: SharedBytes?) -> JSONValue {
        let report: JSONValue = ["type": .string(format.rawValue), "size": JSONValue(bytes?.count ?? -1)]
        guard let version else { return report }
        return report.adding([
            "subject": .string(version.subject.rawValue), "schema_id": JSONValue(version.id.rawValue),
            "schema_version": JSONValue(version.number),
        ])
    }
}
