// SPDX-License-Identifier: Apache-2.0

public import Primitives
internal import RecordBatch

/// Follows consecutive batches to tell which transactions are open after them. A log knows that only for its own end.
public struct TransactionTracker: Sendable {
    private var byProducer: [ProducerID: OpenTransaction]

    /// - Parameter open: The transactions that are open before the first batch.
    public init(after open: [OpenTransaction]) { byProducer = Dictionary(open.map { ($0.producerID, $0) }) { $1 } }

    /// In the order of their first offsets.
    public var open: [OpenTransaction] { byProducer.values.sorted { $0.firstOffset < $1.firstOffset } }

    /// Takes the next verified batches, up to those that end at `end`.
    public mutating func follow(_ bytes: SharedBytes, upTo end: Offset) {
        var batches = Batches(bytes)
        while let header = try? batches.next()?.header, header.nextOffset <= end {
            let id = header.producerID
            if header.isProducerReset {
                byProducer = [:]
            } else if header.isControl {
                byProducer[id] = nil
            } else if header.isTransactional, !header.isCompactedAway {
                byProducer[id] = OpenTransaction(
                    producerID: id, producerEpoch: header.producerEpoch,
                    firstOffset: byProducer[id]?.firstOffset ?? header.baseOffset, lastWrite: header.maxTimestamp)
            }
        }
    }
}
