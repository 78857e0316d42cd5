// SPDX-License-Identifier: Apache-2.0

internal import NodeRuntime
internal import Primitives
internal import StorageEngine

/// Keeps the logs of a shard within the descriptors that its disk may use, and frees those of idle logs.
///
/// A written file keeps its descriptor until it is synchronized. When few are left, the `Synchronizer` lets files catch
/// up with the journal, and the writes that need another descriptor wait in the `RollQueue`.
/// - SeeAlso: docs/contributing/internals/recovery.md
final class DescriptorBudget {
    /// If no file becomes durable for this long, the writes go on and exceed the budget. They get a retriable error
    /// when the process has no descriptor left.
    private static let pauseMillisecondsMax: Int64 = 5_000

    private unowned let shard: BrokerShard
    /// When writes began to wait, unless a file has become durable since.
    private var pauseStart: Instant?

    init(shard: BrokerShard) { self.shard = shard }

    /// Until when the queued writes have to wait. The end of a synchronize can bring that forward.
    func pauseEnd() -> Instant {
        guard shard.disk.descriptorPressure == .exhausted else {
            pauseStart = nil
            return Instant(nanoseconds: 0)
        }
        let start = pauseStart ?? shard.now
        if pauseStart == nil {
            pauseStart = start
            shard.logger.warning(
                "writes wait for the disk, because more partitions are in use than the limit of open files allows",
                limitedBy: "descriptors")
        }
        return start.advanced(byMilliseconds: Self.pauseMillisecondsMax)
    }

    /// Whether a start has to wait before it opens another log, which it would otherwise synchronize all alone.
    func mustPauseOpening() -> Bool {
        guard shard.disk.descriptorPressure != .low else {
            pauseStart = nil
            return false
        }
        let start = pauseStart ?? shard.now
        pauseStart = start
        return shard.now.milliseconds(since: start) < Self.pauseMillisecondsMax
    }

    func fileSynchronized() { pauseStart = nil }

    /// Frees the descriptors of the logs that have not been used since the previous call.
    func releaseIdle() {
        if shard.disk.parkIdleFiles() {
            shard.synchronizer.catchUpIdle()
        } else {
            shard.schedule(afterMilliseconds: 1, releaseIdle)
        }
    }
}
