// SPDX-License-Identifier: Apache-2.0

package import AdminProtocol

/// The erasure orders that reach one topic, as its cluster has listed them.
package struct TopicOrders: Sendable {
    let ids: Set<String>
    /// Whether the brokers still work on one of them.
    let isErasing: Bool

    package init(reaching topic: String, among orders: [Admin.ErasureDescription]) {
        let reaching = orders.filter { $0.reaches(topic) }
        ids = Set(reaching.map(\.id))
        isErasing = reaching.contains { $0.stage == .erasing || $0.stage == .scanning }
    }
}

extension Admin.ErasureDescription {
    /// Whether that is the order's topic or one of its copies.
    package func reaches(_ name: String) -> Bool { topic == name || topics.contains(name) }
}
