// SPDX-License-Identifier: Apache-2.0

import CommandLineTool
import Foundation
import Testing

@Suite("a team's commands through the portal", .serialized, .timeLimit(.minutes(5)))
struct PortalChoiceTests {
    private static let change = ["topic", "alter", "pay.orders", "--set", "retention.ms=1d"]

    /// Runs the tool for somebody who has a portal login, and no node at the default address.
    private func run(
        _ arguments: [String], at portal: ScriptedPortal, environment: [String: String] = [:], input: String = ""
    ) async -> ToolRun {
        let login = ["MYELIN_PORTAL": portal.url, "MYELIN_TOKEN": "myelin_a_b"]
        return await tool(
            arguments, environment: login.merging(environment) { $1 }, input: input, isLocalNodeListening: false)
    }

    /// The address of a node that has stopped.
    private func stoppedNode() async throws -> String {
        var address = ""
        try await ScriptedNode.with { address = $0.address }
        return address
    }

    @Test("with only a portal login, a change goes to the portal")
    func onlyLogin() async throws {
        try await ScriptedPortal.with { portal in
            let run = await run(Self.change, at: portal)
            #expect(run.output == "changed topic pay.orders: retention.ms=1d\n", "\(run.errors)")
            #expect(
                portal.calls == [.init(what: "PATCH topics/pay.orders", body: #"{"settings": {"retention.ms": "1d"}}"#)]
            )
        }
    }

    @Test("the commands that log in take --portal like the others", arguments: ["register", "login", "token"])
    func portalOption(command: String) async throws {
        try await ScriptedPortal.with { portal in
            let words = ["portal", command, "--portal", portal.url, "--email", "a@example.com", "--password-file", "-"]
            let other = ["MYELIN_PORTAL": "http://" + (try await stoppedNode())]
            let both = await run(words + [portal.url + "/other"], at: portal, environment: other, input: "secret\n")
            #expect(both.errors.contains("two addresses"))
            let one = await run(words, at: portal, environment: other, input: "secret\n")
            // This portal refuses every call without a token.
            #expect(one.errors.contains("this needs a valid token"), "\(one.errors)")
        }
    }

    @Test("a named cluster that is down is not exchanged for the portal, unless --portal says so")
    func namedCluster() async throws {
        try await ScriptedPortal.with { portal in
            let address = try await stoppedNode()
            let variable = ["MYELIN_CLUSTER": address]
            for failed in [
                await run(Self.change + ["--cluster", address], at: portal),
                await run(Self.change, at: portal, environment: variable),
            ] {
                #expect(failed.status == .failure)
                #expect(failed.errors.contains("add --portal \(portal.url)"), "\(failed.errors)")
            }
            #expect(portal.calls.isEmpty)
            #expect(
                await run(Self.change + ["--portal", portal.url], at: portal, environment: variable).status == .success)
            #expect(portal.calls.count == 1)
        }
    }

    @Test("a profile that a login has made uses the portal, even beside a local node, until it is given a cluster")
    func profile() async throws {
        let home = ["HOME": FileManager.default.temporaryDirectory.appending(path: "myelin-\(UUID().uuidString)").path]
        defer { try? FileManager.default.removeItem(atPath: home["HOME"] ?? "") }
        try await ScriptedPortal.with { portal in
            var profile = Profile(name: "default", cluster: "127.0.0.1:9190")
            (profile.portal, profile.token, profile.isPortalOnly) = (portal.url, "myelin_a_b", true)
            try ProfileFile(current: "default", profiles: [profile]).save(to: ProfileFile.path(environment: home))
            #expect(await tool(Self.change, environment: home, isLocalNodeListening: true).status == .success)
            let health = await tool(["cluster", "health"], environment: home, isLocalNodeListening: true)
            #expect(health.errors.contains("you have only a portal login"), "\(health.errors)")
            _ = await tool(["config", "profile", "add", "default", try await stoppedNode()], environment: home)
            #expect(await tool(Self.change, environment: home, isLocalNodeListening: false).status == .failure)
            #expect(portal.calls.count == 1)
        }
    }

    @Test(
        "what the portal cannot honour is refused by its name, and nothing is changed",
        arguments: [
            ("topic create pay.x -r 3", "--replication-factor"), ("topic list --internal", "--internal"),
            ("topic alter pay.orders --append cleanup.policy=compact", "--append"),
            ("topic alter pay.orders --set cleanup.policy=", "an empty value of cleanup.policy"),
            ("topic produce pay.orders --expect-end 0", "--expect-end"), ("topic consume pay.orders --raw", "--raw"),
            ("schema config pay.orders-value --reset", "--reset"),
            ("topic delete pay.orders --yes --environment test --cluster b1:9190", "--cluster"),
            ("cluster health --portal http://portal", "'cluster health'"),
        ])
    func refused(line: String, name: String) async throws {
        try await ScriptedPortal.with { portal in
            let run = await run(line.split(separator: " ").map(String.init), at: portal)
            #expect(run.status == .usage)
            #expect(run.errors.hasPrefix("myelin: \(name) does not work through the portal"), "\(run.errors)")
            #expect(portal.calls.isEmpty)
        }
    }

    @Test("a command of the portal says that it does not use --cluster")
    func ignoredCluster() async throws {
        try await ScriptedPortal.with { portal in
            let run = await run(["tenant", "list", "--cluster", "test:9190"], at: portal)
            #expect(run.status == .success)
            #expect(run.errors.contains("--cluster has no effect"), "\(run.errors)")
        }
    }

    @Test("a name without a team is refused, and not completed")
    func nameWithoutTeam() async throws {
        try await ScriptedPortal.with { portal in
            let run = await run(["topic", "create", "clicks"], at: portal)
            #expect(run.errors.contains("Write pay.clicks"), "\(run.errors)")
            #expect(portal.calls.isEmpty)
        }
    }

    @Test("documents have the fields of the RPC port, and null for what the portal does not tell")
    func documents() async throws {
        try await ScriptedPortal.with { portal in
            let listed = await run(["group", "list", "-o", "json"], at: portal)
            let summary = try #require((listed.json?["groups"] as? [NSDictionary])?.first, "\(listed.errors)")
            #expect(summary["memberCount"] as? Int == 1)
            #expect(summary["coordinatorId"] is NSNull)
            let lags = await run(["group", "lag", "-o", "json"], at: portal)
            let lag = try #require((lags.json?["groups"] as? [NSDictionary])?.first)
            #expect(lag["recordLag"] as? Int == 40)
            #expect((lag["partitions"] as? [NSDictionary])?.first?["clientId"] as? String == "billing")
        }
    }

    @Test("a record that the portal leaves out fails the command, after the others are printed")
    func omittedRecord() async throws {
        try await ScriptedPortal.with { portal in
            let run = await run(["topic", "consume", "pay.orders", "--partitions", "0"], at: portal)
            #expect(run.status == .failure)
            #expect(run.output == "two\n")
            #expect(run.errors.contains("offset 7 is damaged"), "\(run.errors)")
        }
    }

    @Test("a record that the brokers refuse is named by its line")
    func refusedRecord() async throws {
        try await ScriptedPortal.with { portal in
            let run = await run(["topic", "produce", "pay.orders"], at: portal, input: "one\n\ntwo\n")
            #expect(run.status == .failure)
            #expect(run.output.hasPrefix("produced 1 record"))
            #expect(
                run.errors.contains("line 3: it has no id") && run.errors.contains("Not stored: line 3"),
                "\(run.errors)")
        }
    }
}
