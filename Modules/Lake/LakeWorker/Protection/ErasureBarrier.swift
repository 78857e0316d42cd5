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
///
/// It also waits until the workers have dropped the groups of the aggregates from which the order removes people.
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

    /// The orders for which it has told the workers to drop their groups.
    private var announced: Set<String> = []

    init(in source: SourceCluster, rows: WorkerRows) {
        self.source = source
        self.rows = rows
    }

    /// - Parameter orders: All that the brokers have finished, and that wait for the lake.
    func passing(_ orders: [Admin.ErasureDescription]) async throws -> [Admin.ErasureDescription] {
        awaited = awaited.filter { id, _ in orders.contains { $0.id == id } }
        announced.formIntersection(awaited.keys)
        var passed: [Admin.ErasureDescription] = []
        for order in orders {
            let writers = try await writers(of: order.topics)
            if awaited[order.id]?.isEmpty != true {
                let open = try await openTransactions(among: transactionalIDs(of: writers))
                awaited[order.id] = awaited[order.id]?.intersection(open) ?? open
            }
            let areDropped = try await dismissGroups(of: writers, isRepeated: announced.contains(order.id))
            announced.insert(order.id)
            if areDropped, awaited[order.id]?.isEmpty == true { passed.append(order) }
        }
        return passed
    }

    /// The derived topics that have one of these as their output or their state topic.
    private func writers(of topics: [String]) async throws -> [DerivedTopic] {
        try await rows.read { [environment = source.environment] rows in
            try rows.derivedLineage.lineages(writing: topics, in: environment).compactMap {
                try rows.find(DerivedTopic.self, $0.id)
            }
        }
    }

    private func transactionalIDs(of writers: [DerivedTopic]) async throws -> [String] {
        var ids: Set<String> = []
        for derived in writers {
            // A replay empties the one list, and the deletion of the input the other.
            let begun = try await rows.read { try $0.derived.status(of: derived).begunPartitions }
            let present = try await source.existingTopics([derived.definition.input.topic]).flatMap(\.partitions)
            ids.formUnion(([0] + begun + present.map(\.partition.rawValue)).map(derived.transactionalID(ofPartition:)))
        }
        return ids.sorted()
    }

    /// - Returns: Whether no worker has personal groups of these derived topics.
    private func dismissGroups(of writers: [DerivedTopic], isRepeated: Bool) async throws -> Bool {
        var areDropped = true
        for derived in writers {
            // A standby has mirrors of the rows and the topics, and runs no query.
            guard let name = derived.stateTopic,
                try await rows.read({ try $0.find(DerivedLineage.self, derived.id)?.hasPersonalGroups == true }),
                try await source.existingTopics([name]).allSatisfy({ $0.mirror?.state ?? .writable == .writable })
            else { continue }
            let isDropped = try await rows.change {
                try $0.derived.dismissGroups(of: derived.id, isRepeated: isRepeated)
            }
            areDropped = areDropped && isDropped
        }
        return areDropped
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
