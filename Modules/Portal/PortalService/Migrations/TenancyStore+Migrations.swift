// SPDX-License-Identifier: Apache-2.0

internal import Logging
internal import Primitives
internal import RowStore
internal import Synchronization
package import Tenancy

/// Keeps the tasks of one portal from rows for which migrations are due, and lets one task at a time take a step.
///
/// It remembers nothing about the rows, because a restore, a takeover or a failback can bring older ones at any time.
final class Migrator: Sendable {
    fileprivate struct Due: Error {}

    let migrations: RowMigrations
    private let isBusy = Atomic(false)

    init(_ migrations: RowMigrations) { self.migrations = migrations }

    func check(_ rows: StoredRows) throws { if try migrations.areDue(in: rows) { throw Due() } }

    /// Runs `step`, or waits a moment if another task is running one.
    fileprivate func take(_ step: () async throws -> Void) async throws {
        guard !isBusy.exchange(true, ordering: .acquiring) else { return try await Task.sleep(for: .milliseconds(20)) }
        defer { isBusy.store(false, ordering: .releasing) }
        try await step()
    }
}

extension TenancyStore {
    /// Takes steps of the migrations until `attempt` passes `Migrator.check`.
    ///
    /// The steps outlast a caller whose time is up, and the next caller goes on from there.
    func onceMigrated<Value>(_ attempt: () async throws -> Value) async throws -> Value {
        let deadline = ContinuousClock.now + .milliseconds(clock.milliseconds(of: .call))
        while true {
            do { return try await attempt() } catch is Migrator.Due {}
            guard ContinuousClock.now < deadline else {
                throw TableError.timedOut(
                    topic: InternalTopic.portal.name, because: "the portal is still migrating its rows after an upgrade"
                )
            }
            try await migrator.take(step)
        }
    }

    private func step() async throws {
        let changing = try await write { [migrator] in try migrator.migrations.step(through: $0, in: &$1) }
        if let changing { logger.info("migration \(changing.number) has changed rows: \(changing.summary)") }
    }
}

extension StoredRows: WalkableRows {
    package func ids(
        of kind: String, where filter: RowMigration.Filter?, after id: String, atMost count: Int
    ) throws -> [String] {
        try rows.ids(kind, where: filter, after: id, atMost: count)
    }
}
