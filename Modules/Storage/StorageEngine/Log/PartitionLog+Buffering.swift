// SPDX-License-Identifier: Apache-2.0

package import Primitives
internal import RecordBatch

// Small writes that the journal makes durable can wait in a `WriteBuffer`, and count as written meanwhile. Whatever
// reads, synchronizes, extends or closes the active segment's file calls `flushBuffer` first.

extension PartitionLog {
    /// All records below this offset are in the files, where they outlive the process without the journal.
    package var flushedOffset: Offset { buffer?.start.offset ?? writtenOffset }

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

    /// Moves all staged batches into the buffer, if they are small and the journal can take them.
    mutating func maybeBufferStaged(on disk: any Disk) throws(DiskFault) -> Bool {
        let start = segments[segments.count - 1].byteCount
        let end = staging.position
        // A file system that copies on write can refuse reserved space once it is full.
        guard journalKey != nil, journalKeyIsDurable, !savesSpace, !mustCut, !hasStagedRoll,
            end - start <= WriteBuffer.writeByteCountMax
        else { return false }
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
