// SPDX-License-Identifier: Apache-2.0

internal import PostgresProtocol

/// A client's query in DuckDB's SQL.
struct Translation: Sendable {
    /// With the names of its tables resolved, and otherwise as the client wrote it.
    let resolved: [Token]
    let text: String
    /// If it names none, it is for the catalog.
    let readsTopics: Bool
    /// Those that it names, as `namespace.name`.
    let topics: Set<String>
    /// The tables of the catalog and the functions that it names.
    let names: Set<String>

    /// Whether one of its tables has a name without a namespace, which only the list of topics can resolve.
    static func needsTopics(_ tokens: [Token]) throws -> Bool {
        try TableReferences.paths(in: tokens).contains { $0.count == 1 && Catalog.table(at: $0) == nil }
    }

    /// - Parameter topics: Those that the account may read, as `namespace.name`, if the query `needsTopics`.
    init(_ tokens: [Token], topics: [String], settings: SessionSettings) throws {
        var (readsTopics, tables) = (tokens.key(at: 0) == "show", Set<String>())
        var named = Set<String>()
        let references = TableReferences { written in
            var path = written
            if path.count == 3, path[0] == settings.database.lowercased() { path.removeFirst() }
            if let table = Catalog.table(at: path) {
                tables.insert(table)
                return [Catalog.namespace, table]
            }
            guard path.count != 2 || !Catalog.isSystem(path[0]) else { throw Self.missing(path) }
            readsTopics = true
            if path.count == 1 { path.insert(try Self.namespace(of: path[0], among: topics, settings), at: 0) }
            named.insert(path.joined(separator: "."))
            // DuckDB has databases of these names.
            if path.count == 2, ["temp", "system"].contains(path[0]) { path.insert("memory", at: 0) }
            return path == written ? nil : path
        }
        resolved = try references.replaced(in: tokens)
        guard !readsTopics || tables.isEmpty else {
            throw PostgresError(.featureNotSupported, "a query reads either topics or the catalog, but not both")
        }
        var rewriter = Rewriter(settings: settings, isForCatalog: !readsTopics)
        text = try rewriter.rewritten(resolved).sql
        (self.readsTopics, self.topics, names) = (readsTopics, named, tables.union(rewriter.functions))
    }

    /// DuckDB's `oid` is a `BIGINT`. asyncpg's look-up of types has to get this column as `oid[]`, or it would look
    /// up that column's type without end.
    func withCatalogTypes(_ columns: [PostgresColumn]) -> [PostgresColumn] {
        columns.map { column in
            guard !readsTopics, column.name == "attrtypoids", column.type == PostgresType(.int8, isArray: true) else {
                return column
            }
            return PostgresColumn(name: column.name, type: PostgresType(.oid, isArray: true))
        }
    }

    /// The first one on the search path that has the topic. Unless the client has set a path, a name that only one
    /// topic has needs none.
    private static func namespace(of name: String, among topics: [String], _ settings: SessionSettings)
        throws(PostgresError) -> String
    {
        let suffix = "." + name
        let namespaces = topics.filter { $0.hasSuffix(suffix) }.map { String($0.dropLast(suffix.count)) }
        if let first = settings.searchPath.first(where: namespaces.contains) { return first }
        if settings.hasDefaultSearchPath, namespaces.count == 1 { return namespaces[0] }
        let example = namespaces.prefix(3).map { "\($0).\(name)" }.joined(separator: " or ")
        throw missing([name], hint: "Name its namespace, as in \(namespaces.isEmpty ? "shop.orders" : example).")
    }

    private static func missing(_ path: [String], hint: String? = nil) -> PostgresError {
        PostgresError(
            .undefinedTable, "relation \"\(path.joined(separator: ".").prefix(300))\" does not exist", hint: hint)
    }
}
