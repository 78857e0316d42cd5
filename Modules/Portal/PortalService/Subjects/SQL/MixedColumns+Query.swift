// SPDX-License-Identifier: Apache-2.0

internal import DuckDBProcess
internal import Iceberg
internal import RecordSearch
internal import Text

extension ResultCSV.MixedColumns {
    /// The columns of a query's result in which the values of mixed fields arrive.
    init(of check: ColumnCheck, on schemas: [TableName: IcebergSchema], limits: QueryLimits) async throws(DuckDBFault) {
        let marked = MarkedColumn.all(in: schemas).filter {
            $0.mark?.kinds?.isDisjoint(with: [.numbers, .booleans]) == false
        }
        self.init(
            positions: try await check.outputs(of: marked, on: schemas, limits: limits),
            names: Set(marked.compactMap(\.path.last)), kinds: ValueKinds(marked.compactMap(\.mark?.kinds)))
    }
}
