// SPDX-License-Identifier: Apache-2.0

import Metadata
import Primitives
import Shard
import StorageEngine

/// Checks that each replica still has, after a restart, what it called durable before, and nothing that it had deleted.
///
/// Clients cannot see this promise break, because the other replicas usually make up for the loss.
final class DurabilityChecker {
    private struct Replica: Hashable {
        let node: NodeID
        let partition: PartitionID
    }

    private let world: World
    private var promises: [Replica: (start: Offset, end: Offset, life: Int, epoch: LeaderEpoch)] = [:]
    private var cuts: [PartitionID: [LogCut]] = [:]
    private var released: Set<Replica> = []

    init(world: World) { self.world = world }

    /// Stops checking a replica that may lose records by right, because it is moved away or its files are damaged.
    func release(_ partition: PartitionID, at node: NodeID) {
        released.insert(Replica(node: node, partition: partition))
    }

    /// A failback takes back what replicas have promised about the offsets from its cut on, in earlier epochs.
    func allow(_ cut: LogCut, of partition: PartitionID) { cuts[partition, default: []].append(cut) }

    /// Call this after every round of the partition's shard.
    func observe(_ partition: Partition, at broker: SimulatedBroker) {
        let (replica, life) = (Replica(node: broker.id, partition: partition.id), broker.process.life)
        guard !released.contains(replica) else { return }
        var promise = promises[replica] ?? (.zero, .zero, life, .none)
        for cut in cuts[partition.id] ?? [] where promise.epoch < cut.epoch {
            (promise.start, promise.end) = (min(promise.start, cut.offset), min(promise.end, cut.offset))
        }
        let log = partition.log
        let start = log.logStartOffset
        if promise.life != life {
            let end = log.damages.map(\.offsets.lowerBound).min() ?? log.writtenOffset
            world.check(
                end >= promise.end, "a replica keeps what it called durable",
                "\(broker.process.address) has partition \(partition.id.index) up to \(end), and had \(promise.end)")
            world.check(
                start >= promise.start, "a restart brings no deleted record back",
                "\(broker.process.address) has partition \(partition.id.index) from \(start), not \(promise.start)")
        }
        // A log that has failed while it began anew comes back empty, at its old start or at the new one. An old
        // start inside a batch has become the start of that batch.
        if case .failed = log.state, start == log.writtenOffset {
            return promises[replica] = (min(promise.start, start), .zero, life, promise.epoch)
        }
        // A truncation that the leader has ordered takes a part of the promise back.
        let end = min(max(promise.end, log.durableOffset), log.writtenOffset)
        promises[replica] = (start, end, life, log.latestEpoch)
    }
}
