// SPDX-License-Identifier: Apache-2.0

internal import Metering
internal import Primitives

/// What went through a replica since it was opened, for metrics, balancing and chargeback.
package struct PartitionTraffic {
    /// What this broker wrote as the leader, duplicates not counted.
    package private(set) var appendedByteCount: UInt64 = 0
    private(set) var appendedRecordCount: UInt64 = 0
    private(set) var appendedBatchCount: UInt64 = 0
    /// Record bytes handed to fetches.
    package internal(set) var fetchedByteCount: UInt64 = 0
    /// Measured while this broker leads, and reset when a follower becomes the leader.
    package internal(set) var rates = PartitionRates()
    /// Present only while this broker leads the partition and usage is counted.
    var meter: WriteMeter?
    /// Told when `meter` sees a new producer. Nil exactly when `meter` is.
    unowned(safe) var usage: ShardMeter?

    /// Counts a written append, and returns whether `meter` has seen its producer for the first time.
    mutating func count(_ written: PendingRequests.Staged) -> Bool {
        guard written.byteCount > 0 else { return false }
        appendedByteCount += UInt64(written.byteCount)
        appendedRecordCount += UInt64(written.recordCount)
        appendedBatchCount += 1
        return meter?.appended(
            byteCount: written.byteCount, recordCount: written.recordCount, endingAt: written.nextOffset,
            by: written.terms.principal) ?? false
    }

    mutating func sampleRates(at now: Instant) {
        rates.sample(appended: appendedByteCount, fetched: fetchedByteCount, at: now)
    }

    mutating func endMetering() { (meter, usage) = (nil, nil) }
}
