// SPDX-License-Identifier: Apache-2.0

internal import Primitives
package import Text

extension SchemaDefinition {
    /// The schema as a masked reader gets it, without the keys inside masked objects. Those can be data, such as the
    /// names of diagnoses, which an inferred schema has taken from the records.
    ///
    /// The result accepts all that the schema does. Avro and Protobuf stay as they are, because a reader cannot decode
    /// a record without all its fields.
    ///
    /// - Parameter masks: A topic's masked fields.
    package func withoutKeys(maskedBy masks: [String], _ budget: WorkBudget) -> SchemaDefinition {
        guard !masks.isEmpty else { return self }
        return withoutKeys(budget) { keys throws(ParseError) in
            try keys.add(SchemaSource(text, isNew: false), maskedBy: masks)
        }
    }

    /// A schema that is too costly to follow shows nothing.
    fileprivate func withoutKeys(
        _ budget: WorkBudget, _ find: (inout HiddenKeys) throws(ParseError) -> Void
    ) -> SchemaDefinition {
        guard format == .json else { return self }
        var (keys, shown) = (HiddenKeys(budget: budget), self)
        do {
            try find(&keys)
            shown.text = try keys.shownDocument(of: text)?.indentedText ?? text
        } catch { shown.text = "{}" }
        return shown
    }
}

extension RegistryImage {
    /// A version's definition as one reader gets it, also if the masked objects are those of a schema that refers to
    /// it.
    ///
    /// - Parameter masks: The fields that are masked for the reader in the topics of a subject. Nil if the reader has
    ///   no right to the subject itself.
    package func definition(
        of version: SchemaVersion, _ budget: WorkBudget, masks: (SubjectName) -> [String]?
    ) -> SchemaDefinition {
        guard version.definition.format == .json, masks(version.subject) != [] else { return version.definition }
        let users = recordSchemas(using: version, masks: masks)
        guard users.contains(where: { !$0.masks.isEmpty }) else { return version.definition }
        return version.definition.withoutKeys(budget) { keys throws(ParseError) in
            for (user, masks) in users {
                try keys.add(source(of: user.definition, in: user.subject.context, budget: budget), maskedBy: masks)
            }
        }
    }

    /// The schemas of whole records that the reader may read, and that are `version` or refer to it.
    private func recordSchemas(
        using version: SchemaVersion, masks: (SubjectName) -> [String]?
    ) -> [(version: SchemaVersion, masks: [String])] {
        var (pending, seen) = ([version], Set([version.key]))
        var found: [(version: SchemaVersion, masks: [String])] = []
        while let next = pending.popLast() {
            let referrers = referrers(of: next.key)
            let isOfRecords =
                referrers.isEmpty || next.subject.isOfRecordPart || !associations(of: next.subject).isEmpty
            if isOfRecords, let masks = masks(next.subject) {
                found.append((next, masks))
            } else {
                pending += referrers.filter { seen.insert($0.key).inserted }
            }
        }
        return found.isEmpty ? [(version, masks(version.subject) ?? [])] : found
    }
}
