// SPDX-License-Identifier: Apache-2.0

import ConnectModel
import Primitives
import Tenancy
import TestRows
import Testing

@Suite("sinks as copies")
struct SinkTests {
    /// The worker of `web` has a sink that names two topics of `pay`, and a grant for one of them.
    private static func world() throws -> (TenancyWorld, ConnectorStatus) {
        var world = try TenancyWorld(features: [ConnectRules()])
        for (number, name) in ["orders", "refunds"].enumerated() {
            var topic = try #require(try world.rows.find(OwnedTopic.self, "production/pay.\(name)"))
            topic.topicID = TopicID(high: 1, low: UInt64(number))
            try world.rows.decide { $0.put(topic) }
        }
        var status = ConnectorStatus("out", of: "web", in: "production", worker: "web.shop", isRegistered: false)
        status.direction = .sink
        status.topics = ["pay.orders", "pay.refunds"]
        try world.rows.decide { $0.put(status) }
        return (world, status)
    }

    private static func plan(in world: TenancyWorld) throws -> SinkPlan {
        try #require(try world.rows.sinks.plans(in: "production").first)
    }

    @Test("a sink is announced only for topics that it can read, and a cluster that takes over learns its history")
    func history() throws {
        var (world, status) = try Self.world()
        let first = try Self.plan(in: world)
        #expect(first.name == "web.shop.out" && first.demand?.topics.keys.sorted() == ["pay.refunds"])
        try world.rows.decide {
            try $0.sinks.open(first)
            try $0.sinks.note(first, reading: ["pay.refunds"], refusals: [:], by: "old", query: "")
        }
        #expect(try Self.plan(in: world).isKnown(to: "old"))
        #expect(try !Self.plan(in: world).isKnown(to: "new"))
        try world.rows.decide { $0.delete(status) }
        let last = try Self.plan(in: world)
        #expect(last.demand == nil && last.formerTopics(for: "old", reading: [], refusals: [:]).isEmpty)
        #expect(last.formerTopics(for: "new", reading: [], refusals: [:]) == ["pay.refunds"])
    }

    @Test("a sink writes to the system that its worker reports, even if the portal has not stored that change")
    func reportedSystem() throws {
        var world = try TenancyWorld(features: [ConnectRules()])
        let worker = ConnectWorker(of: "web", in: "production", url: "https://connect:8083")
        var sink = Connector("out", of: "web", in: "production", className: "a.Plugin", direction: .sink)
        sink.system = ExternalSystem(config: ["connector.class": "a.Plugin", "connection.url": "mongodb://old"])
        var status = ConnectorStatus("out", of: "web", in: "production", worker: nil, isRegistered: true)
        status.system = ExternalSystem(config: ["connector.class": "a.Plugin", "connection.url": "mongodb://new"])
        try world.rows.decide {
            $0.put(worker)
            $0.put(sink)
        }
        _ = try world.rows.decide { try $0.connectors.record([status], from: worker, askedAt: $0.now) }
        #expect(try world.rows.sinks.flows(of: "web", in: "production").first?.system?.description == "MongoDB new")
    }

    @Test("a refused sink that cannot be held back counts as a copy, and the topic's owner is told")
    func breach() throws {
        var world = try Self.world().0
        let plan = try Self.plan(in: world)
        let refusals = ["pay.refunds": "it is abroad"]
        #expect(plan.formerTopics(for: "c", reading: [], refusals: refusals) == ["pay.refunds"])
        try world.rows.decide {
            try $0.sinks.open(plan)
            try $0.sinks.note(plan, reading: [], refusals: refusals, by: "c", query: "")
        }
        let told = try world.rows.all(Notice.self, where: "type", is: "sink.refused").map(\.audience)
        #expect(Set(told) == [.team("web"), .admins(of: "pay"), .platform])
    }

    @Test(
        "a system has nothing of its URL's secrets",
        arguments: [
            ("mongodb://ann:secret@a:1,b:2/secret?x=secret", "MongoDB a:1"), ("mongodb://ann:se@cret@a", "MongoDB a"),
            ("mongodb://secret:12/cret@a", "MongoDB"), ("mongodb://secret@", "MongoDB"),
            ("jdbc:postgresql://db/shop?password=secret", "PostgreSQL db:5432/shop"),
            ("jdbc:postgresql://db/shop?password=a@secret", "PostgreSQL"),
            ("jdbc:sqlserver://db;password=secret", "SQL Server db:1433"), ("${env:SECRET_URL}", "Plugin"),
        ])
    func secrets(url: String, shown: String) {
        #expect(ExternalSystem(config: ["connector.class": "a.Plugin", "connection.url": url])?.description == shown)
    }
}
