// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import RecordBatch

extension PartitionLog {
    /// Restores the log's state from its files. Recovery is idempotent.
    mutating func recover(isKnownOwner: Bool, knownStart: Offset?, at now: Timestamp, on disk: any Disk)
        throws(OpenFault)
    {
        try identify(isKnownOwner: isKnownOwner, on: disk)
        do throws(DiskFault) {
            let names = try disk.list(folder)
            try clearAway(names, at: now, on: disk)
            var checkpoint = try readCheckpoint(on: disk)
            try settleExchanges(names, &checkpoint, at: now, on: disk)
            let bases = try disk.list(folder).compactMap { LogFiles.offset(in: $0, LogFiles.log) }
            try adopt(checkpoint, bases, knownStart: knownStart, on: disk)
            try scan(bases, after: checkpoint, at: now, on: disk)
            try recoverBounds(checkpoint, on: disk)
            try finishRecovery(checkpoint, on: disk)
            try cutLostSector(on: disk)
            try releaseDescriptor(on: disk)
        } catch {
            closeFiles(on: disk)
            throw .disk(error)
        }
    }

    /// Checks that the folder belongs to this partition, or creates it.
    ///
    /// A new folder becomes durable only with its first record (`makeNamesDurable`). The cluster metadata knows which
    /// partitions exist, so losing the folder in an earlier crash loses nothing that was acknowledged.
    private mutating func identify(isKnownOwner: Bool, on disk: any Disk) throws(OpenFault) {
        let metadata: SharedBytes?
        do throws(DiskFault) {
            if !disk.exists(folder) { try disk.createDirectory(folder) }
            metadata = try LogFiles.read(path(LogFiles.partitionMetadata), on: disk)
            let names = try disk.list(folder)
            if PartitionMetadata.isUnfinished(metadata), !names.contains(LogFiles.checkpoint) {
                // A crash before the first synchronize leaves such a folder, also of an older topic with this name. So
                // does an operator who deletes the file, and then the records were acknowledged.
                if try !LogDirectory.holdsBatch(folder, on: disk) {
                    for name in names where LogFiles.areOfLog(name) { try disk.remove(path(name)) }
                } else if !isKnownOwner {
                    recovery.strayFolder = try LogDirectory.setAsideUnowned(folder, on: disk)
                    try disk.createDirectory(folder)
                }
                return try writeOwner(on: disk)
            }
        } catch { throw .disk(error) }
        do throws(OpenFault) { try checkOwner(metadata) } catch {
            // Fall back on the checkpoint, which also names the partition and has a checksum.
            let isOurs: Bool
            do throws(DiskFault) {
                isOurs = try readCheckpoint(on: disk) != nil
                if isOurs { try writeOwner(on: disk) }
            } catch { throw .disk(error) }
            guard isOurs else { throw error }
        }
    }

    private func checkOwner(_ metadata: SharedBytes?) throws(OpenFault) {
        let topic: TopicID
        do throws(DecodeError) { topic = try PartitionMetadata.decode(metadata ?? .empty) } catch {
            throw .unreadable(file: LogFiles.partitionMetadata, error)
        }
        guard topic == partition.topic else { throw .foreignPartition(expected: partition, found: topic) }
    }

    private func writeOwner(on disk: any Disk) throws(DiskFault) {
        try LogFiles.overwrite(
            path(LogFiles.partitionMetadata), with: PartitionMetadata.encode(partition.topic), on: disk)
    }

    /// Removes old keys and the files of interrupted replacements, and queues the `.deleted` files for deletion.
    private mutating func clearAway(_ names: [String], at now: Timestamp, on disk: any Disk) throws(DiskFault) {
        for name in names {
            if name.hasSuffix(LogFiles.temporary) || name.hasSuffix(LogFiles.cleaned) || LogFiles.isKey(name) {
                try disk.remove(path(name))
            }
            if name.hasSuffix(LogFiles.deleted) { removedFiles.append(RemovedFile(path: path(name), since: now)) }
        }
    }

    /// Completes each segment exchange that the checkpoint has committed, and discards the others.
    private mutating func settleExchanges(
        _ names: [String], _ checkpoint: inout LogCheckpoint?, at now: Timestamp, on disk: any Disk
    ) throws(DiskFault) {
        for name in names {
            guard let (base, number) = LogFiles.exchange(in: name) else { continue }
            let log = path(LogFiles.name(base, LogFiles.log))
            let isDecided = checkpoint.map { number <= $0.exchangeCount } ?? !disk.exists(log)
            guard isDecided else {
                try disk.remove(path(name))
                continue
            }
            for suffix in LogFiles.cleanedSuffixes where disk.exists(path(LogFiles.name(base, suffix))) {
                try disk.remove(path(LogFiles.name(base, suffix)))
            }
            guard let entry = checkpoint?.segments.firstIndex(where: { $0.baseOffset == base }) else {
                // Either the segment was trimmed away since, or there is no checkpoint and the scan will decide.
                if checkpoint == nil { try disk.rename(path(name), to: log) } else { try disk.remove(path(name)) }
                continue
            }
            // Remove the other sources first, because the scan that follows treats every log file as a segment.
            if let end = checkpoint?.segments[entry].nextOffset {
                let others = names.compactMap { LogFiles.offset(in: $0, LogFiles.log) }.filter { $0 > base && $0 < end }
                for other in others { try retire(other, at: now, on: disk) }
            }
            try disk.rename(path(name), to: log)
            checkpoint?.segments[entry].entryCounts = .init(offsets: .max, times: .max)
        }
    }

    /// Returns nil if the checkpoint is absent or invalid, in which case recovery scans the whole log.
    func readCheckpoint(on disk: any Disk) throws(DiskFault) -> LogCheckpoint? {
        guard let bytes = try LogFiles.read(path(LogFiles.checkpoint), on: disk) else { return nil }
        do throws(DecodeError) {
            let checkpoint = try LogCheckpoint(decoding: bytes)
            return checkpoint.partition == partition ? checkpoint : nil
        } catch { return nil }
    }

    /// Loads the state stored in the checkpoint.
    private mutating func adopt(
        _ checkpoint: LogCheckpoint?, _ bases: [Offset], knownStart: Offset?, on disk: any Disk
    ) throws(DiskFault) {
        guard let checkpoint else {
            logStartOffset = bases.first.map { min($0, knownStart ?? $0) } ?? .zero
            return try restoreProducers(before: logStartOffset, on: disk)
        }
        folderIsDurable = true
        logStartOffset = checkpoint.logStartOffset
        // A killed process may have renamed the checkpoint without making that durable. A trim to its start is answered
        // at once from now on, so a power cut must not bring the earlier checkpoint back.
        if !checkpoint.isClean, let first = bases.first, first < logStartOffset {
            try disk.synchronizeDirectory(folder)
        }
        (cleanedOffset, exchangeCount) = (checkpoint.cleanedOffset, checkpoint.exchangeCount)
        committedOffset = min(checkpoint.committedOffset, checkpoint.endOffset)
        checkpointCommittedOffset = checkpoint.committedOffset
        unlearnedOffset = checkpoint.unlearnedOffset
        damages = checkpoint.damages
        for entry in checkpoint.epochs { _ = epochs.note(entry.epoch, at: entry.startOffset) }
        do throws(DecodeError) {
            producers = try ProducerSnapshot.decode(checkpoint.producers, before: checkpoint.endOffset)
        } catch {
            producers.hasForgotten = true
        }
        for entry in checkpoint.segments {
            if bases.contains(entry.baseOffset) {
                segments.append(Segment(entry))
                if passesOverDamage(entry) { segments[segments.count - 1].abortedSummary = nil }
            } else if entry.nextOffset > logStartOffset {
                note(
                    LogDamage(
                        segment: entry.baseOffset, position: 0, byteCount: entry.byteCount,
                        offsets: entry.baseOffset..<entry.nextOffset, evidence: .missing))
            }
        }
        durableOffset = checkpoint.segments.last?.nextOffset ?? logStartOffset
        recovery.wasClean = checkpoint.isClean
    }

    /// Whether a segment's aborted transactions were collected while skipping damage. They must then be rebuilt,
    /// because that also restores `doubts`, which is not stored.
    private func passesOverDamage(_ entry: LogCheckpoint.SegmentEntry) -> Bool {
        guard let unlearnedOffset else { return false }
        return damages.contains { $0.segment == entry.baseOffset && $0.offsets.upperBound > unlearnedOffset }
    }

    /// Without a checkpoint, restores the producers from the snapshot at the start of the first segment.
    private mutating func restoreProducers(before offset: Offset, on disk: any Disk) throws(DiskFault) {
        guard offset > .zero else { return }
        producers.hasForgotten = true
        guard let bytes = try LogFiles.read(path(LogFiles.name(offset, LogFiles.snapshot)), on: disk) else { return }
        do throws(DecodeError) { producers = try ProducerSnapshot.decode(bytes, before: offset) } catch { return }
    }

    /// Reads what was written after the checkpoint, segment by segment.
    private mutating func scan(
        _ bases: [Offset], after checkpoint: LogCheckpoint?, at now: Timestamp, on disk: any Disk
    ) throws(DiskFault) {
        logEndOffset = max(durableOffset, logStartOffset)
        if let last = checkpoint?.segments.last, segments.last?.baseOffset == last.baseOffset {
            try openActive(on: disk)
            try scanTail(at: now, on: disk)
        }
        let known = checkpoint?.segments.last?.baseOffset ?? Offset(-1)
        for base in bases where base > known { try scanWhole(base, at: now, on: disk) }
        for base in bases where base <= known && !segments.contains(where: { $0.baseOffset == base }) {
            // The checkpoint has already dropped this segment below the log start; the crash only prevented the rename.
            try retire(base, at: now, on: disk)
        }
    }

    /// Opens the last segment's file and index; rebuilds the index when its files do not fit.
    private mutating func openActive(on disk: any Disk) throws(DiskFault) {
        let number = segments.count - 1
        let file = try disk.open(path(segments[number], LogFiles.log), .readWrite)
        segments[number].file = file
        segments[number].reservedByteCount = try disk.size(of: file)
        guard segments[number].reservedByteCount >= segments[number].byteCount else {
            // Bytes that were durable are gone: find out what is left.
            segments[number].byteCount = 0
            segments[number].nextOffset = segments[number].baseOffset
            segments[number].durableByteCount = 0
            segments[number].index = SegmentIndex()
            // The file also lists markers that were lost. If it is invalid, the list is rebuilt after the scan.
            segments[number].aborted = try storedAborted(ofSegment: number, on: disk)
            return
        }
        segments[number].index = try loadedIndex(ofSegment: number, on: disk)
        try loadAborted(ofSegment: number, on: disk)
    }

    private mutating func scanWhole(_ base: Offset, at now: Timestamp, on disk: any Disk) throws(DiskFault) {
        var segment = Segment(baseOffset: base)
        let file = try disk.open(path(segment, LogFiles.log), .readWrite)
        var isKept = false
        defer { if !isKept { disk.close(file) } }
        segment.reservedByteCount = try disk.size(of: file)
        var scanner = SegmentScanner(file, base: segment.baseOffset, byteCount: segment.reservedByteCount)
        if base != logEndOffset || logEndOffset < logStartOffset {
            // This file follows a gap or was left by an undone write, so keep it only if it holds a batch. Use the
            // checkpoint's epoch: one learned by the scan may have a flipped bit, and must not cause a file's removal.
            let vouched = epochs.epoch(before: durableOffset)
            let first = try scanner.nextBatch(after: -1, from: base, epoch: vouched, on: disk)
            guard first != nil, base > logEndOffset else {
                if first == nil { return try removeFiles(ofSegmentAt: base, on: disk) }
                // Its offsets overlap an earlier segment. The log never writes that, so report damage and keep the
                // file.
                return note(
                    LogDamage(
                        segment: base, position: 0, byteCount: segment.reservedByteCount, offsets: base..<base,
                        evidence: .wrongPlace))
            }
            noteGap(before: base)
        }
        if !segments.isEmpty { try endSegment(on: disk) }
        (segment.file, segment.index, segment.aborted, segment.nameIsDurable) = (file, SegmentIndex(), [], false)
        isKept = true
        segments.append(segment)
        if segments.count > 1 { try releaseDescriptor(ofScanned: segments.count - 2, on: disk) }
        logEndOffset = base
        try scanTail(at: now, on: disk)
    }

    /// Scans the last segment from the bytes known so far.
    private mutating func scanTail(at now: Timestamp, on disk: any Disk) throws(DiskFault) {
        let number = segments.count - 1
        guard let file = segments[number].file else { preconditionFailure("a segment to scan has no file") }
        var scanner = SegmentScanner(
            file, base: segments[number].baseOffset, byteCount: segments[number].reservedByteCount)
        if scanner.byteCount > segments[number].byteCount {
            scanner.endOfData = disk.endOfData(in: file, from: segments[number].byteCount)
        }
        while true {
            let position = segments[number].byteCount
            let next = segments[number].nextOffset
            // Below the recovery point, use the checkpoint's epoch for this offset, because the latest began later.
            let epoch = next < durableOffset ? epochs.epoch(of: next) : epochs.latest
            switch try scanner.look(at: position, for: next, epoch: epoch, on: disk) {
            case .batch(let header):
                let control = header.isControl ? try scanner.bytes(of: header, at: position, on: disk) : .empty
                replay(header, control, at: now)
            case .end: return try endScan(position, &scanner, on: disk)
            case .bad(.wrongPlace) where try takeBackEpoch(contradictedAt: position, for: next, &scanner, on: disk):
                continue
            case .bad(let evidence):
                if next < durableOffset,
                    case .batch = try scanner.look(at: position, for: durableOffset, epoch: epochs.latest, on: disk)
                {
                    noteLostEnd()
                    continue
                }
                guard
                    let found = try scanner.nextBatch(
                        after: position, from: next, epoch: epoch, on: disk)
                else { return try endScan(position, &scanner, on: disk) }
                note(
                    LogDamage(
                        segment: segments[number].baseOffset, position: position, byteCount: found.position - position,
                        offsets: next..<found.header.baseOffset, evidence: evidence))
                segments[number].byteCount = found.position
                segments[number].nextOffset = found.header.baseOffset
                missProducers(from: next, to: found.header.baseOffset)
            }
        }
    }

    /// Handles a corrupt leader epoch. The checksum does not cover the epoch, and a flipped bit can make all later
    /// batches look stale. The latest epoch is judged wrong if the next two batches are older, or if it has only one
    /// batch and the log's last batch follows with an older epoch. It is then dropped, and its batches are recorded as
    /// damaged.
    private mutating func takeBackEpoch(
        contradictedAt position: Int64, for offset: Offset, _ scanner: inout SegmentScanner, on disk: any Disk
    ) throws(DiskFault) -> Bool {
        // Epochs below the recovery point come from the checkpoint and are trusted.
        guard let latest = epochs.entries.last, latest.startOffset >= durableOffset else { return false }
        let before = epochs.epoch(before: latest.startOffset)
        guard case .batch(let first) = try scanner.look(at: position, for: offset, epoch: before, on: disk),
            first.partitionLeaderEpoch < latest.epoch
        else { return false }
        let end = position + Int64(first.totalByteCount)
        if case .batch(let second) = try scanner.look(at: end, for: first.nextOffset, epoch: before, on: disk) {
            guard second.partitionLeaderEpoch < latest.epoch else { return false }
        } else {
            let more = try scanner.nextBatch(after: end, from: first.nextOffset, epoch: before, on: disk)
            let files = try disk.list(folder).compactMap { LogFiles.offset(in: $0, LogFiles.log) }
            guard more == nil, !files.contains(where: { $0 > offset }),
                try holdsOneBatch(from: latest.startOffset, on: disk)
            else { return false }
        }
        epochs.truncate(from: latest.startOffset)
        // If this was the log's first epoch, add a temporary one, so that the scrub sees the first batch as wrong.
        if before == .none { _ = epochs.note(first.partitionLeaderEpoch, at: latest.startOffset) }
        let number = segmentNumber(holding: latest.startOffset)
        _ = try noteDamage(metAt: segments[number].byteCount - 1, inSegment: number, on: disk)
        epochs.truncate(from: latest.startOffset)
        return true
    }

    private mutating func holdsOneBatch(from offset: Offset, on disk: any Disk) throws(DiskFault) -> Bool {
        var count = 0
        for number in segmentNumber(holding: offset)..<segments.count where count < 2 {
            try walk(segment: number, on: disk) { header, _ in
                if header.baseOffset >= offset { count += 1 }
                return count < 2
            }
        }
        return count == 1
    }

    private mutating func endScan(
        _ position: Int64, _ scanner: inout SegmentScanner, on disk: any Disk
    ) throws(DiskFault) {
        var rest = position
        markEnd = 0
        let next = segments[segments.count - 1].nextOffset
        if let (mark, end) = try scanner.mark(behind: position, before: next, on: disk) {
            (provenOffset, rest) = (max(provenOffset, mark.durableOffset), end)
            markEnd = end
        }
        recovery.cutByteCount += try scanner.endOfContent(from: rest, on: disk) - rest
        noteLostEnd()
        logEndOffset = writtenOffset
    }

    /// If the file has lost durable records, records the damage and makes sure that their offsets are never reused.
    private mutating func noteLostEnd() {
        let last = segments[segments.count - 1]
        guard last.nextOffset < durableOffset else { return }
        note(
            LogDamage(
                segment: last.baseOffset, position: last.byteCount, byteCount: 0,
                offsets: last.nextOffset..<durableOffset, evidence: .missing))
        segments[segments.count - 1].nextOffset = durableOffset
        missProducers(from: last.nextOffset, to: durableOffset)
    }

    /// Records that damage hides the producers of these offsets. Below the recovery point the checkpoint has them.
    private mutating func missProducers(from offset: Offset, to end: Offset) {
        guard end > durableOffset else { return }
        producers.hasForgotten = true
        passOver(from: max(offset, durableOffset), knowing: producers)
    }

    private mutating func replay(_ header: BatchHeader, _ control: SharedBytes, at now: Timestamp) {
        let number = segments.count - 1
        if header.baseOffset >= durableOffset || segments[number].nameIsDurable == false {
            _ = epochs.note(header.partitionLeaderEpoch, at: header.baseOffset)
            // Nobody has checked `now` yet, and a clock that is behind would make the producer look idle.
            if let aborted = producers.replay(header, control, wroteAt: header.maxTimestamp) {
                segments[number].aborted?.append(aborted)
            }
        }
        if segments[number].firstAppend == .none { segments[number].firstAppend = min(header.maxTimestamp, now) }
        let position = segments[number].byteCount
        segments[number].note(header, indexing: configuration)
        segments[number].verified.add(position..<segments[number].byteCount)
        recovery.scannedByteCount += Int64(header.totalByteCount)
    }

    private mutating func noteGap(before base: Offset) {
        missProducers(from: logEndOffset, to: base)
        guard let last = segments.last, last.nextOffset == logEndOffset else {
            // The file that these records were appended to is lost, so a repair gives them a segment of their own.
            return note(
                LogDamage(
                    segment: logEndOffset, position: 0, byteCount: 0, offsets: logEndOffset..<base, evidence: .missing))
        }
        note(
            LogDamage(
                segment: last.baseOffset, position: last.byteCount, byteCount: last.reservedByteCount - last.byteCount,
                offsets: logEndOffset..<base, evidence: .missing))
    }

    /// Closes a scanned segment that has a successor. Its reserved space is cut, unless damage makes its end uncertain.
    private mutating func endSegment(on disk: any Disk) throws(DiskFault) {
        let number = segments.count - 1
        let isUncertain = damages.contains {
            $0.segment == segments[number].baseOffset && $0.position >= segments[number].byteCount
        }
        if !isUncertain { try cutTail(ofSegment: number, on: disk) }
        try storeIndex(ofSegment: number, on: disk)
        recovery.rebuiltIndexCount += 1
        keepIndex(ofSegment: number)
    }

    /// - Parameter markEnd: The end of the durability mark after the last batch. The mark is kept because another
    ///   recovery needs it until the next write or checkpoint.
    private mutating func cutTail(
        ofSegment number: Int, keeping markEnd: Int64 = 0, on disk: any Disk
    ) throws(DiskFault) {
        let end = max(segments[number].byteCount, markEnd)
        guard segments[number].reservedByteCount > end, let file = segments[number].file else { return }
        try disk.truncate(file, to: end)
        segments[number].reservedByteCount = end
    }

    private mutating func finishRecovery(_ checkpoint: LogCheckpoint?, on disk: any Disk) throws(DiskFault) {
        if segments.isEmpty || segments[segments.count - 1].file == nil {
            try beginFirstSegment(on: disk)
        } else {
            try cutTail(ofSegment: segments.count - 1, keeping: markEnd, on: disk)
            try loadAborted(ofSegment: segments.count - 1, on: disk)
            if recovery.cutByteCount > 0, let file = segments[segments.count - 1].file {
                // The truncated bytes must not reappear among the sectors of the next write, or before the next
                // segment.
                try disk.synchronize(file)
            }
            try leaveLostEnd(on: disk)
        }
        logEndOffset = writtenOffset
        cleanedOffset = min(cleanedOffset, logEndOffset)
        checkpointOffset = checkpoint?.segments.last?.nextOffset ?? logStartOffset
        checkpointByteCount = checkpoint?.segments.reduce(0) { $0 + $1.byteCount } ?? 0
        durableOffset = checkpoint == nil ? logStartOffset : min(durableOffset, logEndOffset)
        recovery.wasClean = recovery.wasClean && recovery.scannedByteCount == 0 && recovery.cutByteCount == 0
        checkpointIsClean = recovery.wasClean
        // If the damage has been trimmed away, there is nothing left to relearn.
        if let from = unlearnedOffset, !isDamaged(from: from) { unlearnedOffset = nil }
        recovery.segmentCount = segments.count
    }

    /// Starts a new segment if the last one has lost its end. New records would otherwise occupy the space that a
    /// repair needs for the lost ones.
    private mutating func leaveLostEnd(on disk: any Disk) throws(DiskFault) {
        let last = segments[segments.count - 1]
        let isLost = damages.contains {
            $0.segment == last.baseOffset && $0.position == last.byteCount && $0.offsets.upperBound == last.nextOffset
        }
        guard isLost, last.nextOffset > last.baseOffset else { return }
        try beginSegment(at: last.nextOffset, snapshot: ProducerSnapshot.encode(producers), on: disk)
    }

    /// Lets the disk park the active segment. After a crash there can be more logs to synchronize than descriptors, so
    /// the logs that get none wait for the disk here.
    private mutating func releaseDescriptor(on disk: any Disk) throws(DiskFault) {
        if needsSynchronize, disk.descriptorPressure == .exhausted {
            do throws(LogFault) { try synchronizeWritten(on: disk) } catch { throw Self.cause(ofRecovery: error) }
        }
        try releaseDescriptor(ofScanned: segments.count - 1, on: disk)
    }

    /// The scanned bytes may be only in the page cache. Their write-back can fail like that of new ones, so the file
    /// is parked only after a synchronize.
    private func releaseDescriptor(ofScanned number: Int, on disk: any Disk) throws(DiskFault) {
        if let file = segments[number].file, !segments[number].isDurable {
            if disk.descriptorPressure == .exhausted { try disk.synchronize(file) } else { disk.assumeDirty(file) }
        }
        allowParking(ofSegment: number, on: disk)
    }

    static func cause(ofRecovery fault: LogFault) -> DiskFault {
        switch fault {
        case .disk(let fault), .failed(let fault): fault
        case .closed: preconditionFailure("a log that is being opened is closed")
        }
    }

    private mutating func beginFirstSegment(on disk: any Disk) throws(DiskFault) {
        var segment = Segment(baseOffset: max(logEndOffset, logStartOffset))
        segment.file = try disk.open(path(segment, LogFiles.log), .createOrOpen)
        (segment.index, segment.aborted) = (SegmentIndex(), [])
        segment.nameIsDurable = false
        segments.append(segment)
    }
}

extension Segment {
    init(_ entry: LogCheckpoint.SegmentEntry) {
        self.init(baseOffset: entry.baseOffset)
        nextOffset = entry.nextOffset
        byteCount = entry.byteCount
        reservedByteCount = entry.byteCount
        durableByteCount = entry.byteCount
        largestTimestamp = entry.largestTimestamp
        firstAppend = entry.firstAppend
        storedEntryCounts = entry.entryCounts
        abortedSummary = entry.aborted == .unknown ? nil : entry.aborted
    }
}
