// SPDX-License-Identifier: Apache-2.0

import Foundation
import Primitives
import Tenancy
import TestRows
import Testing

/// Team `web` has a grant for `pay.refunds`, and derives `web.big` from that.
@Suite("the rows and the rights of a derived topic")
struct DerivedTopicTests {
    private var world: TenancyWorld
    private var lastTopicID: UInt64 = 100

    init() throws {
        world = try .provisioned()
        try create("big", reading: "pay.refunds")
    }

    private func definition(_ topics: [String]) throws -> DerivedDefinition {
        let sources = try topics.map {
            DerivedSource(table: $0, topic: $0, topicID: try #require(try world.topic($0)?.topicID), schema: "{}")
        }
        return DerivedDefinition(
            query: "SELECT 1", input: sources[0], lookups: Array(sources.dropFirst()), columns: [], schema: "{}")
    }

    private mutating func create(_ name: String, reading topic: String) throws {
        let new = DerivedTopic(name, of: "web", in: "production", try definition([topic]), by: "", at: Timestamp(1))
        _ = try world.act(as: .stranger) {
            try $0.derived.create(new, topics: new.writtenTopics.map(TopicPlan.init), password: "secret", by: $1)
        }
        for topic in new.writtenTopics {
            lastTopicID += 1
            try world.see(topic, id: lastTopicID)
        }
        try world.rows.decide { try $0.derived.confirm(new, schemaID: 1) }
    }

    private mutating func edit(toRead topics: String...) throws {
        let (seen, wanted) = (try big(), try definition(topics))
        _ = try world.act(as: .stranger) { try $0.derived.edit(seen, to: wanted, by: $1) }
    }

    private func big() throws -> DerivedTopic {
        try #require(try world.rows.derived.named("big", of: "web", in: "production"))
    }

    private func obstacle() throws -> String? { try world.rows.derived.obstacle(to: big(), at: Timestamp(1)) }

    private func rights(on topic: String? = nil) throws -> [String] {
        try world.access(to: topic).rulesOfApplications.map(\.description)
            .filter { $0.hasSuffix(" to web.big") && !$0.contains("describe-configs") }
            .map { $0.replacing("allow ", with: "").replacing(" to web.big", with: "") }.sorted()
    }

    @Test("its application may use only its own topics, group and transactional ids")
    func leastPrivilege() throws {
        #expect(
            try rights() == [
                "read on group web.big.derived", "read on topic pay.refunds", "write on topic web.big",
                "write on topic web.big-dead-letters", "write on transactional-id web.big.derived.*",
            ])
    }

    private func lineage(stamping places: [Int]) -> QueryLineage {
        var query = QueryLineage(sources: [.init(topic: "pay.refunds", schema: "")], columns: [], keepsKey: false)
        query.grouping = Grouping(inputCount: 1, keys: [.init(name: "who", sources: [], copies: [])], picks: [])
        query.grouping?.subjectPlaces = places
        return query
    }

    @Test("an aggregate's masked fields stop it until an edit, which cannot take the subject out of its key")
    mutating func aggregateLineage() throws {
        let (derived, plain, stamped) = (try big(), lineage(stamping: []), lineage(stamping: [0]))
        try world.rows.decide { try $0.derivedLineage.record(stamped, of: derived) }
        #expect(throws: TenancyRefusal.self) {
            try world.rows.decide { try $0.derivedLineage.record(plain, of: derived) }
        }
        for query in [plain, stamped] {
            try world.rows.decide {
                try $0.derivedLineage.note(maskedFields: ["pay.refunds:who"], in: query, of: derived.id)
            }
            #expect((try obstacle()?.contains("pay.refunds:who") == true) == (query == stamped))
        }
        try edit(toRead: "pay.refunds")
        #expect(try obstacle() == nil)
    }

    @Test("an erasure wakes the workers of an aggregate until no live one has its groups")
    mutating func groupHolders() throws {
        let id = try big().id
        func dismiss(at now: Int64, isRepeated: Bool, in world: inout TenancyWorld) throws -> Bool {
            try world.rows.decide(at: now) { try $0.derived.dismissGroups(of: id, isRepeated: isRepeated) }
        }
        #expect(try dismiss(at: 0, isRepeated: false, in: &world) && big().erasureCount == 1)
        try world.rows.decide(at: 0) { draft in
            try draft.derived.setLease(of: "worker", milliseconds: 10)
            try draft.derived.noteGroups(of: [id], heldBy: "worker")
        }
        #expect(try !dismiss(at: 5, isRepeated: true, in: &world) && big().erasureCount == 2)
        #expect(try dismiss(at: 11, isRepeated: true, in: &world) && big().erasureCount == 2)
        try world.rows.decide(at: 5) { try $0.derived.noteGroups(of: [], heldBy: "worker") }
        #expect(try dismiss(at: 5, isRepeated: true, in: &world))
    }

    @Test("deleted input is passed only once the team has accepted all of it by name")
    mutating func loss() throws {
        func meet(_ end: Int64, in world: inout TenancyWorld, as derived: DerivedTopic) throws -> Bool {
            let jump = DerivedStatus.Jump(partition: 0, from: Offset(1), to: Offset(end))
            return try world.rows.decide { try $0.derived.changeStatus(of: derived) { $0.meet(jump) } }?.allows(jump)
                == true
        }
        func accept(_ name: String, in world: inout TenancyWorld) throws -> DerivedTopic {
            try world.act(as: .stranger) {
                try $0.derived.acceptLoss(named: name, for: "big", of: "web", in: "production", by: $1)
            }
        }
        var derived = try big()
        #expect(try !meet(5, in: &world, as: derived))
        let condition = try world.rows.derived.condition(of: derived, at: Timestamp(1))
        let loss = try #require(condition.loss)
        #expect(condition.state == .stopped && loss.name.hasPrefix("records:4:"))
        #expect(throws: TenancyRefusal.self) { try accept("records:4:other", in: &world) }
        derived = try accept(loss.name, in: &world)
        #expect(try meet(5, in: &world, as: derived))
        #expect(try world.rows.derived.status(of: derived).openLoss == nil)

        #expect(try !meet(9, in: &world, as: derived), "the loss has grown")
        var status = try world.rows.derived.status(of: derived)
        status.forgetGaps(besides: [0: Offset(1)])
        #expect(status.openLoss?.name.hasPrefix("records:8:") == true)
        status.forgetGaps(besides: [0: Offset(9)])
        #expect(status.openLoss == nil)
    }

    @Test("after a truncation of its input, a query goes back at once, and stops until the team has accepted the loss")
    mutating func truncation() throws {
        let derived = try big()
        let jump = DerivedStatus.Jump(partition: 0, from: Offset(9), to: Offset(6))
        _ = try world.rows.decide { try $0.derived.changeStatus(of: derived) { $0.meet(jump) } }
        var status = try world.rows.derived.status(of: derived)
        status.forgetGaps(besides: [0: Offset(6)])
        let loss = try #require(status.openLoss)
        #expect(status.allows(jump) && loss.hasTruncation && loss.name.hasPrefix("records:3:"))
        _ = try world.act(as: .stranger) {
            try $0.derived.acceptLoss(named: loss.name, for: "big", of: "web", in: "production", by: $1)
        }
        status = try world.rows.derived.status(of: derived)
        #expect(status.jumps == [jump])
        status.meet(jump)
        #expect(status.openLoss == nil)
        status.meet(DerivedStatus.Jump(partition: 0, from: Offset(9), to: Offset(2)))
        #expect(status.openLoss != nil)
    }

    @Test("a running query is failing while its records become dead letters or wait, and its team is told")
    mutating func health() throws {
        let derived = try big()
        try world.rows.decide {
            try $0.derived.setLease(of: "w", milliseconds: 9_000_000)
        }
        func expect(_ state: FlowHealth.State, by group: GroupStatus?, in world: inout TenancyWorld) throws {
            try world.rows.decide(at: 400_000) { try $0.derived.judge(derived.id, by: group) }
            let condition = try world.rows.derived.condition(of: derived, at: Timestamp(400_000))
            #expect(try world.rows.derived.health(of: derived, in: condition).state == state)
            let counts = try world.rows.notices.failingFlowCounts(at: Timestamp(400_000))
            #expect(counts["derived.failing"] == (state == .failing ? 1 : 0))
        }
        for (failed, state) in [(Int64(10), FlowHealth.State.failing), (0, .healthy)] {
            _ = try world.rows.decide {
                try $0.derived.changeStatus(of: derived) {
                    $0.reports["w"] = .init(revision: derived.revision, state: .running)
                    $0.outcomes = RecentOutcomes.adding(10, failed: failed, to: $0.outcomes)
                }
            }
            try expect(state, by: nil, in: &world)
        }
        func group(lag: Int64, at time: Int64) -> GroupStatus {
            let input = TopicLag(
                "pay.refunds", [PartitionLag(0, committed: 9 - lag, end: 9, lag: lag, lagMilliseconds: 0)])
            return GroupStatus(
                derived.group, in: "production", state: "Empty", members: [], topics: [input], at: Timestamp(time))
        }
        var stuck = group(lag: 4, at: 400_000)
        try expect(.healthy, by: stuck, in: &world)
        stuck.follow(group(lag: 4, at: 50_000))
        try expect(.failing, by: stuck, in: &world)
        // A portal that has just started knows nothing better.
        try expect(.failing, by: group(lag: 4, at: 400_000), in: &world)
        try expect(.healthy, by: group(lag: 0, at: 400_000), in: &world)
    }

    @Test("its right narrows and ends with its team's grant")
    mutating func followsGrant() throws {
        _ = try world.act(as: .admin) { try $0.grants.mask(request: "done", reason: nil, by: $1) }
        #expect(try rights(on: "pay.refunds") == ["read-masked on topic pay.refunds"])
        #expect(try obstacle() == nil)
        _ = try world.act(as: .admin) { try $0.requests.revoke("done", reason: nil, by: $1) }
        #expect(try rights(on: "pay.refunds").isEmpty)
        #expect(try obstacle()?.contains("no grant") == true)
    }

    @Test("neither an open request nor a member's own access lets the team read")
    mutating func personalAccess() throws {
        _ = try world.act(as: .stranger) {
            try $0.requests.requestAccess(
                id: "own", to: "pay.orders", for: nil, .read, in: "production", purpose: "SQL", expiresAt: nil, by: $1)
        }
        _ = try world.act(as: .admin) { try $0.requests.approve("own", reason: nil, by: $1) }
        #expect(throws: TenancyRefusal.forbidden(needs: "a grant of team web to read 'pay.orders'")) {
            try create("other", reading: "pay.orders")
        }
    }

    @Test("its right to read ends with the grant of its team")
    mutating func expiry() throws {
        try world.grant(until: 5_000)
        try create("other", reading: "pay.orders")
        #expect(try world.ends(of: "web.other") == ["describe-configs until 5000", "read until 5000"])
        #expect(try world.ends(of: "web.other", at: 5_000).isEmpty)
    }

    @Test("a later topic of the same name is neither read nor written", arguments: ["pay.refunds", "web.big"])
    mutating func namesake(topic: String) throws {
        try world.see(topic, id: 999)
        #expect(try rights(on: topic).isEmpty)
        #expect(try obstacle()?.contains("'\(topic)' was deleted") == true)
    }

    @Test("it cannot write or reshape an output that was handed over")
    mutating func handover() throws {
        try world.give("web.big", to: "pay")
        #expect(try rights(on: "web.big").isEmpty)
        #expect(try obstacle()?.contains("belongs to team pay") == true)
        #expect(throws: TenancyRefusal.self) { try edit(toRead: "pay.refunds") }
    }

    @Test("an edit can neither close a cycle nor change the input")
    mutating func cycle() throws {
        try create("next", reading: "web.big")
        let message = "would read its own output, in the cycle web.big → web.next → web.big"
        #expect(throws: TenancyRefusal.invalid(field: "query", message, validValue: "")) {
            try edit(toRead: "pay.refunds", "web.next")
        }
        #expect(throws: TenancyRefusal.self) { try edit(toRead: "web.clicks") }
    }

    @Test("an edit cannot bring a confidential source to the output's readers")
    mutating func confidentialLookup() throws {
        var secret = TopicEdit()
        secret.classification = .confidential
        _ = try world.act(as: .stranger) { try $0.topics.update("web.clicks", in: "production", secret, by: $1) }
        _ = try world.act(as: .admin) {
            try $0.requests.requestAccess(
                id: "out", to: "web.big", for: "pay.bill", .read, in: "production", purpose: "Totals", expiresAt: nil,
                by: $1)
        }
        _ = try world.act(as: .stranger) { try $0.requests.approve("out", reason: nil, by: $1) }
        #expect(throws: TenancyRefusal.self) { try edit(toRead: "pay.refunds", "web.clicks") }
        _ = try world.act(as: .stranger) { try $0.requests.revoke("out", reason: nil, by: $1) }
        try edit(toRead: "pay.refunds", "web.clicks")
    }

    @Test("a portal that has prepared an earlier query does not confirm a later one")
    mutating func lateConfirmation() throws {
        let earlier = try big()
        try edit(toRead: "pay.refunds", "web.clicks")
        try world.rows.decide { try $0.derived.confirm(earlier, schemaID: 1) }
        #expect(try big().phase == .preparing)
        #expect(try big().run == earlier.run)
    }

    @Test("its application cannot get the team's rights, and ends with it")
    mutating func deletion() throws {
        #expect(throws: TenancyRefusal.self) {
            try world.act(as: .stranger) {
                try $0.applications.setProgram(.client, of: "web.big", in: "production", by: $1)
            }
        }
        #expect(throws: TenancyRefusal.self) {
            try world.act(as: .platformAdmin) {
                try $0.applications.move("web.big", in: "production", to: "pay", using: [], id: "move", by: $1)
            }
        }
        let derived = try big()
        _ = try world.act(as: .stranger) { try $0.derived.delete("big", of: "web", in: "production", by: $1) }
        #expect(try rights().isEmpty)
        #expect(try world.rows.derived.password(of: derived) == nil)
        #expect(try world.topic("web.big") != nil)
    }

    @Test("its first stored form stays readable")
    func storedForm() throws {
        let id = String(decoding: try JSONEncoder().encode(TopicID(high: 1, low: 2)), as: UTF8.self)
        let sample = """
            {"changedAt":2,"changedBy":"a","createdAt":1,"createdBy":"a","environment":"production","isPaused":false,
            "name":"big","phase":"ready","revision":3,"run":2,"schemaID":7,"tenant":"web","writtenIDs":{"web.big":\(id)},
            "definition":{"columns":[{"name":"id","type":"BIGINT"}],"key":"id","lookups":[],"query":"FROM a.b",
            "schema":"{}","input":{"schema":"{}","table":"a.b","topic":"a.b","topicID":\(id)}}}
            """
        let derived = try JSONDecoder().decode(DerivedTopic.self, from: Data(sample.utf8))
        #expect(derived.isRunnable)
        #expect(derived.definition.key == "id")
        #expect(derived.schemaID == 7)
    }

    @Test("an earlier release refuses to read its application")
    func earlierRelease() throws {
        struct Released: Decodable { let declaredProgram: Program? }
        let stored = try JSONEncoder().encode(world.rows.find(ClientApplication.self, big().id))
        #expect(try JSONDecoder().decode(ClientApplication.self, from: stored).isDerived)
        #expect(throws: DecodingError.self) { try JSONDecoder().decode(Released.self, from: stored) }
    }
}
