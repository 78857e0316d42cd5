// SPDX-License-Identifier: Apache-2.0

internal import Metadata
package import Primitives

extension PartitionImage {
    /// Whether an assigned replica is out of sync. Replicas that a move is still adding do not count.
    package var isUnderReplicated: Bool {
        replicas.contains { !inSyncReplicas.contains($0) && !addingReplicas.contains($0) }
    }
    package var isOffline: Bool { leader == .none }
    package var hangsOnOneCopy: Bool { replicas.count > 1 && inSyncReplicas.count == 1 }
    package var isLedByPreferred: Bool { replicas.first == leader }

    /// Whether `acks=all` is refused. As in `LeaderReplica.isUnderMinInSync`, `min.insync.replicas` is capped at the
    /// number of replicas.
    package func isUnderMinInSync(_ inSyncReplicasMin: Int?) -> Bool {
        inSyncReplicas.count < inSyncMin(configured: inSyncReplicasMin)
    }
}

extension MetadataImage {
    /// Brokers other than `id` that can be asked.
    package func peers(of id: NodeID) -> [NodeID] {
        brokers().filter { $0.id != id && !$0.isFenced && $0.rpc != nil }.map(\.id)
    }
}
