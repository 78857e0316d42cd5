// SPDX-License-Identifier: Apache-2.0

internal import RegistryClient
package import SchemaRegistry

extension ClusterSchemas {
    /// The types of the key management services in which a version's rules have their KEKs, sorted.
    package func kmsTypes(of definition: SchemaDefinition) async throws -> [String] {
        var types: Set<String> = []
        for rule in definition.ruleSet.encryptingRules {
            if let type = try await kmsType(of: rule) { types.insert(type) }
        }
        return types.sorted()
    }

    /// The KEKs that a version's rules name, and that neither the registry has nor a serializer would create.
    func missingKEKs(of definition: SchemaDefinition, where counts: (Rule) -> Bool = { _ in true }) async throws
        -> [String]
    {
        var names: Set<String> = []
        for var rule in definition.ruleSet.encryptingRules where counts(rule) {
            rule.params.merge(definition.metadata.properties) { own, _ in own }
            let name = rule.params[Rule.kekParameter] ?? ""
            // The registry lets no serializer create a KEK of such a name.
            if KEKName(name).portable != name { rule.params["encrypt.kms.type"] = nil }
            if try await kmsType(of: rule) == nil { names.insert(name) }
        }
        return names.sorted()
    }

    /// Whether the latest schema of a topic's keys or values has a rule that encrypts.
    func encrypts(_ topic: String) async throws -> Bool {
        for part in RecordPart.allCases {
            let latest = try await registry.versions(of: part.subject(of: topic), last: 1).first
            if latest?.definition.ruleSet.encryptingRules.isEmpty == false { return true }
        }
        return false
    }

    private func kmsType(of rule: Rule) async throws -> String? {
        if let type = rule.params["encrypt.kms.type"] { return type }
        guard let name = rule.params[Rule.kekParameter] else { return nil }
        return try await registry.kek(named: name)?.kmsType
    }
}
