// SPDX-License-Identifier: Apache-2.0

internal import Settings
package import Tenancy

extension DerivedLineages {
    /// The lineages of the outputs that have or once had these names.
    package func lineages(ofAllNamed names: [String], in environment: String) throws -> [DerivedLineage] {
        try (names + names.map(CopyOrigin.alias(of:))).compactMap { try lineage(of: $0, in: environment) }
    }
}

extension DerivedLineages<Draft> {
    /// Keeps the lineage of a deleted output under the alias of its name, before a new derived topic replaces it.
    /// The topics that were derived from the deleted one still need it for later masks.
    package mutating func setAsideLineage(of topic: String, in environment: String) throws {
        let known = try lineages(ofAllNamed: [topic], in: environment)
        guard var former = known.first,
            try all(OwnedTopic.self, where: "environment", is: environment).contains(where: {
                $0.origins.contains(CopyOrigin(.derived, of: topic))
            })
        else { return }
        var seen: Set<QueryLineage> = []
        former.topic = CopyOrigin.alias(of: topic)
        former.queries = known.flatMap(\.queries).filter { seen.insert($0).inserted }
        put(former)
    }
}
