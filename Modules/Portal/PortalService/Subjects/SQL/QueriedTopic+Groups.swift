// SPDX-License-Identifier: Apache-2.0

internal import Iceberg
internal import LakeRows
internal import Tenancy

extension QueriedTopic {
    /// No file has a column with this id, or with one of the next.
    private static let firstAbsentID = 1 << 28

    /// The columns of the aggregate whose output the name means, in the order of its query if the portal knows that.
    /// Nil for any other name, and if none of them is stored, as in a table that has its values only in `_value`.
    var groupSchema: IcebergSchema? {
        guard state?.showsGroups == true else { return nil }
        let stored = storedSchema
        let storedFields = stored.fields.filter { OwnColumn($0) == nil }
        guard let columns = topic.groupColumns else {
            return storedFields.isEmpty ? nil : IcebergSchema(fields: storedFields)
        }
        let byField = Dictionary(grouping: storedFields) { ColumnName.field(of: $0.name) }
        // JSON gets a column with its first value. A mask or an error can hide a field that does have values.
        let isAbsentNull = OwnColumn.infersColumns(stored) && errorCount == 0 && topic.maskedFields.isEmpty
        var shown: Set<Int> = []
        let fields = columns.enumerated().flatMap { index, column -> [IcebergField] in
            if let own = byField[column.name] ?? byField[ColumnName.field(of: column.name)] {
                return own.filter { shown.insert($0.id).inserted }
            }
            guard isAbsentNull, !column.name.hasPrefix("_") else { return [] }
            let type = DeclaredTypes.type(named: column.type) ?? .string
            return [IcebergField(id: Self.firstAbsentID + index, name: column.name, type: type)]
        }
        return fields.isEmpty ? nil : IcebergSchema(fields: fields)
    }
}
