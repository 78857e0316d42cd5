// SPDX-License-Identifier: Apache-2.0

internal import Metadata
internal import Primitives
internal import Replication
internal import Telemetry

/// The replication state of a partition, as its shard sees it.
struct PartitionStatus: Sendable {
    var isLed = false
    var isOffline = false
    var isUnderReplicated = false
    var isUnderMinInSync = false
    var isAtMinInSync = false
    var isReassigning = false
    var followers: [FollowerLag] = []
}

/// How far a follower is behind in one partition.
struct FollowerLag: Sendable {
    let follower: NodeID
    let recordCount: Int64
    /// The time since the follower was last caught up, or 0 if it is caught up now.
    let nanoseconds: Int64
}

extension BrokerShard {
    func status(of partition: Partition) -> PartitionStatus {
        var status = PartitionStatus()
        guard let image = image.partition(partition.id) else { return status }
        status.isOffline = image.isOffline
        guard let leader = partition.leader else { return status }
        let inSyncMin = partition.settings.inSyncReplicasMin
        status.isLed = true
        status.isUnderReplicated = image.isUnderReplicated
        status.isUnderMinInSync = image.isUnderMinInSync(inSyncMin)
        status.isAtMinInSync =
            image.inSyncReplicas.count == inSyncMin && image.inSyncReplicas.count < image.replicas.count
        status.isReassigning = image.isReassigning
        let now = now
        status.followers = leader.views.map { view in
            let since = view.lastCaughtUp ?? partition.leadingSince
            return FollowerLag(
                follower: view.node, recordCount: max(0, view.lag),
                nanoseconds: view.lag > 0 ? max(0, now.nanoseconds - since.nanoseconds) : 0)
        }
        return status
    }
}

extension [PartitionStatus] {
    func add(to set: inout MetricSet) {
        set.add(Int64(count(where: \.isLed)), to: MetricCatalogue.ledPartitions)
        set.add(Int64(count(where: \.isOffline)), to: MetricCatalogue.offlinePartitions)
        set.add(Int64(count(where: \.isUnderReplicated)), to: MetricCatalogue.underReplicated)
        set.add(Int64(count(where: \.isUnderMinInSync)), to: MetricCatalogue.underMinInSync)
        set.add(Int64(count(where: \.isAtMinInSync)), to: MetricCatalogue.atMinInSync)
        set.add(Int64(count(where: \.isReassigning)), to: MetricCatalogue.reassigningPartitions)
        // Export one series per follower, with its worst lag over all partitions.
        var worst: [NodeID: (records: Int64, nanoseconds: Int64)] = [:]
        for lag in lazy.flatMap(\.followers) {
            let known = worst[lag.follower] ?? (0, 0)
            worst[lag.follower] = (
                Swift.max(known.records, lag.recordCount), Swift.max(known.nanoseconds, lag.nanoseconds)
            )
        }
        for (follower, lag) in worst.sorted(by: { $0.key < $1.key }) {
            set.add(lag.records, to: MetricCatalogue.followerLagRecords, "\(follower)")
            set.add(lag.nanoseconds, to: MetricCatalogue.followerLagSeconds, "\(follower)")
        }
    }
}

extension ReplicationCounters {
    func add(to set: inout MetricSet) {
        set.add(Int64(inSyncShrinkCount), to: MetricCatalogue.inSyncShrinks)
        set.add(Int64(inSyncExpandCount), to: MetricCatalogue.inSyncExpands)
        set.add(Int64(leadershipCount), to: MetricCatalogue.leaderElections)
        set.add(Int64(uncleanLeadershipCount), to: MetricCatalogue.uncleanElections)
        set.add(Int64(replicatedByteCount), to: MetricCatalogue.replicationSentBytes)
        set.add(Int64(receivedByteCount), to: MetricCatalogue.replicationReceivedBytes)
        set.add(Int64(moveSentByteCount), to: MetricCatalogue.moveCopiedBytes, "sent")
        set.add(Int64(moveReceivedByteCount), to: MetricCatalogue.moveCopiedBytes, "received")
        for (follower, nanoseconds) in throttledNanoseconds.sorted(by: { $0.key < $1.key }) {
            set.add(nanoseconds, to: MetricCatalogue.throttledTime, "\(follower)")
        }
    }
}
