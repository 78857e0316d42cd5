// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import LakeTail
internal import MyelinClient
internal import Primitives
internal import RecordBatch
internal import Tenancy

/// Stops a query that may have missed deletions of its compacted input.
///
/// Compaction keeps a tombstone for `delete.retention.ms`, and leaves an offset without a record. So such offsets are
/// harmless if the query had read everything at some moment within that time, or is reading for the first time.
struct TombstoneWatch {
    private static let noteMillisecondsMin: Int64 = 10_000

    private let derived: DerivedTopic
    private let input: Admin.TopicDescription
    private let retentionMilliseconds: Int64
    private let rows: WorkerRows
    /// Shortly after the input was described.
    private let now: Timestamp

    /// Nil unless the input is compacted.
    init?(of derived: DerivedTopic, reading input: Admin.TopicDescription, in context: DerivedContext) {
        guard input.isCompacted, let retention = input.setting("delete.retention.ms").flatMap({ Int64($0) }) else {
            return nil
        }
        self.derived = derived
        self.input = input
        retentionMilliseconds = retention
        rows = context.rows
        now = context.tools.wallClock
    }

    /// Stores the time for the partitions that are at their end, a few times in each retention.
    func note(_ offsets: [Int32: Offset]) async throws {
        let known = try await times()
        let interval = max(retentionMilliseconds / 4, Self.noteMillisecondsMin)
        let due = offsets.filter { isAtEnd($0.key, $0.value) }.keys.map { Int($0) }
            .filter { index in known[index].map { now.rawValue - $0.rawValue >= interval } ?? true }
        guard !due.isEmpty else { return }
        try await rows.changeStatus(of: derived) { [now] in
            $0.caughtUpAt = ($0.caughtUpAt ?? [:]).merging(due.map { ($0, now) }) { $1 }
        }
    }

    /// - Parameter offsets: Those of all claimed partitions, so that the team decides about them together.
    func requireAllDeletions(in slices: [PartitionSlice], at offsets: [Int32: Offset]) async throws {
        let holed = slices.filter {
            $0.recordCount(before: $0.end.offset) < $0.end.offset.rawValue - $0.start.offset.rawValue
        }
        guard !holed.isEmpty else { return }
        let known = try await times()
        let late = offsets.filter { index, offset in
            !isAtEnd(index, offset)
                && known[Int(index)].map { now.rawValue - $0.rawValue > retentionMilliseconds } == true
        }
        guard holed.contains(where: { late[$0.index] != nil }) else { return }
        try await rows.changeStatus(of: derived) { status in
            for (index, offset) in late { status.meet(DerivedStatus.Jump(partition: index, from: offset, to: offset)) }
        }
        throw DerivedTrouble(.query, "Compaction may have removed deletions before the query read them.")
    }

    private func isAtEnd(_ index: Int32, _ offset: Offset) -> Bool {
        let info = input.partitions[Int(index)]
        return info.error == nil && info.lastStableOffset <= offset
    }

    private func times() async throws -> [Int: Timestamp] {
        try await rows.read { [derived] in try $0.derived.status(of: derived).caughtUpAt ?? [:] }
    }
}
