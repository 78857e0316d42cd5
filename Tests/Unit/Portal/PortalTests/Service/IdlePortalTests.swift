// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import Ledger
import PortalService
import Primitives
import Synchronization
import Tenancy
import TestNode
import Testing
import WireProtocol

@Suite("the jobs of an idle portal", .timeLimit(.minutes(5)))
struct IdlePortalTests {
    private struct Failure: Error {}

    private final class Counter: Sendable {
        private let count = Atomic(0)

        var value: Int { count.load(ordering: .relaxed) }

        @discardableResult
        func add() -> Int { count.add(1, ordering: .relaxed).newValue }

        func reach(_ target: Int) async throws {
            while value < target { try await Task.sleep(for: .milliseconds(20)) }
        }
    }

    @Test("a job runs again only for a change during its round, a failure, its own wish and its deadline")
    func causes() async throws {
        let (changes, rounds, ticks) = (Counter(), Counter(), Counter())
        let job = Job.repeating("test", seconds: 0) { worker in
            switch rounds.value {
            case 0: changes.add()
            case 2: worker.alarm?.pollAgain()
            case 3: worker.alarm?.wake(at: worker.clock.uptime + .seconds(3_600))
            default: break
            }
            if rounds.add() == 2 { throw Failure() }
        }
        .woken(by: [.change { _, _ in changes.value }])
        try await TestPortal.with(running: [job, .repeating("ticks", seconds: 1) { _ in ticks.add() }]) { portal, _ in
            try await rounds.reach(4)
            try await ticks.reach(ticks.value + 2)
            #expect(rounds.value == 4)
            portal.pass(seconds: 3_600)
            try await rounds.reach(5)
        }
    }

    @Test("sleeping jobs wake for another portal's row, and for a topic that a client creates")
    func others() async throws {
        try await TestPortal.with { other, root in
            let jobs: [Job] = [.health, .payers, .reconciliation]
            try await TestPortal(on: other.node, in: "idle", running: jobs).closing { portal in
                try await other.store.change { _ = try $0.tenants.create("pay", by: root) }
                while try await portal.rows(Payer.self).isEmpty { try await Task.sleep(for: .milliseconds(50)) }
                for (count, name) in ["early", "late"].enumerated() {
                    _ = try await portal.node.client.createTopics([.with { $0.name = name }])
                    while try await portal.rows(OwnedTopic.self).count == count {
                        try await Task.sleep(for: .milliseconds(50))
                    }
                }
                #expect(try await portal.rows(OwnedTopic.self).map(\.name) == ["early", "late"])
            }
        }
    }

    @Test("sleeping jobs wake for a time that has come, and for a new row")
    func waking() async throws {
        try await TestPortal.with(running: [.tokenExpiry, .payers]) { portal, root in
            for (label, milliseconds) in [("soon", Int64(20_000)), ("late", 3_600_000)] {
                let end = portal.service.clock.now.advanced(byMilliseconds: milliseconds)
                _ = try await portal.service.accounts.makeToken(for: root, label: label, use: .api, expiresAt: end)
            }
            for count in [1, 0] {
                portal.pass(seconds: 2_000)
                while try await portal.rows(AccessToken.self).count > count {
                    try await Task.sleep(for: .milliseconds(50))
                }
            }
            portal.pass(seconds: 2_000)
            try await portal.store.change { _ = try $0.tenants.create("pay", by: root) }
            while try await portal.rows(Payer.self).isEmpty { try await Task.sleep(for: .milliseconds(50)) }
        }
    }

    @Test("a reconciliation that has settled notices the cluster's next topic")
    func following() async throws {
        try await TestPortal.with { portal, _ in
            let round = portal.worker.rounds(of: .reconciliation)
            for _ in 0..<3 { try await round() }
            _ = try await portal.node.client.createTopics([.with { $0.name = "late" }])
            try await round()
            #expect(try await portal.rows(OwnedTopic.self).map(\.name) == ["late"])
        }
    }
}
