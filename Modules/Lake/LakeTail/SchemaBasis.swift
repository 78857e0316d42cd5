// SPDX-License-Identifier: Apache-2.0

internal import LakeRows
internal import Primitives
internal import RecordPrivacy
internal import SchemaRegistry

/// The part of a registry that decides which fields are masked in the rows of a tail and of its table.
///
/// A tag, an alias, a renaming and a referenced type can each mask a field, at any depth and in a key too. So any
/// change of that part outdates the rows, and only a new reading finds out what it means.
struct SchemaBasis: Sendable {
    private struct Version: Hashable {
        let key: VersionKey
        let id: SchemaID
        let guid: SchemaGUID
        let isDeleted, isOwn: Bool
    }

    let topic: String
    /// The registry by which the rows were written.
    let registry: RegistryImage
    /// Nil if the rows may depend on further schemas, so that the whole registry counts.
    let used: Set<UsedSchema>?

    func holds(in later: RegistryImage) -> Bool {
        guard let used else { return later.position == registry.position }
        return versions(around: used, in: later) == versions(around: used, in: registry)
    }

    /// Those of every subject that has one of the topic's schemas, and of the subjects that they refer to.
    private func versions(around used: Set<UsedSchema>, in image: RegistryImage) -> Set<Version> {
        let own = image.contexts.flatMap { SchemaScope(topic: topic, context: $0).ownVersions(in: image) }
        let holders = own.flatMap { image.versions(withGUID: $0.guid) } + used.flatMap { $0.holders(in: image) }
        let (ownKeys, ownGUIDs) = (Set(own.map(\.key)), Set(own.map(\.guid)))
        // A mere copy of an own schema, such as another topic's key of the type string, says nothing new.
        return Set(
            image.family(of: holders.map(\.subject)).filter { ownKeys.contains($0.key) || !ownGUIDs.contains($0.guid) }
                .map {
                    Version(
                        key: $0.key, id: $0.id, guid: $0.guid, isDeleted: $0.isDeleted, isOwn: ownKeys.contains($0.key))
                })
    }
}
