// SPDX-License-Identifier: Apache-2.0

package import Iceberg

/// A value of a record that its column holds only roughly. A table keeps the original in `_rest`.
package struct InexactValue: Equatable, Sendable {
    package enum Kind: Sendable {
        /// A time with digits beyond microseconds.
        case time
        /// A number with more digits than its column.
        case number
        /// PostgreSQL's infinite date or time, for which the column has its first or last value.
        case infinity
    }

    package let kind: Kind
    /// The names of the columns that lead to it. A list or a map adds none.
    package let path: [String]
}

extension [IcebergField] {
    /// Gives the value's column the mark by which queries know that it has such a value.
    ///
    /// A declared type has its owner's consent.
    mutating func mark(for value: InexactValue, unless declared: DeclaredTypes) {
        if declared[value.path.map(ColumnName.field)] == nil { mark(value.path[...], for: value.kind) }
    }

    private mutating func mark(_ path: ArraySlice<String>, for kind: InexactValue.Kind) {
        guard let index = firstIndex(where: { $0.name == path.first }), !self[index].isOverflow else { return }
        guard path.count == 1 else { return self[index].type.editStruct { $0.mark(path.dropFirst(), for: kind) } }
        guard self[index].type.inexactKinds.contains(kind) else { return }
        let kinds = self[index].inexactKinds + [kind]
        self[index].mark =
            if kinds.contains(.infinity) {
                .infinities(besideCutTimes: kinds.contains(.time))
            } else {
                kind == .time ? .cutTimes : .roundedNumbers
            }
    }
}

extension IcebergField {
    /// The kinds of inexact values that its mark tells of.
    package var inexactKinds: [InexactValue.Kind] {
        guard let mark else { return [] }
        return mark == .roundedNumbers
            ? [.number] : (mark.hasCutTimes ? [.time] : []) + (mark.hasInfinities ? [.infinity] : [])
    }
}

extension IcebergType {
    /// The values that a column of this type, or a list or a map of it, is marked for.
    var inexactKinds: [InexactValue.Kind] {
        switch innermost {
        case .date: [.infinity]
        case .timestamp, .timestamptz: [.time, .infinity]
        case .float, .double, .decimal: [.number]
        default: []
        }
    }
}
