// SPDX-License-Identifier: Apache-2.0

public import Primitives
public import RecordBatch

/// Batches that have been assigned offsets but are not yet written, and the state needed to undo them.
struct Staging: Sendable {
    /// Which leading bytes of a batch are rewritten: none, the 16 with base offset and leader epoch, or the whole
    /// header.
    enum Stamp {
        case none, place, header

        var byteCount: Int {
            switch self {
            case .none: 0
            case .place: 16
            case .header: BatchHeader.byteCount
            }
        }
    }

    struct Entry: Sendable {
        /// The header as it will be stored.
        let header: BatchHeader
        let stamp: Stamp
        /// Where `writtenStamps` has the rewritten bytes, once the batch is written.
        var stampStart = 0
        /// The bytes after the stamp, sharing the memory of the request.
        let body: SharedBytes
        let time: Timestamp
        let beganEpoch: Bool
        let producerBefore: ProducerState?
        /// The transaction that this batch aborts, if it is an abort marker.
        let aborted: AbortedTransaction?
        /// If the batch begins a segment, the snapshot of the producers before it.
        let snapshot: SharedBytes?
    }

    var entries: [Entry] = []
    /// The rewritten leading bytes of all staged batches, concatenated so that a whole write needs one allocation.
    var stamps = ByteWriter()
    /// An immutable copy of `stamps` as of the last write, or the bytes that it added to the `WriteBuffer`.
    var writtenStamps = SharedBytes.empty
    var pieces: [SharedBytes] = []
    /// The producers before each staged producer reset, the latest last.
    var forgotten: [ProducerStates] = []
    /// Segment and position the next batch would get.
    var segment: Offset = .zero
    var position: Int64 = 0
    var firstAppend: Timestamp = .none

    /// Adds the rewritten bytes of an entry to `stamps`.
    mutating func writeStamp(of index: Int) {
        let header = entries[index].header
        entries[index].stampStart = stamps.count
        switch entries[index].stamp {
        case .none: break
        case .place:
            stamps.writeInt64(header.baseOffset.rawValue)
            stamps.writeInt32(header.batchLength)
            stamps.writeInt32(header.partitionLeaderEpoch.rawValue)
        case .header: header.write(to: &stamps)
        }
    }

    mutating func removeAll() {
        entries.removeAll(keepingCapacity: true)
        if !forgotten.isEmpty { forgotten = [] }
        writtenStamps = .empty
        guard !pieces.isEmpty else { return }
        stamps.reset()
        pieces.removeAll(keepingCapacity: true)
    }
}

extension PartitionLog {
    /// The largest batch that any writer may add. It fits a replication frame of 16 MiB beside other partitions.
    public static let batchByteCountMax = 14 << 20

    /// Stages a batch at the end of the log and gives its records their offsets. No I/O, no copy of the payload.
    ///
    /// Readable after the next `writeStaged`, durable when `durableOffset` passes it.
    /// - Parameters:
    ///   - batch: Already validated. Its memory is kept until it is written.
    ///   - replacement: A header to store instead of the batch's own, for topics that use log append time. It must have
    ///     the same length and a valid checksum. Its base offset and leader epoch are ignored, like the batch's own.
    ///   - expectedEnd: If not nil, the batch is rejected unless the log ends there. Duplicates are detected first.
    ///   - epoch: The leader's epoch, which is stamped into the batch.
    ///   - now: Wall-clock time, for producer expiry and segment age.
    public mutating func append(
        _ batch: Batch, header replacement: BatchHeader? = nil, ifEndsAt expectedEnd: Offset? = nil, epoch: LeaderEpoch,
        at now: Timestamp
    ) throws(AppendRefusal) -> Appended {
        var header = replacement ?? batch.header
        precondition(
            header.batchLength == batch.header.batchLength,
            "a header for \(header.batchLength) bytes before \(batch.header.batchLength)")
        try check(header, epoch: epoch)
        if header.hasProducer, let duplicate = try producers.check(header, logStart: logStartOffset) {
            return Appended(baseOffset: duplicate.baseOffset, lastOffset: duplicate.lastOffset, isDuplicate: true)
        }
        if gate != nil { try passGate(header, at: now) }
        if let expectedEnd, expectedEnd != logEndOffset { throw .endOffsetChanged(logEndOffset) }
        header.baseOffset = logEndOffset
        header.partitionLeaderEpoch = epoch
        stage(batch, header, stamp: replacement == nil ? .place : .header, at: now)
        return Appended(baseOffset: header.baseOffset, lastOffset: header.lastOffset, isDuplicate: false)
    }

    /// Whether `append` would take the batch for a producer's retry of one that the log has already.
    public func contains(_ header: BatchHeader) -> Bool {
        header.hasProducer && (try? producers.check(header, logStart: logStartOffset)) != nil
    }

    /// Whether `writeStaged` has something to do.
    public var hasStaged: Bool { !staging.entries.isEmpty }

    /// Whether the staged batches are the first of a segment. That write creates files and reserves space.
    public var hasStagedRoll: Bool {
        let active = segments.count - 1
        return hasStaged && (staging.segment > segments[active].baseOffset || segments[active].byteCount == 0)
    }

    func check(_ header: BatchHeader, epoch: LeaderEpoch) throws(AppendRefusal) {
        try checkWritable(in: epoch)
        let byteCountMax = min(configuration.segmentByteCountMax, Int64(Self.batchByteCountMax))
        guard Int64(header.totalByteCount) <= byteCountMax else {
            throw .batchTooLarge(byteCount: header.totalByteCount, segmentByteCountMax: byteCountMax)
        }
    }

    func checkWritable(in epoch: LeaderEpoch) throws(AppendRefusal) {
        switch state {
        case .open: break
        case .failed(let fault): throw .failed(fault)
        case .closed: throw .closed
        }
        guard epoch >= epochs.latest else { throw .staleLeaderEpoch(current: epochs.latest, received: epoch) }
    }

    /// - Parameter wroteAt: When the producer wrote the batch, if that was before `now`.
    mutating func stage(
        _ batch: Batch, _ header: BatchHeader, stamp: Staging.Stamp, at now: Timestamp, wroteAt: Timestamp? = nil
    ) {
        if staging.entries.isEmpty {
            let active = segments.count - 1
            staging.segment = segments[active].baseOffset
            staging.position = segments[active].byteCount
            staging.firstAppend = segments[active].firstAppend
            Prefetch.forWrite(of: header.totalByteCount, to: &self)
        }
        var snapshot: SharedBytes?
        if mustRoll(before: header, at: now) {
            snapshot = ProducerSnapshot.encode(producers)
            (staging.segment, staging.position, staging.firstAppend) = (header.baseOffset, 0, .none)
        }
        let beganEpoch = epochs.note(header.partitionLeaderEpoch, at: header.baseOffset)
        let marker = header.isControl ? EndTransactionMarker(batch) : nil
        let aborted = marker.flatMap { Self.aborted(by: $0, header, in: producers) }
        let before =
            header.hasProducer ? producers.note(header, marker, at: header.baseOffset, wroteAt: wroteAt ?? now) : nil
        // A filler means that the leader compacted batches away, and their producer state with them.
        if header.isFiller { producers.hasForgotten = true }
        if header.isProducerReset {
            staging.forgotten.append(producers)
            producers.reset(by: header)
        }
        staging.entries.append(
            Staging.Entry(
                header: header, stamp: stamp,
                body: batch.bytes.slice(from: stamp.byteCount, count: batch.bytes.count - stamp.byteCount), time: now,
                beganEpoch: beganEpoch, producerBefore: before, aborted: aborted, snapshot: snapshot))
        if staging.firstAppend == .none { staging.firstAppend = now }
        staging.position += Int64(header.totalByteCount)
        logEndOffset = header.nextOffset
    }

    /// Whether the batch has to begin a new segment: by size, age, a full index, or offsets too far from the base.
    private func mustRoll(before header: BatchHeader, at now: Timestamp) -> Bool {
        guard staging.position > 0 else { return false }
        let byteCountMax = min(configuration.segmentByteCountMax, Int64(Int32.max))
        if staging.position + Int64(header.totalByteCount) > byteCountMax { return true }
        if header.lastOffset.distance(from: staging.segment) > Int64(Int32.max) { return true }
        let ageMax = configuration.segmentAgeMax(of: staging.segment)
        if now > staging.firstAppend.advanced(byMilliseconds: ageMax) { return true }
        let active = segments.count - 1
        guard staging.segment == segments[active].baseOffset, let index = segments[active].index else { return false }
        return max(index.offsetByteCount, index.timeByteCount) > configuration.indexByteCountMax - 12
    }
}

// MARK: Write

extension PartitionLog {
    /// Writes everything staged since the last call, with one vectored write per segment.
    ///
    /// - Throws: `.disk` if a write failed. The unwritten batches are undone: offsets, producer states, epochs and file
    ///   bytes are as before their `append`. `writtenOffset` tells which batches stayed: none, unless a write before a
    ///   segment roll had already succeeded.
    public mutating func writeStaged(on disk: any Disk) throws(LogFault) {
        var unwanted = WrittenBatches?.none
        try writeStaged(on: disk, keeping: &unwanted)
    }

    /// Like `writeStaged(on:)`, and also moves the written batches into `written` unless that is nil.
    ///
    /// - Parameter mayBuffer: Whether small batches may stay in memory, because nobody is told of them before a
    ///   journal has them. The caller must then call `flushBuffer` some time later.
    public mutating func writeStaged(
        on disk: any Disk, keeping written: inout WrittenBatches?, mayBuffer: Bool = false
    ) throws(LogFault) {
        do throws(LogFault) { try flushStaged(on: disk, keeping: &written, mayBuffer: mayBuffer) } catch {
            discardStaged()
            throw error
        }
    }

    /// Like `writeStaged`, but after a failure the unwritten batches stay staged.
    mutating func flushStaged(
        on disk: any Disk, keeping written: inout WrittenBatches?, mayBuffer: Bool = false
    ) throws(LogFault) {
        // Even with nothing staged, the caller may be about to acknowledge the duplicate of a buffered batch.
        do throws(DiskFault) { if !mayBuffer { try flushBuffer(on: disk) } } catch { throw fault(error) }
        guard hasStaged else { return }
        try checkInService()
        var next = 0
        do throws(DiskFault) {
            if mayBuffer, try maybeBufferStaged(on: disk) { next = staging.entries.count }
            while next < staging.entries.count {
                try rollIfDue(before: next, on: disk)
                var end = next + 1
                while end < staging.entries.count, staging.entries[end].snapshot == nil { end += 1 }
                try write(next..<end, on: disk)
                next = end
            }
        } catch {
            staging.entries.removeFirst(next)
            throw fault(error)
        }
        if producers.count > configuration.producerCountMax {
            evictIdleProducers(downTo: configuration.producerCountMax, at: staging.entries[0].time)
        }
        written?.replace(with: &staging)
        staging.removeAll()
    }

    /// Undoes every `append` since the last `writeStaged`.
    public mutating func discardStaged() {
        for entry in staging.entries.reversed() {
            if entry.header.hasProducer { producers.undo(entry.header, entry.producerBefore) }
            if entry.header.isProducerReset { producers = staging.forgotten.removeLast() }
            if entry.beganEpoch { epochs.forgetLatest() }
        }
        logEndOffset = writtenOffset
        staging.removeAll()
    }

    private mutating func write(_ range: Range<Int>, on disk: any Disk) throws(DiskFault) {
        let active = segments.count - 1
        guard let file = segments[active].file else { preconditionFailure("the active segment has no file") }
        let start = segments[active].byteCount
        try flushBuffer(on: disk)
        if mustCut { try cutBack(on: disk) }
        let end = range.reduce(start) { $0 + Int64(staging.entries[$1].header.totalByteCount) }
        try reserve(upTo: end, on: disk)
        let now = staging.entries[range.lowerBound].time
        pace.noteWrite(at: start, durableByteCount: segments[active].durableByteCount, now: now)
        let batchPieceCount = collectPieces(range, upTo: end, folioByteCount: disk.folioByteCount)
        do throws(DiskFault) {
            try disk.write(staging.pieces, to: file, at: start)
        } catch {
            // A parked file that cannot be opened is unchanged.
            mustCut = error.operation != .open
            throw error
        }
        for index in range { commit(index) }
        unjournaled.note(staging.pieces[..<batchPieceCount], at: start..<end, of: segments[active].baseOffset)
    }

    /// - Returns: How many of the pieces are of batches. A durability mark and zeros may follow them.
    private mutating func collectPieces(_ range: Range<Int>, upTo end: Int64, folioByteCount: Int64?) -> Int {
        staging.pieces.removeAll(keepingCapacity: true)
        for index in range { staging.writeStamp(of: index) }
        let markStart = staging.stamps.count
        let nextOffset = staging.entries[range.upperBound - 1].header.nextOffset
        mark(of: nextOffset, behind: end)?.write(behind: end, to: &staging.stamps)
        let stamps = staging.stamps.shared
        staging.writtenStamps = stamps
        for index in range {
            if case let count = staging.entries[index].stamp.byteCount, count > 0 {
                staging.pieces.append(stamps.slice(from: staging.entries[index].stampStart, count: count))
            }
            if !staging.entries[index].body.isEmpty { staging.pieces.append(staging.entries[index].body) }
        }
        let batchPieceCount = staging.pieces.count
        if stamps.count > markStart {
            staging.pieces.append(stamps.slice(from: markStart, count: stamps.count - markStart))
            if let folioByteCount { pad(after: end + Int64(stamps.count - markStart), to: folioByteCount) }
        }
        return batchPieceCount
    }

    /// Fills a small write of a busy log up with zeros, if it is the first to reach into a folio of that size.
    private mutating func pad(after end: Int64, to size: Int64) {
        let active = segments.count - 1
        let (start, paddedEnd) = (segments[active].byteCount, end.roundedUp(to: size))
        guard start <= paddedEnd - size, end - start < size / 2, end < paddedEnd,
            paddedEnd <= segments[active].reservedByteCount, pace.allowsPadding(upTo: paddedEnd, folioByteCount: size)
        else { return }
        staging.pieces.append(DiskBlock.zeros(count: Int(paddedEnd - end)))
    }

    /// Nil if no space is reserved for the mark, which happens at the end of a full segment and on a full disk.
    func mark(of endOffset: Offset, behind end: Int64) -> DurabilityMark? {
        let markEnd = DurabilityMark.position(behind: end) + Int64(DurabilityMark.byteCount)
        guard markEnd <= segments[segments.count - 1].reservedByteCount else { return nil }
        return DurabilityMark(endOffset: endOffset, durableOffset: max(durableOffset, provenOffset))
    }

    /// Makes a staged entry part of the active segment.
    mutating func commit(_ index: Int) {
        let active = segments.count - 1
        let header = staging.entries[index].header
        let position = segments[active].byteCount
        recent.noteAppended(.init(offset: header.baseOffset, segment: segments[active].baseOffset, position: position))
        if segments[active].firstAppend == .none { segments[active].firstAppend = staging.entries[index].time }
        segments[active].note(header, indexing: configuration)
        segments[active].verified.add(position..<segments[active].byteCount)
        if let aborted = staging.entries[index].aborted { segments[active].aborted?.append(aborted) }
    }

    /// Durably truncates whatever a failed write left behind, blocking on the disk. Otherwise recovery could find those
    /// bytes after later batches, or a power cut could bring them back among later sectors or before the next segment.
    mutating func cutBack(on disk: any Disk) throws(DiskFault) {
        let active = segments.count - 1
        guard let file = segments[active].file else { preconditionFailure("the active segment has no file") }
        try disk.truncate(file, to: segments[active].byteCount)
        segments[active].reservedByteCount = segments[active].byteCount
        do throws(DiskFault) { try disk.synchronize(file) } catch {
            state = .failed(error)
            throw error
        }
        mustCut = false
    }

    /// Reserves space up to `end` plus a durability mark, in steps that double while the partition is busy. On a nearly
    /// full disk it reserves only what the batches need.
    mutating func reserve(upTo end: Int64, on disk: any Disk) throws(DiskFault) {
        let active = segments.count - 1
        let marked = min(end + DurabilityMark.reachByteCount, configuration.segmentByteCountMax)
        guard max(end, marked) > segments[active].reservedByteCount, let file = segments[active].file else { return }
        // A step has room for several writes of this size.
        let wanted = savesSpace ? 0 : max(reservationStep * 2, 4 * (end - segments[active].byteCount))
        let step = min(max(wanted, configuration.preallocationByteCountMin), configuration.preallocationByteCountMax)
        let base = savesSpace ? end : segments[active].reservedByteCount
        let generous = max(end, min(base + step, configuration.segmentByteCountMax))
        do throws(DiskFault) {
            try disk.allocate(file, size: generous)
            segments[active].reservedByteCount = generous
            reservationStep = step
        } catch {
            guard error.isOutOfSpace, generous > end else { throw error }
            guard end > segments[active].reservedByteCount else { return }
            try disk.allocate(file, size: end)
            segments[active].reservedByteCount = end
            reservationStep = 0
        }
    }
}

// MARK: Roll

extension PartitionLog {
    /// If the entry begins a segment, trims the active one and starts the next with a producer snapshot.
    private mutating func rollIfDue(before index: Int, on disk: any Disk) throws(DiskFault) {
        guard let snapshot = staging.entries[index].snapshot else { return }
        let offset = staging.entries[index].header.baseOffset
        // The segment may already exist, if an earlier attempt rolled and then failed to write.
        guard segments[segments.count - 1].baseOffset < offset else { return }
        try beginSegment(at: offset, snapshot: snapshot, on: disk)
    }

    mutating func beginSegment(at offset: Offset, snapshot: SharedBytes, on disk: any Disk) throws(DiskFault) {
        try flushBuffer(on: disk)
        if mustCut { try cutBack(on: disk) }
        let old = segments.count - 1
        guard let oldFile = segments[old].file else { preconditionFailure("the active segment has no file") }
        var fresh = Segment(baseOffset: offset)
        try LogFiles.overwrite(path(fresh, LogFiles.snapshot), with: snapshot, on: disk)
        try storeIndex(ofSegment: old, on: disk)
        if segments[old].reservedByteCount > segments[old].byteCount {
            try disk.trim(oldFile, to: segments[old].byteCount)
            segments[old].reservedByteCount = segments[old].byteCount
        }
        let file = try disk.open(path(fresh, LogFiles.log), .createOrOpen)
        do throws(DiskFault) { try disk.truncate(file, to: 0) } catch {
            disk.close(file)
            throw error
        }
        (fresh.file, fresh.index, fresh.aborted, fresh.nameIsDurable) = (file, SegmentIndex(), [], false)
        reservationStep /= 2
        keepIndex(ofSegment: old)
        segments.append(fresh)
        for number in [old, old + 1] { allowParking(ofSegment: number, on: disk) }
    }

    /// Writes the index files of a segment as they are in memory.
    mutating func storeIndex(ofSegment number: Int, on disk: any Disk) throws(DiskFault) {
        guard var index = segments[number].index else { return }
        if number < segments.count - 1 || segments[number].byteCount > 0 {
            index.finish(segments[number].largestTimestamp)
        }
        segments[number].storedEntryCounts = nil
        try LogFiles.overwrite(path(segments[number], LogFiles.index), with: index.offsetBytes, on: disk)
        try LogFiles.overwrite(path(segments[number], LogFiles.timeIndex), with: index.timeBytes, on: disk)
        segments[number].storedEntryCounts = .init(
            offsets: Int32(index.offsets.count), times: Int32(index.times.count))
        segments[number].index = index
        try storeAborted(ofSegment: number, on: disk)
    }

    /// Records that a closed segment's index is in memory. At most four are kept; the one loaded first is evicted.
    mutating func keepIndex(ofSegment number: Int) {
        loadedIndexes.append(segments[number].baseOffset)
        guard loadedIndexes.count > 4 else { return }
        let dropped = loadedIndexes.removeFirst()
        if let number = segments.firstIndex(where: { $0.baseOffset == dropped }), number < segments.count - 1 {
            (segments[number].index, segments[number].aborted) = (nil, nil)
        }
    }
}

extension LogConfiguration {
    /// `segment.ms` minus this segment's jitter.
    func segmentAgeMax(of segment: Offset) -> Int64 {
        guard segmentJitterMilliseconds > 0 else { return segmentMilliseconds }
        var entropy = Entropy(seed: jitterSeed ^ UInt64(bitPattern: segment.rawValue))
        let bound = min(segmentJitterMilliseconds, segmentMilliseconds)
        return segmentMilliseconds - Int64(entropy.index(below: Int(bound) + 1))
    }
}
