// SPDX-License-Identifier: Apache-2.0

internal import Primitives

extension PartitionLog {
    /// The position of the oldest record of the journal that this log needs after a power cut; nil if it needs none.
    package var journalPosition: Int64? {
        guard journalKey != nil, !state.isClosed else { return nil }
        let segment = firstUnsettled
        let relies = segments[segment].journaledByteCount > segments[segment].durableByteCount
        return relies || synchronizing?.isJournaled == true ? journalSteps.firstJournalPosition : nil
    }

    /// The latest position that `journalPosition` can take as the file catches up.
    package var lastJournalStep: Int64? { journalSteps.lastJournalPosition }

    /// Whether the file may stay behind during a burst. A roll and a compaction both have to wait for all of it.
    var mayLag: Bool {
        let room = configuration.segmentByteCountMax - segments[segments.count - 1].byteCount
        return configuration.compaction == nil && unsynchronizedByteCount < room
    }

    /// The bytes of the active segment that are neither durable nor in a write of the journal. Nil if there are none,
    /// or if an older segment or an operation in flight must come first.
    var unjournaledRange: Range<Int64>? {
        let active = segments.count - 1
        guard case .open = state, overlapping == nil, firstUnsettled == active else { return nil }
        var start = segments[active].safeByteCount
        if let synchronizing {
            guard synchronizing.isJournaled, synchronizing.segment == segments[active].baseOffset else { return nil }
            start = max(start, synchronizing.byteCount)
        }
        return start < segments[active].byteCount ? start..<segments[active].byteCount : nil
    }

    /// Whether the log has written more since its write of the journal began, and a second write could take that.
    package var mayOverlapJournalWrite: Bool { synchronizing != nil && unjournaledRange != nil }

    /// The basis of an entry that follows bytes which are not durable yet.
    var journalBasis: JournalEntry.Basis {
        let active = segments.count - 1
        return .init(offset: durableOffset, position: firstUnsettled == active ? segments[active].safeByteCount : 0)
    }

    /// Creates the key file, without which `Journal.replay` ignores the entries of this log. The next synchronize of
    /// the log's own file makes it durable.
    mutating func joinJournal(key: UInt64, on disk: any Disk) throws(LogFault) {
        do throws(DiskFault) {
            disk.close(try disk.open(path(LogFiles.name(ofKey: key)), .createOrOpen))
        } catch { throw .disk(error) }
        (journalKey, journalKeyIsDurable) = (key, false)
    }

    /// Takes the unjournaled bytes from memory, or else from the page cache, for the next record of `ring`.
    ///
    /// - Returns: Nil, and nothing has begun, if the bytes are not at hand or a name is not durable yet.
    mutating func beginJournaling(in ring: JournalRing, ticket: DiskTicket, on disk: any Disk) -> JournalEntry? {
        let (active, segment) = (segments.count - 1, segments[segments.count - 1].baseOffset)
        guard let key = journalKey, let range = unjournaledRange, let file = segments[active].file,
            journalKeyIsDurable, segments[active].nameIsDurable,
            let pieces = unjournaled.pieces(at: range, of: segment) ?? cached(range, of: file, on: disk)
        else { return nil }
        if journalPosition == nil { journalSteps.removeAll() }
        journalSteps.note(range.lowerBound, at: ring.position, stepByteCount: ring.limits.stepByteCount)
        let basis = synchronizing == nil ? nil : journalBasis
        let write = Synchronizing(
            ticket: ticket, segment: segment, byteCount: range.upperBound, offset: writtenOffset, isJournaled: true)
        if synchronizing == nil { synchronizing = write } else { overlapping = write }
        return JournalEntry(
            folder: folder, key: key, segment: segment, position: range.lowerBound, pieces: pieces, basis: basis)
    }

    private mutating func cached(_ range: Range<Int64>, of file: FileID, on disk: any Disk) -> [SharedBytes]? {
        do throws(DiskFault) { try flushBuffer(on: disk) } catch { return nil }
        guard let bytes = try? disk.readJustWritten(file, at: range.lowerBound, count: range.count) else { return nil }
        return bytes.count == range.count ? [bytes] : nil
    }

    /// Lets go of the memory of the latest writes. Call this when no request waits for them to become durable.
    package mutating func releaseUnjournaled() { unjournaled.removeAll() }

    /// Voids all entries of this log, after making its files durable. Call this before stored bytes change or move, or
    /// a replay would bring the old ones back.
    mutating func leaveJournal(on disk: any Disk) throws(LogFault) {
        tail = LogTail()
        guard let key = journalKey else { return }
        try synchronizeWritten(on: disk)
        do throws(DiskFault) {
            let file = path(LogFiles.name(ofKey: key))
            if disk.exists(file) { try disk.remove(file) }
            journalKey = nil
            journalSteps.removeAll()
            try synchronizeFolder(on: disk)
        } catch { throw fault(error) }
    }
}
