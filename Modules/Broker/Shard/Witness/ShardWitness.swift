// SPDX-License-Identifier: Apache-2.0

internal import NodeRuntime
internal import Primitives
internal import StorageEngine

/// Compares a shard's logs with the witness when they are opened, and passes their progress on to it.
final class ShardWitness {
    private unowned let shard: BrokerShard
    private var table: WitnessTable { shard.node.witness }
    /// The partitions whose committed end may have moved. Each is listed once.
    private var due: [PartitionID] = []

    init(shard: BrokerShard) { self.shard = shard }

    /// What the replica had before its log is opened.
    func end(of id: PartitionID) throws(OpenFault) -> CommittedEnd {
        do throws(DiskFault) { try table.load(from: shard.blockingDisk) } catch { throw .disk(error) }
        return table[id]
    }

    /// Begins to follow a replica that has just been opened, and notes whether it has gone back from `end`.
    func opened(_ partition: Partition, having end: CommittedEnd) {
        partition.witness = self
        guard partition.inspectLog(end.isMissing) else { return }
        partition.recovery.lose(end)
        shard.logger.warning(
            "\(partition.folder) has lost committed records before offset \(end.offset)", limitedBy: "lost records")
    }

    /// - Parameter isUrgent: Whether the replica has given up records, so that the witness may claim too much, or has
    ///   committed its first ones, so that the witness does not know it yet.
    func note(_ partition: Partition, isUrgent: Bool = false) {
        if due.isEmpty || isUrgent { wakeKeeper(isUrgent: isUrgent) }
        guard !partition.scheduled.isWitnessDue else { return }
        partition.scheduled.isWitnessDue = true
        due.append(partition.id)
    }

    /// Drops a replica that has been deleted.
    func forget(_ id: PartitionID) {
        guard table[id] != .nothing else { return }
        table[id] = .nothing
        wakeKeeper(isUrgent: true)
    }

    /// Enters the present ends of the noted replicas into the table.
    func collect() {
        for id in due {
            guard let partition = shard.partitions[id] else { continue }
            partition.scheduled.isWitnessDue = false
            // Writes to a deleted file succeed, so only this ends their acknowledgement soon.
            if partition.inspectLog({ $0.lacksActiveFile(on: shard.disk) }) { shard.missingFiles.checkSoon(partition) }
            // A replica that lacks records must still know that after a restart.
            let (known, end) = (table[id], partition.recovery.lostEnd ?? partition.committedEnd)
            // A log that has just been recovered counts less as durable than it has.
            if end.offset >= known.offset || !partition.inspectLog(known.isHeld) { table[id] = end }
        }
        due.removeAll(keepingCapacity: true)
    }

    private func wakeKeeper(isUrgent: Bool) {
        shard.tell(BrokerShard.controllerShard) { $0.duties?.witness?.becomeDue(isUrgent: isUrgent) }
    }
}

extension Partition {
    var committedEnd: CommittedEnd {
        inspectLog { [highWatermark] in CommittedEnd(of: &$0, highWatermark: highWatermark) }
    }
}
