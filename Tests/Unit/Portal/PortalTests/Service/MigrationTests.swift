// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import Foundation
import Portal
import PortalService
import PortalWeb
import RowStore
import Tenancy
import TestNode
import Testing
import WireProtocol

@Suite("the migrations of a running portal", .timeLimit(.minutes(5)))
struct MigrationTests {
    /// Stores documents by `KIND/ID` and removes the progress, as if the rows had come from an earlier release.
    private func receive(_ documents: [String: String], in portal: TestPortal) async throws {
        let rows = documents.map { key, document in
            let parts = key.split(separator: "/", maxSplits: 1).map(String.init)
            return TableChange.Row(kind: parts[0], id: parts[1], document: document)
        }
        let progress = TableChange.Row(kind: MigrationProgress.kind, id: MigrationProgress.onlyID, document: nil)
        try await portal.store.table.change { _ in (TableChange(rows + [progress]), ()) }
    }

    private func members(count: Int) -> [String: String] {
        let emails = (0..<count).map { "p\($0)@pay.example" }
        return Dictionary(emails.map { ("member/pay/\($0)", #"{"account":"\#($0)","role":"admin","tenant":"pay"}"#) }) {
            $1
        }
    }

    @Test("the numbers of the core and the features have no gap")
    func numbers() {
        let numbers = RowMigrations(features: Feature.all.map(\.rules)).list.map(\.number)
        #expect(numbers == Array(1...numbers.count))
    }

    @Test("two portals migrate older rows together, and no read sees an old form")
    func twoPortals() async throws {
        try await TestPortal.with { portal, _ in
            try await receive(members(count: 300), in: portal)
            try await TestPortal(on: portal.node, in: "second").closing { second in
                try await second.store.table.catchUp()
                try await withThrowingTaskGroup(of: [Int].self) { reads in
                    for store in [portal.store, second.store, portal.store, second.store] {
                        reads.addTask {
                            try await store.read {
                                [try $0.rows.count(Member.kind), try $0.rows.count(Invitation.kind)]
                            }
                        }
                    }
                    for try await counts in reads { #expect(counts == [0, 300]) }
                }
            }
        }
    }

    @Test("a decision waits for the migrations, and a row that cannot be read does not hold them up")
    func decision() async throws {
        try await TestPortal.with { portal, _ in
            try await receive(members(count: 1).merging(["member/pay/a": #"{"role":7}"#]) { $1 }, in: portal)
            let role = try await portal.store.change { draft in
                let stranger = try draft.accounts.register(
                    name: "Eve", email: "p0@pay.example", passwordHash: nil, admins: [])
                return try draft.find(Member.self, "pay/\(stranger.email)")?.role
            }
            #expect(role == nil)
            #expect(try await portal.rows(Invitation.self).map(\.account) == ["p0@pay.example"])
        }
    }

    @Test("only the delegations and Connect workers of deleted teams are deleted")
    func leftOvers() async throws {
        try await TestPortal.with { portal, root in
            try await portal.decideOnShop(by: root)
            var documents: [String: String] = [:]
            for team in ["pay", "gone"] {
                documents["connect-worker/production/\(team)"] = """
                    {"environment":"production","registeredAt":1,"registeredBy":"","tenant":"\(team)","url":"http://w"}
                    """
                let delegation = """
                    {"createdAt":1,"createdBy":"","environment":"production","proof":"token","tenant":"\(team)",\
                    "scope":{"issuer":"https://id","kind":"token","subject":"\(team)"}}
                    """
                let id = try JSONDecoder().decode(IdentityDelegation.self, from: Data(delegation.utf8)).id
                documents["identity-delegation/\(id)"] = delegation
            }
            try await receive(documents, in: portal)
            #expect(try await portal.store.read { try $0.rows.ids("connect-worker") } == ["production/pay"])
            #expect(try await portal.rows(IdentityDelegation.self).map(\.tenant) == ["pay"])
        }
    }

    @Test("an archive without an origin gets it, and the protection of its topic")
    func archive() async throws {
        try await TestPortal.with { portal, root in
            try await portal.decideOnShop(by: root)
            try await portal.provision()
            _ = try await portal.node.client.createTopics([.with { $0.name = "_archive.r1" }])
            let retirement = """
                {"baseline":{"denied":[],"endOffsets":[0]},"createdAt":1,"createdBy":"","environment":"production",\
                "id":"r1","schedule":{"archiveSeconds":1,"askedSeconds":1,"hiddenSeconds":1,"readOnlySeconds":1},\
                "state":"ready","step":"deleted","stepBeganAt":1,"tenant":"pay","topic":"pay.old"}
                """
            var stored = try JSONDecoder().decode(Retirement.self, from: Data(retirement.utf8))
            stored.entry = try await portal.rows(OwnedTopic.self)[0]
            stored.entry?.classification = .confidential
            try await portal.store.change { [stored] in $0.put(stored) }
            try await receive([:], in: portal)
            try await portal.provision()
            let configs = try await portal.node.client.alterTopic(stored.archive, validateOnly: true).configs
            #expect(Set(configs.map(\.value)).isSuperset(of: ["archive:pay.old", "confidential"]))
            #expect(try await portal.rows(UncheckedArchive.self).isEmpty)
        }
    }
}
