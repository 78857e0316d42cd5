// SPDX-License-Identifier: Apache-2.0

package import Iceberg

extension ColumnCheck {
    /// A column with rounded numbers whose digits the query reads in some place without a cast, and without their
    /// originals in `_rest`. It starts no process if the syntax shows that there is none.
    ///
    /// - Returns: Nil also for a query that is wrong in another way, whose error running it will tell.
    /// - SeeAlso: docs/guides/sql.md
    package func roundedColumn(on schemas: [TableName: IcebergSchema], limits: QueryLimits)
        async throws(DuckDBFault) -> (table: TableName, column: LeafColumn)?
    {
        let suspects = schemas.sorted { $0.key.description < $1.key.description }.flatMap { table, schema in
            roundedColumns(of: schema).map { (table: table, column: $0) }
        }
        guard !suspects.isEmpty, let traced = try await lineage(of: .numbers, on: schemas, limits: limits) else {
            return nil
        }
        guard case .success(let lineage) = traced else { return suspects.first }
        let read = lineage.uses.all(with: [lineage.shownWithoutOriginals])
        return suspects.first { suspect in
            read.contains { $0.table == suspect.table && suspect.column.path.starts(with: $0.path) }
        }
    }

    /// The columns with rounded numbers that the syntax may read.
    private func roundedColumns(of schema: IcebergSchema) -> [LeafColumn] {
        let marked = schema.markedColumns.filter { $0.field.mark == .roundedNumbers }.map(\.path)
        guard !marked.isEmpty else { return [] }
        let mayRead = columnFilter
        return LeafColumn.all(in: schema.fields).filter { marked.contains($0.path) && mayRead($0.path[0]) }
    }
}
