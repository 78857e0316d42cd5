// SPDX-License-Identifier: Apache-2.0

import ConnectModel
import Primitives
import Tenancy
import TestRows
import Testing

@Suite("what a connector can lose")
struct ConnectorLossTests {
    private var world: TenancyWorld
    private let worker = ConnectWorker(of: "pay", in: "production", url: "http://127.0.0.1:8083")
    private var source = Connector("in", of: "pay", in: "production", className: "io.debezium.X", direction: .source)

    init() throws {
        world = try .provisioned(features: [ConnectRules()])
        source.config = ["table.include.list": "a,b", "column.exclude.list": "x,y", "topic.prefix": "pay"]
        try world.rows.decide { [worker, source] in
            $0.put(worker)
            $0.put(source)
        }
    }

    private func stored() throws -> Connector { try #require(try world.rows.find(Connector.self, source.id)) }

    private func loss(bySetting name: String, to value: String?) -> ConnectorLoss? {
        var next = source
        next.config[name] = value
        return next.succeed(source, accepting: [])
    }

    private mutating func expectGaps(_ count: Int, inCluster life: String, at time: Int64) throws {
        try world.rows.decide(at: time) { [worker] in try $0.connectors.noteGaps(on: worker, inCluster: life) }
        #expect(try world.rows.connectors.entries(of: "pay", in: "production").map(\.warnings.count) == [count])
        #expect(try world.rows.all(Notice.self, where: "type", is: NoticeType.connectorGap.rawValue).count == count)
    }

    private mutating func change(_ work: (inout Connector) -> Void) throws {
        var next = try stored()
        work(&next)
        _ = try world.rows.decide { [next] in try $0.connectors.release(next) }
    }

    @Test("each way to capture more is a loss with a name of its own, and capturing less is none")
    func widening() {
        let wider: [(String, String?)] = [
            ("table.include.list", "a,c"), ("table.include.list", "a,d"), ("table.include.list", nil),
            ("column.exclude.list", "x"), ("slot.name", "other"), ("database.dbname", "other"),
        ]
        #expect(Set(wider.compactMap { loss(bySetting: $0, to: $1)?.name }).count == wider.count)
        #expect(loss(bySetting: "table.include.list", to: "b") == nil)
        #expect(loss(bySetting: "column.exclude.list", to: "x,y,z") == nil)
    }

    @Test("another cluster gives a warning and a notice until that very loss is accepted, or a snapshot repairs it")
    mutating func failover() throws {
        try expectGaps(0, inCluster: "east", at: 1_000)
        try expectGaps(0, inCluster: "", at: 2_000)
        try expectGaps(1, inCluster: "west", at: 3_000)
        let name = try #require(try stored().openLoss).name
        try change { _ = $0.succeed($0, accepting: [name]) }
        try expectGaps(0, inCluster: "west", at: 4_000)
        try expectGaps(1, inCluster: "east", at: 5_000)
        try change { _ = $0.succeed($0, accepting: [name]) }
        for (mode, count) in [("no_data", 1), ("initial", 0)] {
            try change {
                $0.config["snapshot.mode"] = mode
                $0.noteReset()
            }
            try expectGaps(count, inCluster: "east", at: 6_000)
        }
    }

    @Test("a source has to stop after a failover, and is held until that very loss is accepted")
    mutating func holdAfterFailover() throws {
        try expectGaps(0, inCluster: "east", at: 1_000)
        #expect(try !stored().mustStop(in: .running))
        try expectGaps(1, inCluster: "west", at: 2_000)
        let states: [ConnectorState] = [.running, .failed, .paused, .stopped]
        #expect(try states.map(stored().mustStop) == [true, true, false, false])
        try change { $0.holdForLoss() }
        let (held, name) = (try stored(), try #require(try stored().lostRecords).name)
        try change { _ = $0.succeed($0, accepting: [held.formerOffsets.name]) }
        #expect(try stored().holdCause == Connector.lossCause && stored().openLoss?.name == name)
        try change { _ = $0.succeed($0, accepting: [name]) }
        #expect(try stored().hold == nil && !stored().mustStop(in: .running))
    }

    @Test("each unclean election since a source was created is a loss, however often it is reported")
    mutating func uncleanElections() throws {
        let topic = try #require(try world.topic("pay.orders"))
        try change { $0.createdAt = Timestamp(500) }
        for (time, count) in [(400, 0), (600, 1), (600, 0), (700, 1)] as [(Int64, Int)] {
            try world.rows.decide { try $0.connectors.noteLostRecords(of: topic, at: Timestamp(time)) }
            try expectGaps(count, inCluster: "east", at: 2_000)
            try change { $0.noteReset() }
        }
    }

    @Test("a loss that a lake worker stores without knowing the features reaches the source once")
    mutating func lossInTable() throws {
        let topic = try #require(try world.topic("pay.orders"))
        let topicID = try #require(topic.topicID)
        try world.rows.decide { try $0.lake.keepCurrentState(of: topic, topicID, by: "admin@pay.example") }
        var head = try #require(try world.rows.lake.heads(in: "production").first)
        var lost = LostRows()
        lost.lose(5..<9, of: 0, ending: 0, at: Timestamp(1_500))
        lost.count = 4
        head.lostRows = lost
        var draft = Draft(RowsWithoutFeatures(base: world.rows), at: Timestamp(1_500))
        let stored = try draft.lake.store(head)
        for count in [1, 0] {
            try world.rows.decide { try $0.connectors.noteLostRows(in: stored) }
            try expectGaps(count, inCluster: "east", at: 2_000)
            try change { $0.noteReset() }
        }
    }

    @Test("a loss that a table finds during a claim outlasts the claim")
    mutating func lossDuringClaim() throws {
        let topic = try #require(try world.rows.find(OwnedTopic.self, OwnedTopic.id("production", "pay.orders")))
        try world.rows.decide { [source] in
            var claimed = try $0.connectors.claim(source, until: Timestamp(60_000))
            claimed.noteReset()
            try $0.connectors.noteLostRecords(of: topic, at: Timestamp(1_000))
            try $0.connectors.release(claimed)
        }
        try expectGaps(1, inCluster: "east", at: 2_000)
    }

    @Test("after a crash, the next claim finds the reset and the state from before it")
    mutating func crash() throws {
        _ = try world.rows.decide { [source] in
            let claimed = try $0.connectors.claim(source, until: Timestamp(60_000))
            return try $0.connectors.beginReset(of: claimed, from: .paused)
        }
        let next = try world.rows.decide(at: 60_000) { [source] in
            try $0.connectors.claim(source, until: Timestamp(120_000))
        }
        #expect(next.hold == .reset && next.stateAfterReset == .paused)
        #expect(ConnectorEntry(next).state == .waiting)
    }
}
