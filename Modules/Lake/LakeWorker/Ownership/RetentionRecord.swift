// SPDX-License-Identifier: Apache-2.0

internal import Iceberg
internal import NodeRuntime
internal import Tenancy

/// Keeps a table's `RetentionSetting` in its snapshots, and takes it from there if the rows have lost a later one.
struct RetentionRecord {
    static let summaryKey = "myelin.retention"

    private let round: TableRound

    init(_ round: TableRound) { self.round = round }

    private var setting: RetentionSetting? { RetentionSetting(of: round.entry.table) }

    var isDue: Bool { setting != nil && setting != round.memory.upkeep.recordedRetention }

    /// Ends the round if the table's settings have changed, so that no row expires under the earlier ones.
    func run() async throws {
        guard let setting, let table = try await round.table() else { return }
        let recorded = table.summary[Self.summaryKey].flatMap(RetentionSetting.init(text:))
        if recorded != setting {
            if let recorded { try await recover(recorded) }
            try await round.commit(TableChange(summary: [Self.summaryKey: setting.text]))
        }
        round.memory.upkeep.recordedRetention = setting
    }

    private func recover(_ recorded: RetentionSetting) async throws {
        let known = round.entry.table
        let table = try await round.rows.change { draft in
            guard try draft.find(LakeTable.self, known.id) == known else { throw RoundEnd.overtaken }
            return try draft.lake.recover(recorded, for: known)
        }
        if table.retentionDays != known.retentionDays || table.current != known.current {
            round.tools.log.warning("table \(table.fullName) has taken its later retention settings from the lake")
        }
        guard table == known else { throw RoundEnd.unfinished }
    }
}
