// SPDX-License-Identifier: Apache-2.0
import Iceberg
import ResultRows
import Text

/// Pieces of DuckDB's SQL for Iceberg's types.
///
/// *Lines* are rows as JSON: field ids for keys, times as integers, bytes in
/// Base64, and maps as lists of `k` and `v`.
enum SQL {
    static func literal(_ text: String) -> String { SQLQuoting.literal(text) }
    static func name(_ text: String) -> String { SQLQuoting.name(text) }

    static func oneLine(_ query: String) -> String { query.split(separator: "\n").joined(separator: " ") }

    /// An expression for any text, of which the shell sees no character.
    static func encoded(_ text: String) -> String { "decode(from_base64('\(Base64.encode(text.utf8))'))" }

    /// An expression for the bound plan of the query that an expression gives, or for its error.
    ///
    /// DuckDB writes NaN and the infinities bare, which JSON does not allow. Here they are 0.
    static func plan(of query: String) -> String {
        "regexp_replace(json_serialize_plan(\(query),skip_null:=true,skip_empty:=true),"
            + #"'"value":-?(nan|infinity)','"value":0','gi')"#
    }

    static func hasControlCharacter(_ text: String) -> Bool {
        var text = text
        return text.withUTF8 { bytes in
            var index = 0
            while index < bytes.count, unsafe bytes[index] >= 0x20 { index += 1 }
            return index < bytes.count
        }
    }

    private static func each(_ fields: [IcebergField], _ text: (IcebergField) -> String) -> String {
        fields.map(text).joined(separator: ",")
    }

    static func type(_ type: IcebergType) -> String {
        switch type {
        case .long: "BIGINT"
        case .string: "VARCHAR"
        case .fixed, .binary: "BLOB"
        case .boolean, .int, .float, .double, .decimal, .date, .time, .timestamp, .timestamptz, .uuid: "\(type)"
        case .structure(let fields): "STRUCT(\(each(fields) { "\(name($0.name)) \(Self.type($0.type))" }))"
        case .list(let element): Self.type(element.type) + "[]"
        case .map(let key, let value): "MAP(\(Self.type(key.type)),\(Self.type(value.type)))"
        }
    }

    /// The value of `FIELD_IDS`, without its braces.
    static func fieldIDs(_ fields: [IcebergField]) -> String {
        each(fields) { field in
            let inner = field.type.children
            return "\(literal(field.name)):"
                + (inner.isEmpty ? "\(field.id)" : "{__duckdb_field_id:\(field.id),\(fieldIDs(inner))}")
        }
    }

    /// A table of the files' rows in the present schema. Columns are found by id: one that a file lacks is null, and so
    /// are those in `emptied`.
    ///
    /// - Parameter constant: Gives what stands for an expression that takes DuckDB long to bind.
    static func rows(
        of files: [String], as fields: [IcebergField], emptied: Set<Int> = [], constant: (String) -> String = { $0 }
    ) -> String {
        guard !files.isEmpty else {
            return "(SELECT \(each(fields) { "NULL::\(type($0.type)) AS \(name($0.name))" }) WHERE false)"
        }
        // A list or map cannot be without its elements, keys or values.
        func isEmptied(_ field: IcebergField) -> Bool {
            if case .structure = field.type { return emptied.contains(field.id) }
            return emptied.contains(field.id) || field.type.children.contains(where: isEmptied)
        }
        // DuckDB 2.0.1 fails if it matches by id, and a file lacks a struct within a struct that has nulls. Without
        // children it matches by name, which comes to the same: no column is renamed, and files lose a dropped one.
        func isMatchedByName(_ field: IcebergField) -> Bool {
            func isStruct(_ field: IcebergField) -> Bool { if case .structure = field.type { true } else { false } }
            let all = IcebergSchema(fields: [field]).allFields
            return all.contains { isStruct($0) && $0.type.children.contains(where: isStruct) }
                && !all.contains { emptied.contains($0.id) }
        }
        func columns(_ fields: [IcebergField]) -> String {
            let entries = each(fields) { field in
                let inner = isMatchedByName(field) ? [] : field.type.children
                // No file has such an id.
                return "\(field.id + (isEmptied(field) ? 1 << 30 : 0)):{name:\(literal(field.name)),"
                    + "type:\(literal(type(field.type))),default_value:NULL,"
                    + "children:\(inner.isEmpty ? "NULL" : columns(inner))}"
            }
            return "MAP{\(entries)}"
        }
        let paths = files.map(literal).joined(separator: ",")
        return "read_parquet([\(paths)],hive_partitioning=false,schema=\(constant(columns(fields))))"
    }

    static func emptyTables(_ schemas: [TableName: IcebergSchema]) -> [String] {
        schemas.flatMap { $0.creation(of: "TABLE", from: rows(of: [], as: $1.fields)) }
    }

    /// A query for the rows of a file of lines.
    static func rows(ofLines path: String, as fields: [IcebergField], lineBytesMax: Int) -> String {
        "SELECT \(each(fields) { "\(decoded("\"\($0.id)\"", $0)) AS \(name($0.name))" }) "
            + "FROM read_json(\(literal(path)),format='newline_delimited',compression='uncompressed',"
            + "hive_partitioning=false,maximum_object_size=\(lineBytesMax),"
            + "columns={\(each(fields) { "'\($0.id)':\(literal(typeInLines($0.type)))" })})"
    }

    private static func typeInLines(_ type: IcebergType) -> String {
        switch type {
        case .date: "INT"
        case .time, .timestamp, .timestamptz: "BIGINT"
        case .fixed, .binary: "VARCHAR"
        case .structure(let fields): "STRUCT(\(each(fields) { "\"\($0.id)\" \(typeInLines($0.type))" }))"
        case .list(let element): typeInLines(element.type) + "[]"
        case .map(let key, let value): "STRUCT(k \(typeInLines(key.type)),v \(typeInLines(value.type)))[]"
        default: Self.type(type)
        }
    }

    private static func decoded(_ value: String, _ field: IcebergField) -> String {
        let item = "item\(field.id)"
        switch field.type {
        case .date: return "(DATE '1970-01-01'+\(value))"
        case .time: return "(TIME '00:00:00'+to_microseconds(\(value)))"
        case .timestamp: return "make_timestamp(\(value))"
        case .timestamptz: return "make_timestamptz(\(value))"
        case .fixed, .binary: return "from_base64(\(value))"
        case .structure(let fields):
            let members = each(fields) { "\(literal($0.name)):\(decoded("\(value)['\($0.id)']", $0))" }
            return "CASE WHEN \(value) IS NOT NULL THEN {\(members)} END"
        case .list(let element):
            let inner = decoded(item, element)
            return inner == item ? value : "list_transform(\(value),lambda \(item):\(inner))"
        case .map(let key, let mapped):
            let pair = "{k:\(decoded(item + "['k']", key)),v:\(decoded(item + "['v']", mapped))}"
            return "map_from_entries(list_transform(\(value),lambda \(item):\(pair)))"
        default: return value
        }
    }

    /// An expression for the line of a row of `rows(of:as:)`.
    static func line(of fields: [IcebergField]) -> String {
        "to_json({\(each(fields) { "'\($0.id)':\(encoded(name($0.name), $0))" })})"
    }

    private static func encoded(_ value: String, _ field: IcebergField) -> String {
        let item = "item\(field.id)"
        switch field.type {
        case .date: return "(\(value)-DATE '1970-01-01')"
        case .time, .timestamp, .timestamptz: return "epoch_us(\(value))"
        case .fixed, .binary: return "to_base64(\(value))"
        case .decimal: return "\(value)::VARCHAR"
        case .float, .double:
            return
                "CASE WHEN isfinite(\(value)) THEN \(value)::VARCHAR::JSON ELSE to_json(to_json(\(value))::VARCHAR) END"
        case .structure(let fields):
            let members = each(fields) { "'\($0.id)':\(encoded("\(value)[\(literal($0.name))]", $0))" }
            return "CASE WHEN \(value) IS NOT NULL THEN {\(members)} END"
        case .list(let element): return "list_transform(\(value),lambda \(item):\(encoded(item, element)))"
        case .map(let key, let mapped):
            let pair = "{k:\(encoded(item + "['key']", key)),v:\(encoded(item + "['value']", mapped))}"
            return "list_transform(map_entries(\(value)),lambda \(item):\(pair))"
        default: return value
        }
    }
}
