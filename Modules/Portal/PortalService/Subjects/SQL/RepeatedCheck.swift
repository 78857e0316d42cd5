// SPDX-License-Identifier: Apache-2.0

internal import RowStore
internal import Synchronization

/// A check of the portal's rows after a query, and before each part of its result. It is skipped while it would find
/// the same.
///
/// The rows learn of a mask that was set in the cluster only later. So it first has the cluster confirm them whenever
/// the reader comes back after a pause, and once in each `validity` for a reader that streams.
final class RepeatedCheck: Sendable {
    /// A grant also ends by its date, which changes no row.
    private static let validity = Duration.milliseconds(250)
    private static let pause = Duration.milliseconds(20)

    private let store: TenancyStore
    private let confirm: @Sendable () async throws -> Void
    private let check: @Sendable (StoredRows) throws -> Void
    /// The rows that have last passed, and the uptime then.
    private let passed = Mutex<(mark: TableMark, time: Duration)?>(nil)
    /// The uptimes of the last confirmation and of the last run.
    private let times: Mutex<(confirmed: Duration, run: Duration)>

    /// - Parameter confirmedAt: An uptime that is not after the query's own confirmation.
    init(
        of store: TenancyStore, confirmedAt: Duration, confirm: @escaping @Sendable () async throws -> Void,
        check: @escaping @Sendable (StoredRows) throws -> Void
    ) {
        (self.store, self.confirm, self.check) = (store, confirm, check)
        times = Mutex((confirmed: confirmedAt, run: store.clock.uptime))
    }

    @Sendable func run() async throws {
        let start = store.clock.uptime
        let isDue = times.withLock { start - $0.run >= Self.pause || start - $0.confirmed >= Self.validity }
        if isDue { try await confirm() }
        let end = store.clock.uptime
        times.withLock { $0 = (isDue ? end : $0.confirmed, end) }
        try await store.read { [self] rows in
            let (mark, now) = (rows.rows.mark, store.clock.uptime)
            if let last = passed.withLock({ $0 }), last.mark == mark, now - last.time < Self.validity { return }
            try check(rows)
            passed.withLock { $0 = (mark, now) }
        }
    }
}
