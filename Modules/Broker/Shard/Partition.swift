// SPDX-License-Identifier: Apache-2.0

internal import KafkaProtocol
internal import Metadata
internal import Metering
internal import NodeRuntime
package import Primitives
internal import RecordBatch
internal import Replication
package import StorageEngine

/// One replica of a partition on this broker: its log, its role, its high watermark, and the requests that wait on it.
///
/// It is confined to its shard. Appends are staged during a round, and `endRound` writes and answers them together.
package final class Partition {
    package let id: PartitionID
    package let topic: String
    /// This broker.
    let node: NodeID
    package private(set) var log: PartitionLog
    private var role: ReplicaRole
    /// The latest leader epoch seen in the metadata or in a leader's frame. Never goes back.
    package private(set) var leaderEpoch = LeaderEpoch.none { didSet { if leaderEpoch != oldValue { wakeWatchers() } } }
    package var settings: PartitionSettings {
        didSet { (log.configuration, uncheckedGeneration) = (settings.log, nil) }
    }
    /// The generation of the schema registry at which nothing was found to check in this partition's records.
    var uncheckedGeneration: Int?
    /// First offset that consumers may not read yet. Goes back only when a follower discards records below it.
    package private(set) var highWatermark: Offset
    /// End of the log when this broker began to lead, or opened it. Clients may have been told any offset up to here.
    private var recoveredOffset: Offset
    /// The operations in flight that make new records durable. Only writes of the journal can be two.
    private var synchronizeCount = 0
    private var pending = PendingRequests()
    private var watchers: [Watcher] = []

    package internal(set) var damage = ReplicaDamage()
    var recovery = ReplicaRecovery()
    /// Is told whenever the committed end may have moved.
    var witness: ShardWitness?
    var copyGuard = CopyGuard()
    package internal(set) var tier = ReplicaTier()
    var mirror = ReplicaMirror()
    var scheduled = ScheduledWork()
    package internal(set) var traffic = PartitionTraffic()
    /// Present from the first batch that was checked against a schema.
    var schemaChecks: SchemaChecks?

    /// Creates a replica whose role is not known yet. It starts as a follower, with the last high watermark that it
    /// stored.
    init(id: PartitionID, topic: String, node: NodeID, log: PartitionLog, settings: PartitionSettings) {
        self.id = id
        self.topic = topic
        self.node = node
        self.log = log
        self.settings = settings
        highWatermark = min(max(log.logStartOffset, log.committedOffset), log.writtenOffset)
        recoveredOffset = log.writtenOffset
        role = .follower(FollowerReplica(leaderEpoch: .none, highWatermark: highWatermark))
        if self.log.hasUndecidedTransactions { self.log.settleTransactions(below: highWatermark) }
    }

    package var isLeader: Bool { if case .leader = role { true } else { false } }
    var leadership: PartitionLeadership? { if case .leader(let leadership) = role { leadership } else { nil } }
    /// Whether this is a follower whose whole log is known to be a prefix of the leader's.
    var isMatched: Bool { if case .follower(let replica) = role { replica.isMatched } else { false } }

    /// Why this replica does not answer a client that knows the leader epoch `epoch`, which may be `.none` (KIP-320).
    ///
    /// The epoch is compared before the role, because it tells the client whether its own metadata is out of date.
    func readFailure(in epoch: LeaderEpoch, mustLead: Bool) -> ReadFailure? {
        if epoch != .none, epoch != leaderEpoch {
            return epoch < leaderEpoch ? .fencedLeaderEpoch : .unknownLeaderEpoch
        }
        return mustLead && !isLeader ? .notLeader : nil
    }

    var folder: String { log.folder }

    /// Uses the log in place, for work that needs none of the updates of `withLog`. Through `log`, a computed property
    /// would first copy it and retain its arrays.
    @inline(__always)
    func inspectLog<Value>(_ read: (inout PartitionLog) -> Value) -> Value { read(&log) }

    var journalPosition: Int64? { inspectLog { $0.journalPosition } }
    package var byteCount: Int64 { inspectLog { $0.byteCount } }

    /// With `write.caching`, a synchronize starts once this many bytes are unsynchronized. A larger synchronize would
    /// hold up the other partitions on the disk.
    private static let cachedByteCountMax: Int64 = 16 << 20

    /// Whether a producer, consumer or leader is waiting for a synchronize. With `write.caching` none of them waits for
    /// the disk, and only the number of unsynchronized bytes counts.
    var isSynchronizeWanted: Bool {
        guard !settings.writeCaching else {
            return inspectLog { $0.unsynchronizedByteCount } >= Self.cachedByteCountMax
        }
        return pending.hasWaiters || isWatched
    }
}

// MARK: Append

extension Partition {
    /// Call this before the first look at the partition for an append.
    func prefetch() {
        Prefetch.memory(at: UInt(bitPattern: ObjectIdentifier(self)), byteCount: Self.instanceByteCount)
        Prefetch.forAppend(to: &log)
        pending.prefetch()
    }

    /// An estimate of the memory that a partition takes without its lists.
    private static let instanceByteCount = MemoryLayout<PartitionLog>.size + 768

    /// Stages a validated batch. `reply` is called when the batch is as safe as `acks` requires.
    ///
    /// - Parameter header: A header, with a matching checksum, to store instead of the batch's own.
    func append(
        _ batch: Batch, header: BatchHeader?, _ terms: AppendTerms, logAppendTime: Timestamp, at wall: Timestamp,
        reply: ProduceReply
    ) {
        guard isLeader else { return reply(.failure(.notLeader)) }
        // The batch may have waited for a coordinator or for its validation since the shard accepted it.
        if let state = mirror.readOnlyState { return reply(.failure(.readOnly(state))) }
        let appended: Appended
        do {
            appended = try log.append(
                batch, header: header, ifEndsAt: terms.expectedEnd, epoch: leaderEpoch, at: wall)
        } catch {
            return refuse(error, terms, reply)
        }
        if terms.isUrgent { leadership?.urgentEnd = appended.lastOffset.next }
        let isNew = !appended.isDuplicate
        pending.add(
            PendingRequests.Staged(
                batch: produced(appended, logAppendTime), nextOffset: appended.lastOffset.next,
                byteCount: isNew ? batch.bytes.count : 0, recordCount: isNew ? batch.header.recordCount : 0,
                terms: terms, reply: reply))
    }

    /// Refuses an append. With `acks=all`, an unexpected log end is reported only once it is committed. Until then it
    /// could be lost with this leader, and the client cannot read up to it.
    private func refuse(_ refusal: AppendRefusal, _ terms: AppendTerms, _ reply: ProduceReply) {
        guard case .endOffsetChanged(let end) = refusal, terms.acks == .all else {
            return reply(.failure(.refused(refusal)))
        }
        awaitEnd(end, until: terms.deadline) { reply(.failure($0 ? .refused(refusal) : .timedOut)) }
    }

    private func produced(_ appended: Appended, _ logAppendTime: Timestamp) -> ProducedBatch {
        ProducedBatch(
            baseOffset: appended.baseOffset, logAppendTime: logAppendTime, logStartOffset: startOffset)
    }

    /// Stages the marker that ends a producer's transaction, like the `append` for batches.
    ///
    /// A verification in flight for this producer was about the transaction that now ends, so its answer must not admit
    /// any more batches.
    func append(
        _ marker: TransactionMarker, _ terms: AppendTerms, at wall: Timestamp, reply: ProduceReply
    ) {
        guard let leadership else { return reply(.failure(.notLeader)) }
        let appended: Appended
        do {
            appended = try log.appendMarker(marker, epoch: leaderEpoch, at: wall)
        } catch {
            return reply(.failure(.refused(error)))
        }
        // A verification that waits to be retried is kept, because the retry asks about the next transaction.
        if leadership.verifications[marker.producerID]?.isResting == false {
            leadership.verifications[marker.producerID] = nil
        }
        pending.add(
            PendingRequests.Staged(
                batch: produced(appended, .none), nextOffset: appended.lastOffset.next, byteCount: 0, recordCount: 0,
                terms: terms, reply: reply))
    }

    /// Stages the batches that `append` adds to a mirror's log, like the `append` for one batch.
    func stageMirrored<Failure>(
        _ append: (inout PartitionLog) throws(Failure) -> MirroredAppend?, _ terms: AppendTerms, reply: ProduceReply
    ) throws(Failure) {
        let batch = ProducedBatch(baseOffset: log.logEndOffset, logAppendTime: .none, logStartOffset: startOffset)
        let copied = try append(&log)
        pending.add(
            PendingRequests.Staged(
                batch: batch, nextOffset: log.logEndOffset, byteCount: copied?.byteCount ?? 0,
                recordCount: copied?.recordCount ?? 0, terms: terms, reply: reply))
    }

    /// Whether the round has staged something that is not yet written.
    var hasStaged: Bool { pending.hasStaged }

    /// Whether a staged append is acknowledged as soon as it is written, without waiting for `safeOffset`.
    var hasEarlyAnswers: Bool { pending.hasEarlyAnswers }

    var hasBuffered: Bool { inspectLog { $0.hasBuffered } }

    /// Writes what the round staged, and answers the appends that do not wait for the high watermark.
    ///
    /// - Returns: The fault that made appends of this round fail. Each of those has been answered.
    func writeStaged(on disk: any Disk, mayBuffer: Bool, at now: Instant) -> LogFault? {
        guard hasStaged else { return nil }
        var round = pending.takeStaged()
        defer { pending.recycle(&round) }
        var fault: LogFault?
        do throws(LogFault) {
            if let leadership {
                try log.writeStaged(on: disk, keeping: &leadership.written, mayBuffer: mayBuffer)
            } else {
                var unwanted = WrittenBatches?.none
                try log.writeStaged(on: disk, keeping: &unwanted, mayBuffer: mayBuffer)
            }
        } catch {
            fault = error
        }
        for append in round {
            // If the segment rolled during the round, the appends before the roll may have succeeded.
            if let fault, append.nextOffset > inspectLog({ $0.flushedOffset }) {
                append.reply(.failure(.storage(fault)))
                continue
            }
            if traffic.count(append) { traffic.usage?.reportSoon() }
            switch append.terms.acks {
            case .none, .leader: append.reply(.success(append.batch))
            case .all:
                pending.add(
                    PendingRequests.Waiting(
                        batch: append.batch, nextOffset: append.nextOffset, deadline: append.terms.deadline,
                        reply: append.reply))
            }
        }
        noteWritten(fault, at: now)
        if let fault, case .failed = fault { failPending(.storage(fault)) }
        return fault
    }

    /// Lets go of the written batches unless a request waits. Only those count against the memory for requests.
    func releaseAnswered() {
        if settings.writeCaching || !pending.hasUnacknowledged { log.releaseUnjournaled() }
    }

    /// Tells replication what has been written. After a fault, it refuses the leader's appends that were lost.
    private func noteWritten(_ fault: LogFault?, at now: Instant) {
        if fault != nil {
            role.withFollower { [end = log.logEndOffset] in $0.discarded(logEnd: end) }
            refuseVoid()
        }
        pending.hasStagedReplicated = false
        if let leadership {
            leadership.replica.appended(log.writtenOffset, at: now)
            leadership.replicator?.written(self)
        }
        noteDurable()
    }

    /// Fails the pending replies to the leader whose records are no longer in the log.
    private func refuseVoid() {
        for append in pending.takeReplicated(beyond: log.logEndOffset) { append.reply(.failed) }
    }

    /// Whether any pending request has a deadline.
    var hasDeadlines: Bool { pending.hasDeadlines }

    /// Fails every append that has not been answered.
    func failPending(_ failure: ProduceFailure) {
        let failed = pending
        pending = PendingRequests()
        log.discardStaged()
        failed.fail(failure)
    }

    /// Fails the requests whose deadline has passed. Their records stay in the log and may be committed later.
    func failOverdue(at now: Instant) {
        guard hasDeadlines else { return }
        for waiter in pending.takeEndWaiters(where: { $0.deadline <= now }) { waiter.reply(false) }
        for append in pending.takeOverdue(at: now) { append.reply(.failure(.timedOut)) }
    }
}

// MARK: Durability and visibility

extension Partition {
    /// Starts a synchronize or a write of the journal, unless one is in flight that must end first.
    ///
    /// - Parameter begin: Returns whether it has started one.
    func beginSynchronize(_ begin: (inout PartitionLog) throws(LogFault) -> Bool) throws(LogFault) -> Bool {
        guard synchronizeCount == 0 || mayOverlapJournalWrite, try withLog(begin) else { return false }
        synchronizeCount += 1
        return true
    }

    /// Whether some written records are not yet durable and no synchronize is in flight.
    var needsSynchronize: Bool { synchronizeCount == 0 && inspectLog { $0.needsSynchronize } }

    var mayOverlapJournalWrite: Bool { synchronizeCount == 1 && inspectLog { $0.mayOverlapJournalWrite } }

    func synchronizeCompleted(_ ticket: DiskTicket, fault: DiskFault?) {
        synchronizeCount -= 1
        log.synchronizeCompleted(ticket, fault: fault)
        if case .failed(let fault) = log.state { failPending(.storage(.failed(fault))) } else { noteDurable() }
    }

    /// The end of the records that are as safe here as the topic requires: durable, or just in the page cache with
    /// `write.caching`.
    var safeOffset: Offset {
        settings.writeCaching ? inspectLog { max($0.savedOffset, $0.durableOffset) } : log.durableOffset
    }

    /// Answers the requests that wait for `safeOffset`.
    func noteDurable() {
        if let leadership {
            leadership.replica.synchronized(safeOffset)
            raiseHighWatermark()
        } else {
            // Records that the leader has reported as committed may have arrived now.
            raiseHighWatermark()
            recovery.reached(safeOffset)
            answerReplicated()
        }
    }

    /// Raises the high watermark to what the leader or follower state has committed, and notifies the waiting requests.
    private func raiseHighWatermark() {
        if !scheduled.isWitnessDue { witness?.note(self) }
        // The leader's records may only be staged here, and their write can still fail.
        let reached = min(role.highWatermark, log.writtenOffset)
        guard reached > highWatermark else { return answerWaiting() }
        if highWatermark == .zero { witness?.note(self, isUrgent: true) }
        highWatermark = reached
        traffic.meter?.committed(below: reached)
        if inspectLog({ $0.hasUndecidedTransactions }) { log.settleTransactions(below: reached) }
        // This comes first, because an answer can let its connection go on to a fetch.
        if isWatched { wakeWatchers() }
        answerWaiting()
        for waiter in pending.takeEndWaiters(where: { [highWatermark] in $0.end <= highWatermark }) {
            waiter.reply(true)
        }
        leadership?.replicator?.hasNews(self)
    }

    /// The first offset that `read_committed` consumers may not read yet.
    package var lastStableOffset: Offset { inspectLog { [highWatermark] in $0.lastStableOffset(below: highWatermark) } }

    private var accepted: AppendAnswer {
        .accepted(logEnd: log.logEndOffset, durableEnd: safeOffset, logStart: log.logStartOffset)
    }

    private func answerReplicated() {
        while let append = pending.takeReplicated(below: safeOffset) { append.reply(accepted) }
    }

    /// Calls `reply` once the high watermark is at least as high as any that clients saw before a restart. That is
    /// immediate, except while the recovered records are still being synchronized here and on the followers. `reply`
    /// gets false if that fails or this broker stops leading first.
    func awaitRecoveredEnd(_ reply: @escaping (Bool) -> Void) {
        awaitEnd(recoveredOffset, until: .distantFuture, reply)
    }

    /// Like `awaitRecoveredEnd`, but a leader that is the only in-sync replica also waits for records that were
    /// acknowledged with `acks=1` and are not yet durable. `reply` also gets false if `deadline` passes.
    ///
    /// Kafka instead answers OFFSET_NOT_AVAILABLE after a restart (KIP-207), which not all clients retry.
    /// - SeeAlso: docs/contributing/decisions/0004-group-commit.md
    package func awaitAcknowledgedEnd(until deadline: Instant, _ reply: @escaping (Bool) -> Void) {
        let commitsAlone = leadership?.inspect { $0.commitsAlone } ?? false
        awaitEnd(commitsAlone ? log.writtenOffset : recoveredOffset, until: deadline, reply)
    }

    private func awaitEnd(_ end: Offset, until deadline: Instant, _ reply: @escaping (Bool) -> Void) {
        guard highWatermark < end else { return reply(true) }
        guard case .open = log.state else { return reply(false) }
        pending.add(PendingRequests.EndWaiter(end: end, deadline: deadline, reply: reply))
    }

    package var hasReachedRecoveredEnd: Bool { highWatermark >= recoveredOffset }

    /// Answers, in order, the producers whose records are below the high watermark.
    private func answerWaiting() {
        while let append = pending.takeCommitted(below: highWatermark) { append.reply(.success(append.batch)) }
    }
}

// MARK: Roles

extension Partition {
    /// Becomes the leader in `epoch`. The caller must already have ended the previous role with `stopLeading`.
    func lead(in epoch: LeaderEpoch, _ assignment: Assignment, _ replication: ReplicationSettings, at now: Instant) {
        precondition(epoch >= leaderEpoch, "epoch \(epoch) after \(leaderEpoch) of \(folder)")
        leaderEpoch = epoch
        recoveredOffset = log.writtenOffset
        let replica = LeaderReplica(
            node: node, leaderEpoch: epoch, assignment: assignment, status: status, highWatermark: highWatermark,
            settings: replication, at: now)
        if let leadership {
            (leadership.replica, leadership.since) = (replica, now)
        } else {
            role = .leader(PartitionLeadership(replica, since: now))
            traffic.rates = PartitionRates()
        }
        raiseHighWatermark()
    }

    /// Becomes a follower in `epoch`.
    func follow(in epoch: LeaderEpoch) {
        precondition(epoch >= leaderEpoch, "epoch \(epoch) after \(leaderEpoch) of \(folder)")
        leaderEpoch = epoch
        if isLeader { role = .follower(FollowerReplica(leaderEpoch: epoch, highWatermark: highWatermark)) }
        role.withFollower { $0.follow(epoch) }
    }

    /// Changes the leader state, and notifies the requests whose records that commits. Returns nil on a follower.
    ///
    /// - Parameter change: Must not call the partition.
    func withLeader<Result>(_ change: (inout LeaderReplica) -> Result) -> Result? {
        guard let leadership else { return nil }
        defer { raiseHighWatermark() }
        return change(&leadership.replica)
    }

    /// The next append to send to a follower, or nil if there is none.
    func nextAppend(to follower: NodeID, byteCountMax: Int) -> AppendPlan? {
        inspectLog { leadership?.replica.nextAppend(to: follower, byteCountMax: byteCountMax, epochs: $0) }
    }

    /// A header that tells a follower of a higher high watermark or log start, or nil if it is up to date.
    func announcement(to follower: NodeID) -> AppendHeader? {
        inspectLog { leadership?.replica.announcement(to: follower, epochs: $0) }
    }

    /// Handles a follower's answer to an append.
    func acknowledged(_ answer: ReplicaAnswer, by follower: NodeID, at now: Instant) {
        inspectLog {
            leadership?.replica.acknowledged(from: follower, answer.answer, in: answer.leaderEpoch, at: now, epochs: $0)
        }
        raiseHighWatermark()
    }

    /// Decides how this follower responds to an append, given the state of its log.
    func decide(_ header: AppendHeader) -> FollowerDecision {
        guard case .follower(var replica) = role else { return .answer(.fenced(current: leaderEpoch)) }
        let decision = inspectLog { [status] in replica.decide(on: header, status: status, epochs: $0) }
        role = .follower(replica)
        leaderEpoch = max(leaderEpoch, replica.leaderEpoch)
        raiseHighWatermark()
        return decision
    }

    /// Truncates or resets the log of a follower with `drop`, and brings the replica's state in line with what is left.
    /// A reset that fails can have emptied the log, so the state also follows a failure that has moved the log end.
    ///
    /// - Parameters:
    ///   - reason: Ends the line that is logged if any record is dropped.
    ///   - mayBeAcknowledged: Whether the dropped records must be recovered before this replica leads.
    func discard(
        because reason: String, _ logger: EventLog, mayBeAcknowledged: Bool = false,
        _ drop: (inout PartitionLog) throws(LogFault) -> Void
    ) throws(LogFault) {
        assert(!isLeader, "\(folder) discards records while it leads in \(leaderEpoch)")
        let (start, before) = (log.logStartOffset, log.logEndOffset)
        let outcome = Result { () throws(LogFault) in try withLog(drop) }
        let end = log.logEndOffset
        if case .failure(let fault) = outcome, end == before { throw fault }
        let first = end == log.logStartOffset ? start : end
        if first < before {
            if first < highWatermark {
                logger.warning(
                    "\(folder): truncated offsets \(first) to \(before - 1), because \(reason). Those below "
                        + "\(highWatermark) were committed")
            } else {
                logger.notice("\(folder): truncated offsets \(first) to \(before - 1), because \(reason)")
            }
        }
        role.withFollower { $0.discarded(logEnd: end) }
        damage.conflict = nil
        witness?.note(self, isUrgent: end < highWatermark)
        highWatermark = min(highWatermark, end)
        recovery.discarded(mayBeAcknowledged: mayBeAcknowledged)
        copyGuard = CopyGuard()
        refuseVoid()
        wakeWatchers()
        try outcome.get()
    }

    /// Stages batches from the leader. `reply` is called when they are durable or have failed.
    func appendReplicated(
        _ batches: SharedBytes, _ header: AppendHeader, at wall: Timestamp, reply: @escaping (AppendAnswer) -> Void
    ) {
        if !batches.isEmpty {
            do {
                _ = try log.appendReplicated(batches, at: wall, committedEnd: header.highWatermark)
            } catch {
                return reply(.failed)
            }
            pending.hasStagedReplicated = true
        }
        role.withFollower { [end = log.logEndOffset] in $0.appended(header, logEnd: end) }
        guard log.logEndOffset > safeOffset else {
            raiseHighWatermark()
            return reply(accepted)
        }
        pending.add(PendingRequests.Replicated(nextOffset: log.logEndOffset, reply: reply))
    }
}

// MARK: Reading

extension Partition {
    private struct Watcher {
        let id: UInt64
        let wake: () -> Void
    }

    /// Calls `wake` each time the outcome of a read at the end may have changed, until `unwatch`.
    func watch(_ id: UInt64, wake: @escaping () -> Void) { watchers.append(Watcher(id: id, wake: wake)) }

    func unwatch(_ id: UInt64) { watchers.removeAll { $0.id == id } }

    var isWatched: Bool { !watchers.isEmpty }

    func wakeWatchers() { for watcher in watchers { watcher.wake() } }

    /// Runs a log operation, then updates the followers if the log start or the durable offset moved. It also reports
    /// damage to the repairer, and fails all pending requests if the log has failed.
    package func withLog<Result, Failure: Error>(
        _ operation: (inout PartitionLog) throws(Failure) -> Result
    ) throws(Failure) -> Result {
        let (durableBefore, startBefore) = (log.durableOffset, log.logStartOffset)
        defer {
            if !log.damages.isEmpty { damage.repairer?.enroll(self) }
            if let known = leadership?.replica.logStart, known < log.logStartOffset { noteLogStart() }
            if log.logStartOffset != startBefore {
                witness?.note(self)
                wakeWatchers()
            }
            if log.durableOffset > durableBefore { noteDurable() }
            if case .failed(let fault) = log.state, pending.hasStaged || pending.hasWaiters {
                failPending(.storage(.failed(fault)))
            }
        }
        return try operation(&log)
    }

    private func noteLogStart() {
        leadership?.replica.logStartMoved(log.logStartOffset)
        leadership?.replicator?.hasNews(self)
    }

    package func beginScrub(after segment: Offset?) -> SegmentScrub? { withLog { $0.beginScrub(after: segment) } }

    /// Records the result of scrubbing a segment.
    package func note(_ scrub: SegmentScrub) { withLog { $0.note(scrub) } }
}
