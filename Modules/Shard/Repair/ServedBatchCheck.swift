// SPDX-License-Identifier: Apache-2.0

internal import Primitives

/// The batches that a partition has sent from the page cache without verifying them again.
struct ServedBatches {
    let start: Offset
    let byteCount: Int
}

/// Verifies the batches that each partition of a shard has served last.
///
/// Bytes that were verified once are trusted while they stay in the page cache. If bad memory or another program
/// changes them there, only the consumer notices, and it stops at the batches that it got last. Damage that this check
/// finds is recorded and repaired like any other.
package struct ServedBatchCheck {
    /// The partitions that do not get their turn within this time wait for the next check.
    private static let milliseconds: Int64 = 1_000

    private let shard: BrokerShard
    private let deadline: Instant
    private let reply: () -> Void

    package static func run(on shard: BrokerShard, reply: @escaping () -> Void) {
        let check = Self(shard: shard, deadline: shard.now.advanced(byMilliseconds: milliseconds), reply: reply)
        check.verify(shard.partitions.values.filter { $0.lastServed != nil }.map(\.id).sorted()[...])
    }

    private func verify(_ rest: ArraySlice<PartitionID>) {
        guard let id = rest.first, shard.now < deadline, !shard.isDraining else { return reply() }
        let next = { _ = shard.schedule(afterMilliseconds: 0) { verify(rest.dropFirst()) } }
        guard let partition = shard.partitions[id], let served = partition.lastServed.take() else { return next() }
        // The read records the damage or the fault that it meets.
        let byteCountMax = min(served.byteCount, BrokerShard.coldByteCountMax)
        shard.readChecked(partition, from: served.start, byteCountMax: byteCountMax) { _ in next() }
    }
}
