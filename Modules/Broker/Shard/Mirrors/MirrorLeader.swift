// SPDX-License-Identifier: Apache-2.0

internal import ClusterControl
internal import KafkaProtocol
internal import Metadata
internal import NodeRuntime
internal import Primitives
internal import RecordBatch
internal import Settings
internal import StorageEngine

/// The leader of one partition of a mirror, for one leader epoch and one state of the mirror.
///
/// Its position in the source is the end of its own log. Before it appends there, it shows that the source's log
/// continues its own, because the source may have lost records, or compacted tombstones away, since the last fetch.
/// - SeeAlso: docs/contributing/internals/links.md
final class MirrorLeader {
    /// The source's leader of the partition.
    struct Route {
        let broker: NodeID
        let leaderEpoch: Int32
    }

    /// How long mirrored records may wait for the replicas before the leader stops counting them as under way.
    private static let commitMilliseconds: Int64 = 10_000
    /// For how long the source's end counts as known while the leader has records to copy below it.
    private static let sourceEndMilliseconds: Int64 = 10_000
    /// The pause after a comparison that has failed.
    private static let restMilliseconds: Int64 = 2_000

    private unowned let shard: BrokerShard
    let partition: Partition
    let mirror: Mirror
    let principal: String
    /// False once the leadership or the mirror's state has ended. Answers that arrive afterwards are dropped.
    var isCurrent = true
    var route: Route? {
        didSet {
            sourceStart = .zero
            matcher.reset()
            matcher.sourceLeaderEpoch = LeaderEpoch(route?.leaderEpoch ?? -1)
            start.reset()
            deletes.reset()
        }
    }
    /// Set while the records come from a follower of the route's leader.
    var replica: ReadReplica?
    /// Until then only the source's leader is read, because a follower has failed.
    var avoidsReplicasUntil = Instant(nanoseconds: .min)
    let notes: ContinuityNotes
    let matcher: SourceMatcher
    let start: StartFollower
    private let deletes: DeletesWatch
    /// The source's log start, as far as a fetch below it has made the leader ask.
    private var sourceStart = Offset.zero
    /// The source's log start in its last answer.
    var reportedSourceStart = Offset.zero
    /// When the fetch that is under way was sent.
    private var askedAt = Timestamp.none
    private var restsUntil = Instant(nanoseconds: .min)
    private var fault: MirrorFault?
    private var schemaPatience = SchemaPatience()
    private var sourceEnd: Offset? { didSet { heardAt = shard.now } }
    /// When the source last named its end.
    private var heardAt = Instant(nanoseconds: 0)
    private var caughtUpAt: Instant
    private var completeTime = Timestamp.none
    private var byteCount: UInt64

    /// - Parameter before: The leader in the mirror's earlier state, whose counts go on.
    init(of partition: Partition, _ mirror: Mirror, after before: MirrorLeader?, on shard: BrokerShard) {
        (self.partition, self.mirror, self.shard) = (partition, mirror, shard)
        principal = Link.principalPrefix + mirror.link
        caughtUpAt = shard.now
        byteCount = before?.byteCount ?? 0
        notes = before?.notes ?? ContinuityNotes(of: partition.id, on: shard)
        matcher = SourceMatcher(of: partition, notes, on: shard)
        start = StartFollower(of: partition, link: mirror.link, notes, on: shard)
        deletes = DeletesWatch(of: partition, notes, on: shard)
    }

    private var logEnd: Offset { partition.log.logEndOffset }

    /// What stops the partition until an operator decides, whether or not the source can be reached.
    private var halt: MirrorFault? {
        guard mirror.state == .mirroring else { return nil }
        if let gap = notes.known.unacceptedSkip(at: logEnd), !start.isNewCopy, shard.image.supports(.acceptedSkips) {
            return MirrorFault(
                .expired,
                "the source has deleted the offsets \(gap.lowerBound) to \(gap.upperBound - 1) before they were copied")
        }
        guard notes.known.awaitsOperator, let offset = notes.known.missedDeletesStart else { return nil }
        return MirrorFault(
            .missedDeletes,
            "the source has compacted the records from offset \(offset) on, and the mirror was behind for longer than "
                + "delete.retention.ms, so it may have missed tombstones or transaction markers")
    }

    /// Keeps a drill from passing while the keys are compared, if no lag does.
    private var doubt: MirrorFault? {
        guard matcher.awaitsKeys, sourceEnd.map({ $0 <= logEnd }) == true else { return nil }
        return MirrorFault(.unreachable, "the mirror is still comparing its keys with the source's")
    }

    /// Takes note of changed metadata.
    func refresh() {
        notes.refresh()
        if [.missedDeletes, .expired].contains(fault?.cause), halt == nil { fault = nil }
    }

    func progress(at now: Instant) -> MirrorProgress {
        var progress = MirrorProgress(
            partition: partition.id, topic: partition.topic, link: mirror.link, logEnd: logEnd,
            highWatermark: partition.highWatermark, lastStableOffset: partition.lastStableOffset,
            isWritable: partition.mirror.readOnlyState == nil, sourceEnd: sourceEnd, fault: halt ?? fault ?? doubt,
            byteCount: byteCount, skippedOffsetCount: notes.known.missedOffsetCount, isVerified: matcher.isVerified,
            unverifiedEnd: notes.known.unverifiedEnd)
        // A source without new records answers only when its wait is over.
        let silence = now.milliseconds(since: caughtUpAt)
        let keepsUp = sourceEnd.map { $0 <= logEnd } == true && silence < 2 * Int64(LinkFetcher.waitMilliseconds)
        if mirror.state == .mirroring, !keepsUp { progress.lagMilliseconds = silence }
        let isHeard =
            sourceEnd.map { $0 > logEnd } == true
            ? now.milliseconds(since: heardAt) < Self.sourceEndMilliseconds : keepsUp && progress.fault == nil
        progress.isSourceEndStale = !isHeard || shard.image.link(named: mirror.link)?.state != .active
        progress.completeTime = completeTime
        return progress
    }

    func checkInvariants() {
        let folder = partition.folder
        precondition(isCurrent, "\(folder) has a mirror leader whose work has ended")
        precondition(partition.isLeader, "\(folder) follows in \(partition.leaderEpoch), and has a mirror leader")
        precondition(mirror == shard.image.mirror(partition.id.topic), "\(folder) works for the outdated \(mirror)")
        notes.checkInvariants()
        guard mirror.state == .mirroring else { return }
        precondition(partition.mirror.belongsToSource, "\(folder) copies its source, and also takes other batches")
        matcher.checkInvariants()
    }

    /// Sets or clears what stops the partition, and logs a new cause.
    func note(_ noted: MirrorFault?) {
        let new = schemaPatience.escalating(noted, at: shard.now)
        if let new, new.cause != fault?.cause {
            shard.logger.warning(
                "link '\(mirror.link)' has stopped for \(partition.folder): \(new.detail)",
                limitedBy: "mirror \(mirror.link) \(new.cause)")
        }
        fault = new
    }

    /// Whether the log takes records now. If not, that is noted as the fault.
    func canWrite() -> Bool {
        let isCopying = mirror.state == .mirroring
        let excess = isCopying ? shard.storageExcess(of: partition.topic).map(ProduceFailure.tenantIsFull) : nil
        guard let failure = shard.refusal(of: .all, by: partition) ?? excess else { return true }
        note(MirrorFault(.notWritable, failure.message ?? failure.kafkaCode.name))
        return false
    }

    /// Stages what `append` adds to the log.
    ///
    /// - Parameter done: Told whether the batches are committed.
    func stage<Failure>(
        _ append: (inout PartitionLog) throws(Failure) -> MirroredAppend?, then done: @escaping (Bool) -> Void
    ) throws(Failure) {
        let deadline = shard.now.advanced(byMilliseconds: Self.commitMilliseconds)
        let hadStaged = partition.hasStaged
        let reply = ProduceReply.callback { [self] result in
            guard case .failure(let failure) = result else { return done(true) }
            // A failed write has moved the end of the log back.
            matcher.forgetLog()
            if isCurrent { note(MirrorFault(.notWritable, failure.message ?? failure.kafkaCode.name)) }
            done(false)
        }
        try partition.stageMirrored(
            append, AppendTerms(acks: .all, deadline: deadline, principal: principal), reply: reply)
        if !hadStaged, partition.hasStaged { shard.markDirty(partition) }
    }
}

// MARK: Copying

extension MirrorLeader {
    /// Where the next fetch begins; nil if the leader cannot take records now.
    ///
    /// - Parameter wake: Called when the leader has read its own log, if it first has to.
    func fetchOffset(within budget: KeyCheck.Budget, wake: @escaping () -> Void) -> Offset? {
        let halt = halt
        if halt?.cause == .expired { note(halt) }
        guard halt == nil, restsUntil <= shard.now, canWrite() else {
            // Other partitions may wait for its share of the budget.
            matcher.keyCheck = nil
            return nil
        }
        askedAt = shard.roundTime.wall
        do throws(MirrorFault) {
            if let probe = try matcher.probe(from: sourceStart, wake: wake) { return probe }
            if matcher.awaitsKeys, let probe = try compareKeys(within: budget, wake: wake) { return probe }
        } catch {
            note(error)
            restsUntil = shard.now.advanced(byMilliseconds: Self.restMilliseconds)
        }
        guard matcher.isMatched, !matcher.awaitsKeys, !notes.isDoubtUnsent else { return nil }
        guard !start.isNewCopy else { return start.firstOffset(ofCopyFrom: sourceStart) }
        guard sourceStart > logEnd else { return logEnd }
        if !matcher.isVerified { start.seeUnverified(sourceStart) }
        start.see(sourceStart)
        guard let gap = notes.known.gap(from: logEnd, to: sourceStart) else { return sourceStart }
        return notes.hasStoredSkip(of: gap) && self.halt == nil ? sourceStart : nil
    }

    /// Where the comparison of keys has to fetch. Nil while it waits for something else, and once it has ended.
    private func compareKeys(within budget: KeyCheck.Budget, wake: @escaping () -> Void) throws(MirrorFault) -> Offset?
    {
        guard let isCompacted = deletes.isCompacted() else { return nil }
        // Without compaction, equal keys prove nothing. Accepted missed deletes make the keys differ, and remain a loss
        // of every plan.
        guard isCompacted, !notes.known.acceptsMissedDeletes else {
            matcher.take(keysAgree: isCompacted)
            return nil
        }
        matcher.keyCheck = matcher.keyCheck ?? KeyCheck(of: partition, within: budget, on: shard)
        switch try matcher.keyCheck?.next(from: sourceStart, wake: wake) {
        case .readSource(let offset): return offset
        case .done(let agrees): matcher.take(keysAgree: agrees)
        case .readMirror, nil: break
        }
        return nil
    }

    /// Whether the leader waits for the settings of the source's topic.
    var needsTerms: Bool { matcher.isMatched && (deletes.needsTerms || start.needsTerms) }

    /// - Parameter terms: Nil if the source withholds them.
    func take(_ terms: CleanupTerms?) {
        deletes.take(terms)
        guard matcher.isMatched, start.needsTerms else { return }
        start.judge(by: terms)
    }

    /// Takes the source's log start, after a fetch at `offset` was out of range.
    ///
    /// - Returns: The fault, if the offset was too high rather than too low.
    func noteSourceStart(_ start: Offset, refused offset: Offset) -> MirrorFault? {
        guard start > offset else { return matcher.sourceIsShort() }
        (sourceStart, reportedSourceStart) = (start, start)
        return nil
    }

    /// Takes note of the source's end in an answer that has to wait, so that its records count as lag.
    func see(sourceEnd end: Offset) { sourceEnd = max(sourceEnd ?? .zero, end) }

    /// Appends the answer to a fetch at `offset`.
    ///
    /// - Parameter settled: Called exactly once, when the bytes wait for the replicas no more.
    /// - Returns: What keeps the leader from going on.
    func take(
        _ bytes: SharedBytes, fetchedAt offset: Offset, sourceEnd end: Offset, settled: @escaping () -> Void
    ) -> MirrorFault? {
        var isUnderWay = false
        defer { if !isUnderWay { settled() } }
        // The next fetch asks for the records again.
        guard canWrite() else { return nil }
        let mark = replica?.mark ?? SourceMark(end: end, askedAt: askedAt, answeredAt: shard.roundTime.now)
        sourceEnd = max(.zero, end, mark.end)
        do throws(MirrorFault) {
            guard !matcher.awaitsKeys else {
                // A missed tombstone stops the mirror, and is no sign of another log.
                if mayAppend(bytes, from: offset) { try matcher.keyCheck?.take(source: bytes, sourceEnd: end) }
                return nil
            }
            try matcher.take(bytes, fetchedAt: offset, sourceEnd: end)
            if matcher.isMatched, !matcher.isVerified { start.seeUnverified(reportedSourceStart) }
            guard matcher.isMatched, !matcher.awaitsKeys, !notes.isDoubtUnsent, mayAppend(bytes, from: offset) else {
                return nil
            }
            if start.isNewCopy { start.beginCopy(at: offset) }
            if !bytes.isEmpty || offset > logEnd && end == offset {
                try append(withoutTrimmed(bytes, below: offset), from: offset, settled: settled)
                isUnderWay = true
            }
        } catch {
            // Each attempt would transfer the whole batch again.
            if error.cause == .tooLarge { restsUntil = shard.now.advanced(byMilliseconds: 5 * Self.restMilliseconds) }
            return error
        }
        start.see(reportedSourceStart)
        measureLag(against: mark)
        note(nil)
        return nil
    }

    private func measureLag(against mark: SourceMark) {
        deletes.see(sourceEnd: mark.end, at: mark.askedAt)
        guard logEnd >= mark.end else { return }
        caughtUpAt = mark.answeredAt
        completeTime = mark.askedAt
    }

    private func mayAppend(_ bytes: SharedBytes, from offset: Offset) -> Bool {
        guard max(partition.startOffset, start.wanted) < logEnd else {
            deletes.beginAfresh(at: askedAt)
            return true
        }
        guard SourceBatches.haveHole(in: bytes, from: max(offset, logEnd)) else { return true }
        if deletes.allowsHole(after: matcher.lastTimestamp) { return true }
        if let halt { note(halt) }
        return false
    }

    /// A mirror never stores the records of a batch that lie before its source's start. It could not hide them in time.
    private func withoutTrimmed(_ bytes: SharedBytes, below offset: Offset) throws(MirrorFault) -> SharedBytes {
        guard offset > logEnd else { return bytes }
        let first: Batch?
        do { first = try SourceBatches(bytes, upTo: offset + 1).batches.last } catch { throw MirrorFault(error) }
        guard let first, first.header.baseOffset < offset else { return bytes }
        do {
            return try first.dropping(below: offset, shard.codecs.storedDecompressor, shard.codecs.compressor).bytes
        } catch {
            throw MirrorFault(.unreadable, "the batch at offset \(first.header.baseOffset) cannot be decoded")
        }
    }

    private func append(_ bytes: SharedBytes, from offset: Offset, settled: @escaping () -> Void) throws(MirrorFault) {
        precondition(isCurrent, "a former mirror leader of \(partition.folder) appends at \(offset)")
        precondition(mirror.state == .mirroring, "\(partition.folder) copies offset \(offset) while \(mirror.state)")
        precondition(
            matcher.isMatched, "\(partition.folder) copies offset \(offset) from a log that it has not matched")
        precondition(!matcher.awaitsKeys, "\(partition.folder) copies offset \(offset) before the keys are compared")
        let (before, epoch, wall) = (logEnd, partition.leaderEpoch, shard.roundTime.wall)
        var last: BatchHeader?
        do throws(MirrorAppendRefusal) {
            try stage { log throws(MirrorAppendRefusal) in
                let appended = try log.appendMirrored(bytes, from: offset, epoch: epoch, at: wall)
                (last, byteCount) = (appended.last, byteCount + UInt64(appended.byteCount))
                shard.mirrors.totals[mirror.link, default: MirrorTotals()].byteCount += Int64(appended.byteCount)
                return appended
            } then: { [self] isCommitted in
                if isCommitted, isCurrent, start.wanted > partition.startOffset {
                    shard.schedule(afterMilliseconds: 0) { [self] in if isCurrent { start.advance() } }
                }
                settled()
            }
        } catch { throw MirrorFault(error) }
        if let end = last?.nextOffset {
            precondition(end == logEnd, "\(partition.folder) ends at \(logEnd) with a source batch that ends at \(end)")
        }
        guard logEnd > before else { return }
        matcher.appended(last)
        let known = notes.known
        guard offset > before, known.acceptedSkip?.contains(before) == true || known.unacceptedSkip(at: before) != nil
        else { return }
        shard.mirrors.totals[mirror.link, default: MirrorTotals()].skippedOffsetCount += offset.distance(from: before)
        shard.logger.warning(
            "link '\(mirror.link)' skips the offsets \(before) to \(offset - 1) of \(partition.folder), which the source has deleted",
            limitedBy: "mirror skips \(mirror.link)")
    }
}

// MARK: Reading from a follower

extension MirrorLeader {
    /// Whether a fetch at `offset` only continues the copy. Comparisons and skips need the source's leader.
    func mayReadReplica(at offset: Offset) -> Bool {
        matcher.isMatched && !matcher.awaitsKeys && offset == logEnd && avoidsReplicasUntil <= shard.now
    }

    /// Follows the redirect in the answer to the fetch that was under way.
    func turn(to broker: NodeID, sourceEnd end: Offset) {
        replica = ReadReplica(broker, from: logEnd, SourceMark(end: end, askedAt: askedAt, answeredAt: shard.now))
    }

    /// Takes what the source's leader says while a follower supplies the records.
    func take(_ mark: SourceMark, sourceStart: Offset) {
        replica?.see(mark)
        reportedSourceStart = sourceStart
        sourceEnd = max(sourceEnd ?? .zero, mark.end)
        if matcher.isMatched, fault == nil { measureLag(against: mark) }
    }
}

extension MirrorFault {
    init(_ refusal: MirrorAppendRefusal) {
        switch refusal {
        case .oldFormat: self.init(.unreadable, "the source has records of format 0 or 1, and a mirror needs format 2")
        case .malformed(let error): self.init(.unreadable, "the source has sent a corrupt batch: \(error)")
        case .overlap(let offsets):
            self.init(.diverged, "the mirror ends inside the source's batch at offset \(offsets.lowerBound)")
        case .tooLarge(let offset, let byteCount):
            self.init(
                .tooLarge,
                "the source's batch at offset \(offset) has \(byteCount) bytes, and replication carries at most "
                    + "\(PartitionLog.batchByteCountMax)")
        case .refused(let refusal): self.init(.notWritable, "the log refuses the records: \(refusal)")
        }
    }
}
