// SPDX-License-Identifier: Apache-2.0

internal import OrderedCollections

/// How far the list of migrations has come. It is stored among the rows, so every copy of them has its own.
package struct MigrationProgress: Row, Hashable {
    package static let kind = "migrations"
    package static let onlyID = "portal"

    /// The migrations up to this number have finished.
    package var finished = 0
    /// The last row that the next migration has dealt with; nil if it has not begun.
    package var lastID: String?
    package var id: String { Self.onlyID }
}

/// Rows that can be walked in the order of their ids.
package protocol WalkableRows: Rows {
    func ids(of kind: String, where filter: RowMigration.Filter?, after id: String, atMost count: Int) throws
        -> [String]
}

/// A migration could not convert a row.
package struct MigrationFault: Error, CustomStringConvertible {
    package let description: String
}

/// The numbered list of migrations, and the decisions that work through it.
///
/// A step is one change, which has the converted rows and the progress. So any number of portals may take steps, and
/// each may die at any time.
package struct RowMigrations: Sendable {
    /// The most rows that a step reads.
    private static let stepRowCountMax = 200

    package let list: [RowMigration]

    package init(_ list: [RowMigration]) {
        self.list = list.sorted { $0.number < $1.number }
        precondition(Set(list.map(\.number)).count == list.count, "migrations share a number: \(list.map(\.number))")
    }

    package init(features: [any FeatureRules]) { self.init(RowMigration.core + features.flatMap(\.migrations)) }

    private var end: MigrationProgress { MigrationProgress(finished: list.last?.number ?? 0) }

    /// Whether steps have to be taken before anything else uses the rows. An unused portal takes none.
    package func areDue(in rows: some WalkableRows) throws -> Bool {
        guard let progress = try rows.migrationProgress() else {
            return try work(after: MigrationProgress(), in: rows, atMost: 1) != nil
        }
        // A later release may have come further.
        return progress.finished < end.finished
    }

    /// Adds the progress to the first change of rows for which no migration was due.
    package func noteNothingWasDue(in draft: inout Draft) throws {
        if !draft.changes.isEmpty, try draft.migrationProgress() == nil { draft.put(end) }
    }

    /// Takes the next step, if one is due.
    ///
    /// - Parameter rows: Those on which the draft is based.
    /// - Returns: The migration, if it has changed rows.
    package func step(through rows: some WalkableRows, in draft: inout Draft) throws -> RowMigration? {
        guard try areDue(in: rows) else { return nil }
        let earlier = try rows.migrationProgress() ?? MigrationProgress()
        guard let (migration, ids) = try work(after: earlier, in: rows, atMost: Self.stepRowCountMax) else {
            draft.put(end)
            return nil
        }
        var progress = MigrationProgress(finished: migration.number - 1)
        for id in ids where draft.changes.count < migration.changeCountMax {
            do { try migration.convert(id, &draft) } catch let cause
                where cause is TenancyRefusal || cause is DecodingError
            {
                throw MigrationFault(
                    description: "migration \(migration.number) fails on the row \(migration.kind)/\(id): \(cause)")
            }
            progress.lastID = id
        }
        let hasChanged = !draft.changes.isEmpty
        draft.put(progress)
        return hasChanged ? migration : nil
    }

    /// The first migration that has rows left, with the ids of its next ones.
    private func work(
        after progress: MigrationProgress, in rows: some WalkableRows, atMost count: Int
    ) throws -> (RowMigration, [String])? {
        for migration in list where migration.number > progress.finished {
            let lastID = migration.number == progress.finished + 1 ? progress.lastID : nil
            let ids = try rows.ids(of: migration.kind, where: migration.filter, after: lastID ?? "", atMost: count)
            if !ids.isEmpty { return (migration, ids) }
        }
        return nil
    }
}

extension Rows {
    /// Nil in the rows of 0.6.0 and earlier releases, and before the first change.
    package func migrationProgress() throws -> MigrationProgress? {
        try find(MigrationProgress.self, MigrationProgress.onlyID)
    }
}
