// SPDX-License-Identifier: Apache-2.0

public import Primitives
internal import RecordBatch

// MARK: Markers

extension PartitionLog {
    /// Stages the control batch that ends a producer's transaction. It is written even if the producer has no records
    /// here, because it also fences the producer's older epochs. Written and made durable as after `append`.
    ///
    /// - Returns: The marker's offset. If the same version 2 marker was already written, the result is a duplicate with
    ///   the log's last offset, which is at or after the original.
    /// - Throws: `.invalidProducerEpoch` for a late marker; `.transactionCoordinatorFenced` for one from a replaced
    ///   coordinator.
    public mutating func appendMarker(
        _ marker: TransactionMarker, epoch: LeaderEpoch, at now: Timestamp
    ) throws(AppendRefusal) -> Appended {
        let batch = BatchBuilder.endTransaction(
            marker.committed ? .committed : .aborted, producerID: marker.producerID,
            producerEpoch: marker.producerEpoch, coordinatorEpoch: marker.coordinatorEpoch, timestamp: now)
        var header = batch.header
        try check(header, epoch: epoch)
        if try producers.check(marker) {
            let last = logEndOffset - 1
            return Appended(baseOffset: last, lastOffset: last, isDuplicate: true)
        }
        header.baseOffset = logEndOffset
        header.partitionLeaderEpoch = epoch
        stage(batch, header, stamp: .place, at: now)
        return Appended(baseOffset: header.baseOffset, lastOffset: header.lastOffset, isDuplicate: false)
    }

    /// The entry that a control batch adds to the index; nil when it aborts nothing.
    static func aborted(
        by marker: EndTransactionMarker, _ header: BatchHeader, in producers: ProducerStates
    ) -> AbortedTransaction? {
        guard marker.outcome == .aborted, let start = producers.state(of: header.producerID)?.transactionStart else {
            return nil
        }
        let stable = producers.transactions.firstOpenOffset(but: header.producerID) ?? header.nextOffset
        return AbortedTransaction(
            producerID: header.producerID, firstOffset: start, lastOffset: header.baseOffset, lastStableOffset: stable)
    }
}

// MARK: What readers may know

extension PartitionLog {
    /// The first offset that read_committed consumers may not read: the high watermark, or the first record of a
    /// transaction that has no marker below the high watermark. A staged marker does not count yet.
    ///
    /// After a restart or truncation, this is the log start until the high watermark reaches the offset of the producer
    /// snapshot. The snapshot does not say which transactions ended in between, and those markers could still be lost
    /// with this leader.
    public func lastStableOffset(below highWatermark: Offset) -> Offset {
        let highWatermark = min(highWatermark, writtenOffset)
        guard highWatermark >= producers.transactions.endsKnownFrom else { return logStartOffset }
        guard let first = producers.transactions.firstOffset(undecidedAt: highWatermark) else { return highWatermark }
        return max(logStartOffset, min(first, highWatermark))
    }

    /// While the high watermark is below this offset, the last stable offset stays at the log start.
    package var transactionEndsKnownFrom: Offset { producers.transactions.endsKnownFrom }

    /// Whether any transaction can hold the last stable offset back when the high watermark rises.
    public var hasUndecidedTransactions: Bool { !producers.transactions.isEmpty }

    /// Forgets the transactions that ended below the high watermark; they no longer bound the last stable offset.
    public mutating func settleTransactions(below highWatermark: Offset) {
        producers.transactions.settle(below: min(highWatermark, writtenOffset))
    }

    /// Whether the producer has an open transaction here in this epoch.
    public func hasOpenTransaction(of producer: ProducerID, epoch: ProducerEpoch) -> Bool {
        guard let state = producers.state(of: producer) else { return false }
        return state.transactionStart != nil && state.epoch == epoch
    }

    /// Transactions without a marker, in the order of their first offsets.
    public var openTransactions: [OpenTransaction] { producers.openTransactions }

    /// Aborted transactions that have records in `start..<end`, or may have, in the order of their markers.
    ///
    /// - Parameter end: At most the last stable offset, so that every aborted transaction in the range has its marker.
    /// - Throws: `.cold` if an index must first be read from the device; retry afterwards. `.damaged` if the answer
    ///   depends on damaged data.
    public mutating func abortedTransactions(
        from start: Offset, to end: Offset, on disk: any Disk
    ) throws(ReadRefusal) -> [AbortedTransaction] {
        guard state != .closed else { throw .closed }
        var found: [AbortedTransaction] = []
        search: for number in segmentNumber(holding: start)..<segments.count {
            for entry in try abortedTransactions(inSegment: number, on: disk) {
                if entry.lastOffset >= start, entry.firstOffset < end { found.append(entry) }
                if entry.lastStableOffset >= end { break search }
            }
        }
        // An index that was rebuilt just now may have skipped damage.
        if let damage = damageThatDecides(from: start, to: end) { throw .damaged(damage) }
        return found
    }

    /// Where a read_committed consumer that starts at `offset` must stop: at `bound`, or before the first records whose
    /// transaction outcome is hidden by damage.
    public func decidedEnd(from offset: Offset, below bound: Offset) -> Offset {
        doubts.reduce(bound) { $1.lowerBound > offset ? min($0, $1.lowerBound) : $0 }
    }

    /// The aborted transactions whose markers are in a segment, in their order.
    mutating func abortedTransactions(
        inSegment number: Int, on disk: any Disk
    ) throws(ReadRefusal) -> [AbortedTransaction] {
        if let known = segments[number].aborted { return known }
        if let summary = segments[number].abortedSummary {
            guard summary.count > 0 else { return [] }
            let bytes = try abortedIndexIfCached(ofSegment: number, on: disk)
            if let entries = AbortedIndex.decode(bytes, summary) {
                segments[number].aborted = entries
                return entries
            }
        }
        do throws(DiskFault) { return try rebuildAborted(ofSegment: number, on: disk) } catch { throw .disk(error) }
    }

    private mutating func abortedIndexIfCached(
        ofSegment number: Int, on disk: any Disk
    ) throws(ReadRefusal) -> SharedBytes {
        let byteCount: Int
        let file: FileID
        let bytes: SharedBytes?
        do throws(DiskFault) {
            file = try openAbortedFile(ofSegment: number, on: disk)
            byteCount = Int(try disk.size(of: file))
            bytes = byteCount == 0 ? .empty : try disk.readIfCached(file, at: 0, count: byteCount)
        } catch { throw .disk(error) }
        guard let bytes, bytes.count == byteCount else { throw .cold(file, position: 0, byteCount: byteCount) }
        disk.close(file)
        segments[number].abortedFile = nil
        return bytes
    }
}

// MARK: The index on disk

extension PartitionLog {
    private mutating func openAbortedFile(ofSegment number: Int, on disk: any Disk) throws(DiskFault) -> FileID {
        if let file = segments[number].abortedFile { return file }
        let file = try disk.open(path(segments[number], LogFiles.transactionIndex), .createOrOpen)
        segments[number].abortedFile = file
        return file
    }

    /// Writes `.txnindex` if it changed. It is not synchronized, because the checkpoint validates it with a checksum.
    mutating func storeAborted(ofSegment number: Int, on disk: any Disk) throws(DiskFault) {
        guard let entries = segments[number].aborted else { return }
        guard segments[number].abortedSummary.map({ Int($0.count) != entries.count }) ?? true else { return }
        let bytes = AbortedIndex.encode(entries)
        let path = path(segments[number], LogFiles.transactionIndex)
        if !entries.isEmpty || disk.exists(path) { try LogFiles.overwrite(path, with: bytes, on: disk) }
        segments[number].abortedSummary = AbortedIndex.summary(of: bytes)
    }

    /// Reads the active segment's entries from the file, or rebuilds them. Blocks on the disk, so it is only for
    /// opening.
    mutating func loadAborted(ofSegment number: Int, on disk: any Disk) throws(DiskFault) {
        guard segments[number].aborted == nil else { return }
        segments[number].aborted = try storedAborted(ofSegment: number, on: disk)
        if segments[number].aborted == nil { try rebuildAborted(ofSegment: number, on: disk) }
    }

    /// The entries of `.txnindex`; nil if the file does not match the checkpoint's summary.
    func storedAborted(ofSegment number: Int, on disk: any Disk) throws(DiskFault) -> [AbortedTransaction]? {
        guard let summary = segments[number].abortedSummary else { return nil }
        guard summary != .none else { return [] }
        let name = path(segments[number], LogFiles.transactionIndex)
        return AbortedIndex.decode(try LogFiles.read(name, on: disk) ?? .empty, summary)
    }

    /// Rebuilds a segment's aborted transactions from the preceding producer state and its batches. Blocks on the disk.
    @discardableResult
    private mutating func rebuildAborted(
        ofSegment number: Int, on disk: any Disk
    ) throws(DiskFault) -> [AbortedTransaction] {
        var states = try producersBefore(segment: number, on: disk)
        let found = try retrace(segment: number, noting: &states, on: disk).aborted ?? []
        (segments[number].aborted, segments[number].abortedSummary) = (found, nil)
        try storeAborted(ofSegment: number, on: disk)
        recovery.rebuiltIndexCount += 1
        return found
    }

    mutating func closeAbortedFile(ofSegment number: Int, on disk: any Disk) {
        guard let file = segments[number].abortedFile else { return }
        disk.close(file)
        segments[number].abortedFile = nil
    }
}

extension ProducerStates {
    /// The largest control batch that a broker writes. A larger one is not read as a marker.
    private static let controlByteCountMax = 4096

    var openTransactions: [OpenTransaction] {
        transactions.openProducers.map { id in
            guard let state = state(of: id), let start = state.transactionStart else {
                preconditionFailure("producer \(id) has a transaction open and is not known")
            }
            return OpenTransaction(
                producerID: id, producerEpoch: state.epoch, firstOffset: start, lastWrite: state.lastWrite)
        }
    }

    /// Notes a batch that was found in a file.
    ///
    /// - Returns: The transaction that it aborts.
    mutating func replay(
        _ header: BatchHeader, at position: Int64, in file: FileID, on disk: any Disk
    ) throws(DiskFault) -> AbortedTransaction? {
        var bytes = SharedBytes.empty
        if header.isControl, header.totalByteCount <= Self.controlByteCountMax {
            bytes = try disk.read(file, at: position, count: header.totalByteCount)
        }
        return replay(header, bytes, wroteAt: header.maxTimestamp)
    }

    /// - Parameter bytes: The whole batch if it is a control batch; otherwise unused.
    mutating func replay(
        _ header: BatchHeader, _ bytes: SharedBytes, wroteAt time: Timestamp
    ) -> AbortedTransaction? {
        // A filler means that batches were compacted away, and their producer state with them.
        if header.isFiller { hasForgotten = true }
        if header.isProducerReset { reset(by: header) }
        guard header.hasProducer else { return nil }
        let marker = header.isControl ? EndTransactionMarker(parsing: bytes) : nil
        let aborted = marker.flatMap { PartitionLog.aborted(by: $0, header, in: self) }
        note(header, marker, at: header.baseOffset, wroteAt: time)
        return aborted
    }
}

extension EndTransactionMarker {
    fileprivate init?(parsing bytes: SharedBytes) {
        do throws(DecodeError) { self.init(try Batch(parsing: bytes)) } catch { return nil }
    }
}
