// SPDX-License-Identifier: Apache-2.0

package import Primitives
internal import StorageEngine
internal import Telemetry

/// What one shard counts: plain integers in flat arrays on its own thread. A copy is a snapshot.
package struct ShardMetrics: Sendable {
    /// The number of audit records that are not stored yet.
    package internal(set) var waitingAuditRecordCount = 0
    /// Record bytes handed to fetches: copied from the page cache, left in it for `sendfile`, read from the device.
    package internal(set) var readCachedByteCount: UInt64 = 0
    package internal(set) var readSendfileByteCount: UInt64 = 0
    package internal(set) var readColdByteCount: UInt64 = 0
    package internal(set) var failedReadCount: UInt64 = 0
    /// Bytes of the batches that wait for schema validation.
    package internal(set) var validatingByteCount = 0
    package internal(set) var forwarding = ForwardCounters()
    package private(set) var synchronizeLatency = Histograms(count: 1)
    package private(set) var recentSyncs = RecentSyncs()
    package internal(set) var failedSynchronizeCount: UInt64 = 0
    package internal(set) var journalWriteCount: UInt64 = 0
    package internal(set) var journalWaitCount: UInt64 = 0
    package private(set) var retentionByteCount: UInt64 = 0
    package private(set) var retentionSegmentCount: UInt64 = 0
    package internal(set) var recoveryNanoseconds: Int64 = 0
    package private(set) var recoveredByteCount: UInt64 = 0
    package private(set) var cutByteCount: UInt64 = 0
    /// The bytes and records that were appended to partitions that this shard no longer has.
    package private(set) var departedByteCount: UInt64 = 0
    package private(set) var departedRecordCount: UInt64 = 0
    /// Partitions of this shard whose log could not be opened.
    package internal(set) var unopened: [PartitionID: String] = [:]
    package internal(set) var tier = TierCounters()

    mutating func synchronized(afterNanoseconds nanoseconds: Int64, at now: Instant) {
        synchronizeLatency.observe(nanoseconds, in: 0)
        recentSyncs.note(nanoseconds: nanoseconds, at: now)
    }

    mutating func removed(_ decision: RetentionDecision) {
        retentionByteCount += UInt64(decision.byteCount)
        retentionSegmentCount += UInt64(decision.segments.count)
    }

    mutating func recovered(_ report: RecoveryReport) {
        recoveredByteCount += UInt64(report.scannedByteCount)
        cutByteCount += UInt64(report.cutByteCount)
    }

    /// Keeps the counts of a partition that leaves this shard, so that the totals do not go down.
    mutating func departed(_ partition: Partition) {
        departedByteCount += partition.traffic.appendedByteCount
        departedRecordCount += partition.traffic.appendedRecordCount
    }
}

/// Durations by bucket, several histograms in one array; the bounds are `Metric.histogramBounds`.
package struct Histograms: Sendable {
    private static let bounds = Metric.histogramBounds
    static let bucketCount = bounds.count + 1
    private var counts: [UInt64]
    private var sums: [Int64]

    package init(count: Int) {
        counts = Array(repeating: 0, count: count * Self.bucketCount)
        sums = Array(repeating: 0, count: count)
    }

    package mutating func observe(_ nanoseconds: Int64, in place: Int) {
        // There are few buckets and most values are small, so a linear search beats a binary one.
        let bounds = Self.bounds
        var bucket = 0
        while bucket < bounds.count, nanoseconds > bounds[bucket] { bucket += 1 }
        counts[place * Self.bucketCount + bucket] += 1
        sums[place] &+= max(0, nanoseconds)
    }

    /// Counts by bucket, not cumulative, and the sum of all durations.
    package subscript(place: Int) -> (counts: ArraySlice<UInt64>, sumNanoseconds: Int64) {
        (counts[place * Self.bucketCount..<(place + 1) * Self.bucketCount], sums[place])
    }
}
