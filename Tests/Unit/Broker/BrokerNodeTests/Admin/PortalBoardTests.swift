// SPDX-License-Identifier: Apache-2.0

import AdminFrontEnd
import AdminProtocol
import Primitives
import Testing
import WireProtocol

@Suite("Admin: the portals that brokers have heard from")
struct PortalBoardTests {
    private let start = ContinuousClock.now

    private func report(startedAt: Int64 = 1, isLeaving: Bool = false) -> Admin.NodeReport {
        .with {
            ($0.role, $0.host, $0.port) = (.portal, "p1", 8080)
            ($0.startedAt, $0.isLeaving) = (Timestamp(startedAt), isLeaving)
        }
    }

    private func portals(_ boards: PortalBoard..., after seconds: Int) -> [Admin.NodeReport] {
        PortalBoard.merge(boards.flatMap { $0.reports(at: start + .seconds(seconds)) })
    }

    @Test("a silent portal is unknown unless another broker hears it, and is forgotten after an hour")
    func silence() {
        var (one, other) = (PortalBoard(), PortalBoard())
        one.note(report(), at: start)
        other.note(report(), at: start + .seconds(19))
        #expect(portals(one, after: 2).map(\.error) == [nil])
        #expect(portals(one, after: 20).map(\.error?.message) == ["it has not reported for 20 s"])
        #expect(portals(one, other, after: 20).map(\.error) == [nil])
        #expect(portals(one, after: 3_600).isEmpty)
    }

    @Test("a new name replaces one silent portal, and a lake worker or a portal that has restarted replaces none")
    func replacement() {
        var board = PortalBoard()
        func hear(_ host: String, at second: Int64) {
            var heard = report(startedAt: second)
            heard.host = host
            heard.isLakeWorker = host == "worker"
            board.note(heard, at: start + .seconds(second))
        }
        for host in ["kept", "lost1", "lost2"] { hear(host, at: 0) }
        hear("lost1", at: 1)
        hear("lost2", at: 2)
        hear("kept", at: 30)
        hear("worker", at: 30)
        #expect(portals(board, after: 31).map(\.host) == ["worker", "kept", "lost1", "lost2"])
        hear("new", at: 32)
        #expect(portals(board, after: 33).map(\.host) == ["worker", "kept", "lost2", "new"])
    }

    @Test("a portal that has left is not listed, whichever broker has missed that, until it starts again")
    func leaving() {
        var (one, other) = (PortalBoard(), PortalBoard())
        one.note(report(isLeaving: true), at: start)
        one.note(report(), at: start + .seconds(1))
        other.note(report(), at: start + .seconds(1))
        #expect(portals(one, other, after: 2).isEmpty)
        other.note(report(startedAt: 2), at: start + .seconds(3))
        #expect(portals(one, other, after: 4).map(\.startedAt) == [Timestamp(2)])
    }
}
