// SPDX-License-Identifier: Apache-2.0

import CommandLineTool
import Foundation
import Testing

@Suite("the command line")
struct UsageTests {
    @Test(
        "what is wrong with it is one line on standard error, and status 2",
        arguments: [
            ["topic", "list", "--nonsense"], ["nonsense"], ["topic", "create"],
            ["topic", "create", "x", "--partitions", "0"],
            ["topic", "create", "x", "--partitions", "many"], ["topic", "create", "x", "--set", "novalue"],
            ["topic", "alter", "x"], ["topic", "consume", "x", "--from", "someday"],
            ["topic", "trim", "x", "--before", "-1"], ["topic", "trim", "x", "--before", "earliest"],
            ["txn", "list", "--older-than", "long"], ["bench", "disk", "--seconds", "0"], ["help", "nonsense"],
            ["topic", "consume", "x", "--until", "end", "--follow"],
            ["group", "reset-offsets", "g", "--to", "nowhere"],
            ["topic", "produce", "x", "--compression", "rar"], ["topic", "list", "--output", "xml"],
            ["topic", "list", "--cluster", "a", "--profile", "b"], ["config", "describe"], ["completions", "csh"],
            ["config", "profile", "add", "x", "a:b:c"], ["bench", "produce", "--records", "0"],
            ["partition", "list", "--offline", "--under-replicated"], ["partition", "move", "orders"],
            ["partition", "move", "orders", "--replicas", "1,1"], ["partition", "move", "orders", "--from", "1"],
            ["partition", "move", "--watch", "--throttle", "1MiB"], ["partition", "cancel"],
            ["partition", "elect-leader", "orders", "--all"], ["cluster", "drain", "x"],
            ["cluster", "balance", "--apply", "--status"], ["cluster", "features", "--set", "a=b"],
            ["cluster", "upgrade", "--finalize", "--rollback"], ["cluster", "brokers", "unregister", "-1"],
            ["policy", "set"], ["policy", "set", "x"], ["policy", "set", "x", "a=b", "--file", "y"],
            ["policy", "test", "--partitions", "3"], ["plan"], ["apply", "-f"], ["app", "create", "billing"],
            ["tenant", "alter", "pay"], ["request", "approve"], ["app", "rotate", "pay.x", "--form", "xml"],
            ["schema", "get"], ["schema", "get", "a:0"], ["schema", "check"], ["schema", "config", "--level", "most"],
            ["schema", "check", "a", "b.avsc", "--against", "c.avsc"], ["topic", "produce", "x", "--message", "M"],
        ])
    func wrong(arguments: [String]) async {
        let run = await tool(arguments)
        #expect(run.status == .usage)
        #expect(run.output.isEmpty)
        #expect(run.errors.hasPrefix("myelin: "))
        #expect(run.errors.split(separator: "\n").count == 1, "\(run.errors)")
    }

    @Test(
        "a value may begin with a dash, whatever its letters",
        arguments: ["-foo", "-other", "-hello", "-CnZcQ1BQkukoz3jeyUm5"], [[], ["-o", "json"], ["-o=yaml"]])
    func dashedValue(value: String, output: [String]) async {
        let run = await tool(["tier", "purge", "x", "--id", value, "--yes"] + output)
        #expect(run.errors.hasPrefix("myelin: '\(value)' is not an id"), "\(run.errors)")
    }

    @Test("short options can be grouped after a flag")
    func groupedOptions() async {
        let run = await tool(["tier", "purge", "x", "--dry-run", "-yo", "json", "--id", "-foo"])
        #expect(run.errors.hasPrefix("myelin: '-foo' is not an id"), "\(run.errors)")
    }

    @Test(
        "a slip in the name of a command gets the right one",
        arguments: [
            (["topic", "lst"], "list"), (["help", "topc"], "topic"), (["help", "topic", "lst"], "list"),
            (["--output", "json", "help", "grup"], "group"),
            (["cluster", "brokers", "unregster"], "unregister"), (["grup", "lag"], "group"),
            (["slo"], "objective"), (["help", "GDPR"], "privacy"),
        ])
    func slips(arguments: [String], meant: String) async {
        let run = await tool(arguments)
        #expect(run.status == .usage)
        #expect(run.errors.contains("did you mean '\(meant)'?"), "\(run.errors)")
    }

    @Test("an address that is none is refused before anything is done")
    func wrongAddress() async {
        let run = await tool(["topic", "list", "--cluster", "host:port"])
        #expect(run.status == .usage)
        #expect(run.errors.contains("'host:port' is not a valid address"))
    }

    @Test("nobody at the address: what to check, and status 1")
    func nobody() async {
        let run = await tool(["topic", "list", "--cluster", "127.0.0.1:1"])
        #expect(run.status == .failure)
        #expect(run.errors.contains("nothing listens at 127.0.0.1:1"))
        #expect(run.errors.contains("brokers run") && !run.errors.contains("myelin-standalone"))
    }

    @Test("doctor says that nobody is there, as JSON too")
    func doctorWithoutNode() async {
        let run = await tool(["doctor", "--cluster", "127.0.0.1:1", "--output", "json"])
        #expect(run.status == .failure)
        let findings = run.json?["findings"] as? [NSDictionary]
        #expect(findings?.first?["severity"] as? String == "critical")
        #expect(findings?.first?["check"] as? String == "node-reachable")
    }

    private static let commands: [[String]] = [
        ["cluster", "info"], ["cluster", "health"], ["topic", "create"], ["topic", "list"], ["topic", "describe"],
        ["topic", "alter"], ["topic", "delete"], ["topic", "produce"], ["topic", "consume"], ["topic", "trim"],
        ["cluster", "brokers"], ["cluster", "brokers", "list"], ["cluster", "brokers", "unregister"],
        ["cluster", "controllers"], ["cluster", "controllers", "list"], ["cluster", "controllers", "add"],
        ["cluster", "controllers", "remove"], ["cluster", "balance"], ["cluster", "drain"], ["cluster", "features"],
        ["cluster", "upgrade"], ["partition", "move"], ["partition", "cancel"], ["partition", "elect-leader"],
        ["partition", "list"], ["group", "list"], ["group", "describe"], ["group", "lag"], ["group", "reset-offsets"],
        ["group", "delete"], ["quota", "list"], ["quota", "set"], ["quota", "remove"], ["policy", "list"],
        ["policy", "set"], ["policy", "test"], ["policy", "remove"], ["bench", "produce"],
        ["bench", "consume"], ["bench", "latency"], ["bench", "disk"],
        ["doctor", "acknowledge"], ["doctor", "acknowledgements"], ["doctor", "withdraw"],
        ["doctor"], ["config", "explain"], ["config", "list"], ["config", "describe"], ["config", "alter"],
        ["config", "profile", "add"], ["config", "profile", "use"], ["config", "profile", "list"],
        ["config", "profile", "remove"], ["completions"], ["version"], ["acl", "list"], ["acl", "allow"],
        ["acl", "deny"], ["acl", "remove"], ["acl", "check"], ["user", "list"], ["user", "create"],
        ["user", "password"], ["user", "end-password"], ["user", "remove"], ["role", "list"], ["role", "grant"],
        ["role", "revoke"],
        ["portal", "login"], ["portal", "register"], ["portal", "token"], ["tenant", "list"], ["tenant", "create"],
        ["tenant", "describe"], ["tenant", "alter"], ["tenant", "members"], ["tenant", "quota"], ["tenant", "delete"],
        ["app", "list"],
        ["app", "create"], ["app", "rotate"], ["app", "revoke"], ["app", "delete"], ["request", "list"],
        ["request", "describe"], ["request", "mask"], ["request", "unmask"], ["topic", "places"], ["topic", "costs"],
        ["topic", "replication"],
        ["request", "access"], ["request", "approve"], ["request", "reject"], ["request", "revoke"], ["plan"],
        ["apply"],
        ["export"], ["certs", "init"], ["certs", "issue"], ["certs", "renew"], ["certs", "revoke"], ["certs", "show"],
        ["schema", "register"], ["schema", "get"], ["schema", "list"], ["schema", "check"], ["schema", "diff"],
        ["schema", "delete"], ["schema", "config"], ["schema", "mode"], ["schema", "contexts"], ["schema", "import"],
        ["schema", "export"], ["usage"], ["statement", "show"], ["statement", "list"], ["statement", "all"],
        ["statement", "correct"], ["statement", "balance"], ["price", "show"], ["price", "list"], ["price", "set"],
        ["price", "remove"], ["price", "plan"], ["price", "chargeback"], ["price", "currency"], ["budget", "show"],
        ["budget", "set"], ["budget", "remove"], ["lineage"], ["completeness"], ["objective", "show"],
        ["objective", "set"], ["idle"], ["retire", "start"], ["retire", "list"], ["retire", "show"],
        ["retire", "advance"], ["retire", "keep"], ["retire", "restore"], ["retire", "purge"],
        ["tier", "status"], ["tier", "flush"], ["tier", "check"], ["tier", "verify"], ["tier", "list"],
        ["tier", "purge"], ["topic", "restore"], ["cluster", "snapshot"], ["cluster", "restore"],
        ["cluster", "restart"], ["cluster", "wait"], ["cluster", "ok-to-stop"], ["deploy", "init"], ["support-bundle"],
        ["certs", "revoked"], ["cluster", "security"], ["cluster", "security", "show"],
        ["cluster", "security", "lower"], ["connector", "put"], ["connector", "validate"], ["worker", "register"],
        ["derived", "preview"], ["derived", "create"], ["derived", "edit"], ["derived", "replay"],
        ["derived", "accept-loss"],
    ]

    // One after the other: all at once they would keep nodes and portals of other tests from answering in time.
    @Test("every command has help with examples of itself", .serialized, arguments: commands)
    func help(command: [String]) async {
        let run = await tool(command + ["--help"], terminal: Terminal(width: 1000))
        #expect(run.status == .success)
        #expect(run.errors.isEmpty)
        #expect(run.output.contains("EXAMPLES:"))
        #expect(run.output.contains("myelin " + command.joined(separator: " ")))
        // A terminal of 80 columns must not break what people paste.
        let examples =
            run.output.components(separatedBy: "EXAMPLES:\n").last?.components(separatedBy: "\n\n").first
            .map { $0.split(separator: "\n") } ?? []
        #expect(!examples.isEmpty)
        #expect(examples.allSatisfy { $0.count <= 80 })
    }

    @Test("a setting is explained without a node")
    func explain() async {
        let run = await tool(["config", "explain", "log.retention.hours", "--offline", "-o", "json"])
        #expect(run.status == .success)
        #expect(run.json?["defaultValue"] as? String == "168")
        #expect(run.json?["related"] as? [String] == ["retention.ms"])
        let slip = await tool(["config", "explain", "log.retention.hour"])
        #expect(slip.status == .failure)
        #expect(slip.errors.contains("Did you mean 'log.retention.hours'?"))
    }

    @Test("the settings of topics and brokers are listed without a node")
    func settings() async {
        let run = await tool(["config", "list", "retention.*", "--kind", "topic", "-o", "json"])
        let names = (run.json?["settings"] as? [NSDictionary])?.compactMap { $0["name"] as? String }
        #expect(names == ["retention.bytes", "retention.ms"])
    }

    @Test("the disk is measured without a node, and nothing is left in the folder")
    func benchDisk() async throws {
        let folder = FileManager.default.temporaryDirectory.appending(path: "myelin-disk-\(UUID().uuidString)")
        try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(at: folder) }
        let run = await tool([
            "bench", "disk", "--folder", folder.path, "--seconds", "300ms", "--size", "4MiB", "-o", "json",
        ])
        #expect(run.status == .success, "\(run.errors)")
        let rows = try #require(run.json?["synchronizedWrites"] as? [NSDictionary])
        #expect(rows.map { $0["blockSize"] as? Int } == [4096, 65_536, 1_048_576])
        #expect(rows.allSatisfy { (($0["latencyNanoseconds"] as? NSDictionary)?["p99"] as? Int ?? 0) > 0 })
        #expect(try FileManager.default.contentsOfDirectory(atPath: folder.path).isEmpty)
    }
}
