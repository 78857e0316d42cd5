// SPDX-License-Identifier: Apache-2.0

internal import GRDB

extension TableRows {
    /// The ids of the rows of these kinds that were written or deleted after a `mark`, by kind.
    ///
    /// - Returns: Nil if the index does not remember that far back, or has been built anew since.
    /// - Complexity: Proportional to the changes since then.
    public func changedIDs(of kinds: [String], after mark: TableMark?) throws -> [String: [String]]? {
        let current = self.mark
        guard let mark, mark.history == current.history,
            (current.position - TableIndex.rememberedOffsetCount...current.position).contains(mark.position)
        else { return nil }
        let touched = try Row.fetchAll(
            database.cachedStatement(sql: "SELECT DISTINCT kind, id FROM touched WHERE position >= ?"),
            arguments: [mark.position])
        return touched.reduce(into: [:]) { ids, row in
            let kind: String = row[0]
            if kinds.contains(kind) { ids[kind, default: []].append(row[1]) }
        }
    }
}

/// How far a reader has followed the changes of a table.
public struct TableMark: Equatable, Sendable {
    /// Differs once the index has been built anew, possibly from another topic.
    package let history: Int64
    let position: Int64
}
