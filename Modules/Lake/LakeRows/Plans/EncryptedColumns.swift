// SPDX-License-Identifier: Apache-2.0

package import Iceberg
internal import SchemaRegistry

// The end of a comment marks a column that holds ciphertext, so that every engine shows the label.
extension IcebergField {
    package static let encryptedMark = "[encrypted]"

    package var isEncrypted: Bool { doc?.hasSuffix(Self.encryptedMark) == true }

    /// - Parameter fields: Those that are at the column or within it.
    fileprivate func marked(_ fields: [EncryptedFields.Field], at path: [String]) -> IcebergField {
        guard !fields.isEmpty, !isOverflow, !isProvisional else { return self }
        var column = self
        column.type = type.marked(fields, below: path)
        // A column of JSON text has the fields within it as a part of its text.
        guard !isEncrypted, isJSONText || fields.contains(where: { $0.place.isAt(path) }) else { return column }
        let start = doc == OwnColumn.jsonTextNote ? OwnColumn.jsonTextNote + "." : doc
        column.doc = [start, Self.encryptedMark].compactMap(\.self).joined(separator: " ")
        return column
    }
}

extension IcebergType {
    func marked(_ fields: [EncryptedFields.Field], below path: [String] = []) -> IcebergType {
        switch self {
        case .structure(let columns):
            return .structure(
                columns.map { column in
                    let inner = path + [ColumnName.field(of: column.name)]
                    return column.marked(fields.filter { $0.place.isWithin(inner) }, at: inner)
                })
        case .list(var element):
            element.type = element.type.marked(fields, below: path)
            return .list(element)
        case .map(let key, var value):
            value.type = value.type.marked(fields, below: path)
            return .map(key: key, value: value)
        default: return self
        }
    }

    fileprivate var encryptedPaths: [[String]] {
        switch self {
        case .structure(let columns):
            columns.flatMap { column in
                column.isEncrypted ? [[column.name]] : column.type.encryptedPaths.map { [column.name] + $0 }
            }
        case .list(let element), .map(_, let element): element.type.encryptedPaths
        default: []
        }
    }
}

extension IcebergSchema {
    /// The names that lead to each column with ciphertext. A list or a map adds none.
    package var encryptedPaths: [[String]] { IcebergType.structure(fields).encryptedPaths }
}
