// SPDX-License-Identifier: Apache-2.0

public import Primitives
internal import RecordBatch

extension PartitionLog {
    /// Finds the batches from `start` on, within one segment.
    ///
    /// - Parameters:
    ///   - byteCountMax: The slice's size limit. With `minOneBatch`, the first batch is returned even if it is larger.
    ///   - bound: Usually the high watermark. Batches that contain this offset or a later one are left out.
    /// - Returns: Nil when `start` is at or beyond `bound`, or the first batch does not fit.
    /// - Throws: `.cold` if the lookup needs bytes that are not cached. That never happens for a read that continues
    ///   where a verified one ended, or for the last 256 batches.
    public mutating func locate(
        from start: Offset, byteCountMax: Int, below bound: Offset, minOneBatch: Bool, on disk: any Disk
    ) throws(ReadRefusal) -> LogSlice? {
        while true {
            let known = damages
            do throws(ReadRefusal) {
                return try slice(
                    from: start, byteCountMax: byteCountMax, below: bound, minOneBatch: minOneBatch, on: disk)
            } catch {
                // If this attempt found new damage, retry: the slice now ends before it, and that part is intact.
                guard case .damaged = error, damages != known else { throw error }
            }
        }
    }

    /// Whether a read may begin at `offset`.
    package func isReadable(at offset: Offset) -> Bool {
        !state.isClosed && offset >= logStartOffset && offset <= writtenOffset
    }

    private mutating func slice(
        from start: Offset, byteCountMax: Int, below bound: Offset, minOneBatch: Bool, on disk: any Disk
    ) throws(ReadRefusal) -> LogSlice? {
        guard isReadable(at: start) else {
            throw state == .closed ? .closed : .offsetOutOfRange(logStart: logStartOffset, logEnd: writtenOffset)
        }
        guard start < min(bound, writtenOffset) else { return nil }
        let limit = try flushBuffer(toRead: start, min(bound, writtenOffset), on: disk)
        let number = segmentNumber(holding: start)
        // A gap between segments has no file to open.
        if start >= segments[number].nextOffset { try checkUndamaged(start) }
        let file = try openFile(ofSegment: number, upTo: 0, on: disk)
        try checkUndamaged(start)
        let first = try place(of: start, inSegment: number, on: disk)
        let end = try endPlace(below: limit, after: first, inSegment: number, on: disk)
        guard end.position > first.position else { return nil }
        let cut = try cut(first, end, byteCountMax: byteCountMax, minOneBatch: minOneBatch, number, on: disk)
        guard let cut else {
            // With `minOneBatch` an empty result means a corrupt batch. Report it, or the reader would wait forever.
            if minOneBatch { throw refusal(at: first.position, inSegment: number, on: disk) }
            return nil
        }
        // Cache the end only if the bytes are verified, because a length may be corrupt. Otherwise `verify` caches it.
        if segments[number].verified.covers(first.position..<cut.position) { recent.noteCursor(cut) }
        return LogSlice(
            file: file, position: first.position, byteCount: Int(cut.position - first.position),
            baseOffset: first.offset, nextOffset: cut.offset)
    }

    /// Whether a slice is known to be intact. If not, it must pass `verify` before it is sent to a consumer or
    /// follower.
    public func isVerified(_ slice: LogSlice) -> Bool {
        segments[segmentNumber(holding: slice.baseOffset)].verified
            .covers(slice.position..<slice.position + Int64(slice.byteCount))
    }

    /// Marks a slice as unverified because it must be read from the device again, where it may have been corrupted.
    public mutating func doubt(_ slice: LogSlice) {
        doubt(slice.position, byteCount: slice.byteCount, inSegment: segmentNumber(holding: slice.baseOffset))
    }

    /// Also marks the largest range that the kernel may read ahead, because that enters the page cache too.
    mutating func doubt(_ position: Int64, byteCount: Int, inSegment number: Int) {
        let readAheadByteCount: Int64 = 4 << 20
        segments[number].verified.remove(position..<position + Int64(byteCount) + readAheadByteCount)
    }

    /// Verifies every batch in the `bytes` read for a slice. If one is corrupt, this blocks on the disk and records the
    /// damage. The caller must then locate the slice again: it will end before the damage, or be refused.
    ///
    /// - Returns: Whether all batches are intact.
    public mutating func verify(
        _ bytes: SharedBytes, of slice: LogSlice, on disk: any Disk
    ) throws(ReadRefusal) -> Bool {
        guard state != .closed else { throw .closed }
        let number = segmentNumber(holding: slice.baseOffset)
        let base = segments[number].baseOffset
        var (position, next) = (0, slice.baseOffset)
        while position < slice.byteCount {
            guard let header = checkedHeader(in: bytes, at: position), header.baseOffset == next,
                epochs.agree(with: header)
            else { break }
            position += header.totalByteCount
            next = header.nextOffset
        }
        let isWhole = position == slice.byteCount
        // The segment was truncated or removed since the slice was located, so the result does not apply to it.
        guard segments[number].file == slice.file, slice.nextOffset <= segments[number].nextOffset else {
            return isWhole
        }
        segments[number].verified.add(slice.position..<slice.position + Int64(position))
        let stop = RecentPositions.Place(offset: next, segment: base, position: slice.position + Int64(position))
        guard !isWhole else {
            recent.noteCursor(stop)
            return true
        }
        do throws(DiskFault) {
            // Check again on disk, because the read may have raced with a repair.
            if try !holdsBatch(stop, inSegment: number, on: disk) {
                _ = try noteDamage(metAt: stop.position, from: stop, inSegment: number, on: disk)
            }
        } catch { throw .disk(error) }
        return false
    }

    private func checkedHeader(in bytes: SharedBytes, at position: Int) -> BatchHeader? {
        do throws(DecodeError) {
            let batch = try Batch(parsing: bytes, at: position)
            try batch.verifyChecksum()
            return batch.header.lastOffsetDelta >= 0 ? batch.header : nil
        } catch { return nil }
    }

    mutating func holdsBatch(
        _ place: RecentPositions.Place, inSegment number: Int, on disk: any Disk
    ) throws(DiskFault) -> Bool {
        let segment = segments[number]
        let file = try openCheckedFile(ofSegment: number, on: disk)
        var scanner = SegmentScanner(file, base: segment.baseOffset, byteCount: segment.byteCount)
        let found = try scanner.look(at: place.position, for: place.offset, epoch: .none, on: disk)
        return if case .batch(let header) = found { epochs.agree(with: header) } else { false }
    }

    private func checkUndamaged(_ offset: Offset) throws(ReadRefusal) {
        if let damage = damages.first(where: { $0.offsets.contains(offset) }) { throw .damaged(damage) }
    }

    func segmentNumber(holding offset: Offset) -> Int {
        max(0, segments.partitioningIndex { $0.baseOffset > offset } - 1)
    }

    /// Shortens a slice to `byteCountMax`, ending it at a batch boundary that is already known or takes few reads to
    /// find.
    private mutating func cut(
        _ first: RecentPositions.Place, _ end: RecentPositions.Place, byteCountMax: Int, minOneBatch: Bool,
        _ number: Int, on disk: any Disk
    ) throws(ReadRefusal) -> RecentPositions.Place? {
        guard end.position - first.position > Int64(byteCountMax) else { return end }
        let positions = first.position...max(first.position, first.position + Int64(byteCountMax))
        var best = first
        if let known = recent.last(in: positions, of: first.segment), known.position > best.position {
            best = known
        } else if let indexed = segments[number].index?.last(in: positions), indexed > best.position,
            // A stale index can point anywhere. Ignore it then, and rely on the header reads below.
            let header = try plausibleHeader(at: indexed, inSegment: number, on: disk), header.baseOffset > first.offset
        {
            best = .init(offset: header.baseOffset, segment: first.segment, position: indexed)
        }
        // Try to include a few more batches, but do not walk through thousands.
        for _ in 0..<16 {
            let header = try header(at: best.position, inSegment: number, on: disk)
            let next = best.position + Int64(header.totalByteCount)
            let isForced = best == first && minOneBatch
            guard header.baseOffset == best.offset, next <= positions.upperBound || isForced, next <= end.position
            else {
                break
            }
            best = .init(offset: header.nextOffset, segment: first.segment, position: next)
            if isForced, next >= positions.upperBound { break }
        }
        return best == first ? nil : best
    }

    /// The end of the last batch that lies wholly below `limit` and before any damage that follows `first`.
    private mutating func endPlace(
        below limit: Offset, after first: RecentPositions.Place, inSegment number: Int, on disk: any Disk
    ) throws(ReadRefusal) -> RecentPositions.Place {
        let segment = segments[number]
        if let damage = damages.first(where: {
            // Empty damage (a lost end) has the same position as the first batch after it.
            $0.segment == segment.baseOffset && $0.position >= first.position && $0.offsets.lowerBound <= limit
                && $0.offsets.lowerBound >= first.offset
        }) {
            return .init(offset: damage.offsets.lowerBound, segment: segment.baseOffset, position: damage.position)
        }
        guard limit < segment.nextOffset else {
            return .init(offset: segment.nextOffset, segment: segment.baseOffset, position: segment.byteCount)
        }
        return try place(of: limit, inSegment: number, on: disk)
    }
}

// MARK: Finding batches

extension PartitionLog {
    /// The start of the batch that contains `offset`.
    mutating func place(
        of offset: Offset, inSegment number: Int, on disk: any Disk
    ) throws(ReadRefusal) -> RecentPositions.Place {
        let base = segments[number].baseOffset
        if let known = recent.place(of: offset), known.segment == base, !isDamaged(known) { return known }
        if let start = buffer?.start, start.offset == offset, start.segment == base { return start }
        let beginning = RecentPositions.Place(offset: base, segment: base, position: 0)
        if offset == base, !isDamaged(beginning) { return beginning }
        try loadIndex(ofSegment: number, on: disk)
        if let place = try walk(to: offset, inSegment: number, on: disk).place { return place }
        // A stale index looks just like a corrupt batch. Retry with a rebuilt index before blaming the batch.
        let (found, stop) = try walkAfresh(to: offset, inSegment: number, on: disk)
        if let found { return found }
        let refusal = refusal(at: stop, inSegment: number, on: disk)
        try checkUndamaged(offset)
        // The damage is now known, so a walk can skip it. If that fails too, the offset is unreachable.
        guard let place = try walkAfresh(to: offset, inSegment: number, on: disk).place else { throw refusal }
        return place
    }

    /// Like `walk`, after rebuilding the index.
    private mutating func walkAfresh(
        to offset: Offset, inSegment number: Int, on disk: any Disk
    ) throws(ReadRefusal) -> (place: RecentPositions.Place?, stop: Int64) {
        do throws(DiskFault) { try rebuildIndex(ofSegment: number, on: disk) } catch { throw .disk(error) }
        return try walk(to: offset, inSegment: number, on: disk)
    }

    /// Walks the batch headers, starting from the last known batch before `offset`.
    ///
    /// - Returns: The batch that contains `offset`, or else the position where the expected batch was not found.
    private mutating func walk(
        to offset: Offset, inSegment number: Int, on disk: any Disk
    ) throws(ReadRefusal) -> (place: RecentPositions.Place?, stop: Int64) {
        let base = segments[number].baseOffset
        var position = segments[number].index?.floor(offsetDelta: offset.distance(from: base)) ?? 0
        var expected: Offset? = position == 0 ? base : nil
        for damage in damages where damage.segment == base && damage.offsets.upperBound <= offset {
            guard damage.position + damage.byteCount >= position else { continue }
            (position, expected) = (damage.position + damage.byteCount, damage.offsets.upperBound)
        }
        while true {
            let header = try plausibleHeader(at: position, inSegment: number, on: disk)
            guard let header, header.baseOffset == expected ?? header.baseOffset, header.baseOffset <= offset else {
                return (nil, position)
            }
            if header.nextOffset > offset {
                let place = RecentPositions.Place(offset: header.baseOffset, segment: base, position: position)
                if place.offset == offset { recent.noteCursor(place) }
                return (place, position)
            }
            position += Int64(header.totalByteCount)
            expected = header.nextOffset
        }
    }

    private func isDamaged(_ place: RecentPositions.Place) -> Bool {
        damages.contains { $0.segment == place.segment && $0.position == place.position && $0.byteCount > 0 }
    }

    /// The header at a batch start.
    mutating func header(
        at position: Int64, inSegment number: Int, on disk: any Disk
    ) throws(ReadRefusal) -> BatchHeader {
        if let header = try plausibleHeader(at: position, inSegment: number, on: disk) { return header }
        throw refusal(at: position, inSegment: number, on: disk)
    }

    /// Parses a header at `position` from the page cache only; nil if the bytes are not a plausible header.
    private mutating func plausibleHeader(
        at position: Int64, inSegment number: Int, on disk: any Disk
    ) throws(ReadRefusal) -> BatchHeader? {
        let file = try openFile(ofSegment: number, upTo: position + Int64(BatchHeader.byteCount), on: disk)
        // Bytes beyond the end of a short file can never be cached, so they must not be reported as cold.
        let left = min(segments[number].byteCount, segments[number].reservedByteCount) - position
        guard left >= Int64(BatchHeader.byteCount) else { return nil }
        let bytes: SharedBytes?
        do throws(DiskFault) {
            bytes = try disk.readIfCached(file, at: position, count: BatchHeader.byteCount)
        } catch { throw .disk(error) }
        guard let bytes, bytes.count == BatchHeader.byteCount else {
            let byteCount = Int(min(left, 64 << 10))
            doubt(position, byteCount: byteCount, inSegment: number)
            throw .cold(file, position: position, byteCount: byteCount)
        }
        do throws(DecodeError) {
            let header = try BatchHeader(parsing: bytes)
            guard segments[number].mayHold(header), Int64(header.totalByteCount) <= left else { return nil }
            return header
        } catch { return nil }
    }

    mutating func openFile(
        ofSegment number: Int, upTo end: Int64 = .max, on disk: any Disk
    ) throws(ReadRefusal) -> FileID {
        do throws(DiskFault) { return try openCheckedFile(ofSegment: number, upTo: end, on: disk) } catch {
            throw .disk(error)
        }
    }

    /// Opens a segment's file if necessary, and records damage if it is shorter than expected.
    ///
    /// - Postcondition: None of the segment's bytes before `end` are buffered.
    @discardableResult
    mutating func openCheckedFile(
        ofSegment number: Int, upTo end: Int64 = .max, on disk: any Disk
    ) throws(DiskFault) -> FileID {
        if number == segments.count - 1, end > buffer?.start.position ?? .max { try flushBuffer(on: disk) }
        if let file = segments[number].file { return file }
        let file = try disk.open(path(segments[number], LogFiles.log), .readWrite)
        segments[number].file = file
        if number < segments.count - 1 { allowParking(ofSegment: number, on: disk) }
        segments[number].reservedByteCount = try disk.size(of: file)
        if segments[number].reservedByteCount < segments[number].byteCount {
            try noteShortFile(ofSegment: number, on: disk)
        }
        return file
    }

    /// Records the damage of a file that has lost its end, from the first incomplete batch on. Blocks on the disk.
    private mutating func noteShortFile(ofSegment number: Int, on disk: any Disk) throws(DiskFault) {
        let segment = segments[number]
        var (position, next): (Int64, Offset) = (0, segment.baseOffset)
        try walk(segment: number, on: disk) { header, start in
            guard start + Int64(header.totalByteCount) <= segment.reservedByteCount else { return false }
            (position, next) = (start + Int64(header.totalByteCount), header.nextOffset)
            return true
        }
        note(
            LogDamage(
                segment: segment.baseOffset, position: position, byteCount: segment.byteCount - position,
                offsets: min(next, segment.nextOffset)..<segment.nextOffset, evidence: .missing))
    }
}
