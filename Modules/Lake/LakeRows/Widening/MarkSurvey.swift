// SPDX-License-Identifier: Apache-2.0

package import Iceberg

/// Finds the marks that a table lacks for the inexact values of rows which an earlier release has written.
package struct MarkSurvey {
    package private(set) var schema: IcebergSchema
    private let declared: DeclaredTypes

    package init(of schema: IcebergSchema, declared: DeclaredTypes) {
        self.schema = schema
        self.declared = declared
    }

    /// The ids of the top-level columns that `note` needs of a file's rows; nil if those can add no mark.
    package func columns(toReadOf file: DataFile) -> Set<Int>? {
        func isOpen(_ field: IcebergField) -> Bool {
            guard case .structure(let members) = field.type.innermost else {
                return field.type.inexactKinds != field.inexactKinds
            }
            return members.contains(where: isOpen)
        }
        let layout = RowLayout(schema)
        guard layout.fields.contains(where: isOpen), let rest = layout.own[.rest],
            (try? file.filledCounts(of: [rest.id])) != [0]
        else { return nil }
        // A marked column still claims its own originals.
        let fields = layout.fields.filter { field in
            IcebergSchema(fields: [field]).allFields.contains { !$0.type.inexactKinds.isEmpty }
        }
        return layout.ids(with: [.rest]).union(fields.map(\.id))
    }

    package mutating func note(_ row: StoredRow) {
        for value in row.inexactValues { schema.fields.mark(for: value, unless: declared) }
    }
}
