// SPDX-License-Identifier: Apache-2.0

package import BrokerPorts
internal import ClusterControl
package import Metadata
package import Primitives
internal import Settings

/// All orders that a cluster has had. Whatever brings records back looks here for the orders that they have missed.
///
/// The metadata has the latest orders, and the subjects of the open ones. Only the rest is read from `__erasures`.
/// - SeeAlso: docs/contributing/decisions/0040-erasure.md
package struct ErasureArchive: Sendable {
    private let cluster: any LocalCluster

    package init(of cluster: any LocalCluster) { self.cluster = cluster }

    /// The oldest first. An order that the metadata has dropped counts as finished when its certificate was written.
    package func all() async throws -> [Erasure] {
        let before = await cluster.image()
        guard ReportErasure.mayHaveDroppedOrders(from: before) else { return before.erasures() }
        var dropped = [Erasure]()
        try await cluster.forEachArchivedErasure { document, time in
            guard ErasureDocument.id(in: document).flatMap(before.erasure) == nil,
                var erasure = Erasure(archived: document, at: time)
            else { return }
            erasure.order.forgetSubjects()
            dropped.append(erasure)
        }
        // Orders may have been placed and dropped during the read.
        let after = await cluster.image()
        return (dropped + before.erasures()).filter { after.erasure($0.order.id) == nil } + after.erasures()
    }

    /// The orders with their subjects. One that `__erasures` has lost stays without them.
    package func restoringSubjects(of orders: [ErasureOrder]) async throws -> [ErasureOrder] {
        var wanted = WantedSubjects(of: orders)
        if !wanted.isEmpty { try await cluster.forEachArchivedErasure { document, _ in wanted.take(from: document) } }
        return wanted.orders
    }

    /// The orders of these ids with their subjects, as far as the cluster has those. No other document is parsed.
    func orders(_ ids: [String]) async throws -> [ErasureOrder] {
        let image = await cluster.image()
        var found = Dictionary(
            ids.compactMap(image.erasure).filter { $0.order.subjects != nil }.map { ($0.order.id, $0.order) }
        ) { $1 }
        if case let wanted = Set(ids).subtracting(found.keys), !wanted.isEmpty {
            try await cluster.forEachArchivedErasure { document, _ in
                guard let id = ErasureDocument.id(in: document), wanted.contains(id) else { return }
                found[id] = try? ErasureDocument.order(in: document)
            }
        }
        return ids.compactMap { found.removeValue(forKey: $0) }
    }
}

/// Gives certified orders their subjects back, from the records of an `__erasures`.
package struct WantedSubjects {
    package private(set) var orders: [ErasureOrder]
    private var places: [String: [Int]]

    package init(of orders: [ErasureOrder]) {
        self.orders = orders
        places = Dictionary(grouping: orders.indices.filter { orders[$0].subjects == nil }) { orders[$0].id }
    }

    package var isEmpty: Bool { places.isEmpty }

    package mutating func take(from document: String) {
        guard let id = ErasureDocument.id(in: document), places[id] != nil,
            let order = try? ErasureDocument.order(in: document)
        else { return }
        for place in places.removeValue(forKey: order.id) ?? [] {
            (orders[place].subjects, orders[place].stampSecrets) = (order.subjects, order.stampSecrets)
        }
    }
}

extension Erasure {
    /// The order of a record in `__erasures`; nil if this release cannot read it.
    package init?(archived document: String, at time: Timestamp) {
        guard let stored = try? ErasureDocument.read(document), let order = try? stored.order() else { return nil }
        self.init(order)
        (progress.stage, progress.finishedAt) = (.certified, time)
        guard order.subjects?.decodes == true else { return }
        // The document has no brokers or counts, and without its certificate it does not tell what the order has read.
        progress.hasDecoded = true
        progress.places = (stored.unreadTopics ?? order.scopes.map(\.name)).map { topic in
            var place = ErasedPlace(.replicas, of: topic, on: NodeID(0))
            place.unreadCount = 1
            return place
        }
    }
}
