// SPDX-License-Identifier: Apache-2.0

internal import GRDB

// For lists that a caller filters or sorts by more than one index can tell. They choose rows without reading documents.
extension TableRows {
    /// Ids of the rows of a kind whose indexed field `member` equals `value`, ascending.
    public func ids(_ kind: String, where member: String, is value: String) throws -> [String] {
        let sql = "SELECT id FROM rows WHERE kind = ? AND \(Self.expression(of: member)) = ? ORDER BY id"
        return try String.fetchAll(database.cachedStatement(sql: sql), arguments: [kind, value])
    }

    /// Ids of the rows of a kind in which every word of `text` is a prefix of some word, ascending.
    ///
    /// - Parameter inTitle: Whether only the first searched field counts.
    public func ids(_ kind: String, containing text: String, inTitle: Bool = false) throws -> [String] {
        guard let words = Self.query(text) else { return [] }
        let sql = """
            SELECT id FROM words CROSS JOIN rows ON number = words.rowid WHERE words MATCH ? AND kind = ? ORDER BY id
            """
        return try String.fetchAll(
            database.cachedStatement(sql: sql), arguments: [inTitle ? "title : (\(words))" : words, kind])
    }

    /// Ids of the rows of a kind whose field `member` equals `value`, descending by the field `order` and then by id.
    ///
    /// The cost depends on `count` alone if the table has the index `"member,order"`.
    public func ids(
        _ kind: String, where member: String, is value: String, descendingBy order: String, atMost count: Int
    ) throws -> [String] {
        let sql = """
            SELECT id FROM rows WHERE kind = ? AND \(Self.expression(of: member)) = ?
            ORDER BY \(Self.expression(of: order)) DESC, id DESC LIMIT ?
            """
        return try String.fetchAll(database.cachedStatement(sql: sql), arguments: [kind, value, count])
    }
}
