// SPDX-License-Identifier: Apache-2.0

internal import Consensus
internal import Metadata
internal import Primitives
internal import RecordBatch
public import StorageEngine

/// The storage of one quorum member: its log in the partition folder `__cluster_metadata-0`, its term
/// and vote, and its snapshots.
///
/// Raft writes are carried out in order. One synchronization is in flight at a time and covers everything written
/// before it began. A lack of space or of file descriptors delays writes. Any other fault ends the service until a
/// restart, because the contents of the disk are then unknown.
struct QuorumStore {
    static let folder = "\(TopicName.clusterMetadata)-0"
    /// The id that Kafka reserves for this topic (KIP-516).
    static let partition = PartitionID(topic: TopicID(high: 0, low: 1), index: PartitionIndex(0))
    /// How often a write that found no room is tried again.
    static let retryMilliseconds: Int64 = 500
    /// A disk with less free space counts as full.
    private static let spareByteCount: Int64 = 1 << 20

    let disk: any Disk
    let snapshots: SnapshotStore
    private let stateFile: QuorumStateFile
    private var durableEnd: DurableEndFile
    private(set) var log: PartitionLog
    /// Writes that have not been carried out yet, in order.
    private var pending: [RaftWrite] = []
    /// Writes that are not durable yet, each with the log offset that must become durable.
    private var written: [(number: RaftWriteNumber, end: Offset)] = []
    private var synchronizeTicket: DiskTicket?
    private var lastTicket: UInt64 = 0
    /// Set if the last write lacked space or a file descriptor.
    private(set) var full: DiskFault?
    private(set) var retryAt = Instant.distantFuture
    /// The fault that put the store out of service until a restart.
    private(set) var fault: DiskFault?

    // MARK: Open

    /// Records the initial voters of a new folder as an empty snapshot. A folder that is already in use is left alone.
    static func writeInitialVoters(_ voters: VoterSet, on disk: any Disk) throws(DiskFault) {
        if !disk.exists(folder) {
            try disk.createDirectory(folder)
            try disk.synchronizeDirectory("")
        }
        // A crash may have left the folder empty, so its existence is not enough.
        let hasBegun = try disk.list(folder).contains { $0.hasSuffix(".log") || $0.hasSuffix(".checkpoint") }
        guard !hasBegun else { return }
        let metadata = MetadataSnapshot(image: MetadataImage(), nextOffset: .zero, term: .zero)
        try SnapshotStore(folder: folder, disk: disk).write(QuorumSnapshot(voters: voters, metadata: metadata))
    }

    /// Opens the folder and recovers the member's state.
    ///
    /// - Parameter voters: The voter set to use if the folder has none: this node alone, or empty for a
    ///   node that is to be added.
    static func open(
        _ disk: any Disk, voters: VoterSet, at now: Timestamp
    ) throws(MetadataOpenError) -> (store: QuorumStore, recovery: RaftRecovery, snapshot: QuorumSnapshot?) {
        let snapshot = try SnapshotStore(folder: folder, disk: disk).newest()
        let state = try QuorumStateFile(folder: folder, disk: disk).read()
        var store = try QuorumStore(disk, at: now)
        var position = snapshot?.position ?? .zero
        try store.checkEnd(besides: position.end)
        guard store.log.logStartOffset <= position.end else {
            throw .gap(snapshotEnd: position.end, logStart: store.log.logStartOffset)
        }
        if store.log.logEndOffset < position.end {
            // A crash came after a snapshot from the leader was installed and before the log was restarted.
            do throws(MetadataFault) { try store.restartLog(at: position.end, now) } catch { throw error.openError }
        } else if position.end > store.log.logStartOffset {
            let term = Term(Int64(store.log.epoch(of: position.end - 1).rawValue))
            if snapshot?.voters == nil {
                // A snapshot in the single-node format stores the term it was taken in, not that of its last entry.
                position = LogPosition(end: position.end, term: term)
            } else if term != position.term {
                do throws(MetadataFault) { try store.restartLog(at: position.end, now) } catch { throw error.openError }
            }
        }
        let base = RaftSnapshot(position: position, voters: snapshot?.voters ?? voters)
        let entries = try store.entries(from: position.end)
        let recovery = RaftRecovery(
            hardState: state ?? HardState(), snapshot: base, start: position, entries: entries)
        return (store, recovery, snapshot)
    }

    private init(_ disk: any Disk, at now: Timestamp) throws(MetadataOpenError) {
        self.disk = disk
        snapshots = SnapshotStore(folder: Self.folder, disk: disk)
        stateFile = QuorumStateFile(folder: Self.folder, disk: disk)
        var log = try Self.openLog(disk, at: now)
        do throws(DiskFault) { durableEnd = try DurableEndFile(folder: Self.folder, disk: disk) } catch {
            throw .disk(error)
        }
        try Self.cutTornEnd(of: &log, durableEnd.end, on: disk)
        if log.durableOffset < log.logEndOffset {
            // Raft treats the recovered log as durable. Closing synchronizes it, and reopening is cheap.
            do throws(LogFault) { try log.close(on: disk) } catch { throw MetadataFault(error).openError }
            log = try Self.openLog(disk, at: now)
        }
        self.log = log
    }

    /// Refuses a log that ends before the recorded durable end. A corrupt last batch looks like a torn write, but it
    /// may have counted toward a majority, and a voter that dropped it could help elect a leader that lacks it too.
    ///
    /// - Parameter snapshotEnd: Everything before this offset is in the snapshot.
    private func checkEnd(besides snapshotEnd: Offset) throws(MetadataOpenError) {
        let end = max(log.logEndOffset, snapshotEnd)
        guard let durable = durableEnd.end, durable > end else { return }
        throw .damaged(
            LogDamage(
                segment: log.logStartOffset, position: 0, byteCount: 0, offsets: end..<durable, evidence: .missing))
    }

    private static func openLog(_ disk: any Disk, at now: Timestamp) throws(MetadataOpenError) -> PartitionLog {
        do throws(OpenFault) {
            return try PartitionLog(
                opening: folder, of: partition, configuration: configuration, isKnownOwner: true, at: now, on: disk)
        } catch { throw .log(error) }
    }

    /// Truncates the log at the first torn batch, provided that no synchronization had covered it.
    ///
    /// - Parameter durableEnd: The offset in the file `durable-end`, which may lag; nil if it is unknown.
    /// - Throws: `.damaged` if the damage is in the part that was durable.
    private static func cutTornEnd(
        of log: inout PartitionLog, _ durableEnd: Offset?, on disk: any Disk
    ) throws(MetadataOpenError) {
        guard let damage = log.damages.first else { return }
        guard let durableEnd, damage.offsets.lowerBound >= max(durableEnd, log.durableOffset) else {
            throw .damaged(damage)
        }
        do throws(LogFault) { try log.truncateDiscarding(from: damage.offsets.lowerBound, on: disk) } catch {
            throw MetadataFault(error).openError
        }
    }

    private static var configuration: LogConfiguration {
        var configuration = LogConfiguration()
        // Small, because only whole segments go when a snapshot has made them superfluous.
        configuration.segmentByteCountMax = 32 << 20
        configuration.segmentMilliseconds = .max
        configuration.retentionMilliseconds = nil
        configuration.retentionByteCount = nil
        configuration.fileDeleteDelayMilliseconds = 0
        // `durable-end` tells which part was durable, and a loss in that part must not go unnoticed.
        configuration.cutsLostSectors = false
        return configuration
    }

    // MARK: Read

    private mutating func entries(from start: Offset) throws(MetadataOpenError) -> [RaftEntry] {
        var entries: [RaftEntry] = []
        var next = start
        while next < log.logEndOffset {
            guard let slice = try locate(next) else {
                preconditionFailure("nothing at \(next) of a log that ends at \(log.logEndOffset)")
            }
            let bytes: SharedBytes
            do throws(DiskFault) {
                bytes = try disk.read(slice.file, at: slice.position, count: slice.byteCount)
            } catch { throw .disk(error) }
            entries += try LogEntries.entries(in: bytes, from: next)
            next = slice.nextOffset
        }
        return entries
    }

    private mutating func locate(_ offset: Offset) throws(MetadataOpenError) -> LogSlice? {
        do throws(ReadRefusal) {
            return try log.locate(
                from: offset, byteCountMax: 1 << 20, below: log.logEndOffset, minOneBatch: true,
                on: WarmedDisk(disk, alwaysWaits: true))
        } catch {
            switch error {
            // The lookup has waited for the device, so the file ends early.
            case .cold: throw .disk(.unreadable(log.folder))
            case .damaged(let damage): throw .damaged(damage)
            case .disk(let fault): throw .disk(fault)
            case .offsetOutOfRange(let start, let end):
                preconditionFailure("read outside \(start) to \(end) of the metadata log")
            case .closed: preconditionFailure("read of a closed metadata log")
            }
        }
    }
}

// MARK: Write

extension QuorumStore {
    /// Queues a Raft write; `advance` carries it out.
    mutating func write(_ write: RaftWrite) { pending.append(write) }

    /// Does all work that needs no waiting.
    ///
    /// - Returns: The last write that became durable, if any, and whether a synchronization was submitted. On a
    ///   synchronous disk its completion is then already available.
    mutating func advance(
        _ completions: [DiskCompletion], at now: Instant, _ wallClock: Timestamp
    ) -> (durable: RaftWriteNumber?, didSubmit: Bool) {
        guard fault == nil else { return (nil, false) }
        for completion in completions where completion.ticket == synchronizeTicket {
            synchronizeTicket = nil
            let fault: DiskFault? = if case .failed(let fault) = completion.outcome { fault } else { nil }
            log.synchronizeCompleted(completion.ticket, fault: fault)
        }
        do throws(DiskFault) { for completion in completions { try durableEnd.handle(completion, at: now) } } catch {
            fault = error
        }
        if full == nil || now >= retryAt { writePending(at: now, wallClock) }
        let didSubmit = submitSynchronize()
        let doesFollow = followDurableEnd(at: now)
        if case .failed(let fault) = log.state { self.fault = self.fault ?? fault }
        return (fault == nil ? takeDurable() : nil, didSubmit || doesFollow)
    }

    private mutating func followDurableEnd(at now: Instant) -> Bool {
        guard durableEnd.lags(behind: log.durableOffset) else { return false }
        return recordDurableEnd(log.durableOffset, at: now)
    }

    /// - Returns: Whether the write has begun.
    @discardableResult
    private mutating func recordDurableEnd(_ end: Offset, at now: Instant) -> Bool {
        let ticket = nextTicket()
        do throws(DiskFault) { try durableEnd.follow(end, ticket, at: now) } catch {
            // The file may lag, so it can wait for room.
            if !error.isOutOfSpace { fault = fault ?? error }
            return false
        }
        disk.flushSubmissions()
        return true
    }

    private mutating func writePending(at now: Instant, _ wallClock: Timestamp) {
        (full, retryAt) = (nil, .distantFuture)
        while let next = pending.first {
            do throws(MetadataFault) {
                try carryOut(next, wallClock)
                pending.removeFirst()
            } catch {
                switch error {
                case .full(let fault): (full, retryAt) = (fault, now.advanced(byMilliseconds: Self.retryMilliseconds))
                case .failed(let fault): self.fault = fault
                case .tooLarge(let byteCount, let limit):
                    preconditionFailure("an entry of \(byteCount) bytes in segments of \(limit)")
                case .closed: preconditionFailure("write to a closed metadata log")
                }
                return
            }
        }
    }

    private mutating func carryOut(_ write: RaftWrite, _ wallClock: Timestamp) throws(MetadataFault) {
        if let end = write.truncateTo, end < log.logEndOffset {
            for index in written.indices { written[index].end = min(written[index].end, end) }
            do throws(DiskFault) { try durableEnd.lower(to: end) } catch { throw MetadataFault(error) }
            do throws(LogFault) { try log.truncateDiscarding(from: end, on: disk) } catch { throw MetadataFault(error) }
        }
        // Skips entries that an earlier attempt appended before the disk filled up.
        for entry in write.entries where entry.base >= log.logEndOffset { try append(entry, wallClock) }
        do throws(LogFault) { try log.writeStaged(on: disk) } catch { throw MetadataFault(error) }
        if let state = write.hardState {
            do throws(DiskFault) { try stateFile.write(state) } catch { throw MetadataFault(error) }
        }
        written.append((write.number, write.entries.last?.end ?? .zero))
    }

    private mutating func append(_ entry: RaftEntry, _ wallClock: Timestamp) throws(MetadataFault) {
        do throws(AppendRefusal) {
            let appended = try log.append(
                LogEntries.batch(of: entry), epoch: entry.term.leaderEpoch, at: wallClock)
            precondition(appended.baseOffset == entry.base, "an entry of \(entry.base) at \(appended.baseOffset)")
        } catch {
            switch error {
            case .failed(let fault): throw .failed(fault)
            case .closed: throw .closed
            case .batchTooLarge(let byteCount, let limit): throw .tooLarge(byteCount: byteCount, limit: limit)
            case .outOfOrderSequence, .unknownProducer, .invalidProducerEpoch, .transactionIsOpen,
                .transactionCoordinatorFenced, .tooManyProducers, .mayRepeatEvictedBatch, .endOffsetChanged,
                .staleLeaderEpoch:
                preconditionFailure("the only writer of the metadata log was refused: \(error)")
            }
        }
    }

    private mutating func submitSynchronize() -> Bool {
        guard synchronizeTicket == nil, log.needsSynchronize else { return false }
        let ticket = nextTicket()
        guard log.beginSynchronize(on: disk, ticket: ticket) else { return false }
        synchronizeTicket = ticket
        disk.flushSubmissions()
        return true
    }

    private mutating func takeDurable() -> RaftWriteNumber? {
        var last: RaftWriteNumber?
        while let first = written.first, first.end <= log.durableOffset {
            last = first.number
            written.removeFirst()
        }
        return last
    }

    mutating func nextTicket() -> DiskTicket {
        lastTicket += 1
        return DiskTicket(lastTicket)
    }

    /// The fault that writing `byteCount` more bytes would cause; nil if there is enough free or preallocated space.
    func lackOfRoom(for byteCount: Int) -> DiskFault? {
        do throws(DiskFault) {
            guard try disk.freeByteCount() < Int64(byteCount) + Self.spareByteCount else { return nil }
            guard let active = log.segmentByteCounts.last else { return nil }
            let path = "\(Self.folder)/\(SnapshotStore.digits(active.baseOffset.rawValue, count: 20)).log"
            let file = try disk.open(path, .read)
            defer { disk.close(file) }
            let reserved = try disk.size(of: file) - active.byteCount
            return reserved >= Int64(byteCount) ? nil : DiskFault(.allocate, target: path, errno: 28)
        } catch {
            // If the free space is unknown, let the write itself find out.
            return nil
        }
    }
}

// MARK: Probe

extension QuorumStore {
    var latency: WriteLatency { durableEnd.latency }

    /// Writes `durable-end` again, so that a failed, slow or frozen disk also shows while the log is idle.
    ///
    /// - Returns: The lack of space or file descriptors that a write of `byteCount` bytes to a new file would meet.
    mutating func probe(needing byteCount: Int, at now: Instant) -> DiskFault? {
        if !durableEnd.isWriting { recordDurableEnd(durableEnd.end ?? log.durableOffset, at: now) }
        do throws(DiskFault) {
            disk.close(try disk.open("\(Self.folder)/durable-end", .read))
            let hasRoom = try disk.freeByteCount() >= Int64(byteCount) + Self.spareByteCount
            return hasRoom ? nil : DiskFault(.allocate, target: Self.folder, errno: 28)
        } catch {
            return error.isOutOfDescriptors ? error : nil
        }
    }
}

// MARK: Maintenance

extension QuorumStore {
    /// Drops the log before `offset`, once a snapshot up to that offset is durable.
    mutating func dropPrefix(before offset: Offset, at now: Timestamp) throws(MetadataFault) {
        do throws(LogFault) {
            try log.advanceLogStart(to: offset, at: now, on: disk)
        } catch { throw MetadataFault(error) }
        var last = lastTicket
        log.purgeRemoved(at: now, on: disk) {
            last += 1
            return DiskTicket(last)
        }
        lastTicket = last
        disk.flushSubmissions()
    }

    /// Restarts the log empty at `offset`, after a durable snapshot has replaced it.
    ///
    /// A crash in the middle leaves a log that is shorter than the snapshot or has another term at its position. `open`
    /// detects both and finishes the restart.
    mutating func restartLog(at offset: Offset, _ now: Timestamp) throws(MetadataFault) {
        do throws(LogFault) { try log.close(on: disk) } catch { throw MetadataFault(error) }
        synchronizeTicket = nil
        for index in written.indices { written[index].end = .zero }
        pending = pending.map { RaftWrite(number: $0.number, truncateTo: nil, entries: [], hardState: $0.hardState) }
        do throws(DiskFault) {
            try durableEnd.lower(to: offset)
            let names = try disk.list(Self.folder).filter { name in
                ["log", "index", "timeindex", "snapshot"].contains { name.hasSuffix(".\($0)") }
            }
            let checkpoint = "\(Self.folder)/checkpoint"
            if disk.exists(checkpoint) { try disk.remove(checkpoint) }
            // Removes the newest files first, so that what remains is always a prefix of the log.
            for name in names.sorted(by: >) { try disk.remove("\(Self.folder)/\(name)") }
            let path = "\(Self.folder)/\(SnapshotStore.digits(offset.rawValue, count: 20)).log"
            disk.close(try disk.open(path, .createNew))
            try disk.synchronizeDirectory(Self.folder)
        } catch { throw MetadataFault(error) }
        do throws(MetadataOpenError) { log = try Self.openLog(disk, at: now) } catch {
            guard case .log(.disk(let fault)) = error else {
                preconditionFailure("an empty log does not open: \(error)")
            }
            throw .failed(fault)
        }
        precondition(log.logEndOffset == offset, "a log begun at \(offset) ends at \(log.logEndOffset)")
    }

    /// Carries out the pending writes and makes everything durable. Nothing may be called afterwards.
    mutating func close(at now: Instant, _ wallClock: Timestamp) throws(MetadataFault) {
        if fault == nil { writePending(at: now, wallClock) }
        do throws(LogFault) { try log.close(on: disk) } catch { throw MetadataFault(error) }
        if let fault { throw .failed(fault) }
    }
}

/// Why a write to the metadata log failed.
public enum MetadataFault: Error, Hashable, Sendable {
    /// Space or file descriptors are lacking. Nothing was written, and writing works again once they are freed.
    case full(DiskFault)
    /// The log is out of service until the process starts again.
    case failed(DiskFault)
    /// Records proposed together are larger than a segment.
    case tooLarge(byteCount: Int, limit: Int64)
    case closed
}

extension MetadataFault {
    init(_ fault: LogFault) {
        switch fault {
        case .disk(let fault): self.init(fault)
        case .failed(let fault): self = .failed(fault)
        case .closed: self = .closed
        }
    }

    init(_ fault: DiskFault) { self = fault.isOutOfSpace || fault.isOutOfDescriptors ? .full(fault) : .failed(fault) }

    fileprivate var openError: MetadataOpenError {
        switch self {
        case .full(let fault), .failed(let fault): .disk(fault)
        case .tooLarge, .closed: preconditionFailure("opening a log gave \(self)")
        }
    }
}
