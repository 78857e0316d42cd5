// SPDX-License-Identifier: Apache-2.0

import SubscriptionsPortal
import Testing

@Suite("the requests of subscriptions")
struct SubscriptionSendingTests {
    @Test("teams with slow receivers leave turns for those that have none")
    func shares() {
        let turns = RequestTurns()
        func takeAll(for team: String) -> Int { (0..<100).count { _ in turns.maybeTake(for: team) } }

        #expect((0..<6).map { takeAll(for: "slow\($0)") } == [8, 8, 8, 8, 1, 1])
        #expect((0..<100).map { takeAll(for: "other\($0)") }.reduce(34, +) == RequestTurns.countMax)
    }

    @Test("a waiter gets the turn that its team gives back, and a cancelled one takes none")
    func waiting() async throws {
        let turns = RequestTurns()
        for _ in 0..<RequestTurns.teamCountMax { try await turns.take(for: "shop") }
        let cancelled = Task { try await turns.take(for: "shop") }
        cancelled.cancel()
        await #expect(throws: CancellationError.self) { try await cancelled.value }
        async let waiter: Void = turns.take(for: "shop")
        turns.giveBack(of: "shop")
        try await waiter
        #expect(!turns.maybeTake(for: "shop"))
    }

    @Test("requests grow with quick answers, shrink with slow ones, and have one record after a failure")
    func size() {
        var size = RequestSize()
        for _ in 0..<10 { size.noteSuccess(ofRecords: size.recordCount, share: 0.01) }
        #expect(size.recordCount == RequestSize.recordCountMax)
        size.noteSuccess(ofRecords: 1_000, share: 0.6)
        size.noteSuccess(ofRecords: 3, share: 0.01)
        #expect(size.recordCount == 500)
        size.noteFailure(ofRecords: 500, bytes: 200_000, status: 413)
        #expect(size.recordCount == 1 && size.byteCount == 100_000)
        size.noteFailure(ofRecords: 1, bytes: 90_000, status: 413)
        #expect(size.byteCount == 100_000)
    }
}
