// SPDX-License-Identifier: Apache-2.0

internal import ControllerNode
internal import Metadata
internal import NodeRuntime
internal import Primitives
internal import Settings
internal import StorageEngine
internal import Tiering
internal import WireProtocol

/// What the repairs of a shard have counted.
package struct RepairCounters: Sendable {
    package internal(set) var foundCount: UInt64 = 0
    package internal(set) var mendedCount: UInt64 = 0
    package internal(set) var mendedByteCount: UInt64 = 0
    /// Rounds over all other replicas after which damage was left.
    package internal(set) var failedCount: UInt64 = 0
}

/// Repairs the damaged logs of a shard with bytes from other replicas, or else from the tier.
///
/// A partition is enrolled whenever damage is found, and stays until its log is whole. A round tries each damaged range
/// in turn. If damage remains, the next round follows after a pause that grows each time.
/// - SeeAlso: docs/contributing/decisions/0016-repair.md
package final class Repairer {
    /// Partitions under repair at once: each may hold up the shard for a synchronize.
    private static let concurrencyMax = 2
    private static let answerMilliseconds: Int64 = 5_000
    private static let pauseMillisecondsMin: Int64 = 200
    private static let pauseMillisecondsMax: Int64 = 30_000

    private final class DamagedPartition {
        let partition: Partition
        var told: [LogDamage] = []
        var repair: RangeRepair?
        /// Ranges of this round that are still to be looked at.
        var rest: [LogDamage] = []
        /// The state of the leader's copy for each range that this round could not mend.
        var leaderCopies: [RangeRepair.LeaderCopy] = []
        /// Whether the leader knows of no damage in its own log, and so needs nothing from this one.
        var isLeaderWhole = false
        /// The leader epoch in which the round began.
        var leaderEpoch: LeaderEpoch?
        var pauseMilliseconds = Repairer.pauseMillisecondsMin
        var restsUntil: Instant?

        init(_ partition: Partition) { self.partition = partition }

        var isUnderWay: Bool { repair != nil }
    }

    unowned let shard: BrokerShard
    package var reader: (any ReplicaReader)?
    private var damagedPartitions: [PartitionID: DamagedPartition] = [:]
    /// When the next turn is due at the latest.
    private var turnAt: Instant?
    package private(set) var metrics = RepairCounters()

    init(shard: BrokerShard) { self.shard = shard }

    /// Schedules the repair of a damaged partition. Enrolling it again does not restart the repair.
    func enroll(_ partition: Partition) {
        let id = partition.id
        if damagedPartitions[id]?.partition !== partition { damagedPartitions[id] = DamagedPartition(partition) }
        guard let damaged = damagedPartitions[id] else { preconditionFailure("\(partition.folder) was not enrolled") }
        tell(damaged)
        scheduleTurn(afterMilliseconds: 0)
    }

    /// Repairs a damaged partition now, skipping the pause between rounds.
    func hurry(_ partition: Partition) {
        enroll(partition)
        damagedPartitions[partition.id]?.restsUntil = nil
    }

    private func tell(_ damaged: DamagedPartition) {
        let damages = damaged.partition.log.damages
        guard damaged.told != damages else { return }
        for damage in damages
        where !damaged.told.contains(where: { $0.offsets.upperBound == damage.offsets.upperBound }) {
            metrics.foundCount += 1
            damaged.restsUntil = nil
            shard.logger.error(
                "\(damaged.partition.folder): offsets \(damage.offsets) are damaged at byte \(damage.position) of segment \(damage.segment)"
            )
        }
        damaged.told = damages
    }

    // MARK: Rounds

    private func scheduleTurn(afterMilliseconds milliseconds: Int64) {
        let deadline = shard.now.advanced(byMilliseconds: milliseconds)
        guard turnAt.map({ deadline < $0 }) ?? true else { return }
        turnAt = deadline
        shard.schedule(at: deadline) { [unowned self] in
            guard turnAt == deadline else { return }
            turnAt = nil
            turn()
        }
    }

    private func turn() {
        guard !shard.isDraining else { return }
        let now = shard.now
        for (id, damaged) in damagedPartitions.sorted(by: { $0.key < $1.key }) where !damaged.isUnderWay {
            guard damagedPartitions.values.count(where: \.isUnderWay) < Self.concurrencyMax else { break }
            guard shard.partitions[id] === damaged.partition else {
                damagedPartitions[id] = nil
                continue
            }
            guard damaged.restsUntil ?? now <= now else { continue }
            begin(damaged)
        }
        guard let next = damagedPartitions.values.filter({ !$0.isUnderWay }).compactMap(\.restsUntil).min() else {
            return
        }
        scheduleTurn(afterMilliseconds: max(1, (next.nanoseconds - now.nanoseconds) / 1_000_000 + 1))
    }

    private func begin(_ damaged: DamagedPartition) {
        damaged.rest = damaged.partition.log.damages
        (damaged.leaderCopies, damaged.isLeaderWhole) = ([], false)
        damaged.leaderEpoch = shard.image.partition(damaged.partition.id)?.leaderEpoch
        nextRange(of: damaged)
    }

    private func nextRange(of damaged: DamagedPartition) {
        let log = damaged.partition.log
        guard let damage = damaged.rest.first else { return endRound(of: damaged) }
        damaged.rest.removeFirst()
        guard log.damages.contains(damage) else { return nextRange(of: damaged) }
        let end = damage.offsets.upperBound
        let image = shard.image.partition(damaged.partition.id)
        let leader = image?.leader ?? .none
        damaged.repair = RangeRepair(
            damage, witness: end < log.writtenOffset ? .init(end, log.epoch(of: end)) : nil,
            peers: RangeRepair.peers(
                of: shard.node.id, replicas: image?.replicas ?? [], inSync: image?.inSyncReplicas ?? [],
                leader: leader), leader: leader == shard.node.id ? nil : leader)
        carryOn(damaged)
    }

    private func endRound(of damaged: DamagedPartition) {
        damaged.repair = nil
        let partition = damaged.partition
        guard !partition.log.damages.isEmpty else {
            partition.damage.clear()
            damagedPartitions[partition.id] = nil
            shard.logger.notice("\(partition.folder): all damage is repaired")
            partition.wakeWatchers()
            return scheduleTurn(afterMilliseconds: 0)
        }
        metrics.failedCount += 1
        partition.damage.isDoubtful = damaged.leaderCopies.contains { $0 != .missing }
        let isUnmendable = damaged.isLeaderWhole && damaged.leaderCopies.contains(.recut)
        partition.damage.unmendableIn = isUnmendable ? damaged.leaderEpoch : nil
        damaged.restsUntil = shard.now.advanced(byMilliseconds: damaged.pauseMilliseconds)
        damaged.pauseMilliseconds = min(2 * damaged.pauseMilliseconds, Self.pauseMillisecondsMax)
        shard.logger.warning(
            "\(partition.folder): \(partition.log.damages.count) damaged ranges are left, because no other replica could supply them",
            limitedBy: "repair")
        scheduleTurn(afterMilliseconds: 0)
    }

    // MARK: One range

    private func carryOn(_ damaged: DamagedPartition) {
        guard let repair = damaged.repair else { return }
        switch repair.step {
        case .ask(let peer, let offsets, let byteCountMax): ask(peer, offsets, byteCountMax, for: damaged)
        case .mend(let bytes): mend(damaged, with: bytes)
        case .finished(.mended): nextRange(of: damaged)
        case .finished(.exhausted(let copy)):
            mendFromTier(repair.damage, of: damaged.partition) { [weak self, weak damaged] isMended in
                if !isMended { damaged?.leaderCopies.append(copy) }
                // Yield to the loop after each range. With no peer to ask, thousands of ranges would end in one turn.
                self?.shard.schedule(afterMilliseconds: 0) { [weak self, weak damaged] in
                    guard let self, let damaged, damagedPartitions[damaged.partition.id] === damaged else { return }
                    nextRange(of: damaged)
                }
            }
        }
    }

    /// The tier has the batches as they were stored, unless it has been compacted since. The log then refuses them.
    private func mendFromTier(_ damage: LogDamage, of partition: Partition, then done: @escaping (Bool) -> Void) {
        let offsets = damage.offsets
        guard partition.tierHolds(offsets.lowerBound) else { return done(false) }
        shard.lookup.readTier(
            partition, from: offsets.lowerBound, below: offsets.upperBound,
            byteCountMax: Int(RangeRepair.pieceByteCountMax)
        ) { [self] run in
            // The tier may hold another history than a follower that has not compared its log with the leader's.
            guard let run, shard.partitions[partition.id] === partition, partition.isLeader || partition.isMatched,
                case .success(let left) = mend(damage, of: partition, with: run.bytes)
            else { return done(false) }
            guard let left else { return done(true) }
            shard.schedule(afterMilliseconds: 0) { [self] in mendFromTier(left, of: partition, then: done) }
        }
    }

    private func ask(_ peer: NodeID, _ offsets: Range<Offset>, _ byteCountMax: Int32, for damaged: DamagedPartition) {
        fetchLog(
            of: damaged.partition.id, from: peer, offsets, byteCountMax: byteCountMax,
            withinMilliseconds: Self.answerMilliseconds
        ) { [weak self, weak damaged] answer in
            guard let self, let damaged, damagedPartitions[damaged.partition.id] === damaged else { return }
            guard shard.partitions[damaged.partition.id] === damaged.partition else {
                damaged.repair = nil
                return scheduleTurn(afterMilliseconds: 0)
            }
            if case .success(let answer) = answer, peer == shard.image.partition(damaged.partition.id)?.leader {
                // `isWhole` does not yet reflect damage that the leader found during this very read.
                damaged.isLeaderWhole = answer.response.isWhole && answer.response.outcome != .damaged
            }
            damaged.repair?.answered(RangeRepair.Answer(answer))
            carryOn(damaged)
        }
    }

    private func mend(_ damaged: DamagedPartition, with bytes: SharedBytes) {
        guard let damage = damaged.repair?.damage else { return }
        switch mend(damage, of: damaged.partition, with: bytes) {
        case .success(let left): damaged.repair?.mended(left: left)
        case .failure(.doesNotFit): damaged.repair?.refused(isUnfit: true)
        case .failure: damaged.repair?.refused(isUnfit: false)
        }
        // A turn of the loop between pieces: large damage must not hold up the shard.
        shard.schedule(afterMilliseconds: 0) { [weak self, weak damaged] in
            if let self, let damaged { carryOn(damaged) }
        }
    }

    /// - Returns: What is left of the damage.
    private func mend(
        _ damage: LogDamage, of partition: Partition, with bytes: SharedBytes
    ) -> Result<LogDamage?, MendRefusal> {
        do throws(MendRefusal) {
            let left = try partition.withLog { log throws(MendRefusal) in
                try log.mend(damage, with: bytes, on: shard.blockingDisk)
            }
            metrics.mendedByteCount += UInt64(bytes.count)
            damagedPartitions[partition.id]?.told = partition.log.damages
            if left == nil {
                metrics.mendedCount += 1
                shard.logger.notice("\(partition.folder): offsets \(damage.offsets) are repaired")
            }
            return .success(left)
        } catch {
            shard.logger.error(
                "\(partition.folder): offsets \(damage.offsets) cannot be repaired: \(error)", limitedBy: "repair")
            if case .log(let fault) = error { shard.noteFault(fault) }
            return .failure(error)
        }
    }

    /// Asks another replica for batches at its registered address. A fenced broker is asked too, as it still has its
    /// log.
    func fetchLog(
        of id: PartitionID, from peer: NodeID, _ offsets: Range<Offset>, byteCountMax: Int32,
        andEndsOf others: [PartitionID] = [], withinMilliseconds milliseconds: Int64,
        done: @escaping (Result<ReplicaAnswerBytes, RPCError>) -> Void
    ) {
        guard let reader, let rpc = shard.image.broker(peer)?.rpc else {
            shard.schedule(afterMilliseconds: 0) {
                done(.failure(RPCError(.unavailable, "broker \(peer) has no RPC address")))
            }
            return
        }
        let request = Replicas.FetchLogRequest.with {
            ($0.topicID, $0.partitionIndex) = (id.topic, id.index)
            ($0.startOffset, $0.endOffset) = (offsets.lowerBound, offsets.upperBound)
            $0.byteCountMax = byteCountMax
            $0.others = others.map { id in .with { ($0.topicID, $0.partitionIndex) = (id.topic, id.index) } }
        }
        reader.fetchLog(
            of: peer, host: rpc.host, port: Int(rpc.port), request, withinMilliseconds: milliseconds, done: done)
    }
}

extension RangeRepair.Answer {
    init(_ answer: Result<ReplicaAnswerBytes, RPCError>) {
        guard case .success(let answer) = answer else {
            self = .silent
            return
        }
        switch answer.response.outcome {
        case .given: self = .given(answer.batches)
        case .damaged: self = .damaged
        case .outOfRange: self = .outOfRange
        case .notHere, .unspecified: self = .silent
        }
    }
}
