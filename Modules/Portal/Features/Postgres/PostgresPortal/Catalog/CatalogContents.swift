// SPDX-License-Identifier: Apache-2.0

internal import PostgresProtocol
internal import Text

/// What the catalog tells one statement of one client. Nothing of it outlasts that statement.
struct CatalogContents: Sendable {
    private static let titles: [PostgresType.Scalar: String] = [
        .bool: "boolean", .char: "\"char\"", .int2: "smallint", .int4: "integer", .int8: "bigint", .float4: "real",
        .float8: "double precision", .bpchar: "character", .varchar: "character varying", .varbit: "bit varying",
        .time: "time without time zone", .timetz: "time with time zone", .timestamp: "timestamp without time zone",
        .timestamptz: "timestamp with time zone",
    ]

    let settings: SessionSettings
    /// Those that the account may read, as `namespace.name`, sorted.
    var topics: [String] = []
    /// By the place of a topic in `topics`.
    var columns: [Int: [PostgresColumn]] = [:]

    /// Whether the definitions of these names have anything about topics.
    static func needsTopics(for names: Set<String>) -> Bool {
        Catalog.statements(defining: names).uses.contains("topic_names")
    }

    /// The statements that define these names of the catalog.
    func statements(defining names: Set<String>) -> [String] {
        let (statements, uses) = Catalog.statements(defining: names)
        var tables: [String] = []
        func add(_ name: String, _ columns: String, _ rows: () -> [String]) {
            if uses.contains(name) { tables.append(Self.table(name, columns: columns, rows: rows())) }
        }
        add("login", "login_database text,login_user text,login_path text,has_default_path bool") {
            let path = settings.searchPath.joined(separator: ",")
            return [Self.row(settings.database, settings.user, path, "\(settings.hasDefaultSearchPath)")]
        }
        add("settings", "setting_name text,setting_value text") { settings.all.map { Self.row($0.name, $0.value) } }
        add(
            "types",
            "type_id oid,type_name text,type_title text,byte_count int2,category text,element_id oid,array_id oid"
        ) {
            PostgresType.Scalar.allCases.flatMap(Self.rows)
        }
        add("topic_names", "full_name text") { topics }
        add(
            "topic_columns",
            "column_topic_place int4,column_number int2,column_name text,column_type_id oid,column_modifier int4"
        ) {
            columns.flatMap { place, columns in
                zip(1..., columns).map {
                    Self.row("\(place)", "\($0)", $1.name, "\($1.type.oid)", "\($1.type.modifier)")
                }
            }
        }
        return tables + statements
    }

    /// Those of a type and of its array.
    private static func rows(of type: PostgresType.Scalar) -> [String] {
        let category =
            switch type {
            case .bool: "B"
            case .int2, .int4, .int8, .oid, .float4, .float8, .numeric: "N"
            case .char, .name, .text, .bpchar, .varchar: "S"
            case .date, .time, .timetz, .timestamp, .timestamptz: "D"
            case .interval: "T"
            case .varbit: "V"
            case .bytea, .json, .jsonb, .uuid: "U"
            }
        let (id, title) = ("\(type.rawValue)", titles[type] ?? "\(type)")
        return [
            row(id, "\(type)", title, "\(type.byteCount)", category, "0", "\(type.arrayOID)"),
            row("\(type.arrayOID)", "_\(type)", title + "[]", "-1", "A", id, "0"),
        ]
    }

    /// Zero bytes separate the cells. Only the name of a column can have one, and PostgreSQL's text cannot.
    private static func row(_ cells: String...) -> String {
        cells.map { $0.utf8.contains(0) ? $0.replacing("\0", with: "\u{fffd}") : $0 }.joined(separator: "\0")
    }

    /// All cells are one text, which DuckDB reads much faster than a list of VALUES.
    private static func table(_ name: String, columns: String, rows: [String]) -> String {
        let columns = columns.split(separator: ",").map { $0.split(separator: " ") }
        let cells = "string_split(decode(from_base64('\(Base64.encode(rows.joined(separator: "\0").utf8))')),chr(0))"
        let outputs = zip(1..., columns).map {
            "unnest(cells[\($0):-1:\(columns.count)])::\($1[1]) AS \($1[0])"
        }
        return "CREATE TEMP TABLE \(name) AS SELECT \(outputs.joined(separator: ",")) FROM (SELECT \(cells) AS cells)"
            + (rows.isEmpty ? " WHERE false" : "")
    }
}
