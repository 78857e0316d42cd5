// SPDX-License-Identifier: Apache-2.0
import Iceberg

/// A table as queries see it, with the data first.
struct QueriedTable {
    /// Their second argument is a path, and they fail on a first one that is not JSON.
    private static let extractors = ["->>", "json_extract_string"]

    /// After these statements, text that is not JSON has no members, instead of failing the query.
    static let textTolerance = extractors.map(SQL.name).map { name in
        "CREATE TEMP MACRO \(name)(document,path) AS "
            + "system.main.\(name)(CASE WHEN json_valid(document) THEN document END,path)"
    }

    let fields: [IcebergField]
    private let stored: [IcebergField]

    init(_ schema: IcebergSchema) {
        stored = schema.fields
        var fields = schema.fields
        // The columns of fields precede `_partition`. Without any, the data are in `_value`.
        if fields.first?.name == "_partition", let index = fields.firstIndex(where: { $0.name == "_value" }) {
            fields.insert(fields.remove(at: index), at: 0)
        }
        self.fields = fields
    }

    /// A table of the files' rows with `fields`.
    func rows(of files: [String]) -> String {
        let rows = SQL.rows(of: files, as: stored)
        guard fields != stored else { return rows }
        return "(SELECT \(fields.map { SQL.name($0.name) }.joined(separator: ",")) FROM \(rows))"
    }
}
