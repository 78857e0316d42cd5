// SPDX-License-Identifier: Apache-2.0

import ClusterSecurity
import Primitives
import Tenancy
import TestRows
import Testing

@Suite("the storage topics of a Connect worker")
struct WorkerTests {
    private static let configs = "pay.cdc-configs"
    private static let names = WorkerTopic.names(of: "pay.cdc")
    private var world: TenancyWorld

    init() throws { world = try .provisioned() }

    @discardableResult
    private mutating func create(as program: Program = .debezium, by person: TenancyWorld.Person = .developer) throws
        -> ClientApplication
    {
        try world.act(as: person) {
            try $0.applications.create("cdc", of: "pay", in: "production", as: program, by: $1)
        }
    }

    /// A worker as earlier releases have stored it.
    private mutating func createReleasedWorker() throws -> ClientApplication {
        var application = try create(as: .client)
        application.program = .connect
        try world.rows.decide { $0.put(application) }
        return application
    }

    private mutating func see(_ names: [String]) throws {
        for (index, name) in names.enumerated() { try world.see(name, id: UInt64(50 + index)) }
    }

    private mutating func deleteWorker() throws {
        let deleted = try world.act(as: .admin) { try $0.applications.delete("pay.cdc", in: "production", by: $1) }
        _ = try world.rows.decide { try $0.confirm(deleted) }
        for row in try world.rows.workers.topics(of: deleted) { _ = try world.rows.decide { try $0.confirm(row) } }
    }

    private func readers(of topic: String = configs) throws -> [String] {
        let entries = try world.access().rulesOfApplications.map(\.entry).filter {
            $0.pattern.kind == .topic && [.all, .read].contains($0.operation) && topic.hasPrefix($0.pattern.name)
        }
        return Dictionary(grouping: entries, by: \.principal.name)
            .filter { $0.value.allSatisfy { $0.permission == .allow } }.keys.sorted()
    }

    /// Every way to share the topic's records.
    private var sharings: [(inout Draft, Account) throws -> Void] {
        [
            {
                _ = try $0.requests.requestAccess(
                    id: "grant", to: Self.configs, for: "web.shop", .read, in: "production", purpose: "Totals",
                    expiresAt: nil, by: $1)
            },
            {
                _ = try $0.regions.requestCopy(
                    id: "copy", of: Self.configs, in: "production",
                    along: RegionRoute(to: "far", region: "us-east", link: "home"), purpose: "Totals", by: $1)
            },
            {
                _ = try $0.products.create(
                    "cdc", of: "pay", in: "production", ProductEdit(topics: [Self.configs]), by: $1)
            },
            { _ = try $0.lake.switchOn(Self.configs, in: "production", lagSeconds: nil, by: $1) },
        ]
    }

    @Test("only the worker reads them: before they exist and after a hand-over, and nobody after its deletion")
    mutating func life() throws {
        try create()
        for name in Self.names { #expect(try readers(of: name) == ["pay.cdc"]) }
        #expect(try world.access(of: "pay.bill").rules.isSuperset(of: world.access(to: Self.configs).rules))
        try see(Self.names)
        try world.give(Self.configs, to: "web")
        #expect(try readers() == ["pay.cdc"])
        try deleteWorker()
        try create(as: .client)
        for name in Self.names { #expect(try readers(of: name).isEmpty) }
        #expect(try world.rows.workers.unused(in: "production").isEmpty)
    }

    @Test("a worker keeps them through two moves")
    mutating func moves() throws {
        try create()
        try see(Self.names)
        try world.act(as: .platformAdmin) { try $0.tenants.create("new", by: $1) }
        for (user, tenant) in [("pay.cdc", "web"), ("web.cdc", "new")] {
            try world.act(as: .platformAdmin) {
                try $0.applications.move(
                    user, in: "production", to: tenant, using: [(Self.configs, .read)], id: tenant, by: $1)
            }
            #expect(try readers().contains("\(tenant).cdc"))
        }
    }

    @Test("not even a platform administrator shares them")
    mutating func refusals() throws {
        try create()
        try see(Self.names)
        let refusal = try #require(try world.rows.workers.storage(Self.configs, in: "production")).refusal
        for share in sharings { #expect(throws: refusal) { try world.act(as: .platformAdmin, share) } }
    }

    @Test("a worker of an earlier release keeps JSON, and all sharing of its topics ends")
    mutating func upgrade() throws {
        try see(Self.names)
        for share in sharings { try world.act(as: .platformAdmin, share) }
        #expect(try readers() == ["pay.bill", "web.shop"])
        let worker = try createReleasedWorker()
        try world.rows.migrate()
        #expect(try readers() == ["pay.cdc"])
        #expect(try ["grant", "copy"].map { try world.request($0)?.state } == [.revoked, .revoked])
        #expect(try world.rows.lake.entry("production/\(Self.configs)") == nil)
        #expect(try world.rows.products.list(ofTopic: Self.configs, in: "production").isEmpty)
        #expect(try world.rows.workers.converter(of: worker) == .json)
        try deleteWorker()
        let again = try create()
        #expect(try world.rows.workers.converter(of: again) == .json)
        #expect(try readers() == ["pay.cdc"])
    }

    @Test("a team cannot hide a topic by naming a worker after it")
    mutating func hiding() throws {
        try see(["pay.cdc-configs"])
        #expect(throws: TenancyRefusal.self) { try create(by: .platformAdmin) }
        try see(Self.names)
        #expect(throws: TenancyRefusal.self) { try create(by: .admin) }
        try create(as: .client)
        func promote(_ draft: inout Draft, _ account: Account) throws {
            _ = try draft.applications.setProgram(.connect, of: "pay.cdc", in: "production", by: account)
        }
        #expect(throws: TenancyRefusal.self) { try world.act(as: .admin, promote) }
        try world.act(as: .platformAdmin, promote)
        #expect(try readers() == ["pay.cdc"])
    }

    @Test("a lone topic that happens to have such a name stays a team's data after the upgrade")
    mutating func namesake() throws {
        try world.see("pay.cdc-status", id: 40)
        _ = try createReleasedWorker()
        try world.rows.migrate()
        try see([Self.configs, "pay.cdc-offsets"])
        #expect(try readers(of: "pay.cdc-status") == ["pay.bill", "pay.cdc"])
    }

    @Test("an operator's mirror and the records that a failback has set aside are storage too")
    mutating func copies() throws {
        try create()
        let mirror = TopicMirror(
            "eu.\(Self.configs)", in: "far", region: "", link: "home", of: Self.configs, id: nil, inCluster: "c",
            environment: "production")
        try world.rows.decide { try $0.regions.note(mirror) }
        #expect(
            try world.rows.workers.unreserved(among: [mirror.name, "eu.pay.order-status"], in: "far") == [mirror.name])
        #expect(try world.rows.workers.storage("\(Self.configs).unmirrored", in: "production")?.worker == "pay.cdc")
    }

    @Test("the names are free again when neither worker nor topic is left")
    mutating func release() throws {
        try create()
        let denials = try world.access(to: Self.configs).rules
        try deleteWorker()
        try world.rows.decide { try $0.workers.release(Self.names, in: "production") }
        #expect(
            try AccessDrift(of: denials, from: world.access()).surplus.map(\.description) == [
                "deny all on topic pay.cdc-configs to pay.bill"
            ])
    }

    // MARK: Names that the portal has not handed out

    private mutating func recognize(
        _ name: String = configs, writers: Set<String>, readers: Set<String> = [], workers: Set<String> = []
    ) throws {
        let id = try #require(try world.rows.find(OwnedTopic.self, "production/\(name)")?.topicID)
        let users = StorageUsers(writers: writers, readers: readers)
        _ = try world.rows.decide {
            try $0.workers.recognize(name, id: id, in: "production", usedBy: users, workers: workers)
        }
    }

    private mutating func assign(_ name: String = configs, to users: [String], by person: TenancyWorld.Person) throws {
        _ = try world.act(as: person) { try $0.workers.assign(name, in: "production", to: users, by: $1) }
    }

    private mutating func open(by person: TenancyWorld.Person) throws {
        _ = try world.act(as: person) { try $0.workers.open(Self.configs, in: "production", by: $1) }
    }

    @Test("a recognized topic loses nothing, not even to a new worker of its name, and only the platform opens it")
    mutating func withholding() throws {
        try create(as: .client)
        try see([Self.configs])
        for share in sharings { try world.act(as: .platformAdmin, share) }
        try recognize(writers: ["pay.cdc"], readers: ["pay.bill", "web.shop"])
        #expect(try readers() == ["pay.cdc"])
        _ = try world.act(as: .admin) {
            try $0.applications.setProgram(.connect, of: "pay.cdc", in: "production", by: $1)
        }
        try world.rows.migrate()
        let table = try #require(try world.rows.lake.entry("production/\(Self.configs)"))
        #expect(try world.rows.lake.reasonToWithhold(table, inRegion: nil)?.contains("storage topic") == true)
        let product = try #require(try world.rows.products.list(ofTopic: Self.configs, in: "production").first)
        #expect(try world.rows.products.topics(of: product).map(\.name) == [Self.configs])

        #expect(throws: TenancyRefusal.self) { try open(by: .admin) }
        try open(by: .platformAdmin)
        try recognize(writers: ["pay.cdc"])
        try world.rows.migrate()
        #expect(try readers() == ["pay.bill", "pay.cdc", "web.shop"])
        #expect(try world.rows.lake.reasonToWithhold(table, inRegion: nil) == nil)
    }

    @Test("the writers keep a recognized topic, and the team's readers that are workers or may be")
    mutating func followers() throws {
        try create(as: .client)
        try see(["pay.group", "pay.crashed", "pay.orphan"])
        try recognize(
            "pay.group", writers: ["pay.cdc"], readers: ["pay.bill", "web.shop"], workers: ["pay.bill", "web.shop"])
        #expect(try world.rows.workers.storage("pay.group", in: "production")?.users == ["pay.bill", "pay.cdc"])
        try recognize("pay.crashed", writers: [""], readers: ["pay.cdc"])
        #expect(try readers(of: "pay.crashed") == ["pay.cdc"])
        try recognize("pay.orphan", writers: [])
        #expect(try readers(of: "pay.orphan").isEmpty)
        try assign("pay.orphan", to: ["pay.cdc"], by: .admin)
        #expect(try readers(of: "pay.orphan") == ["pay.cdc"])
    }

    @Test("records that a sender could have forged withhold nothing, even after the sender is deleted")
    mutating func senders() throws {
        let name = "pay.clicks"
        try see([name, "pay.state"])
        let sender = try world.act(as: .developer) {
            try $0.applications.create("page", of: "pay", in: "production", sender: Sender(topic: name), by: $1)
        }
        try recognize(name, writers: ["pay.page", "pay.bill"])
        try world.rows.decide { $0.delete(sender) }
        try recognize(name, writers: ["pay.page"])
        #expect(try world.rows.workers.storage(name, in: "production") == nil)
        try assign(name, to: ["pay.bill"], by: .platformAdmin)
        #expect(try world.rows.workers.storage(name, in: "production")?.users == ["pay.bill"])

        // Another team's sender counts only with a grant.
        _ = try world.act(as: .platformAdmin) {
            try $0.applications.create("page", of: "web", in: "production", sender: Sender(topic: "pay.state"), by: $1)
        }
        try recognize("pay.state", writers: ["pay.bill"])
        #expect(try world.rows.workers.storage("pay.state", in: "production")?.users == ["pay.bill"])
    }

    @Test("a team names its own workers, and only for a topic that it does not share")
    mutating func naming() throws {
        try see([Self.configs, "pay.state"])
        for users in [[], ["web.shop"], ["pay.nobody"]] {
            #expect(throws: TenancyRefusal.self) { try assign("pay.state", to: users, by: .admin) }
        }
        try assign("pay.state", to: ["pay.bill"], by: .admin)
        try create(as: .client)
        #expect(try readers(of: "pay.state") == ["pay.bill"])
        try world.act(as: .platformAdmin, sharings[0])
        #expect(throws: TenancyRefusal.self) { try assign(to: ["pay.cdc"], by: .admin) }
        try assign(to: ["web.shop"], by: .platformAdmin)
        #expect(throws: TenancyRefusal.self) { try assign(to: ["pay.cdc"], by: .admin) }
    }

    @Test("later mirrors of a withheld topic, and their mirrors, are withheld and opened with it")
    mutating func laterMirrors() throws {
        let name = "pay.state"
        try see([name])
        try assign(name, to: ["pay.bill"], by: .admin)
        for (source, target) in [("production", "far"), ("far", "farther")] {
            let id = try world.rows.find(OwnedTopic.self, OwnedTopic.id(source, name))?.topicID
            let mirror = TopicMirror(
                name, in: target, region: "", link: "home", of: name, id: id, inCluster: source, environment: source)
            try world.rows.decide { try $0.catalogue.add(name, id: id, owner: nil, in: target) }
            try world.rows.decide { try $0.regions.note(mirror) }
            #expect(try world.rows.workers.storage(name, in: target)?.withheldFor == ["pay.bill"])
        }
        _ = try world.act(as: .platformAdmin) { try $0.workers.open(name, in: "production", by: $1) }
        #expect(try world.rows.workers.storage(name, in: "farther") == nil)
    }

    @Test("nobody opens a reserved name, or gives it to another application")
    mutating func reservedNames() throws {
        try create()
        try see(Self.names)
        #expect(throws: TenancyRefusal.self) { try open(by: .platformAdmin) }
        #expect(throws: TenancyRefusal.self) { try assign(to: ["pay.bill"], by: .platformAdmin) }
        try recognize(writers: ["pay.bill"])
        #expect(try readers() == ["pay.cdc"])
    }

    @Test("a new worker's file has Avro, also while the registry does not answer")
    mutating func settings() throws {
        let worker = try create()
        let converter = try world.rows.workers.converter(of: worker)
        let file = try #require(ProgramSettings(for: worker, clientConfig: [:], demanded: [:], converter: converter))
        #expect(file.text.contains("\nvalue.converter=io.confluent.connect.avro.AvroConverter\n"))
        #expect(file.text.contains("\nvalue.converter.schema.registry.url=REGISTRY_URL\n"))
        #expect(file.text.contains("\nvalue.converter.replace.null.with.default=false\n"))
    }
}
