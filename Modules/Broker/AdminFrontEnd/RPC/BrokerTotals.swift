// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import KafkaFrontEnd
internal import KafkaProtocol
internal import NodeRuntime
internal import Primitives
internal import Shard
internal import StorageEngine
internal import Synchronization

/// The sums over all replicas of this broker. Each portal asks for them every two seconds.
struct BrokerTotals: Sendable {
    /// A broker with more replicas than this adds them up only once in `reuseMilliseconds`.
    fileprivate static let freshReplicaCountMax = 1_000
    fileprivate static let reuseMilliseconds: Int64 = 60_000

    /// The size of all logs.
    let byteCount: Int64
    let counters: Admin.BrokerCounters
    fileprivate let replicaCount: Int
    fileprivate let readAt: Instant

    fileprivate init(_ shards: [ShardTotals], of process: ProcessFacts, dataDirectory: String, at now: Instant) {
        byteCount = shards.reduce(0) { $0 + $1.byteCount }
        replicaCount = shards.reduce(0) { $0 + $1.replicaCount }
        readAt = now
        var counters = Admin.BrokerCounters()
        counters.uptimeMilliseconds = now.nanoseconds / 1_000_000
        counters.producedByteCount = Int64(clamping: shards.reduce(0) { $0 + $1.producedByteCount })
        counters.fetchedByteCount = Int64(clamping: shards.reduce(0) { $0 + $1.fetchedByteCount })
        counters.produceCounts = shards[0].produceCounts.indices.map { bucket in
            Int64(clamping: shards.reduce(0) { $0 + $1.produceCounts[bucket] })
        }
        if let cpu = process.cpuTime() {
            counters.cpuMicroseconds = cpu.microseconds
            counters.processorCount = Int32(clamping: cpu.processorCount)
        }
        counters.diskByteCount = Admin.DiskSpace(at: dataDirectory)?.usableByteCount ?? 0
        self.counters = counters
    }
}

private struct ShardTotals: Sendable {
    let replicaCount: Int
    let produceCounts: [UInt64]
    var byteCount: Int64 = 0
    var producedByteCount, fetchedByteCount: UInt64

    /// It takes one turn of the shard, so that a replica that leaves meanwhile is not counted twice.
    init(_ shard: BrokerShard) {
        replicaCount = shard.partitions.count
        produceCounts = Array(KafkaService.of(shard).metrics.latencies[APIPlace.of(.produce)].counts)
        producedByteCount = shard.metrics.replicas.departedByteCount
        fetchedByteCount = shard.metrics.replicas.departedFetchedByteCount
        for partition in shard.partitions.values {
            byteCount += partition.byteCount
            producedByteCount += partition.traffic.appendedByteCount
            fetchedByteCount += partition.traffic.fetchedByteCount
        }
    }
}

extension NodeHandle {
    /// The totals, and the free space beside the logs.
    func totals(of process: ProcessFacts) async -> (totals: BrokerTotals, freeByteCount: Int64?) {
        await ask { [self] shard, reply in
            let (now, free) = (shard.now, NodeView.freeByteCount(on: shard))
            if let known = lastTotals.withLock({ $0 }),
                now.milliseconds(since: known.readAt) < BrokerTotals.reuseMilliseconds
            {
                return reply((known, free))
            }
            shard.askAll({ shard, reply in reply(ShardTotals(shard)) }) { (shards: [ShardTotals]) in
                let totals = BrokerTotals(shards, of: process, dataDirectory: self.identity.dataDirectory, at: now)
                self.lastTotals.withLock { $0 = totals.replicaCount > BrokerTotals.freshReplicaCountMax ? totals : nil }
                reply((totals, free))
            }
        }
    }
}
