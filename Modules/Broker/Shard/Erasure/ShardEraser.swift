// SPDX-License-Identifier: Apache-2.0

internal import Metadata
package import Primitives
package import StorageEngine

/// A shard's part of an erasure: its replicas, their tiers, its journal and the stray folders.
package struct ShardEraser {
    let shard: BrokerShard

    /// Replaces this shard's journal with an empty one, because it has copies of old appends.
    ///
    /// - Parameter reply: Gets nil, or why the journal is still the old one.
    package func renewJournal(reply: @escaping (String?) -> Void) { shard.synchronizer.renewJournal(reply: reply) }

    /// Writes an order to `__erasures`.
    ///
    /// - Parameter reply: Told whether this broker leads the topic and every in-sync replica has the record.
    package func archiveErasure(_ id: String, as document: String, reply: @escaping (Bool) -> Void) {
        shard.appendInternal([SharedBytes(document)], keyed: id, to: .erasures, reply: reply)
    }

    /// Why a replica may yet get records before `end` from elsewhere; nil if it has all that it will ever have.
    ///
    /// - Parameter isSourcesEnd: Whether `end` is that of a mirror's source, which the mirror may not have reached.
    package func reasonToWait(for id: PartitionID, before end: Offset, isSourcesEnd: Bool) -> String? {
        guard let partition = shard.partitions[id] else { return nil }
        let written = partition.log.writtenOffset
        guard partition.isLeader else {
            let isInSync = shard.image.partition(id)?.inSyncReplicas.contains(shard.node.id) == true
            return partition.isMatched && (written >= end || isInSync)
                ? nil : "\(partition.folder) has not caught up with a leader"
        }
        if isSourcesEnd, written < end, shard.image.mirror(id.topic)?.state == .mirroring {
            return "the mirror \(partition.folder) has not fetched up to offset \(end)"
        }
        // This is what lets an in-sync follower rely on its own end in the next round.
        return partition.highWatermark >= min(end, written) ? nil : "\(partition.folder) has too few replicas in sync"
    }

    /// Removes the rule's records from the log of a replica of this shard, and then all files that had them.
    package func eraseReplica(
        _ id: PartitionID, _ rule: ErasureRule, _ witness: ErasureWitness, with worker: any CompactionWorker,
        reply: @escaping (ErasureOutcome) -> Void
    ) {
        guard let partition = shard.partitions[id] else {
            return reply(ErasureOutcome(obstacle: "\(shard.metrics.unopened[id] ?? "a new replica") is not open"))
        }
        guard !partition.scheduled.isRewriting else {
            return reply(ErasureOutcome(obstacle: "\(partition.folder) is being compacted"))
        }
        partition.scheduled.isRewriting = true
        let (witness, rule) = witness.observing(partition, by: rule, in: shard.image)
        let eraser = ReplicaEraser(of: partition, on: shard, witness, with: worker) { outcome in
            partition.scheduled.isRewriting = false
            reply(outcome)
        }
        eraser.start(rule)
    }
}
