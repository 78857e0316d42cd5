// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import PortalService
import Tenancy
import TestNode
import Testing
import WireProtocol

@Suite("the ACLs that keep guests out of what teams own", .timeLimit(.minutes(5)))
struct ReservationTests {
    @Test("a team's names are closed from its creation until its name is freed")
    func lifetime() async throws {
        try await TestPortal.with { portal, root in
            let tenants = portal.service.tenants
            _ = try await tenants.create("shop", by: root)
            let reserved = try await portal.resources(of: "ANONYMOUS")
            #expect(reserved == Set(NameClaim.all(of: "shop").map(\.name) + ["_schemas"]))
            try await tenants.delete("shop", by: root)
            try await portal.worker.rounds(of: .reconciliation)()
            #expect(try await portal.resources(of: "ANONYMOUS") == reserved)
            try await tenants.freeName("shop", by: root)
            #expect(try await portal.resources(of: "ANONYMOUS") == ["_schemas"])
        }
    }

    @Test("a round closes the teams of an earlier release, and again after an operator has removed the rules")
    func repair() async throws {
        try await TestPortal.with { portal, root in
            try await portal.decideOnShop(by: root)
            try await portal.worker.rounds(of: .reconciliation)()
            #expect(try await portal.resources(of: "ANONYMOUS").isSuperset(of: ["pay.", "web."]))
            try await portal.node.client.alterAccess(removing: [.with { $0.principal = "User:ANONYMOUS" }])
            try await portal.worker.rounds(of: .reconciliation)()
            #expect(try await portal.resources(of: "ANONYMOUS").isSuperset(of: ["pay.", "web."]))
        }
    }

    @Test("a team gets no topic and no application in a cluster that enforces no ACLs")
    func withoutACLs() async throws {
        try await AdminNode.with([:]) { node in
            try await TestPortal(on: node, in: "portal").closing { portal in
                let root = try await portal.store.change {
                    try $0.accounts.register(name: "Ann", email: "ann@pay.example", passwordHash: nil, admins: [])
                }
                _ = try await portal.service.tenants.create("shop", by: root)
                let refusals = [
                    await #expect(throws: TenancyRefusal.self) {
                        try await portal.service.topics.create(TopicPlan(name: "orders"), of: "shop", by: root)
                    },
                    await #expect(throws: TenancyRefusal.self) {
                        try await portal.service.applications.create("till", of: "shop", by: root)
                    },
                ]
                #expect(refusals.allSatisfy { "\($0 as Any)".contains("enforces no ACLs") })
            }
        }
    }
}
