// SPDX-License-Identifier: Apache-2.0

package import Metadata
package import Primitives
internal import Settings

extension Draft {
    /// Raises `min.insync.replicas` of a growing topic if the partition has just got its third replica.
    ///
    /// Any earlier, one failed broker could block writes. Any later, the controller could not tell the 1 of a small
    /// cluster from a 1 that an operator has set.
    mutating func endGrowth(of id: PartitionID, from before: PartitionImage) {
        guard let topic = image.topic(id.topic).flatMap({ InternalTopic(rawValue: $0.name) }), image.isGrowing(topic),
            let after = image.partition(id)
        else { return }
        let old = ReplicaDefaults.inSyncMin(replicaCount: before.settledReplicas.count)
        let new = ReplicaDefaults.inSyncMin(replicaCount: after.settledReplicas.count)
        guard new > old, after.inSyncReplicas.count >= new else { return }
        add(.configSet(.topic(topic.name), name: "min.insync.replicas", value: "\(new)"))
    }
}

extension MetadataImage {
    /// Whether a service's topic has `min.insync.replicas=1` of its own, as it gets when it is created on a small
    /// cluster.
    package func isGrowing(_ topic: InternalTopic) -> Bool {
        topic.writer == .service && configValue("min.insync.replicas", of: .topic(topic.name)) == "1"
    }
}
