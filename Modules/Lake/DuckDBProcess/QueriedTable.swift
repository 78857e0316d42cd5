// SPDX-License-Identifier: Apache-2.0
import Iceberg

/// A table as queries see it: each column includes its overflow columns, and the data come first.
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
        var fields = schema.merged.fields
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
        let byID = Dictionary(uniqueKeysWithValues: stored.map { ($0.id, $0) })
        let columns = fields.compactMap { byID[$0.id] }.map { field in
            "\(Self.merged(field, among: stored) { SQL.name($0.name) }) AS \(SQL.name(field.name))"
        }
        return "(SELECT \(columns.joined(separator: ",")) FROM \(rows))"
    }

    /// - Parameter value: The expression for one of the siblings.
    private static func merged(_ field: IcebergField, among siblings: [IcebergField], _ value: (IcebergField) -> String)
        -> String
    {
        let overflows = field.overflows(among: siblings)
        guard let widest = overflows.last else { return merged(value(field), field) }
        let parts = ([field] + overflows).map { "\(value($0))::\(SQL.type(widest.type))" }
        return "coalesce(\(parts.joined(separator: ",")))"
    }

    private static func merged(_ value: String, _ field: IcebergField) -> String {
        guard field.type.merged != field.type else { return value }
        let item = "item\(field.id)"
        switch field.type {
        case .structure(let fields):
            let members = fields.filter { !$0.isOverflow }.map { member in
                "\(SQL.literal(member.name)):" + merged(member, among: fields) { "\(value)[\(SQL.literal($0.name))]" }
            }
            return "CASE WHEN \(value) IS NOT NULL THEN {\(members.joined(separator: ","))} END"
        case .list(let element): return "list_transform(\(value),lambda \(item):\(merged(item, element)))"
        case .map(_, let mapped):
            let pair = "{k:\(item)['key'],v:\(merged(item + "['value']", mapped))}"
            return "map_from_entries(list_transform(map_entries(\(value)),lambda \(item):\(pair)))"
        default: return value
        }
    }
}
