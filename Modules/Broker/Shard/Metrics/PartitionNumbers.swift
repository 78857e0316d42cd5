// SPDX-License-Identifier: Apache-2.0

package import Metadata
package import Primitives
internal import Replication
package import StorageEngine

/// The metrics of one partition.
package struct PartitionNumbers: Sendable {
    package let topic: String
    package let index: PartitionIndex
    package let isInternal: Bool
    package let isFailed: Bool
    package let byteCount: Int64
    package let logStartOffset: Offset
    package let logEndOffset: Offset
    package let appendedByteCount: UInt64
    package let appendedRecordCount: UInt64
    package let appendedBatchCount: UInt64
    package let fetchedByteCount: UInt64
    package let invalidRecordCounts: [SchemaChecks.Count: Int]
    package let damages: [LogDamage.Evidence]
    package let status: PartitionStatus
    /// Nil when its topic is not compacted.
    package let dirtyByteCount: Int64?
    package let holdsTombstones: Bool

    package init(_ partition: Partition, _ status: PartitionStatus, at wall: Timestamp) {
        self.status = status
        dirtyByteCount = partition.compactionStatus(at: wall)?.dirtyByteCount
        holdsTombstones = !partition.followersHoldingPurges.isEmpty
        topic = partition.topic
        index = partition.id.index
        isInternal = partition.settings.isInternal
        if case .failed = partition.log.state { isFailed = true } else { isFailed = false }
        byteCount = partition.log.byteCount
        logStartOffset = partition.startOffset
        logEndOffset = partition.log.logEndOffset
        appendedByteCount = partition.traffic.appendedByteCount
        appendedRecordCount = partition.traffic.appendedRecordCount
        appendedBatchCount = partition.traffic.appendedBatchCount
        fetchedByteCount = partition.traffic.fetchedByteCount
        invalidRecordCounts = partition.schemaChecks?.counts ?? [:]
        damages = partition.log.damages.map(\.evidence)
    }
}

/// The replication state of a partition, as its shard sees it.
package struct PartitionStatus: Sendable {
    package var isLed = false
    package var isOffline = false
    package var isUnderReplicated = false
    package var isUnderMinInSync = false
    package var isAtMinInSync = false
    package var isReassigning = false
    package var followers: [FollowerLag] = []
    /// Nil unless the partition is led here and tiered.
    package var tier: TierProgress?
}

/// How much of a partition is in the object store, and how far its uploads are behind.
package struct TierProgress: Sendable {
    package let byteCount: Int64
    package let pendingByteCount: Int64
    /// 0 unless an upload is due.
    package let delayNanoseconds: Int64
}

/// How far a follower is behind in one partition.
package struct FollowerLag: Sendable {
    package let follower: NodeID
    package let recordCount: Int64
    /// The time since the follower was last caught up, or 0 if it is caught up now.
    package let nanoseconds: Int64
}

extension PartitionStatus {
    package init(of partition: Partition, on shard: BrokerShard) {
        guard let image = shard.image.partition(partition.id) else { return }
        isOffline = image.isOffline || partition.waitsToLead(by: image)
        guard let leadership = partition.leadership else { return }
        let inSyncMin = image.inSyncMin(configured: partition.settings.inSyncReplicasMin)
        isLed = true
        isUnderReplicated = image.isUnderReplicated
        isUnderMinInSync = image.isUnderMinInSync(inSyncMin)
        isAtMinInSync = image.inSyncReplicas.count == inSyncMin && image.inSyncReplicas.count < image.replicas.count
        isReassigning = image.isReassigning
        let now = shard.now
        tier = shard.tierWriter[partition.id].map { tier in
            TierProgress(
                byteCount: partition.tier.pointer?.byteCount ?? 0, pendingByteCount: tier.pendingByteCount,
                delayNanoseconds: tier.uploadDueSince.map { max(0, now.nanoseconds - $0.nanoseconds) } ?? 0)
        }
        followers = leadership.replica.views.map { view in
            let since = view.lastCaughtUp ?? leadership.since
            return FollowerLag(
                follower: view.node, recordCount: max(0, view.lag),
                nanoseconds: view.lag > 0 ? max(0, now.nanoseconds - since.nanoseconds) : 0)
        }
    }
}

extension Partition {
    /// Whether this replica is elected and does not serve yet, for example because it waits for other replicas.
    package func waitsToLead(by image: PartitionImage) -> Bool {
        image.leader == node && image.leaderEpoch == leaderEpoch && !isLeader
    }
}
