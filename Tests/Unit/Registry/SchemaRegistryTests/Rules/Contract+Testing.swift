// SPDX-License-Identifier: Apache-2.0

import Primitives
import SchemaRegistry
import Text

extension Rule {
    /// A CEL condition for writes, unless `members` says otherwise.
    static func condition(_ expression: String, _ members: [String: JSONValue] = [:]) throws -> Rule {
        let usual: [String: JSONValue] = [
            "name": "check", "kind": "CONDITION", "mode": "WRITE", "type": "CEL", "expr": .string(expression),
        ]
        return try Rule(.object(usual.merging(members) { $1 }.map { JSONMember($0.key, $0.value) }))
    }
}

/// A schema with one record of it.
struct RuleSample {
    private let schema: ParsedSchema
    private let text: String
    var payload: [UInt8]

    /// - Parameter record: In the JSON encoding of the format.
    init(_ format: SchemaFormat, _ text: String, record: String) throws {
        self.text = text
        schema = try ParsedSchema(format, SchemaSource(text))
        payload =
            switch schema {
            case .avro(let schema): try schema.encode(JSONValue(parsing: record))
            case .protobuf(let schema): try schema.encode(JSONValue(parsing: record))
            case .json: Array(record.utf8)
            }
    }

    func contract(_ ruleSet: RuleSet, tags: [String: Set<String>] = [:]) throws -> Contract {
        var metadata = SchemaMetadata()
        metadata.tags = tags
        return try Contract(schema, SchemaDefinition(schema.format, text, metadata: metadata, ruleSet: ruleSet))
    }

    func violations(_ rules: Rule..., tags: [String: Set<String>] = [:], at time: Timestamp = .none) throws -> [String]
    {
        var ruleSet = RuleSet()
        ruleSet.domainRules = rules
        return try contract(ruleSet, tags: tags).violations(in: SharedBytes(payload), message: [0], at: time).map(
            \.message)
    }

    enum Outcome: String {
        case holds, isFalse, fails
        /// The broker lets the record pass both the expression and its negation.
        case undecided
    }

    func outcome(of expression: String) throws -> Outcome {
        func passes(_ text: String) throws -> Bool {
            try violations(.condition(text)).isEmpty
        }
        return switch (try passes(expression), try passes("!(\(expression)\n)")) {
        case (true, false): .holds
        case (false, true): .isFalse
        case (false, false): .fails
        case (true, true): .undecided
        }
    }
}
