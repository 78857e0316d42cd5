// SPDX-License-Identifier: Apache-2.0

internal import PostgresProtocol
internal import Text

/// What the catalog tells one statement of one client. Nothing of it outlasts that statement.
struct CatalogContents: Sendable {
    /// PostgreSQL keeps the smaller ones for itself, and some drivers read an OID as a signed integer.
    private static let objectIDs = UInt32(16_384)...UInt32(Int32.max)
    private static let systemNamespaces: [String: UInt32] = [
        "pg_catalog": 11, "public": 2_200, "information_schema": 13_000,
    ]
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
        !Catalog.statements(defining: names).uses.isDisjoint(with: ["topics", "namespaces", "topic_columns"])
    }

    /// The statements that define these names of the catalog.
    func statements(defining names: Set<String>) -> [String] {
        let (statements, uses) = Catalog.statements(defining: names)
        var tables: [String] = []
        func add(_ name: String, _ columns: String, _ rows: () -> [String]) {
            if uses.contains(name) { tables.append(Self.table(name, columns: columns, rows: rows())) }
        }
        let (parts, searchPath) = (topics.map(Catalog.parts), settings.searchPath)
        var taken = Set<UInt32>()
        var namespaceIDs = Self.systemNamespaces
        for part in parts where namespaceIDs[part.namespace] == nil {
            namespaceIDs[part.namespace] = Self.objectID(of: part.namespace, avoiding: &taken)
        }
        let topicIDs = topics.map { Self.objectID(of: $0, avoiding: &taken) }
        add("login", "login_database text,login_user text,login_schemas text[]") {
            let schemas = settings.hasDefaultSearchPath ? ["public"] : searchPath
            return [
                Self.row(settings.database, settings.user, "[\(schemas.map(Token.literal).joined(separator: ","))]")
            ]
        }
        add("settings", "setting_name text,setting_value text") { settings.all.map { Self.row($0.name, $0.value) } }
        add(
            "types",
            "type_id oid,type_name text,type_title text,byte_count int2,category text,element_id oid,array_id oid"
        ) {
            PostgresType.Scalar.allCases.flatMap(Self.rows)
        }
        add("namespaces", "namespace_id oid,namespace_name text") {
            namespaceIDs.sorted { $0.key < $1.key }.map { Self.row("\($0.value)", $0.key) }
        }
        add(
            "topics",
            "topic_place int4,topic_id oid,topic_namespace_id oid,topic_namespace text,topic_name text,topic_is_visible bool"
        ) {
            // A topic hides those of its name that come later on the search path.
            let (isDefault, all) = (settings.hasDefaultSearchPath, Set(topics))
            return parts.indices.map { place in
                let (namespace, name) = parts[place]
                let first = searchPath.first { all.contains("\($0).\(name)") }
                let isVisible = first == namespace || first == nil && isDefault
                return Self.row(
                    "\(place)", "\(topicIDs[place])", "\(namespaceIDs[namespace] ?? 0)", namespace, name, "\(isVisible)"
                )
            }
        }
        add(
            "topic_columns",
            "column_topic_id oid,column_number int2,column_name text,column_type_id oid,column_modifier int4"
        ) {
            columns.sorted { $0.key < $1.key }.flatMap { place, columns in
                zip(1..., columns).map {
                    Self.row("\(topicIDs[place])", "\($0)", $1.name, "\($1.type.oid)", "\($1.type.modifier)")
                }
            }
        }
        return tables + statements
    }

    /// It depends only on the name, so it is the same on every portal and after a restart. Only if the name collides
    /// with an earlier one, it gets the next free OID.
    private static func objectID(of name: String, avoiding taken: inout Set<UInt32>) -> UInt32 {
        // FNV-1a.
        var hash = name.utf8.reduce(UInt32(2_166_136_261)) { ($0 ^ UInt32($1)) &* 16_777_619 }
        while true {
            let id = objectIDs.lowerBound + hash % (objectIDs.upperBound - objectIDs.lowerBound)
            if taken.insert(id).inserted { return id }
            hash &+= 1
        }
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
