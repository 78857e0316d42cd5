// SPDX-License-Identifier: Apache-2.0

public import Primitives
internal import RecordBatch

// MARK: Planning

extension PartitionLog {
    /// How much of the log is compacted; nil if its topic is not a compacted one.
    ///
    /// Counts only closed segments that lie below `bound` and are older than `min.compaction.lag.ms`.
    /// - Parameter bound: The last stable offset.
    public func compactionStatus(at now: Timestamp, below bound: Offset) -> CompactionStatus? {
        compactionStatus(at: now, below: bound, through: .init(.max))
    }

    private func compactionStatus(
        at now: Timestamp, below bound: Offset, through last: Offset
    ) -> CompactionStatus? {
        guard let settings = configuration.compaction else { return nil }
        let firstDirty = min(max(cleanedOffset, segments[0].baseOffset), writtenOffset)
        var end = segments[0].baseOffset
        var (cleanByteCount, dirtyByteCount): (Int64, Int64) = (0, 0)
        var isOverdue = false
        for segment in segments.dropLast() {
            guard segment.nextOffset <= bound, segment.nextOffset <= last, segment.isDurable,
                isOldEnough(segment, at: now, settings)
            else { break }
            end = segment.nextOffset
            if segment.nextOffset <= firstDirty {
                cleanByteCount += segment.byteCount
            } else {
                dirtyByteCount += segment.byteCount
                let age = segment.firstAppend.advanced(byMilliseconds: settings.lagMillisecondsMax)
                isOverdue = isOverdue || segment.firstAppend != .none && age < now
            }
        }
        let ratio = Double(dirtyByteCount) / Double(max(1, dirtyByteCount + cleanByteCount))
        return CompactionStatus(
            firstDirty: min(firstDirty, end), end: end, cleanByteCount: cleanByteCount, dirtyByteCount: dirtyByteCount,
            isOverdue: isOverdue, isDue: dirtyByteCount > 0 && (isOverdue || ratio > settings.dirtyRatioMin))
    }

    /// Whether the active segment has a record older than `max.compaction.lag.ms`. No pass reaches that record until
    /// the segment is closed, and on a quiet topic no append closes it.
    package func compactionNeedsRoll(at now: Timestamp) -> Bool {
        guard let settings = configuration.compaction, case .open = state else { return false }
        let first = segments[segments.count - 1].firstAppend
        return first != .none && first.advanced(byMilliseconds: settings.lagMillisecondsMax) < now
    }

    private func isOldEnough(
        _ segment: Segment, at now: Timestamp, _ settings: CompactionConfiguration
    ) -> Bool {
        guard settings.lagMillisecondsMin > 0 else { return true }
        let newest = max(segment.largestTimestamp.timestamp, segment.firstAppend)
        return newest.advanced(byMilliseconds: settings.lagMillisecondsMin) <= now
    }

    /// Whether closed segments need a checkpoint before they can be compacted. Only checkpointed segments are replaced,
    /// so that recovery never scans a segment in the middle of a replacement.
    public var compactionNeedsCheckpoint: Bool {
        guard configuration.compaction != nil, segments.count > 1 else { return false }
        return segments[segments.count - 2].nextOffset > checkpointOffset
    }

    /// Plans a pass over the log's dirty segments; nil if there is nothing to compact.
    ///
    /// - Parameters:
    ///   - bound: The last stable offset.
    ///   - aborted: `abortedTransactions` from the log's start to `bound`.
    ///   - secret: Two unpredictable random numbers that seed the key hash.
    ///   - purges: If false, tombstones and markers stay although their delete horizon has passed.
    ///   - hold: Age is measured this long before `now`. New delete horizons still count from `now`.
    /// - Throws: `.damaged` while any data that the pass would read is known to be corrupt.
    public mutating func beginCompaction(
        at now: Timestamp, below bound: Offset, aborted: [AbortedTransaction], limits: CompactionLimits,
        secret: (UInt64, UInt64), purges: Bool = true, holdMilliseconds hold: Int64 = 0
    ) throws(CompactionFault) -> LogCompaction? {
        let now = now.advanced(byMilliseconds: -hold)
        guard case .open = state,
            let status = compactionStatus(at: now, below: bound, through: checkpointOffset),
            status.dirtyByteCount > 0
        else { return nil }
        if let damage = damages.first(where: { $0.offsets.lowerBound < status.end }) { throw .damaged(damage) }
        let sources = segments.dropLast().filter { $0.nextOffset <= status.end }.map {
            CompactionSource(
                baseOffset: $0.baseOffset, nextOffset: $0.nextOffset, byteCount: $0.byteCount,
                firstAppend: $0.firstAppend)
        }
        // The pass loads these segments from the device into the page cache, so readers must verify them again.
        for number in sources.indices { segments[number].verified = VerifiedRanges() }
        return LogCompaction(
            self, status, sources: sources, aborted: aborted, limits: limits, secret: secret, purges: purges, at: now,
            holdMilliseconds: hold)
    }
}

// MARK: Bounds

extension PartitionLog {
    var isEmpty: Bool { logStartOffset == logEndOffset }

    var vouchesForBounds: Bool {
        boundsAreStored && (configuration.compaction != nil || compactionBounds.compactedEnd > .zero)
    }

    /// Declares that the records from `end` on are no longer part of the partition, so that the log is whole without
    /// them. This takes effect even if it cannot be stored.
    package mutating func lowerCompactionBounds(to end: Offset, on disk: any Disk) throws(LogFault) {
        guard compactionBounds.compactedEnd > end else { return }
        compactionBounds = compactionBounds.lowered(to: end)
        boundsAreStored = false
        try store(compactionBounds, on: disk)
    }

    /// Takes on the bounds of a replica whose batches are about to be appended.
    package mutating func inherit(_ source: CompactionBounds, on disk: any Disk) throws(LogFault) {
        guard source.compactedEnd > logEndOffset else { return }
        let bounds = compactionBounds.raised(to: source)
        if bounds != compactionBounds { try store(bounds, on: disk) }
    }

    /// An earlier release compacts without keeping the bounds, so it may have purged anything that was committed.
    mutating func recoverBounds(_ checkpoint: LogCheckpoint?, on disk: any Disk) throws(DiskFault) {
        let bytes = try LogFiles.read(path(LogFiles.compactionBounds), on: disk)
        let stored = bytes.flatMap { CompactionBounds(decoding: $0) }
        compactionBounds = stored ?? CompactionBounds()
        let mayBeCompacted = configuration.compaction != nil || exchangeCount > 0 && cleanedOffset > logStartOffset
        guard bytes != nil && stored == nil || checkpoint?.vouchesForBounds == false && mayBeCompacted else { return }
        let end = checkpoint == nil ? logEndOffset : max(committedOffset, cleanedOffset)
        compactionBounds = compactionBounds.raised(to: CompactionBounds(unknownBelow: end))
        guard compactionBounds != stored else { return }
        // A log must open on a full disk too. Its checkpoints then do not vouch for the bounds.
        do throws(DiskFault) { try write(compactionBounds, on: disk) } catch {
            guard error.operation != .synchronize || error.target != folder else { throw error }
            boundsAreStored = false
        }
    }

    /// The bounds are durable before the exchange is, so a crash can only leave them too high.
    private mutating func raiseBounds(for cleaned: CleanedSegment, on disk: any Disk) throws(LogFault) {
        var bounds = compactionBounds.raised(to: cleaned.bounds)
        if cleaned.bounds.purgedEnd > .zero { bounds.purgeCount += 1 }
        if bounds != compactionBounds || !boundsAreStored { try store(bounds, on: disk) }
    }

    private mutating func store(_ bounds: CompactionBounds, on disk: any Disk) throws(LogFault) {
        try checkInService()
        do throws(DiskFault) { try write(bounds, on: disk) } catch { throw fault(error) }
    }

    private mutating func write(_ bounds: CompactionBounds, on disk: any Disk) throws(DiskFault) {
        try LogFiles.replace(path(LogFiles.compactionBounds), with: bounds.encoded, on: disk)
        try synchronizeFolder(on: disk)
        compactionBounds = bounds
        boundsAreStored = true
    }
}

// MARK: Exchange

extension PartitionLog {
    /// Durably replaces the source segments with a cleaned segment. Reads of the old files that are in progress can
    /// continue for `file.delete.delay.ms`.
    ///
    /// The checkpoint is the commit point. Until the checkpoint that names the new segment is durable, recovery drops
    /// the new file; after that, recovery completes the exchange. Blocks on the disk to write one small file and to
    /// synchronize directory entries.
    /// - Returns: False, after removing the new files, if the log was truncated or the sources were deleted meanwhile.
    /// - Throws: `.disk` if the log is unchanged; `.failed` if its state is unknown until it is reopened.
    public mutating func replace(
        with cleaned: CleanedSegment, at now: Timestamp, on disk: any Disk
    ) throws(LogFault) -> Bool {
        try checkInService()
        guard let range = range(of: cleaned), var checkpoint = try storedCheckpoint(on: disk),
            checkpoint.exchange(cleaned)
        else {
            removeCleaned(cleaned, on: disk)
            return false
        }
        do throws(LogFault) {
            try leaveJournal(on: disk)
            try raiseBounds(for: cleaned, on: disk)
        } catch {
            removeCleaned(cleaned, on: disk)
            throw error
        }
        checkpoint.isClean = false
        checkpoint.exchangeCount = exchangeCount + 1
        checkpoint.vouchesForBounds = vouchesForBounds
        let log = path(LogFiles.name(cleaned.baseOffset, LogFiles.log))
        let swap = path(LogFiles.swapName(cleaned.baseOffset, exchange: exchangeCount + 1))
        do throws(DiskFault) {
            if !cleaned.keepsMarkers { try removeSnapshots(before: cleaned.nextOffset, on: disk) }
            try disk.rename(log + LogFiles.cleaned, to: swap)
            do throws(DiskFault) {
                try writeReplacing(checkpoint, on: disk)
            } catch {
                try withdraw(swap, unless: error, on: disk)
                removeCleaned(cleaned, on: disk)
                throw error
            }
        } catch { throw fault(error) }
        do throws(DiskFault) {
            try putInPlace(cleaned, from: swap, of: range, at: now, on: disk)
        } catch {
            state = .failed(error)
            throw .failed(error)
        }
        return true
    }

    /// Durably records a finished pass. The pass is ignored if the log was truncated after it began.
    public mutating func finish(_ compaction: LogCompaction, on disk: any Disk) throws(LogFault) {
        try checkInService()
        guard compaction.revision == revision, compaction.end > cleanedOffset else { return }
        cleanedOffset = compaction.end
        // After a crash before the next checkpoint the pass is done again, with the same outcome.
        guard var checkpoint = try storedCheckpoint(on: disk) else { return }
        checkpoint.isClean = false
        checkpoint.cleanedOffset = cleanedOffset
        do throws(DiskFault) { try writeReplacing(checkpoint, on: disk) } catch { throw fault(error) }
    }

    /// Whether none of the pass's input was truncated or deleted since it began. Otherwise its faults are meaningless.
    public func stillHolds(_ compaction: LogCompaction) -> Bool {
        compaction.revision == revision && segments[0].baseOffset <= compaction.begin
    }

    /// Records the damage that ended a pass, so that it gets repaired. Only the start of `found` is used. Blocks on the
    /// disk.
    public mutating func note(_ found: LogDamage, on disk: any Disk) throws(DiskFault) {
        guard let number = segments.firstIndex(where: { $0.baseOffset == found.segment }) else { return }
        let start = RecentPositions.Place(
            offset: found.offsets.lowerBound, segment: found.segment, position: found.position)
        if try !holdsBatch(start, inSegment: number, on: disk) {
            _ = try noteDamage(metAt: start.position, from: start, inSegment: number, on: disk)
        }
    }

    /// The indexes of the source segments; nil if any of them has changed since the pass began.
    private func range(of cleaned: CleanedSegment) -> Range<Int>? {
        guard cleaned.revision == revision,
            let first = segments.firstIndex(where: { $0.baseOffset == cleaned.baseOffset }),
            // Damage that readers found meanwhile refers to positions in the old file.
            !damages.contains(where: { $0.offsets.overlaps(cleaned.baseOffset..<cleaned.nextOffset) })
        else { return nil }
        let range = first..<first + cleaned.sources.count
        guard range.upperBound < segments.count,
            zip(segments[range], cleaned.sources).allSatisfy({
                $0.baseOffset == $1.baseOffset && $0.nextOffset == $1.nextOffset && $0.byteCount == $1.byteCount
            })
        else { return nil }
        return range
    }

    private func storedCheckpoint(on disk: any Disk) throws(LogFault) -> LogCheckpoint? {
        do throws(DiskFault) { return try readCheckpoint(on: disk) } catch { throw .disk(error) }
    }

    private mutating func writeReplacing(_ checkpoint: LogCheckpoint, on disk: any Disk) throws(DiskFault) {
        // A checkpoint captured earlier lists only the old segments.
        pendingCheckpoint = nil
        try LogFiles.replace(path(LogFiles.checkpoint), with: checkpoint.encoded, on: disk)
        try synchronizeFolder(on: disk)
        exchangeCount = checkpoint.exchangeCount
        checkpointIsClean = false
        checkpointByteCount = checkpoint.segments.reduce(0) { $0 + $1.byteCount }
    }

    /// An old producer snapshot may list transactions as open whose markers the pass has removed. Without the snapshot,
    /// the producer state at that offset is rebuilt from the batches.
    private mutating func removeSnapshots(before end: Offset, on disk: any Disk) throws(DiskFault) {
        for segment in segments where segment.baseOffset >= snapshotStart && segment.baseOffset < end {
            let path = path(segment, LogFiles.snapshot)
            if disk.exists(path) { try disk.remove(path) }
        }
        snapshotStart = max(snapshotStart, end)
    }

    /// Undoes the first step of an exchange whose checkpoint was not written. If the checkpoint may have been written,
    /// the outcome is unknown and the log fails.
    private mutating func withdraw(
        _ swap: String, unless fault: DiskFault, on disk: any Disk
    ) throws(DiskFault) {
        guard fault.operation != .synchronize || fault.target != folder else {
            state = .failed(fault)
            throw fault
        }
        do throws(DiskFault) { try disk.remove(swap) } catch {
            state = .failed(error)
            throw error
        }
    }

    /// Removes the files of a segment that does not go into service.
    package func removeCleaned(_ cleaned: CleanedSegment, on disk: any Disk) {
        for suffix in LogFiles.cleanedSuffixes {
            let path = path(LogFiles.name(cleaned.baseOffset, suffix)) + LogFiles.cleaned
            guard disk.exists(path) else { continue }
            // Recovery removes any file that cannot be removed now.
            do throws(DiskFault) { try disk.remove(path) } catch { continue }
        }
    }

    /// The first source's log file is renamed before the others. Recovery without a checkpoint relies on that order to
    /// tell how far the exchange got.
    private mutating func putInPlace(
        _ cleaned: CleanedSegment, from swap: String, of range: Range<Int>, at now: Timestamp, on disk: any Disk
    ) throws(DiskFault) {
        for number in range {
            closeIndexFiles(ofSegment: number, on: disk)
            closeAbortedFile(ofSegment: number, on: disk)
        }
        let name = path(LogFiles.name(cleaned.baseOffset, ""))
        try retireLog(cleaned.baseOffset, at: now, keepingOpen: segments[range.lowerBound].file, on: disk)
        segments[range.lowerBound].file = nil
        for number in range.dropFirst() {
            try retire(segments[number].baseOffset, at: now, keepingOpen: segments[number].file, on: disk)
            segments[number].file = nil
        }
        for suffix in [LogFiles.index, LogFiles.timeIndex, LogFiles.transactionIndex] {
            if disk.exists(name + suffix + LogFiles.cleaned) {
                try disk.rename(name + suffix + LogFiles.cleaned, to: name + suffix)
            } else if disk.exists(name + suffix) {
                try disk.remove(name + suffix)
            }
        }
        try disk.rename(swap, to: name + LogFiles.log)
        let bases = segments[range].map(\.baseOffset)
        var segment = Segment(cleaned.checkpointEntry)
        segment.aborted = cleaned.aborted
        segment.verified.add(0..<cleaned.byteCount)
        segments.replaceSubrange(range, with: [segment])
        loadedIndexes.removeAll { bases.contains($0) }
        // Cached positions in the old files are invalid in the new one.
        recent.forgetAll()
    }

    /// Renames the log of a segment whose other files are replaced, not removed.
    private mutating func retireLog(
        _ base: Offset, at now: Timestamp, keepingOpen file: FileID?, on disk: any Disk
    ) throws(DiskFault) {
        let log = path(LogFiles.name(base, LogFiles.log))
        try disk.rename(log, to: log + LogFiles.deleted)
        removedFiles.append(RemovedFile(path: log + LogFiles.deleted, since: now, file: file))
    }
}

extension CleanedSegment {
    var checkpointEntry: LogCheckpoint.SegmentEntry {
        LogCheckpoint.SegmentEntry(
            baseOffset: baseOffset, nextOffset: nextOffset, byteCount: byteCount, largestTimestamp: largestTimestamp,
            firstAppend: firstAppend, entryCounts: entryCounts,
            aborted: AbortedIndex.summary(of: AbortedIndex.encode(aborted)))
    }
}

extension LogCheckpoint {
    /// Replaces the sources' entries with the cleaned segment. Returns false if the checkpoint does not list them all.
    mutating func exchange(_ cleaned: CleanedSegment) -> Bool {
        guard let first = segments.firstIndex(where: { $0.baseOffset == cleaned.baseOffset }) else {
            // The sources may all lie below the checkpoint's log start offset.
            return false
        }
        let range = first..<first + cleaned.sources.count
        guard range.upperBound <= segments.count,
            zip(segments[range], cleaned.sources).allSatisfy({
                $0.baseOffset == $1.baseOffset && $0.nextOffset == $1.nextOffset && $0.byteCount == $1.byteCount
            })
        else { return false }
        segments.replaceSubrange(range, with: [cleaned.checkpointEntry])
        return true
    }
}
