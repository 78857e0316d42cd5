// SPDX-License-Identifier: Apache-2.0

internal import RowStore
internal import Synchronization

/// A check of the portal's rows after a query, and before each part of its result. It is skipped while it would find
/// the same.
///
/// The portal learns of a mask, a schema or an erasure in the cluster only later. So it first asks the cluster whenever
/// the reader comes back after a pause, and once in each `validity` for a reader that streams. It asks for erasures
/// also before each part of a large result.
final class RepeatedCheck: Sendable {
    /// A grant also ends by its date, which changes no row.
    private static let validity = Duration.milliseconds(250)
    private static let pause = Duration.milliseconds(20)

    private let tables: QueryTables
    private let store: TenancyStore
    /// The rows that have last passed, and the uptime then.
    private let passed = Mutex<(mark: TableMark, time: Duration)?>(nil)
    /// The uptimes of the last confirmation and of the last run.
    private let times: Mutex<(confirmed: Duration, run: Duration)>

    /// - Parameter confirmedAt: An uptime that is not after the query's own confirmation.
    init(of tables: QueryTables, in store: TenancyStore, confirmedAt: Duration) {
        (self.tables, self.store) = (tables, store)
        times = Mutex((confirmed: confirmedAt, run: store.clock.uptime))
    }

    /// - Parameter listsOrders: Whether it has to know every erasure that was ordered before this call.
    func run(listsOrders: Bool = false) async throws {
        let start = store.clock.uptime
        let isDue = times.withLock { start - $0.run >= Self.pause || start - $0.confirmed >= Self.validity }
        if isDue { try await tables.confirmMasks() }
        let asks = isDue || listsOrders
        if asks { try await tables.confirmOrders() }
        let end = store.clock.uptime
        times.withLock { $0 = (isDue ? end : $0.confirmed, end) }
        try await store.read { [self] rows in
            let (mark, now) = (rows.rows.mark, store.clock.uptime)
            if !asks, let last = passed.withLock({ $0 }), last.mark == mark, now - last.time < Self.validity { return }
            try tables.requireUnchanged(in: rows)
            passed.withLock { $0 = (mark, now) }
        }
    }
}
