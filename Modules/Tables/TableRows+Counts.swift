// SPDX-License-Identifier: Apache-2.0

internal import GRDB

extension TableRows {
    /// How many of the rows that meet a condition have each text in an indexed member, ascending by that text.
    public func counts(_ kind: String, by member: String, where condition: RowCondition) throws -> [(String, Int)] {
        let value = Self.expression(of: member)
        // The plus sign keeps SQLite from reducing the whole clause to false, which it would then find no index for.
        let query: SQL = """
            SELECT \(sql: value), count(*) FROM rows INDEXED BY rows_\(sql: member)
            WHERE kind = \(kind) AND \(sql: value) IS NOT NULL AND +(\(literal: condition.sql(for: kind)))
            GROUP BY 1 ORDER BY 1
            """
        return try SQLRequest<Row>(literal: query).fetchAll(database).map { ($0[0], $0[1]) }
    }
}
