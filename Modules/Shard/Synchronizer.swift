// SPDX-License-Identifier: Apache-2.0

internal import ControllerNode
internal import DequeModule
internal import NodeRuntime
internal import Primitives
internal import Settings
internal import StorageEngine

/// Makes what the partitions of a shard have written durable.
///
/// A partition with little to make durable shares one write of the journal with the others. One with much synchronizes
/// its own file. A partition that no request waits for is left alone until a sweep.
/// - SeeAlso: docs/decisions/0004-group-commit.md; docs/decisions/0031-journal.md
final class Synchronizer {
    /// How long the journal is not used after one of its writes has failed.
    private static let pauseMilliseconds: Int64 = 60_000

    private unowned let shard: BrokerShard
    /// Nil if `myelin.journal.bytes` is 0.
    private var journal: Journal?
    private var isJournalPaused = false
    private var isJournalBusy = false
    /// The partitions that wait for the next write of the journal.
    private var queued = Deque<Partition>()
    /// The partitions that rely on the journal, oldest position first. An entry is stale once its log has moved on.
    private var dependents = Deque<(partition: Partition, position: Int64)>()

    /// The partitions to consider at the end of the round.
    private var due: [Partition] = []
    /// A spare buffer that is swapped with `due`, so that a round does not allocate.
    private var considered: [Partition] = []
    /// The partitions that wait for a sweep, by its delay in milliseconds.
    private var sweeps: [Int64: [Partition]] = [:]
    /// When each operation in flight began.
    private var starts: [DiskTicket: Instant] = [:]

    init(shard: BrokerShard, secrets: Entropy) {
        self.shard = shard
        let byteCount = Int64(shard.node.settings[.journalBytes])
        journal = byteCount == 0 ? nil : Journal(shard: shard.index, byteCount: byteCount, entropy: secrets)
    }

    /// When the oldest operation in flight began, or nil if there is none.
    var oldestStart: Instant? { starts.values.min() }

    /// Has the end of the round look at `partition`, because it has written or a request has begun to wait on it.
    func consider(_ partition: Partition) {
        if partition.needsSynchronize { due.append(partition) }
    }

    func endRound() {
        if !due.isEmpty {
            swap(&due, &considered)
            for partition in considered {
                if partition.isSynchronizeWanted { begin(partition) }
                sweepLater(partition)
            }
            considered.removeAll(keepingCapacity: true)
        }
        if !queued.isEmpty, !isJournalBusy { writeJournal() }
    }

    /// Deletes the journal, after all logs were closed without a fault.
    func close() throws(DiskFault) { try journal?.remove(on: shard.disk) }

    /// Lets go of the partitions after the loop has ended.
    func abandon() { (queued, dependents, due, sweeps) = ([], [], [], [:]) }

    private func begin(_ partition: Partition) {
        guard partition.needsSynchronize, !partition.isQueuedForJournal else { return }
        guard !isJournalPaused, journal?.suits(partition.log) == true else { return synchronizeFile(of: partition) }
        partition.isQueuedForJournal = true
        queued.append(partition)
    }

    // MARK: Sweeps

    private func sweepLater(_ partition: Partition) {
        guard !partition.isSweepDue, !partition.isQueuedForJournal, partition.needsSynchronize else { return }
        partition.isSweepDue = true
        let milliseconds =
            partition.settings.writeCaching
            ? shard.limits.cachedSynchronizeMilliseconds : shard.limits.lazySynchronizeMilliseconds
        if sweeps[milliseconds, default: []].isEmpty {
            shard.schedule(afterMilliseconds: milliseconds) { [self] in sweep(after: milliseconds) }
        }
        sweeps[milliseconds, default: []].append(partition)
    }

    private func sweep(after milliseconds: Int64) {
        for partition in sweeps.removeValue(forKey: milliseconds) ?? [] {
            partition.isSweepDue = false
            begin(partition)
            // Try again later if nothing could be started.
            sweepLater(partition)
        }
    }

    // MARK: Files

    private func synchronizeFile(of partition: Partition) {
        let ticket = shard.nextTicket()
        let disk = shard.disk
        guard start(partition, { log throws(LogFault) in try log.beginSynchronize(on: disk, ticket: ticket) }) else {
            return
        }
        awaitDisk(ticket) { [self] fault in
            shard.metrics.failedSynchronizeCount += fault == nil ? 0 : 1
            finish(partition, ticket, fault)
            if let fault { shard.noteFault(.failed(fault)) }
            releaseJournal()
        }
    }

    private func start(_ partition: Partition, _ operation: (inout PartitionLog) throws(LogFault) -> Bool) -> Bool {
        do throws(LogFault) { return try partition.beginSynchronize(operation) } catch {
            shard.noteFault(error)
            return false
        }
    }

    private func awaitDisk(_ ticket: DiskTicket, _ done: @escaping (DiskFault?) -> Void) {
        precondition(starts[ticket] == nil, "ticket \(ticket) is in flight already")
        let start = shard.now
        starts[ticket] = start
        shard.awaitDisk(ticket) { [self] outcome in
            starts[ticket] = nil
            shard.metrics.synchronized(afterNanoseconds: shard.roundTime.now.nanoseconds - start.nanoseconds)
            if case .failed(let fault) = outcome { done(fault) } else { done(nil) }
        }
    }

    private func finish(_ partition: Partition, _ ticket: DiskTicket, _ fault: DiskFault?) {
        precondition(!partition.needsSynchronize, "\(partition.folder) did not wait for ticket \(ticket)")
        partition.synchronizeCompleted(ticket, fault: fault)
        consider(partition)
        shard.checkpointIfDue(partition)
    }

    // MARK: The journal

    private func writeJournal() {
        let ticket = shard.nextTicket()
        var members: [Partition] = []
        while journal?.hasRoom == true, let partition = queued.popFirst() {
            precondition(partition.isQueuedForJournal, "\(partition.folder) is queued for the journal twice")
            partition.isQueuedForJournal = false
            if add(partition, ticket) {
                members.append(partition)
            } else if partition.needsSynchronize {
                synchronizeFile(of: partition)
                sweepLater(partition)
            }
        }
        do throws(DiskFault) { try journal?.submit(ticket: ticket, on: shard.disk) } catch {
            return journalWritten(members, ticket, error)
        }
        guard !members.isEmpty else { return }
        isJournalBusy = true
        awaitDisk(ticket) { [self] fault in journalWritten(members, ticket, fault) }
    }

    private func add(_ partition: Partition, _ ticket: DiskTicket) -> Bool {
        let (disk, before) = (shard.disk, partition.log.journalPosition)
        guard !isJournalPaused,
            start(partition, { log throws(LogFault) in try journal?.add(&log, ticket: ticket, on: disk) == true })
        else { return false }
        if before == nil, let position = partition.log.journalPosition { dependents.append((partition, position)) }
        return true
    }

    private func journalWritten(_ members: [Partition], _ ticket: DiskTicket, _ fault: DiskFault?) {
        isJournalBusy = false
        if let fault { pauseJournal(after: fault) } else { shard.metrics.journalWriteCount += 1 }
        for partition in members { finish(partition, ticket, fault) }
        releaseJournal()
        for (partition, position) in dependents {
            guard journal?.isBehind(position) == true else { break }
            if partition.log.journalPosition == position { synchronizeFile(of: partition) }
        }
    }

    private func releaseJournal() {
        while let first = dependents.first, first.partition.log.journalPosition != first.position {
            dependents.removeFirst()
        }
        if let start = dependents.first?.position ?? journal?.position { journal?.release(before: start) }
    }

    /// The records of the failed write are still in the page cache of their files, which are synchronized instead.
    private func pauseJournal(after fault: DiskFault) {
        shard.logger.warning(
            "the journal cannot be written (error \(fault.errno)): partitions synchronize their own files for a minute",
            limitedBy: "journal")
        isJournalPaused = true
        shard.schedule(afterMilliseconds: Self.pauseMilliseconds) { [self] in isJournalPaused = false }
        // A submission that fails at once does so at the end of a round, so the files need another one.
        shard.schedule(afterMilliseconds: 0) {}
    }

    // MARK: Invariants

    /// Traps if the ring could overwrite what a log relies on, or if a partition waits for a write that will not come.
    func checkInvariants() {
        guard let journal else { return }
        journal.checkInvariants()
        var queuedCount = 0
        for partition in shard.partitions.values {
            journal.checkInvariants(of: partition.log)
            if partition.isQueuedForJournal { queuedCount += 1 }
        }
        // The queue may also hold partitions that the shard has given up.
        precondition(queuedCount <= queued.count, "\(queuedCount) partitions wait in a queue of \(queued.count)")
    }
}
