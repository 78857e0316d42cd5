// SPDX-License-Identifier: Apache-2.0

package import Tenancy

/// Asks a table's worker to read and commit now, however long the table's lag is, because a query waits for its rows.
package struct CommitDemand: Row, Codable, Sendable {
    package static let kind = "lake-demand"

    /// The table's uuid.
    package let id: String
    /// Rises with each demand.
    package var count = 0
}

extension Draft {
    package mutating func demandCommit(of table: String) throws {
        guard try find(LakeHead.self, table) != nil else { return }
        var demand = try find(CommitDemand.self, table) ?? CommitDemand(id: table)
        demand.count += 1
        put(demand)
    }
}
