// SPDX-License-Identifier: Apache-2.0

import AdminProtocol
import BrokerPorts
import ClusterControl
import ClusterSecurity
import FakePorts
import Linking
import Metadata
import Primitives
import Testing
import WireProtocol

@Suite("Links: plans and verdicts")
struct PlanTests {
    private let pair: LinkedPair

    init() throws { pair = try LinkedPair() }

    private func kinds(in round: LinkRound) -> [Admin.LinkFinding.Kind] { round.report(at: .none).findings.map(\.kind) }

    @Test("a denial is added before the permission that it limits")
    func denialsFirst() {
        let rules = [AccessControlEntry.Permission.allow, .deny].map {
            AccessControlEntry($0, .read, on: ResourcePattern(.topic, "orders"), to: .user("ann"))
        }
        var round = pair.round
        let plan = AccessPlan(rules, topics: LinkedPair.topics(), under: AccessPolicy(superUsers: []), in: &round)
        #expect(plan?.additions == rules.reversed() && plan?.removals == [])
    }

    @Test("the applications whose rights shrink at a takeover are named")
    func shrinkingRights() {
        let rules = [
            AccessControlEntry(.allow, .write, on: ResourcePattern(.topic, "*"), to: .user("loader")),
            AccessControlEntry(.allow, .create, on: .cluster, to: .user("loader")),
            AccessControlEntry(.allow, .all, on: .cluster, to: .user("root")),
        ]
        var round = pair.round
        _ = AccessPlan(rules, topics: LinkedPair.topics(), under: AccessPolicy(superUsers: []), in: &round)
        let named = round.report(at: .none).findings.filter { $0.problem.hasSuffix(" User:loader") }
        #expect(named.map(\.resource) == ["topic:*", "acl:cluster/create"])
        #expect(named.map(\.kind) == [.note, .note])
    }

    @Test("a name that is too long with the prefix is a loss, and the other mirrors start")
    func longName() {
        var link = pair.link
        link.prefix = "dr."
        link.topics = ["*"]
        let longest = String(repeating: "n", count: TopicName.byteCountMax - 3)
        var found = LinkedPair.topics()
        for name in [longest, longest + "n"] {
            found.topics[name] = SourceTopic(
                name: name, id: .zero, partitionCount: 1, replicationFactor: 3, leaders: [:])
        }
        var round = LinkRound(of: "test", link, .compare, isOnDemand: false, image: pair.image)
        let plan = TopicsPlan(found, defaults: pair.cluster.snapshot.configs, in: &round)
        let started = plan.newMirrors(in: &round)
        let lacks = round.report(at: .none).findings.filter { $0.kind == .lack }
        #expect(started.count == 1)
        #expect(lacks.map(\.resource) == ["topic:dr.\(longest)n"])
    }

    @Test("a mirror grows with its topic, but not with a new topic of the same name")
    func growth() {
        let configs = pair.cluster.snapshot.configs
        var round = pair.round
        let grown = TopicsPlan(LinkedPair.topics(partitionCount: 3), defaults: configs, in: &round)
        #expect(grown.growth.map(\.totalCount) == [3] && kinds(in: round).isEmpty)
        let other = TopicsPlan(
            LinkedPair.topics(id: TopicID(high: 1, low: 2), partitionCount: 3), defaults: configs, in: &round)
        #expect(other.growth.isEmpty && kinds(in: round) == [.lack])
    }

    @Test("a batch that differs fails a drill, once for each partition")
    func drill() {
        var (verdict, round) = (RecordsVerdict(), pair.round)
        _ = verdict.add(.success(.equal), at: orders, in: &round)
        #expect(pair.drill(round).hasPassed)
        for offset in [Offset(1), Offset(2)] {
            _ = verdict.add(.success(.different(at: offset)), at: orders, in: &round)
        }
        verdict.conclude(sampleCount: 3, in: &round)
        #expect(kinds(in: round) == [.lack, .note])
        #expect(!pair.drill(round).hasPassed)
    }

    @Test(
        "a partition of which neither the drill nor its leader has compared anything is unknown",
        arguments: [false, true])
    func nothingCompared(isVerified: Bool) {
        var (row, round) = (LinkedPair.progress(end: 10), pair.round)
        row.isVerified = isVerified
        var verdict = RecordsVerdict(trusting: [row])
        _ = verdict.add(.success(.incomparable), at: orders, in: &round)
        verdict.conclude(sampleCount: 1, in: &round)
        #expect(kinds(in: round) == (isVerified ? [.note] : [.failure, .note]))
    }

    @Test(
        "starts that differ are a loss unless retention explains them", arguments: [(2, 5), (5, 2)] as [(Int64, Int64)])
    func starts(own: Int64, source: Int64) {
        let values = ["cleanup.policy": "delete", "retention.ms": "3600000", "retention.bytes": "-1"]
        let (terms, now) = (CleanupTerms { values[$0] }, Timestamp(1_700_000_000_000))
        let found = [now, Timestamp(1)].map { newest in
            var round = pair.round
            StartDifference(of: orders, own: Offset(own), source: Offset(source))
                .judge(newest: newest, by: terms, at: now, in: &round)
            return kinds(in: round)
        }
        #expect(found == [[.lack], [.note]])
    }

    @Test("the status has no lag while that of a partition is unknown")
    func status() {
        var response = Admin.LinkStatusResponse(to: .init(), of: [pair.link], in: pair.image, at: pair.cluster.broker)
        response.add([LinkedPair.progress(end: 4)], [:], includesPartitions: false)
        #expect(response.links[0].mirrors.map(\.lagRecords) == [6])
        response.add([LinkedPair.progress(end: 4), .with { $0.topic = "orders" }], [:], includesPartitions: false)
        #expect(response.links[0].mirrors.map(\.lagRecords) == [nil])
    }

    @Test("the status does not pass while a mirror is still copying, or its source is silent")
    func copying() {
        func result(end: Int64, _ change: (inout Admin.MirrorPartition) -> Void = { _ in }) -> Admin.Check.Result? {
            var row = LinkedPair.progress(end: end)
            change(&row)
            var response = Admin.LinkStatusResponse(
                to: .init(), of: [pair.link], in: pair.image, at: pair.cluster.broker)
            response.judge([row], in: pair.image, at: Timestamp(1))
            return response.links[0].verdict.checks.first?.result
        }
        #expect(result(end: 10) == .passed && result(end: 4) == .failed)
        #expect(result(end: 4) { $0.completeTime = Timestamp(1) } == .passed, "it keeps up with a busy source")
        #expect(result(end: 4) { ($0.completeTime, $0.lagMilliseconds) = (Timestamp(1), 60_000) } == .failed)
        #expect(result(end: 10) { ($0.isSourceEndStale, $0.lagMilliseconds) = (true, 60_000) } == .unknown)
    }

    @Test("a promotion waits for records and transactions, and ends if a mirror has stopped or lacks a partition")
    func promotion() throws {
        let (plan, ends) = (try PromotionPlan(.init(), of: pair.link, in: pair.image), [orders: Offset(10)])
        let rows = [LinkedPair.progress(end: 9), LinkedPair.progress(end: 10, stable: 8), LinkedPair.progress(end: 10)]
        #expect(
            rows.map { plan.obstacle(in: [$0], below: ends) } == [
                "orders-0 has not reached offset 10", "orders-0 has an open transaction at offset 8", nil,
            ])
        try plan.check([.with { $0.trouble = .with { $0.cause = Admin.MirrorTrouble.unreachableCause } }])
        #expect(throws: RPCError.self) { try plan.check([.with { $0.trouble = .with { $0.cause = "diverged" } }]) }
        #expect(throws: RPCError.self) { try plan.partitions(["orders": 2]) }
        #expect(plan.takeover.switched(after: [rows[0]], in: pair.image).map(\.unmirroredCount) == [1])
    }

    @Test("a failback follows only the topic that has taken over, and counts the records beyond its handover")
    func failback() throws {
        let id = try pair.cluster.run(CreateTopics([NewTopic(name: "old", partitionCount: 1)]))[0].get().id
        _ = try pair.cluster.run(
            Supersede(
                .stopWrites, link: pair.link,
                [Successor(of: id, name: "old", id: sourceID, generation: 1, handovers: [])])
        ).get()
        let (image, configs) = (pair.image, pair.cluster.snapshot.configs)
        let ends = try FailbackPlan.ends(of: pair.link, named: ["old"], in: image)
        var there = Admin.Succession.with { ($0.name, $0.id, $0.predecessor, $0.generation) = ("old", sourceID, id, 1) }
        #expect(throws: RPCError.self) {
            try FailbackPlan(ends, of: pair.link, ["old": there], localOnly: false, in: image)
        }

        (there.state, there.handovers) = ("writable", [.with { $0.endOffset = Offset(6) }])
        let plan = try FailbackPlan(ends, of: pair.link, ["old": there], localOnly: false, in: image)
        var row = LinkedPair.progress(end: 10)
        row.topic = "old"
        let cut = FailbackPlan.rehearsal(of: plan.successors, [row], in: image, configs).topics
        #expect(
            plan.predecessors.isEmpty && cut.map(\.unmirroredCount) == [4] && cut.map(\.savedIn) == ["old.unmirrored"])
    }

    @Test("a failback refuses a topic that has taken over in both clusters, and names one that was recreated")
    func tie() throws {
        var image = pair.image
        var mirror = try #require(image.mirrors(of: "west").first)
        (mirror.state, mirror.generation) = (.writable, 1)
        try image.replay(.link(.mirrorSet(mirror)))
        let ends = try FailbackPlan.ends(of: pair.link, named: ["orders"], in: image)
        var there = Admin.Succession.with { ($0.name, $0.id, $0.state) = ("orders", sourceID, "writable") }
        func plan() throws -> FailbackPlan {
            try FailbackPlan(ends, of: pair.link, ["orders": there], localOnly: false, in: image)
        }
        #expect(try plan().predecessors == ["orders"])
        there.generation = 1
        #expect(throws: RPCError.self) { try plan() }
        there.id = TopicID(high: 9, low: 9)
        #expect(try plan().predecessors.isEmpty && plan().leftOut.map(\.name) == ["topic:orders"])
        let losses = try #require(try plan().planOfLeftOut(of: pair.link, in: image, at: Timestamp(1)))
        #expect(losses.unaccepted(after: []) == ["topic:orders"] && losses.unaccepted(after: ["topic:orders"]).isEmpty)
    }

    @Test("a failback at either end refuses while a topic is still taking over")
    func unfinishedTakeover() throws {
        let id = try pair.cluster.run(CreateTopics([NewTopic(name: "old", partitionCount: 1)]))[0].get().id
        _ = try pair.cluster.run(TakeOver(link: "west", topics: nil)).get()
        let known: [String: Admin.Succession] = [
            "orders": .with { ($0.name, $0.id) = ("orders", sourceID) },
            "old": .with { ($0.name, $0.predecessor, $0.generation, $0.state) = ("old", id, 1, "takingOver") },
        ]
        for name in known.keys {
            let ends = [(try #require(pair.image.topic(named: name)), name)]
            let error = #expect(throws: RPCError.self) {
                try FailbackPlan(ends, of: pair.link, known, localOnly: false, in: pair.image)
            }
            #expect(error?.message == "the takeover of topic '\(name)' has not finished")
        }
    }

    @Test("a failback at the former source names a topic that was recreated there after the takeover")
    func recreatedAtFormerSource() throws {
        let id = try pair.cluster.run(CreateTopics([NewTopic(name: "old", partitionCount: 1)]))[0].get().id
        let topic = try #require(pair.image.topic(id))
        var there = Admin.Succession.with { ($0.name, $0.id) = ("old", sourceID) }
        func plan() throws -> FailbackPlan {
            try FailbackPlan([(topic, "old")], of: pair.link, ["old": there], localOnly: false, in: pair.image)
        }
        #expect(try plan().leftOut.isEmpty, "a namesake that has never been a mirror")
        (there.state, there.generation, there.predecessor) = ("writable", 1, TopicID(high: 9, low: 9))
        #expect(try plan().successors.isEmpty && plan().leftOut.map(\.name) == ["topic:old"])
        there.predecessor = id
        #expect(try plan().successors.count == 1 && plan().leftOut.isEmpty)
    }
}
