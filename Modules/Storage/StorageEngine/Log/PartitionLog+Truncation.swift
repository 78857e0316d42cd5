// SPDX-License-Identifier: Apache-2.0

public import Primitives
internal import RecordBatch

extension PartitionLog {
    /// Durably drops the batch that contains `offset` and all later ones. A wrong call discards acknowledged data.
    ///
    /// Used by a replica that has diverged from its leader, and by an operator who gives up the records after a damage.
    /// Producers and epochs revert to their state before that batch, and staged batches are dropped. A crash in the
    /// middle leaves the longer or the shorter log, never a hole. Blocks on the disk for five synchronizes and a read
    /// of one segment's headers, even while a submitted synchronize is in flight.
    ///
    /// If the segments up to `offset` are lost, nothing remains, and this is `resetDiscarding` to the log start.
    /// - Throws: `.disk` when nothing was dropped, or as `resetDiscarding`; `.failed` when it is not known what was.
    public mutating func truncateDiscarding(from offset: Offset, on disk: any Disk) throws(LogFault) {
        if (logStartOffset..<max(logStartOffset, segments[0].baseOffset)).contains(offset) {
            return try resetDiscarding(to: logStartOffset, on: disk)
        }
        try truncateSegments(from: offset, on: disk)
    }

    private mutating func truncateSegments(from offset: Offset, on disk: any Disk) throws(LogFault) {
        discardStaged()
        precondition(offset >= logStartOffset, "truncation to \(offset) before the log start \(logStartOffset)")
        guard offset < logEndOffset else { return }
        try settle(on: disk)
        try leaveJournal(on: disk)
        let keep = segmentNumber(holding: offset)
        let dropped = Array(segments[(keep + 1)...])
        do throws(DiskFault) { try openCheckedFile(ofSegment: keep, on: disk) } catch { throw .disk(error) }
        closeIndexFiles(ofSegment: keep, on: disk)
        closeAbortedFile(ofSegment: keep, on: disk)
        let before = self
        do throws(LogFault) {
            do throws(DiskFault) {
                try forget(from: offset, keeping: keep, on: disk)
            } catch { throw .disk(error) }
            // The truncation may have removed the last damage.
            try relearnProducers(on: disk)
            try writeCheckpointNow(isClean: false, on: disk)
        } catch {
            // If the shorter log's checkpoint was written, it is harmless: recovery scans the records after it.
            let attempt = self
            self = before
            state = attempt.state
            for number in 0..<keep { segments[number].file = attempt.segments[number].file }
            throw error
        }
        do throws(DiskFault) {
            try discard(dropped, behind: segments[keep].baseOffset, on: disk)
            // Make the removals durable first. A segment that reappeared after a shortened one would leave a hole.
            try disk.synchronizeDirectory(folder)
            guard let file = segments[keep].file else { preconditionFailure("the active segment has no file") }
            try disk.truncate(file, to: segments[keep].byteCount)
            segments[keep].reservedByteCount = segments[keep].byteCount
            try disk.synchronize(file)
        } catch {
            state = .failed(error)
            throw .failed(error)
        }
        allowParking(ofSegment: keep, on: disk)
    }

    /// Durably drops all records and restarts the log, empty, at `offset`. A wrong call discards acknowledged data.
    ///
    /// Used by a replica whose leader no longer has, or never had, the records that follow its own. Unless `offset` is
    /// 0, earlier producers count as forgotten, except those in `history`. After a crash in the middle, the log is
    /// unchanged, or empty at its old start, or empty at `offset`. Blocks on the disk.
    /// - Throws: `.disk` when the log is as before or empty at its old start; `.failed` when it is not known.
    public mutating func resetDiscarding(to offset: Offset, after history: LogHistory? = nil, on disk: any Disk)
        throws(LogFault)
    {
        try checkInService()
        precondition(offset >= .zero && offset <= LogFiles.offsetMax, "a log that begins at \(offset)")
        discardStaged()
        // Empty the log first, so that recovery cannot mistake old data for records after the new start.
        try truncateSegments(from: logStartOffset, on: disk)
        let isThere = writtenOffset == offset && logStartOffset == offset && segments.count == 1
        guard !isThere || !epochs.entries.isEmpty || history != nil else { return }
        try leaveJournal(on: disk)
        let before = self
        do throws(LogFault) { try beginAgain(at: offset, after: history, on: disk) } catch {
            guard case .disk(let fault) = error else { throw error }
            if segments[0].file != before.segments[0].file, let file = segments[0].file { disk.close(file) }
            // The checkpoint of the empty log at its old start is still valid, and space may be freed later.
            self = before
            // If synchronizing the folder failed, the new checkpoint is already in place and there is no way back.
            guard fault.isShortage, fault.operation != .synchronize else {
                state = .failed(fault)
                throw .failed(fault)
            }
            throw error
        }
        for segment in before.segments { closeFiles(of: segment, on: disk) }
        allowParking(ofSegment: 0, on: disk)
        do throws(DiskFault) {
            // The new checkpoint lists none of these segments, so recovery would also remove them.
            for base in try segmentsOnDisk(disk).reversed() where base != offset {
                try removeFiles(ofSegmentAt: base, on: disk)
            }
            try disk.synchronizeDirectory(folder)
        } catch {
            state = .failed(error)
            throw .failed(error)
        }
    }

    private func segmentsOnDisk(_ disk: any Disk) throws(DiskFault) -> [Offset] {
        try disk.list(folder).compactMap { LogFiles.offset(in: $0, LogFiles.log) }
    }

    /// Creates a first segment at `offset`, and a checkpoint that lists only that segment.
    private mutating func beginAgain(at offset: Offset, after history: LogHistory?, on disk: any Disk) throws(LogFault)
    {
        let inherited = history?.producerStates(before: offset)
        var fresh = Segment(baseOffset: offset)
        do throws(DiskFault) {
            let snapshot = path(fresh, LogFiles.snapshot)
            if disk.exists(snapshot) { try disk.remove(snapshot) }
            if let inherited { try LogFiles.overwrite(snapshot, with: ProducerSnapshot.encode(inherited), on: disk) }
            fresh.file = try disk.open(path(fresh, LogFiles.log), .createOrOpen)
        } catch { throw .disk(error) }
        (fresh.index, fresh.aborted) = (SegmentIndex(), [])
        (segments, loadedIndexes, damages) = ([fresh], [], [])
        (synchronizing, overlapping, catchingUp) = (nil, nil, nil)
        recent.forgetAll()
        mustCut = false
        revision += 1
        (epochs, producers) = (LeaderEpochs(), inherited ?? ProducerStates())
        // The same entry that remains when the log start moves to the log end.
        if let history { _ = epochs.note(history.lastEpoch, at: offset) }
        producers.hasForgotten = offset > .zero
        (unlearnedOffset, doubts) = (nil, [])
        (logStartOffset, logEndOffset, durableOffset, provenOffset) = (offset, offset, offset, offset)
        (cleanedOffset, committedOffset, snapshotStart) = (offset, offset, offset)
        if let file = fresh.file {
            do throws(DiskFault) { try disk.truncate(file, to: 0) } catch { throw .disk(error) }
        }
        try writeCheckpointNow(isClean: false, on: disk)
    }

    /// Reverts the in-memory state to what it was before the batch that contains `offset`.
    private mutating func forget(from offset: Offset, keeping keep: Int, on disk: any Disk) throws(DiskFault) {
        var states = try producersBefore(segment: keep, on: disk)
        var kept = try retrace(segment: keep, before: offset, noting: &states, on: disk)
        kept.file = segments[keep].file
        kept.firstAppend = kept.byteCount == 0 ? .none : segments[keep].firstAppend
        kept.reservedByteCount = segments[keep].reservedByteCount
        kept.durableByteCount = kept.byteCount
        kept.verified = segments[keep].verified
        kept.verified.remove(kept.byteCount..<max(kept.byteCount, segments[keep].byteCount))
        segments.removeSubrange(keep...)
        segments.append(kept)
        producers = states
        revision += 1
        epochs.truncate(from: kept.nextOffset)
        damages.removeAll { $0.offsets.upperBound > kept.nextOffset }
        if let unlearnedOffset, unlearnedOffset >= kept.nextOffset { self.unlearnedOffset = nil }
        // If the damage is truncated away, the transaction in doubt is simply open again.
        doubts.removeAll { $0.upperBound >= kept.nextOffset }
        loadedIndexes.removeAll { $0 >= kept.baseOffset }
        recent.forgetAll()
        (logEndOffset, durableOffset) = (kept.nextOffset, kept.nextOffset)
        provenOffset = min(provenOffset, kept.nextOffset)
        cleanedOffset = min(cleanedOffset, kept.nextOffset)
        committedOffset = min(committedOffset, kept.nextOffset)
        snapshotStart = min(snapshotStart, kept.nextOffset)
        logStartOffset = min(logStartOffset, kept.nextOffset)
        // A synchronize in flight must not count for bytes that are later written in place of the truncated ones.
        synchronizing = synchronizing?.covering(atMost: kept)
        overlapping = overlapping?.covering(atMost: kept)
        catchingUp = catchingUp?.covering(atMost: kept)
    }

    /// Removes the dropped segments and any misplaced files that recovery found, so that none reappears after the new
    /// end.
    private func discard(_ dropped: [Segment], behind base: Offset, on disk: any Disk) throws(DiskFault) {
        for segment in dropped { closeFiles(of: segment, on: disk) }
        for found in try segmentsOnDisk(disk).reversed() where found > base {
            try removeFiles(ofSegmentAt: found, on: disk)
        }
    }

    func removeFiles(ofSegmentAt base: Offset, on disk: any Disk) throws(DiskFault) {
        for suffix in LogFiles.ofSegment {
            let path = path(LogFiles.name(base, suffix))
            if disk.exists(path) { try disk.remove(path) }
        }
    }
}

extension PartitionLog.Synchronizing {
    /// What this synchronize still covers after a truncation. Bytes written later at the same positions are not
    /// covered.
    ///
    /// Returns nil if its segment was removed, because a later segment may get the same base offset.
    func covering(atMost segment: Segment) -> Self? {
        guard self.segment <= segment.baseOffset else { return nil }
        var result = self
        guard self.segment == segment.baseOffset else { return result }
        result.byteCount = min(byteCount, segment.byteCount)
        result.offset = min(offset, segment.nextOffset)
        return result
    }
}

// MARK: The end

extension PartitionLog {
    /// Closes the files of all segments but the active one, and drops their indexes. No slice may be in use.
    ///
    /// The broker does not call this. Tests do, to make the log open its files again.
    package mutating func closeColdFiles(on disk: any Disk) {
        for number in segments.indices.dropLast() where segments[number].isDurable {
            closeIndexFiles(ofSegment: number, on: disk)
            closeAbortedFile(ofSegment: number, on: disk)
            if let file = segments[number].file { disk.close(file) }
            (segments[number].file, segments[number].index, segments[number].aborted) = (nil, nil, nil)
        }
        loadedIndexes.removeAll()
    }

    /// Synchronizes everything, cuts reserved space and marks the log clean. Staged batches are written first.
    ///
    /// Blocks on the disk. A failed log only has its files closed; recovery determines what it holds.
    ///
    /// - Parameter isWhole: Pass false if the log may have lost records. The next start then treats it as crashed.
    public mutating func close(on disk: any Disk, isWhole: Bool = true) throws(LogFault) {
        guard state != .closed else { return }
        defer {
            closeFiles(on: disk)
            state = .closed
        }
        guard case .open = state else { return }
        try writeStaged(on: disk)
        let active = segments.count - 1
        guard let file = segments[active].file else { preconditionFailure("the active segment has no file") }
        do throws(DiskFault) {
            if mustCut { try cutBack(on: disk) }
            // Truncate before the synchronize, so that it covers the new size.
            if segments[active].reservedByteCount > segments[active].byteCount {
                try disk.truncate(file, to: segments[active].byteCount)
                segments[active].reservedByteCount = segments[active].byteCount
            }
        } catch { throw .disk(error) }
        // The log never held a record, so neither it nor its folder needs to survive a crash.
        guard folderIsDurable || logEndOffset > .zero else { return }
        try settle(on: disk)
        // The key does no harm if it stays, and the next start removes it.
        if let key = journalKey.take() { try? disk.remove(path(LogFiles.name(ofKey: key))) }
        let isNews = writtenOffset != checkpointOffset || committedOffset > checkpointCommittedOffset
        guard isNews || checkpointIsClean != isWhole else { return }
        try writeCheckpointNow(isClean: isWhole, on: disk)
    }

    func closeFiles(on disk: any Disk) {
        for segment in segments { closeFiles(of: segment, on: disk) }
        for removed in removedFiles { if let file = removed.file { disk.close(file) } }
    }

    private func closeFiles(of segment: Segment, on disk: any Disk) {
        if let file = segment.file { disk.close(file) }
        if let files = segment.indexFiles {
            disk.close(files.offsets)
            disk.close(files.times)
        }
        if let file = segment.abortedFile { disk.close(file) }
    }

    /// Closes the files and renames the folder to `<folder>.<topic id>-delete`, or with another suffix.
    ///
    /// - Returns: The new name. Pass it to `submitRemove` only after synchronizing the parent directory, so that a
    ///   crash cannot leave half of the files under the old name.
    public mutating func markDeleted(as suffix: String? = nil, on disk: any Disk) throws(LogFault) -> String {
        abandon(on: disk)
        let name = LogDirectory.setAside(folder, of: partition.topic, as: suffix ?? LogDirectory.deletedSuffix)
        do throws(DiskFault) {
            try disk.rename(folder, to: name)
        } catch { throw .disk(error) }
        folder = name
        return name
    }
}
