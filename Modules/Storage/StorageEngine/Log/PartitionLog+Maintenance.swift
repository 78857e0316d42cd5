// SPDX-License-Identifier: Apache-2.0

public import Primitives
internal import RecordBatch

// MARK: Retention

extension PartitionLog {
    /// An active segment that lies wholly below the log start is replaced only from this size on. Rolling costs a few
    /// synchronizes, and some clients trim every partition twice a minute.
    private static let trimmedByteCountMin: Int64 = 1 << 20

    /// Decides which segments exceed `retention.ms` or `retention.bytes` or lie before the log start, up to `bound`.
    ///
    /// A segment is as old as its newest record. The active segment is removed too if all its records are too old, if
    /// `retention.bytes` is 0, or if it is large and lies wholly before the log start.
    /// - Parameter bound: Usually the high watermark.
    public func retention(at now: Timestamp, below bound: Offset) -> RetentionDecision {
        var excess = configuration.retentionByteCount.map { byteCount - $0 } ?? 0
        var decision = RetentionDecision(segments: [], byteCount: 0, newLogStart: logStartOffset)
        for segment in segments where segment.byteCount > 0 {
            guard segment.nextOffset <= bound else { break }
            let isTooMuch = segment.byteCount <= excess || isOversized(segment)
            guard isTooOld(segment, at: now) || isTooMuch || isTrimmed(segment) else { break }
            excess -= segment.byteCount
            decision = RetentionDecision(
                segments: decision.segments + [segment.baseOffset], byteCount: decision.byteCount + segment.byteCount,
                newLogStart: max(logStartOffset, segment.nextOffset))
        }
        return decision
    }

    /// Such a segment is from before the limit was set. In a quiet log it would stay for ever.
    private func isOversized(_ segment: Segment) -> Bool {
        guard configuration.removesOversizedSegments, let limit = configuration.retentionByteCount else { return false }
        return segment.byteCount > max(limit, configuration.segmentByteCountMax)
    }

    private func isTrimmed(_ segment: Segment) -> Bool {
        let isActive = segment.baseOffset == segments[segments.count - 1].baseOffset
        return segment.nextOffset <= logStartOffset && (!isActive || segment.byteCount >= Self.trimmedByteCountMin)
    }

    private func isTooOld(_ segment: Segment, at now: Timestamp) -> Bool {
        guard let retention = configuration.retentionMilliseconds else { return false }
        // If its records have no usable timestamp, a segment is as old as its first append.
        let newest = max(segment.largestTimestamp.timestamp, .none)
        let age = newest == .none ? segment.firstAppend : newest
        return age != .none && age.advanced(byMilliseconds: retention) < now
    }

    /// Begins a new segment if the decision removes the active one, unless batches are staged for that.
    package mutating func rollIfRemoved(by decision: RetentionDecision, on disk: any Disk) throws(LogFault) {
        try checkInService()
        if decision.segments.contains(segments[segments.count - 1].baseOffset) { try roll(on: disk) }
    }

    /// Begins a new segment without an append, unless the active one is empty or batches are staged for it.
    package mutating func roll(on disk: any Disk) throws(LogFault) {
        try checkInService()
        guard !hasStaged, segments[segments.count - 1].baseOffset < logEndOffset else { return }
        do throws(DiskFault) {
            try beginSegment(at: logEndOffset, snapshot: ProducerSnapshot.encode(producers), on: disk)
        } catch { throw fault(error) }
    }

    /// Durably advances the log start offset (DeleteRecords). It never moves backwards or past `logEndOffset`.
    ///
    /// Segments that lie wholly before it are taken out of service. Blocks on the disk; `beginCheckpoint` does not.
    public mutating func advanceLogStart(to offset: Offset, at now: Timestamp, on disk: any Disk) throws(LogFault) {
        try settle(on: disk)
        let before = (logStartOffset, epochs)
        logStartOffset = max(logStartOffset, min(offset, logEndOffset))
        epochs.truncate(before: logStartOffset)
        do throws(LogFault) { try writeCheckpointNow(isClean: false, on: disk) } catch {
            (logStartOffset, epochs) = before
            throw error
        }
        try dropSegmentsBeforeStart(at: now, on: disk)
    }

    /// - Precondition: The stored checkpoint has the log's start.
    mutating func dropSegmentsBeforeStart(at now: Timestamp, on disk: any Disk) throws(LogFault) {
        do throws(DiskFault) {
            while segments.count > 1, segments[0].nextOffset <= logStartOffset { try dropFirst(at: now, on: disk) }
        } catch { throw .disk(error) }
        damages.removeAll { $0.offsets.upperBound <= logStartOffset && $0.segment < segments[0].baseOffset }
        doubts.removeAll { $0.upperBound <= logStartOffset }
    }

    private mutating func dropFirst(at now: Timestamp, on disk: any Disk) throws(DiskFault) {
        closeIndexFiles(ofSegment: 0, on: disk)
        closeAbortedFile(ofSegment: 0, on: disk)
        let base = segments[0].baseOffset
        try retire(base, at: now, keepingOpen: segments[0].file, on: disk)
        segments.removeFirst()
        loadedIndexes.removeAll { $0 == base }
        recent.forgetAll()
    }

    /// Renames a segment's files to `.deleted`; readers that have the file open go on undisturbed.
    mutating func retire(
        _ base: Offset, at now: Timestamp, keepingOpen file: FileID? = nil, on disk: any Disk
    ) throws(DiskFault) {
        for suffix in LogFiles.ofSegment {
            let path = path(LogFiles.name(base, suffix))
            guard disk.exists(path) else { continue }
            try disk.rename(path, to: path + LogFiles.deleted)
            removedFiles.append(
                RemovedFile(
                    path: path + LogFiles.deleted, since: now, file: suffix == LogFiles.log ? file : nil))
        }
    }

    /// When the next removed file is due for `purgeRemoved`; nil if there is none.
    public var nextPurge: Timestamp? {
        removedFiles.first?.since.advanced(byMilliseconds: configuration.fileDeleteDelayMilliseconds)
    }

    /// The total size of the `.deleted` files that are still on disk.
    public func removedByteCount(on disk: any Disk) -> Int64 {
        removedFiles.reduce(0) { $0 + LogFiles.byteCount(of: $1.path, on: disk) }
    }

    /// Submits the deletion of files that have been `.deleted` for `file.delete.delay.ms`.
    ///
    /// - Parameter nextTicket: Returns a ticket for each submission. The caller may ignore their completions.
    public mutating func purgeRemoved(at now: Timestamp, on disk: any Disk, nextTicket: () -> DiskTicket) {
        let delay = configuration.fileDeleteDelayMilliseconds
        while let first = removedFiles.first, first.since.advanced(byMilliseconds: delay) <= now {
            if let file = first.file { disk.close(file) }
            disk.submitRemove(first.path, ticket: nextTicket())
            removedFiles.removeFirst()
        }
    }
}
