// SPDX-License-Identifier: Apache-2.0

package import Primitives

/// Makes the small appends of many logs durable with one write.
///
/// The journal is a ring in one file. It holds copies of bytes that are already in the page cache of their segments,
/// and it is read only by `replay`, after a crash. One round of work is `add` for each log and one `submit`; when the
/// disk reports the ticket, the owner tells each log. The owner must also synchronize the files of the logs that are
/// `isBehind`, and report through `release` which part of the ring is free again.
///
/// A position counts all bytes ever written, so it keeps growing when the ring wraps.
/// - SeeAlso: docs/decisions/0031-journal.md
package struct Journal {
    /// A log with more to make durable synchronizes its own file, because writing the bytes twice would take longer.
    package static let entryByteCountMax: Int64 = 96 << 10
    /// A log synchronizes its own file once this much of it is durable only in the journal. Its appends wait meanwhile.
    static let backlogByteCountMax: Int64 = 1 << 20
    static let recordByteCountMax = 1 << 20
    /// The file grows by this much at a time, and the write that makes it grow fills the new part with zeros. The first
    /// write of a block also changes the file system's metadata, which doubles its time.
    private static let growthByteCount: Int64 = 256 << 10
    private static let zeros = SharedBytes([UInt8](repeating: 0, count: Int(growthByteCount)))

    private let path: String
    private let capacity: Int64
    /// The size limit of one record, and the room that must be free before one is begun.
    private let recordLimit: Int64
    private var entropy: Entropy
    private var file: FileID?
    private var fileByteCount: Int64 = 0
    private var record = JournalRecord()
    /// Whether a log has made its key for the current record. That blocks on the disk, so only one may.
    private var hasMadeKey = false
    /// Where the next record goes.
    package private(set) var position: Int64 = 0
    /// No log relies on anything before this position.
    private var tail: Int64 = 0

    /// The file is created by the first `submit`.
    ///
    /// - Parameters:
    ///   - byteCount: Raised to four blocks if it is less.
    ///   - entropy: The source of the keys. Clients must not be able to predict it.
    package init(shard: Int, byteCount: Int64, entropy: Entropy) {
        let block = Int64(DiskBlock.byteCount)
        path = "shard-\(shard)\(Self.currentSuffix)"
        capacity = max(4, byteCount / block) * block
        recordLimit = min(Int64(Self.recordByteCountMax), capacity / 4 / block * block)
        self.entropy = entropy
    }

    // MARK: Writing

    private var entryLimit: Int64 { min(Self.entryByteCountMax, recordLimit / 2) }

    /// Whether the journal is the better way to make `log` durable now.
    package func suits(_ log: borrowing PartitionLog) -> Bool {
        guard position + recordLimit - tail <= capacity, let range = log.unjournaledRange else { return false }
        return range.upperBound - range.lowerBound <= entryLimit
            && log.unsynchronizedByteCount < Self.backlogByteCountMax && log.journalPosition.map(isBehind) != true
    }

    /// Whether the current record has room for any entry.
    package var hasRoom: Bool { Int64(record.byteCount + JournalRecord.entryOverheadMax) + entryLimit <= recordLimit }

    /// Adds what `log` has written since it was last durable to the current record. Like `beginSynchronize`, this
    /// occupies the log until it is told the outcome of `ticket`.
    ///
    /// - Returns: False if the log must synchronize its own file instead.
    /// - Throws: `.disk` if nothing was added; `.failed` if the log is out of service.
    package mutating func add(
        _ log: inout PartitionLog, ticket: DiskTicket, on disk: any Disk
    ) throws(LogFault) -> Bool {
        guard hasRoom, suits(log) else { return false }
        if log.journalKey == nil {
            guard !hasMadeKey else { return false }
            hasMadeKey = true
            try log.joinJournal(key: entropy.next(), on: disk)
        }
        guard let entry = log.beginJournaling(at: position, ticket: ticket, on: disk) else { return false }
        record.add(entry)
        return true
    }

    /// Writes the current record, unless it is empty. Only one write may be in flight.
    ///
    /// - Throws: If the write was not submitted. Like a write that fails later, this damages no earlier record.
    package mutating func submit(ticket: DiskTicket, on disk: any Disk) throws(DiskFault) {
        defer { (record, hasMadeKey) = (JournalRecord(), false) }
        guard !record.isEmpty else { return }
        let file = try openedFile(on: disk)
        let start = position % capacity
        let end = start + Int64(record.byteCount.roundedUp(to: DiskBlock.byteCount))
        precondition(end <= capacity, "a record ends at \(end) in a ring of \(capacity) bytes")
        precondition(position + end - start - tail <= capacity, "the record at \(position) overwrites \(tail)")
        var paddedEnd = end
        if end > fileByteCount {
            paddedEnd = min(end.roundedUp(to: Self.growthByteCount), capacity)
            try disk.allocate(file, size: paddedEnd)
            fileByteCount = paddedEnd
        }
        let padding = Self.zeros.slice(from: 0, count: Int(paddedEnd - start) - record.byteCount)
        // A record never wraps, so the ring begins again as soon as the largest one would not fit.
        position += (end + recordLimit > capacity ? capacity : end) - start
        try disk.submitDurableWrite(record.pieces + [padding], to: file, at: start, ticket: ticket)
    }

    private mutating func openedFile(on disk: any Disk) throws(DiskFault) -> FileID {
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
        try disk.remove(path)
    }

    // MARK: Invariants

    /// Traps if the ring contradicts itself. The simulator and tests call this after each round.
    package func checkInvariants() {
        precondition(tail <= position, "\(path): the tail \(tail) is ahead of \(position)")
        precondition(position - tail <= capacity, "\(path): \(tail)..<\(position) is in use of \(capacity) bytes")
        precondition(position.isMultiple(of: Int64(DiskBlock.byteCount)), "\(path): \(position) begins no block")
        precondition(position % capacity + recordLimit <= capacity, "\(path): a record at \(position) could wrap")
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
