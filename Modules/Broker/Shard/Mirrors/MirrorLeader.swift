// SPDX-License-Identifier: Apache-2.0

internal import KafkaProtocol
internal import Metadata
internal import NodeRuntime
internal import Primitives
internal import RecordBatch
internal import StorageEngine

/// The leader of one partition of a mirror, for one leader epoch and one state of the mirror.
///
/// Its position in the source is the end of its own log. Before it appends there, it fetches its last batch again and
/// compares the two, because the source may have lost records and written others since.
final class MirrorLeader {
    /// The source's leader of the partition.
    struct Route {
        let broker: NodeID
        let leaderEpoch: Int32
    }

    /// What the leader knows of the batch at the end of its log.
    private enum LastBatch {
        case unknown
        case beingRead
        /// Nil if the log is empty.
        case known(BatchHeader?)
    }

    /// How long mirrored records may wait for the replicas before the leader stops counting them as under way.
    private static let commitMilliseconds: Int64 = 10_000

    private unowned let shard: BrokerShard
    let partition: Partition
    let mirror: Mirror
    let principal: String
    /// False once the leadership or the mirror's state has ended. Answers that arrive afterwards are dropped.
    var isCurrent = true
    var route: Route? { didSet { isMatched = false } }
    /// The source's log start, as far as a fetch below it has made the leader ask.
    private var sourceStart = Offset.zero
    /// The source's log start in its last answer.
    var reportedSourceStart = Offset.zero
    private var lastBatch = LastBatch.unknown
    /// Whether the log is known to be a prefix of the log of `route`.
    private var isMatched = false
    private var fault: MirrorFault?
    private var sourceEnd: Offset?
    private var caughtUpAt: Instant
    private var byteCount: UInt64
    private var skippedOffsetCount: Int64

    /// - Parameter before: The leader in the mirror's earlier state, whose counts go on.
    init(of partition: Partition, _ mirror: Mirror, after before: MirrorLeader?, on shard: BrokerShard) {
        (self.partition, self.mirror, self.shard) = (partition, mirror, shard)
        principal = Link.principalPrefix + mirror.link
        caughtUpAt = shard.now
        (byteCount, skippedOffsetCount) = (before?.byteCount ?? 0, before?.skippedOffsetCount ?? 0)
    }

    private var logEnd: Offset { partition.log.logEndOffset }

    func progress(at now: Instant) -> MirrorProgress {
        var progress = MirrorProgress(
            partition: partition.id, topic: partition.topic, link: mirror.link, logEnd: logEnd,
            highWatermark: partition.highWatermark, lastStableOffset: partition.lastStableOffset,
            isWritable: partition.mirror.readOnlyState == nil, sourceEnd: sourceEnd, fault: fault, byteCount: byteCount,
            skippedOffsetCount: skippedOffsetCount)
        // A source without new records answers only when its wait is over.
        let silence = now.milliseconds(since: caughtUpAt)
        let keepsUp = sourceEnd.map { $0 <= logEnd } == true && silence < 2 * Int64(LinkFetcher.waitMilliseconds)
        if mirror.state == .mirroring, !keepsUp { progress.lagMilliseconds = silence }
        return progress
    }

    /// Sets or clears what stops the partition, and logs a new cause.
    func note(_ new: MirrorFault?) {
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
            (lastBatch, isMatched) = (.unknown, false)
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
    /// - Parameter wake: Called when the leader has read its last batch, if it first has to.
    func fetchOffset(wake: @escaping () -> Void) -> Offset? {
        guard canWrite() else { return nil }
        switch lastBatch {
        case .unknown:
            readLastBatch(then: wake)
            return nil
        case .beingRead: return nil
        case .known(let last): return max(sourceStart, isMatched || last == nil ? logEnd : logEnd - 1)
        }
    }

    private func readLastBatch(then wake: @escaping () -> Void) {
        let end = logEnd
        guard end == partition.log.writtenOffset else { return }
        guard end > partition.log.logStartOffset else {
            lastBatch = .known(nil)
            return wake()
        }
        lastBatch = .beingRead
        shard.readChecked(partition, from: end - 1, byteCountMax: 1) { [self] result in
            lastBatch = .unknown
            guard isCurrent, logEnd == end else { return }
            switch result {
            case .success(let read):
                lastBatch = .known(try? BatchHeader(parsing: read.bytes))
                wake()
            case .failure(let refusal):
                note(MirrorFault(.notWritable, "the mirror's last batch cannot be read: \(refusal)"))
            }
        }
    }

    /// Takes the source's log start, after a fetch at `offset` was out of range.
    ///
    /// - Returns: The fault, if the offset was too high rather than too low.
    func noteSourceStart(_ start: Offset, refused offset: Offset) -> MirrorFault? {
        guard start > offset else {
            return MirrorFault(.diverged, "the source's partition ends before offset \(offset), which the mirror has")
        }
        sourceStart = start
        return nil
    }

    /// Appends the answer to a fetch at `offset`.
    ///
    /// - Parameter settled: Called exactly once, when the bytes wait for the replicas no more.
    /// - Returns: What keeps the leader from going on.
    func take(
        _ bytes: SharedBytes, fetchedAt offset: Offset, sourceEnd end: Offset, settled: @escaping () -> Void
    ) -> MirrorFault? {
        var isUnderWay = false
        defer { if !isUnderWay { settled() } }
        // The log has changed since the request, or cannot take the records. The next fetch asks for them again.
        guard case .known(let last) = lastBatch, offset <= max(logEnd, sourceStart), canWrite() else { return nil }
        sourceEnd = max(.zero, end)
        if !isMatched, offset < logEnd, let last {
            guard let first = try? BatchHeader(parsing: bytes) else {
                return end < logEnd
                    ? MirrorFault(.diverged, "the source ends at offset \(end), before the mirror") : nil
            }
            guard first.continues(last) else {
                return MirrorFault(
                    .diverged, "the source has other records than the mirror at offset \(last.lastOffset)")
            }
        }
        isMatched = true
        if !bytes.isEmpty || offset > logEnd && end == offset {
            do { try append(bytes, from: offset, settled: settled) } catch { return MirrorFault(error) }
            isUnderWay = true
        }
        if logEnd >= end { caughtUpAt = shard.roundTime.now }
        note(nil)
        return nil
    }

    private func append(
        _ bytes: SharedBytes, from offset: Offset, settled: @escaping () -> Void
    ) throws(MirrorAppendRefusal) {
        let (before, epoch, wall) = (logEnd, partition.leaderEpoch, shard.roundTime.wall)
        let isFirst = before == .zero
        var last: BatchHeader?
        try stage { log throws(MirrorAppendRefusal) in
            let appended = try log.appendMirrored(bytes, from: offset, epoch: epoch, at: wall)
            (last, byteCount) = (appended.last, byteCount + UInt64(appended.byteCount))
            shard.mirrors.totals[mirror.link, default: MirrorTotals()].byteCount += Int64(appended.byteCount)
            return appended
        } then: { [self] isCommitted in
            if isCommitted, isFirst, offset > .zero { begin(at: offset) }
            settled()
        }
        guard logEnd > before else { return }
        lastBatch = .known(last)
        guard !isFirst, offset > before else { return }
        skippedOffsetCount += offset.distance(from: before)
        shard.mirrors.totals[mirror.link, default: MirrorTotals()].skippedOffsetCount += offset.distance(from: before)
        shard.logger.warning(
            "link '\(mirror.link)' skips the offsets \(before) to \(offset - 1) of \(partition.folder), which the source has deleted",
            limitedBy: "mirror skips \(mirror.link)")
    }

    /// Gives a new mirror the log start of its source, which drops the fillers before it.
    private func begin(at start: Offset) {
        guard isCurrent, start <= partition.highWatermark else { return }
        shard.checkpointer.advanceStart(of: partition, to: start) { _ in }
    }
}

extension BatchHeader {
    /// Whether a source that answers with this batch has the history that ends with the mirror's batch `last`.
    ///
    /// Compaction and erasure, on either side, remove batches and records. They change neither a batch's offsets nor
    /// its producer.
    fileprivate func continues(_ last: BatchHeader) -> Bool {
        if isFiller || last.isFiller || baseOffset > last.lastOffset { return true }
        guard baseOffset == last.baseOffset, lastOffsetDelta == last.lastOffsetDelta, producerID == last.producerID,
            producerEpoch == last.producerEpoch, baseSequence == last.baseSequence
        else { return false }
        let isWhole = Int64(recordCount) == Int64(lastOffsetDelta) + 1 && deleteHorizon == nil
        return checksum == last.checksum || !isWhole || recordCount != last.recordCount || last.deleteHorizon != nil
    }
}

extension MirrorFault {
    fileprivate init(_ refusal: MirrorAppendRefusal) {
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
