// SPDX-License-Identifier: Apache-2.0

package import Primitives
package import RecordBatch

/// Takes the batches of a `read_committed` fetch as clients do: an aborted transaction begins with its first offset and
/// ends with its marker.
package struct AbortFilter {
    private var coming: ArraySlice<(firstOffset: Offset, producer: ProducerID)>
    private var passedOver: Set<ProducerID> = []

    package init(_ aborted: [(firstOffset: Offset, producer: ProducerID)]) { coming = aborted.sorted { $0 < $1 }[...] }

    /// Whether the next batch of the fetch has records for the consumer.
    package mutating func shows(_ batch: Batch) -> Bool {
        let header = batch.header
        while let first = coming.first, first.firstOffset < header.nextOffset {
            passedOver.insert(first.producer)
            coming.removeFirst()
        }
        if header.isControl, EndTransactionMarker(batch)?.outcome == .aborted { passedOver.remove(header.producerID) }
        return !header.isControl && !header.isEmpty
            && !(header.isTransactional && passedOver.contains(header.producerID))
    }
}
