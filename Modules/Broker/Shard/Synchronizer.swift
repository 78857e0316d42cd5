// SPDX-License-Identifier: Apache-2.0

internal import ControllerNode
internal import DequeModule
internal import NodeRuntime
internal import Primitives
internal import Settings
internal import StorageEngine

/// What one shard has made durable.
package struct SyncCounters: Sendable {
    package private(set) var latency = Histograms(count: 1)
    package private(set) var recent = RecentSyncs()
    package fileprivate(set) var failureCount: UInt64 = 0
    package fileprivate(set) var journalWriteCount: UInt64 = 0
    package fileprivate(set) var journalWaitCount: UInt64 = 0

    fileprivate mutating func synchronized(afterNanoseconds nanoseconds: Int64, at now: Instant) {
        latency.observe(nanoseconds, in: 0)
        recent.note(nanoseconds: nanoseconds, at: now)
    }
}

/// Makes what the partitions of a shard have written durable.
///
/// A partition with little to make durable shares one write of the journal with the others. One with much synchronizes
/// its own file; what counts as much grows with the number of partitions that wait for the disk. A partition that no
/// request waits for is left alone until a sweep.
/// - SeeAlso: docs/contributing/decisions/0004-group-commit.md; docs/contributing/decisions/0031-journal.md
final class Synchronizer {
    /// How long the journal is not used after one of its writes has failed.
    private static let pauseMilliseconds: Int64 = 60_000

    /// How often, and how long, `renewJournal` looks whether the files have become durable.
    private static let renewalCheckMilliseconds: Int64 = 5
    private static let renewalCheckCountMax = 6_000
    /// The time of a larger write of the journal says more about the load than about the disk.
    private static let timedByteCountMax: Int64 = 256 << 10

    private unowned let shard: BrokerShard
    /// Nil if `myelin.journal.bytes` is 0.
    private var journal: Journal?
    private var isJournalPaused = false
    private var writes = JournalWrites()
    /// Whether the journal takes no more entries, because it is about to be replaced.
    private var isJournalEnding = false
    /// The partitions that wait for the next write of the journal.
    private var queued = Deque<Partition>()
    private let backlog: JournalBacklog
    /// Whether the end of the round has to look for files that should catch up.
    private var isBacklogDue = false
    private var load: JournalLoad
    /// Whether the next write of the journal has had to wait for a catch-up.
    private var isHeldBack = false
    let pulse: JournalPulse
    /// The times of the journal's small writes, by which the broker's fitness is judged.
    private(set) var journalTimes = WriteTimes()

    /// The partitions that requests wait for in this round, and those whose files or entries are being synchronized.
    private var waitingCount: Int { considered.count + queued.count + busyCount }
    private var busyCount = 0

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
        var limits = shard.limits.journal
        limits.shardCount = shard.node.shardCount
        limits.burstByteCount = max(limits.byteCount, limits.burstByteCount / Int64(limits.shardCount))
        backlog = JournalBacklog(limits)
        load = JournalLoad(limits, at: shard.now)
        pulse = JournalPulse(shard: shard)
        guard limits.byteCount > 0 else { return }
        let isOnVolume = shard.node.settings[.journalDirectory] != nil
        journal = Journal(shard: shard.index, limits: limits, isOnVolume: isOnVolume, entropy: secrets)
    }

    private var isJournalOpen: Bool { !isJournalPaused && !isJournalEnding }
    private var lacksDescriptors: Bool { shard.disk.descriptorPressure != .low }

    /// When the oldest operation in flight began, or nil if there is none.
    var oldestStart: Instant? { starts.values.min() }

    /// Has the end of the round look at `partition`, because it has written or a request has begun to wait on it.
    func consider(_ partition: Partition) {
        if partition.needsSynchronize || partition.mayOverlapJournalWrite { due.append(partition) }
    }

    /// Makes what `partition` has written durable now, although no request may wait for it.
    func hurry(_ partition: Partition) { begin(partition) }

    /// Creates the journal's file before a request needs it. After a fault, the first write tries again.
    func createJournal() { try? journal?.createFile(on: shard.blockingDisk) }

    func endRound() {
        if !due.isEmpty {
            swap(&due, &considered)
            for partition in considered {
                if partition.isSynchronizeWanted { begin(partition) }
                sweepLater(partition)
            }
            considered.removeAll(keepingCapacity: true)
        }
        if isBacklogDue || lacksDescriptors { beginCatchUps() }
        guard !queued.isEmpty, writes.isEmpty || mayOverlap() else { return }
        let mustWait = backlog.isCatchingUp && isJournalOpen && journal?.ring.isHeldBack == true
        if mustWait, !isHeldBack { shard.metrics.syncs.journalWaitCount += 1 }
        isHeldBack = mustWait
        if !mustWait { writeJournal() }
    }

    /// Deletes the journal, after all logs were closed without a fault.
    func close() throws(DiskFault) {
        try shard.resources.buffers.removeJournal()
        try journal?.remove(on: shard.blockingDisk)
    }

    /// Lets go of the partitions after the loop has ended.
    func abandon() {
        (queued, due, sweeps, writes) = ([], [], [:], JournalWrites())
        backlog.abandon()
    }

    private func begin(_ partition: Partition) {
        guard !partition.scheduled.isQueuedForJournal, partition.needsSynchronize || partition.mayOverlapJournalWrite
        else { return }
        let isCached = partition.settings.writeCaching
        guard isJournalOpen,
            partition.inspectLog({ journal?.suits($0, among: waitingCount, isCached: isCached) }) == true
        else { return synchronizeFile(of: partition) }
        partition.scheduled.isQueuedForJournal = true
        queued.append(partition)
    }

    // MARK: Sweeps

    private func sweepLater(_ partition: Partition) {
        guard !partition.scheduled.isSweepDue, !partition.scheduled.isQueuedForJournal, partition.needsSynchronize
        else { return }
        partition.scheduled.isSweepDue = true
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
            partition.scheduled.isSweepDue = false
            begin(partition)
            // Try again later if nothing could be started.
            sweepLater(partition)
        }
    }

    // MARK: Files

    private func synchronizeFile(of partition: Partition) {
        // Otherwise the end of its write of the journal brings the partition here again.
        guard partition.needsSynchronize else { return }
        let ticket = shard.nextTicket()
        let disk = shard.disk
        guard start(partition, { $0.beginSynchronize(on: disk, ticket: ticket) }) else { return }
        awaitDisk(ticket) { [self] fault in
            finish(partition, ticket, fault)
            fileSynchronized(of: partition, fault)
            // A file has one synchronize at a time. Its backlog goes next, and after that its new records do.
            if fault == nil { beginCatchUps() }
        }
    }

    /// Synchronizes a file whose bytes are in the journal. The partition goes on using the journal meanwhile.
    private func catchUp(_ partition: Partition) {
        guard !partition.scheduled.isCatchingUp else { return }
        let ticket = shard.nextTicket()
        guard partition.withLog({ $0.beginCatchUp(on: shard.disk, ticket: ticket) }) else { return }
        backlog.began(ticket, of: partition)
        awaitDisk(ticket) { [self] fault in
            backlog.ended(ticket, of: partition)
            partition.withLog { $0.synchronizeCompleted(ticket, fault: fault) }
            reconsider(partition, after: fault)
            fileSynchronized(of: partition, fault)
            if let ring = journal?.ring { journal?.ring.noteCatchUp(remainingCount: backlog.behindCount(in: ring)) }
        }
    }

    private func fileSynchronized(of partition: Partition, _ fault: DiskFault?) {
        if let fault { note(fault, of: partition) } else { shard.resources.descriptors.fileSynchronized() }
        releaseJournal()
        if fault == nil { review(partition) }
    }

    private func note(_ fault: DiskFault, of partition: Partition) {
        // A name cannot be opened while the process lacks descriptors, or after its partition was deleted.
        switch (fault.operation, partition.log.state) {
        case (.open, .closed): break
        case (.open, .open): shard.noteFault(.disk(fault))
        default:
            shard.metrics.syncs.failureCount += 1
            shard.noteFault(.failed(fault))
        }
    }

    private func start(_ partition: Partition, _ operation: (inout PartitionLog) throws(LogFault) -> Bool) -> Bool {
        do throws(LogFault) {
            guard try partition.beginSynchronize(operation) else { return false }
            busyCount += 1
            return true
        } catch {
            shard.noteFault(error)
            return false
        }
    }

    /// Waits for a synchronize, which counts as a stall of the disk if it takes too long.
    ///
    /// - Parameter isMeasured: Whether the metrics of synchronizes, which are about records, count it.
    func awaitDisk(_ ticket: DiskTicket, isMeasured: Bool = true, _ done: @escaping (DiskFault?) -> Void) {
        precondition(starts[ticket] == nil, "ticket \(ticket) is in flight already")
        let start = shard.now
        starts[ticket] = start
        shard.awaitDisk(ticket) { [self] outcome in
            starts[ticket] = nil
            let now = shard.roundTime.now
            let nanoseconds = now.nanoseconds - start.nanoseconds
            if isMeasured { shard.metrics.syncs.synchronized(afterNanoseconds: nanoseconds, at: now) }
            if case .failed(let fault) = outcome { done(fault) } else { done(nil) }
        }
    }

    private func finish(_ partition: Partition, _ ticket: DiskTicket, _ fault: DiskFault?) {
        precondition(!partition.needsSynchronize, "\(partition.folder) did not wait for ticket \(ticket)")
        busyCount -= 1
        partition.synchronizeCompleted(ticket, fault: fault)
        reconsider(partition, after: fault)
    }

    private func reconsider(_ partition: Partition, after fault: DiskFault?) {
        // Descriptors that are missing now would be missing in an immediate second attempt too.
        if fault?.operation == .open { sweepLater(partition) } else { consider(partition) }
        shard.checkpointer.consider(partition)
    }

    // MARK: The journal

    private func mayOverlap() -> Bool {
        isJournalOpen && !lacksDescriptors && writes.allowsOverlap(at: shard.now)
            && journal?.prepareOverlap(on: shard.disk) == true
    }

    private func writeJournal() {
        let ticket = shard.nextTicket()
        var members: [Partition] = []
        members.reserveCapacity(queued.count)
        while journal?.hasRoom == true, let partition = queued.popFirst() {
            precondition(partition.scheduled.isQueuedForJournal, "\(partition.folder) is queued for the journal twice")
            partition.scheduled.isQueuedForJournal = false
            if add(partition, ticket) {
                members.append(partition)
            } else if partition.needsSynchronize {
                synchronizeFile(of: partition)
                sweepLater(partition)
            }
        }
        guard !members.isEmpty else { return }
        // The file is still to be created only if `createJournal` has failed.
        let disk = journal?.hasFile == true ? shard.disk : shard.blockingDisk
        let byteCount = Int64(journal?.recordByteCount ?? 0)
        let (overlaps, start) = (!writes.isEmpty, shard.now)
        writes.began(ticket, for: members, at: start)
        do throws(DiskFault) {
            if let memory = try journal?.submit(ticket: ticket, overlaps: overlaps, on: disk) {
                shard.resources.tails.keep(memory, of: members)
            }
        } catch {
            return journalCompleted(ticket, error)
        }
        let isTimed = byteCount <= Self.timedByteCountMax && !journalTimes.isWriting
        if isTimed { journalTimes.began(at: start) }
        awaitDisk(ticket) { [self] fault in
            if isTimed { journalTimes.ended(at: shard.roundTime.now) }
            if load.noteWrite(of: byteCount, from: start, to: shard.roundTime.now) { followLoad() }
            backlog.pace.noteJournalWrite(of: byteCount)
            journalCompleted(ticket, fault)
        }
    }

    private func add(_ partition: Partition, _ ticket: DiskTicket) -> Bool {
        guard isJournalOpen else { return false }
        let (disk, count) = (shard.disk, waitingCount + 1)
        let isAdded = start(partition) { log throws(LogFault) in
            try journal?.add(&log, among: count, ticket: ticket, on: disk) == true
        }
        guard isAdded else { return false }
        if let step = partition.inspectLog({ $0.lastJournalStep }), step == journal?.ring.position {
            backlog.noteStep(of: partition, at: step)
        }
        return true
    }

    private func journalCompleted(_ ticket: DiskTicket, _ fault: DiskFault?) {
        writes.completed(ticket, fault: fault)
        while let write = writes.takeEnded() {
            if let fault = write.fault, !write.isExcused { journalFailed(fault) }
            if write.fault == nil { shard.metrics.syncs.journalWriteCount += 1 }
            for partition in write.members {
                finish(partition, write.ticket, write.fault)
                review(partition)
            }
        }
        if journal?.isOnVolume == true { pulse.journalWritten() }
        releaseJournal()
    }

    /// The records of the failed write are still in the page cache of their files, which are synchronized instead.
    private func journalFailed(_ fault: DiskFault) {
        // A submission that fails at once does so at the end of a round, so the files need another one.
        shard.schedule(afterMilliseconds: 0) {}
        guard journal?.maybeWrap(after: fault) != true else {
            return shard.logger.warning("the journal has no space to grow, and keeps its size", limitedBy: "ring")
        }
        shard.logger.warning(
            "the journal cannot be written (error \(fault.errno)): partitions synchronize their own files for a minute",
            limitedBy: "journal")
        isJournalPaused = true
        shard.schedule(afterMilliseconds: Self.pauseMilliseconds) { [self] in isJournalPaused = false }
    }

    // MARK: Freeing the journal

    /// Passes the load on to the ring, window after window, until the journal is calm.
    private func followLoad() {
        if journal?.ring.load != load.level {
            journal?.ring.load = load.level
            journal?.measureSpace(on: shard.disk)
            for partition in backlog.partitions { review(partition) }
        }
        guard load.level != .calm else { return }
        let waitCount = shard.metrics.syncs.journalWaitCount
        shard.schedule(afterMilliseconds: JournalLoad.windowMilliseconds) { [self] in
            load.endWindow(at: shard.now, isHeldBack: isHeldBack || shard.metrics.syncs.journalWaitCount > waitCount)
            followLoad()
        }
    }

    private func review(_ partition: Partition) {
        isBacklogDue = true
        if partition.inspectLog({ journal?.isBehind($0) }) == true { backlog.list(partition) }
    }

    /// Lets the files catch up that have not been written since the previous call, so that the disk can park them.
    func catchUpIdle() {
        backlog.listIdle()
        isBacklogDue = true
    }

    private func beginCatchUps() {
        isBacklogDue = false
        guard let ring = journal?.ring else { return }
        // A volume that refuses writes may be about to lose what it has.
        let isAllDue = isJournalEnding || lacksDescriptors || isJournalPaused && journal?.isOnVolume == true
        backlog.offer(where: { isAllDue || ring.isBehind($0) || backlog.pace.isDue($0, in: ring) }, to: catchUp)
    }

    private func releaseJournal() {
        if let start = backlog.oldestPosition() ?? journal?.position { journal?.ring.release(before: start) }
    }

    /// Deletes the journal of the buffers, and replaces a journal that has grown, because the logs are short of space.
    func releaseSpace() {
        // A buffer whose flush fails is tried again by its own timer, which also reports the fault.
        try? shard.resources.buffers.removeJournal()
        guard !isJournalEnding, journal?.hasSpareSpace == true else { return }
        renewJournal { [self] obstacle in
            if let obstacle { shard.logger.notice("no space was given back: \(obstacle)") }
        }
    }

    /// Has every partition that relies on the journal synchronize its own file, and then begins an empty journal.
    ///
    /// - Parameter reply: Gets nil, or why the journal is still the old one.
    func renewJournal(checksLeft: Int = renewalCheckCountMax, reply: @escaping (String?) -> Void) {
        releaseJournal()
        let isInUse = !writes.isEmpty || backlog.oldestPosition() != nil
        isJournalEnding = isInUse && checksLeft > 0 && !shard.isDraining
        guard !isJournalEnding else {
            beginCatchUps()
            shard.schedule(afterMilliseconds: Self.renewalCheckMilliseconds) { [self] in
                renewJournal(checksLeft: checksLeft - 1, reply: reply)
            }
            return
        }
        guard !isInUse else {
            return reply("the journal of shard \(shard.index) has records that their partitions cannot make durable")
        }
        do throws(DiskFault) {
            try journal?.renew(on: shard.blockingDisk)
            createJournal()
            try shard.resources.buffers.removeJournal()
        } catch {
            return reply("the journal of shard \(shard.index) cannot be replaced (error \(error.errno))")
        }
        reply(nil)
    }

    // MARK: Invariants

    /// Traps if the ring could overwrite what a log relies on, or if a partition waits for a write that will not come.
    func checkInvariants() {
        guard let journal else { return }
        journal.checkInvariants()
        var queuedCount = 0
        for partition in shard.partitions.values {
            journal.checkInvariants(of: partition.log)
            if partition.scheduled.isQueuedForJournal { queuedCount += 1 }
        }
        // The queue may also hold partitions that the shard has given up.
        precondition(queuedCount <= queued.count, "\(queuedCount) partitions wait in a queue of \(queued.count)")
    }
}
