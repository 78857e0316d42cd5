// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import Text

/// The fields that producers encrypt by a schema's rules (Confluent's client-side field-level encryption).
///
/// A record has ciphertext there, which decodes like any other string or bytes.
package struct EncryptedFields: Sendable {
    /// The names that lead to each field; nil if any field may be encrypted.
    package let paths: [[String]]?

    /// Nil if no rule encrypts anything.
    package init?(of schema: ParsedSchema, _ definition: SchemaDefinition) {
        let rules = definition.ruleSet.encryptingRules
        guard !rules.isEmpty else { return nil }
        let tags = Set(rules.flatMap(\.tags))
        // The metadata names a field by its type and its name, with wildcards. Only the last part is compared.
        let named = definition.metadata.tags.filter { !tags.isDisjoint(with: $0.value) }.keys.sorted().map {
            String($0.split(separator: ".").last ?? "*")
        }
        let encryptsAll = rules.contains { $0.tags.isEmpty || $0.type.uppercased() != "ENCRYPT" }
        guard !encryptsAll, !named.contains(where: { $0.contains("*") }) else {
            paths = nil
            return
        }
        let found = named.map { [$0] } + SchemaOutline(of: schema).paths(tagged: { !tags.isDisjoint(with: $0) })
        guard !found.isEmpty else { return nil }
        paths = found
    }
}

extension RuleSet {
    package var encryptingRules: [Rule] {
        (domainRules + encodingRules).filter {
            $0.runsOnWrite && ["ENCRYPT", "ENCRYPT_PAYLOAD"].contains($0.type.uppercased())
        }
    }
}
