// SPDX-License-Identifier: Apache-2.0

// Version 0.6.0 put a number that its column could not hold into an *overflow column*, whose comment names that column.
// A worker joins them when it takes such a table. Until its rewrite is over, queries read them as one.
extension IcebergField {
    private static let overflowPrefix = "Numbers that do not fit the column "

    /// The comment that makes another column an overflow column of this one.
    package var overflowNote: String { Self.overflowPrefix + name }

    package var isOverflow: Bool { doc?.utf8.starts(with: Self.overflowPrefix.utf8) == true }

    /// Each has a wider type than the one before.
    package func overflows(among siblings: [IcebergField]) -> [IcebergField] {
        switch type {
        case .long, .decimal: siblings.filter { $0.isOverflow && $0.doc == overflowNote }
        default: []
        }
    }
}

extension IcebergType {
    /// The type without overflow columns, in which each of their columns has its widest type.
    package var merged: IcebergType {
        switch self {
        case .structure(let fields):
            return .structure(
                fields.filter { !$0.isOverflow }.map { field in
                    var column = field
                    column.type = field.overflows(among: fields).last?.type ?? field.type.merged
                    return column
                })
        case .list(var element):
            element.type = element.type.merged
            return .list(element)
        case .map(let key, var value):
            value.type = value.type.merged
            return .map(key: key, value: value)
        default: return self
        }
    }
}

extension IcebergSchema {
    package var merged: IcebergSchema { IcebergSchema(id: id, fields: IcebergType.structure(fields).merged.children) }
}
