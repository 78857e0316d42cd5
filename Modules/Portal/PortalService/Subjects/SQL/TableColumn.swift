// SPDX-License-Identifier: Apache-2.0

internal import DuckDBProcess
internal import Iceberg
internal import LakeRows

/// A column that a query can name, a field within it, or a masked field, which the table does not have.
package struct TableColumn: Sendable {
    /// The names of the structs around it, and its own.
    package let path: [String]
    /// As DuckDB calls it; nil for a masked field.
    package let type: String?
    /// Whether it has ciphertext, itself or in a field that is not listed.
    package var isEncrypted = false

    /// Fields that are nested more deeply are left out.
    private static let depthMax = 3

    static func all(in schema: IcebergSchema, masks: [String]) -> [TableColumn] {
        let masked = masks.map { TableColumn(path: [$0], type: nil) }
        let columns = flattened(schema.queriedFields, in: []).filter { !masks.contains($0.path.joined(separator: ".")) }
        return columns + masked
    }

    /// Whether it is one of the columns that every table has.
    package var isSystem: Bool { path[0].hasPrefix("_") }

    private static func flattened(_ fields: [IcebergField], in parents: [String]) -> [TableColumn] {
        fields.flatMap { field -> [TableColumn] in
            var column = TableColumn(path: parents + [field.name], type: name(of: field.type))
            guard case .structure(let members) = field.type, column.path.count < depthMax, !field.isEncrypted else {
                column.isEncrypted = !IcebergSchema(fields: [field]).encryptedPaths.isEmpty
                return [column]
            }
            return [column] + flattened(members, in: column.path)
        }
    }

    private static func name(of type: IcebergType) -> String {
        switch type {
        case .int: "integer"
        case .long: "bigint"
        case .string: "varchar"
        case .binary, .fixed: "blob"
        case .structure: "struct"
        case .list(let element): name(of: element.type) + "[]"
        case .map: "map"
        default: type.description
        }
    }
}
