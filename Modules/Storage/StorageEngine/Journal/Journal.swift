// SPDX-License-Identifier: Apache-2.0

package import Primitives

/// Makes the small appends of many logs durable with one write.
///
/// The journal is a ring in one file. It holds copies of bytes that are already in the page cache of their segments,
/// and only `replay` reads it, after a crash. One round of work is `add` for each log and one `submit`; when the
/// disk reports the ticket, the owner tells each log. The owner must also begin a catch-up of each log that
/// `isBehind`, and report through `release` which part of the ring is free again.
///
/// A position counts all bytes ever written, so it keeps growing when the ring wraps.
/// - SeeAlso: docs/decisions/0031-journal.md
package struct Journal {
    /// The journal writes every byte a second time. That pays while an entry is no larger than this for each log that
    /// would otherwise have a synchronize of its own in flight.
    package static let entryByteCountMax: Int64 = 96 << 10
    /// A log with more to make durable synchronizes its own file, however many others wait.
    package static let crowdedEntryByteCountMax: Int64 = 256 << 10
    /// The limit with `write.caching`, where no request waits and the journal only saves operations of the device. On a
    /// volume with 125 MiB/s and 3,000 operations a second, one operation is worth about this many bytes.
    private static let cachedEntryByteCountMax: Int64 = 40 << 10
    /// A log's file catches up once this much of it is durable only in the journal. More would hold up the disk.
    static let backlogByteCountMax: Int64 = 4 << 20
    static let recordByteCountMax = 1 << 20
    /// The file grows by this much at a time, and the write that makes it grow fills the new part with zeros. The first
    /// write of a block also changes the file system's metadata, which doubles its time. A record of this size or more
    /// gets no zeros, because the next one like it would have to grow the file anyway.
    private static let growthByteCount: Int64 = 256 << 10

    /// Whether the file is on a `JournalVolume`, which then creates and deletes it.
    package let isOnVolume: Bool
    private let path: String
    private var capacity: Int64
    private let capacityMax: Int64
    /// The size limit of one record, and the room that must be free before one is begun.
    private let recordLimit: Int64
    private var entropy: Entropy
    private var file: FileID?
    private var fileByteCount: Int64 = 0
    private var record = JournalRecord()
    /// The position that lies at the start of the file.
    private var lapStart: Int64 = 0
    /// How often in this lap a log has begun to rely on the journal. Each time costs a synchronize of its file later.
    private var joinCount: Int64 = 0
    /// Where the next record goes.
    package private(set) var position: Int64 = 0
    /// No log relies on anything before this position.
    private var tail: Int64 = 0

    /// The file is created by `createFile`, or else by the first `submit`.
    ///
    /// - Parameters:
    ///   - byteCount: The most that the ring grows to. Raised to four blocks if it is less.
    ///   - firstByteCount: The size of a new ring. It doubles if it is too short for the number of logs.
    ///   - entropy: The source of the keys. Clients must not be able to predict it.
    package init(
        shard: Int, byteCount: Int64, startingWith firstByteCount: Int64 = 32 << 20, isOnVolume: Bool = false,
        entropy: Entropy
    ) {
        let block = Int64(DiskBlock.byteCount)
        self.isOnVolume = isOnVolume
        path = Self.path(ofShard: shard, isOnVolume: isOnVolume)
        capacityMax = max(4, byteCount / block) * block
        capacity = min(capacityMax, firstByteCount)
        recordLimit = min(Int64(Self.recordByteCountMax), capacity / 4 / block * block)
        self.entropy = entropy
    }

    // MARK: Writing

    private func entryLimit(among waitingCount: Int) -> Int64 {
        min(Self.entryByteCountMax * Int64(max(1, waitingCount)), Self.crowdedEntryByteCountMax, recordLimit / 2)
    }

    /// Whether the journal is the better way to make `log` durable now.
    ///
    /// `waitingCount` is the number of logs that wait for the disk, this one included. A log that `isCached` has
    /// acknowledged its records from memory.
    package func suits(_ log: borrowing PartitionLog, among waitingCount: Int = 1, isCached: Bool = false) -> Bool {
        guard position + recordLimit - tail <= capacity, let range = log.unjournaledRange else { return false }
        let byteCount = range.upperBound - range.lowerBound
        return byteCount <= entryLimit(among: waitingCount) && (!isCached || byteCount <= Self.cachedEntryByteCountMax)
    }

    /// Whether the current record has room for any entry.
    package var hasRoom: Bool {
        let entryLimit = min(Self.crowdedEntryByteCountMax, recordLimit / 2)
        return Int64(record.byteCount + JournalRecord.entryOverheadMax) + entryLimit <= recordLimit
    }

    /// Adds what `log` has written since it was last durable to the current record. Like `beginSynchronize`, this
    /// occupies the log until it is told the outcome of `ticket`.
    ///
    /// - Returns: False if the log must synchronize its own file instead.
    /// - Throws: `.disk` if nothing was added; `.failed` if the log is out of service.
    package mutating func add(
        _ log: inout PartitionLog, among waitingCount: Int = 1, ticket: DiskTicket, on disk: any Disk
    ) throws(LogFault) -> Bool {
        guard hasRoom, suits(log, among: waitingCount) else { return false }
        if log.journalKey == nil { try log.joinJournal(key: entropy.next(), on: disk) }
        let isJoining = log.journalPosition == nil
        guard let entry = log.beginJournaling(at: position, ticket: ticket, on: disk) else { return false }
        if isJoining { joinCount += 1 }
        record.add(entry)
        return true
    }

    /// Writes the current record, unless it is empty. Only one write may be in flight.
    ///
    /// - Throws: If the write was not submitted. Like a write that fails later, this damages no earlier record.
    /// - Returns: The record's memory, or nil if it is empty.
    @discardableResult
    package mutating func submit(ticket: DiskTicket, on disk: any Disk) throws(DiskFault) -> JournalMemory? {
        defer { record.removeAll() }
        guard !record.isEmpty else { return nil }
        let file = try openedFile(on: disk)
        let start = position - lapStart
        let end = start + Int64(record.byteCount.roundedUp(to: DiskBlock.byteCount))
        precondition(end <= capacity, "a record ends at \(end) in a ring of \(capacity) bytes")
        precondition(position + end - start - tail <= capacity, "the record at \(position) overwrites \(tail)")
        var paddedEnd = end
        if end > fileByteCount {
            if end - start < Self.growthByteCount { paddedEnd = min(end.roundedUp(to: Self.growthByteCount), capacity) }
            try disk.allocate(file, size: paddedEnd)
            fileByteCount = paddedEnd
        }
        let bytes = record.encoded(paddedTo: Int(paddedEnd - start))
        position += end - start
        // A record never wraps, so the lap ends as soon as the largest one would not fit.
        if end + recordLimit > capacity { endLap() }
        try disk.submitDurableWrite([bytes], to: file, at: start, ticket: ticket)
        return JournalMemory(bytes: bytes, entries: record.places)
    }

    /// Goes back to the start of the file. If the logs had to synchronize their files for every few entries, and none
    /// needs the previous lap, the ring doubles instead.
    private mutating func endLap() {
        let isTooShort = joinCount * Self.crowdedEntryByteCountMax > capacity
        let longer = min(capacity * 2, capacityMax)
        if isTooShort, tail >= lapStart, longer >= capacity + recordLimit {
            capacity = longer
        } else {
            lapStart += capacity
            (position, joinCount) = (lapStart, 0)
        }
    }

    package var hasFile: Bool { file != nil }

    /// Durably creates the file, unless it is open. Blocks on the disk.
    package mutating func createFile(on disk: any Disk) throws(DiskFault) { _ = try openedFile(on: disk) }

    private mutating func openedFile(on disk: any Disk) throws(DiskFault) -> FileID {
        if file == nil, isOnVolume { file = try disk.open(path, .readWrite) }
        if let file { return file }
        let opened = try disk.open(path, .createOrOpen)
        do throws(DiskFault) { try disk.synchronizeDirectory("") } catch {
            disk.close(opened)
            // A second synchronize of the same name could succeed without making it durable.
            try? disk.remove(path)
            throw error
        }
        file = opened
        return opened
    }

    // MARK: Reusing the ring

    /// Whether a log that relies on the record at `start` must synchronize its file, so that the ring does not fill up.
    package func isBehind(_ start: Int64) -> Bool { position - start > capacity / 2 }

    /// Whether the file of `log` should catch up now, because the log relies on many bytes or on an old record.
    package func isBehind(_ log: borrowing PartitionLog) -> Bool {
        guard let start = log.journalPosition else { return false }
        return isBehind(start) || log.unsynchronizedByteCount >= Self.backlogByteCountMax
    }

    /// Allows everything before `start` to be overwritten.
    package mutating func release(before start: Int64) {
        precondition(start >= tail, "\(start) is needed again after everything before \(tail) was released")
        precondition(start <= position, "everything before \(start) is released, and \(position) bytes are written")
        tail = start
    }

    /// Deletes the file. Call this only after all logs were closed without a fault.
    package mutating func remove(on disk: any Disk) throws(DiskFault) {
        guard let opened = file.take() else { return }
        disk.close(opened)
        if !isOnVolume { try disk.remove(path) }
    }

    /// Durably deletes the file, and begins an empty ring. No log may rely on the journal, and no write be in flight.
    package mutating func renew(on disk: any Disk) throws(DiskFault) {
        if let opened = file.take() { disk.close(opened) }
        (fileByteCount, position, tail, lapStart, joinCount) = (0, 0, 0, 0, 0)
        guard !isOnVolume else { return try JournalVolume.empty(path, on: disk) }
        if disk.exists(path) { try disk.remove(path) }
        try disk.synchronizeDirectory("")
    }

    // MARK: Invariants

    /// Traps if the ring contradicts itself. The simulator and tests call this after each round.
    package func checkInvariants() {
        precondition(tail <= position, "\(path): the tail \(tail) is ahead of \(position)")
        precondition(position - tail <= capacity, "\(path): \(tail)..<\(position) is in use of \(capacity) bytes")
        precondition(position.isMultiple(of: Int64(DiskBlock.byteCount)), "\(path): \(position) begins no block")
        precondition(position - lapStart + recordLimit <= capacity, "\(path): a record at \(position) could wrap")
        precondition(fileByteCount <= capacity, "\(path) has \(fileByteCount) bytes for a ring of \(capacity)")
        precondition(record.isEmpty, "\(path): a record of \(record.byteCount) bytes was not submitted")
    }

    /// Traps if `log` relies on a record that the ring may overwrite, or on one that was never written.
    package func checkInvariants(of log: borrowing PartitionLog) {
        guard let start = log.journalPosition else { return }
        let folder = log.folder
        precondition(start >= tail, "\(folder) needs \(start) of \(path), which is free before \(tail)")
        precondition(start < position, "\(folder) needs \(start) of \(path), which ends at \(position)")
    }
}
