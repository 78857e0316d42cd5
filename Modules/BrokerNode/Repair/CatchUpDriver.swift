// SPDX-License-Identifier: Apache-2.0

internal import ControllerNode
internal import DequeModule
internal import Metadata
internal import Primitives
internal import StorageEngine
internal import WireProtocol

/// What a replica that comes back from a crash does before it leads: it asks the others what they have.
///
/// It is elected because no member of the in-sync set is left that went on without it, as after a crash of all. All that was
/// acknowledged is on the disk of each of them, unless that disk has lost it. Who has most has all of it, so this one takes
/// what it lacks from there; a follower that it would otherwise cut never loses the only copy.
/// - SeeAlso: docs/decisions/0016-repair.md
final class CatchUpDriver {
    private static let retryMilliseconds: Int64 = 100
    private static let answerMilliseconds: Int64 = 1_000
    private static let pieceByteCountMax: Int32 = 1 << 20
    private static let mendingMilliseconds: Int64 = 5_000

    private final class Round {
        let partition: Partition
        var catchUp: CatchUpPlan
        /// Peers that have been asked and have not answered.
        var asked: Set<NodeID> = []
        var retry: TimerID?
        /// Since when damage is waited for that a peer may mend.
        var mendingSince: Instant?

        init(_ partition: Partition, _ catchUp: CatchUpPlan) {
            self.partition = partition
            self.catchUp = catchUp
        }
    }

    /// Questions under way to one peer. A connection takes 256 calls, and others need some.
    private static let questionCountMax = 128

    private unowned let shard: BrokerShard
    private var rounds: [PartitionID: Round] = [:]
    private var questionCounts: [NodeID: Int] = [:]
    /// Those whose question to a peer waits for the answers to others.
    private var queues: [NodeID: Deque<Round>] = [:]

    init(shard: BrokerShard) { self.shard = shard }

    /// Catches up with the other replicas; then the partition is led, if it still should be.
    func begin(_ partition: Partition) {
        guard rounds[partition.id]?.partition !== partition else { return }
        let image = shard.image.partition(partition.id)
        let round = Round(
            partition,
            CatchUpPlan(
                peers: (image?.replicas ?? []).filter { $0 != shard.node.id },
                members: (image?.inSyncReplicas ?? []) + (image?.eligibleLeaderReplicas ?? []), at: shard.now))
        rounds[partition.id] = round
        proceed(round)
    }

    /// Another leader was named, or the partition is gone.
    func forget(_ id: PartitionID) { rounds[id] = nil }

    private func isUnderWay(_ round: Round) -> Bool {
        let id = round.partition.id
        guard rounds[id] === round else { return false }
        if shard.partitions[id] === round.partition, !shard.isDraining { return true }
        rounds[id] = nil
        return false
    }

    /// Does what comes next, unless records are being taken over.
    private func proceed(_ round: Round) {
        guard isUnderWay(round), round.catchUp.source == nil else { return }
        shard.note(diskRefuses: false, round.partition.id)
        let log = round.partition.log
        let own = ReplicaLogEnd(latestEpoch: log.latestEpoch, logEnd: log.writtenOffset)
        switch round.catchUp.step(own: own, hasDamage: !log.damages.isEmpty, at: shard.now) {
        case .ask(let silent):
            for peer in silent where round.asked.insert(peer).inserted { askEnd(round, of: peer) }
            guard round.retry == nil else { return }
            round.retry = shard.schedule(afterMilliseconds: Self.retryMilliseconds) { [weak self, weak round] in
                round?.retry = nil
                if let self, let round { proceed(round) }
            }
        case .copy(let peer, let end): copyRecords(round, from: peer, upTo: end)
        case .lead: lead(round)
        }
    }

    private func askEnd(_ round: Round, of peer: NodeID) {
        guard questionCounts[peer, default: 0] < Self.questionCountMax else {
            queues[peer, default: []].append(round)
            return
        }
        questionCounts[peer, default: 0] += 1
        let end = round.partition.log.writtenOffset
        shard.fetchLog(
            of: round.partition.id, from: peer, end..<end + 1, byteCountMax: 1,
            withinMilliseconds: Self.answerMilliseconds
        ) { [weak self, weak round] answer in
            self?.askNext(of: peer)
            guard let self, let round, isUnderWay(round) else { return }
            round.asked.remove(peer)
            guard case .success(let answer) = answer, answer.response.outcome != .notHere,
                answer.response.outcome != .unspecified
            else { return }
            round.catchUp.told(ReplicaLogEnd(answer.response), by: peer)
            proceed(round)
        }
    }

    private func askNext(of peer: NodeID) {
        questionCounts[peer, default: 0] -= 1
        while let next = queues[peer]?.popFirst() {
            if isUnderWay(next) { return askEnd(next, of: peer) }
        }
    }

    // MARK: Taking over

    private func copyRecords(_ round: Round, from peer: NodeID, upTo end: Offset) {
        do throws(LogFault) {
            // The peer has all that this log claims: what cannot be proven here is taken from there.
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

    /// The peer has to have the last record of this log: then all before is the same, and what follows belongs here.
    private func compare(_ round: Round, with peer: NodeID, upTo end: Offset) {
        let log = round.partition.log
        guard log.writtenOffset > log.logStartOffset else { return copy(round, from: peer, upTo: end) }
        let last = log.writtenOffset - 1
        ask(round, peer, last..<last + 1, byteCountMax: 1) { [self] bytes in
            let log = round.partition.log
            guard BatchRun(bytes).beginsWithEnd(of: log.latestEpoch, at: log.writtenOffset) else {
                shard.logger.error(
                    "\(round.partition.folder): the log of broker \(peer) is another one at offset \(last)")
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
        ask(round, peer, next..<end, byteCountMax: Self.pieceByteCountMax) { [self] bytes in
            handleCopied(bytes, for: round, from: peer, upTo: end)
        }
    }

    /// The peer has dropped all that could follow this log, for its age: this one begins where the peer's does, as a follower
    /// would. Nothing goes here before there is something to take.
    private func beginAgain(_ round: Round, at start: Offset, from peer: NodeID, upTo end: Offset) {
        ask(round, peer, start..<end, byteCountMax: Self.pieceByteCountMax) { [self] bytes in
            do throws(LogFault) {
                try round.partition.withLog { log throws(LogFault) in
                    try log.resetDiscarding(to: start, on: shard.disk)
                }
            } catch {
                shard.noteFault(error)
                return whenDiskTakes(round) { [self] in copy(round, from: peer, upTo: end) }
            }
            round.partition.discarded()
            handleCopied(bytes, for: round, from: peer, upTo: end)
        }
    }

    private func handleCopied(_ bytes: SharedBytes, for round: Round, from peer: NodeID, upTo end: Offset) {
        switch appendCopied(bytes, into: round.partition) {
        case .taken:
            shard.note(diskRefuses: false, round.partition.id)
            copy(round, from: peer, upTo: end)
        case .unfit: refused(round)
        case .faulty: whenDiskTakes(round) { [self] in copy(round, from: peer, upTo: end) }
        }
    }

    /// What became of records that a peer gave.
    private enum CopyOutcome {
        case taken
        /// They do not belong here.
        case unfit
        /// This disk could not take them now. The peer still has them, so nobody may lead without.
        case faulty
    }

    private func appendCopied(_ bytes: SharedBytes, into partition: Partition) -> CopyOutcome {
        let before = partition.log.writtenOffset
        do {
            let next = try partition.beginInside(bytes, at: before, at: shard.wallClock, on: shard.disk)
            guard next == before else { return next == nil ? .unfit : .taken }
            try partition.withLog { log in
                _ = try log.appendReplicated(bytes, at: shard.wallClock)
                try log.writeStaged(on: shard.disk)
            }
        } catch let fault as LogFault {
            shard.noteFault(fault)
            return .faulty
        } catch ReplicatedAppendRefusal.failed {
            return .faulty
        } catch {
            shard.logger.error("\(partition.folder): records of another replica cannot be taken over: \(error)")
        }
        return partition.log.writtenOffset > before ? .taken : .unfit
    }

    private func whenDiskTakes(_ round: Round, _ body: @escaping () -> Void) {
        shard.note(diskRefuses: true, round.partition.id)
        later(round, body)
    }

    /// Goes on after a pause, unless the partition is not to be led any more.
    private func later(_ round: Round, _ body: @escaping () -> Void) {
        shard.schedule(afterMilliseconds: Self.retryMilliseconds) { [weak self, weak round] in
            if let self, let round, isUnderWay(round) { body() }
        }
    }

    private func ask(
        _ round: Round, _ peer: NodeID, _ offsets: Range<Offset>, byteCountMax: Int32,
        then continuation: @escaping (SharedBytes) -> Void
    ) {
        shard.fetchLog(
            of: round.partition.id, from: peer, offsets, byteCountMax: byteCountMax,
            withinMilliseconds: Self.answerMilliseconds
        ) { [weak self, weak round] answer in
            guard let self, let round, isUnderWay(round) else { return }
            guard case .success(let answer) = answer else { return lost(round) }
            let (start, end) = (answer.response.logStartOffset, answer.response.logEndOffset)
            switch answer.response.outcome {
            case .given: continuation(answer.batches)
            case .outOfRange where start >= round.partition.log.writtenOffset && start < end:
                beginAgain(round, at: start, from: peer, upTo: end)
            case .damaged, .outOfRange: refused(round)
            case .notHere, .unspecified: lost(round)
            }
        }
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
        // Who answers meanwhile may have more.
        guard !awaitsMending(round) else { return later(round) { [self] in proceed(round) } }
        rounds[partition.id] = nil
        partition.mustAskPeers = false
        guard let image = shard.image.partition(partition.id) else { return }
        shard.assign(image, to: partition)
    }

    /// Nobody knows who wrote what is damaged. A producer that sends it again would be let in, and have it twice once it is
    /// mended.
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

extension BrokerShard {
    /// Cuts damage that no record behind it proves to have been durable, or behind which nothing is left: another replica
    /// has what was there.
    ///
    /// For a replica that follows, or is about to take over what a peer has; never for one that may have the only copy.
    func cutUnprovable(_ partition: Partition) throws(LogFault) {
        let log = partition.log
        let holes = log.damages.filter {
            $0.offsets.lowerBound >= log.durableOffset || $0.offsets.upperBound >= log.writtenOffset
        }
        guard let hole = holes.map(\.offsets.lowerBound).min() else { return }
        let cut = max(hole, log.logStartOffset)
        try partition.withLog { log throws(LogFault) in try log.truncateDiscarding(from: cut, on: disk) }
        partition.discarded()
        // Others may have acknowledged what is gone: it has to come back before this one leads.
        partition.mustAskPeers = true
        if partition.log.damages.isEmpty { partition.isDoubtful = false }
        logger.notice("\(partition.folder): cut back to \(cut), as another replica has what follows")
    }
}
