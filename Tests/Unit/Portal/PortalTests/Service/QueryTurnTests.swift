// SPDX-License-Identifier: Apache-2.0

import PortalService
import Primitives
import Tenancy
import Testing

@Suite("the turns of queries", .timeLimit(.minutes(5)))
struct QueryTurnTests {
    /// Each wait runs out at once.
    private let clock = PortalClock(now: { Timestamp(0) }, uptime: { .zero }, sleep: { _ in })
    private let turns = QueryTurns(countMax: 1)

    private func take(for account: Account) async throws -> QueryTurns.Turn? {
        try await turns.take(for: account, within: .zero, clock)
    }

    @Test("a paused query lets another one run, and resumes only with a free turn")
    func pausing() async throws {
        try await TestPortal.with { _, ann in
            let first = try #require(try await take(for: ann))
            #expect(try await take(for: ann) == nil)
            turns.pause(first)
            let second = try #require(try await take(for: ann))
            turns.pause(second)
            #expect(try await turns.resume(first, within: .zero, clock))
            #expect(try await turns.resume(second, within: .zero, clock) == false)
            turns.end(first)
            #expect(try await take(for: ann) != nil)
        }
    }

    @Test("paused queries count towards the queue of their account, and shut out no other account")
    func bound() async throws {
        try await TestPortal.with { portal, ann in
            let bob = try await portal.store.change {
                try $0.accounts.register(name: "bob", email: "bob@pay.example", passwordHash: nil, admins: [])
            }
            for _ in 0..<16 { turns.pause(try #require(try await take(for: ann))) }
            #expect(try await take(for: ann) == nil)
            #expect(try await take(for: bob) != nil)
        }
    }
}
