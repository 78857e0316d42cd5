// SPDX-License-Identifier: Apache-2.0

internal import Tenancy

/// Asks a table's worker to read and commit now, however long the table's lag is, because a query waits for its rows.
struct CommitDemand: Row, Codable, Sendable {
    static let kind = "lake-demand"

    /// The table's uuid.
    let id: String
    /// Rises with each demand.
    var count = 0
}

extension Draft {
    mutating func demandCommit(of table: String) throws {
        guard try find(LakeHead.self, table) != nil else { return }
        var demand = try find(CommitDemand.self, table) ?? CommitDemand(id: table)
        demand.count += 1
        put(demand)
    }
}
