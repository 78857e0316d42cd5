// SPDX-License-Identifier: Apache-2.0

import Metadata
import Primitives
import RecordBatch
import Shard
import Simulation
import StorageEngine

/// Follows every replica from round to round, and tells each partition's `PartitionChecker` what has changed.
///
/// It reads the segment files behind the broker's back, so that watching changes nothing. All logs must start at 0.
final class ReplicaWatcher {
    private struct Place: Hashable {
        let node: NodeAddress
        let partition: PartitionID
    }

    private struct Segment: Equatable {
        let base: Offset
        let byteCount: Int64
    }

    /// A segment that a fault has damaged.
    private struct Damage {
        let path: String
        let original: [UInt8]
        let end: Offset
        /// Whether the replica has dropped records of the segment since, instead of repairing them.
        var isCut = false
    }

    /// One replica as of its last round.
    private final class Replica {
        let place: Place
        let disk: SimulatedDisk
        let checker: PartitionChecker
        weak var partition: Partition?
        var revision = 0
        var end = Offset.zero
        var byteCount: Int64 = 0
        var segments: [Segment] = []
        var highWatermark = Offset.zero
        var ledEpoch: LeaderEpoch?
        var durableEnd = Offset.zero
        var damages: [Offset: Damage] = [:]
        /// Of the batches that are in the files, whatever compaction has left of them.
        var markers: Set<Offset> = []
        var producers: Set<ProducerID> = []

        init(_ place: Place, on disk: SimulatedDisk, checker: PartitionChecker) {
            (self.place, self.disk, self.checker) = (place, disk, checker)
        }
    }

    private unowned let scene: BrokersScene
    private var replicas: [Place: Replica] = [:]
    private var checkers: [PartitionID: PartitionChecker] = [:]
    private let decompressor = Decompressor()
    private var world: World { scene.world }

    init(scene: BrokersScene) { self.scene = scene }

    func checker(of partition: TopicPartition) -> PartitionChecker? { scene.id(of: partition).flatMap { checkers[$0] } }

    func decided(_ state: PartitionImage, of id: PartitionID, in topic: String) {
        let checker = checkers[id] ?? scene.makeChecker(of: TopicPartition(topic: topic, partition: id.index))
        checkers[id] = checker
        checker.decided(
            epoch: Int64(state.leaderEpoch.rawValue), inSync: state.inSyncReplicas.map(scene.address),
            replicas: state.replicas.map(scene.address),
            leader: state.leader == .none ? nil : scene.address(state.leader),
            eligible: state.eligibleLeaderReplicas.map(scene.address))
    }

    // MARK: Rounds

    /// Call this after every round of the partition's shard.
    func observe(_ partition: Partition, at broker: SimulatedBroker) {
        let place = Place(node: broker.process.address, partition: partition.id)
        if replicas[place] == nil, let checker = checkers[partition.id] {
            replicas[place] = Replica(place, on: scene.machine(of: broker).disk, checker: checker)
        }
        guard let replica = replicas[place] else { return }
        let isOpen = partition.log.state == .open
        let change: PartitionChecker.Change? =
            replica.partition !== partition
            ? .restart : replica.revision == partition.log.revision ? nil : replica.damages.isEmpty ? .cut : .repair
        // The files of a log that has failed in the middle of a change are in no defined state.
        guard isOpen || change == nil else { return }
        if let change {
            reread(replica, partition, after: change)
            if change != .restart { scene.mayCutPowerSoon(of: scene.machine(of: broker)) }
            // Before new batches cover what a truncation may have left behind.
            if change == .cut, world.has(.kill), world.streams.process.chance(2, in: 3) {
                broker.process.after(0) { [scene] in scene.kill(broker.id) }
            }
        } else if replica.end != partition.log.writtenOffset
            || isOpen && replica.checker.isCompacted && replica.byteCount != partition.log.byteCount
        {
            follow(replica, partition, at: broker)
        }
        for damage in partition.log.damages where replica.damages[damage.segment] == nil {
            // After a failed sync, what only the journal has is unreadable until the next start restores it.
            if case .failed = partition.log.state, partition.log.journalPosition != nil { break }
            replica.checker.found(damage, at: place.node)
        }
        if replica.durableEnd != partition.log.durableOffset {
            replica.durableEnd = partition.log.durableOffset
            if change == nil, isOpen { checkPlatter(of: replica, partition) }
        }
        replica.checker.durable(to: replica.durableEnd.rawValue, at: place.node)
        observeRole(of: replica, partition, life: broker.process.life)
    }

    private func observeRole(of replica: Replica, _ partition: Partition, life: Int) {
        let (checker, node, end) = (replica.checker, replica.place.node, partition.highWatermark)
        let epoch = partition.isLeader ? partition.leaderEpoch : nil
        guard end != replica.highWatermark || epoch != replica.ledEpoch else { return }
        if let epoch, epoch != replica.ledEpoch {
            checker.began(leading: Int64(epoch.rawValue), at: node, life: life)
            checkProducers(of: replica, partition)
        }
        // A leader may commit and resign in one round.
        if let epoch = epoch ?? (end.rawValue > checker.committedEnd ? replica.ledEpoch : nil) {
            world.note("high watermark", node, Int64(partition.id.index.rawValue), Int64(epoch.rawValue), end.rawValue)
            checker.committed(upTo: end.rawValue, epoch: Int64(epoch.rawValue), at: node)
        } else {
            checker.told(highWatermark: end.rawValue, at: node)
        }
        if let epoch, partition.hasReachedRecoveredEnd {
            checker.wouldTell(end: end.rawValue, in: Int64(epoch.rawValue))
        }
        (replica.highWatermark, replica.ledEpoch) = (end, epoch)
        guard partition.log.state == .open, partition.log.damages.isEmpty else { return }
        checker.told(
            stableEnd: partition.lastStableOffset.rawValue, below: end.rawValue,
            knowsAll: end >= partition.log.transactionEndsKnownFrom, at: node)
    }

    private func checkProducers(of replica: Replica, _ partition: Partition) {
        guard partition.log.state == .open, partition.log.damages.isEmpty else { return }
        replica.checker.knows(partition.log.describeProducers(), at: replica.place.node)
    }

    /// Without a journal, a log that calls everything durable has its last segment on the platter.
    private func checkPlatter(of replica: Replica, _ partition: Partition) {
        guard !scene.hasJournal, replica.durableEnd == replica.end, replica.damages.isEmpty,
            let last = replica.segments.last, last.byteCount < 16 << 10
        else { return }
        let path = partition.log.path(ofSegment: last.base)
        guard let written = try? replica.disk.peek(path, 0..<last.byteCount) else { return }
        world.check(
            (try? replica.disk.durableBytes(of: path))?.starts(with: written) == true,
            "what a log calls durable is on the disk", "\(path) at \(replica.place.node), up to \(replica.end)")
    }

    /// A truncation rebuilds the list of the last segment's aborted transactions, which needs no disk to be read.
    private func checkAborted(of replica: Replica, _ partition: Partition, in batches: [PartitionChecker.Batch]) {
        var (log, open) = (partition.log, Set<Int64>())
        guard let base = replica.segments.last?.base, log.damages.isEmpty,
            let listed = try? log.abortedTransactions(from: base, to: replica.end, on: replica.disk)
        else { return }
        // Compaction empties the batches of aborted transactions.
        for batch in batches where !replica.checker.isCompacted || batch.base >= base.rawValue && !batch.records.isEmpty
        {
            if case .records(let producer, _, _) = batch.part { open.insert(producer) }
            guard case .marker(let producer, _, let isCommit, _) = batch.part, open.remove(producer) != nil else {
                continue
            }
            world.check(
                isCommit || batch.base < base.rawValue || listed.contains { $0.lastOffset.rawValue == batch.base },
                "a log lists its aborted transactions", "\(log.folder) at \(replica.place.node): not \(batch.base)")
        }
    }

    /// Only a replica that copies the log, or has lost its newer snapshots, would show these defects, and much later.
    private func checkCompaction(
        of replica: Replica, _ partition: Partition, from before: (markers: Set<Offset>, producers: Set<ProducerID>)
    ) {
        let name = "\(partition.log.folder) at \(replica.place.node)"
        let gone = before.producers.subtracting(replica.producers)
            .intersection(partition.log.describeProducers().map(\.producerID))
        world.check(gone.isEmpty, "compaction keeps a batch of each producer", "\(name): none of \(gone)")
        guard let dropped = before.markers.subtracting(replica.markers).max() else { return }
        for segment in replica.segments.dropFirst() where segment.base <= dropped {
            world.check(
                !replica.disk.exists(partition.log.path(ofSegment: segment.base).dropLast(3) + "snapshot"),
                "no snapshot of producers outlives a later marker", "\(name): \(segment.base), marker \(dropped)")
        }
    }

    // MARK: Logs

    /// Takes what was appended or compacted.
    private func follow(_ replica: Replica, _ partition: Partition, at broker: SimulatedBroker) {
        let (old, new) = (replica.segments, segments(of: partition))
        guard new.count >= old.count, new.starts(with: old.dropLast()), partition.log.damages.isEmpty else {
            guard partition.log.state == .open else { return }
            let before = (replica.markers, replica.producers)
            reread(replica, partition, after: replica.checker.isCompacted ? .compaction : .repair)
            guard replica.checker.isCompacted else { return }
            checkCompaction(of: replica, partition, from: before)
            world.note("compacts", replica.place.node, Int64(partition.id.index.rawValue), replica.byteCount)
            world.tally.reach(.segmentCompacted)
            if world.streams.process.chance(1, in: 4) { scene.mayCutPowerSoon(of: scene.machine(of: broker)) }
            return
        }
        // A damaged segment that was cut ends before what it once had.
        for (segment, next) in zip(new, new.dropFirst().map(\.base) + [Offset(.max)]).dropFirst(old.count - 1) {
            let position = segment.base == old.last?.base ? old.last?.byteCount : nil
            for batch in batches(in: segment, from: position ?? 0, of: replica, partition)
            where batch.base < next.rawValue {
                replica.checker.appended(batch, at: replica.place.node, in: Int64(partition.leaderEpoch.rawValue))
            }
        }
        remember(new, in: replica, partition)
    }

    private func reread(_ replica: Replica, _ partition: Partition, after change: PartitionChecker.Change) {
        if change == .restart { joinDamages(of: replica, partition) }
        // A power cut may leave a hole among the batches that were not durable. The log ends there.
        let holes = partition.log.damages.filter { replica.damages[$0.segment] == nil }.map(\.offsets.lowerBound)
        let end = holes.min() ?? partition.log.writtenOffset
        let all = segments(of: partition)
        (replica.markers, replica.producers) = ([], [])
        let found = zip(all, all.dropFirst().map(\.base) + [end]).flatMap { segment, next in
            batches(in: segment, from: 0, of: replica, partition).prefix { $0.entry.end <= min(next, end).rawValue }
        }
        world.check(
            found.last?.entry.end ?? 0 == end.rawValue
                && zip(found, found.dropFirst()).allSatisfy { $0.entry.end == $1.base }, "a log reads as batches",
            "\(partition.log.folder) at \(replica.place.node) has \(found.count) batches, not all up to \(end)")
        if change == .cut { world.note("cuts", replica.place.node, Int64(partition.id.index.rawValue), end.rawValue) }
        replica.checker.holds(found, at: replica.place.node, after: change)
        for (base, damage) in replica.damages where end < damage.end { replica.damages[base]?.isCut = true }
        if change == .restart { (replica.highWatermark, replica.ledEpoch) = (.zero, nil) }
        remember(all, in: replica, partition)
        if change == .cut { checkAborted(of: replica, partition, in: found) }
        checkProducers(of: replica, partition)
    }

    private func remember(_ segments: [Segment], in replica: Replica, _ partition: Partition) {
        (replica.partition, replica.revision, replica.segments) = (partition, partition.log.revision, segments)
        (replica.end, replica.byteCount) = (partition.log.writtenOffset, partition.log.byteCount)
    }

    private func segments(of partition: Partition) -> [Segment] {
        partition.log.segmentByteCounts.map { Segment(base: $0.baseOffset, byteCount: $0.byteCount) }
    }

    /// The batches up to the first that cannot be parsed. A damaged segment is read as it was before.
    private func batches(
        in segment: Segment, from position: Int64, of replica: Replica, _ partition: Partition
    ) -> [PartitionChecker.Batch] {
        let original = replica.damages[segment.base]?.original ?? []
        let rest = max(position, Int64(original.count))..<max(position, Int64(original.count), segment.byteCount)
        let buffered = buffered(in: segment, of: partition.log).suffix(rest.count)
        let stored = try? replica.disk.peek(partition.log.path(ofSegment: segment.base), rest.dropLast(buffered.count))
        var batches = Batches(SharedBytes(Array(original.dropFirst(Int(position))) + (stored ?? []) + Array(buffered)))
        let needsRecords =
            replica.checker.isCompacted || partition.settings.isInternal || partition.topic == ZonesWorkload.topic
        var found: [PartitionChecker.Batch] = []
        while let batch = try? batches.next(), batch.header.nextOffset <= partition.log.writtenOffset {
            let records = needsRecords ? try? batch.keyedRecords(at: batch.header.baseOffset, using: decompressor) : []
            guard let records else { break }
            if batch.header.isControl, !batch.header.isFiller { replica.markers.insert(batch.header.baseOffset) }
            replica.producers.insert(batch.header.producerID)
            found.append(PartitionChecker.Batch(batch, records: records))
        }
        return found
    }

    /// The last bytes of a segment, if they are not in its file yet.
    private func buffered(in segment: Segment, of log: PartitionLog) -> [UInt8] {
        let start = max(log.flushedOffset, log.logStartOffset)
        guard
            let found = log.bufferedBatches(
                from: start, byteCountMax: 1 << 20, below: log.writtenOffset, minOneBatch: true),
            segment.base == log.segmentByteCounts.last?.baseOffset
        else { return [] }
        return found.bytes.array
    }

    // MARK: Damage

    /// Call this before a fault changes the bytes of a closed segment whose records are all committed.
    func willDamage(_ offsets: Range<Offset>, byteCount: Int, of partition: Partition, at node: NodeAddress) {
        let path = partition.log.path(ofSegment: offsets.lowerBound)
        guard let replica = replicas[Place(node: node, partition: partition.id)],
            let bytes = try? replica.disk.peek(path, 0..<Int64(byteCount))
        else { return }
        let earlier = replica.damages[offsets.lowerBound]?.original.prefix(byteCount) ?? []
        replica.damages[offsets.lowerBound] = Damage(
            path: path, original: Array(earlier) + bytes[earlier.count...], end: offsets.upperBound)
    }

    /// Recovery removes a file without a valid batch that follows damage. A repair extends the file before it.
    private func joinDamages(of replica: Replica, _ partition: Partition) {
        for gap in partition.log.damages {
            while let first = replica.damages[gap.segment], gap.offsets.contains(first.end),
                let next = replica.damages[first.end], !replica.disk.exists(next.path)
            {
                replica.damages[first.end] = nil
                replica.damages[gap.segment] = Damage(
                    path: first.path, original: first.original + next.original, end: next.end, isCut: next.isCut)
            }
        }
    }

    /// The damaged segments that a power cut would not leave as they once were.
    var unrepaired: [String] {
        replicas.values.flatMap { replica in
            replica.damages.values.filter {
                !$0.isCut && (try? replica.disk.durableBytes(of: $0.path))?.starts(with: $0.original) != true
            }.map { "\($0.path) at \(replica.place.node)" }
        }
    }
}

extension PartitionChecker.Batch {
    fileprivate init(_ batch: Batch, records: [KeyedRecord]) {
        let header = batch.header
        let (producer, epoch) = (header.producerID.rawValue, header.producerEpoch.rawValue)
        let writing = PartitionChecker.Writing(
            producer: producer, epoch: epoch, sequence: header.baseSequence, recordCount: header.recordCount)
        let marker = header.isControl ? EndTransactionMarker(batch) : nil
        let part: StableModel.Part? =
            header.isControl
            ? marker.map {
                .marker(
                    producer: producer, epoch: epoch, isCommit: $0.outcome == .committed,
                    coordinatorEpoch: $0.coordinatorEpoch)
            } : .records(producer: producer, epoch: epoch, base: header.baseOffset.rawValue)
        self.init(
            entry: HashedLog.Entry(
                end: header.nextOffset.rawValue, epoch: Int64(header.partitionLeaderEpoch.rawValue),
                content: UInt64(batch.computedChecksum)),
            writing: header.hasProducer && header.baseSequence >= 0 ? writing : nil,
            part: header.isTransactional ? part : nil, base: header.baseOffset.rawValue, records: records)
    }
}
