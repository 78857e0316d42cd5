// SPDX-License-Identifier: Apache-2.0

package import Primitives

// What a log can give back without losing a record: preallocated space, descriptors and the states of producers.

extension PartitionLog {
    /// The preallocated bytes that `releaseSpace` would free. The smallest step stays, with the durability mark in it.
    package var spareByteCount: Int64 {
        guard case .open = state, !mustCut else { return 0 }
        let active = segments.count - 1
        let kept = max(configuration.preallocationByteCountMin, DurabilityMark.reachByteCount)
        return max(0, segments[active].reservedByteCount - segments[active].byteCount - kept)
    }

    /// - Returns: The number of bytes freed.
    package mutating func releaseSpace(on disk: any Disk) throws(DiskFault) -> Int64 {
        let active = segments.count - 1
        let spare = spareByteCount
        guard spare > 0, let file = segments[active].file else { return 0 }
        try disk.truncate(file, to: segments[active].reservedByteCount - spare)
        segments[active].reservedByteCount -= spare
        reservationStep = 0
        return spare
    }

    func allowParking(ofSegment number: Int, on disk: any Disk) {
        guard let file = segments[number].file else { return }
        let role: SegmentRole = number == segments.count - 1 ? .active : .closed
        disk.allowParking(file, at: path(segments[number], LogFiles.log), as: role)
    }

    /// Whether the next write will pin a descriptor. Bytes that are not durable in the file have pinned it already.
    package var needsDescriptor: Bool { segments[segments.count - 1].isDurable }

    package var producerCount: Int { producers.count }

    /// Forgets the producers that wrote longest ago, but none with an open transaction.
    ///
    /// - Parameter sparingActive: Whether producers that may still retry a batch stay, even beyond `countMax`.
    package mutating func evictProducers(downTo countMax: Int, sparingActive: Bool = false, at now: Timestamp) {
        let idleBefore = now.advanced(byMilliseconds: -ProducerEvictions.activeMilliseconds)
        evictions.idleCount += producers.evict(downTo: countMax, before: idleBefore)
        if !sparingActive { evictions.activeCount += producers.evict(downTo: countMax) }
    }

    package mutating func takeEvictions() -> ProducerEvictions {
        defer { evictions = ProducerEvictions() }
        return evictions
    }
}
