// SPDX-License-Identifier: Apache-2.0

package import Primitives
internal import RecordBatch

// Writes that a journal protects can wait in a `WriteBuffer`, and count as written meanwhile. Whatever
// reads, synchronizes, extends or closes the active segment's file calls `flushBuffer` first.

extension PartitionLog {
    /// All records below this offset are in the files, where they outlive the process without the journal.
    package var flushedOffset: Offset { buffer?.start.offset ?? writtenOffset }

    package var hasBuffered: Bool { buffer != nil }

    /// Writes the buffered batches to their file, and frees the buffer.
    ///
    /// - Throws: If the write failed. The batches may be acknowledged, so they stay buffered for another attempt.
    package mutating func flushBuffer(on disk: any Disk) throws(DiskFault) {
        guard let position = buffer?.filePosition, let pieces = buffer?.pieces(from: position) else { return }
        guard let file = segments[segments.count - 1].file else { preconditionFailure("\(folder) buffers for no file") }
        var mark = ByteWriter(capacity: Int(DurabilityMark.reachByteCount))
        let end = segments[segments.count - 1].byteCount
        self.mark(of: writtenOffset, behind: end)?.write(behind: end, to: &mark)
        do throws(DiskFault) { try disk.write(pieces + [mark.shared], to: file, at: position) } catch {
            // This write has replaced a direct one in flight, and may have spoiled its bytes.
            buffer?.ticket = nil
            buffer?.isRefused = true
            throw error
        }
        buffer = nil
    }

    /// Like `locate`, for a read that begins in the buffer; nil for any other. The bytes are empty if no batch fits.
    package func bufferedBatches(
        from start: Offset, byteCountMax: Int, below bound: Offset, minOneBatch: Bool
    ) -> (bytes: SharedBytes, nextOffset: Offset)? {
        guard start >= max(flushedOffset, logStartOffset), start < bound else { return nil }
        let known = writesDirectly ? recent.place(of: start)?.position : nil
        return buffer?.batches(
            from: start, at: known, below: bound, byteCountMax: byteCountMax, minOneBatch: minOneBatch)
    }

    /// Whether the staged batches are small enough for the buffer, and their space can be relied on.
    package var hasBufferableStaged: Bool {
        stagedByteCount <= buffer?.writeByteCountMax ?? WriteBuffer.writeByteCountMax && hasReliableSpace
    }

    /// It has no meaning while a roll is staged.
    package var stagedByteCount: Int64 {
        hasStaged ? max(0, staging.position - segments[segments.count - 1].byteCount) : 0
    }

    /// A file system that copies on write can refuse reserved space once it is full.
    private var hasReliableSpace: Bool { !savesSpace && !mustCut && !hasStagedRoll }

    private var writtenEnd: RecentPositions.Place {
        let active = segments.count - 1
        return .init(offset: writtenOffset, segment: segments[active].baseOffset, position: segments[active].byteCount)
    }

    /// Whether the `Journal` can take the log's next write.
    package var usesJournal: Bool { journalKey != nil && journalKeyIsDurable }

    /// Moves all staged batches into the buffer, if they are small and a journal can take them.
    mutating func maybeBufferStaged(on disk: any Disk) throws(DiskFault) -> Bool {
        let start = segments[segments.count - 1].byteCount
        let end = staging.position
        guard journalKey != nil, hasBufferableStaged else { return false }
        try reserve(upTo: end, on: disk)
        if buffer?.room ?? 0 < Int(end - start), try !maybeMakeRoom(on: disk) { return false }
        guard var filling = buffer.take() else { preconditionFailure("\(folder) has no buffer") }
        for index in staging.entries.indices {
            staging.entries[index].stampStart = Int(filling.end - start)
            filling.append(staging.entries[index].header, staging.entries[index].stamp, staging.entries[index].body)
            commit(index)
        }
        precondition(filling.end == end, "\(folder) has changed below its staged batches")
        staging.writtenStamps = filling.latest(from: start)
        unjournaled.note(CollectionOfOne(staging.writtenStamps), at: start..<end, of: staging.segment)
        buffer = consume filling
        return true
    }

    private mutating func maybeMakeRoom(on disk: any Disk) throws(DiskFault) -> Bool {
        let place = writtenEnd
        if buffer?.maybeExtend(at: place) == true {
            // A catch-up ends where a chunk does, and frees only whole steps.
            journalSteps.closeLast()
            return true
        }
        try flushBuffer(on: disk)
        if hasBufferableStaged { buffer = WriteBuffer(at: place) }
        return hasBuffered
    }

    /// Makes the file ready for a read from `start` to `end`, and returns how far it can be read.
    mutating func flushBuffer(toRead start: Offset, _ end: Offset, on disk: any Disk) throws(ReadRefusal) -> Offset {
        guard end > flushedOffset else { return end }
        if writesDirectly, start < flushedOffset { return flushedOffset }
        do throws(DiskFault) { try flushBuffer(on: disk) } catch {
            guard start < flushedOffset else { throw .disk(error) }
        }
        return min(end, flushedOffset)
    }
}

// MARK: Past the page cache

extension PartitionLog {
    package var writesDirectly: Bool { buffer?.budget != nil }

    package var isEndingDirectWrites: Bool { buffer?.isEnding == true }

    /// While this holds, a flush may have to wait for the device.
    package var hasDirectWriteInFlight: Bool { buffer?.ticket != nil }

    /// Replaces the buffer with a direct one, which lasts until the next flush. It does nothing if the staged batches
    /// do not suit such a buffer, if compaction is going to read them, or if the last block of the file is not at hand.
    package mutating func beginDirectWrites(from budget: ChunkBudget, on disk: any Disk) throws(DiskFault) {
        guard case .open = state, usesJournal, hasReliableSpace, configuration.compaction == nil,
            (1...budget.chunkByteCount / 2).contains(Int(stagedByteCount)),
            let file = segments[segments.count - 1].file
        else { return }
        try flushBuffer(on: disk)
        let place = writtenEnd
        let count = Int(place.position) % budget.blockByteCount
        guard let lead = try? disk.readJustWritten(file, at: place.position - Int64(count), count: count),
            lead.count == count
        else { return }
        buffer = WriteBuffer(at: place, after: lead, from: budget)
    }

    /// Makes no further direct writes, and flushes the buffer unless that could wait for the device.
    package mutating func endDirectWrites(on disk: any Disk) throws(DiskFault) {
        buffer?.isEnding = true
        if !hasDirectWriteInFlight { try flushBuffer(on: disk) }
    }

    /// Submits the write of the oldest full chunk, once the journal has its batches and no such write is in flight.
    package mutating func beginDirectWrite(on disk: any Disk, ticket: DiskTicket) -> Bool {
        let active = segments.count - 1
        guard case .open = state, let bytes = buffer?.nextWrite(upTo: segments[active].safeByteCount),
            let position = buffer?.filePosition, let file = segments[active].file
        else { return false }
        disk.submitWrite(bytes, to: file, at: position, ticket: ticket)
        buffer?.ticket = ticket
        return true
    }

    /// After a fault the bytes stay in the buffer, and the next flush writes them to the page cache.
    ///
    /// - Returns: Whether the write still counted, because no flush has replaced it.
    package mutating func directWriteCompleted(_ ticket: DiskTicket, fault: DiskFault?) -> Bool {
        guard buffer?.ticket == ticket else { return false }
        buffer?.ticket = nil
        if fault == nil { buffer?.noteWritten() } else { buffer?.isRefused = true }
        return true
    }

    /// The most bytes that a read of the files has begun before the log's end, since the previous call.
    package mutating func takeReadLag() -> Int64 { exchange(&readLag, with: 0) }

    /// Three segments are enough to tell a reader that is behind from one that keeps up.
    mutating func noteRead(at position: Int64, inSegment number: Int) {
        let rest = segments.indices[number...].prefix(3).reduce(-position) { $0 + segments[$1].byteCount }
        readLag = max(readLag, rest)
    }
}

// MARK: With write.caching

extension PartitionLog {
    /// All records below this offset outlive the process, because they are in the files or in the `BufferJournal`.
    package var savedOffset: Offset { buffer?.saved.offset ?? writtenOffset }

    /// The position of the oldest record of the `BufferJournal` that this log needs; nil if it needs none.
    package var bufferJournalPosition: Int64? { buffer?.journalPosition }

    /// What only the buffer has, as an entry for the `BufferJournal`.
    var unsavedEntry: JournalEntry? {
        guard let buffer, case let start = buffer.saved.position, start < buffer.end else { return nil }
        guard let key = journalKey else { preconditionFailure("\(folder) buffers without a key") }
        return JournalEntry(
            folder: folder, key: key, segment: buffer.start.segment, position: start,
            pieces: buffer.pieces(from: start), basis: journalBasis)
    }

    /// Notes that the record at `position` has the rest of the buffer.
    package mutating func noteBufferSaved(at position: Int64) {
        let end = writtenEnd
        buffer?.saved = (end.position, end.offset)
        if buffer?.journalPosition == nil { buffer?.journalPosition = position }
    }
}
