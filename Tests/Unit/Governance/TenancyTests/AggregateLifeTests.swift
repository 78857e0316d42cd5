// SPDX-License-Identifier: Apache-2.0

import Primitives
import Tenancy
import TestRows
import Testing

/// Team `web` totals `pay.refunds` and `web.clicks` in `web.stock`. The first had deleted 5 records by then.
@Suite("the rows and the rights of an aggregate")
struct AggregateLifeTests {
    private var world: TenancyWorld

    init() throws {
        world = try .provisioned()
        try create("stock")
        for (number, topic) in try stock().writtenTopics.enumerated() { try world.see(topic, id: UInt64(100 + number)) }
        let new = try stock()
        try world.rows.decide {
            try $0.derived.offerTable(for: new, inRegion: nil)
            try $0.derived.confirm(new, schemaID: nil)
        }
    }

    private func definition(_ topics: [String] = ["pay.refunds", "web.clicks"], keys: [String]? = ["store", "sku"])
        throws -> DerivedDefinition
    {
        let sources = try topics.map {
            DerivedSource(table: $0, topic: $0, topicID: try #require(try world.topic($0)?.topicID), schema: "{}")
        }
        var definition = DerivedDefinition(query: "SELECT 1", input: sources[0], columns: [], schema: "")
        definition.furtherInputs = Array(sources.dropFirst())
        definition.aggregate = keys.map { DerivedAggregate(keyColumns: $0, partialText: "", stateTypes: []) }
        return definition
    }

    private mutating func create(_ name: String) throws {
        var new = DerivedTopic(name, of: "web", in: "production", try definition(), by: "", at: Timestamp(1_000))
        new.begin(at: start(refunds: 5))
        _ = try world.act(as: .stranger) {
            try $0.derived.create(new, topics: new.writtenTopics.map(TopicPlan.init), password: "secret", by: $1)
        }
    }

    private func stock() throws -> DerivedTopic {
        try #require(try world.rows.derived.named("stock", of: "web", in: "production"))
    }

    private func start(refunds: Int64, clicks: Int64 = 0) -> RunStart {
        var start = RunStart()
        start.offsets = [0: refunds, Int(InputPartition(2, ofInput: 1).index): clicks]
        return start
    }

    private func loss(from start: RunStart) throws -> RestartLoss? {
        try stock().loss(byStartingAt: start, reading: definition().inputs)
    }

    private mutating func replay(from start: RunStart, accepting loss: String? = nil) throws {
        _ = try world.act(as: .stranger) {
            try $0.derived.replay("stock", from: start, accepting: loss, of: "web", in: "production", by: $1)
        }
    }

    private mutating func edit(to wanted: DerivedDefinition, from start: RunStart? = nil, accepting loss: String? = nil)
        throws
    {
        let seen = try stock()
        _ = try world.act(as: .stranger) {
            try $0.derived.edit(seen, to: wanted, startingAt: start, accepting: loss, by: $1)
        }
    }

    private mutating func set(_ settings: [String: String], of topic: String) throws {
        var edit = TopicEdit()
        edit.settings = settings
        _ = try world.act(as: .stranger) { try $0.topics.update(topic, in: "production", edit, by: $1) }
    }

    @Test("a replay that lacks deleted records needs that very loss accepted, and only once")
    mutating func deletedRecords() throws {
        let run = try stock().run
        #expect(try loss(from: start(refunds: 5)) == nil)
        let later = start(refunds: 7, clicks: 10)
        let seen = try #require(try loss(from: later))
        #expect(seen.name.hasPrefix("records:12:"))
        #expect(seen.problem.contains("2 records of pay.refunds") && seen.problem.contains("10 records of web.clicks"))
        #expect(throws: TenancyRefusal.self) { try replay(from: later) }
        #expect(throws: TenancyRefusal.self) { try replay(from: start(refunds: 8, clicks: 10), accepting: seen.name) }
        #expect(try stock().run == run)
        try replay(from: later, accepting: seen.name)
        #expect(try stock().run > run)
        #expect(try loss(from: later) == nil)
        #expect(try stock().startWarnings.count == 2)
    }

    @Test("only an erasure since the run began is a loss", arguments: [(999, false), (1_000, true)])
    func erasures(orderedAt: Int64, isLoss: Bool) throws {
        var start = start(refunds: 5)
        start.erasedAt = ["web.clicks": Timestamp(orderedAt)]
        #expect(try (loss(from: start) != nil) == isLoss)
    }

    @Test("an edit keeps the run unless it starts over, which a new input under the old name needs accepted")
    mutating func editRuns() throws {
        let run = try stock().run
        try edit(to: definition())
        #expect(try stock().run == run)
        try world.see("web.clicks", id: 999)
        #expect(throws: TenancyRefusal.self) { try edit(to: definition()) }
        let start = start(refunds: 5)
        try edit(to: definition(), from: start, accepting: loss(from: start)?.name)
        #expect(try stock().run > run)
    }

    @Test("an edit keeps the inputs, the columns of the key and the groups")
    mutating func forbiddenEdits() throws {
        let edits = try [
            definition(["pay.refunds"]), definition(["web.clicks", "pay.refunds"]), definition(keys: ["sku", "store"]),
            definition(keys: nil),
        ]
        for wanted in edits {
            let refusal = #expect(throws: TenancyRefusal.self) { try edit(to: wanted) }
            #expect("\(refusal as Any)".contains("create another derived topic"))
        }
    }

    @Test("only its query can use the state, which ends with the query")
    mutating func state() throws {
        _ = try world.act(as: .stranger) { try $0.applications.create("till", of: "web", in: "production", by: $1) }
        let rules = try world.rules(on: "web.stock-state")
        #expect(rules.contains("deny all on topic web.stock-state to web.till"))
        #expect(rules.filter { $0.hasPrefix("allow") }.allSatisfy { $0.hasSuffix(" to web.stock") })
        #expect(rules.contains("allow read on topic web.stock-state to web.stock"))
        #expect(throws: TenancyRefusal.self) {
            try world.act(as: .admin) {
                try $0.requests.requestAccess(
                    id: "state", to: "web.stock-state", for: "pay.bill", .read, in: "production", purpose: "Totals",
                    expiresAt: nil, by: $1)
            }
        }
        #expect(throws: TenancyRefusal.self) {
            try world.act(as: .stranger) { try $0.topics.delete("web.stock-state", in: "production", by: $1) }
        }
        _ = try world.act(as: .stranger) { try $0.derived.delete("stock", of: "web", in: "production", by: $1) }
        #expect(try world.topic("web.stock-state")?.state == .removing)
        #expect(try world.topic("web.stock")?.state != .removing)
    }

    @Test("its groups stay compacted, and with its team", arguments: ["web.stock", "web.stock-state"])
    mutating func keptTopics(topic: String) throws {
        #expect(throws: TenancyRefusal.self) { try world.give(topic, to: "pay") }
        #expect(throws: TenancyRefusal.self) { try set(["cleanup.policy": "compact,delete"], of: topic) }
        try set(["segment.bytes": "2000000"], of: topic)
    }

    @Test("its output keeps its mark", arguments: ["", "false"])
    mutating func keptMark(value: String) throws {
        #expect(throws: TenancyRefusal.self) { try set(["myelin.aggregate": value], of: "web.stock") }
        try set(["myelin.aggregate": "true"], of: "web.stock")
        #expect(try world.topic("web.stock")?.isAggregate == true)
    }

    @Test("the state is tiered with the output")
    mutating func tiering() throws {
        try set([KeepForEver.tierSetting: "true"], of: "web.stock")
        #expect(try world.topic("web.stock-state")?.settings[KeepForEver.tierSetting] == "true")
    }

    @Test("it stops while an input is compacted")
    mutating func compactedInput() throws {
        try set(["cleanup.policy": "compact"], of: "web.clicks")
        #expect(try world.rows.derived.obstacle(to: stock(), at: Timestamp(1))?.contains("is compacted now") == true)
    }

    @Test("its output gets a table once, with the current state and a day of history")
    mutating func table() throws {
        let output = try #require(try world.topic("web.stock"))
        let table = try #require(try world.rows.lake.table(of: output))
        #expect(table.current == true && table.retentionDays == 1 && table.infersColumns == true)
        try world.act(as: .stranger) { try $0.lake.switchOff("web.stock", in: "production", by: $1) }
        try edit(to: definition())
        let edited = try stock()
        try world.rows.decide { try $0.derived.offerTable(for: edited, inRegion: nil) }
        #expect(try world.rows.lake.table(of: output) == nil)
    }

    @Test("after a failover it is prepared again, and continues its run")
    mutating func failover() throws {
        let before = try stock()
        let query = QueryLineage(sources: [.init(topic: "pay.refunds", schema: "")], columns: [], keepsKey: false)
        try world.rows.decide {
            try $0.derivedLineage.record(query, of: before)
            try $0.derivedLineage.pause(before.id, unlessIn: "next")
        }
        let after = try stock()
        #expect(!after.isPaused && after.phase == .preparing && after.run == before.run)
        #expect(try world.rows.derivedLineage.lineage(of: "web.stock", in: "production")?.life == "next")
    }

    @Test("no derived topic is named like a state")
    mutating func name() throws { #expect(throws: TenancyRefusal.self) { try create("order-state") } }
}
