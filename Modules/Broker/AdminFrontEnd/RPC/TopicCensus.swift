// SPDX-License-Identifier: Apache-2.0

internal import Metadata
internal import Primitives
internal import Shard
internal import Synchronization

/// The counts over all topics of one image. Each portal asks for them every two seconds, and they seldom change.
struct TopicCensus: Sendable {
    let imageOffset: Offset
    private(set) var topicCount: Int32 = 0, internalTopicCount: Int32 = 0
    /// How many partitions each broker leads, stores, and is in sync with.
    private(set) var leaders: [NodeID: Int32] = [:], replicas: [NodeID: Int32] = [:], inSync: [NodeID: Int32] = [:]
    /// The topics with a partition that lacks its leader or has a replica out of sync, sorted by name.
    private(set) var impaired: [TopicImage] = []

    /// - Complexity: Proportional to the brokers and the impaired partitions.
    init(_ view: NodeView) {
        let image = view.image
        imageOffset = view.imageOffset
        internalTopicCount = Int32(InternalTopic.allCases.count { image.topic(named: $0.name)?.isInternal == true })
        topicCount = Int32(image.topicCount) - internalTopicCount
        for broker in image.brokers().map(\.id) {
            leaders[broker] = Int32(image.leaderCount(on: broker))
            replicas[broker] = Int32(image.replicaCount(on: broker))
        }
        inSync = replicas
        let ids = image.impairedPartitions()
        for case let partition? in ids.map({ image.partition($0) }) {
            if partition.isOffline { leaders[NodeID.none, default: 0] += 1 }
            for broker in partition.replicas where !partition.inSyncReplicas.contains(broker) { inSync[broker]? -= 1 }
        }
        impaired = Set(ids.map(\.topic)).compactMap { image.topic($0) }.sorted { $0.name < $1.name }
    }
}

extension NodeHandle {
    func census(of view: NodeView) -> TopicCensus {
        if let known = lastCensus.withLock({ $0 }), known.imageOffset == view.imageOffset { return known }
        let census = TopicCensus(view)
        lastCensus.withLock { $0 = census }
        return census
    }
}
