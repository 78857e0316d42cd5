// SPDX-License-Identifier: Apache-2.0

package import SchemaRegistry
internal import Settings
package import Tenancy

/// The masks that an output's sources would have if no topic in its chain had been deleted.
///
/// When B is deleted from the chain A → B → C, the controller makes A an origin of C, and passes on the names of A's
/// masks. Only the lineage of B knows what those fields were called when C read them.
package struct BridgedSources: Sendable {
    private(set) var topics: [String: ProtectedTopic] = [:]

    /// - Parameters:
    ///   - origins: The names in the output's `myelin.copy.of`.
    ///   - existing: The output, and the origins that exist.
    ///   - ancestors: What `DerivedLineages.lineages(ofAllNamed:in:)` has for the origins.
    package init(
        of lineage: DerivedLineage, origins: [String], existing: [String: ProtectedTopic],
        ancestors: [DerivedLineage], _ registry: RegistryImage
    ) throws {
        let direct = lineage.sourceTopics
        // A topic that an application has filled has no lineage, and would have inherited these names.
        let inherited = origins.filter { !direct.contains($0) }.flatMap { existing[$0]?.protection.maskedFields ?? [] }
        for name in origins {
            topics[name] = existing[name] ?? ProtectedTopic(settings: [:])
            if existing[name] == nil || direct.contains(name) { add(inherited, to: name) }
        }
        // A deleted origin may be restored under another name, from which the output gets the names of its masks.
        let own = existing[lineage.topic]?.protection.maskedFields ?? []
        for name in origins where existing[name] == nil { add(own, to: CopyOrigin.name(behind: name)) }
        // Each turn takes the masks at least one topic further.
        for _ in ancestors {
            let before = topics
            for ancestor in ancestors {
                for query in ancestor.queries {
                    let named = query.sources.flatMap { topics[$0.topic]?.protection.maskedFields ?? [] }
                    let renamed = try OutputProtection.masks(of: query, given: topics, registry)
                    add(named + renamed, to: CopyOrigin.name(behind: ancestor.topic))
                }
            }
            if topics == before { break }
        }
    }

    private mutating func add(_ masks: [String], to name: String) {
        guard let present = topics[name]?.protection else { return }
        topics[name]?.protection = present.joined(with: Protection(maskedFields: Set(masks).sorted()))
    }
}
