// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import Iceberg
internal import LakeRows
internal import LakeTail
internal import NodeRuntime
internal import Primitives
internal import Tenancy

/// Supplies what earlier releases have not stored about a table. `Widening` then rewrites its rows.
///
/// - SeeAlso: docs/reference/tables.md
struct Migration {
    private let round: TableRound

    init(_ round: TableRound) { self.round = round }

    /// - Parameter intake: Notes in the head between the slow steps that records wait.
    /// - Returns: The table's version afterwards.
    func prepare(_ table: IcebergTable, pausing intake: Intake) async throws -> IcebergTable {
        // A worker of version 0.6.0 drops this from the head.
        try await round.write { $0.noteBeginning(of: table) }
        guard !table.isWidened else { return table }
        if round.head.lacksRecordsBefore == nil, let time = try await timeOfLostBeginning(table) {
            var change = TableChange()
            change.note(lackOfRecordsBefore: time)
            try await round.commit(change)
        }
        try await markColumns(of: table, intake)
        if OwnColumn.hasFirstRules(table.metadata.schema) { _ = try await TableIdentity(round).completeKeyHashes() }
        return try await round.table() ?? table
    }

    /// Marks the columns with rounded numbers or cut times, in as many rounds as that takes.
    private func markColumns(of table: IcebergTable, _ intake: Intake) async throws {
        var survey = MarkSurvey(of: table.metadata.schema, declared: Widening(round).wish.declared)
        let end = round.now + TableRound.sliceDuration
        var read = round.memory.widening.surveyedFiles
        var isComplete = true
        for file in table.files where !read.contains(file.path) {
            guard let columns = survey.columns(toReadOf: file) else { continue }
            isComplete = round.now < end
            guard isComplete else { break }
            try await intake.pause()
            try await round.scan(round.download(file), of: table, columns: columns) { survey.note($0) }
            read.insert(file.path)
        }
        if survey.schema != table.metadata.schema {
            try await round.commit(TableChange(schema: survey.schema))
            round.memory.cache.writer = nil
        }
        round.memory.widening.surveyedFiles = isComplete ? [] : read
        guard isComplete else { throw RoundEnd.unfinished }
    }

    /// The value for `LakeHead.lacksRecordsBefore`, which version 0.6.0 does not keep.
    private func timeOfLostBeginning(_ table: IcebergTable) async throws -> Timestamp? {
        guard Expiry.expiredDays(of: table).isEmpty else {
            // Retention spares the rows on which a current state rests, and leaves no trace of the table's beginning.
            return round.entry.table.current == true ? nil : round.wallClock
        }
        if let error = round.topic.partitions.lazy.compactMap(\.error).first { throw error }
        let positions = try await round.positions()
        var doubtful = Set(
            round.topic.partitions.indices.prefix(positions.count).filter {
                round.topic.partitions[$0].logStartOffset > .zero && positions.erasedSpan(of: $0)?.hasFirst != true
            })
        let schema = table.metadata.schema
        let offsetID = OwnColumn.offset.field(in: schema)?.id ?? 0
        for file in table.files where !doubtful.isEmpty && (file.range(ofLong: offsetID)?.lowerBound ?? 0) == 0 {
            try await round.scan(round.download(file), of: table, columns: RowLayout(schema).ids()) { row in
                if row.offset == .zero { doubtful.remove(row.partition) }
            }
        }
        return doubtful.isEmpty ? nil : round.head.createdAt
    }
}
