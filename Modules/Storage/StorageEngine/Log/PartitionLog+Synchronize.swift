// SPDX-License-Identifier: Apache-2.0

extension PartitionLog {
    /// Whether written records are not yet durable and nothing is in flight for them.
    public var needsSynchronize: Bool {
        guard case .open = state, synchronizing == nil else { return false }
        let number = firstUnsettled
        return number < segments.count - 1 || segments[number].safeByteCount < segments[number].byteCount
    }

    /// Bytes that the next synchronize of a file has to write.
    public var unsynchronizedByteCount: Int64 {
        let number = firstUnsettled
        return segments[number].byteCount - segments[number].durableByteCount
    }

    /// Submits a synchronize of the oldest file with bytes that are not durable.
    ///
    /// The same submission first makes new names durable: those of the segment, the journal's key and the folder.
    /// - Returns: False, without submitting, if a synchronize is in flight or everything is durable. After a segment
    ///   roll the closed file goes first, so call again after each completion.
    public mutating func beginSynchronize(on disk: any Disk, ticket: DiskTicket) -> Bool {
        guard synchronizing == nil, catchingUp == nil else { return false }
        synchronizing = submitNewBytes(on: disk, ticket: ticket) ?? submitSynchronize(on: disk, ticket: ticket)
        guard let synchronizing else { return false }
        if synchronizing.segment == segments[segments.count - 1].baseOffset { unjournaled.removeAll() }
        return true
    }

    /// Like `beginSynchronize`, for bytes that are durable in the journal. Later appends need not wait for it.
    package mutating func beginCatchUp(on disk: any Disk, ticket: DiskTicket) -> Bool {
        guard synchronizing?.isJournaled != false, catchingUp == nil else { return false }
        catchingUp = submitSynchronize(on: disk, ticket: ticket)
        return catchingUp != nil
    }

    /// Where the next step ends of a file that is far behind the journal; nil for any other file.
    private var backlogStepEnd: Int64? {
        guard case .open = state, journalPosition != nil, let end = journalSteps.endOfFirstOfMany else { return nil }
        return end > segments[firstUnsettled].durableByteCount ? end : nil
    }

    /// Synchronizes only what the journal lacks, so that a large append does not wait for a long backlog.
    private mutating func submitNewBytes(on disk: any Disk, ticket: DiskTicket) -> Synchronizing? {
        let active = segments.count - 1
        guard backlogStepEnd != nil, let range = unjournaledRange, let file = segments[active].file else { return nil }
        do throws(DiskFault) { try flushBuffer(on: disk) } catch { return nil }
        let marked = range.lowerBound..<range.upperBound + DurabilityMark.reachByteCount
        disk.submitSynchronize(file, range: marked, ticket: ticket)
        return Synchronizing(
            ticket: ticket, segment: segments[active].baseOffset, byteCount: range.upperBound, offset: writtenOffset,
            skipsBacklog: true)
    }

    private mutating func submitSynchronize(on disk: any Disk, ticket: DiskTicket) -> Synchronizing? {
        let number = firstUnsettled
        guard case .open = state, !segments[number].isDurable else { return nil }
        guard let file = segments[number].file else { preconditionFailure("a segment with unsynced bytes has no file") }
        // The owner of the buffer reports the fault, when it tries again.
        do throws(DiskFault) { try flushBuffer(on: disk) } catch { return nil }
        if let end = backlogStepEnd {
            disk.submitSynchronize(file, range: segments[number].durableByteCount..<end, ticket: ticket)
            return Synchronizing(
                ticket: ticket, segment: segments[number].baseOffset, byteCount: end, offset: durableOffset)
        }
        journalSteps.closeLast()
        let hasNewNames = !segments[number].nameIsDurable || journalKey != nil && !journalKeyIsDurable
        if hasNewNames {
            disk.submitSynchronize(paths: pathsOfNames, then: file, ticket: ticket)
        } else {
            disk.submitSynchronize(file, ticket: ticket)
        }
        return Synchronizing(
            ticket: ticket, segment: segments[number].baseOffset, byteCount: segments[number].byteCount,
            offset: segments[number].nextOffset, coversNames: hasNewNames, journalKey: journalKey)
    }

    /// What has to be synchronized for the names in the folder to be durable. A new folder adds its topic id and its
    /// own name.
    var pathsOfNames: [String] { folderIsDurable ? [folder] : [path(LogFiles.partitionMetadata), folder, ""] }

    /// Handles the completion of the synchronize submitted with `ticket`. A fault fails the log until it is reopened.
    ///
    /// A failed synchronize is never retried: the system forgets which bytes it lost, so a second call would succeed. A
    /// failed write of the journal or a lack of descriptors loses nothing, and the log then needs a synchronize again.
    ///
    /// - Precondition: Two overlapping writes of the journal are reported in the order in which they began.
    public mutating func synchronizeCompleted(_ ticket: DiskTicket, fault: DiskFault?) {
        guard let done = takeSynchronizing(ticket, hasFailed: fault != nil), case .open = state else { return }
        if let fault {
            if !done.isJournaled, !fault.isOutOfDescriptors { state = .failed(fault) }
            return
        }
        guard let number = segments.indices.last(where: { segments[$0].baseOffset == done.segment }) else { return }
        if done.coversNames {
            (folderIsDurable, segments[number].nameIsDurable) = (true, true)
            if journalKey != nil, journalKey == done.journalKey { journalKeyIsDurable = true }
        }
        // Compaction may have made the segment smaller meanwhile.
        let covered = min(done.byteCount, segments[number].byteCount)
        if done.isJournaled || done.skipsBacklog {
            segments[number].journaledByteCount = covered
        } else {
            segments[number].durableByteCount = max(segments[number].durableByteCount, covered)
            if number == firstUnsettled { journalSteps.drop(durableByteCount: segments[number].durableByteCount) }
        }
        durableOffset = max(durableOffset, done.offset)
    }

    private mutating func takeSynchronizing(_ ticket: DiskTicket, hasFailed: Bool) -> Synchronizing? {
        precondition(overlapping?.ticket != ticket, "\(folder): write \(ticket) ends before the one that it continues")
        if catchingUp?.ticket == ticket { return catchingUp.take() }
        guard synchronizing?.ticket == ticket else { return nil }
        // After a failure, the second write lies behind a hole and proves nothing.
        let next = overlapping.take()
        return exchange(&synchronizing, with: hasFailed ? nil : next)
    }

    /// The index of the first of the trailing segments that are not yet durable; the last segment if all are durable.
    var firstUnsettled: Int {
        var number = segments.count - 1
        while number > 0, !segments[number - 1].isDurable { number -= 1 }
        return number
    }

    /// - Postcondition: The segments' names and the topic id are durable, so recovery can attribute every record it
    ///   finds.
    mutating func makeNamesDurable(on disk: any Disk) throws(LogFault) {
        do throws(DiskFault) {
            for name in pathsOfNames {
                guard name == path(LogFiles.partitionMetadata) else {
                    try disk.synchronizeDirectory(name)
                    continue
                }
                let file = try disk.open(name, .read)
                defer { disk.close(file) }
                try disk.synchronize(file)
            }
        } catch {
            // The open failed, so no synchronize was attempted and a retry is safe.
            guard !error.isOutOfDescriptors else { throw .disk(error) }
            state = .failed(error)
            throw .failed(error)
        }
        folderIsDurable = true
        for number in segments.indices { segments[number].nameIsDurable = true }
    }

    /// Makes the names in the folder durable. A failure is final, because a retry would succeed even if data was lost.
    mutating func synchronizeFolder(on disk: any Disk) throws(DiskFault) {
        do throws(DiskFault) { try disk.synchronizeDirectory(folder) } catch {
            // If the open failed, no synchronize was attempted and a retry is safe.
            if !error.isOutOfDescriptors { state = .failed(error) }
            throw error
        }
    }

    /// Writes what is staged and waits until all of it is durable. For maintenance, not for the data path.
    ///
    /// Batches that cannot be written stay staged, so that the caller that staged them gets the fault from
    /// `writeStaged`.
    mutating func settle(on disk: any Disk) throws(LogFault) {
        // After a failed synchronize, a second one would succeed even though data was lost.
        try checkInService()
        var unwanted = WrittenBatches?.none
        try flushStaged(on: disk, keeping: &unwanted)
        try synchronizeWritten(on: disk)
    }

    /// Waits until all written records are durable in their files.
    mutating func synchronizeWritten(on disk: any Disk) throws(LogFault) {
        do throws(DiskFault) { try flushBuffer(on: disk) } catch { throw .disk(error) }
        unjournaled.removeAll()
        if segments.contains(where: { !$0.nameIsDurable }) { try makeNamesDurable(on: disk) }
        do throws(DiskFault) {
            for number in firstUnsettled..<segments.count {
                guard !segments[number].isDurable, let file = segments[number].file else { continue }
                try disk.synchronize(file)
                segments[number].durableByteCount = segments[number].byteCount
            }
        } catch {
            // A parked file could not be opened, so no synchronize was attempted.
            guard !error.isOutOfDescriptors else { throw .disk(error) }
            state = .failed(error)
            throw .failed(error)
        }
        durableOffset = writtenOffset
    }
}
