// SPDX-License-Identifier: Apache-2.0

internal import Iceberg
internal import LakeRows
internal import RecordPrivacy
internal import SchemaRegistry
internal import Settings
internal import Tenancy
internal import Text

/// What a source's masks hide of the columns that a query reads: by name, by a schema's tags, or after a renaming.
struct SourceMasks {
    /// The metadata columns that hold nothing of a record's content.
    private static let harmless: Set<OwnColumn> = [
        .partition, .offset, .timestamp, .tombstone, .type, .error, .keyHash, .subjectHashes, .generation,
    ]

    /// With the masks that the schemas add to the topic's.
    let protection: Protection
    let showsKeys: Bool
    private let schema: IcebergSchema
    private let visibleIDs: Set<Int>
    private let mask: FieldMask
    private let paths: [FieldPath]

    init(of source: QueryLineage.Source, _ facts: ProtectedTopic, in registry: RegistryImage) throws {
        schema = try IcebergSchema(text: source.schema)
        let masker = RowMasker(
            topic: source.topic, maskedFields: facts.protection.maskedFields, learnedMasks: [], schema: schema,
            in: SchemaScope(topic: source.topic, contextSetting: facts.contextSetting ?? "default"), registry)
        protection = facts.protection.joined(with: Protection(maskedFields: masker.learnedMasks))
        showsKeys = facts.showsKeys
        visibleIDs = Set(masker.remaining.allFields.map(\.id))
        mask = FieldMask(protection.maskedFields)
        paths = protection.maskedFields.flatMap(FieldPath.readings)
    }

    var isEmpty: Bool { mask.isEmpty }

    /// The paths within a field that may have a masked value. The empty path stands for the whole field.
    ///
    /// - Parameter isCautious: Whether that includes text and maps, which can hold fields of any name.
    func hiddenParts(of field: LineageField, isCautious: Bool) -> [[String]] {
        guard !isEmpty else { return [] }
        guard let column = schema.fields.first(where: { $0.name == field.path.first }) else { return [[]] }
        if let own = OwnColumn(column) {
            guard !Self.harmless.contains(own) else { return [] }
            let isNamed = own == .value && !field.jsonPath.isEmpty
            return (isNamed ? hides(field.jsonPath) : isCautious) ? [[]] : []
        }
        let leaves = schema.leaves(below: field.path)
        let hidden = leaves.filter { path, leaf in
            let isOpaque = field.jsonPath.isEmpty && leaf.isJSONText || !leaf.type.children.isEmpty
            return !visibleIDs.contains(leaf.id) || hides(path + field.jsonPath) || isCautious && isOpaque
        }
        return hidden.count == leaves.count ? [[]] : hidden.map { Array($0.path.dropFirst(field.path.count)) }
    }

    /// Whether a mask ends at the field, or leads into it, as `note.phone` does into the JSON of the string `note`.
    private func hides(_ path: [String]) -> Bool {
        let outer = path.dropLast().flatMap(FieldPath.steps(ofMember:))
        let own = path.suffix(1).flatMap(FieldPath.steps(ofMember:))
        return mask.hides(wrappedField: path) || paths.contains { $0.passing(outer + own) != $0.passing(outer) }
    }
}
