// SPDX-License-Identifier: Apache-2.0

package import ClusterSecurity
internal import Metadata
package import Primitives
internal import RecordBatch
internal import Settings
package import WireProtocol

/// What the entrances of one shard have done.
package struct ForwardCounters: Sendable {
    /// Bytes that leaders have admitted as references to the object store, and in the calls themselves.
    package internal(set) var referencedByteCount: UInt64 = 0
    package internal(set) var carriedByteCount: UInt64 = 0
    /// Batches that were answered without an outcome from their leader.
    package internal(set) var failureCount: UInt64 = 0
    package internal(set) var waitingByteCount = 0
}

/// Takes the batches of producers that name their zone, and passes them to leaders in other racks.
///
/// - SeeAlso: docs/contributing/internals/relay.md
package final class Forwarder {
    /// Urgent batches have lanes of their own, where they never queue behind an upload.
    private struct LaneID: Hashable {
        let leader: NodeID
        let isUrgent: Bool
    }

    /// The memory for requests is the usual bound, but does not cover connections that have closed.
    private static let waitingByteCountMax = 256 << 20
    private static let idleCheckMilliseconds: Int64 = 10

    private unowned let shard: BrokerShard
    private var lanes: [LaneID: ForwardLane] = [:]

    init(shard: BrokerShard) { self.shard = shard }

    /// Like `BrokerShard.append`, but forwards the parts of whose partitions this broker is the entrance.
    ///
    /// - Parameter entrances: Nil if the connection no longer names a zone.
    package func append(
        _ parts: [ProducedRecords], by client: ClientIdentity, from origin: ForwardOrigin,
        through entrances: Entrances?, then continuation: @escaping (AppendOutcomes) -> Void
    ) {
        let outcomes = shard.collectOutcomes(count: parts.count, then: continuation)
        var local: [Int] = []
        for (position, part) in parts.enumerated() {
            let reply = ProduceReply.part(of: outcomes, position: position)
            let destination = part.resolved.id.flatMap { entrances?.destination(of: $0) }
            let awaited = part.resolved.id.flatMap { origin.awaitedLeader(of: $0) }
            // A leader does not refuse its producers when their topic stops using the store.
            let leader: NodeID? = destination == nil && awaited == shard.node.id ? awaited : destination
            if let awaited, awaited != leader {
                // On another way, this batch would overtake those that still wait.
                reply(.failure(.notLeader))
            } else if let id = part.resolved.id, let leader, let acks = part.terms.acks {
                let producer = Replicas.ForwardedProducer(client, part.terms, acks: acks)
                let batch = PendingForward(part, to: id, by: producer, from: origin, at: shard.now, reply: reply)
                if let refusal = refusal(of: batch) {
                    reply(.failure(refusal))
                } else {
                    origin.chooseLanes(for: part)
                    let chosen = lane(LaneID(leader: leader, isUrgent: origin.isUrgent))
                    chosen.add(batch, uploads: destination != nil && !origin.isUrgent)
                }
            } else {
                local.append(position)
            }
        }
        shard.append(local.map { parts[$0] }) { [local] answers in
            for (place, position) in local.enumerated() { outcomes.set(answers[place], at: position) }
        }
    }

    /// The checks that keep a batch out of the object store. The leader makes all others.
    private func refusal(of batch: PendingForward) -> ProduceFailure? {
        guard let topic = shard.image.topic(batch.partition.topic)?.name else { return .unknownPartition }
        let byteCountMax = min(shard.configs[.batchBytesMax, of: topic], Int(batchByteCountLimit))
        guard batch.records.bytes.count <= byteCountMax else {
            return .invalid(.tooLarge(byteCount: batch.records.bytes.count, byteCountMax: byteCountMax))
        }
        if let excess = shard.storageExcess(of: topic) { return .tenantIsFull(excess) }
        guard shard.metrics.forwarding.waitingByteCount + batch.cost > Self.waitingByteCountMax else { return nil }
        shard.metrics.forwarding.failureCount += 1
        return .entranceIsFull
    }

    private func lane(_ id: LaneID) -> ForwardLane {
        if let known = lanes[id] { return known }
        let lane = ForwardLane(to: id.leader, on: shard)
        lanes[id] = lane
        return lane
    }

    /// The entrance's end of `Replicas.reportAppends`, on any shard.
    package func serve(_ report: Replicas.ReportAppendsRequest) -> Replicas.ReportAppendsResponse {
        // The report may be meant for an earlier process, which had more shards.
        if report.shard < shard.node.shardCount {
            shard.tell(Int(report.shard)) { owner in
                for isUrgent in [false, true] {
                    owner.forwarder.lanes[LaneID(leader: report.leader, isUrgent: isUrgent)]?.take(report.outcomes)
                }
            }
        }
        return Replicas.ReportAppendsResponse()
    }

    /// Calls `done` as soon as every batch is answered, and at `deadline` at the latest.
    package func whenIdle(orAt deadline: Instant, _ done: @escaping () -> Void) {
        guard shard.metrics.forwarding.waitingByteCount > 0, shard.now < deadline else { return done() }
        shard.schedule(afterMilliseconds: Self.idleCheckMilliseconds) { [self] in whenIdle(orAt: deadline, done) }
    }

    func abandon() { lanes = [:] }
}
