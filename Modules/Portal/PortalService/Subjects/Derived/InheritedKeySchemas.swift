// SPDX-License-Identifier: Apache-2.0

internal import MaskedReading
internal import Primitives
internal import RegistryClient
internal import RowStore
internal import SchemaRegistry
internal import Tenancy

/// An output that keeps its input's keys also keeps their schema ids. Its readers may read only the output's subjects,
/// so the portal registers the same schemas there, which gives them the same ids.
struct InheritedKeySchemas {
    /// Passes later versions on, also to the outputs that earlier releases have made.
    static let job = Job("derived keys", seconds: 2, in: .eachEnvironment) { portal, cluster in
        let schemas = InheritedKeySchemas(cluster: cluster)
        var settled: (rows: Int64, registry: Offset)?
        return { _ in
            guard cluster.health.answers else { return .zero }
            let position = try await portal.store.read {
                try $0.rows.position(of: [DerivedTopic.kind, TopicAccess.kind])
            }
            let registry = try await cluster.registryCopy.latest()
            guard position != settled?.rows || registry.position != settled?.registry else { return .zero }
            let all = try await portal.store.read {
                try $0.all(DerivedTopic.self, where: "environment", is: cluster.name)
            }
            var failure: (any Error)?
            for derived in all where !missing(in: derived, registry).isEmpty {
                // The input may belong to another team by now, whose schemas the output's readers must not see.
                guard try await portal.store.read({ try $0.derived.obstacle(to: derived, at: $0.now) }) == nil else {
                    continue
                }
                // One output must not hold up the others.
                do { try await schemas.give(to: derived) } catch { failure = error }
            }
            if let failure { throw failure }
            settled = (position, registry.position)
            return Job.rest(afterHandling: all.count)
        }
    }
    .woken(by: [.any(DerivedTopic.self)])

    let cluster: ClusterEnvironment

    /// The input's subject has decided which versions are compatible, so the output's does not check them again.
    func give(to derived: DerivedTopic) async throws {
        let subject = RecordPart.key.subject(of: derived.topic)
        for definition in Self.missing(in: derived, try await cluster.registryCopy.latest()) {
            _ = try await cluster.schemas.askRegistry(within: .projectSchemas) { [cluster] in
                try await cluster.schemas.registry.register(definition, in: subject, isForced: true)
            }
        }
    }

    /// Oldest first. A version that the output's team has deleted does not come back.
    private static func missing(in derived: DerivedTopic, _ registry: RegistryImage) -> [SchemaDefinition] {
        guard derived.definition.key == nil else { return [] }
        let known = Set(
            registry.versions(of: RecordPart.key.subject(of: derived.topic), includingDeleted: true).map(\.id))
        return registry.versions(of: RecordPart.key.subject(of: derived.definition.input.topic))
            .filter { !known.contains($0.id) }.map(\.definition)
    }
}
