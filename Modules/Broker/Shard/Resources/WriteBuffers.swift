// SPDX-License-Identifier: Apache-2.0

internal import DequeModule
internal import Primitives
internal import StorageEngine

/// Decides which logs of a shard may buffer small writes, and bounds their buffers in number and age.
///
/// - SeeAlso: docs/contributing/decisions/0068-small-batches.md
final class WriteBuffers {
    /// How long a log may keep a buffer, and the pause between writes after which a shard is no longer busy.
    private static let periodMilliseconds: Int64 = 1_000
    /// More flushes in one turn of the loop would hold up the shard's clients.
    private static let flushCountMax = 32

    private unowned let shard: BrokerShard
    /// Nil if `myelin.journal.bytes` is 0.
    private let cached: CachedBuffers?
    private let holderCountMax: Int
    private let busyWriteCount: Int
    /// The partitions that may have a buffer, by deadline. A timer is set exactly while there are any.
    private var holders = Deque<(partition: Partition, deadline: Instant)>()
    /// The writes since the last pause.
    private var writeCount = 0
    private var idleFrom = Instant(nanoseconds: 0)

    init(shard: BrokerShard, secrets: Entropy) {
        self.shard = shard
        cached = shard.limits.journal.byteCount > 0 ? CachedBuffers(shard: shard, secrets: secrets) : nil
        // A flush pins a descriptor without asking the `DescriptorBudget`.
        let countMax = min(shard.limits.bufferedByteCountMax / WriteBuffer.capacity, shard.node.descriptorCountMax / 16)
        holderCountMax = countMax / shard.node.shardCount
        busyWriteCount = shard.limits.busyWriteCount
    }

    /// Counts a write of `partition`, and returns whether its log may buffer it.
    ///
    /// - Parameter roundCount: How many partitions are written together.
    func admit(_ partition: Partition, among roundCount: Int, at now: Instant) -> Bool {
        let isCached = partition.settings.writeCaching
        guard !partition.hasEarlyAnswers, !isCached || roundCount >= shard.limits.crowdedRoundCount else {
            return false
        }
        writeCount = now < idleFrom ? writeCount + 1 : 1
        idleFrom = now.advanced(byMilliseconds: Self.periodMilliseconds)
        guard partition.scheduled.isFlushDue || writeCount >= busyWriteCount && holders.count < holderCountMax,
            partition.inspectLog({ $0.hasBufferableStaged })
        else { return false }
        return isCached ? cached?.admit(partition) == true : partition.inspectLog { $0.usesJournal }
    }

    /// Schedules a flush, if the write has left a buffer.
    func written(_ partition: Partition, at now: Instant) {
        guard partition.hasBuffered else { return }
        if partition.settings.writeCaching { cached?.buffered(partition) }
        guard !partition.scheduled.isFlushDue else { return }
        hold(partition, at: now)
        if holders.count == 1 { flushLater() }
    }

    /// Call this after the partitions of a round have been written.
    func saveCached() { cached?.save() }

    /// Flushes all buffers that rely on the `BufferJournal`, and durably deletes it.
    func removeJournal() throws(DiskFault) { try cached?.removeJournal() }

    /// Writes what the log has buffered. After a fault, the scheduled flush tries again.
    func flush(_ partition: Partition) {
        do throws(DiskFault) {
            try partition.withLog { log throws(DiskFault) in try log.flushBuffer(on: shard.disk) }
        } catch { shard.noteFault(.disk(error)) }
        if partition.settings.writeCaching { partition.noteDurable() }
    }

    private func hold(_ partition: Partition, at now: Instant) {
        partition.scheduled.isFlushDue = true
        holders.append((partition, now.advanced(byMilliseconds: Self.periodMilliseconds)))
    }

    private func flushLater() {
        guard let deadline = holders.first?.deadline else { return }
        shard.schedule(at: max(deadline, shard.now.advanced(byMilliseconds: 1))) { [self] in flushOldest() }
    }

    private func flushOldest() {
        let now = shard.now
        for _ in 0..<Self.flushCountMax {
            guard let (partition, deadline) = holders.first, deadline <= now else { break }
            holders.removeFirst()
            partition.scheduled.isFlushDue = false
            flush(partition)
            if partition.hasBuffered { hold(partition, at: now) }
        }
        flushLater()
    }

    /// Lets go of the partitions after the loop has ended.
    func abandon() {
        holders = []
        cached?.abandon()
    }
}
