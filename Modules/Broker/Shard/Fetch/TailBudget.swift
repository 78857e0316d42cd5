// SPDX-License-Identifier: Apache-2.0

internal import DequeModule
internal import Primitives
internal import StorageEngine

/// Bounds the memory that the logs of a shard keep as their tails, by size and by age.
final class TailBudget {
    /// A record is kept for one to two of these periods. A consumer that keeps up has fetched it by then.
    private static let periodMilliseconds: Int64 = 500
    /// What an entry is taken to cost beside its bytes.
    private static let entryByteCount = 128

    private unowned let shard: BrokerShard
    private var records = Deque<(number: Int, byteCount: Int, partitions: [Partition])>()
    private var lastNumber = 0
    private var isExpiring = false
    private var byteCount = 0

    init(shard: BrokerShard) { self.shard = shard }

    /// Keeps the entries of the partitions that consumers wait on.
    ///
    /// - Parameter members: The partitions of the record's entries, in their order.
    func keep(_ memory: JournalMemory, of members: [Partition]) {
        lastNumber += 1
        var kept: [Partition] = []
        for (entry, partition) in members.enumerated() where partition.isWatched && !partition.settings.writeCaching {
            partition.inspectLog { $0.keepTail(entry, of: memory, as: lastNumber) }
            kept.append(partition)
        }
        if !kept.isEmpty { add(memory.byteCount, of: kept) }
    }

    /// Keeps what `partition` has just written, if its consumers get that before the journal does.
    func written(_ partition: Partition) {
        guard partition.settings.writeCaching, partition.isWatched else { return }
        lastNumber += 1
        if let copied = partition.inspectLog({ $0.copyToTail(as: lastNumber) }) { add(copied, of: [partition]) }
    }

    private func add(_ keptByteCount: Int, of kept: [Partition]) {
        let cost = keptByteCount + kept.count * Self.entryByteCount
        records.append((lastNumber, cost, kept))
        byteCount += cost
        while byteCount > shard.limits.tailByteCountMax / shard.node.shardCount { dropOldest() }
        if !isExpiring { expireLater() }
    }

    private func dropOldest() {
        let oldest = records.removeFirst()
        byteCount -= oldest.byteCount
        for partition in oldest.partitions { partition.inspectLog { $0.dropTail(through: oldest.number) } }
    }

    private func expireLater() {
        isExpiring = !records.isEmpty
        guard isExpiring else { return }
        shard.schedule(afterMilliseconds: Self.periodMilliseconds) { [self, lastNumber] in
            while let oldest = records.first, oldest.number <= lastNumber { dropOldest() }
            expireLater()
        }
    }

    /// Lets go of the partitions after the loop has ended.
    func abandon() { (records, byteCount) = ([], 0) }
}
