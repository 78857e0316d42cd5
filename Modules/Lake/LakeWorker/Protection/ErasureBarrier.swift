// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import KafkaProtocol
internal import Primitives
internal import Tenancy
internal import WireProtocol

/// Holds an order back until no worker can write what it has fetched before the brokers finished that order.
///
/// A worker opens its transaction, then looks for orders, and only then writes. So only the transactions that are open
/// when the brokers have finished can bring such records. Their timeout bounds the wait, and their end fences them.
actor ErasureBarrier {
    private struct Transaction: Hashable {
        let id: String
        /// Unlike the epoch, it stays the same until every partition has the marker.
        let startedAt: Timestamp
    }

    private static let idCountPerCall = 500

    private let source: SourceCluster
    private let rows: WorkerRows
    /// By order. After a restart, a worker waits for those that are open then, which includes all that matter.
    private var awaited: [String: Set<Transaction>] = [:]

    init(in source: SourceCluster, rows: WorkerRows) {
        self.source = source
        self.rows = rows
    }

    /// - Parameter orders: All that the brokers have finished, and that wait for the lake.
    func passing(_ orders: [Admin.ErasureDescription]) async throws -> [Admin.ErasureDescription] {
        awaited = awaited.filter { id, _ in orders.contains { $0.id == id } }
        for order in orders where awaited[order.id]?.isEmpty != true {
            let open = try await openTransactions(among: transactionalIDs(writing: order.topics))
            awaited[order.id] = awaited[order.id]?.intersection(open) ?? open
        }
        return orders.filter { awaited[$0.id]?.isEmpty == true }
    }

    private func transactionalIDs(writing topics: [String]) async throws -> [String] {
        let writers = try await rows.read { [environment = source.environment] rows in
            try topics.compactMap { try rows.find(DerivedTopic.self, DerivedTopic.id(environment, $0)) }
                .map { ($0, try rows.derived.status(of: $0).begunPartitions) }
        }
        var ids: [String] = []
        for (derived, begun) in writers {
            // A replay empties the one list, and the deletion of the input the other.
            let present = try await source.existingTopics([derived.definition.input.topic]).flatMap(\.partitions)
            ids += Set(begun + present.map(\.partition.rawValue)).sorted().map(derived.transactionalID(ofPartition:))
        }
        return ids
    }

    /// It asks by id, because a list of all transactions would lack those whose coordinator is moving.
    private func openTransactions(among ids: [String]) async throws -> Set<Transaction> {
        var open: Set<Transaction> = []
        for first in stride(from: 0, to: ids.count, by: Self.idCountPerCall) {
            let asked = Array(ids[first...].prefix(Self.idCountPerCall))
            for found in try await source.brokers.describeTransactions(asked) {
                if let error = found.error, error.reason != ErrorCode.transactionalIDNotFound.name { throw error }
                if let time = found.startedAt { open.insert(Transaction(id: found.transactionalID, startedAt: time)) }
            }
        }
        return open
    }
}
