// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// Why a log rejected a batch. Nothing was staged.
public enum AppendRefusal: Error, Hashable, Sendable {
    /// An earlier synchronize or repair of this log failed. The log must be reopened.
    case failed(DiskFault)
    case closed
    /// The sequence does not follow the producer's last one. Kafka: OUT_OF_ORDER_SEQUENCE_NUMBER.
    case outOfOrderSequence(ProducerID, expected: Int32, received: Int32)
    /// A transactional batch reuses a sequence of a finished transaction, or continues one that this log does not know.
    /// Kafka: UNKNOWN_PRODUCER_ID, after which clients abort and continue.
    case unknownProducer(ProducerID, received: Int32, logStart: Offset)
    /// The log does not know the producer, and the broker has no room for its state. The producer may retry.
    case tooManyProducers
    /// The log does not know the producer, and has evicted one that may have written this very batch.
    case mayRepeatEvictedBatch
    /// A newer incarnation of the producer has written. Kafka: INVALID_PRODUCER_EPOCH.
    case invalidProducerEpoch(ProducerID, current: ProducerEpoch, received: ProducerEpoch)
    /// The producer has an open transaction here, but the batch is not transactional. Kafka: INVALID_TXN_STATE.
    case transactionIsOpen(ProducerID, since: Offset)
    /// A newer coordinator has written a marker of this producer. Kafka: TRANSACTION_COORDINATOR_FENCED.
    case transactionCoordinatorFenced(ProducerID, current: Int32, received: Int32)
    /// The log ends at this offset, not where the producer expects. END_OFFSET_CHANGED, which is not a Kafka error
    /// code.
    case endOffsetChanged(Offset)
    /// The batch is larger than a segment, or than replication can carry. Kafka: RECORD_LIST_TOO_LARGE.
    case batchTooLarge(byteCount: Int, segmentByteCountMax: Int64)
    /// The log already holds records of a newer leader. Kafka: NOT_LEADER_OR_FOLLOWER.
    case staleLeaderEpoch(current: LeaderEpoch, received: LeaderEpoch)
}

/// Why a log rejected batches copied from another replica. None of them was staged.
public enum ReplicatedAppendRefusal: Error, Equatable, Sendable {
    /// An earlier synchronize or repair of this log failed. The log must be reopened.
    case failed(DiskFault)
    case closed
    /// The bytes are not whole batches with valid checksums. The position is relative to the first byte given.
    case malformed(DecodeError)
    /// The first batch does not start at the log end offset, or there is a gap or overlap between two batches.
    case notContiguous(expected: Offset, received: Offset)
    /// A batch has an older leader epoch than the batch before it.
    case staleLeaderEpoch(current: LeaderEpoch, received: LeaderEpoch)
    /// The batch is larger than 2 GiB, the most that a segment can address.
    case batchTooLarge(byteCount: Int, segmentByteCountMax: Int64)
}

/// Why a read failed.
public enum ReadRefusal: Error, Hashable, Sendable {
    /// Kafka: OFFSET_OUT_OF_RANGE.
    case offsetOutOfRange(logStart: Offset, logEnd: Offset)
    /// Finding the batch needs bytes that are not in the page cache. Submit a read of this range, and try again on a
    /// `WarmedDisk` when it has completed.
    case cold(FileID, position: Int64, byteCount: Int)
    /// The batch lies in a corrupt range. Kafka: KAFKA_STORAGE_ERROR.
    case damaged(LogDamage)
    case disk(DiskFault)
    case closed
}

/// A corrupt or missing range of bytes inside a log.
public struct LogDamage: Error, Hashable, Sendable {
    /// The raw values are stored in the file `checkpoint`.
    public enum Evidence: UInt8, Hashable, Sendable {
        /// There is no plausible batch header at this position.
        case noBatch = 0
        /// The batch's checksum does not match its bytes.
        case checksumMismatch = 1
        /// The batch's offset or leader epoch does not fit its position in the log.
        case wrongPlace = 2
        /// The bytes are all zero: the space was reserved, but the write never reached the device.
        case zeros = 3
        /// The file is shorter than it should be.
        case missing = 4
    }

    /// Base offset of the segment.
    public let segment: Offset
    /// First bad byte in the segment's file.
    public let position: Int64
    /// The number of bytes up to the next intact batch, or to the end of the segment.
    public let byteCount: Int64
    /// The unreadable offsets, up to the next intact batch.
    public let offsets: Range<Offset>
    public let evidence: Evidence

    public init(segment: Offset, position: Int64, byteCount: Int64, offsets: Range<Offset>, evidence: Evidence) {
        self.segment = segment
        self.position = position
        self.byteCount = byteCount
        self.offsets = offsets
        self.evidence = evidence
    }
}

/// Why maintenance of a log did not succeed.
public enum LogFault: Error, Hashable, Sendable {
    /// This operation failed, and the log is unchanged.
    case disk(DiskFault)
    /// The log is out of service until it is opened again.
    case failed(DiskFault)
    case closed

    /// Whether the disk rejected the operation for a reason other than a temporary shortage.
    package var isRefusal: Bool {
        if case .disk(let fault) = self { return !fault.isShortage }
        return false
    }
}

/// Why a partition folder could not be opened. Its files are as they were.
public enum OpenFault: Error, Equatable, Sendable {
    case disk(DiskFault)
    /// The folder belongs to an older or newer topic of the same name.
    case foreignPartition(expected: PartitionID, found: TopicID)
    /// `partition.metadata` is not what this version writes.
    case unreadable(file: String, DecodeError)

    /// Whether the folder is unusable in a way that retrying will not fix.
    package var isRefusal: Bool {
        switch self {
        case .disk(let fault): !fault.isShortage
        case .foreignPartition: false
        case .unreadable: true
        }
    }
}
