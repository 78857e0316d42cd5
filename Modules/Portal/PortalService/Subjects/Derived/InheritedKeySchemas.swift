// SPDX-License-Identifier: Apache-2.0

internal import MaskedReading
internal import RegistryClient
internal import SchemaRegistry
internal import Tenancy

/// An output that keeps its input's keys also keeps their schema ids. Its readers may read only the output's subjects,
/// so the portal registers the same schemas there, which gives them the same ids.
struct InheritedKeySchemas {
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
    static func missing(in derived: DerivedTopic, _ registry: RegistryImage) -> [SchemaDefinition] {
        guard derived.definition.key == nil, derived.definition.aggregate == nil else { return [] }
        let known = Set(
            registry.versions(of: RecordPart.key.subject(of: derived.topic), includingDeleted: true).map(\.id))
        return registry.versions(of: RecordPart.key.subject(of: derived.definition.input.topic))
            .filter { !known.contains($0.id) }.map(\.definition)
    }
}
