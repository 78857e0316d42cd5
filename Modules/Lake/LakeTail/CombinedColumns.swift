// SPDX-License-Identifier: Apache-2.0

package import Iceberg
internal import LakeRows

/// The columns under which a table's files and its tail are read together.
///
/// The tail's writer widens a column by giving it a new id, and the table's files lack that id until the worker has
/// rewritten them. Until then they are read by the former id if a cast is exact.
package struct CombinedColumns: Equatable, Sendable {
    package let schema: IcebergSchema
    /// The same names and types, with the ids that the table's files have.
    package private(set) var stored: IcebergSchema
    /// The top-level columns for which the table's files have no exact values yet.
    package private(set) var unsettled: Set<String> = []
    /// For each field that the tail splits into several columns, their paths.
    package private(set) var splits: [[String]] = []

    /// For a table alone.
    package init(_ schema: IcebergSchema) { (self.schema, stored) = (schema, schema) }

    /// - Parameters:
    ///   - committed: Nil if no file has rows.
    ///   - fillsNewColumns: Whether the worker will find values for new columns in the table's earlier rows.
    package init(_ schema: IcebergSchema, after committed: IcebergSchema?, fillsNewColumns: Bool) {
        self.init(schema)
        guard schema.fields != committed?.fields else { return }
        let known = committed.map(ColumnCoverage.splits) ?? []
        splits = ColumnCoverage.splits(in: schema).filter { !known.contains($0) }
        guard let committed else { return }
        var new: [String] = []
        for (index, field) in schema.fields.enumerated() {
            guard let former = committed.fields.first(where: { $0.name == field.name }) else {
                if OwnColumn(field) == nil { new.append(field.name) }
                continue
            }
            if let read = Self.reading(former, as: field) {
                stored.fields[index] = read
            } else {
                unsettled.insert(field.name)
            }
        }
        // A column for another spelling of a name gets some values of the one that it unsettles.
        if fillsNewColumns || !unsettled.isEmpty { unsettled.formUnion(new) }
    }

    /// The field with the ids under which earlier files have its values; nil if they do not have them exactly.
    private static func reading(_ former: IcebergField, as field: IcebergField) -> IcebergField? {
        guard IcebergSchema(fields: [field]).dropsValues(of: IcebergSchema(fields: [former])) else { return field }
        var read = field
        read.id = former.id
        switch (former.type, field.type) {
        case (.structure(let old), .structure(var members)) where former.id == field.id:
            for member in old {
                guard let index = members.firstIndex(where: { $0.name == member.name }),
                    let inner = reading(member, as: members[index])
                else { return nil }
                members[index] = inner
            }
            read.type = .structure(members)
        case (.list(let old), .list(let element)):
            guard let inner = reading(old, as: element) else { return nil }
            read.type = .list(inner)
        case (.int, .double): break
        case (.int, .decimal(let precision, let scale)), (.long, .decimal(let precision, let scale)):
            guard precision - scale >= 19 else { return nil }
        case (.decimal(let formerPrecision, let formerScale), .decimal(let precision, let scale)):
            guard scale > formerScale, precision - scale >= formerPrecision - formerScale else { return nil }
        default: return nil
        }
        return read
    }
}
