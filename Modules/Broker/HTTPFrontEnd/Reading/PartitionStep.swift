// SPDX-License-Identifier: Apache-2.0

package import KafkaProtocol
internal import MyelinClient
package import Primitives
package import RecordBatch

/// How far a reader has come in one partition.
package struct PartitionCursor: Equatable, Sendable {
    /// The next offset to read.
    package var offset: Offset
    /// The leader epoch of the batch before `offset`, by which a leader notices that it has lost that batch.
    package var epoch: LeaderEpoch
    /// Whether the reader has only begun at `offset`. The batch before it may then have an earlier epoch.
    package var isStart: Bool

    package static let zero = PartitionCursor(.zero)

    package init(_ offset: Offset, epoch: LeaderEpoch = .none, isStart: Bool = false) {
        (self.offset, self.epoch, self.isStart) = (offset, epoch, isStart)
    }
}

/// What a reader learns about a partition from one fetch.
package enum PartitionStep: Sendable {
    /// The committed batches up to `next`. The first may begin before the reader's offset.
    case batches([Batch], next: PartitionCursor)
    /// Retention has deleted the records up to `next`, which the reader has not had.
    case deleted(next: PartitionCursor)
    /// The partition has lost records that the reader has had, or has begun behind.
    case truncated(next: PartitionCursor)
    /// The log does not have the reader's offset, and the fetch does not tell why.
    case outOfRange
    case failed(String)

    package init(_ answer: FetchResponse.PartitionData, after cursor: PartitionCursor) {
        guard answer.errorCode == 0 else {
            let isOutOfRange = answer.errorCode == ErrorCode.offsetOutOfRange.rawValue
            self = isOutOfRange ? .outOfRange : .failed(Leaders.name(of: answer.errorCode))
            return
        }
        let partition = TopicPartition(topic: "topic", partition: PartitionIndex(answer.partitionIndex))
        switch Continuation(answer, of: partition, after: ReadPosition(offset: cursor.offset, epoch: cursor.epoch)) {
        case .batches(let batches, let next):
            let hasMoved = next.offset > cursor.offset
            self = .batches(batches, next: hasMoved ? PartitionCursor(next.offset, epoch: next.epoch) : cursor)
        case .diverged(let end) where cursor.isStart && end.offset >= cursor.offset:
            // The epoch in which the reader has begun never got a record, so nothing is lost.
            self = .batches([], next: PartitionCursor(cursor.offset, epoch: end.epoch))
        case .diverged(let end):
            self = .truncated(next: PartitionCursor(min(end.offset, cursor.offset), epoch: end.epoch, isStart: true))
        case .refused: self = .failed("a batch has a wrong checksum")
        }
    }

    /// Where the reader goes on; nil if it stays.
    package var next: PartitionCursor? {
        switch self {
        case .batches(_, let next), .deleted(let next), .truncated(let next): next
        case .outOfRange, .failed: nil
        }
    }
}

extension Records {
    /// - Throws: A `ReaderRefusal`, if the batch cannot be decompressed.
    init(_ batch: Batch, of partition: Int, using decompressor: Decompressor) throws {
        do { try self.init(batch, using: decompressor) } catch { throw Self.damage(batch.header, partition, error) }
    }

    mutating func next(of partition: Int) throws -> Record? {
        do { return try next() } catch { throw Self.damage(header, partition, error) }
    }

    private static func damage(_ header: BatchHeader, _ partition: Int, _ error: RecordsError) -> ReaderRefusal {
        ReaderRefusal(
            500, "The batch at offset \(header.baseOffset) of partition \(partition) is unreadable: \(error).")
    }
}
