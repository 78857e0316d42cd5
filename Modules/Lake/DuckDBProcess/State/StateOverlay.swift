// SPDX-License-Identifier: Apache-2.0
import Iceberg
import Text

/// The current state that a worker would commit after some further rows of the history, as a view for one query.
///
/// It folds the keys that those rows change by the worker's own SQL, and takes all others from the basis as they are.
/// - SeeAlso: docs/contributing/decisions/0062-current-state.md
package struct StateOverlay: Sendable {
    /// What the worker learns from the statistics of the next basis, but only for the keys that change.
    package struct Tallies: Sendable {
        /// Whether a row is incomplete, nulled or displaced.
        package let hasDoubts: Bool
        /// Of the oldest change event that is a row of the state, in milliseconds since 1970.
        package let oldestTime: Int64?
    }

    /// The verdicts are a part of the view's text.
    private static let verdictCountMax = 2_000

    package let layout: StateLayout
    private let start: (generation: Int, offsets: [Int64])?
    package let isSmall: Bool
    /// It has no counts by slot.
    package private(set) var survey: ChangeSurvey
    private var verdicts: [Substring] = []
    /// Whether `tallies` can find a doubt that the basis does not have.
    package private(set) var mayHaveDoubts = false
    /// Why only a worker can compute the state, as a clause.
    package private(set) var obstacle: String?

    /// - Parameters:
    ///   - marks: Those of the rows that the basis has.
    ///   - start: Takes only the rows of this generation from these offsets on, which are by partition.
    ///   - isSmall: Whether the new rows fit into memory several times. Otherwise each step reads them again.
    package init(
        _ layout: StateLayout, marks: [String: SourceMarks], from start: (generation: Int, offsets: [Int64])?,
        isSmall: Bool
    ) {
        (self.layout, self.start, self.isSmall, survey) = (layout, start, isSmall, ChangeSurvey(marks: marks))
    }

    /// The state, once `examine` has seen the same tables.
    package func table(of history: LocalTable, on basis: LocalTable) -> LocalTable {
        LocalTable(schema: layout.schema, from: history, basis) { linesPath in
            let untouched =
                "FROM \(rows(of: basis)) ANTI JOIN changes USING (hash) "
                + "WHERE true\(StateLayout.floors(of: survey.marks))"
            return SQL.oneLine(
                """
                \(beginning(history, basis, linesPath)),folded AS \(storage) (\(fold)),
                live AS NOT MATERIALIZED (\(untouched) UNION ALL BY NAME FROM folded) \(layout.state(of: "live"))
                """)
        }
    }

    /// Finds the truncates, the snapshots and the reused keys, which the worker too finds before it folds.
    package mutating func examine(
        _ history: LocalTable, on basis: LocalTable, in session: QuerySession, limits: () -> QueryLimits
    ) async throws(DuckDBFault) {
        let columns = StateLayout.bookkeeping.fields.map(\.name).filter { !["hash", "slot"].contains($0) }
        let keys = layout.history.fields.map(\.name).filter(["_key", "_key_bytes"].contains)
        let lines = try await values(reading: history, basis, in: session, limits: limits()) { linesPath in
            let rows = history.storedRows(as: history.schema, withLinesAt: linesPath)
            // Version 0.4.0 has written no hashes. A worker adds them before it begins a basis.
            let unhashed =
                "SELECT to_json({unhashed:true}) FROM \(rows) WHERE \(layout.keyHash) IS NULL AND "
                + "(\(keys.map { "\($0) IS NOT NULL" }.joined(separator: " OR "))) LIMIT 1"
            let notable =
                "CREATE TEMP \(isSmall ? "TABLE" : "VIEW") notable AS "
                + "SELECT \(columns.map(SQL.name).joined(separator: ",")) "
                + "FROM (\(layout.changes(in: rows, from: start))) "
                + "WHERE op IS NULL OR \"time\" IS NOT NULL OR lacks IS NOT NULL"
            let keyCount =
                "SELECT to_json({keys:approx_count_distinct(hash)}) FROM (\(layout.changes(in: rows, from: start)))"
            return [notable, "SELECT to_json({lacks:true}) FROM notable WHERE lacks IS NOT NULL LIMIT 1"]
                + ChangeSurvey.statementsWithoutSlots(about: "notable")
                + (start == nil && !history.files.isEmpty ? [unhashed] : []) + (isSmall ? [] : [keyCount])
        }
        for line in lines { survey.add(line) }
        if lines.contains(where: { $0["unhashed"] != nil }) { obstacle = "some of its keys have no hashes yet" }
        let keyCountMax = limits().memoryBytes / StateLayout.memoryBytesOfKey
        if lines.contains(where: { $0["keys"].flatMap { Int($0.text) } ?? 0 > keyCountMax }) {
            obstacle = "a query has the memory for only \(keyCountMax) changed keys (myelin.sql.memory.bytes)"
        }
        mayHaveDoubts = lines.contains { $0["lacks"] != nil }
        guard obstacle == nil, let review = layout.review(inputs) else { return }
        let reviews = try await values(reading: history, basis, in: session, limits: limits()) {
            ["\(beginning(history, basis, $0)) FROM (\(review))"]
        }
        let found = reviews.flatMap { KeyReview($0).verdicts.split(separator: "\n") }
        guard found.count <= Self.verdictCountMax else {
            obstacle = "many rows were inserted under keys that had not been deleted"
            return
        }
        verdicts = found
        if !found.isEmpty { mayHaveDoubts = true }
    }

    /// Call it after `examine`.
    package func tallies(of history: LocalTable, on basis: LocalTable, in session: QuerySession, limits: QueryLimits)
        async throws(DuckDBFault) -> Tallies
    {
        let counts = "to_json({doubts:count(coalesce(incomplete,nulled,displaced)),oldest:min(\"time\")})"
        let line = try await values(reading: history, basis, in: session, limits: limits) {
            ["\(beginning(history, basis, $0)) SELECT \(counts) FROM (\(fold))"]
        }.first
        return Tallies(hasDoubts: line?["doubts"]?.text != "0", oldestTime: line?["oldest"].flatMap { Int64($0.text) })
    }

    /// Defines `changes`, and as `related` what the basis has of their keys.
    private func beginning(_ history: LocalTable, _ basis: LocalTable, _ linesPath: String?) -> String {
        let changes = layout.changes(in: history.storedRows(as: history.schema, withLinesAt: linesPath), from: start)
        return
            "WITH changes AS \(storage) (FROM (\(changes)) WHERE op IS NOT NULL\(StateLayout.floors(of: survey.marks))),"
            + "related AS \(storage) (FROM \(rows(of: basis)) SEMI JOIN changes USING (hash))"
    }

    private var storage: String { isSmall ? "MATERIALIZED" : "NOT MATERIALIZED" }
    private var inputs: String { StateLayout.inputs("changes WHERE true", "related WHERE true", marks: survey.marks) }
    private var fold: String { layout.fold(inputs, verdicts: verdicts.isEmpty ? nil : KeyReview.table(of: verdicts)) }

    private func rows(of basis: LocalTable) -> String { SQL.rows(of: basis.files, as: layout.changeSchema.fields) }

    /// - Parameter statements: Gets the path of the history's open lines.
    private func values(
        reading history: LocalTable, _ basis: LocalTable, in session: QuerySession, limits: QueryLimits,
        of statements: (String?) -> [String]
    ) async throws(DuckDBFault) -> [JSONValue] {
        let (name, both) = (TableName(namespace: "", name: ""), table(of: history, on: basis))
        let linesPath = try session.open([name: both])[name]
        defer { withExtendedLifetime(both) { session.eraseLines() } }
        do {
            return try await session.values(
                of: statements(linesPath).map(SQL.oneLine), about: QuerySource(text: "", tree: .null), limits: limits)
        } catch {
            // DuckDB's message may name the node's paths.
            guard case .refused = error else { throw error }
            throw .failed("the latest changes of a current state could not be read")
        }
    }
}
