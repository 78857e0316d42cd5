// SPDX-License-Identifier: Apache-2.0

internal import Primitives

extension Admin.PartitionLag {
    /// The number of records in a partition for which the group has no committed offset. Whether its consumers read
    /// them depends on `auto.offset.reset`. It is 0 if there is a commit, and nil if the leader did not answer.
    public var uncommittedRecordCount: Int64? {
        guard error == nil else { return nil }
        return committedOffset == nil ? highWatermark.distance(from: logStartOffset) : 0
    }
}

extension Admin.GroupLag {
    /// The partitions that have records but no commit, and their records. `recordLag` leaves them out.
    public var uncommitted: (partitionCount: Int, recordCount: Int64) {
        let counts = partitions.compactMap(\.uncommittedRecordCount).filter { $0 > 0 }
        return (counts.count, counts.clampedSum())
    }

    /// Partitions whose leader did not answer: left out of `recordLag`.
    public var unansweredPartitionCount: Int { partitions.count { $0.error != nil } }

    /// Sets the sums from the partitions.
    ///
    /// It makes one pass, since this module is not optimized and a listing has a partition for every committed offset.
    public mutating func sumUp() {
        var (isAnyBehind, isAnyLeftOut) = (false, false)
        var oldest: Int64?
        recordLag = 0
        for partition in partitions {
            if partition.uncommittedRecordCount ?? 1 > 0 { isAnyLeftOut = true }
            guard let lag = partition.recordLag else { continue }
            recordLag = recordLag.clampedPlus(lag)
            guard lag != 0 else { continue }
            isAnyBehind = true
            if let age = partition.timeLagMilliseconds, age > oldest ?? .min { oldest = age }
        }
        timeLagMilliseconds = isAnyBehind ? oldest ?? -1 : 0
        // A lag of 0 would say that nothing waits.
        if isAnyLeftOut, !isAnyBehind { (recordLag, timeLagMilliseconds) = (-1, -1) }
    }
}
