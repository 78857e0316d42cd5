// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import LakeTail
internal import MyelinClient
internal import Primitives
internal import Tenancy

extension Intake {
    /// The offsets of a slice among which compaction may have removed a tombstone that the table needs.
    ///
    /// Compaction keeps a tombstone for `delete.retention.ms`, and leaves an offset without a record. So such offsets
    /// are harmless if the table had everything at some moment within that time, or had nothing yet.
    func compactedGaps(in slice: Slice, after start: TablePositions) -> [LakeHead.Gap] {
        let head = round.head
        guard head.recordCount > 0, round.topic.isCompacted,
            let retention = round.setting("delete.retention.ms").flatMap({ Int64($0) })
        else { return [] }
        let completeUntil = [round.entry.completeUntil, round.memory.quiet?.checkedAt].compactMap(\.self).max()
        let backfillBeganAt = [round.memory.reading.goal?.time, head.committedAt].compactMap(\.self).min()
        guard let since = completeUntil ?? backfillBeganAt, since.advanced(byMilliseconds: retention) < round.wallClock
        else { return [] }
        return slice.recordCounts.sorted { $0.key < $1.key }.compactMap { index, recordCount in
            let (from, to) = (start[index].offset, slice.positions[index].offset)
            let isFirstReading = completeUntil == nil && from <= round.topic.partitions[index].logStartOffset
            guard !isFirstReading, to.distance(from: from) > Int64(recordCount) else { return nil }
            return LakeHead.Gap(
                partition: Int32(index), from: from.rawValue, to: to.rawValue, cause: LakeHead.Gap.compactedCause,
                at: round.wallClock)
        }
    }
}
