// SPDX-License-Identifier: Apache-2.0

import CShims

/// Brings memory into the processor's cache while other work goes on.
///
/// With many partitions, an append finds none of its state in the cache. Its own reads and writes would wait for memory
/// one after the other, because each reference count between them is a barrier.
/// - SeeAlso: docs/contributing/decisions/0068-small-batches.md
@usableFromInline
package enum Prefetch {
    /// What an array's storage has before its elements: the type, the reference count, the count and the capacity.
    @inlinable static var headerByteCount: Int { 32 }

    @usableFromInline
    package static func memory(at address: UInt, byteCount: Int) { myelin_prefetch(address, byteCount) }

    /// Fetches the count of `array` and some of its elements, which need not exist yet. Neither reads nor retains it.
    @inlinable @inline(__always)
    package static func elements<Element>(of array: borrowing [Element], from first: Int = 0, count: Int = 1) {
        let (storage, stride) = (unsafe unsafeBitCast(array, to: UInt.self), MemoryLayout<Element>.stride)
        if first > 0 { memory(at: storage, byteCount: headerByteCount) }
        let skipped = first > 0 ? headerByteCount + first * stride : 0
        memory(at: storage &+ UInt(skipped), byteCount: headerByteCount + count * stride)
    }
}

// These functions change nothing. They take the log `inout`, because Swift would otherwise retain what they look at.
extension Prefetch {
    /// Fetches what `append` is going to need. Call this before the batch is validated.
    package static func forAppend(to log: inout PartitionLog) {
        elements(of: log.segments, count: 2)
        elements(of: log.epochs.entries)
        elements(of: log.staging.entries)
        log.producers.prefetch()
        log.buffer?.prefetchOwner()
    }

    /// Fetches what the write of a staged batch and its entry of the journal are going to need.
    static func forWrite(of byteCount: Int, to log: inout PartitionLog) {
        let active = log.segments.count - 1
        log.buffer?.prefetchRoom(byteCount: byteCount)
        log.unjournaled.prefetch()
        log.journalSteps.prefetch()
        log.recent.prefetch()
        elements(of: log.segments[active].verified.ranges)
        log.segments[active].index?.prefetch()
    }
}
