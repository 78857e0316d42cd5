// SPDX-License-Identifier: Apache-2.0

internal import Cryptography
internal import GRDB
internal import Text

/// The rows of a table at one moment. Valid inside the closure that gets it.
public struct TableRows {
    let database: Database
    /// Stands for the present rows.
    public let mark: TableMark

    /// The document of a row; nil when there is none.
    public func document(_ kind: String, _ id: String) throws -> String? {
        try String.fetchOne(
            database.cachedStatement(sql: "SELECT document FROM rows WHERE kind = ? AND id = ?"),
            arguments: [kind, id])
    }

    /// Documents of one kind, ascending by id.
    ///
    /// - Parameters:
    ///   - member: Selects rows whose JSON field `member` equals `value`. Unless it is one of
    ///     `TableSettings.indexedMembers`, all rows of the kind are scanned.
    ///   - after: Selects rows with a greater id. Pass the last id of the previous page.
    ///   - start: The number of rows to skip.
    public func documents(
        _ kind: String, where member: String? = nil, is value: String = "", after: String = "",
        atMost count: Int = .max, from start: Int = 0
    ) throws -> [String] {
        var sql = "SELECT document FROM rows WHERE kind = :kind AND id > :after"
        var arguments: StatementArguments = ["kind": kind, "after": after, "count": count, "start": start]
        if let member {
            sql += " AND \(Self.expression(of: member)) = :value"
            arguments += ["value": value]
        }
        return try String.fetchAll(
            database.cachedStatement(sql: sql + " ORDER BY id LIMIT :count OFFSET :start"), arguments: arguments)
    }

    /// Documents of one kind whose JSON fields have all these values, ascending by id.
    public func documents(
        _ kind: String, matching values: KeyValuePairs<String, String>, atMost count: Int
    ) throws -> [String] {
        let conditions = values.map { " AND \(Self.expression(of: $0.key)) = ?" }.joined()
        return try String.fetchAll(
            database.cachedStatement(sql: "SELECT document FROM rows WHERE kind = ?\(conditions) ORDER BY id LIMIT ?"),
            arguments: StatementArguments([kind] + values.map(\.value)) + [count])
    }

    /// Documents of one kind whose numeric field `member` is at most `limit`, smallest first.
    public func documents(
        _ kind: String, where member: String, upTo limit: Int64, atMost count: Int = .max
    ) throws -> [String] {
        let number = Self.expression(of: member)
        return try String.fetchAll(
            database.cachedStatement(
                sql: "SELECT document FROM rows WHERE kind = ? AND \(number) <= ? ORDER BY \(number), id LIMIT ?"),
            arguments: [kind, limit, count])
    }

    /// The smallest number that a row of one kind has in its field `member`, rounded towards zero.
    public func minimum(_ kind: String, of member: String) throws -> Int64? {
        let number = Self.expression(of: member)
        let sql = "SELECT CAST(\(number) AS INTEGER) FROM rows WHERE kind = ? AND \(number) <= ? ORDER BY \(number)"
        return try Int64.fetchOne(database.cachedStatement(sql: sql + " LIMIT 1"), arguments: [kind, Int64.max])
    }

    /// Ids of all rows of a kind, ascending.
    public func ids(_ kind: String) throws -> [String] {
        try String.fetchAll(
            database.cachedStatement(sql: "SELECT id FROM rows WHERE kind = ? ORDER BY id"), arguments: [kind])
    }

    /// The next ids of a kind after `id`, of the rows whose JSON field has the filter's value if there is one.
    public func ids(
        _ kind: String, where filter: (member: String, value: String)?, after id: String, atMost count: Int
    ) throws -> [String] {
        let condition = filter.map { " AND \(Self.expression(of: $0.member)) = ?" } ?? ""
        let sql = "SELECT id FROM rows WHERE kind = ? AND id > ?\(condition) ORDER BY id LIMIT ?"
        let texts: [String] = [kind, id] + [filter?.value].compactMap(\.self)
        return try String.fetchAll(database.cachedStatement(sql: sql), arguments: StatementArguments(texts) + [count])
    }

    /// Whether there is a row of a kind.
    public func has(_ kind: String) throws -> Bool {
        let statement = try database.cachedStatement(sql: "SELECT 1 FROM rows WHERE kind = ? LIMIT 1")
        return try Int.fetchOne(statement, arguments: [kind]) != nil
    }

    /// How many rows of a kind there are.
    public func count(_ kind: String) throws -> Int {
        try Int.fetchOne(
            database.cachedStatement(sql: "SELECT count(*) FROM rows WHERE kind = ?"), arguments: [kind]) ?? 0
    }

    /// A hash of all rows. Two tables have the same digest exactly when their rows are equal.
    public func digest() throws -> String {
        let digest = Digest(.sha256)
        let rows = try Row.fetchCursor(database, sql: "SELECT kind, id, document FROM rows ORDER BY kind, id")
        while let row = try rows.next() {
            for column in 0..<3 {
                let text: String = row[column]
                digest.add("\(text.utf8.count):\(text)".utf8)
            }
        }
        return digest.finish().hexadecimal
    }

    /// The SQL expression for a JSON field. Field names come from code, never from users, but are checked anyway.
    static func expression(of member: String) -> String {
        precondition(member.allSatisfy { $0.isLetter || $0.isNumber }, "\(member) is not the name of a member")
        return "json_extract(document, '$.\(member)')"
    }
}
