// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import Primitives
internal import Synchronization
internal import Tenancy
internal import WireProtocol

/// The erasure orders of one cluster, asked for once for all its tables.
final class OrderWatch: Sendable {
    /// By id, whether the brokers still work on the order.
    typealias Orders = [String: Bool]

    struct Sight: Sendable {
        let clusterID: String
        let orders: [TopicID: Orders]
        let time: Instant
    }

    private let latest = Mutex<Sight?>(nil)
    /// By the table's uuid, because a dropped table and its successor have the same topic. The orders are nil while
    /// the table has work to do.
    private let settled = Mutex<[String: (topic: TopicID, orders: Orders?)]>([:])

    func sight(of source: SourceCluster) async throws -> Sight {
        if let known = latest.withLock({ $0 }), source.runtime.now - known.time < .milliseconds(250) { return known }
        let response = try await source.brokers.erasureOrders(.init(of: ""))
        let orders = Dictionary(grouping: response.history, by: \.topicID).mapValues { traces in
            Dictionary(traces.map { ($0.id, $0.isRunning) }) { $1 }
        }
        let sight = Sight(
            clusterID: try await source.brokers.clusterInfo().lifeName, orders: orders, time: source.runtime.now)
        latest.withLock { $0 = sight }
        return sight
    }

    func note(_ orders: Orders?, in round: TableRound) {
        settled.withLock { $0[round.head.id] = (round.topic.topicID, orders) }
    }

    func forget(_ table: String) { settled.withLock { $0[table] = nil } }

    /// The uuids of the tables that need a round. Each heartbeat asks.
    func changedTables(in source: SourceCluster) async -> Set<String> {
        guard source.outage.withLock({ $0 == nil }), let sight = try? await sight(of: source) else { return [] }
        return settled.withLock { Set($0.filter { $1.orders != sight.orders[$1.topic] ?? [:] }.keys) }
    }
}

extension Admin.ErasureOrdersRequest {
    /// - Parameter ids: The orders whose documents are wanted. No order has the id that stands for none.
    init(of table: String, wanting ids: [String] = [""]) {
        self.init(table: table)
        decodes = true
        wantedIDs = ids
    }
}
