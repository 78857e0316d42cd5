// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import Ledger
import PortalAPI
import PortalService
import Primitives
import RowStore
import Tenancy
import TestNode
import Testing
import WireProtocol

@Suite("the reconciliation of a cluster with the rows", .timeLimit(.minutes(5)))
struct ReconciliationTests {
    private static let role = "myelin-team-web"

    /// Gives team `web` an application and a topic.
    private func fill(_ portal: TestPortal, by root: Account) async throws {
        try await portal.decideOnShop(by: root)
        try await portal.store.change {
            _ = try $0.topics.create(TopicPlan(name: "clicks"), of: "web", in: "production", by: root)
        }
        try await portal.provision()
    }

    private func deniedPrincipals(_ portal: TestPortal) async throws -> [String] {
        try await portal.node.client.accessRules(.with { $0.permission = "deny" }).rules.map(\.principal)
            .filter { $0 != "User:ANONYMOUS" }
    }

    @Test("a round repairs the rules and the members that an operator has taken from a team's role")
    func repair() async throws {
        try await TestPortal.with { portal, root in
            try await fill(portal, by: root)
            let (client, round) = (portal.node.client, portal.worker.rounds(of: .reconciliation))
            try await round()
            try await client.alterAccess(removing: [.with { $0.principal = "Role:\(Self.role)" }])
            try await client.alterRole(Self.role, removing: ["web.shop"])
            try await round()
            #expect(try await deniedPrincipals(portal) == ["Role:\(Self.role)"])
            #expect(try await client.user(named: "web.shop")?.roles == [Self.role])
            #expect(
                try await portal.rows(AccessRepair.self).map(\.id) == [
                    "production/\(Self.role)", "production/web.shop",
                ])
        }
    }

    @Test("a round gives the rules of a grant their end, and that is no repair")
    func expiry() async throws {
        try await TestPortal.with { portal, root in
            try await fill(portal, by: root)
            let (client, end) = (portal.node.client, portal.service.clock.now.advanced(byMilliseconds: 86_400_000))
            func rules() async throws -> [Admin.AccessRule] {
                try await client.accessRules(
                    .with { ($0.principal, $0.resourceName) = ("User:web.shop", "pay.orders") }
                )
                .rules
            }
            _ = try await portal.service.requests.requestAccess(
                to: "pay.orders", for: "web.shop", .read, in: nil, purpose: "Totals", expiresAt: end, by: root)
            var endless = try await rules()
            #expect(endless.map(\.expiresAt) == [end, end])
            // This is what a cluster has after its metadata level was raised.
            for index in endless.indices { endless[index].expiresAt = nil }
            try await client.alterAccess(adding: endless)
            try await portal.run(.reconciliation)
            #expect(try await rules().map(\.expiresAt) == [end, end])
            #expect(try await portal.rows(AccessRepair.self).isEmpty)
        }
    }

    @Test("the cluster ends a grant while no job of the portal runs")
    func expiryWithoutJobs() async throws {
        try await TestPortal.with { portal, root in
            try await fill(portal, by: root)
            let end = portal.service.clock.now.advanced(byMilliseconds: 3_000)
            _ = try await portal.service.requests.requestAccess(
                to: "pay.orders", for: "web.shop", .read, in: nil, purpose: "Totals", expiresAt: end, by: root)
            while try await portal.resources(of: "web.shop").contains("pay.orders") {
                try await Task.sleep(for: .milliseconds(100))
            }
            try await portal.run(.reconciliation)
            #expect(try await !portal.resources(of: "web.shop").contains("pay.orders"))
            #expect(try await portal.rows(AccessRepair.self).isEmpty)
        }
    }

    @Test("an application's copies of its team's rules move to the role, and that is no repair")
    func migration() async throws {
        try await TestPortal.with { portal, root in
            try await fill(portal, by: root)
            let (client, ofRole) = (portal.node.client, Admin.AccessRule.with { $0.principal = "Role:\(Self.role)" })
            var copies = try await client.accessRules(ofRole).rules
            for index in copies.indices { copies[index].principal = "User:web.shop" }
            try await client.alterAccess(adding: copies, removing: [ofRole])
            try await client.alterRole(Self.role, removing: ["web.shop"])
            #expect(try await deniedPrincipals(portal) == ["User:web.shop"])
            try await portal.run(.reconciliation)
            #expect(try await deniedPrincipals(portal) == ["Role:\(Self.role)"])
            #expect(try await portal.rows(AccessRepair.self).isEmpty)
        }
    }

    @Test("masks return although a policy refuses the classification, and the job fails until the policy is gone")
    func refusedProtection() async throws {
        try await TestPortal.with { portal, root in
            let (client, round) = (portal.node.client, portal.worker.rounds(of: .reconciliation))
            let (classification, masks) = ("myelin.classification", "myelin.masked.fields")
            func value(of name: String, in topic: String) async throws -> String? {
                try await client.alterTopic(topic, validateOnly: true).configs.first { $0.name == name }?.value
            }
            func alter(_ topic: String, _ settings: [String: String]) async throws {
                let configs = settings.map { name, value in
                    Admin.ConfigAlteration.with { ($0.name, $0.operation, $0.value) = (name, .set, value) }
                }
                _ = try await client.alterTopic(topic, configs: configs)
            }
            try await portal.decideOnShop(by: root)
            for name in ["cards", "people"] {
                try await portal.store.change { draft in
                    var plan = TopicPlan(name: name)
                    plan.classification = .personal
                    plan.maskedFields = ["email"]
                    _ = try draft.topics.create(plan, of: "pay", in: "production", by: root)
                }
            }
            try await portal.provision()
            try await portal.run(.health)
            try await round()

            var policy = Admin.TopicPolicy()
            policy.name = "classes"
            policy.rules = [Admin.PolicyRule.with { ($0.subject, $0.constraint) = (classification, "open|internal") }]
            try await client.alterPolicies(setting: [policy])
            try await alter("pay.cards", [classification: "internal", masks: "other"])
            for _ in 0..<3 {
                await #expect(throws: (any Error).self) { try await round() }
                #expect(try await value(of: masks, in: "pay.cards") == "other,email")
                portal.pass(seconds: 25)
            }
            #expect(portal.service.platform.health.map(\.state) == [.degraded])

            try await alter("pay.people", [masks: "other"])
            await #expect(throws: (any Error).self) { try await round() }
            #expect(try await value(of: masks, in: "pay.people") == "other,email")

            try await client.alterPolicies(removing: [policy.name])
            portal.pass(seconds: 30)
            try await round()
            #expect(try await value(of: classification, in: "pay.cards") == "personal")
        }
    }

    @Test("a job that keeps failing shows in the health, in the doctor and in a notice, until it works again")
    func failing() async throws {
        try await TestPortal.with { portal, root in
            // No release of the portal can read this row.
            func store(_ document: String?) async throws {
                let row = TableChange.Row(kind: Payer.kind, id: "pay", document: document)
                try await portal.store.table.change { _ in (TableChange([row]), ()) }
            }
            func notices() async throws -> [NoticeType] { try await portal.service.notices.list(for: root).map(\.type) }
            let (job, watch) = (portal.worker.rounds(of: .payers), portal.worker.rounds(of: .failingJobs))
            try await store("{}")
            for _ in 0..<3 {
                #expect(portal.service.platform.health.map(\.state) == [.healthy])
                await #expect(throws: DecodingError.self) { try await job() }
                portal.pass(seconds: 25)
            }
            try await watch()
            #expect(portal.service.platform.health.map(\.state) == [.degraded])
            #expect(try await notices() == [.jobFailing])
            #expect(try await portal.node.client.doctor().findings.contains { $0.subject == "portal job payers" })
            try await store(nil)
            try await job()
            try await watch()
            #expect(portal.service.platform.health.map(\.state) == [.healthy])
            #expect(try await notices().isEmpty)
        }
    }
}
