// SPDX-License-Identifier: Apache-2.0

internal import LakeTail
internal import Tenancy

/// Passes a change of a topic's retention on to a table that inherits it.
struct InheritedRetention {
    private let round: TableRound
    private let dayCount: Int

    /// Nil if there is nothing to pass on.
    init?(_ round: TableRound) {
        guard round.entry.table.inheritsRetention == true, let policy = round.setting("cleanup.policy"),
            let milliseconds = round.setting("retention.ms").flatMap({ Int64($0) })
        else { return nil }
        self.round = round
        dayCount = LakeRetention.dayCount(ofTopicRetention: milliseconds, cleanupPolicy: policy)
        guard dayCount != round.entry.table.retentionDays ?? 0 else { return nil }
    }

    /// Ends the round, so that no row expires under the earlier retention.
    func run() async throws {
        try await round.rows.change { [known = round.entry.table, dayCount] draft in
            guard try draft.find(LakeTable.self, known.id) == known else { throw RoundEnd.overtaken }
            try draft.lake.inheritRetention(days: dayCount, for: known)
        }
        throw RoundEnd.unfinished
    }
}
