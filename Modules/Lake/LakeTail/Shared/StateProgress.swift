// SPDX-License-Identifier: Apache-2.0

package import DuckDBProcess
package import Iceberg
internal import LakeRows

/// How much of the history a basis has. It is stored in the summary of the basis's snapshot.
package struct StateProgress: Sendable {
    /// In the summaries of the history and of the basis.
    package static let steadyColumnsKey = "myelin.steady-columns"
    private static let rulesKey = "myelin.state-rules", versionKey = "myelin.history-version"
    private static let offsetsKey = "myelin.history-offsets"
    private static let keyFieldsKey = "myelin.key-fields", jsonFieldsKey = "myelin.json-row-fields"

    /// A basis with other rules is computed again.
    package var rules: String
    /// It has all files that the history got up to this version.
    package var version = 0
    /// It has all rows below these offsets, which merged files repeat. Empty until it has had the whole history once.
    package var offsets: [Int64] = []
    /// Of its keys, of its rows without a schema, and the history's of those with one.
    package var keyFields = FieldChange(), jsonFields = FieldChange(), rowFields = FieldChange()
    /// The history's text of `SteadyColumns`.
    package var steadyColumns: String?

    /// The first number is the version of the basis's format.
    package init(_ layout: StateLayout, generation: Int) {
        rules = "2 \(generation) \(layout.after?.id ?? 0) \(layout.hashNote)"
    }

    package init(summary: [String: String]) {
        rules = summary[Self.rulesKey] ?? ""
        version = summary[Self.versionKey].flatMap { Int($0) } ?? 0
        offsets = summary[Self.offsetsKey]?.split(separator: ",").compactMap { Int64($0) } ?? []
        keyFields = FieldChange(summary[Self.keyFieldsKey])
        jsonFields = FieldChange(summary[Self.jsonFieldsKey])
        rowFields = FieldChange(summary[FieldChange.summaryKey])
        steadyColumns = summary[Self.steadyColumnsKey]
    }

    package var summary: [String: String] {
        [
            Self.rulesKey: rules, Self.versionKey: "\(version)",
            Self.offsetsKey: offsets.map { "\($0)" }.joined(separator: ","),
            Self.keyFieldsKey: keyFields.text, Self.jsonFieldsKey: jsonFields.text,
            FieldChange.summaryKey: rowFields.text, Self.steadyColumnsKey: steadyColumns,
        ].compactMapValues(\.self)
    }

    /// Whether a basis with this progress can take the changes of this layout, given the schema of its state.
    package func continues(_ served: IcebergSchema, by layout: StateLayout, generation: Int) -> Bool {
        rules == StateProgress(layout, generation: generation).rules && !layout.schema.dropsValues(of: served)
    }
}

extension StateLayout {
    /// Nil for a history without the hashes of its keys.
    package init?(of history: IcebergSchema) {
        guard let keyHash = OwnColumn.keyHash.field(in: history) else { return nil }
        func ids(_ columns: [OwnColumn]) -> Set<Int> { Set(columns.compactMap { $0.field(in: history)?.id }) }
        self.init(
            of: history, keyHash: keyHash, generation: OwnColumn.generation.field(in: history),
            own: ids(OwnColumn.allCases), hidden: ids([.tombstone, .keyHash, .subjectHashes]),
            isInferred: OwnColumn.hasOnlyPlainJSON(history))
    }
}
