// SPDX-License-Identifier: Apache-2.0

internal import NodeRuntime
internal import Primitives
internal import StorageEngine

/// Gives back the space that logs have preallocated when the disk runs short, and pauses preallocation until there is
/// room again. The shard that owns the data folder decides for all shards.
final class Preallocation {
    private unowned let shard: BrokerShard
    private(set) var isPaused = false
    /// What all shards have given back since the pause began. They would soon take as much again.
    private var releasedByteCount: Int64 = 0
    private var isReleasing = false
    private var afterRelease: ((_ byteCount: Int64) -> Void)?

    /// Four of the largest steps by which a log preallocates.
    private static let freeByteCountMin: Int64 = 256 << 20

    init(shard: BrokerShard) { self.shard = shard }

    // MARK: On the shard that owns the data folder

    /// Pauses or resumes by the free space. If that cannot be measured, the first failed write starts the pause.
    func review() {
        guard !isReleasing, shard.directory == .healthy, let free = try? shard.disk.freeByteCount() else { return }
        if !isPaused, free < Self.freeByteCountMin {
            release()
        } else if isPaused, free >= 2 * Self.freeByteCountMin + releasedByteCount {
            releasedByteCount = 0
            shard.logger.notice("the disk has room again: preallocation resumes")
            shard.askAll({ $1($0.resources.preallocation.setPaused(false)) }) { (_: [Void]) in }
        }
    }

    /// Has every shard pause and give its space back, or joins the release that is under way.
    ///
    /// - Parameter done: Gets the number of bytes freed. It replaces the callback of an earlier caller.
    func release(then done: ((_ byteCount: Int64) -> Void)? = nil) {
        afterRelease = done
        guard !isReleasing else { return }
        isReleasing = true
        let wasPaused = isPaused
        shard.askAll({ $0.resources.preallocation.pause(reply: $1) }) { [self] (counts: [Int64]) in
            let freed = counts.reduce(0, +)
            isReleasing = false
            releasedByteCount += freed
            if !wasPaused {
                shard.logger.notice(
                    "the disk is short of space: preallocation pauses, and gave back \(freed >> 20) MiB")
            }
            afterRelease.take()?(freed)
        }
    }

    /// Drops the pending callback, which retains the shard.
    func abandon() { afterRelease = nil }

    // MARK: On every shard

    private func setPaused(_ isPaused: Bool) {
        self.isPaused = isPaused
        for id in shard.partitions.keys.sorted() { shard.partitions[id]?.withLog { $0.savesSpace = isPaused } }
    }

    private func pause(reply: @escaping (Int64) -> Void) {
        // A fault is reported from the middle of a log's work, so the logs are changed in a later turn.
        shard.schedule(afterMilliseconds: 0) { [self] in
            setPaused(true)
            shard.synchronizer.releaseSpace()
            let holders = shard.partitions.values.filter { $0.inspectLog { $0.spareByteCount > 0 } }
            releaseNext(holders.map(\.id).sorted()[...], freed: 0, reply: reply)
        }
    }

    /// Truncates one file per turn of the loop, because freeing blocks can take milliseconds.
    private func releaseNext(_ rest: ArraySlice<PartitionID>, freed: Int64, reply: @escaping (Int64) -> Void) {
        guard let id = rest.first else { return reply(freed) }
        var total = freed
        if let partition = shard.partitions[id] {
            do throws(DiskFault) {
                total += try partition.withLog { log throws(DiskFault) in try log.releaseSpace(on: shard.disk) }
            } catch { shard.noteFault(.disk(error)) }
        }
        shard.schedule(afterMilliseconds: 0) { [self, total] in
            releaseNext(rest.dropFirst(), freed: total, reply: reply)
        }
    }
}
