// SPDX-License-Identifier: Apache-2.0

internal import HashTreeCollections
package import Primitives

/// Where the replicas of a `TopicCatalog` are, and which of them are moving.
package struct ReplicaIndex: Equatable, Sendable {
    private var holdings: TreeDictionary<NodeID, BrokerHoldings> = [:]
    /// Partitions with a running reassignment.
    private var reassigning: TreeSet<PartitionID> = []
    /// Partitions that lack their leader or have a replica out of sync.
    private var impaired: TreeSet<PartitionID> = []

    package init() {}

    /// In order of their ids.
    package func partitions(on broker: NodeID) -> [PartitionID] { holdings[broker]?.partitions() ?? [] }

    /// In no order.
    package func topics(on broker: NodeID, in catalog: TopicCatalog) -> [TopicImage] {
        holdings[broker]?.topics.compactMap { catalog.topic($0) } ?? []
    }

    package func replicaCount(on broker: NodeID) -> Int { holdings[broker]?.replicaCount ?? 0 }

    package func leaderCount(on broker: NodeID) -> Int { holdings[broker]?.leaderCount ?? 0 }

    /// In order of their ids.
    package func reassigningPartitions() -> [PartitionID] { reassigning.sorted() }

    /// In order of their ids.
    package func impairedPartitions() -> [PartitionID] { impaired.sorted() }

    /// `old` is nil for a new partition, and `new` is nil for a removed one.
    mutating func update(_ id: PartitionID, from old: PartitionImage?, to new: PartitionImage?) {
        let (before, after) = (old?.replicas ?? [], new?.replicas ?? [])
        if before != after {
            for broker in after where !before.contains(broker) {
                holdings[broker, default: BrokerHoldings()].insert(id)
            }
            for broker in before where !after.contains(broker) { holdings[broker]?.remove(id) }
        }
        if old?.leader != new?.leader {
            if let leader = new?.leader, leader != .none {
                holdings[leader, default: BrokerHoldings()].leaderCount += 1
            }
            if let leader = old?.leader, leader != .none { holdings[leader]?.leaderCount -= 1 }
        }
        for broker in before where holdings[broker]?.isEmpty ?? false { holdings[broker] = nil }
        if new?.isImpaired ?? false {
            impaired.insert(id)
        } else if old?.isImpaired ?? false {
            impaired.remove(id)
        }
        guard old?.isReassigning ?? false || new?.isReassigning ?? false else { return }
        if new?.isReassigning ?? false { reassigning.insert(id) } else { reassigning.remove(id) }
    }
}

extension PartitionImage {
    fileprivate var isImpaired: Bool { leader == .none || inSyncReplicas.count < replicas.count }
}
