// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import RecordBatch

// Producer and transaction state is normally updated with each batch. When it is lost, or the log's end has changed, it
// is rebuilt by replaying the stored batches.

extension PartitionLog {
    /// Replays a segment's batches, skipping damage; the skipped state is learned after a repair. Records any new
    /// corruption that it finds. Blocks on the disk.
    ///
    /// - Parameters:
    ///   - offset: If not nil, batches that reach beyond it are left out.
    ///   - producers: On entry, the state at the start of the segment; on return, the state after these batches.
    /// - Returns: A segment of these batches, with its indexes and without files.
    mutating func retrace(
        segment number: Int, before offset: Offset? = nil, noting producers: inout ProducerStates,
        on disk: any Disk
    ) throws(DiskFault) -> Segment {
        let file = try openCheckedFile(ofSegment: number, on: disk)
        let configuration = configuration
        while true {
            var states = producers
            var found = Segment(baseOffset: segments[number].baseOffset)
            (found.index, found.aborted) = (SegmentIndex(), [])
            let rot = try walk(segment: number, on: disk) { (header, position) throws(DiskFault) in
                if let offset, header.nextOffset > offset { return false }
                found.byteCount = position
                found.note(header, indexing: configuration)
                if let aborted = try states.replay(header, at: position, in: file, on: disk) {
                    found.aborted?.append(aborted)
                }
                return true
            }
            if let rot, try noteDamage(metAt: rot, inSegment: number, on: disk).byteCount > 0 { continue }
            producers = states
            for hidden in damages where hidden.segment == found.baseOffset && !hidden.offsets.isEmpty {
                // Damage after the last replayed batch hides nothing that matters here.
                guard offset == nil || hidden.offsets.lowerBound < found.nextOffset else { continue }
                producers.hasForgotten = true
                passOver(from: hidden.offsets.lowerBound, knowing: producers)
            }
            return found
        }
    }

    /// Records that the producer state was built without the damaged batches from `offset` on.
    mutating func passOver(from offset: Offset, knowing producers: ProducerStates) {
        unlearnedOffset = min(unlearnedOffset ?? offset, offset)
        guard let first = producers.transactions.firstOffset(undecidedAt: offset), first < offset,
            !doubts.contains(where: { $0.lowerBound <= first && $0.upperBound >= offset })
        else { return }
        doubts.append(first..<offset)
    }

    /// The damage that must be repaired before the transaction outcomes in a range are known; nil if they are all
    /// known.
    func damageThatDecides(from start: Offset, to end: Offset) -> LogDamage? {
        guard let doubt = doubts.first(where: { $0.lowerBound < end && $0.upperBound > start }) else { return nil }
        let unlearned = min(unlearnedOffset ?? doubt.lowerBound, doubt.lowerBound)
        return damages.first { $0.offsets.upperBound > unlearned }
    }

    /// Visits each batch header, skipping known damage, until `visit` returns false or no valid header follows.
    ///
    /// - Returns: The position at which the expected batch was not found; nil if the walk ended normally.
    @discardableResult
    mutating func walk(
        segment number: Int, on disk: any Disk, _ visit: (BatchHeader, _ position: Int64) throws(DiskFault) -> Bool
    ) throws(DiskFault) -> Int64? {
        let file = try openCheckedFile(ofSegment: number, on: disk)
        let segment = segments[number]
        var position: Int64 = 0
        var next = segment.baseOffset
        while position + Int64(BatchHeader.byteCount) <= segment.byteCount {
            if let damage = damages.first(where: {
                $0.segment == segment.baseOffset && $0.position == position
                    && ($0.byteCount > 0 || $0.offsets.upperBound > next)
            }) {
                position += damage.byteCount
                next = damage.offsets.upperBound
                continue
            }
            let bytes = try disk.read(file, at: position, count: BatchHeader.byteCount)
            let header: BatchHeader
            do throws(DecodeError) { header = try BatchHeader(parsing: bytes) } catch { return position }
            guard header.baseOffset == next, header.lastOffsetDelta >= 0,
                // With garbled bytes, computing the last offset could overflow.
                header.baseOffset.distance(from: segment.baseOffset) <= Int64(Int32.max - header.lastOffsetDelta)
            else { return position }
            guard try visit(header, position) else { return nil }
            position += Int64(header.totalByteCount)
            next = header.nextOffset
        }
        return position == segment.byteCount ? nil : position
    }
}

// MARK: Producers

extension PartitionLog {
    /// The producer state at the start of a segment: from its snapshot, or else from the latest readable earlier
    /// snapshot plus the batches since.
    mutating func producersBefore(segment number: Int, on disk: any Disk) throws(DiskFault) -> ProducerStates {
        var first = number
        var states = try snapshot(ofSegment: first, on: disk)
        while states == nil, first > 0 {
            first -= 1
            states = try snapshot(ofSegment: first, on: disk)
        }
        var found = states ?? ProducerStates()
        if states == nil { found.hasForgotten = true }
        for earlier in first..<number { _ = try retrace(segment: earlier, noting: &found, on: disk) }
        return found
    }

    /// Returns nil if the snapshot is absent or invalid. A segment that begins at offset 0 needs none.
    private func snapshot(ofSegment number: Int, on disk: any Disk) throws(DiskFault) -> ProducerStates? {
        guard segments[number].baseOffset > .zero else { return ProducerStates() }
        guard let bytes = try LogFiles.read(path(segments[number], LogFiles.snapshot), on: disk) else { return nil }
        do throws(DecodeError) {
            return try ProducerSnapshot.decode(bytes, before: segments[number].baseOffset)
        } catch { return nil }
    }

    /// Rebuilds the producer state once all skipped damage is repaired, so that retried batches are seen as duplicates.
    ///
    /// - Complexity: One header read for each batch from `unlearnedOffset`'s segment to the end of the log.
    mutating func relearnProducers(on disk: any Disk) throws(LogFault) {
        guard let from = unlearnedOffset, !isDamaged(from: from) else { return }
        do throws(DiskFault) {
            let (first, idleEnd) = (segmentNumber(holding: from), ProducerPressure.idleEnd(at: producers.lastWrite))
            var states = try producersBefore(segment: first, on: disk)
            for number in first..<segments.count {
                if number > first { try replaceSnapshot(ofSegment: number, with: states, on: disk) }
                let aborted = try retrace(segment: number, noting: &states, on: disk).aborted
                (segments[number].aborted, segments[number].abortedSummary) = (aborted, nil)
                states.evict(downTo: configuration.producerCountMax, before: idleEnd)
            }
            // The replay found more damage. Until that is repaired too, the current state is the more complete one.
            if let hidden = unlearnedOffset, isDamaged(from: hidden) { return }
            producers = states
            (unlearnedOffset, doubts) = (nil, [])
        } catch {
            // Appends could now miss duplicates, so fail the log. A restart repeats the repair.
            state = .failed(error)
            throw .failed(error)
        }
    }

    func isDamaged(from offset: Offset) -> Bool { damages.contains { $0.offsets.upperBound > offset } }

    /// Rewrites a snapshot that was taken while some producers were unknown.
    private func replaceSnapshot(
        ofSegment number: Int, with states: ProducerStates, on disk: any Disk
    ) throws(DiskFault) {
        let path = path(segments[number], LogFiles.snapshot)
        // The next checkpoint makes this removal durable. The new file is not synchronized; if a crash leaves only part
        // of it, its checksum fails.
        if disk.exists(path) { try disk.remove(path) }
        // Snapshots of compacted segments must stay removed (see `removeSnapshots`).
        guard segments[number].baseOffset >= snapshotStart else { return }
        try LogFiles.overwrite(path, with: ProducerSnapshot.encode(states), on: disk)
    }
}
