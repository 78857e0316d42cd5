// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import Cryptography
import Foundation
import HTTPRouting
import Logging
import MyelinClient
import Portal
import PortalService
import Primitives
import Synchronization
import Tables
import Tenancy
import TestNode
import Testing
import Transport
import WireProtocol

/// A portal on a real node, beside one that decides and dies before it does anything.
@Suite("the worker of a portal", .timeLimit(.minutes(2)))
struct PortalWorkerTests {
    /// Decides and writes rows, and does nothing in the cluster.
    private struct DeadPortal {
        let store: TenancyStore
        let table: Table
        let client: MyelinClient
        /// The platform's administrator, and the tenant `pay` with the application `bill`.
        let root: Account

        init(on node: AdminNode) async throws {
            client = try MyelinClient(bootstrap: node.address, createsTopics: false)
            table = try Table(
                TableSettings(portalIndexPath: node.folder + "/dead.sqlite"), client: client, admin: node.client
            ) { _ in }
            await table.start()
            store = TenancyStore(table: table)
            root = try await store.change {
                try $0.register(name: "Ann", email: "ann@pay.example", passwordHash: nil, admins: [])
            }
        }

        func close() async {
            await table.close()
            await client.close()
        }

        /// Waits until rows are as a test wants them.
        func wait(until isSo: @escaping @Sendable (StoredRows) throws -> Bool) async throws {
            while try await !store.read(isSo) { try await Task.sleep(for: .milliseconds(50)) }
        }
    }

    private func withPortals(
        webhookHosts: [String] = [], _ body: (AdminNode, DeadPortal, Account) async throws -> Void,
        before: (AdminNode, DeadPortal) async throws -> Void = { _, _ in }
    ) async throws {
        let settings = ["authorizer.class.name": "StandardAuthorizer", "super.users": "User:ANONYMOUS"]
        try await AdminNode.with(settings) { node in
            let dead = try await DeadPortal(on: node)
            try await before(node, dead)
            var settings = PortalSettings(
                host: "127.0.0.1", port: 0, dataDirectory: node.folder + "/portal",
                environments: [EnvironmentSettings(name: "production", bootstrap: node.address)])
            settings.webhookHosts = webhookHosts
            let portal = try await PortalServer.start(
                settings, logger: Logger(label: "test") { _ in SwiftLogNoOpLogHandler() })
            let result: Result<Void, any Error>
            do { result = .success(try await body(node, dead, dead.root)) } catch { result = .failure(error) }
            await portal.stop()
            await dead.close()
            try result.get()
        }
    }

    @Test("what a portal decided before it died, another one brings about, and takes away again")
    func takeover() async throws {
        try await withPortals { node, dead, root in
            try await dead.store.change { draft in
                for name in ["pay", "web"] { _ = try draft.createTenant(name, by: root) }
            }
            try await dead.store.change { draft in
                _ = try draft.createApplication("shop", of: "web", in: "production", by: root)
                var plan = TopicPlan(name: "orders")
                plan.partitionCount = 3
                _ = try draft.createTopic(plan, of: "pay", in: "production", by: root)
            }
            try await dead.store.change {
                _ = try $0.requestAccess(
                    id: "r", to: "pay.orders", for: "web.shop", .read, in: "production", purpose: "Totals",
                    expiresAt: nil, by: root)
            }
            try await dead.wait { try $0.all(TopicAccess.self, where: "state", is: "ready").count == 1 }
            try await dead.wait { try $0.all(OwnedTopic.self, where: "state", is: "ready").count == 1 }
            let topic = try await node.client.describeTopic("pay.orders")
            #expect(topic.partitions.count == 3)
            #expect(topic.configs.first { $0.name == "myelin.owner" }?.value == "pay")
            let rules = try await node.client.accessRules(.with { $0.principal = "User:web.shop" }).rules
            #expect(Set(rules.map(\.resourceName)) == ["web.", "pay.orders"])

            _ = try await dead.store.change { try $0.deleteApplication("web.shop", in: "production", by: root) }
            _ = try await dead.store.change { try $0.deleteTopic("pay.orders", in: "production", by: root) }
            try await dead.wait { rows in
                try rows.page(OwnedTopic.self, atMost: 9).isEmpty && rows.page(TopicAccess.self, atMost: 9).isEmpty
                    && rows.page(ClientApplication.self, atMost: 9).isEmpty
            }
            #expect(try await node.client.accessRules(.with { $0.principal = "User:web.shop" }).rules.isEmpty)
            #expect(try await !node.client.topics().contains { $0.name == "pay.orders" })
        }
    }

    @Test("topics that were made without the portal are in its catalogue, with the owner that they name")
    func catalogue() async throws {
        try await withPortals { _, dead, _ in
            try await dead.wait { try $0.find(OwnedTopic.self, "production/legacy")?.tenant == "pay" }
        } before: { node, dead in
            let root = dead.root
            _ = try await dead.store.change { try $0.createTenant("pay", by: root) }
            _ = try await node.client.createTopic(
                "legacy", partitions: 1, configs: [.with { ($0.name, $0.value) = ("myelin.owner", "pay") }])
        }
    }

    @Test("a webhook is told once, with a signature, and only at a host that is allowed", arguments: [true, false])
    func webhooks(isAllowed: Bool) async throws {
        let received = Mutex<[HTTPRequest]>([])
        let server = try await HTTPListener.bind(host: "127.0.0.1", port: 0) { request in
            received.withLock { $0.append(request) }
            return HTTPResponse(status: 204, contentType: "", body: [])
        }
        let secret = "whsec_" + Data("secret of this test".utf8).base64EncodedString()
        try await withPortals(webhookHosts: isAllowed ? ["127.0.0.1"] : []) { _, dead, root in
            _ = try await dead.store.change { try $0.createTenant("pay", by: root) }
            _ = try await dead.store.change {
                try $0.addWebhook(id: "w", url: "http://\(server.address)/hook", secret: secret, of: "pay", by: root)
            }
            let other = try await dead.store.change {
                try $0.register(name: "Bob", email: "bob@web.example", passwordHash: nil, admins: [])
            }
            _ = try await dead.store.change { try $0.createTenant("web", by: other) }
            _ = try await dead.store.change {
                try $0.createApplication("shop", of: "web", in: "production", by: other)
            }
            _ = try await dead.store.change {
                try $0.createTopic(TopicPlan(name: "orders"), of: "pay", in: "production", by: root)
            }
            _ = try await dead.store.change {
                try $0.requestAccess(
                    id: "r", to: "pay.orders", for: "web.shop", .read, in: "production", purpose: "Totals",
                    expiresAt: nil, by: other)
            }
            guard isAllowed else {
                return try await dead.wait { try $0.find(Webhook.self, "w")?.trouble != nil }
            }
            try await dead.wait { try $0.page(WebhookMessage.self, atMost: 1).isEmpty }
        }
        await server.shutDown()
        let requests = received.withLock { $0 }
        #expect(requests.count == (isAllowed ? 1 : 0))
        for request in requests {
            let signed = "\(request.headers["webhook-id"] ?? "").\(request.headers["webhook-timestamp"] ?? "").".utf8
            let code = HashFunction.sha256.authenticationCode(
                of: Array(signed) + request.body, key: Array("secret of this test".utf8))
            #expect(request.headers["webhook-signature"] == "v1," + Data(code).base64EncodedString())
            #expect(String(decoding: request.body, as: UTF8.self).contains(#""type":"request.opened""#))
        }
    }
}
