// SPDX-License-Identifier: Apache-2.0

internal import RowStore
internal import Synchronization

/// A check of the portal's rows after a query, and before each part of its result. It is skipped while it would find
/// the same.
final class RepeatedCheck: Sendable {
    /// A grant also ends by its date, which changes no row.
    private static let validity = Duration.milliseconds(250)

    private let store: TenancyStore
    private let check: @Sendable (StoredRows) throws -> Void
    /// The rows that have last passed, and the uptime then.
    private let passed = Mutex<(mark: TableMark, time: Duration)?>(nil)

    init(of store: TenancyStore, _ check: @escaping @Sendable (StoredRows) throws -> Void) {
        (self.store, self.check) = (store, check)
    }

    @Sendable func run() async throws {
        try await store.read { [self] rows in
            let (mark, now) = (rows.rows.mark, store.clock.uptime)
            if let last = passed.withLock({ $0 }), last.mark == mark, now - last.time < Self.validity { return }
            try check(rows)
            passed.withLock { $0 = (mark, now) }
        }
    }
}
