// SPDX-License-Identifier: Apache-2.0

package import KafkaProtocol
package import Primitives
package import StorageEngine
package import Transport

/// Records found for a fetch, on their way to the connection's shard.
package enum FetchedRecords: Sendable {
    case none
    /// Records copied into memory, because they are small or had to be read from the device.
    case bytes(SharedBytes)
    /// Records in the page cache, which the connection sends with `sendfile`.
    case file(FileSlice)

    package var byteCount: Int {
        switch self {
        case .none: 0
        case .bytes(let bytes): bytes.count
        case .file(let slice): slice.byteCount
        }
    }
}

/// A range of a file. It has its own descriptor, because the log may close the file while the response is queued.
package struct FileSlice: Sendable {
    package let lease: DescriptorLease
    package let position: Int64
    package let byteCount: Int
}

/// What a read of one partition found.
package struct PartitionRead: Sendable {
    package var records = FetchedRecords.none
    /// The offset after the last batch of `records`.
    package var nextOffset = Offset.zero
    package var highWatermark: Offset
    package var lastStableOffset: Offset
    package var logStartOffset: Offset
    /// The aborted transactions whose records a `read_committed` consumer must skip.
    package var abortedTransactions: [AbortedTransaction] = []
    /// Where the client's log diverges from this one, if it does (KIP-595).
    package var divergence: EpochEnd?
    /// A replica nearer to the client, which it should read from instead (KIP-392).
    package var preferredReplica: NodeID?
    /// The records that masking has taken out of `records`, ascending.
    package var withheld: [Range<Offset>] = []

    /// What a consumer that has these records would be told if it fetched again at once.
    package var delivered: PartitionRead {
        PartitionRead(highWatermark: highWatermark, lastStableOffset: lastStableOffset, logStartOffset: logStartOffset)
    }

    /// The offsets that a consumer gets if it fetches from `start`. The last range may be empty.
    package func offsets(from start: Offset) -> [Range<Offset>] {
        var (ranges, next) = ([Range<Offset>](), start)
        for gap in withheld where gap.upperBound > next {
            if next < gap.lowerBound { ranges.append(next..<gap.lowerBound) }
            next = gap.upperBound
        }
        return ranges + [next..<max(next, nextOffset)]
    }
}

/// The properties of a reader that decide which replica serves it and how far it may read.
package struct RecordReader: Sendable, Equatable {
    let mayReadFollower: Bool
    /// Whether the reader stops at the last stable offset and needs the aborted transactions (`read_committed`).
    let readsCommitted: Bool
    /// The client's rack, if the client may be sent to a replica there.
    let rack: String?
    /// How long the reader waits for a busy disk. After that it gets an empty result.
    var deadline: Instant
    /// Whether the reader looks into the batches, so that a range of a file will not do.
    var needsBytes = false
    /// Whether the reader's connection can use `sendfile`, so that a large range of a file costs less than memory.
    package var takesFiles = false

    package init(mayReadFollower: Bool, readsCommitted: Bool = false, rack: String?, deadline: Instant = .distantFuture)
    {
        (self.mayReadFollower, self.readsCommitted) = (mayReadFollower, readsCommitted)
        (self.rack, self.deadline) = (rack, deadline)
    }

    /// A client, or this broker itself, that reads from leaders only.
    static let ofLeader = RecordReader(mayReadFollower: false, rack: nil)
}

/// Why a read of one partition gives no records.
package enum ReadFailure: Error, Sendable {
    case unknownPartition
    case unknownTopicID
    case unauthorized(ErrorCode)
    /// Another broker leads, and the client may not read from a follower.
    case notLeader
    /// This replica is a follower and does not have the offset yet.
    case offsetNotAvailable
    /// The records cannot be masked at the moment.
    case notMasked
    case fencedLeaderEpoch
    case unknownLeaderEpoch
    case log(ReadRefusal)
}
