// SPDX-License-Identifier: Apache-2.0

package import Primitives
internal import RecordBatch

// Small writes that a journal protects can wait in a `WriteBuffer`, and count as written meanwhile. Whatever
// reads, synchronizes, extends or closes the active segment's file calls `flushBuffer` first.

extension PartitionLog {
    /// All records below this offset are in the files, where they outlive the process without the journal.
    package var flushedOffset: Offset { buffer?.start.offset ?? writtenOffset }

    package var hasBuffered: Bool { flushedOffset < writtenOffset }

    /// Writes the buffered batches to their file, and frees the buffer.
    ///
    /// - Throws: If the write failed. The batches may be acknowledged, so they stay buffered for another attempt.
    package mutating func flushBuffer(on disk: any Disk) throws(DiskFault) {
        guard let position = buffer?.start.position, let bytes = buffer?.bytes else { return }
        guard let file = segments[segments.count - 1].file else { preconditionFailure("\(folder) buffers for no file") }
        var mark = ByteWriter(capacity: Int(DurabilityMark.reachByteCount))
        let end = position + Int64(bytes.count)
        self.mark(of: writtenOffset, behind: end)?.write(behind: end, to: &mark)
        do throws(DiskFault) { try disk.write([bytes, mark.shared], to: file, at: position) } catch {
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
        return buffer?.batches(from: start, below: bound, byteCountMax: byteCountMax, minOneBatch: minOneBatch)
    }

    /// Whether the staged batches are small enough for the buffer, and their space can be relied on.
    package var hasBufferableStaged: Bool {
        let byteCount = hasStaged ? staging.position - segments[segments.count - 1].byteCount : 0
        // A file system that copies on write can refuse reserved space once it is full.
        return byteCount <= WriteBuffer.writeByteCountMax && !savesSpace && !mustCut && !hasStagedRoll
    }

    /// Whether the `Journal` can take the log's next write.
    package var usesJournal: Bool { journalKey != nil && journalKeyIsDurable }

    /// Moves all staged batches into the buffer, if they are small and a journal can take them.
    mutating func maybeBufferStaged(on disk: any Disk) throws(DiskFault) -> Bool {
        let start = segments[segments.count - 1].byteCount
        let end = staging.position
        guard journalKey != nil, hasBufferableStaged else { return false }
        try reserve(upTo: end, on: disk)
        if buffer?.room ?? 0 < Int(end - start) {
            try flushBuffer(on: disk)
            buffer = WriteBuffer(at: .init(offset: writtenOffset, segment: staging.segment, position: start))
        }
        guard var filling = buffer.take() else { preconditionFailure("\(folder) has no buffer") }
        let first = filling.byteCount
        for index in staging.entries.indices {
            staging.entries[index].stampStart = filling.byteCount - first
            filling.append(staging.entries[index].header, staging.entries[index].stamp, staging.entries[index].body)
            commit(index)
        }
        precondition(filling.byteCount - first == end - start, "\(folder) has changed below its staged batches")
        staging.writtenStamps = filling.bytes.slice(from: first, count: filling.byteCount - first)
        unjournaled.note(CollectionOfOne(staging.writtenStamps), at: start..<end, of: staging.segment)
        buffer = consume filling
        return true
    }

    /// Makes the file ready for a read from `start` to `end`, and returns how far it can be read.
    mutating func flushBuffer(toRead start: Offset, _ end: Offset, on disk: any Disk) throws(ReadRefusal) -> Offset {
        guard end > flushedOffset else { return end }
        do throws(DiskFault) { try flushBuffer(on: disk) } catch {
            guard start < flushedOffset else { throw .disk(error) }
        }
        return min(end, flushedOffset)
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
        guard let buffer, case let start = buffer.saved.byteCount, start < buffer.byteCount else { return nil }
        guard let key = journalKey else { preconditionFailure("\(folder) buffers without a key") }
        return JournalEntry(
            folder: folder, key: key, segment: buffer.start.segment, position: buffer.start.position + Int64(start),
            pieces: [buffer.bytes.slice(from: start, count: buffer.byteCount - start)], basis: journalBasis)
    }

    /// Notes that the record at `position` has the rest of the buffer.
    package mutating func noteBufferSaved(at position: Int64) {
        guard let byteCount = buffer?.byteCount else { return }
        let end = writtenOffset
        buffer?.saved = (byteCount, end)
        if buffer?.journalPosition == nil { buffer?.journalPosition = position }
    }
}
