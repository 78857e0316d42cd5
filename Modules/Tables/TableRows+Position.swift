// SPDX-License-Identifier: Apache-2.0

internal import GRDB

extension TableRows {
    /// The offset up to which the topic has been read. It moves with every change, so equal positions mean equal rows.
    public func position() throws -> Int64 {
        try Int64.fetchOne(database.cachedStatement(sql: "SELECT value FROM state WHERE name = 'position'")) ?? 0
    }
}
