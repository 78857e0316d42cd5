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
    /// A record can have these around the fields that are a table's columns.
    private static let envelopes = ["data", "payload", "after"]
    /// The members of a change event's `source` that say only where and when a row has changed.
    private static let placeNames: Set = ["db", "schema", "table", "ts_ms", "lsn"]

    /// With the masks that the schemas add to the topic's.
    let protection: Protection
    let showsKeys: Bool
    /// Whether a worker has met structured CloudEvents, or the schema declares them.
    let hasEvents: Bool
    /// False for a lookup, whose table has lost all that a mask may hide.
    let isInput: Bool
    private let schema: IcebergSchema
    private let visibleIDs: Set<Int>
    private let opaqueIDs: Set<Int>
    private let mask: FieldMask
    private let paths: [FieldPath]

    init(of source: QueryLineage.Source, isInput: Bool, _ facts: ProtectedTopic, in registry: RegistryImage) throws {
        self.isInput = isInput
        schema = try IcebergSchema(text: source.schema)
        let masker = RowMasker(
            topic: source.topic, maskedFields: facts.protection.maskedFields, learnedMasks: [], schema: schema,
            in: facts.scope(as: source.topic), registry)
        protection = facts.protection.joined(with: Protection(maskedFields: masker.learnedMasks))
        showsKeys = facts.showsKeys
        let declaresEvents = schema.fields.map(\.name).contains(QueryLineage.eventColumn)
        hasEvents = source.hasEvents == true || declaresEvents
        visibleIDs = Set(masker.remaining.allFields.map(\.id))
        opaqueIDs = Set(schema.opaqueFields.map(\.id))
        // Alone, the mask of this header hides nothing else.
        mask = FieldMask(protection.maskedFields == [QueryLineage.subjectHeader] ? [] : protection.maskedFields)
        paths = protection.maskedFields.flatMap(FieldPath.readings)
    }

    var isEmpty: Bool { mask.isEmpty }

    /// The paths within a field that may have a masked value. The empty path stands for the whole field.
    ///
    /// - Parameter isCautious: Whether that includes the parts that can hold fields of any name.
    func hiddenParts(of field: LineageField, isCautious: Bool) -> [[String]] {
        guard !isEmpty else {
            let hasSubjects = field.path.first == OwnColumn.headers.rawValue && !protection.maskedFields.isEmpty
            return hasSubjects ? [[]] : []
        }
        if field.jsonPath.last == LineageField.wildcard { return textPaths(in: field).isEmpty ? [] : [[]] }
        if isCautious, let column = column(of: field), mayBeAttribute(field, in: column) || mayQuoteRow(field) {
            return [[]]
        }
        return maskedParts(of: field, isCautious: isCautious)
    }

    /// Whether reading the field means reading a masked one. A field that may only repeat a masked value does not
    /// count, because a single CloudEvent would then stop an aggregate.
    func bars(_ field: LineageField) -> Bool {
        guard !isEmpty, !showsKeys || field.steps != [OwnColumn.key.rawValue] else { return false }
        return !maskedParts(of: field, isCautious: isInput).isEmpty
    }

    private func column(of field: LineageField) -> IcebergField? { schema.fields.first { $0.name == field.path.first } }

    private func maskedParts(of field: LineageField, isCautious: Bool) -> [[String]] {
        guard let column = column(of: field) else { return [[]] }
        if let own = OwnColumn(column) {
            guard !Self.harmless.contains(own) else { return [] }
            let isNamed = own == .value && !field.jsonPath.isEmpty
            return (isNamed ? hides(field.jsonPath) : isCautious) ? [[]] : []
        }
        let leaves = schema.leaves(below: field.path)
        let hidden = leaves.filter { path, leaf in
            let isOpaque = field.jsonPath.isEmpty && leaf.isJSONText || opaqueIDs.contains(leaf.id)
            return !visibleIDs.contains(leaf.id) || hides(path + field.jsonPath) || isCautious && isOpaque
        }
        return hidden.count == leaves.count ? [[]] : hidden.map { Array($0.path.dropFirst(field.path.count)) }
    }

    /// The masks for the documents in a field's text, once it has left its place.
    ///
    /// `buyer.phone` hides a `phone` in the JSON of `buyer.note`. The output has no `buyer`, so it needs `phone`.
    func shortenedMasks(for field: LineageField) -> [String] {
        let places = textPaths(in: field).map { (Self.envelopes + $0).flatMap(FieldPath.steps(ofMember:)) }
        return protection.maskedFields.flatMap(FieldPath.list).compactMap { entry in
            let path = FieldPath(path: entry)
            guard places.map(path.passing).contains(where: { $0 != path && !$0.isComplete }) else { return nil }
            return entry.split(whereSeparator: "./[]".contains).last { $0.contains(where: \.isLetter) }.map(String.init)
        }
    }

    /// A broker blanks a CloudEvent's attribute that repeats a masked value, but the output may lack that value.
    private func mayBeAttribute(_ field: LineageField, in column: IcebergField) -> Bool {
        let own = OwnColumn(column)
        let isMember = own == .value && !field.jsonPath.isEmpty
        guard own == nil || isMember else { return false }
        // Workers do not search lookups, so any JSON without a schema may be an event there.
        guard hasEvents || isMember && !isInput else { return false }
        guard field.steps.first == EventBinding.dataName else { return true }
        // A broker also blanks data that has no fields.
        return field.steps.count == 1 && schema.leaves(below: field.path).allSatisfy { $0.path.count == 1 }
    }

    /// A broker also blanks a text in a change event's metadata that quotes a masked value.
    private func mayQuoteRow(_ field: LineageField) -> Bool {
        let steps = field.steps.drop { $0 == "payload" }
        guard let outer = steps.first, outer == "source" || outer == "transaction" else { return false }
        return textPaths(in: field).contains { path in
            path.count > 1 && !Self.placeNames.contains(path[path.count - 1])
        }
    }

    /// The places within a field where a record may have an embedded document.
    private func textPaths(in field: LineageField) -> [[String]] {
        schema.leaves(below: field.path).compactMap { path, leaf in
            let isHarmless = path.count == 1 && OwnColumn(leaf).map(Self.harmless.contains) == true
            return leaf.type == .string && !isHarmless ? path + field.jsonPath : nil
        }
    }

    /// Whether a mask ends at the field, or leads into it, as `note.phone` does into the JSON of the string `note`.
    private func hides(_ path: [String]) -> Bool {
        // The mask of a CloudEvent's header also hides that attribute in structured JSON.
        if RowMasker.isStatement(path) || path.count == 1 && mask.hides(field: ["ce_" + path[0]]) { return true }
        let outer = path.dropLast().flatMap(FieldPath.steps(ofMember:))
        let own = path.suffix(1).flatMap(FieldPath.steps(ofMember:))
        return mask.hides(wrappedField: path) || paths.contains { $0.passing(outer + own) != $0.passing(outer) }
    }
}
