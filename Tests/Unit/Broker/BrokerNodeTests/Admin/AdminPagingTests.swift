// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ClusterSecurity
import Primitives
import TestNode
import Testing
import Transport
import WireProtocol

@Suite("Admin: pages and filters", .serialized, .timeLimit(.minutes(5)))
struct AdminPagingTests {
    private static func rule(_ topic: String, _ principal: String) -> Admin.AccessRule {
        .with {
            ($0.resourceType, $0.resourceName, $0.patternType) = ("topic", topic, "literal")
            ($0.principal, $0.host, $0.operation, $0.permission) = (principal, "*", "read", "allow")
        }
    }

    @Test("ACLs come in pages, and in one response for an older tool while they fit")
    func accessRules() async throws {
        try await AdminNode.with { node in
            let padding = String(repeating: "x", count: 1_000)
            let rules = (1_000..<3_200).map { Self.rule("\($0)", "User:\($0 % 2)\(padding)") }
            try await node.client.alterAccess(adding: rules)
            let first = try await node.ask(Admin.accessList, .with { $0.isPaged = true })
            #expect(first.hasMore && first.rules.count < rules.count / 2)
            let whole = try await node.ask(Admin.accessList, .init())
            #expect(whole.rules == rules && !whole.hasMore)

            let more = (3_200..<5_400).map { Self.rule("\($0)", "User:\($0 % 2)\(padding)") }
            try await node.client.alterAccess(adding: more)
            #expect(try await node.client.accessRules().rules == rules + more)
            let odd = try await node.client.accessRules(of: [.user("1\(padding)"), .role("none")]).rules
            #expect(odd.map(\.resourceName) == stride(from: 1_001, to: 5_400, by: 2).map { "\($0)" })
        }
    }

    @Test("the broker filters ACLs, users and quotas")
    func securityFilters() async throws {
        try await AdminNode.with { node in
            let rules = [Self.rule("pay.a", "Role:r"), Self.rule("shop.a", "User:pay.x"), Self.rule("shops", "Role:r")]
            try await node.client.alterAccess(adding: rules)
            #expect(
                try await node.ask(Admin.accessList, .with { $0.principalPrefix = "Role:" }).rules == [
                    rules[0], rules[2],
                ])
            #expect(try await node.ask(Admin.accessList, .with { $0.resourcePrefixes = ["shop."] }).rules == [rules[1]])

            try await node.client.alterRole("r", adding: ["pay.x", "shop.x", "shop.z"])
            try await node.client.setPassword("secret", of: "shop.y", for: .scramSHA256)
            func users(_ request: Admin.UserListRequest) async throws -> [String] {
                try await node.ask(Admin.userList, request).users.map(\.name)
            }
            #expect(try await users(.with { ($0.prefixes, $0.after) = (["shop."], "shop.x") }) == ["shop.y", "shop.z"])
            #expect(try await users(.with { $0.hasRoles = true }) == ["pay.x", "shop.x", "shop.z"])
            let error = await #expect(throws: RPCError.self) {
                try await users(.with { $0.prefixes = (0...100).map { "\($0)" } })
            }
            #expect(error?.code == .invalidRequest)

            for name in ["a", "b", "c"] {
                try await node.client.alterQuotas(
                    of: [.with { ($0.type, $0.name) = ("user", name) }],
                    [.with { ($0.key, $0.limit) = ("producer_byte_rate", 9) }])
            }
            let all = try await node.client.quotas()
            try #require(all.count == 3)
            #expect(try await node.ask(Admin.quotaList, .with { $0.parts = all[1].entity }).quotas == [all[1]])
            #expect(try await node.ask(Admin.quotaList, .with { $0.after = all[1].cursor }).quotas == [all[2]])
        }
    }

    @Test("topics, partitions and groups are listed from a cursor, and by prefix")
    func topics() async throws {
        try await AdminNode.with { node in
            for name in ["pay.a", "shop.a", "shop.b", "shop.c", "shops"] {
                _ = try await node.client.createTopic(name, partitions: 2)
                try await node.commit(Offset(0), name, group: name)
            }
            _ = try await node.client.deleteTopics(["shop.b"])
            func topics(_ request: Admin.TopicListRequest) async throws -> [String] {
                try await node.ask(Admin.topicList, request).topics.map(\.name)
            }
            #expect(try await topics(.with { $0.prefixes = ["shop."] }) == ["shop.a", "shop.c"])
            #expect(try await topics(.with { $0.after = "shop.b" }) == ["shop.c", "shops"])
            #expect(try await topics(.with { ($0.names, $0.after) = (["shops", "pay.a"], "pay.a") }) == ["shops"])

            let all = try await node.client.partitions()
            try #require(all.count == 8)
            let rest = try await node.ask(Admin.partitionList, .with { $0.after = all[2].cursor }).partitions
            #expect(rest == Array(all[3...]))

            let groups = try await node.ask(Admin.groupList, .with { ($0.prefixes, $0.after) = (["shop."], "shop.b") })
            #expect(groups.groups.map(\.groupID) == ["shop.c"])
        }
    }

    @Test("the settings of more topics than fit into a message are described in order")
    func descriptions() async throws {
        try await AdminNode.with { node in
            let names = (10_000..<20_000).map { "\($0)" + String(repeating: "x", count: 240) }
            let described = try await node.client.describeConfigs(names.map(Admin.ConfigResource.topic))
            #expect(described.map(\.resource.name) == names)
        }
    }

    @Test("an election runs in batches, and an older tool gets them all in one response")
    func elections() async throws {
        try await AdminNode.with { node in
            let name = String(repeating: "x", count: 200)
            _ = try await node.client.createTopic(name, partitions: 1)
            // Partitions that do not exist have outcomes too, and cost nothing to make.
            let indexes = (0..<4_000).map { PartitionIndex(Int32($0)) }
            var request = Admin.LeaderElectRequest.with { $0.type = .preferred }
            request.partitions = [.with { ($0.topic, $0.partitions) = (name, indexes) }]
            let outcomes = try await node.client.electLeaders(of: request.partitions, .preferred)
            #expect(outcomes.map(\.partition) == indexes)
            #expect(try await node.ask(Admin.leaderElect, request).partitions == outcomes)
            request.isPaged = true
            #expect(try await node.ask(Admin.leaderElect, request).hasMore)
        }
    }
}

extension AdminNode {
    /// One response as the broker sends it, without the client's paging and filtering.
    fileprivate func ask<Request, Response>(
        _ method: UnaryMethod<Request, Response>, _ request: Request
    ) async throws -> Response {
        try await client.rpc.call(method, request, deadlineMilliseconds: client.deadlineMilliseconds)
    }
}
