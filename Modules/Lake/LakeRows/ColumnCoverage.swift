// SPDX-License-Identifier: Apache-2.0

package import Iceberg
internal import Primitives

/// Finds where one column does not have all values of its field, so that a sum over it is partial.
///
/// It looks only at a table's metadata.
package enum ColumnCoverage {
    /// For each field with several columns, their paths.
    package static func splits(in schema: IcebergSchema) -> [[String]] {
        splits(among: schema.fields.filter { OwnColumn($0) == nil }, below: "")
    }

    /// For each inferred column whose field's name belongs to another column, the path of that column and its own.
    package static func collisions(in schema: IcebergSchema) -> [[String]] {
        func collisions(among fields: [IcebergField], below prefix: String) -> [[String]] {
            let byName = Dictionary(fields.map { ($0.name.lowercased(), $0) }) { first, _ in first }
            return fields.flatMap { field -> [[String]] in
                let inner = collisions(among: field.type.children, below: "\(prefix)\(field.name).")
                let name = ColumnName.stem(of: field.name)
                // A column with exactly the field's name is the other half of a split, unless it is the table's own.
                guard name != field.name, let holder = byName[name.lowercased()],
                    holder.name != name || prefix.isEmpty && OwnColumn(holder) != nil
                else { return inner }
                return [[prefix + holder.name, prefix + field.name]] + inner
            }
        }
        return OwnColumn.hasInferredColumns(schema) ? collisions(among: schema.fields, below: "") : []
    }

    /// Whether a further top-level field would get no inferred column.
    package static func isFull(_ schema: IcebergSchema) -> Bool {
        let room = ColumnInference.room(beside: schema.fields.filter { OwnColumn($0) == nil })
        return !ColumnInference.hasRoom(room, isNested: false)
    }

    /// Whether the table has columns for fields, and rows without an error that have their value outside them.
    package static func hasRawValues(_ files: [DataFile], _ schema: IcebergSchema) -> Bool {
        // A row with inferred columns has its value in both places, and a type.
        let excuse = OwnColumn.hasInferredColumns(schema) ? OwnColumn.type : .error
        let ids = [OwnColumn.value, .valueBytes, excuse].compactMap { $0.field(in: schema)?.id }
        guard ids.count == 3, schema.fields.contains(where: { OwnColumn($0) == nil }) else {
            return false
        }
        return files.contains { file in
            (try? file.filledCounts(of: ids)).map { $0[0] &+ $0[1] > $0[2] } ?? false
        }
    }

    private static func splits(among fields: [IcebergField], below prefix: String) -> [[String]] {
        let groups = Dictionary(grouping: fields.filter { !$0.isOverflow }.map(\.name)) {
            Array(ColumnName.stem(of: $0).utf8)
        }
        let own = groups.values.filter { $0.count > 1 }.sorted { $0[0] < $1[0] }.map { $0.map { prefix + $0 } }
        return own + fields.flatMap { splits(among: $0.type.children, below: "\(prefix)\($0.name).") }
    }
}
