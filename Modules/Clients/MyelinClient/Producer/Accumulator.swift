// SPDX-License-Identifier: Apache-2.0

internal import DequeModule
package import Primitives
package import RecordBatch

/// Records that wait to be sent, in batches, by partition.
///
/// A batch grows while the previous batch of its partition is in flight. A single record is thus sent at once and heavy
/// traffic is sent in full batches, without a linger setting.
package struct Accumulator<Receipt> {
    package struct OpenBatch {
        package var builder: BatchBuilder
        package let byteCountMax: Int
        package let receipt: Receipt
    }

    package let batchByteCountMax: Int
    package let codec: Codec
    package let isTransactional: Bool
    private var queues: [TopicPartition: Deque<OpenBatch>] = [:]
    /// The reduced batch size of each topic that has rejected a batch as too large.
    private var smallerByteCountMax: [String: Int] = [:]
    /// The total uncompressed size of all batches not yet released.
    package private(set) var byteCount = 0

    package init(batchByteCountMax: Int, codec: Codec, isTransactional: Bool = false) {
        self.batchByteCountMax = batchByteCountMax
        self.codec = codec
        self.isTransactional = isTransactional
    }

    package var isEmpty: Bool { queues.isEmpty }

    /// Adds a record to the last batch of its partition, or to a new one when that has no room.
    ///
    /// - Parameter makeReceipt: called for a new batch.
    /// - Returns: the batch's receipt and the record's place in the batch.
    package mutating func append(
        _ record: Record, to partition: TopicPartition, makeReceipt: () -> Receipt
    ) -> (receipt: Receipt, place: Int) {
        var queue = queues.removeValue(forKey: partition) ?? []
        defer { queues[partition] = queue }
        let last = queue.count - 1
        if last >= 0, hasRoom(for: record, in: queue[last]) {
            let before = queue[last].builder.uncompressedByteCount
            queue[last].builder.append(record)
            byteCount += queue[last].builder.uncompressedByteCount - before
            return (queue[last].receipt, Int(queue[last].builder.recordCount) - 1)
        }
        var builder = BatchBuilder(codec: codec, isTransactional: isTransactional)
        builder.append(record)
        byteCount += builder.uncompressedByteCount
        let receipt = makeReceipt()
        queue.append(OpenBatch(builder: builder, byteCountMax: byteCountMax(of: partition.topic), receipt: receipt))
        return (receipt, 0)
    }

    /// Whether the record would fit into a batch that is already waiting.
    package func hasRoom(for record: Record, in partition: TopicPartition) -> Bool {
        queues[partition]?.last.map { hasRoom(for: record, in: $0) } ?? false
    }

    private func hasRoom(for record: Record, in batch: OpenBatch) -> Bool {
        batch.builder.hasRoom(for: record, below: batch.byteCountMax)
    }

    /// How large a batch of a topic may become, before compression.
    package func byteCountMax(of topic: String) -> Int { smallerByteCountMax[topic] ?? batchByteCountMax }

    /// Halves a topic's batch size after it rejected a batch of `byteCount` bytes. This lasts for the producer's
    /// lifetime.
    package mutating func shrinkBatches(of topic: String, below byteCount: Int) {
        smallerByteCountMax[topic] = min(byteCountMax(of: topic), byteCount / 2)
    }

    /// Takes the oldest batch of a partition; nil when there is none. It counts in `byteCount` until `release`.
    package mutating func popOldest(of partition: TopicPartition) -> OpenBatch? {
        guard var queue = queues.removeValue(forKey: partition) else { return nil }
        let first = queue.popFirst()
        if !queue.isEmpty { queues[partition] = queue }
        return first
    }

    /// Stops counting a taken batch in `byteCount`.
    package mutating func release(_ batch: OpenBatch) { byteCount -= batch.builder.uncompressedByteCount }
}

extension BatchBuilder {
    package func hasRoom(for record: Record, below byteCountMax: Int) -> Bool {
        uncompressedByteCount + record.byteCountMax <= byteCountMax
    }
}

extension Record {
    /// An upper bound on the record's uncompressed size in a batch: its contents plus the longest possible varints.
    package var byteCountMax: Int {
        let fields = (key?.count ?? 0) + (value?.count ?? 0)
        return headers.reduce(fields + 35) { $0 + $1.key.count + ($1.value?.count ?? 0) + 10 }
    }
}
