// SPDX-License-Identifier: Apache-2.0

internal import GRDB

extension TableRows {
    /// The offset up to which the topic has been read. It moves with every change, so equal positions mean equal rows.
    public func position() throws -> Int64 { mark.position }

    /// Like `position`, but stays when only rows of these kinds are written or deleted.
    public func position(ignoring kinds: [String]) throws -> Int64 {
        let all = try String.fetchAll(database.cachedStatement(sql: "SELECT kind FROM kinds"))
        return try position(of: all.filter { !kinds.contains($0) })
    }

    /// Like `position`, but moves only when a row of one of these kinds is written or deleted.
    public func position(of kinds: [String]) throws -> Int64 {
        let statement = try database.cachedStatement(sql: "SELECT position FROM kinds WHERE kind = ?")
        return try kinds.compactMap { try Int64.fetchOne(statement, arguments: [$0]) }.max() ?? 0
    }
}
