// SPDX-License-Identifier: Apache-2.0

package import Iceberg

extension ColumnCheck {
    /// A column with rounded numbers whose digits the query reads without a cast, and without their originals in
    /// `_rest`. It starts no process if the syntax shows that there is none.
    ///
    /// - Returns: Nil also for a query that is wrong in another way, whose error running it will tell.
    /// - SeeAlso: docs/guides/sql.md
    package func roundedColumn(on schemas: [TableName: IcebergSchema], limits: QueryLimits)
        async throws(DuckDBFault) -> (table: TableName, column: LeafColumn)?
    {
        let suspects = schemas.sorted { $0.key.description < $1.key.description }.flatMap { table, schema in
            unacceptedColumns(of: schema).map { (table: table, column: $0) }
        }
        guard !suspects.isEmpty, let traced = try await lineage(of: .numbers, on: schemas, limits: limits) else {
            return nil
        }
        guard case .success(let lineage) = traced else { return suspects.first }
        let withoutOriginals = lineage.result.columns.filter { column in
            column.copied.map { !lineage.showsOriginals(of: $0.table) } ?? true
        }
        let read = lineage.uses.all(with: withoutOriginals)
        return suspects.first { suspect in
            read.contains { $0.table == suspect.table && suspect.column.path.starts(with: $0.path) }
        }
    }

    /// The columns with rounded numbers that the syntax may read, and does not accept.
    private func unacceptedColumns(of schema: IcebergSchema) -> [LeafColumn] {
        let marked = schema.markedColumns.filter { $0.field.mark == .roundedNumbers }.map(\.path)
        guard !marked.isEmpty else { return [] }
        let (outline, casts) = (QueryOutline(of: source.tree), WrittenCasts(in: source.tree))
        guard !outline.namesField(at: [QueryOutline.rest]) else { return [] }
        return LeafColumn.all(in: schema.fields).filter { column in
            marked.contains(column.path) && !casts.accept(column)
                && (outline.mayPickUnnamedColumns
                    || outline.mayRead(column.path[0]) && outline.namesField(at: column.path))
        }
    }
}
