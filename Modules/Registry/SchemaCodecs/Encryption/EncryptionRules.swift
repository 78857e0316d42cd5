// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import Text

/// Tells which rules of a schema encrypt a field, as Confluent's clients do.
struct EncryptionRules: Sendable {
    static let stepCountMax = JSONSchemaValidation.stepCountMax

    /// Those that encrypt the whole payload.
    let ofPayload: [Rule]
    private let ofFields: [Rule]
    private let metadataTags: MetadataTags

    init(_ definition: SchemaDefinition) throws(ParseError) {
        var metadata = definition.metadata
        let defaults = metadata.properties.filter { $0.key.hasPrefix("encrypt.") }
        let rules = definition.ruleSet.encryptingRules.map { rule in
            var rule = rule
            rule.params.merge(defaults) { own, _ in own }
            return rule
        }
        ofPayload = rules.filter(\.encryptsPayload)
        // Clients skip a rule that has the tags of an earlier one.
        var seen: Set<Set<String>> = []
        ofFields = rules.filter { !$0.encryptsPayload && ($0.tags.isEmpty || seen.insert($0.tags).inserted) }
        // Only Java's serializer has the indexes of JSON arrays in its paths, as in `$.lines[*].card`.
        let paths = metadata.tags.map { ($0.key.replacing("[*]", with: ""), $0.value) }
        metadata.tags = Dictionary(paths) { $0.union($1) }
        metadataTags = try MetadataTags(metadata)
    }

    func rules(ofField fullName: String, tagged inlineTags: [String], _ budget: inout CELBudget) throws(CELFault)
        -> [Rule]
    {
        try budget.spend(1 + ofFields.count + inlineTags.count)
        let tags = try metadataTags.tags(of: fullName, budget: &budget).union(inlineTags)
        return ofFields.filter { $0.tags.isEmpty || !$0.tags.isDisjoint(with: tags) }
    }
}

extension RuleSet {
    /// The rules by which stored records have ciphertext. One that runs only on reads describes ciphertext that was
    /// copied from another topic.
    package var encryptingRules: [Rule] {
        guard enableAt != "NONE" else { return [] }
        return (domainRules + encodingRules).filter { !$0.isDisabled && ($0.encryptsPayload || $0.hasType("ENCRYPT")) }
    }

    /// The rules by which producers have to encrypt, so that brokers refuse clear text.
    package var bindingEncryption: [Rule] { encryptingRules.filter(\.runsOnWrite) }
}

extension Rule {
    var encryptsPayload: Bool { hasType("ENCRYPT_PAYLOAD") }
}
