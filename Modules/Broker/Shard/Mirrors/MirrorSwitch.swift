// SPDX-License-Identifier: Apache-2.0

internal import ClusterControl
internal import Metadata
internal import Primitives
internal import Replication
internal import Settings
internal import StorageEngine

/// What the leader of one partition does in a takeover or a failback. Each step ends with a report to the controller,
/// and a later leader repeats a step whose report has not counted.
final class MirrorSwitch {
    private enum Seal {
        case unwritten, awaitingStore, written, committed
    }

    private unowned let shard: BrokerShard
    private let leader: MirrorLeader
    private var seal = Seal.unwritten
    private var lostMarkers: LostMarkers?
    private var tail: TailSaver?
    private var partition: Partition { leader.partition }

    init(_ leader: MirrorLeader, on shard: BrokerShard) { (self.leader, self.shard) = (leader, shard) }

    /// Does what can be done now.
    ///
    /// - Returns: The report that the controller lacks, if its step is done.
    func advance() -> MirrorReport? {
        let known = shard.image.mirrorPartition(partition.id)
        guard !known.isSealed, known.savedTail == nil else { return nil }
        let step: MirrorReport.Step? =
            switch (leader.mirror.state, known.handover) {
            case (.takingOver, nil): stop()
            case (.takingOver, _?): sealLog()
            case (.savingTail, let handover): saveTail(after: handover ?? Handover(end: .zero))
            case (.mirroring, _), (.writable, _), (.superseded, _): nil
            }
        return step.map {
            var report = MirrorReport(
                $0, of: partition.id, in: partition.leaderEpoch, generation: leader.mirror.generation)
            if case .saved = $0 { report.start = partition.startOffset }
            return report
        }
    }

    /// Whether every later leader has this very log. A follower that has accepted nothing in this epoch may still have
    /// more, from an earlier leader, and would commit that if it were elected.
    private var isCommitted: Bool {
        guard let replica = partition.leadership?.replica, partition.highWatermark == partition.log.logEndOffset else {
            return false
        }
        return replica.views.allSatisfy { $0.isMatched || $0.logEnd > .zero || !replica.awaits($0.node) }
    }

    /// The handover is in the metadata before the log gets a batch of its own. A later leader could not tell those
    /// batches from the source's. It leaves out the transactions that the tier has decided, which keep their outcomes.
    private func stop() -> MirrorReport.Step? {
        guard leader.canWrite(), isCommitted else { return nil }
        let open = partition.log.openTransactions.filter { $0.firstOffset >= partition.decidedEnd }.map {
            Handover.Transaction(producer: $0.producerID, firstOffset: $0.firstOffset)
        }
        var handover = Handover(end: partition.log.logEndOffset, aborted: open)
        handover.time = shard.wallClock
        return .stopped(handover)
    }

    private func sealLog() -> MirrorReport.Step? {
        guard seal == .unwritten, leader.canWrite() else { return seal == .committed ? .sealed : nil }
        guard lostMarkers != nil || !partition.lacksMarkers else {
            loadLostMarkers()
            return nil
        }
        let (epoch, wall) = (partition.leaderEpoch, shard.wallClock)
        do throws(AppendRefusal) {
            try leader.stage { log throws(AppendRefusal) in
                try lostMarkers?.stage(in: &log, epoch: epoch, at: wall)
                try log.sealMirror(epoch: epoch, at: wall)
                return nil
            } then: { [self] isCommitted in
                precondition(seal == .written, "the seal of \(partition.folder) is answered while it is \(seal)")
                seal = isCommitted ? .committed : .unwritten
            }
            seal = .written
        } catch {
            leader.note(MirrorFault(.notWritable, "the log refuses its seal: \(error)"))
        }
        return nil
    }

    private func loadLostMarkers() {
        seal = .awaitingStore
        LostMarkers.load(of: partition, on: shard) { [self] markers in
            (lostMarkers, seal) = (markers, .unwritten)
            let detail = "the takeover needs the outcomes of transactions from the object store, which is unavailable"
            leader.note(markers == nil ? MirrorFault(.notWritable, detail) : nil)
        }
    }

    /// Waits until the outcome of every record is final. Producers are refused, so only markers can still come.
    private func saveTail(after handover: Handover) -> MirrorReport.Step? {
        if let tail { return tail.advance().map(MirrorReport.Step.saved) }
        guard leader.canWrite(), isCommitted else { return nil }
        guard partition.lastStableOffset == partition.highWatermark else {
            let detail =
                "a transaction is open since offset \(partition.lastStableOffset), and the failback waits for it"
            leader.note(MirrorFault(.notWritable, detail))
            return nil
        }
        tail = TailSaver(leader, after: handover, on: shard)
        return saveTail(after: handover)
    }
}
