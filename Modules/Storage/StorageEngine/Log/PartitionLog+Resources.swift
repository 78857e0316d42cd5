// SPDX-License-Identifier: Apache-2.0

package import Primitives
internal import RecordBatch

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

    /// Forgets the idle producers that wrote longest ago. Those that may still retry a batch stay, even beyond
    /// `countMax`, and so do those with an open transaction.
    package mutating func evictIdleProducers(downTo countMax: Int, at now: Timestamp) {
        pressure.evictedCount += producers.evict(downTo: countMax, before: ProducerPressure.idleEnd(at: now))
    }

    /// Forgets a mirror's producers. They write to its source, and a takeover forgets them anyway.
    ///
    /// - Returns: Their number.
    package mutating func evictMirroredProducers() -> Int { producers.forget() }

    /// Decides whether `append` takes the batches of producers that the log does not know.
    package mutating func admitNewProducers(_ admits: Bool) {
        if !admits, gate == nil { gate = ProducerGate() }
        gate?.isClosed = !admits
    }

    mutating func passGate(_ header: BatchHeader, at now: Timestamp) throws(AppendRefusal) {
        if gate?.hasEnded(at: now) == true { gate = nil }
        guard header.hasProducer, header.hasSequence, producers.state(of: header.producerID) == nil,
            gate?.admits(header, at: now) == false
        else { return }
        pressure.refusedCount += 1
        throw .tooManyProducers
    }

    package mutating func takePressure() -> ProducerPressure {
        defer { pressure = ProducerPressure() }
        return pressure
    }
}
