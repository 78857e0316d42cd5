// SPDX-License-Identifier: Apache-2.0

/// Brings scattered memory into the processor's cache, by reading a word from each place.
///
/// With many partitions, an append finds none of its state in the cache. Its own reads would wait for memory one after
/// the other, because each reference count between them is a barrier. These reads are adjacent, and so overlap.
/// - SeeAlso: docs/decisions/0068-small-batches.md
@usableFromInline
package struct Preload {
    /// Has no meaning. The caller stores it, so that the compiler keeps the reads.
    @usableFromInline var sum = 0

    package init() {}

    @inlinable
    package mutating func add(_ word: Int) { sum &+= word }
}

extension PartitionLog {
    /// Reads what an append, its write and its entry of the journal are going to need.
    package func preload() -> Preload {
        var reads = Preload()
        let active = segments.count - 1
        reads.add(epochs.entries.count)
        reads.add(staging.entries.count)
        reads.add(unjournaled.pieceCount)
        reads.add(buffer?.room ?? 0)
        reads.add(configuration.indexIntervalByteCount)
        reads.add(configuration.producerCountMax)
        reads.add(Int(checkpointByteCount))
        reads.add(Int(synchronizing?.byteCount ?? 0))
        reads.add(Int(journalSteps.lastJournalPosition ?? 0))
        producers.preload(&reads)
        recent.preload(&reads)
        reads.add(segments[active].verified.ranges.count)
        reads.add(Int(segments[active].file?.rawValue ?? 0))
        reads.add(Int(segments[active].index?.offsets.last?.position ?? 0))
        reads.add(Int(segments[active].index?.times.last?.lastOffsetDelta ?? 0))
        return reads
    }
}
