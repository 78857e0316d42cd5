// SPDX-License-Identifier: Apache-2.0

package import Primitives
package import ShareGroups

/// What a read of one partition has found for a reader with a masked grant.
package struct MaskingRun: Sendable {
    package let partition: PartitionID
    let records: FetchedRecords
    /// The offset after the last batch.
    let nextOffset: Offset
    /// The bytes after which no further batch is masked.
    let room: Int
    /// The partition has the records below this, as far as the read knows.
    let logEnd: Offset
    /// The members of a share group cannot build a table from their share of the records, so they need no deletions.
    /// A withheld record goes to another member or becomes a dead letter, so they need no stand-ins either.
    var isForShareGroup = false

    package init(
        _ records: FetchedRecords, of partition: PartitionID, until nextOffset: Offset, room: Int = .max,
        highWatermark: Offset = .zero
    ) {
        logEnd = max(nextOffset, highWatermark)
        (self.records, self.partition, self.nextOffset, self.room) = (records, partition, nextOffset, room)
    }

    package init(_ delivery: ShareWatch.Delivery, of partition: PartitionID) {
        self.init(.bytes(delivery.bytes), of: partition, until: delivery.records.last?.offsets.upperBound ?? .zero)
        isForShareGroup = true
    }
}

/// What the reader may get of a `MaskingRun`: some of its first batches, or all.
package struct MaskedRun: Sendable {
    var records = FetchedRecords.none
    /// The offset after the last batch; zero without one.
    var nextOffset = Offset.zero
    /// The records that these batches have lost because they cannot be masked, ascending.
    var withheld: [Range<Offset>] = []
    /// Whether there are no batches for a cause that the client should learn of as a retriable error.
    package internal(set) var isDeferred = false

    /// Whether there are no batches because the response had no room, or the masks have just changed.
    package var isLeftOut: Bool { records.byteCount == 0 && !isDeferred }

    /// The read with these batches in place of its own.
    package func replacing(_ read: PartitionRead) -> Result<PartitionRead, ReadFailure> {
        guard !isDeferred else { return .failure(.notMasked) }
        var read = read
        (read.records, read.nextOffset, read.withheld) = (records, nextOffset, withheld)
        if isLeftOut { read.abortedTransactions = [] }
        return .success(read)
    }
}

extension ShareWatch.Delivery {
    /// Divides the acquired records into those that `masked` holds, those that it withholds, and those beyond its end.
    package func replaced(
        by masked: MaskedRun
    ) -> (delivery: Self?, withheld: [AcquiredRecords], unsent: [AcquiredRecords]) {
        guard case .bytes(let bytes) = masked.records else { return (nil, [], records) }
        var (sent, withheld, unsent): ([AcquiredRecords], [AcquiredRecords], [AcquiredRecords]) = ([], [], [])
        var gaps = masked.withheld[...]
        for acquired in records {
            var (next, end) = (acquired.offsets.lowerBound, min(acquired.offsets.upperBound, masked.nextOffset))
            while next < end {
                gaps = gaps.drop { $0.upperBound <= next }
                let gap = gaps.first?.clamped(to: next..<end) ?? end..<end
                if next < gap.lowerBound { sent.append(acquired.part(next..<gap.lowerBound)) }
                if !gap.isEmpty { withheld.append(acquired.part(gap)) }
                next = gap.upperBound
            }
            end = acquired.offsets.upperBound
            if next < end { unsent.append(acquired.part(next..<end)) }
        }
        return (sent.isEmpty ? nil : Self(records: sent, bytes: bytes), withheld, unsent)
    }
}
