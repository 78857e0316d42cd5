// SPDX-License-Identifier: Apache-2.0

public import Primitives

// A mirror that takes over appends a producer reset. The producer ids before it were handed out by another cluster, and
// this one will hand out the same numbers. Consumers skip it like any control batch.

extension BatchHeader {
    /// Whether the batch makes a replica forget all earlier producers.
    public var isProducerReset: Bool { isControl && !hasProducer }

    /// Whether the batch is a producer reset that first commits the transactions which are still open. A restore ends
    /// a log with one, after markers for all that were aborted.
    public var commitsOpenTransactions: Bool { isProducerReset && baseSequence == 0 }
}

extension BatchBuilder {
    /// Far from the types that Kafka uses, which count up from 0.
    private static let producerResetType: Int16 = 0x4d59

    /// A control batch without a producer. Its one record has the key of a control record, and a version as its value.
    public static func producerReset(timestamp: Timestamp, commitsOpenTransactions: Bool = false) -> Batch {
        var (key, value) = (ByteWriter(), ByteWriter())
        key.writeInt16(0)
        key.writeInt16(producerResetType)
        value.writeInt16(0)
        var builder = BatchBuilder()
        builder.isControl = true
        if commitsOpenTransactions { builder.producer.baseSequence = 0 }
        builder.append(timestamp: timestamp, key: key.shared, value: value.shared)
        return builder.build(using: Compressor())
    }
}
