// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import RecordBatch

extension PartitionLog {
    /// Traps if the state in memory contradicts itself. The simulator and tests call this between operations.
    ///
    /// A log that has failed may have stopped in the middle of a change, so only an open log is checked.
    /// - Parameter thoroughly: If false, only the offsets and the last two segments are checked, in constant time.
    package func checkInvariants(thoroughly: Bool = true) {
        guard case .open = state else { return }
        precondition(!segments.isEmpty, "\(folder) has no segment")
        checkOffsets()
        checkSegments(from: thoroughly ? 0 : max(0, segments.count - 2))
        checkBuffer()
        guard thoroughly else { return }
        checkEpochs()
        checkProducers()
    }

    private func checkOffsets() {
        let (start, durable, written, end) = (logStartOffset, durableOffset, writtenOffset, logEndOffset)
        precondition(start >= .zero, "\(folder) starts at \(start)")
        precondition(start <= durable, "\(folder) starts at \(start) and is durable up to \(durable)")
        precondition(durable <= written, "\(folder) is durable up to \(durable) and written up to \(written)")
        precondition(written <= end, "\(folder) is written up to \(written) and ends at \(end)")
        let staged = staging.entries.last?.header.nextOffset ?? written
        precondition(staged == end, "\(folder) is staged up to \(staged) and ends at \(end)")
        precondition(cleanedOffset <= written, "\(folder) is compacted up to \(cleanedOffset) of \(written)")
        precondition(committedOffset <= end, "\(folder) is committed up to \(committedOffset) of \(end)")
        let covered = max((overlapping ?? synchronizing)?.offset ?? .zero, catchingUp?.offset ?? .zero)
        precondition(overlapping == nil || synchronizing?.isJournaled == true, "\(folder) overlaps no journal write")
        precondition(covered <= written, "\(folder) synchronizes up to \(covered) of \(written)")
    }

    private func checkSegments(from first: Int) {
        // Only a missing file leaves a gap, and the log reports that as damage.
        let mayHaveGaps = !damages.isEmpty
        let base = segments[0].baseOffset
        precondition(base <= logStartOffset || mayHaveGaps, "\(folder) starts at \(logStartOffset), before \(base)")
        for number in first..<segments.count {
            segments[number].checkInvariants(isActive: number == segments.count - 1, in: folder)
            guard number > 0 else { continue }
            let (end, next) = (segments[number - 1].nextOffset, segments[number].baseOffset)
            precondition(end <= next, "\(folder): segment \(next) overlaps the one that ends at \(end)")
            precondition(end == next || mayHaveGaps, "\(folder): no segment has the offsets from \(end) to \(next)")
        }
    }

    private func checkBuffer() {
        guard let buffer, let active = segments.last else { return }
        let range = buffer.start.position..<buffer.start.position + Int64(buffer.byteCount)
        precondition(buffer.start.segment == active.baseOffset, "\(folder) buffers for a closed segment")
        precondition(range.upperBound == active.byteCount, "\(folder) buffers \(range) of \(active.byteCount) bytes")
        precondition(range.upperBound <= active.reservedByteCount, "\(folder) has reserved no space for \(range)")
        precondition(range.lowerBound >= active.durableByteCount, "\(folder) has synchronized the buffered \(range)")
    }

    private func checkEpochs() {
        for (earlier, later) in zip(epochs.entries, epochs.entries.dropFirst()) {
            precondition(earlier.epoch < later.epoch, "\(folder): \(later) follows \(earlier)")
            precondition(earlier.startOffset <= later.startOffset, "\(folder): \(later) begins before \(earlier)")
        }
        let latest = epochs.entries.last?.startOffset ?? .zero
        precondition(latest <= logEndOffset, "\(folder): an epoch begins at \(latest) of \(logEndOffset)")
    }

    private func checkProducers() {
        let states = producers.inOrder
        precondition(states.count == producers.count, "\(folder) lists \(states.count) of \(producers.count) producers")
        var open: [(start: Offset, id: ProducerID)] = []
        for producer in states {
            let (id, last) = (producer.producerID, producer.last?.lastOffset ?? Offset(-1))
            precondition(last < logEndOffset, "\(folder): producer \(id) wrote at \(last) of \(logEndOffset)")
            guard let start = producer.transactionStart else { continue }
            precondition(start < logEndOffset, "\(folder): a transaction begins at \(start) of \(logEndOffset)")
            open.append((start, id))
        }
        let listed = producers.transactions.openProducers
        precondition(
            open.sorted { $0.start < $1.start }.map(\.id) == listed,
            "\(folder): the transactions of \(listed) are undecided, and \(open) are open")
        let openCount = producers.transactions.openCount
        precondition(openCount == open.count, "\(folder) counts \(openCount) of \(open.count) open transactions")
    }
}

extension Segment {
    fileprivate func checkInvariants(isActive: Bool, in folder: String) {
        precondition(baseOffset <= nextOffset, "\(folder): segment \(baseOffset) ends at \(nextOffset)")
        precondition(
            safeByteCount <= byteCount,
            "\(folder): segment \(baseOffset) has \(safeByteCount) of \(byteCount) bytes safe")
        precondition(file != nil || isDurable, "\(folder): segment \(baseOffset) was closed before it was durable")
        guard isActive else { return }
        precondition(file != nil, "\(folder): the active segment \(baseOffset) has no file")
        precondition(index != nil, "\(folder): the active segment \(baseOffset) has no index")
    }
}
