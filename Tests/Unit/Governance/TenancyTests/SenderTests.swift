// SPDX-License-Identifier: Apache-2.0

import ClusterSecurity
import Foundation
import Tenancy
import TestRows
import Testing

@Suite("an application that can only write one topic")
struct SenderTests {
    private var world: TenancyWorld

    init() throws { world = try .provisioned() }

    @discardableResult
    private mutating func create(for topic: String) throws -> ClientApplication {
        try world.act(as: .developer) {
            try $0.applications.create(
                "hook", of: "pay", in: "production", sender: Sender(topic: topic, signature: .github), by: $1)
        }
    }

    private mutating func ask(to operation: TopicAccess.Operation) throws {
        _ = try world.act(as: .developer) {
            try $0.requests.requestAccess(
                id: "hook", to: "web.clicks", for: "pay.hook", operation, in: "production", purpose: "Events",
                expiresAt: nil, by: $1)
        }
    }

    private func rules(of user: String = "pay.hook") throws -> [String] {
        try world.access(of: user).rulesOfApplications.map(\.description).sorted()
    }

    @Test("has one rule, and loses it when its team gives the topic away")
    mutating func ownTopic() throws {
        try create(for: "pay.orders")
        #expect(try rules() == ["allow write on topic pay.orders to pay.hook"])
        try world.give("pay.orders", to: "web")
        #expect(try rules().isEmpty)
    }

    @Test("needs a grant for another team's topic, and cannot ask to read it")
    mutating func foreignTopic() throws {
        try create(for: "web.clicks")
        #expect(throws: TenancyRefusal.self) { try ask(to: .read) }
        try ask(to: .write)
        #expect(try rules().isEmpty)
        _ = try world.act(as: .stranger) { try $0.requests.approve("hook", reason: nil, by: $1) }
        #expect(try rules().contains("allow write on topic web.clicks to pay.hook"))
    }

    @Test("gains nothing by a request, a program or a move")
    mutating func neverWidens() throws {
        let old = try create(for: "pay.orders")
        #expect(throws: TenancyRefusal.self) { try ask(to: .write) }
        #expect(throws: TenancyRefusal.self) {
            try world.act(as: .admin) {
                try $0.applications.setProgram(.client, of: "pay.hook", in: "production", by: $1)
            }
        }
        let new = try world.act(as: .platformAdmin) {
            try $0.applications.move("pay.hook", in: "production", to: "web", using: [], id: "move", by: $1)
        }
        #expect(new.sender == old.sender)
        #expect(
            try rules(of: "web.hook")
                == ["describe-configs", "write"].map { "allow \($0) on topic pay.orders to web.hook" })
    }

    @Test("has a row that an earlier release refuses to read")
    mutating func row() throws {
        struct Released: Decodable { let declaredProgram: Program? }
        let sender = try create(for: "pay.orders")
        let json = try JSONEncoder().encode(sender)
        #expect(try JSONDecoder().decode(ClientApplication.self, from: json) == sender)
        #expect(throws: DecodingError.self) { try JSONDecoder().decode(Released.self, from: json) }
        var other = try #require(try world.rows.find(ClientApplication.self, "production/pay.bill"))
        other.program = .connect
        #expect(try JSONDecoder().decode(Released.self, from: JSONEncoder().encode(other)).declaredProgram == .connect)
    }
}
