// SPDX-License-Identifier: Apache-2.0

internal import Metadata
internal import Primitives
internal import Replication
internal import StorageEngine

/// What the leader of a partition does in addition if its topic replicates through the object store.
struct RelayedPartition {
    private let partition: Partition
    private let leadership: PartitionLeadership
    private let shard: BrokerShard

    /// Nil for every other partition.
    @inline(__always)
    init?(_ partition: Partition, of replicator: Replicator) {
        guard partition.settings.replicatesThroughStore, let leadership = partition.leadership else { return nil }
        self.partition = partition
        self.leadership = leadership
        shard = replicator.shard
    }

    /// Ships the batches of the last write, and holds them back from the followers that get them through the store.
    func shipWritten() {
        let readers = leadership.replica.assignment.replicas.filter { nextOffset(ofReader: $0) != nil }
        let urgentEnd = leadership.urgentEnd.take()
        guard !readers.isEmpty, let batches = leadership.written?.batches else { return }
        let relay = shard.relay
        let deadline = shard.now.advanced(byMilliseconds: relay.timeoutMilliseconds)
        // Followers get batches in order, so an urgent one takes all earlier ones with it.
        if urgentEnd != nil {
            for reader in readers { leadership.backlog?.release(reader) }
        }
        // A marker is hardly larger than a reference, and a commit should not wait for the store a second time.
        for batch in batches where !batch.isControl {
            if let urgentEnd, batch.offsets.lowerBound < urgentEnd { continue }
            guard leadership.backlog?.maybeHold(batch.offsets, from: readers, until: deadline) == true else { continue }
            let offset = batch.offsets.lowerBound
            let offer = leadership.backlog?.offers.take(
                batch.body, stampByteCount: batch.stamp.count, bytes: relay.bytes(of:))
            if let offer {
                leadership.backlog?.settle(offset, stamp: batch.stamp.copied, offer)
                continue
            }
            if let resumption = leadership.backlog?.uploadsResumeAt, shard.now < resumption {
                leadership.backlog?.settle(offset, nil)
                continue
            }
            // A log is not truncated during a leadership, so the offset still names this batch when the receipt comes.
            relay.ship([batch.stamp, batch.body], of: partition.id.topic, to: readers) { receipt in
                guard partition.leadership === leadership else { return }
                leadership.backlog?.settle(offset, receipt)
                shard.replicator.becomeDue(partition)
            }
        }
    }

    func route(to follower: NodeID) -> RelayBacklog.Route {
        guard let next = nextOffset(ofReader: follower) else {
            // It may have lost its objects. And if it is out of sync, compaction and erasure no longer wait for it.
            if isRemote(follower) { leadership.backlog?.release(follower) }
            return .network(until: nil)
        }
        return leadership.backlog?.route(from: next, to: follower) ?? .network(until: nil)
    }

    /// Adds the batches of a plan to `frame` as references.
    ///
    /// - Precondition: The route to the follower is `.store`.
    func refer(_ plan: AppendPlan, to follower: NodeID, in frame: inout AppendFrameBuilder) {
        let start = plan.header.previous.offset
        guard let run = leadership.backlog?.pieces(from: start, to: follower, byteCountMax: plan.byteCountMax) else {
            preconditionFailure("\(partition.folder) has no backlog")
        }
        let byteCount = run.pieces.reduce(0) { $0 + $1.byteCount }
        guard leadership.replica.sent(plan, to: follower, through: run.end, byteCount: byteCount) else { return }
        frame.add(plan.header, of: partition, run.pieces)
        shard.replicator.metrics.replicatedByteCount += UInt64(byteCount)
        shard.relay.counters.referencedByteCount += UInt64(byteCount)
        shard.usage?.transfers.replicated(byteCount, of: partition.id.topic, to: follower, throughStore: true)
    }

    /// Counts batches that a follower was sent over the network.
    func countCarried(_ byteCount: Int, to follower: NodeID) {
        guard leadership.awaits(follower), isRemote(follower) else { return }
        shard.relay.counters.fallbackByteCount += UInt64(byteCount)
        shard.usage?.transfers.replicated(byteCount, of: partition.id.topic, to: follower, throughStore: false)
    }

    /// Where a follower's next batches begin, if it is in sync, connected and in another rack.
    private func nextOffset(ofReader follower: NodeID) -> Offset? {
        leadership.awaits(follower) && isRemote(follower) ? leadership.inspect { $0.nextOffset(to: follower) } : nil
    }

    /// Brokers that name no rack may be in different zones.
    private func isRemote(_ follower: NodeID) -> Bool {
        shard.node.rack == nil || shard.image.broker(follower)?.rack != shard.node.rack
    }
}
