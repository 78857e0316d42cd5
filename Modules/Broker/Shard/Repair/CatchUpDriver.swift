// SPDX-License-Identifier: Apache-2.0

internal import ClusterControl
internal import ControllerNode
internal import Metadata
internal import NodeRuntime
internal import Primitives
internal import StorageEngine
internal import WireProtocol

/// Brings a replica that returns from a crash up to date with the other replicas before it leads.
///
/// Such a replica is elected only if no in-sync replica kept running without it, for example after all of them crashed.
/// Each of them has every acknowledged record unless its disk lost some, so the longest log has them all. This replica
/// copies what it lacks from that log, and therefore never truncates the only copy on a follower.
/// - SeeAlso: docs/contributing/decisions/0016-repair.md
final class CatchUpDriver {
    private static let retryMilliseconds: Int64 = 100
    private static let answerMilliseconds: Int64 = 1_000
    private static let pieceByteCountMax: Int32 = 1 << 20
    private static let mendingMilliseconds: Int64 = 5_000

    private final class Round {
        let partition: Partition
        var catchUp: CatchUpPlan
        /// When the round began to wait for the repair of damage that a peer may be able to mend.
        var mendingSince: Instant?

        init(_ partition: Partition, _ catchUp: CatchUpPlan) {
            self.partition = partition
            self.catchUp = catchUp
        }
    }

    private unowned let shard: BrokerShard
    private var rounds: [PartitionID: Round] = [:]
    private var peers: [NodeID: PeerLogEnds] = [:]

    init(shard: BrokerShard) { self.shard = shard }

    /// Catches up with the other replicas, and then leads the partition if the metadata still says so.
    func begin(_ partition: Partition) {
        guard rounds[partition.id]?.partition !== partition else { return }
        let image = shard.image.partition(partition.id)
        let round = Round(
            partition,
            CatchUpPlan(
                peers: (image?.replicas ?? []).filter { $0 != shard.node.id },
                members: (image?.inSyncReplicas ?? []) + (image?.eligibleLeaderReplicas ?? []), at: shard.now))
        forget(partition.id)
        rounds[partition.id] = round
        proceed(round)
    }

    /// Stops catching up, because another leader was elected or the partition is gone.
    func forget(_ id: PartitionID) {
        guard rounds.removeValue(forKey: id) != nil else { return }
        for peer in peers.values { peer.forget(id) }
    }

    private func isUnderWay(_ round: Round) -> Bool {
        let id = round.partition.id
        guard rounds[id] === round else { return false }
        if shard.partitions[id] === round.partition, !shard.isDraining { return true }
        forget(id)
        return false
    }

    /// Performs the next step of the plan, unless a copy is in progress.
    private func proceed(_ round: Round) {
        guard isUnderWay(round), round.catchUp.source == nil else { return }
        shard.note(diskRefuses: false, round.partition.id)
        let log = round.partition.log
        let own = ReplicaLogEnd(latestEpoch: log.latestEpoch, logEnd: log.writtenOffset)
        let neededEnd = shard.image.partition(round.partition.id).flatMap(round.partition.neededEnd)
        switch round.catchUp.step(own: own, hasDamage: !log.damages.isEmpty, neededEnd: neededEnd, at: shard.now) {
        case .ask(let silent): for peer in silent { askEnd(round, of: peer) }
        case .copy(let peer, let end): copyRecords(round, from: peer, upTo: end)
        case .lead: lead(round)
        case .resign: resign(round.partition)
        }
    }

    private func askEnd(_ round: Round, of peer: NodeID) {
        let ends = peers[peer] ?? PeerLogEnds(of: peer, on: shard)
        peers[peer] = ends
        ends.ask(round.partition.id, until: round.catchUp.deadline(for: peer)) { [weak self, weak round] end in
            guard let self, let round, isUnderWay(round) else { return }
            if let end { round.catchUp.told(end, by: peer) }
            proceed(round)
        }
    }

    // MARK: Copying

    private func copyRecords(_ round: Round, from peer: NodeID, upTo end: Offset) {
        do throws(LogFault) {
            // The peer has everything that this log claims to have, so unprovable records are copied from it.
            try shard.cutUnprovable(round.partition)
        } catch {
            shard.noteFault(error)
            return whenDiskTakes(round) { [self] in copyRecords(round, from: peer, upTo: end) }
        }
        let next = round.partition.log.writtenOffset
        guard next < end else { return finishCopy(round) }
        shard.logger.notice(
            "\(round.partition.folder): broker \(peer) has records up to \(end), this one to \(next): taking them over")
        compare(round, with: peer, upTo: end)
    }

    /// Checks that the peer has this log's last record. If so, the logs match up to there and the rest can be copied.
    private func compare(_ round: Round, with peer: NodeID, upTo end: Offset) {
        let log = round.partition.log
        // A log that has just restarted at the tier's end knows the epoch of the record before it.
        let followsTier = log.latestEpoch != .none && round.partition.tier.pointer?.end == log.writtenOffset
        guard log.writtenOffset > log.logStartOffset || followsTier && log.writtenOffset > .zero else {
            return copy(round, from: peer, upTo: end)
        }
        let last = log.writtenOffset - 1
        ask(round, peer, last..<last + 1, byteCountMax: 1) { [self] answer in
            let log = round.partition.log
            guard BatchRun(answer.batches).beginsWithEnd(of: log.latestEpoch, at: log.writtenOffset) else {
                shard.logger.error(
                    "\(round.partition.folder): the log of broker \(peer) diverges from this one at offset \(last)")
                return refused(round)
            }
            copy(round, from: peer, upTo: end)
        }
    }

    private func copy(_ round: Round, from peer: NodeID, upTo end: Offset) {
        let next = round.partition.log.writtenOffset
        guard next < end else { return finishCopy(round) }
        guard shard.directory == .healthy else {
            return whenDiskTakes(round) { [self] in copy(round, from: peer, upTo: end) }
        }
        ask(round, peer, next..<end, byteCountMax: Self.pieceByteCountMax) { [self] answer in
            guard let source = source(of: answer, from: peer, in: round), !round.partition.mayContinue(from: source)
            else { return handleCopied(answer, for: round, from: peer, upTo: end) }
            // Only the peer's whole log can replace this one.
            guard answer.response.isWhole, source.bounds.compactedEnd <= end else { return refused(round) }
            do throws(LogFault) { try round.partition.markUnfinished(copyOf: source, on: shard.blockingDisk) } catch {
                shard.noteFault(error)
                return whenDiskTakes(round) { [self] in copy(round, from: peer, upTo: end) }
            }
            beginAgain(round, at: round.partition.newCopyStart, after: LogHistory(), from: peer, upTo: end)
        }
    }

    private func source(of answer: ReplicaAnswerBytes, from peer: NodeID, in round: Round) -> CopyGuard.Source? {
        let (partition, response) = (round.partition, answer.response)
        return partition.sourceBounds(response.compaction, of: answer.batches, highWatermark: response.highWatermark)
            .map { CopyGuard.Source($0, in: partition.leaderEpoch, peer: peer) }
    }

    /// Restarts this log at the peer's log start, as a follower would, because retention or compaction has removed
    /// records in between. The local records are discarded only once the peer has supplied new ones.
    private func beginAgain(
        _ round: Round, at start: Offset, after history: LogHistory?, from peer: NodeID, upTo end: Offset
    ) {
        ask(round, peer, start..<end, byteCountMax: Self.pieceByteCountMax) { [self] answer in
            round.partition.recovery.emptiedEpoch = round.partition.leaderEpoch
            do throws(LogFault) {
                try round.partition.discard(because: "the log of broker \(peer) replaces this one", shard.logger) {
                    log throws(LogFault) in
                    try log.resetDiscarding(to: start, after: history, on: shard.blockingDisk)
                }
                try round.partition.limitNewCopy(to: end, on: shard.blockingDisk)
            } catch {
                shard.noteFault(error)
                return whenDiskTakes(round) { [self] in copy(round, from: peer, upTo: end) }
            }
            handleCopied(answer, for: round, from: peer, upTo: end)
        }
    }

    private func handleCopied(_ answer: ReplicaAnswerBytes, for round: Round, from peer: NodeID, upTo end: Offset) {
        switch appendCopied(answer.batches, from: source(of: answer, from: peer, in: round), into: round.partition) {
        case .taken:
            shard.note(diskRefuses: false, round.partition.id)
            copy(round, from: peer, upTo: end)
        case .unfit: refused(round)
        case .faulty: whenDiskTakes(round) { [self] in copy(round, from: peer, upTo: end) }
        }
    }

    /// The result of appending records from a peer.
    private enum CopyOutcome {
        case taken
        /// The records do not continue this log.
        case unfit
        /// The local disk failed to store them. The peer still has them, so this replica must not lead without them.
        case faulty
    }

    private func appendCopied(_ bytes: SharedBytes, from source: CopyGuard.Source?, into partition: Partition)
        -> CopyOutcome
    {
        let before = partition.log.writtenOffset
        do {
            if let source { try partition.willAppend(from: source, on: shard.blockingDisk) }
            let next = try partition.beginInside(bytes, at: before, at: shard.wallClock, on: shard.blockingDisk)
            guard next == before else { return next == nil ? .unfit : .taken }
            try partition.withLog { log in
                _ = try log.appendReplicated(bytes, at: shard.wallClock)
                try log.writeStaged(on: shard.blockingDisk)
            }
        } catch let fault as LogFault {
            shard.noteFault(fault)
            return .faulty
        } catch ReplicatedAppendRefusal.failed {
            return .faulty
        } catch {
            shard.logger.error("\(partition.folder): records from another replica cannot be appended: \(error)")
        }
        return partition.log.writtenOffset > before ? .taken : .unfit
    }

    private func whenDiskTakes(_ round: Round, _ body: @escaping () -> Void) {
        shard.note(diskRefuses: true, round.partition.id)
        later(round, body)
    }

    /// Runs `body` after a pause, unless the catch-up has been cancelled.
    private func later(_ round: Round, _ body: @escaping () -> Void) {
        shard.schedule(afterMilliseconds: Self.retryMilliseconds) { [weak self, weak round] in
            if let self, let round, isUnderWay(round) { body() }
        }
    }

    private func ask(
        _ round: Round, _ peer: NodeID, _ offsets: Range<Offset>, byteCountMax: Int32,
        then continuation: @escaping (ReplicaAnswerBytes) -> Void
    ) {
        shard.repairer.fetchLog(
            of: round.partition.id, from: peer, offsets, byteCountMax: byteCountMax,
            withinMilliseconds: Self.answerMilliseconds
        ) { [weak self, weak round] answer in
            guard let self, let round, isUnderWay(round) else { return }
            guard case .success(let answer) = answer else { return lost(round) }
            let (start, end) = (answer.response.logStartOffset, answer.response.logEndOffset)
            guard !hasGoneBack(round, before: answer.response) else { return resign(round.partition) }
            switch answer.response.outcome {
            case .given: continuation(answer)
            case .outOfRange where start > offsets.lowerBound && start < end:
                let history = answer.response.producers.map { LogHistory(producers: $0) }
                beginAgain(round, at: start, after: history, from: peer, upTo: end)
            case .damaged, .outOfRange: refused(round)
            case .notHere, .unspecified: lost(round)
            }
        }
    }

    /// Whether a replica that was out of sync shows that this log has lost committed records, although its witness does
    /// not, as after a copy of the whole folder. Only the silent replicas are then known to have all of them.
    private func hasGoneBack(_ round: Round, before peer: Replicas.FetchLogResponse) -> Bool {
        let partition = round.partition
        guard round.catchUp.lacksMembers, peer.highWatermark > partition.log.writtenOffset,
            !partition.settings.writeCaching, let image = shard.image.partition(partition.id)
        else { return false }
        partition.recovery.lose(
            CommittedEnd(peer.highWatermark, epoch: peer.latestEpoch, logStart: peer.logStartOffset))
        partition.forgoAbandoned(in: shard.image)
        return shard.roles.mustGiveWay(partition, image)
    }

    // MARK: Ending

    private func finishCopy(_ round: Round) {
        round.catchUp.copyFinished()
        proceed(round)
    }

    private func lost(_ round: Round) {
        round.catchUp.lost(at: shard.now)
        later(round) { [self] in proceed(round) }
    }

    private func refused(_ round: Round) {
        round.catchUp.refused()
        proceed(round)
    }

    private func lead(_ round: Round) {
        let partition = round.partition
        // Check the plan again after the pause, since a peer that answers meanwhile may have more records.
        guard !awaitsMending(round) else { return later(round) { [self] in proceed(round) } }
        forget(partition.id)
        partition.recovery.mustAskPeers = false
        guard let image = shard.image.partition(partition.id) else { return }
        shard.roles.assign(image, to: partition)
    }

    /// Asks the controller to elect another replica, or none. If this one stays elected, it asks its peers again.
    private func resign(_ partition: Partition) {
        forget(partition.id)
        shard.roles.resign(partition)
    }

    /// Whether to delay leading until damage is mended. The producers of the damaged records are unknown, so a retried
    /// batch would be accepted and become a duplicate after the repair.
    private func awaitsMending(_ round: Round) -> Bool {
        let partition = round.partition
        guard partition.log.damages.contains(where: { round.catchUp.isPassed($0.offsets.upperBound) }) else {
            return false
        }
        guard let since = round.mendingSince else {
            round.mendingSince = shard.now
            shard.repairer.hurry(partition)
            return true
        }
        return shard.now < since.advanced(byMilliseconds: Self.mendingMilliseconds)
    }
}
