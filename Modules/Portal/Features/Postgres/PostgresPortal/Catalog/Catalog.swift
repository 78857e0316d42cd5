// SPDX-License-Identifier: Apache-2.0

/// The definitions of `catalog.sql`.
enum Catalog {
    private struct Definition {
        let name: String
        let isTable: Bool
        /// On one line.
        let sql: String
        /// All names in it.
        let words: Set<String>
    }

    /// Where DuckDB has them.
    static let namespace = "temp"
    /// Those that have a row for each column of each topic.
    static let columnTables: Set = ["pg_attribute", "columns"]

    private static let definitions: [Definition] = {
        func words(in tokens: some Sequence<Token>) -> [String] {
            tokens.flatMap { token in token.name.map { [$0] } ?? words(in: token.children) }
        }
        guard let tokens = try? Lexer.tokens(of: String(decoding: PackageResources.catalog_sql, as: UTF8.self)) else {
            preconditionFailure("catalog.sql is malformed")
        }
        // Each begins like `CREATE TEMP VIEW name`.
        return tokens.split { $0.key == ";" }.map(Array.init).map { statement in
            Definition(
                name: statement[3].text, isTable: statement[2].key != "macro",
                sql: String(decoding: statement.sql.utf8.map { $0 == 10 ? 32 : $0 }, as: UTF8.self),
                words: Set(words(in: statement.dropFirst(4))))
        }
    }()

    private static let helpers: Set = ["namespaces", "topics", "typed_columns", "relation_names"]
    private static let tables = Set(definitions.filter(\.isTable).map(\.name)).subtracting(helpers)

    static func isSystem(_ namespace: String) -> Bool { namespace == "pg_catalog" || namespace == "information_schema" }

    /// The table or view that a name means; nil if it is none of the catalog.
    static func table(at path: [String]) -> String? {
        guard let name = path.last, tables.contains(name) else { return nil }
        let home = name.hasPrefix("pg_") ? "pg_catalog" : "information_schema"
        return path == [home, name] || path.count == 1 && home == "pg_catalog" ? name : nil
    }

    /// The names in the definition of a table, among which are those of its columns.
    static func words(of table: String) -> Set<String> { definitions.first { $0.name == table }?.words ?? [] }

    /// The statements that define these names, and all names that those statements use.
    static func statements(defining names: Set<String>) -> (statements: [String], uses: Set<String>) {
        var (statements, uses) = ([String](), names)
        for definition in definitions.reversed() where uses.contains(definition.name) {
            statements.append(definition.sql)
            uses.formUnion(definition.words)
        }
        return (statements.reversed(), uses)
    }
}
