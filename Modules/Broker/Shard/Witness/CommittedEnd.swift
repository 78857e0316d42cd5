// SPDX-License-Identifier: Apache-2.0

package import Primitives
internal import StorageEngine

/// The end of the records that a replica has both committed and made durable.
package struct CommittedEnd: Equatable, Sendable {
    package static let nothing = CommittedEnd(.zero, epoch: .none)

    package let offset: Offset
    /// The leader epoch of the last of those records; `.none` if the log no longer has it.
    package let epoch: LeaderEpoch
    /// Where those records begin.
    package let logStart: Offset

    package init(_ offset: Offset, epoch: LeaderEpoch, logStart: Offset = .zero) {
        (self.offset, self.epoch, self.logStart) = (offset, epoch, logStart)
    }

    init(of log: inout PartitionLog, highWatermark: Offset) {
        offset = min(highWatermark, log.durableOffset)
        logStart = log.logStartOffset
        epoch = offset > log.logStartOffset ? log.epoch(of: offset - 1) : .none
    }

    /// Whether the log has these very records, or has moved its start past them.
    func isHeld(by log: inout PartitionLog) -> Bool {
        offset <= log.logStartOffset || offset <= log.writtenOffset && log.epoch(of: offset - 1) == epoch
    }

    /// Whether the log has gone back to a time before it had these records.
    func isMissing(from log: inout PartitionLog) -> Bool {
        guard offset > log.logStartOffset else { return false }
        // Damage can hide where an epoch begins.
        guard epoch != .none, log.latestEpoch != .none, log.latestEpoch != epoch, log.damages.isEmpty else {
            return log.writtenOffset < offset
        }
        // A log with the records of a later leader is newer than this end, even if that leader has truncated it.
        return log.latestEpoch < epoch
    }
}
