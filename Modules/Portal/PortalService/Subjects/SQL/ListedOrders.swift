// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import LakeTail
internal import Synchronization
internal import Tenancy

/// The erasure orders that each cluster has listed last. The portal's rows learn only later of an order that an
/// operator or a link has placed.
final class ListedOrders: Sendable {
    /// By the environment's name, with the uptime at which the portal has asked.
    private let lists = Mutex<[String: (orders: [Admin.ErasureDescription], askedAt: Duration)]>([:])

    func orders(reaching topic: OwnedTopic) -> TopicOrders {
        TopicOrders(reaching: topic.name, among: lists.withLock { $0[topic.environment]?.orders ?? [] })
    }

    fileprivate func note(_ orders: [Admin.ErasureDescription], in environment: String, askedAt: Duration) {
        lists.withLock { if $0[environment]?.askedAt ?? askedAt <= askedAt { $0[environment] = (orders, askedAt) } }
    }
}

extension TableAccess {
    /// Has the cluster list its orders. Afterwards each of them has ended the editions of the tails that it reaches.
    ///
    /// - Parameter topics: The open orders that reach these get their rows, which withhold the topics' tables. Nil
    ///   stands for all topics.
    func confirmOrders(reaching topics: [String]?, in cluster: ClusterEnvironment) async throws {
        let askedAt = clock.uptime
        // The call can select only by an order's own topic, which would miss the orders that reach a copy. A certified
        // order counts too, because it may have come and gone since the last listing.
        let orders = try await cluster.ask { try await $0.erasures() }
        cache.listed.note(orders, in: cluster.name, askedAt: askedAt)
        for order in orders where !order.isCertified && topics?.contains(where: order.reaches) ?? true {
            try await lakeService.context.record(order, in: cluster)
        }
    }
}
