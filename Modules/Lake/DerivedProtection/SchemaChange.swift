// SPDX-License-Identifier: Apache-2.0

internal import Iceberg
internal import LakeRows
internal import Primitives
internal import RecordPrivacy
package import SchemaRegistry
package import Tenancy

/// What a proposed version of a topic's value schema does to the fields that queries read.
package struct SchemaChange {
    private let topic: String
    private let oldPaths: Set<[String]>
    private let newPlaces: [SchemaOutline.Place]
    private let oldColumns, newColumns: IcebergSchema

    package init(
        of topic: String, from old: ParsedSchema, to new: ParsedSchema, _ proposal: SchemaDefinition,
        in registry: RegistryImage
    ) {
        self.topic = topic
        let places = SchemaOutline(of: new).places
        oldPaths = places == nil ? [] : Set(SchemaOutline(of: old).places?.map(\.path) ?? [])
        newPlaces = places ?? []
        oldColumns = Self.columns(of: topic, in: registry)
        newColumns = Self.columns(of: topic, in: registry, after: proposal)
    }

    /// A clause for each field of the query that is removed or gets another type, sorted.
    package func losses(of query: QueryLineage) throws -> [String] {
        var losses: Set<String> = []
        for (index, source) in query.sources.enumerated() where source.topic == topic {
            let schema = try IcebergSchema(text: source.schema)
            for field in query.usedFields where field.source == index {
                for leaf in schema.leaves(below: field.path) {
                    // The current state of a change stream has the fields of `after`.
                    let isRow = !query.isInput(index) && oldPaths.contains(["after"] + leaf.path)
                    if let loss = loss(at: (isRow ? ["after"] : []) + leaf.path) { losses.insert(loss) }
                }
            }
        }
        return losses.sorted()
    }

    private func loss(at path: [String]) -> String? {
        guard oldPaths.contains(path) else { return nil }
        let name = path.joined(separator: ".")
        let successor =
            newPlaces.first { $0.path == path }
            ?? newPlaces.first { $0.path.count == path.count && path.allSatisfy($0.names.contains) }
        guard let successor else { return "\(name) is removed" }
        // A tagged field has no column whose type could be compared.
        guard let old = oldColumns.leaves(below: path).first, old.field.type.children.isEmpty,
            let new = newColumns.leaves(below: successor.path).first
        else { return nil }
        return old.field.type == new.field.type && new.path == successor.path ? nil : "\(name) gets another type"
    }

    /// The columns that a new table would get once the proposal is registered.
    static func columns(of topic: String, in registry: RegistryImage, after proposal: SchemaDefinition) -> IcebergSchema
    {
        var proposed = registry
        let key = VersionKey(RecordPart.value.subject(of: topic), Int32.max - 1)
        proposed.replay(.version(SchemaVersion(key, id: SchemaID(Int32.max - 1), proposal, isDeleted: false)))
        return columns(of: topic, in: proposed)
    }

    private static func columns(of topic: String, in registry: RegistryImage) -> IcebergSchema {
        let writer = RowWriter(topic: topic, maskedFields: [], schema: nil)
        do { try writer.prepare(in: SchemaScope(topic: topic), registry) } catch { return error.remaining }
        return writer.schema
    }
}
