// SPDX-License-Identifier: Apache-2.0

internal import Text

/// How the keys or values of a connector's records are encoded. It stands for a converter and its settings.
public enum ConnectorFormat: String, Codable, CaseIterable, Sendable {
    case avro, protobuf
    case jsonSchema = "json-schema"
    case json
    /// JSON that has its schema in each record.
    case connectJSON = "connect-json"
    case string, bytes

    /// The format of a topic's key or value.
    ///
    /// - Parameter registered: The format of its subject, if there is one.
    public init(of sample: [UInt8], registered: ConnectorFormat?) {
        // A topic with a schema may still hold plain JSON.
        let hasSchemaID = sample.first == 0
        if !hasSchemaID, let value = try? JSONValue(parsing: sample), case .object(let members) = value {
            self = Set(members.map(\.name)) == ["schema", "payload"] ? .connectJSON : .json
        } else if !hasSchemaID, String(validating: sample, as: UTF8.self) != nil {
            self = .string
        } else {
            self = registered ?? .bytes
        }
    }

    public var needsRegistry: Bool { [.avro, .protobuf, .jsonSchema].contains(self) }

    var converter: String {
        switch self {
        case .avro: "io.confluent.connect.avro.AvroConverter"
        case .protobuf: "io.confluent.connect.protobuf.ProtobufConverter"
        case .jsonSchema: "io.confluent.connect.json.JsonSchemaConverter"
        case .json, .connectJSON: "org.apache.kafka.connect.json.JsonConverter"
        case .string: "org.apache.kafka.connect.storage.StringConverter"
        case .bytes: "org.apache.kafka.connect.converters.ByteArrayConverter"
        }
    }
}
