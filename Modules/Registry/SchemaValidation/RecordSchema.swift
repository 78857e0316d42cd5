// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import SchemaRegistry
internal import Text

/// A registered schema, ready to check the payloads of records.
///
/// `message` always holds the indexes of a Protobuf message; the other formats ignore it.
final class RecordSchema: Sendable {
    /// Even the densest JSON of this size fits the budget, so ordinary records need not count.
    private static let uncountedByteCountMax = 1 << 20

    let schema: ParsedSchema
    /// A faulty rule makes every record invalid.
    let contract: Result<Contract, ParseError>
    let encrypted: EncryptedFields?
    /// The paths of the fields that this version has deliberately stopped encrypting.
    let releasedPaths: Set<[String]>

    init(_ definition: SchemaDefinition, _ source: SchemaSource) throws(ParseError) {
        let schema = try ParsedSchema(definition.format, source)
        self.schema = schema
        contract = Result { () throws(ParseError) in try Contract(schema, definition) }
        encrypted = EncryptedFields(of: schema, definition)
        releasedPaths = EncryptedFields.releasedPaths(in: schema)
    }

    func recordName(message: [Int]) throws(ParseError) -> String? { try schema.recordName(message: message) }

    /// - Throws: the first reason why `payload` is not exactly one value of the schema.
    func validate(_ payload: SharedBytes, message: [Int]) throws(ParseError) {
        switch schema {
        case .avro(let avro): try avro.validate(payload)
        case .json(let json): if let error = json.validate(try Self.document(payload)).first { throw error }
        case .protobuf(let protobuf):
            try ProtoReader(types: protobuf.types).check(payload, as: try protobuf.message(message))
        }
    }

    func requireCiphertext(in payload: SharedBytes, message: [Int]) throws(CiphertextCheck.Flaw) {
        switch encrypted?.ciphertext {
        case .success(let check)?: try check.check(payload, message: message) { try? Self.document($0) }
        case .failure?: throw .tooCostly
        case nil: break
        }
    }

    /// A tree takes many times the size of dense JSON, which in turn compresses to almost nothing.
    private static func document(_ payload: SharedBytes) throws(ParseError) -> JSONValue {
        let budget = payload.count > uncountedByteCountMax ? WorkBudget(.request) : nil
        do {
            return try JSONValue(parsing: payload.array, budget: budget)
        } catch {
            guard budget?.refusal != nil else { throw error }
            let limit = WorkLimits.request.byteCountMax >> 20
            throw ParseError("The document has too many values to check in \(limit) MiB. Send smaller records.")
        }
    }
}
