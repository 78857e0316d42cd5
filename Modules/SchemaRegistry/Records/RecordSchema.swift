// SPDX-License-Identifier: Apache-2.0

internal import Primitives

/// A registered schema, ready to check the payloads of records.
///
/// `message` always holds the indexes of a Protobuf message; the other formats ignore it.
final class RecordSchema: Sendable {
    private let schema: ParsedSchema
    /// A faulty rule matters only to topics that enforce rules.
    let contract: Result<Contract, SchemaError>

    init(_ definition: SchemaDefinition, _ source: SchemaSource) throws(SchemaError) {
        let schema = try ParsedSchema(definition.format, source)
        self.schema = schema
        contract = Result { () throws(SchemaError) in try Contract(schema, definition) }
    }

    /// The name that serializers put into subjects; nil for a JSON schema without a title.
    func recordName(message: [Int]) throws(SchemaError) -> String? {
        switch schema {
        case .avro(let avro): avro.type.form.name(among: avro.definitions)
        case .json(let json): json.title
        case .protobuf(let protobuf): protobuf.types.messages[try protobuf.message(message)].name
        }
    }

    /// - Throws: the first reason why `payload` is not exactly one value of the schema.
    func validate(_ payload: SharedBytes, message: [Int]) throws(SchemaError) {
        switch schema {
        case .avro(let avro): try avro.validate(payload)
        case .json(let json): if let error = json.validate(try JSONValue(parsing: payload.array)).first { throw error }
        case .protobuf(let protobuf):
            try ProtoReader(types: protobuf.types).check(payload, as: try protobuf.message(message))
        }
    }
}
