// SPDX-License-Identifier: Apache-2.0

import AdminProtocol
import ClusterControl
import FakePorts
import Linking
import Metadata
import Primitives
import Synchronization
import Testing
import WireProtocol

@Suite("Links: losses and their acceptance", .timeLimit(.minutes(5)))
struct LossTests {
    private let pair: LinkedPair
    private let now = Timestamp(1_000_000)

    init() throws { pair = try LinkedPair() }

    private func report(_ name: String = "groups", _ check: (inout LinkRound) -> Void) -> Admin.LinkDutyReport {
        Admin.LinkDutyReport(name, of: pair.link, in: pair.image, at: now, check)
    }

    private func plan(_ reports: Admin.LinkDutyReport..., change: (inout LinkInventory) -> Void = { _ in }) -> LinkPlan
    {
        var inventory = LinkInventory(of: pair.link, reports)
        change(&inventory)
        return LinkPlan(inventory)
    }

    private func promote(accepting names: [String] = []) async throws -> Admin.LinkSwitchResponse {
        try await TakeoverService(pair.host).takeOver(
            .with { ($0.link, $0.isPlanned, $0.accepted) = ("west", true, names) })
    }

    // MARK: The plan

    @Test("a lack and a failure each need their own name, and no name is a wildcard")
    func names() {
        let plan = plan(
            report {
                $0.lacks("group:a", "lacks")
                $0.fails("group:b", "cannot be read")
            }, report("users") { $0.fails("", "no right") })
        #expect(plan.verdict.checks.map(\.result) == [.failed, .unknown])
        #expect(plan.unaccepted(after: []) == ["unknown:groups:group:b", "group:a", "unknown:users"])
        let guesses = ["*", "group:*", "group:b", "groups", "unknown:groups"]
        #expect(plan.unaccepted(after: guesses).count == 3 && plan.strangers(among: guesses) == guesses)
        #expect(plan.unaccepted(after: plan.unaccepted(after: [])).isEmpty)
    }

    @Test("a duty that has not run, or ran long ago, is unknown, and one that is left out has not passed")
    func silence() {
        #expect(plan(.with { $0.duty = "groups" }).verdict.result == .unknown)
        for (age, result) in [(Int64(5_000), Admin.Check.Result.passed), (600_000, .unknown)] {
            #expect(plan(report { _ in }) { $0.keptUntil = now.advanced(byMilliseconds: age) }.verdict.result == result)
        }
        let verdict = plan(report("erasures") { $0.leavesOut("no way to look") }).verdict
        #expect(verdict.checks.isEmpty && verdict.leftOut.map(\.name) == ["erasures", "quotas", "schemas", "users"])
    }

    @Test("a duty that cannot reach the source keeps what it lacked before")
    func recall() {
        let earlier = report { $0.lacks("queue:jobs", "lacks") }
        let away = report {
            $0.fails("", "no answer")
            $0.recall(earlier)
        }
        #expect(plan(away).unaccepted(after: []) == ["unknown:groups", "queue:jobs"])
        #expect(report { $0.recall(earlier) }.findings.isEmpty)
    }

    @Test("the name of a set covers its members in any order, and no other set", arguments: [11, 100, 101, 5_000])
    func sets(count: Int) throws {
        func plan(of numbers: [Int]) -> LinkPlan {
            self.plan(report { round in numbers.forEach { round.lacks("group:\($0)", "lacks") } })
        }
        let numbers = Array(0..<count)
        let names = plan(of: numbers).unaccepted(after: [])
        #expect(names.count == 1 && names[0].hasPrefix("set:groups:\(count):"))
        #expect(plan(of: numbers.reversed()).unaccepted(after: names).isEmpty)
        #expect(!plan(of: numbers.dropLast() + [count]).unaccepted(after: names).isEmpty)
        let check = try #require(plan(of: numbers).verdict.checks.first)
        #expect(check.flaws.count + Int(check.omittedCount) == count)
        #expect(plan(of: numbers).unaccepted(after: check.flaws.map(\.name)).isEmpty == (count <= 100))
    }

    @Test("a name has its check only once")
    func checkAndKind() {
        let records = report("records") { $0.fails("records:orders", "cannot be compared") }
        #expect(plan(records).unaccepted(after: []) == ["unknown:records:orders"])
    }

    @Test("lag fails a drill, but is no loss of a promotion, however much there is")
    func lag() {
        let behind = report { round in (0..<500).forEach { round.lags("topic:\($0)", "behind") } }
        #expect(plan(behind).verdict.result == .failed)
        let draining = plan(behind) { $0.drains = true }
        #expect(draining.verdict.result == .passed && draining.unaccepted(after: []).isEmpty)
    }

    @Test("the promotion of one topic is not held up by the settings of another")
    func scope() {
        let topics = report("topics") { round in
            for name in ["setting:orders/retention.ms", "setting:carts/retention.ms", "topic:carts"] {
                round.lacks(name, "lacks")
            }
        }
        #expect(plan(topics) { $0.topics = ["orders"] }.unaccepted(after: []) == ["setting:orders/retention.ms"])
    }

    @Test("a refusal has the command line that goes on, fit for a shell")
    func commandLine() {
        let request = Admin.LinkTakeOverRequest.with {
            ($0.link, $0.topics, $0.reverse, $0.accepted) = ("west", ["a", "b"], true, ["user:ann"])
        }
        let losses = plan(report { $0.lacks("group:it's", "lacks") })
        let error = #expect(throws: RPCError.self) { try PlannedCommand(request).require(losses) }
        let line = #"myelin link promote west --topics a,b --reverse --accept user:ann --accept 'group:it'\''s' --yes"#
        #expect(error?.remedy.hasSuffix(line) == true)
        let fitted = PlannedCommand(request).fitted(to: [losses]).line(accepting: ["group:b"])
        #expect(fitted == "myelin link promote west --topics a,b --reverse --accept group:b --yes")
        #expect(plan(report { $0.lacks("group:a\nb", "lacks") }).unaccepted(after: [])[0].hasPrefix("set:"))
    }

    // MARK: The commands

    @Test("a promotion refuses before it closes the source, and goes on once the loss is accepted")
    func refusal() async throws {
        pair.cluster.state.withLock { $0.end = Offset(10) }
        pair.state.withLock { $0.withholdsRules = { _ in true } }
        let error = await #expect(throws: RPCError.self) { try await promote(accepting: ["access"]) }
        #expect(error?.remedy.contains("--accept unknown:access") == true)
        #expect(pair.state.withLock { $0.fenceCount } == 0)
        let response = try await promote(accepting: ["unknown:access", "group:gone"])
        #expect(response.verdict.result == .unknown && response.unaccepted.isEmpty)
        #expect(response.warnings.contains { $0.contains("no loss 'group:gone'") })
    }

    @Test("a loss that shows behind the closed source opens it again")
    func lateLoss() async throws {
        pair.cluster.state.withLock { $0.end = Offset(10) }
        pair.state.withLock { $0.withholdsRules = { !$0.isEmpty } }
        await #expect(throws: RPCError.self) { try await promote() }
        #expect(pair.state.withLock { $0.fenceCount == 1 && $0.fenced.isEmpty })
        #expect(pair.image.mirrors(of: "west").map(\.state) == [.mirroring])
    }

    @Test("a promotion does not take over from a source that somebody has opened again meanwhile")
    func reopenedSource() async throws {
        pair.cluster.state.withLock { $0.end = Offset(10) }
        pair.state.withLock { $0.losesFences = true }
        let error = await #expect(throws: RPCError.self) { try await promote() }
        #expect(error?.message == "the source has opened 'orders' again during the promotion")
        #expect(pair.image.mirrors(of: "west").map(\.state) == [.mirroring])
    }

    @Test("a source that is opened after the last look is closed again, and its new records are named")
    func reopenedLate() async throws {
        pair.cluster.state.withLock { $0.end = Offset(10) }
        pair.state.withLock {
            $0.afterListing = { [pair] in
                pair.state.withLock { if !$0.fenced.isEmpty { ($0.fenced, $0.sourceEnd) = ([], Offset(12)) } }
            }
        }
        #expect(try await promote().unaccepted == ["records:orders"])
        #expect(pair.state.withLock { $0.fenced } == ["orders"])
    }

    @Test(
        "a promotion that fails leaves the source closed if another command has taken over", arguments: [false, true])
    func overtaken(whileReopening: Bool) async throws {
        let takeOver: @Sendable () -> Void = { [pair] in _ = pair.cluster.run(TakeOver(link: "west", topics: nil)) }
        pair.state.withLock { if whileReopening { $0.afterUnfencing = takeOver } else { $0.afterFencing = takeOver } }
        let error = await #expect(throws: RPCError.self) { try await promote() }
        #expect(error?.message.contains("another command has made 'orders' writable here") == true)
        #expect(error?.message.contains("may have taken records") == whileReopening)
        #expect(pair.state.withLock { $0.fenced } == ["orders"])
    }

    @Test("a second promotion closes a source that was opened again, and refuses if it has taken records")
    func secondPromotion() async throws {
        pair.cluster.state.withLock { $0.end = Offset(10) }
        _ = try await promote()
        pair.state.withLock { $0.fenced = [] }
        #expect(try await promote().verdict.result == .passed && pair.state.withLock { $0.fenced == ["orders"] })
        pair.state.withLock { ($0.fenced, $0.sourceEnd) = ([], Offset(500)) }
        let error = await #expect(throws: RPCError.self) { try await promote() }
        #expect(error?.message.contains("records:orders (the source has taken 490 offsets") == true)
    }

    @Test("a failover refuses nothing, and names what it knows to be lost and what it cannot know")
    func failover() async throws {
        pair.cluster.state.withLock { $0.end = Offset(4) }
        let verdict = try await TakeoverService(pair.host).takeOver(.with { $0.link = "west" }).verdict
        #expect(verdict.checks.flatMap(\.flaws).map(\.name) == ["records:orders", "group:billing"])
        #expect(verdict.checks.first { $0.name == "access" }?.result == .unknown)
    }

    @Test("a failover names what only the metadata still knows, also when it is repeated")
    func storedLosses() async throws {
        pair.cluster.state.withLock { $0.end = Offset(10) }
        let topic = try #require(pair.image.topic(named: "orders"))
        let note = NoteContinuity.Note(
            [.diverged(at: Offset(9)), .skips(.init(Offset(2)..<Offset(4), isTrim: false))],
            of: PartitionID(topic: topic.id, index: orders.partition), in: topic.partitions[0].leaderEpoch)
        _ = pair.cluster.run(NoteContinuity([note]))
        for _ in 0..<2 {
            let verdict = try await TakeoverService(pair.host).takeOver(.with { $0.link = "west" }).verdict
            let names = verdict.checks.filter { $0.name != "first failover" }.flatMap(\.flaws).map(\.name)
            #expect(names == ["records:orders", "history:orders", "group:billing"])
        }
    }

    @Test("a repeated failover lists what the duties had found before the first")
    func repeatedFailover() async throws {
        let first = try await TakeoverService(pair.host).takeOver(.with { $0.link = "west" }).verdict
        #expect(!first.checks.contains { $0.name == "first failover" })
        let second = try await TakeoverService(pair.host).takeOver(.with { $0.link = "west" }).verdict
        let earlier = try #require(second.checks.first { $0.name == "first failover" })
        #expect(earlier.flaws.map(\.name).contains("unknown:access"))
    }

    @Test("a failover names the history that the source had and the mirror has dropped", arguments: [true, false, nil])
    func droppedHistory(isEarlier: Bool?) async throws {
        pair.cluster.state.withLock { $0.end = Offset(10) }
        let topic = try #require(pair.image.topic(named: "orders"))
        let note = NoteContinuity.Note(
            isEarlier.map { [.sourceBegins(at: .zero, isEarlier: $0)] } ?? [],
            of: PartitionID(topic: topic.id, index: orders.partition),
            in: topic.partitions[0].leaderEpoch)
        _ = pair.cluster.run(NoteContinuity([note]))
        let verdict = try await TakeoverService(pair.host).takeOver(.with { $0.link = "west" }).verdict
        let names = verdict.checks.flatMap(\.flaws).map(\.name)
        #expect(names == (isEarlier == true ? ["history:orders", "group:billing"] : ["group:billing"]))
        let isUnknown = verdict.checks.flatMap(\.notes).contains { $0.problem.hasSuffix("where the source begins") }
        #expect(isUnknown == (isEarlier == nil))
    }

    @Test("a failover names a mirror that has yet to copy the markers that its failback has cut", arguments: [10, 11])
    func cutMarkers(markersEnd: Int64) async throws {
        let topic = try #require(pair.image.topic(named: "orders"))
        var continuity = Continuity()
        continuity.markersEnd = Offset(markersEnd)
        try pair.cluster.state.withLock { [continuity] in
            $0.end = Offset(10)
            try $0.image.replay(
                .link(.continuitySet(PartitionID(topic: topic.id, index: orders.partition), continuity)))
        }
        let verdict = try await TakeoverService(pair.host).takeOver(.with { $0.link = "west" }).verdict
        #expect(verdict.checks.flatMap(\.flaws).contains { $0.name == "transaction:orders" } == (markersEnd > 10))
    }

    // MARK: A failback

    private func history(
        _ topic: HistoryCheck.Pair, successorStart: Int64 = 0, _ changes: [String: String] = [:]
    ) -> [String] {
        var (former, successor) = (HistoryCheck.Side(), HistoryCheck.Side())
        former.ranges[orders.partition] = Offset(0)..<Offset(100)
        former.settings = ["cleanup.policy": "delete", "retention.ms": "-1", "retention.bytes": "1000"]
        successor.ranges[orders.partition] = Offset(successorStart)..<Offset(100)
        successor.settings = former.settings.merging(changes) { $1 }
        return plan(report("history") { HistoryCheck.check(topic, former: former, successor: successor, in: &$0) })
            .unaccepted(after: [])
    }

    @Test("history is lost by a new copy from a shorter successor, or by a setting that travels back and keeps less")
    func lostHistory() {
        var topic = HistoryCheck.Pair("orders", "orders")
        topic.travelling = ["cleanup.policy", "retention.bytes", "retention.ms"]
        #expect(history(topic, successorStart: 60).isEmpty && history(topic, ["retention.bytes": "-1"]).isEmpty)
        for change in [["retention.ms": "5"], ["retention.bytes": "999"], ["cleanup.policy": "compact,delete"]] {
            #expect(history(topic, change) == ["history:orders"])
        }
        (topic.travelling, topic.imposed) = ([], ["retention.ms": "5"])
        #expect(history(topic) == ["history:orders"])
        (topic.imposed, topic.isCopiedAnew) = ([:], true)
        #expect(
            history(topic, ["retention.ms": "5"]).isEmpty && history(topic, successorStart: 60) == ["history:orders"])
    }

    @Test("a group beyond the cut is named, unless the successor has an offset for it")
    func groupsBeyondTheCut() {
        var topic = HistoryCheck.Pair("orders", "orders")
        topic.cuts = [Offset(10)]
        let former = ["at": [orders: Offset(10)], "beyond": [orders: Offset(11)], "both": [orders: Offset(15)]]
        let groups = report("positions") {
            HistoryCheck.checkGroups(of: [topic], former: former, successor: ["both": [orders: Offset(9)]], in: &$0)
        }
        #expect(plan(groups).unaccepted(after: []) == ["group:beyond"])
    }
}
