// SPDX-License-Identifier: Apache-2.0

package import Text

/// A rule that binds the brokers, and that they could not enforce. The registry refuses it.
package struct UnenforceableRule: Sendable {
    package let rule: Rule
    private let reason: String

    package var error: ParseError { ParseError(reason, at: "rule '\(rule.name)'") }

    /// Leaves out the conditions if one has a syntax error, because brokers then refuse every record.
    package static func all(in definition: SchemaDefinition, _ schema: ParsedSchema) -> [UnenforceableRule] {
        conditions(in: definition, schema) + encryption(in: definition, schema)
    }

    private static func conditions(in definition: SchemaDefinition, _ schema: ParsedSchema) -> [UnenforceableRule] {
        let declared = definition.ruleSet.bindingConditions
        guard !declared.isEmpty, let checked = try? Condition.all(in: definition),
            let tags = try? MetadataTags(definition.metadata)
        else { return [] }
        let conditions = Dictionary(checked.map { ($0.rule, $0) }) { first, _ in first }
        var review = ConditionReview(of: schema, tags)
        return declared.compactMap { rule in
            let obstacle: String? =
                if let condition = conditions[rule] {
                    review.obstacle(to: condition)
                } else if rule.isCEL {
                    "they see only the record that the transforms and encoding rules make of it"
                } else {
                    "its type is neither CEL nor CEL_FIELD"
                }
            return obstacle.map {
                UnenforceableRule(
                    rule: rule,
                    reason: "Brokers cannot decide this condition, because \($0). Change it, or leave it to the "
                        + #"serializers with "params": {"\#(Rule.placeParameter)": "CLIENT"}."#)
            }
        }
    }

    private static func encryption(in definition: SchemaDefinition, _ schema: ParsedSchema) -> [UnenforceableRule] {
        guard let rule = definition.ruleSet.bindingEncryption.first,
            let name = EncryptedFields(of: schema, definition)?.ignoredName
        else { return [] }
        let reason = "Serializers do not encrypt '\(name)' despite its tag. Tag fields that have strings or bytes."
        return [UnenforceableRule(rule: rule, reason: reason)]
    }
}
