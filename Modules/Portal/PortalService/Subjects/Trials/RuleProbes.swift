// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import SchemaRegistry
internal import Text

/// Finds the conditions that a record passes only because the brokers cannot decide them.
///
/// A `Contract` does not tell "true" from "undecided". But it lets `(expression) ? false : false` pass only if the
/// expression is undecided or the rule does not apply, and plain `false` only if the rule does not apply.
struct RuleProbes: Sendable {
    private struct Probe: Sendable {
        let rule: String
        /// Whether it looks at the fields of one name. A `CEL_FIELD` probe otherwise ends at the first decided field.
        let isForOneField: Bool
        /// Nil if it cannot be compiled.
        let applies, isDecided: Contract?
    }

    /// Each probe reads the record anew, so only the first records of a schema are probed field by field.
    private static let closeLookCountMax = 100, fieldCountMax = 200

    private let schema: ParsedSchema
    private var recordCount = 0
    private var probes: [Probe] = []

    init(_ schema: ParsedSchema, _ definition: SchemaDefinition) {
        self.schema = schema
        for (index, rule) in definition.ruleSet.domainRules.enumerated() where rule.kind == .condition {
            // The transforms stay, since they decide what the brokers can know.
            func contract(_ expression: String) -> Contract? {
                var alone = definition
                alone.ruleSet.domainRules[index].expression = expression
                alone.ruleSet.domainRules = alone.ruleSet.domainRules.enumerated()
                    .filter { $0.offset == index || $0.element.kind != .condition }.map(\.element)
                return try? Contract(schema, alone)
            }
            func add(_ expression: Substring, after start: String = "", isForOneField: Bool = false) {
                // The expression may end in a comment.
                let isDecided = contract("\(start)(\(expression)\n) ? false : false")
                probes.append(
                    Probe(
                        rule: rule.name, isForOneField: isForOneField, applies: contract("\(start)false"),
                        isDecided: isDecided))
            }
            guard let text = rule.expression, contract(text)?.isEmpty == false else { continue }
            let scalars = text.unicodeScalars
            let end = RuleExpression.separator(in: Array(scalars)).map {
                scalars.index(scalars.startIndex, offsetBy: $0)
            }
            let body = end.map { Substring(scalars[$0...].dropFirst()) } ?? text[...]
            let guardian = end.map { Substring(scalars[..<$0]) }.flatMap { $0.allSatisfy(\.isWhitespace) ? nil : $0 }
            if let guardian { add(guardian) }
            add(body, after: guardian.map { "\($0);" } ?? "")
            guard rule.type.uppercased() == "CEL_FIELD" else { continue }
            let names = Set((SchemaOutline(of: schema).paths ?? []).joined()).sorted()
            for name in names.prefix(Self.fieldCountMax) {
                let isField = "name == \(JSONValue.string(name).text)"
                if let guardian { add(guardian, after: "\(isField);", isForOneField: true) }
                add(body, after: "\(isField) && (\(guardian ?? "true")\n);", isForOneField: true)
            }
        }
    }

    var isEmpty: Bool { probes.isEmpty }

    /// The names of the rules that are undecided for a payload which fits the schema.
    ///
    /// - Parameter payload: What follows the tag.
    mutating func undecided(for payload: [UInt8], at time: Timestamp) -> [String] {
        recordCount += 1
        if recordCount == Self.closeLookCountMax + 1 { probes.removeAll(where: \.isForOneField) }
        var (indexes, start) = ([0], 0)
        if schema.format == .protobuf, let found = try? ProtobufSchema.messageIndexes(in: payload) {
            (indexes, start) = found
        }
        let bytes = SharedBytes(Array(payload.dropFirst(start)))
        func fails(_ contract: Contract?) -> Bool? {
            contract.map { !$0.violations(in: bytes, message: indexes, at: time).isEmpty }
        }
        return Set(probes.filter { fails($0.isDecided) != true && fails($0.applies) != false }.map(\.rule)).sorted()
    }
}
