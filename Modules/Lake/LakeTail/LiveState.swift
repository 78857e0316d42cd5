// SPDX-License-Identifier: Apache-2.0

package import DuckDBProcess
package import Iceberg
package import Primitives
package import Tenancy

/// The current state of a topic with all its committed records: the basis, if a worker keeps one, and on top the rows
/// of the history that it lacks and the tail.
///
/// - SeeAlso: docs/contributing/decisions/0062-current-state.md
package struct LiveState: Sendable {
    /// The version of a state that a worker has committed.
    package struct Committed: Sendable {
        private let served: IcebergSchema
        fileprivate let basis: IcebergTable
        fileprivate let progress: StateProgress

        package init(served: IcebergTable, basis: IcebergTable) {
            (self.served, self.basis) = (served.metadata.schema, basis)
            progress = StateProgress(summary: basis.summary)
        }

        /// Whether it has all records before these offsets, which are by partition.
        package func reaches(_ ends: [Offset], of history: IcebergTable?) -> Bool {
            let offsets = progress.offsets
            return continues(history)
                && ends.indices.allSatisfy { ends[$0].rawValue <= ($0 < offsets.count ? offsets[$0] : 0) }
        }

        /// False if the worker will compute it again. Its offsets can then be those of another generation.
        fileprivate func continues(_ history: IcebergTable?) -> Bool {
            guard let history, let layout = StateLayout(of: history.metadata.schema) else { return false }
            let positions = TablePositions(summary: history.summary) ?? TablePositions()
            return progress.continues(served, by: layout, generation: positions.generation)
        }
    }

    private static let smallCountMax: Int64 = 10_000, smallByteCountMax = 8 << 20

    package let basisFiles, historyFiles: [DataFile]
    /// At most this many records are on top of the basis. With none, the committed state is the live one.
    package let changeCount: Int64
    package let hasBasis: Bool
    private let tail: TailRows
    private let progress: StateProgress
    private let rowFields: FieldChange
    private let lacksRecordsBefore: Timestamp?
    private var overlay: StateOverlay

    package var schema: IcebergSchema { overlay.layout.schema }
    package var isChangeStream: Bool { overlay.layout.after != nil }
    /// Whether the records on top cost a query little.
    package var isSmall: Bool { overlay.isSmall }
    /// The records on top that have no key or cannot be read. `examine` counts them.
    package var skippedCount: Int { overlay.survey.skippedCount }

    /// Nil for a table of version 0.4.0 that has no hashes of its keys yet.
    ///
    /// - Parameters:
    ///   - tail: It continues `history`.
    ///   - head: That of `history`.
    package init?(_ tail: TailRows, after history: IcebergTable?, _ head: LakeHead?, on committed: Committed?) {
        guard let layout = StateLayout(of: tail.columns.stored) else { return nil }
        let positions = TablePositions(summary: history?.summary ?? [:]) ?? TablePositions()
        let start = StateProgress(layout, generation: positions.generation)
        // A column that only the tail has widened keeps its values.
        let kept = committed.flatMap { $0.continues(history) && $0.progress.rules == start.rules ? $0 : nil }
        let progress = kept?.progress ?? start
        let offsets = positions.offsets.map(\.rawValue)
        let files = progress.offsets == offsets ? [] : history?.files(addedAfter: progress.version).map(\.file) ?? []
        // Merged files repeat rows, and compaction leaves offsets without a row.
        let distance = offsets.reduce(0, +) - progress.offsets.reduce(0, +)
        changeCount = min(distance, files.reduce(0) { $0 + Int64($1.recordCount) }) + Int64(tail.recordCount)
        (basisFiles, historyFiles, hasBasis) = (kept?.basis.files ?? [], files, kept != nil)
        (self.tail, self.progress) = (tail, progress)
        rowFields = FieldChange(history?.summary[FieldChange.summaryKey])
        let startsLate = history == nil && tail.starts.contains { $0 > .zero }
        lacksRecordsBefore = kept != nil ? nil : startsLate ? Timestamp(.max) : head?.lacksRecordsBefore
        // Parquet rarely shrinks rows further than this.
        let byteCount = files.reduce(tail.byteCount) { $0 + 16 * $1.byteCount }
        overlay = StateOverlay(
            layout, marks: head?.current?.marks.mapValues { SourceMarks($0) } ?? [:],
            from: progress.offsets.isEmpty ? nil : (positions.generation, progress.offsets),
            isSmall: changeCount <= Self.smallCountMax && byteCount <= Self.smallByteCountMax)
    }

    /// The state, once `examine` has found no obstacle.
    ///
    /// - Parameters:
    ///   - history: Has `historyFiles`.
    ///   - basis: Has `basisFiles`.
    package func table(of history: LocalTable, on basis: LocalTable) -> LocalTable {
        overlay.table(of: withTail(history), on: basis)
    }

    /// - Returns: Why only a worker can tell whether the state is right, as a clause; nil if it is. A worker would note
    ///   a flaw for each of these causes, unless it can repair it.
    package mutating func examine(
        _ files: LocalTable, on basis: LocalTable, in session: QuerySession, limits: () -> QueryLimits
    ) async throws(DuckDBFault) -> String? {
        let history = withTail(files)
        try await overlay.examine(history, on: basis, in: session, limits: limits)
        if let obstacle = overlay.obstacle { return obstacle }
        let survey = overlay.survey
        if let time = lacksRecordsBefore?.rawValue,
            time >= survey.marks.values.map(\.wholeSinceMilliseconds).min() ?? time
        {
            return "its first records have been deleted, so keys may be missing"
        }
        let formers = [progress.keyFields, progress.jsonFields, progress.rowFields]
        var latest = [progress.keyFields, progress.jsonFields, rowFields]
        for (index, times) in [survey.keyTimes, survey.rowTimes, tail.rowTimes].enumerated() {
            latest[index].note(times)
        }
        let changed = zip(latest, formers).filter { $0.formerTime != $1.formerTime }.map(\.0)
        guard overlay.mayHaveDoubts || !changed.isEmpty else { return nil }
        let tallies = try await overlay.tallies(of: history, on: basis, in: session, limits: limits())
        if tallies.hasDoubts { return "its change events lack a delete or a large value" }
        let times = basisFiles.map { $0.range(ofLong: StateLayout.Tally.time.id)?.lowerBound } + [tallies.oldestTime]
        let isOutdated = times.compactMap(\.self).min().map { oldest in changed.contains { $0.isAfter(oldest) } }
        return isOutdated == true ? "the fields of its keys or rows have changed" : nil
    }

    private func withTail(_ history: LocalTable) -> LocalTable {
        history.adding(
            tail.files, openLines: tail.openLines, as: tail.columns.schema, stored: tail.columns.stored, omitted: nil)
    }
}
