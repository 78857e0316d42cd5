// SPDX-License-Identifier: Apache-2.0
package import Iceberg

/// A table as queries see it, with the data first.
struct QueriedTable {
    /// Their second argument is a path, and they fail on a first one that is not JSON.
    static let extractors = ["->>", "json_extract_string"]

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

    /// One table with `fields`, of the rows of all these tables.
    func union(of parts: [String]) -> String {
        guard fields != stored || parts.count > 1 else { return parts[0] }
        let columns = fields.map { SQL.name($0.name) }.joined(separator: ",")
        return "(\(parts.map { "SELECT \(columns) FROM \($0)" }.joined(separator: " UNION ALL ")))"
    }
}

extension IcebergSchema {
    /// Its columns in the order of `SELECT *`.
    package var queriedFields: [IcebergField] { QueriedTable(self).fields }
}
