// SPDX-License-Identifier: Apache-2.0

import ConnectModel
import Primitives
import Tenancy
import TestRows
import Testing

@Suite("workers and connectors")
struct ConnectorTests {
    private var world: TenancyWorld
    private var worker = ConnectWorker(of: "pay", in: "production", url: "http://127.0.0.1:8083")

    init() throws {
        world = try .provisioned(features: [ConnectRules()])
        try register()
    }

    @discardableResult
    private mutating func register(password: String? = nil, as person: TenancyWorld.Person = .platformAdmin) throws
        -> ConnectWorker
    {
        let asked = worker
        return try world.act(as: person) { try $0.connectors.register(asked, password: password, by: $1) }
    }

    private mutating func prepareSink(_ name: String = "out", of topics: String) throws -> ConnectorParts {
        var sink = Connector(name, of: "pay", in: "production", className: "Sink", direction: .sink)
        sink.config["topics"] = topics
        return try world.act(as: .developer) {
            let earlier = try $0.find(Connector.self, sink.id)
            return try $0.connectors.prepare(
                sink, after: earlier, ConnectorWish(requestID: "r"), until: Timestamp(60_000), by: $1)
        }
    }

    @Test("only the platform registers a worker, which is not shared, and whose password goes to no other address")
    mutating func registration() throws {
        #expect(throws: TenancyRefusal.forbidden(needs: "a platform administrator")) { try register(as: .admin) }
        worker.user = "portal"
        let first = try register(password: "secret")
        let second = try register()
        #expect(second.authorization == first.authorization)
        worker.url = "http://127.0.0.1:8084"
        #expect(throws: TenancyRefusal.invalid(field: "password", "is missing", validValue: "")) { try register() }
        worker = ConnectWorker(of: "web", in: "production", url: first.url)
        #expect(throws: TenancyRefusal.self) { try register() }
    }

    @Test("a registered worker's key needs a platform administrator, also if the registration names no application")
    mutating func workerKeys() throws {
        let application = try world.act(as: .developer) {
            try $0.applications.create("connect", of: "pay", in: "production", as: .connect, by: $1)
        }
        func holders(in world: TenancyWorld) -> [TenancyWorld.Person] {
            [.developer, .admin, .platformAdmin].filter {
                (try? world.rows.connectors.requireRights(overKeysOf: application, world.account($0))) != nil
            }
        }
        #expect(holders(in: world) == [.developer, .admin, .platformAdmin])
        try world.see("pay.connect-configs", id: 50)
        #expect(holders(in: world) == [.platformAdmin])
        worker.application = application.user
        try register()
        #expect(holders(in: world) == [.platformAdmin])
        #expect(throws: TenancyRefusal.self) {
            try world.act(as: .admin) { try $0.applications.delete("pay.connect", in: "production", by: $1) }
        }
    }

    @Test("the team gets no key of a worker that has yet to start")
    mutating func keysBeforeStart() throws {
        var application = try world.act(as: .developer) {
            try $0.applications.create("connect", of: "pay", in: "production", as: .connect, by: $1)
        }
        application.createdAt = try register().registeredAt.advanced(byMilliseconds: -1)
        #expect(throws: TenancyRefusal.self) {
            try world.rows.connectors.requireRights(overKeysOf: application, world.account(.admin))
        }
    }

    @Test("a sink asks once for another team's topic, and waits until the grant is in force")
    mutating func access() throws {
        let parts = try prepareSink(of: "web.clicks, pay.orders")
        #expect(parts.connector.awaitsAccess)
        #expect(parts.access.map(\.request.topic) == ["web.clicks"])
        _ = try world.rows.decide { try $0.connectors.release(parts.connector) }
        let again = try prepareSink(of: "web.clicks")
        #expect(again.access.map(\.isNew) == [false])
        let approved = try world.act(as: .stranger) { try $0.requests.approve("r-1", reason: nil, by: $1) }
        #expect(try world.rows.connectors.missingAccess(of: parts.connector) == ["web.clicks"])
        let grant = try #require(approved.access)
        _ = try world.rows.decide { try $0.confirm(grant) }
        #expect(try world.rows.connectors.missingAccess(of: parts.connector).isEmpty)
    }

    @Test("one request changes a connector at a time, and one whose claim has passed on stores nothing")
    mutating func claims() throws {
        let first = try prepareSink(of: "pay.orders").connector
        #expect(throws: TenancyRefusal.self) { try prepareSink(of: "pay.refunds") }
        let second = try world.rows.decide(at: 60_000) { try $0.connectors.claim(first, until: Timestamp(120_000)) }
        _ = try world.rows.decide { try $0.connectors.release(first) }
        #expect(throws: TenancyRefusal.self) {
            try world.act(as: .developer) { try $0.connectors.complete(first, after: first, by: $1) }
        }
        #expect(try world.rows.find(Connector.self, first.id) == second)
    }

    @Test("an update holds a sink before the worker stops it, and is refused if it was planned for another row")
    mutating func update() throws {
        let first = try prepareSink(of: "pay.orders").connector
        _ = try world.rows.decide { try $0.connectors.release(first) }
        #expect(throws: TenancyRefusal.conflict(.outdated, "connector 'out' was changed meanwhile: save it again")) {
            try world.act(as: .developer) {
                try $0.connectors.prepare(first, after: nil, ConnectorWish(requestID: "s"), until: Timestamp(0), by: $1)
            }
        }
        let second = try prepareSink(of: "web.clicks").connector
        #expect(second.awaitsAccess && second.topics == ["pay.orders"])
    }

    @Test("a connector takes over no application, and keeps its own, its dead letters and its worker")
    mutating func parts() throws {
        #expect(throws: TenancyRefusal.self) { try prepareSink("bill", of: "pay.orders") }
        let connector = try prepareSink(of: "pay.orders").connector
        let removals: [(inout Draft, Account) throws -> Void] = [
            { _ = try $0.topics.delete("pay.out-dead-letters", in: "production", by: $1) },
            { try $0.connectors.unregisterWorker(of: "pay", in: "production", by: $1) },
            { _ = try $0.applications.delete("pay.out", in: "production", by: $1) },
            { _ = try $0.applications.move("pay.out", in: "production", to: "web", using: [], id: "m", by: $1) },
        ]
        for remove in removals { #expect(throws: TenancyRefusal.self) { try world.act(as: .platformAdmin, remove) } }
        let application = try world.act(as: .admin) { try $0.connectors.delete(connector, by: $1) }
        #expect(application?.state == .removing)
        for remove in removals.prefix(2) { try world.act(as: .platformAdmin, remove) }
    }
}
