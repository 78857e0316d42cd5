// SPDX-License-Identifier: Apache-2.0

package import Iceberg

extension ColumnCheck {
    /// A column with rounded numbers that the query may read without a cast, and without their originals in `_rest`.
    /// It starts no process.
    ///
    /// - SeeAlso: docs/guides/sql.md
    package func roundedColumn(of schema: IcebergSchema) -> LeafColumn? {
        let marked = schema.markedColumns.filter { $0.field.mark == .roundedNumbers }.map(\.path)
        guard !marked.isEmpty else { return nil }
        let (outline, casts) = (QueryOutline(of: source.tree), WrittenCasts(in: source.tree))
        guard !outline.namesField(at: [QueryOutline.rest]) else { return nil }
        return LeafColumn.all(in: schema.fields).first { column in
            marked.contains(column.path) && !casts.accept(column)
                && (outline.mayPickUnnamedColumns
                    || outline.mayRead(column.path[0]) && outline.namesField(at: column.path))
        }
    }
}
