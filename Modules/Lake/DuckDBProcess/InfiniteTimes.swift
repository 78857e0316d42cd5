// SPDX-License-Identifier: Apache-2.0
import Iceberg

/// Gives queries PostgreSQL's infinities, which a table stores as its first and its last day.
///
/// Such a day can also be meant as it is, so `_rest` decides. That names a field as the record's schema did, which an
/// alias may have changed since. So an infinity under a name that no column has belongs to the cells with that day.
struct InfiniteTimes {
    private let fields: [IcebergField]

    init(in schema: IcebergSchema) { fields = schema.fields }

    /// - Parameter rows: An SQL table with the columns of the schema.
    func restored(in rows: String) -> String {
        guard fields.contains(where: { $0.name == "_rest" }) else { return rows }
        let replaced = fields.filter(Self.hasInfinities).map { field in
            let name = SQL.name(field.name)
            return "\(restored(name, field.type, key: SQL.literal(field.name), depth: 0)) AS \(name)"
        }
        return replaced.isEmpty ? rows : "(SELECT * REPLACE (\(replaced.joined(separator: ","))) FROM \(rows))"
    }

    private static func hasInfinities(_ field: IcebergField) -> Bool {
        field.mark?.hasInfinities == true || field.type.children.contains(where: hasInfinities)
    }

    /// - Parameter key: An expression for the value's name in `_rest`, which counts elements and entries from 0.
    private func restored(_ value: String, _ type: IcebergType, key: String, depth: Int) -> String {
        // No column has a dot in its name.
        let (element, position) = (SQL.name("_.element\(depth)"), SQL.name("_.position\(depth)"))
        func each(of list: String, _ body: (_ key: String) -> String) -> String {
            "list_transform(\(list),lambda \(element),\(position):\(body("\(key)||'.'||(\(position)-1)")))"
        }
        switch type {
        case .structure(let members):
            let updates = members.filter(Self.hasInfinities).map { member in
                let own = "struct_extract(\(value),\(SQL.literal(member.name)))"
                let inner = restored(own, member.type, key: "\(key)||\(SQL.literal("." + member.name))", depth: depth)
                return "\(SQL.name(member.name)):=\(inner)"
            }
            return "CASE WHEN \(value) IS NOT NULL THEN struct_update(\(value),\(updates.joined(separator: ","))) END"
        case .list(let inner): return each(of: value) { restored(element, inner.type, key: $0, depth: depth + 1) }
        case .map(_, let inner):
            let values = each(of: "map_values(\(value))") { restored(element, inner.type, key: $0, depth: depth + 1) }
            return "map(map_keys(\(value)),\(values))"
        default:
            let cases = [("infinity", ">='9999-12-31 00:00:00+00'"), ("-infinity", "<'0001-01-02 00:00:00+00'")]
                .map { word, test in
                    "WHEN \(value)\(test) AND \(isKept(word, as: key)) THEN '\(word)'::\(SQL.type(type))"
                }
            return "CASE \(cases.joined(separator: " ")) ELSE \(value) END"
        }
    }

    /// `_rest` may repeat a name, so it is not parsed.
    private func isKept(_ word: String, as key: String) -> String {
        let paths = LeafColumn.all(in: fields).filter { [.date, .timestamp, .timestamptz].contains($0.type) }
            .map { SQL.literal($0.path.joined(separator: ".")) }
        let isUnknown = #"regexp_replace("_.key",'\.\d+\b','','g') NOT IN (\#(paths.joined(separator: ",")))"#
        return #"len(list_filter(regexp_extract_all(_rest,'"([^"]*)":"\#(word)"',1),"#
            + #"lambda "_.key":"_.key"=\#(key) OR \#(isUnknown)))>0"#
    }
}
