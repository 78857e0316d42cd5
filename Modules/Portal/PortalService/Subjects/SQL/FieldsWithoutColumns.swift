// SPDX-License-Identifier: Apache-2.0

internal import DuckDBProcess
internal import Iceberg
internal import LakeRows

/// Keeps a query from silently lacking the top-level fields that an inferring table has only in `_value`.
struct FieldsWithoutColumns {
    private let table: String
    /// Those of the records' fields.
    private let columns: [String]
    private let isFull: Bool

    /// Nil if the table has no such field, since each would give its row an error.
    init?(of table: String, _ schema: IcebergSchema, errorCount: Int64) {
        guard OwnColumn.hasInferredColumns(schema), errorCount > 0 else { return nil }
        self.table = table
        columns = schema.fields.filter { OwnColumn($0) == nil }.map(\.name)
        isFull = ColumnCoverage.isFull(schema)
    }

    /// For a query whose column DuckDB has not found.
    var advice: String {
        let cause =
            isFull
            ? "\(table) has as many columns as a table can infer, so further fields are"
            : "In \(table), a field whose name looks like data is"
        return "\(cause) only in _value. Read such a field as _value->>'NAME'."
    }

    /// Nil unless a star stands for only some fields of the records.
    ///
    /// - Parameter names: The columns of the result.
    /// - Throws: `.refused` if such a result lacks `_value`, which has the others.
    func warning(about check: ColumnCheck, giving names: [String]) throws(DuckDBFault) -> String? {
        guard isFull, check.hasUnnamedColumns else { return nil }
        let spelled = Set(check.spelledNames.map { $0.lowercased() })
        guard Set(columns).intersection(names).contains(where: { !spelled.contains($0.lowercased()) }) else {
            return nil
        }
        guard names.contains("_value") else {
            throw .refused("the star would miss some fields, so select _value too, or name the columns. \(advice)")
        }
        return advice
    }
}
