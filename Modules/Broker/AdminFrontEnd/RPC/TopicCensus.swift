// SPDX-License-Identifier: Apache-2.0

internal import Metadata
internal import Primitives
internal import Shard
internal import StorageEngine
internal import Synchronization

/// The counts over all topics of one image. Each portal asks for them every two seconds, and they seldom change.
struct TopicCensus: Sendable {
    let imageOffset: Offset
    private(set) var topicCount: Int32 = 0, internalTopicCount: Int32 = 0
    /// How many partitions each broker leads, stores, and is in sync with.
    private(set) var leaders: [NodeID: Int32] = [:], replicas: [NodeID: Int32] = [:], inSync: [NodeID: Int32] = [:]
    /// The topics with a partition that lacks its leader or has a replica out of sync, sorted by name.
    private(set) var impaired: [TopicImage] = []

    init(_ view: NodeView) {
        imageOffset = view.imageOffset
        for topic in view.image.topicsByName() {
            if topic.isInternal { internalTopicCount += 1 } else { topicCount += 1 }
            var isImpaired = false
            for partition in topic.partitions {
                leaders[partition.leader, default: 0] += 1
                for broker in partition.replicas { replicas[broker, default: 0] += 1 }
                for broker in partition.inSyncReplicas { inSync[broker, default: 0] += 1 }
                if partition.isOffline || partition.inSyncReplicas.count < partition.replicas.count {
                    isImpaired = true
                }
            }
            if isImpaired { impaired.append(topic) }
        }
    }
}

extension NodeHandle {
    /// A broker with more replicas than this adds up their sizes only once in `sizeMilliseconds`.
    private static let freshSizeReplicaCountMax = 1_000
    private static let sizeMilliseconds: Int64 = 60_000

    func census(of view: NodeView) -> TopicCensus {
        if let known = lastCensus.withLock({ $0 }), known.imageOffset == view.imageOffset { return known }
        let census = TopicCensus(view)
        lastCensus.withLock { $0 = census }
        return census
    }

    /// The size of all logs on this broker, and the free space beside them.
    func diskUse() async -> (byteCount: Int64, freeByteCount: Int64?) {
        await ask { [self] shard, reply in
            let (now, free) = (shard.now, NodeView.freeByteCount(on: shard))
            if let known = lastSize.withLock({ $0 }), now.milliseconds(since: known.at) < Self.sizeMilliseconds {
                return reply((known.byteCount, free))
            }
            shard.askAll({ shard, reply in reply(shard.partitions.values.map { $0.byteCount }) }) {
                (sizes: [[Int64]]) in
                let byteCount = sizes.reduce(0) { $1.reduce($0, +) }
                let isLarge = sizes.reduce(0) { $0 + $1.count } > Self.freshSizeReplicaCountMax
                self.lastSize.withLock { $0 = isLarge ? (byteCount, now) : nil }
                reply((byteCount, free))
            }
        }
    }
}
