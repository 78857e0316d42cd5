// SPDX-License-Identifier: Apache-2.0

package import SchemaRegistry
package import Tenancy
internal import Text

extension RuleSet {
    /// Reads lines of the form `NAME: CONDITION`, or a rule set as the registry's API spells it.
    init(typed text: String) throws {
        let lines = text.replacing("\u{FEFF}", with: "").split(whereSeparator: \.isNewline).map(\.trimmingSpaces)
            .filter { !$0.isEmpty }
        do throws(ParseError) {
            if lines.first?.first == "{" {
                try self.init(JSONValue(parsing: lines.joined(separator: "\n")))
                guard self != RuleSet() else { throw ParseError("The object has no list such as 'domainRules'.") }
            } else {
                self.init()
                for line in lines { domainRules.append(try Self.condition(line)) }
            }
            try check()
        } catch {
            throw TenancyRefusal.invalid(field: "rules", "cannot be read: \(error)", validValue: "")
        }
    }

    /// What `init(typed:)` reads: lines if they can say everything, and else JSON. Empty without rules.
    package var typedText: String {
        let lines = domainRules.map { "\($0.name): \($0.expression ?? "")" }
        let arePlain = zip(lines, domainRules).allSatisfy { line, rule in
            !line.contains(where: \.isNewline) && (try? Self.condition(line)) == rule
        }
        return arePlain && rules.count == lines.count && enableAt ?? "ALL" == "ALL"
            ? lines.joined(separator: "\n") : json.indentedText
    }

    private static func condition(_ line: String) throws(ParseError) -> Rule {
        let sides = line.split(separator: ":", maxSplits: 1).map(\.trimmingSpaces)
        guard sides.count == 2 else {
            throw ParseError("“\(line.prefix(100))” needs a name before it, as in “positive: message.cents > 0”.")
        }
        return try Rule([
            "name": .string(sides[0]), "kind": "CONDITION", "mode": "WRITE", "type": "CEL", "expr": .string(sides[1]),
        ])
    }

    /// What a difference of two versions shows below the schema's text.
    var appendix: String { rules.isEmpty ? "" : "\n\nRules:\n\(typedText)" }
}

extension SchemaService {
    /// A schema with rules as a person has typed them.
    ///
    /// - Parameters:
    ///   - schema: Nil for that of the latest version.
    ///   - rules: Nil keeps those of the latest version, and an empty text removes them.
    package func proposal(
        _ schema: SchemaDefinition?, rules: String?, as part: RecordPart, of name: String, in environment: String?,
        by account: Account
    ) async throws -> SchemaDefinition {
        if let schema, rules == nil { return schema }
        let topic = try await topicForSchemaChange(name, in: environment, by: account)
        let latest = try await registry(of: topic, for: account).latest(part, of: name)
        guard var proposal = schema ?? latest?.definition else {
            throw TenancyRefusal.invalid(field: "schema", "is needed, because the topic has none", validValue: "")
        }
        guard let rules else { return proposal }
        let present = latest?.definition.ruleSet ?? RuleSet()
        proposal.ruleSet = try RuleSet(typed: rules)
        if proposal.ruleSet.typedText == present.typedText {
            proposal.ruleSet = present
        } else if proposal.ruleSet == RuleSet() {
            // A version that is sent without a rule set inherits the latest one.
            proposal.ruleSet.enableAt = "ALL"
        }
        return proposal
    }
}
