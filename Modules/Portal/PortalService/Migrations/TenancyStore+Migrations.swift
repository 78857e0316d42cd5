// SPDX-License-Identifier: Apache-2.0

internal import Logging
internal import OrderedCollections
internal import RowStore
internal import Synchronization
internal import Tenancy

/// The migrations have not finished in the time that a call may take.
package struct StillMigrating: Error, CustomStringConvertible {
    package let description = "the portal is still migrating its rows after an upgrade: try again in a moment"
}

/// Keeps the tasks of one portal from rows for which migrations are due, and lets one task at a time take the steps.
///
/// What it has found holds only for that one snapshot, because a restore, a takeover or a failback can bring older rows
/// at any time.
final class Migrator: Sendable {
    fileprivate struct Due: Error {}

    let migrations: RowMigrations
    private let isBusy = Atomic(false)
    /// The last snapshot in which nothing was due.
    private let migrated = Mutex<TableMark?>(nil)

    init(_ migrations: RowMigrations) { self.migrations = migrations }

    func check(_ stored: StoredRows) throws {
        let mark = stored.rows.mark
        guard migrated.withLock({ $0 != mark }) else { return }
        if try migrations.areDue(in: stored) { throw Due() }
        migrated.withLock { $0 = mark }
    }

    /// Repeats `step` until it returns false. If another task is doing that, it only waits for that task.
    fileprivate func run(until deadline: Duration, by clock: PortalClock, _ step: () async throws -> Bool) async throws
    {
        guard !isBusy.exchange(true, ordering: .acquiring) else {
            while isBusy.load(ordering: .acquiring), clock.uptime < deadline {
                try await clock.sleep(for: .milliseconds(50))
            }
            return
        }
        defer { isBusy.store(false, ordering: .releasing) }
        while clock.uptime < deadline, try await step() {}
    }
}

extension TenancyStore {
    /// Takes steps of the migrations until `attempt` passes `Migrator.check`.
    ///
    /// The steps outlast a caller whose time is up, and the next caller continues from there.
    func onceMigrated<Value>(_ attempt: () async throws -> Value) async throws -> Value {
        let deadline = clock.end(of: .call)
        while true {
            do { return try await attempt() } catch is Migrator.Due {}
            guard clock.uptime < deadline else { throw StillMigrating() }
            try await migrator.run(until: deadline, by: clock, step)
        }
    }

    /// False if no step was due.
    private func step() async throws -> Bool {
        let (changing, wasDue) = try await write { [migrator] (stored, draft) -> (RowMigration?, Bool) in
            let changing = try migrator.migrations.step(through: stored, in: &draft)
            return (changing, !draft.changes.isEmpty)
        }
        if let changing { logger.info("migration \(changing.number) has changed rows: \(changing.summary)") }
        return wasDue
    }
}
