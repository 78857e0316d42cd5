// SPDX-License-Identifier: Apache-2.0

import DuckDBProcess
import PortalService
import Tenancy
import TestDuckDB
import Testing

@Suite("the pool of DuckDB's sessions", .needsDuckDB, .timeLimit(.minutes(5)))
struct SQLSessionTests {
    private static let settings = [
        "myelin.lake.duckdb.location": installedDuckDB, "myelin.sql.sandbox": "best-effort",
        "myelin.sql.timeout.ms": "240000", "myelin.sql.sessions": "2", "myelin.sql.concurrency": "2",
    ]

    private func session(of account: Account, in portal: TestPortal) async throws -> QuerySession {
        try await portal.service.sql.withCatalogSession(in: nil, for: account) { session, _ in session }
    }

    private func register(_ name: String, in portal: TestPortal) async throws -> Account {
        try await portal.store.change {
            try $0.accounts.register(name: name, email: "\(name)@pay.example", passwordHash: nil, admins: [])
        }
    }

    @Test("a session ends after five idle minutes, and the one that was used least recently makes room")
    func lifetime() async throws {
        try await TestPortal.with(lake: Self.settings) { portal, ann in
            let (bob, cleo) = (try await register("bob", in: portal), try await register("cleo", in: portal))
            let (first, second) = (try await session(of: ann, in: portal), try await session(of: bob, in: portal))
            let again = try await session(of: ann, in: portal)
            #expect(first === again && first !== second)
            portal.pass(seconds: 150)
            let third = try await session(of: cleo, in: portal)
            try await portal.run(.sqlSessions)
            #expect([first, second, third].map(\.isRevoked) == [false, true, false])
            portal.pass(seconds: 150)
            try await portal.run(.sqlSessions)
            #expect([first, third].map(\.isRevoked) == [true, false])
        }
    }

    @Test("concurrent queries have a session each, and one that waits gets the next turn")
    func turns() async throws {
        try await TestPortal.with(lake: Self.settings) { portal, ann in
            let sql = portal.service.sql
            let (waiting, used) = try await sql.withCatalogSession(in: nil, for: ann) { outer, _ in
                try await sql.withCatalogSession(in: nil, for: ann) { inner, _ in
                    #expect(outer !== inner)
                    let cancelled = Task { try await session(of: ann, in: portal) }
                    let waiting = Task { try await session(of: ann, in: portal) }
                    cancelled.cancel()
                    await #expect(throws: CancellationError.self) { try await cancelled.value }
                    return (waiting, [outer, inner])
                }
            }
            let next = try await waiting.value
            #expect(used.contains { $0 === next })
        }
    }

    @Test("a query whose session ends under it starts again, unless its account is disabled")
    func restart() async throws {
        try await TestPortal.with(lake: Self.settings) { portal, _ in
            let (sql, bob) = (portal.service.sql, try await register("bob", in: portal))
            let first = try await session(of: bob, in: portal)
            let result = try await sql.withCatalogSession(in: nil, for: bob) { session, limits in
                first.revoke()
                return try await Query(checking: "SELECT 1", in: session, limits: limits()).run(
                    on: [:], limits: limits())
            }
            #expect(result.rows.count == 1)
            await #expect(throws: TenancyRefusal.self) {
                try await sql.withCatalogSession(in: nil, for: bob) { session, limits in
                    try await portal.store.change { draft in
                        var disabled = bob
                        disabled.isDisabled = true
                        draft.put(disabled)
                    }
                    try await portal.run(.sqlSessions)
                    return try await Query(checking: "SELECT 1", in: session, limits: limits()).run(
                        on: [:], limits: limits())
                }
            }
        }
    }
}
