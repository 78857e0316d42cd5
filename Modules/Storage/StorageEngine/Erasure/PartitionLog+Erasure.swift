// SPDX-License-Identifier: Apache-2.0

package import Primitives

/// Where an erasure stands in a log.
package struct LogErasure: Sendable {
    package let rule: ErasureRule
    /// The segments before this offset are done.
    package var next = Offset.zero
    fileprivate let revision: Int
}

extension PartitionLog {
    /// Closes the active segment if the rule reaches into it, and writes the checkpoint that `replace` needs. Blocks on
    /// the disk.
    package mutating func beginErasure(
        _ rule: ErasureRule, at now: Timestamp, on disk: any Disk
    ) throws(LogFault) -> LogErasure {
        try checkInService()
        let active = segments[segments.count - 1]
        if active.baseOffset < min(rule.end, logEndOffset) {
            try settle(on: disk)
            if segments[segments.count - 1].byteCount > 0 {
                do throws(DiskFault) {
                    try beginSegment(at: logEndOffset, snapshot: ProducerSnapshot.encode(producers), on: disk)
                } catch { throw fault(error) }
            }
        }
        let closed = segments.dropLast()
        // No checkpoint lists a segment that lies wholly before the log start, so such a one is taken out of service.
        if closed.contains(where: { $0.nextOffset >= checkpointOffset || $0.nextOffset <= logStartOffset }) {
            try advanceLogStart(to: logStartOffset, at: now, on: disk)
        }
        return LogErasure(rule: rule, revision: revision)
    }

    /// Whether the log was neither truncated nor repaired since the erasure began. Otherwise it must begin again.
    package func stillHolds(_ erasure: LogErasure) -> Bool { erasure.revision == revision }

    /// Plans the pass over the next segment, including its records before the log start; nil after the last.
    ///
    /// - Throws: `.damaged` while the segment is known to be corrupt, since nothing can be said of those bytes.
    package mutating func nextPass(of erasure: LogErasure, on disk: any Disk) throws(CompactionFault) -> SegmentErasure?
    {
        guard let number = segments.dropLast().firstIndex(where: { $0.nextOffset > erasure.next }),
            segments[number].baseOffset < erasure.rule.end
        else { return nil }
        if let damage = damages.first(where: { $0.segment == segments[number].baseOffset }) { throw .damaged(damage) }
        do throws(DiskFault) { try loadAborted(ofSegment: number, on: disk) } catch { throw .disk(error) }
        // The pass loads the segment from the device into the page cache, so readers must verify it again.
        segments[number].verified = VerifiedRanges()
        var rule = erasure.rule
        if rule.keys.areCollected {
            do throws(DiskFault) { rule.keys.aborted = try aborted(overlappingSegment: number, on: disk) } catch {
                throw .disk(error)
            }
        }
        return SegmentErasure(of: segments[number], in: self, rule)
    }

    /// A transaction is listed with the segment of its marker, which may be any later one.
    private mutating func aborted(overlappingSegment first: Int, on disk: any Disk) throws(DiskFault)
        -> [AbortedTransaction]
    {
        let end = segments[first].nextOffset
        var found: [AbortedTransaction] = []
        for number in first..<segments.count where found.last?.lastStableOffset ?? .zero < end {
            try loadAborted(ofSegment: number, on: disk)
            found += segments[number].aborted ?? []
        }
        return found.filter { $0.firstOffset < end }
    }

    /// The paths of the files in the folder that may hold records, and are no segments of the log.
    package func leftovers(on disk: any Disk) throws(DiskFault) -> [String] {
        let bases = Set(segments.map(\.baseOffset))
        return try disk.list(folder).filter { name in
            if let base = LogFiles.offset(in: name, LogFiles.log) { return !bases.contains(base) }
            return [LogFiles.log + LogFiles.deleted, LogFiles.log + LogFiles.cleaned, LogFiles.swap]
                .contains(where: name.hasSuffix)
        }.map { path($0) }
    }

    /// Makes the removal of leftovers durable, so that a power cut brings none back.
    package mutating func finishErasure(on disk: any Disk) throws(LogFault) {
        try checkInService()
        do throws(DiskFault) { try synchronizeFolder(on: disk) } catch { throw fault(error) }
    }
}
