// SPDX-License-Identifier: Apache-2.0

internal import ClusterControl
internal import Metadata
package import Primitives
internal import Settings

/// What the loss of one zone's brokers would do to writes.
package struct ZoneLoss {
    private let brokers: Set<NodeID>

    package init(of brokers: Set<NodeID>) { self.brokers = brokers }

    /// A partition with one replica in the zone does not count, because no other placement would help it.
    package func stops(replicas: [NodeID], inSyncMin: Int?) -> Bool {
        let lostCount = replicas.count(where: brokers.contains)
        let needed = inSyncMin ?? ReplicaDefaults.inSyncMin(replicaCount: replicas.count)
        return lostCount > 1 && replicas.count - lostCount < needed
    }

    func stoppedPartitionCount(in view: NodeView) -> Int {
        view.image.topicsByName().reduce(0) { count, topic in
            let inSyncMin = view.image.inSyncReplicasMin(of: topic.name)
            return count + topic.partitions.count { stops(replicas: $0.targetReplicas, inSyncMin: inSyncMin) }
        }
    }
}
