// SPDX-License-Identifier: Apache-2.0

import CommandLineTool
import Foundation
import Testing
import TestNode

@Suite("access commands")
struct AccessCommandTests {
    /// Rules count, and the tests may do everything without saying who they are.
    private static let settings = [
        "authorizer.class.name": "StandardAuthorizer", "super.users": "User:ANONYMOUS;User:root",
    ]

    private func withNode(_ body: (@Sendable ([String]) async -> ToolRun) async throws -> Void) async throws {
        try await AdminNode.with(Self.settings) { node in
            let address = node.address
            try await body { await tool($0 + ["--cluster", address]) }
        }
    }

    private func rules(_ run: ToolRun) -> [String] {
        (run.json?["rules"] as? [[String: String]] ?? []).map { rule in
            ["principal", "permission", "operation", "resourceType", "resourceName", "patternType", "host"]
                .compactMap { rule[$0] }.joined(separator: " ")
        }
    }

    @Test("producers and consumers get what they need, and lose it by the same words")
    func conveniences() async throws {
        try await withNode { myelin in
            let produce = ["--user", "orders", "--produce", "--topic", "orders.*", "--transactional-id", "orders"]
            let consume = ["--role", "billing", "--consume", "--topic", "orders", "--group", "*"]
            #expect(
                await myelin(["acl", "allow"] + produce + ["--dry-run"]).output.hasPrefix(
                    "would be added: User:orders may"))
            #expect(await rules(myelin(["acl", "list", "-o", "json"])).isEmpty)
            for words in [produce, consume] { #expect(await myelin(["acl", "allow"] + words).status == .success) }
            #expect(
                await rules(myelin(["acl", "list", "-o", "json"])) == [
                    "Role:billing allow read topic orders literal *",
                    "User:orders allow write topic orders. prefixed *",
                    "Role:billing allow read group * literal *",
                    "User:orders allow write transactional-id orders literal *",
                ])
            let unasked = await myelin(["acl", "remove"] + produce)
            #expect(unasked.status == .usage && unasked.errors.contains("--yes"))
            #expect(await rules(myelin(["acl", "remove"] + produce + ["--yes", "-o", "json"])).count == 2)
            #expect(await rules(myelin(["acl", "list", "-o", "json"])).count == 2)
            #expect(await rules(myelin(["acl", "remove", "--role", "billing", "--yes", "-o", "json"])).count == 2)
            #expect(await myelin(["acl", "remove", "--role", "billing", "--yes"]).errors.contains("no such ACL"))
        }
    }

    @Test("check names the rule that decides, or the command that would allow it")
    func check() async throws {
        try await withNode { myelin in
            for words in [
                ["allow", "--role", "readers", "--operation", "read", "--topic", "orders.*"],
                ["deny", "--user", "eve", "--operation", "all", "--topic", "orders.eu"],
            ] { #expect(await myelin(["acl"] + words).status == .success) }
            #expect(await myelin(["role", "grant", "readers", "ann", "eve"]).status == .success)
            let ann = await myelin(["acl", "check", "--user", "ann", "--operation", "describe", "--topic", "orders.eu"])
            #expect(ann.status == .success)
            #expect(
                ann.output == """
                    yes: User:ann may describe topic orders.eu
                      Role:readers may read topics orders.*

                    """)
            let eve = await myelin(["acl", "check", "--user", "eve", "--operation", "read", "--topic", "orders.eu"])
            #expect(eve.status == .failure)
            #expect(eve.output.contains("User:eve may do nothing with topic orders.eu"))
            let bob = await myelin(["acl", "check", "--user", "bob", "--operation", "read", "--topic", "orders.eu"])
            #expect(bob.output.contains("myelin acl allow --user 'bob' --operation read --topic 'orders.eu'"))
            let root = await myelin(["acl", "check", "--user", "root", "--produce", "--topic", "x", "-o", "json"])
            #expect((root.json?["checks"] as? [NSDictionary])?.first?["reason"] as? String == "superUser")
        }
    }

    @Test("users get a password, another one, and lose it; no output shows one that was given")
    func users() async throws {
        try await withNode { myelin in
            let made = await myelin(["user", "create", "orders", "--generate", "-o", "json"])
            #expect((made.json?["password"] as? String)?.count == 24)
            #expect(
                await myelin(["user", "create", "orders", "--generate"]).errors.contains("user password orders"))
            #expect(await myelin(["user", "create", "ann"]).status == .usage)
            let users = await myelin(["user", "list", "-o", "json"]).json?["users"] as? [NSDictionary]
            #expect(users?.first?["mechanisms"] as? [String] == ["SCRAM-SHA-256", "SCRAM-SHA-512"])
            #expect(
                await myelin(["user", "password", "ordrs", "--generate"]).errors.contains("Did you mean 'orders'?"))
            #expect(await myelin(["user", "password", "orders", "--generate"]).status == .success)
            #expect(await myelin(["user", "remove", "orders"]).status == .usage)
            #expect(await myelin(["user", "remove", "orders", "--yes"]).status == .success)
            #expect(await myelin(["user", "list"]).output.hasPrefix("no users"))
        }
    }

    @Test("the first line of standard input is a password")
    func passwordFromInput() async throws {
        try await AdminNode.with(Self.settings) { node in
            let words = ["user", "create", "ann", "--password-file", "-", "--cluster", node.address]
            let run = await tool(words, input: "opensesame\nrest")
            #expect(run.status == .success, "\(run.errors)")
            #expect(!run.output.contains("opensesame"))
            let login = ["MYELIN_USER": "ann", "MYELIN_PASSWORD": "opensesame", "MYELIN_CLUSTER": node.address]
            // Known, and allowed nothing.
            #expect(await tool(["topic", "create", "x"], environment: login).errors.contains("User:ann may not"))
            let wrong = login.merging(["MYELIN_PASSWORD": "open"]) { $1 }
            #expect(await tool(["topic", "list"], environment: wrong).status == .failure)
        }
    }

    @Test("a role has its users and rules")
    func roles() async throws {
        try await withNode { myelin in
            #expect(await myelin(["role", "grant", "auditors", "ann", "CN=reports"]).status == .success)
            _ = await myelin(["acl", "allow", "--role", "auditors", "--operation", "read", "--topic", "*"])
            _ = await myelin(["role", "grant", "auditors", "bob", "--user-group", "ops"])
            let both = await myelin(["role", "list"]).output
            #expect(both.contains("bob") && both.contains("ops"), "\(both)")
            _ = await myelin(["role", "revoke", "auditors", "ann", "bob", "--user-group", "ops"])
            let role = try #require(
                (await myelin(["role", "list", "-o", "json"]).json?["roles"] as? [NSDictionary])?.first)
            #expect(role["users"] as? [String] == ["CN=reports"])
            #expect(role["ruleCount"] as? Int == 1)
        }
    }

    @Test(
        "rules that would not do what they seem to are refused",
        arguments: [
            ["allow", "--user", "ann"], ["allow", "--user", "ann", "--produce"],
            ["allow", "--user", "ann", "--consume", "--topic", "x"],
            ["allow", "--produce", "--topic", "x"], ["allow", "--user", "User:ann", "--produce", "--topic", "x"],
            ["allow", "--user", "ann", "--operation", "write", "--group", "g"],
            ["allow", "--user", "ann", "--operation", "wirte", "--topic", "x"], ["remove"],
            ["remove", "--user", "ann", "--produce"],
            ["check", "--user", "ann", "--operation", "read", "--topic", "orders.*"],
        ])
    func refused(arguments: [String]) async {
        let run = await tool(["acl"] + arguments + ["--cluster", "127.0.0.1:1"])
        #expect(run.status == .usage, "\(run.errors)")
    }
}
