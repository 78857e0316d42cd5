// SPDX-License-Identifier: Apache-2.0

package import AdminProtocol
package import Primitives
package import StorageEngine

/// What a broker says of one of its replicas.
package struct ReplicaFigures: Sendable {
    package let id: PartitionID
    package let isLeader: Bool
    package let logStartOffset: Offset
    package let highWatermark: Offset
    package let lastStableOffset: Offset
    package let logEndOffset: Offset
    package let byteCount: Int64
    package let bytesInPerSecond: Int64
    package let bytesOutPerSecond: Int64
    /// Whether the log is out of service until it is opened again.
    package let isFailed: Bool
    /// The damaged ranges. Always empty for the replicas of other brokers.
    package let damages: [LogDamage]

    init(_ partition: Partition) {
        id = partition.id
        isLeader = partition.isLeader
        logStartOffset = partition.startOffset
        highWatermark = partition.highWatermark
        lastStableOffset = partition.lastStableOffset
        (logEndOffset, byteCount, damages) = partition.inspectLog { ($0.logEndOffset, $0.byteCount, $0.damages) }
        bytesInPerSecond = partition.isLeader ? partition.traffic.rates.bytesInPerSecond : 0
        bytesOutPerSecond = partition.isLeader ? partition.traffic.rates.bytesOutPerSecond : 0
        if case .failed = partition.log.state { isFailed = true } else { isFailed = false }
    }

    package init(_ replica: Admin.ReplicaState) {
        id = PartitionID(topic: replica.topicID, index: replica.partition)
        isLeader = replica.isLeader
        logStartOffset = replica.logStartOffset
        highWatermark = replica.highWatermark
        lastStableOffset = replica.lastStableOffset
        logEndOffset = replica.logEndOffset
        byteCount = replica.byteCount
        bytesInPerSecond = replica.bytesInPerSecond
        bytesOutPerSecond = replica.bytesOutPerSecond
        isFailed = replica.isFailed
        damages = []
    }

    /// Asks every shard about its replicas of `topics`, or of all topics if that is nil.
    package static func collect(
        of topics: Set<String>?, from shard: BrokerShard, then reply: @escaping ([PartitionID: Self]) -> Void
    ) {
        shard.askAll({ shard, reply in
            reply((topics.map(shard.partitions(ofTopics:)) ?? Array(shard.partitions.values)).map { Self($0) })
        }) { (found: [[Self]]) in
            var all = [PartitionID: Self](minimumCapacity: found.reduce(0) { $0 + $1.count })
            for figures in found.joined() { all[figures.id] = figures }
            reply(all)
        }
    }
}
