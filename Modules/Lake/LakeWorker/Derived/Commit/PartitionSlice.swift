// SPDX-License-Identifier: Apache-2.0

internal import Derivation
package import MyelinClient
package import Primitives
package import RecordBatch

/// The fetched batches of one input partition that are not processed yet.
package struct PartitionSlice: Sendable {
    /// An `InputPartition.index`.
    package let index: Int32
    package private(set) var start: ReadPosition
    /// The first may begin before `start`. There are none if the log has only markers and aborted records here.
    package private(set) var batches: [Batch]
    package let end: ReadPosition
    /// The query leaves further records for the next slice.
    package var recordCountMax = Int.max

    /// The position of a reader that has processed all records before `offset`.
    package func position(before offset: Offset) -> ReadPosition {
        guard let last = batches.last, offset < last.header.nextOffset else { return end }
        guard offset > start.offset, let header = batches.last(where: { $0.header.baseOffset < offset })?.header else {
            return start
        }
        // The epoch is known only up to the end of that batch.
        return ReadPosition(offset: min(offset, header.nextOffset), epoch: header.partitionLeaderEpoch)
    }

    /// An estimate for a compacted batch that is processed in part.
    func recordCount(before offset: Offset) -> Int64 {
        batches.reduce(0) { sum, batch in
            let span =
                min(offset, batch.header.nextOffset).rawValue - max(start.offset, batch.header.baseOffset).rawValue
            return sum + min(max(span, 0), Int64(batch.header.recordCount))
        }
    }

    /// The slice without the batches from an offset on; nil if it has nothing before that.
    func ending(at offset: Offset) -> Self? {
        guard let first = batches.firstIndex(where: { $0.header.baseOffset >= offset }) else { return self }
        guard start.offset < offset else { return nil }
        let last = batches[..<first].last?.header
        var end = last.map { ReadPosition(offset: $0.nextOffset, epoch: $0.partitionLeaderEpoch) } ?? start
        // Markers or aborted records follow. Their epoch is known if the batches on both sides have the same.
        if end.offset < offset {
            end.offset = offset
            if end.epoch != batches[first].header.partitionLeaderEpoch { end.epoch = .none }
        }
        return Self(index: index, start: start, batches: Array(batches[..<first]), end: end)
    }

    /// Nil if nothing follows the position.
    func remainder(after position: ReadPosition) -> Self? {
        guard position != end else { return nil }
        var rest = self
        rest.start = position
        rest.batches.removeAll { $0.header.nextOffset <= position.offset }
        return rest
    }
}

/// What one transaction commits: the results of some records of an input partition, and the position after them.
package struct PartitionOutput: Sendable {
    var next: ReadPosition
    /// Set for the results of a retry, which leave the position where it is.
    var retried: RunOffset.Retried?
    private(set) var batches: [TopicPartition: [BatchBuilder]] = [:]

    package init(next: ReadPosition) { self.next = next }

    package mutating func append(_ record: Record, to partition: TopicPartition, batchByteCountMax: Int) {
        batches[partition, default: []].append(record, byteCountMax: batchByteCountMax)
    }

    func recordCount(in topic: String) -> Int64 {
        batches.filter { $0.key.topic == topic }.values.joined().reduce(0) { $0 + Int64($1.recordCount) }
    }
}
