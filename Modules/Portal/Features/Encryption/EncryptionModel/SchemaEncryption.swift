// SPDX-License-Identifier: Apache-2.0

internal import DataContracts
internal import PortalAPI
package import Primitives
package import SchemaRegistry
package import Tenancy
package import Text

/// The portal's rule in one version of a schema, and the fields that it can cover.
///
/// The rule names only its KEK, and not the key in the KMS, so each environment has its own key under that name.
package struct SchemaEncryption: Sendable {
    private static let ruleName = "encryptFields"
    private static let algorithmParameter = "encrypt.dek.algorithm"
    private static let expiryParameter = "encrypt.dek.expiry.days"
    private static let deterministicAlgorithm = "AES256_SIV"
    private static let rotationDaysMax = 3_650
    /// A rollout is an exception, so it has to end.
    private static let rolloutDaysMax: Int64 = 90
    /// The registry answers a definition that it has with the old version, which producers would not take as the
    /// latest.
    private static let revisionProperty = "myelin.encryption.after.version"

    package let version: SchemaVersion
    package let fields: [TextField]
    private let schema: ParsedSchema
    private let now: Timestamp

    package init(of version: SchemaVersion, _ schema: ParsedSchema, at now: Timestamp, budget: WorkBudget)
        throws(ParseError)
    {
        (self.version, self.schema, self.now) = (version, schema, now)
        var others = version.definition
        others.ruleSet.domainRules.removeAll { $0.name == Self.ruleName }
        let covered = EncryptedFields(of: schema, others)
        fields = try TextField.all(in: schema, budget: budget).map { field in
            var field = field
            if let covered, covered.fields?.contains(where: { field.paths.contains($0.path) }) ?? true {
                field.obstacle = Self.otherRule
            }
            return field
        }
    }

    private static let otherRule = "another rule of the schema encrypts it"

    /// What the rule does now.
    package var choice: EncryptionChoice {
        guard let rule = version.definition.ruleSet.encryptingRules.first(where: { $0.name == Self.ruleName }) else {
            return EncryptionChoice(fields: [], rolloutUntil: rolloutUntil)
        }
        return EncryptionChoice(
            fields: fields.filter { $0.tags.contains(EncryptionTag.encrypted) }.map(\.name),
            key: rule.params[Rule.kekParameter],
            deterministic: rule.params[Self.algorithmParameter] == Self.deterministicAlgorithm,
            rotationDays: rule.params[Self.expiryParameter].flatMap(Int.init) ?? 0, rolloutUntil: rolloutUntil)
    }

    /// Nil unless a rollout lasts.
    private var rolloutUntil: Moment? { version.definition.metadata.rolloutEnd.flatMap { $0 > now ? Moment($0) : nil } }

    package var view: TopicEncryption {
        let choice = choice
        let chosen = Set(choice.fields)
        let items = fields.map {
            TopicEncryption.Field(
                name: $0.name, alsoAt: Array($0.names.dropFirst()),
                isEncrypted: chosen.contains($0.name) || $0.obstacle == Self.otherRule, obstacle: $0.obstacle)
        }
        return TopicEncryption(version: version.number, choice: choice, fields: items)
    }

    /// The wish in the form of `choice`, with what it leaves out as it is now.
    package func completing(_ wish: EncryptionChoice) throws(TenancyRefusal) -> EncryptionChoice {
        let (present, wanted) = (choice, Set(wish.fields))
        let chosen = fields.filter { !wanted.isDisjoint(with: $0.names) }
        if let unknown = wanted.subtracting(chosen.flatMap(\.names)).min() {
            let exists =
                SchemaOutline(of: schema).places?.contains { $0.path.joined(separator: ".") == unknown } ?? true
            let fault = exists ? "is not a field with strings or bytes" : "the schema does not have"
            throw .invalid(field: "fields", "has '\(unknown.prefix(200))', which \(fault)", validValue: "")
        }
        for field in chosen where !present.fields.contains(field.name) {
            guard let obstacle = field.obstacle else { continue }
            throw .invalid(field: "fields", "cannot have '\(field.name)', because \(obstacle)", validValue: "")
        }
        let latestEnd = now.advanced(byMilliseconds: Self.rolloutDaysMax * 86_400_000)
        if let end = wish.rolloutUntil, end != present.rolloutUntil, end.timestamp > latestEnd {
            throw .invalid(field: "rolloutUntil", "has to be within \(Self.rolloutDaysMax) days", validValue: "")
        }
        let end = (wish.rolloutUntil ?? present.rolloutUntil).flatMap { $0.timestamp > now ? $0 : nil }
        guard !chosen.isEmpty else {
            return EncryptionChoice(
                fields: [], rolloutUntil: fields.contains { $0.obstacle == Self.otherRule } ? end : nil)
        }
        guard let key = wish.key ?? present.key else { throw .invalid(field: "key", "is needed", validValue: "") }
        let days = wish.rotationDays ?? present.rotationDays ?? 0
        guard (0...Self.rotationDaysMax).contains(days) else {
            throw .invalid(field: "rotationDays", "has to be from 0 to \(Self.rotationDaysMax)", validValue: "90")
        }
        return EncryptionChoice(
            fields: chosen.map(\.name), key: key, deterministic: wish.deterministic ?? present.deterministic ?? false,
            rotationDays: days, rolloutUntil: end)
    }

    /// The next version.
    ///
    /// - Parameter choice: As `completing` returns it.
    package func definition(for choice: EncryptionChoice) throws(ParseError) -> SchemaDefinition {
        let names = Set(choice.fields)
        let chosen = fields.filter { names.contains($0.name) }
        let released = fields.filter { !names.contains($0.name) && $0.tags.contains(EncryptionTag.encrypted) }
        func tagging(_ fields: [TextField], _ tag: String) -> [SchemaTags] {
            fields.map { SchemaTags($0.entity, [tag]) }
        }
        var definition = version.definition
        definition.text = try schema.text(
            addingTags: tagging(chosen, EncryptionTag.encrypted) + tagging(released, EncryptionTag.clearText),
            removingTags: tagging(chosen, EncryptionTag.clearText) + tagging(released, EncryptionTag.encrypted))
        definition.metadata.properties[SchemaMetadata.versionProperty] = nil
        definition.metadata.properties[Self.revisionProperty] = "\(version.number)"
        definition.metadata.rolloutEnd = choice.rolloutUntil?.timestamp
        definition.ruleSet.domainRules.removeAll { $0.name == Self.ruleName }
        // It comes last, so that the other rules see clear text.
        if let rule = try Self.rule(for: choice) { definition.ruleSet.domainRules.append(rule) }
        // A version that is sent without a rule set inherits the latest one.
        if definition.ruleSet == RuleSet() { definition.ruleSet.enableAt = "ALL" }
        return definition
    }

    private static func rule(for choice: EncryptionChoice) throws(ParseError) -> Rule? {
        guard let key = choice.key else { return nil }
        var rule = try Rule(["name": .string(ruleName), "kind": "TRANSFORM", "mode": "WRITEREAD", "type": "ENCRYPT"])
        rule.tags = [EncryptionTag.encrypted]
        rule.params[Rule.kekParameter] = key
        rule.params[algorithmParameter] = choice.deterministic == true ? deterministicAlgorithm : "AES256_GCM"
        if let days = choice.rotationDays, days > 0 { rule.params[expiryParameter] = "\(days)" }
        return rule
    }
}
