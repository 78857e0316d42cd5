// SPDX-License-Identifier: Apache-2.0

import AdminProtocol
import CommandLineTool
import Foundation
import Primitives
import Synchronization
import Testing
import Transport
import WireProtocol

/// What a scripted node knows of links, and the requests that it has had.
struct ScriptedLinks {
    var status = Admin.LinkStatusResponse()
    var creations: [Admin.LinkCreateRequest] = []
    var alterations: [Admin.LinkAlterRequest] = []
    var takeovers: [Admin.LinkTakeOverRequest] = []
}

private func mirror(_ name: String, lag: Int64?, behind: Int64, stoppedBy cause: String? = nil) -> Admin.MirrorStatus {
    .with {
        ($0.topic, $0.sourceTopic, $0.link, $0.state, $0.partitionCount) = (name, name, "east", .mirroring, 3)
        ($0.lagRecords, $0.lagMilliseconds) = (lag, behind)
        guard let cause else { return }
        $0.troubledPartitionCount = 1
        $0.trouble = .with { ($0.cause, $0.message, $0.remedy) = (cause, "the source says \u{1b}no", "Mend it.") }
    }
}

private func link(_ mirrors: [Admin.MirrorStatus] = [], _ findings: [Admin.LinkFinding] = []) -> Admin.LinkStatus {
    .with {
        ($0.name, $0.state, $0.source, $0.sourceClusterID) = ("east", .active, ["east-1:9092"], "abc")
        ($0.topics, $0.exclusions, $0.parts, $0.mirrors) = (["*"], ["tmp-*"], ["acls", "groups"], mirrors)
        $0.duties = [.with { ($0.duty, $0.time, $0.findings) = ("groups", Timestamp(1), findings) }]
        $0.verdict = verdict(findings)
    }
}

private func verdict(_ findings: [Admin.LinkFinding]) -> Admin.Verdict {
    let flaws = findings.map { Admin.Flaw("group:billing", $0.problem, remedy: $0.remedy) }
    return Admin.Verdict([Admin.Check("groups", compared: 1, of: 1, "groups", flaws: flaws)])
}

private let busyGroup = Admin.LinkFinding.with {
    ($0.duty, $0.kind, $0.problem, $0.remedy) = ("groups", .lack, "group billing has members here", "Stop them.")
}

extension SharedState {
    func registerLinks(in service: inout RPCService) {
        service.on(Admin.linkStatus) { [self] _, _ in mutex.withLock { $0.links.status } }
        service.on(Admin.linkCreate) { [self] request, _ in
            mutex.withLock { $0.links.creations.append(request) }
            return .with {
                ($0.link, $0.findings) = (link(), [busyGroup])
                $0.topics = (1...12).map { number in .with { ($0.topic, $0.partitionCount) = ("t\(number)", 2) } }
            }
        }
        service.on(Admin.linkAlter) { [self] request, _ in
            mutex.withLock { $0.links.alterations.append(request) }
            return .with { $0.link = link() }
        }
        service.on(Admin.linkTakeOver) { [self] request, _ in
            mutex.withLock { $0.links.takeovers.append(request) }
            return .with {
                $0.topics = [.with { ($0.name, $0.partitionCount, $0.unmirroredCount) = ("orders", 3, 1_200) }]
                $0.warnings = ["the source still answers"]
                guard request.link == "lossy" else { return }
                ($0.verdict, $0.warnings) = (verdict([busyGroup]), [busyGroup.problem])
                if request.accepted.isEmpty {
                    ($0.unaccepted, $0.acceptingCommand) = (["group:billing"], "myelin link go")
                }
            }
        }
        service.on(Admin.linkDelete) { request, _ in
            .with {
                ($0.releasedTopics, $0.warnings) = (["orders"], request.name == "old" ? ["Both take writes."] : [])
            }
        }
        service.on(Admin.linkDrill) { _, _ in
            .with {
                $0.checks = [
                    .with { ($0.duty, $0.checkedCount) = ("records", 3) },
                    .with { ($0.duty, $0.checkedCount, $0.findings) = ("groups", 1, [busyGroup]) },
                ]
                $0.verdict = verdict([busyGroup])
                $0.verdict.leftOut = [Admin.Flaw("acls", "not replicated")]
            }
        }
    }
}

@Suite("commands of links")
struct LinkCommandTests {
    @Test("status puts stopped mirrors first, explains each cause once, and gives no total that lacks a part")
    func status() async throws {
        try await ScriptedNode.with { node in
            let mirrors = [
                mirror("a", lag: 0, behind: 0), mirror("b", lag: 1_500, behind: 2_500),
                mirror("c", lag: nil, behind: 900, stoppedBy: "forbidden"),
                mirror("d", lag: 7, behind: 900, stoppedBy: "forbidden"),
            ]
            node.change { $0.links.status.links = [link(mirrors, [busyGroup])] }
            let run = await tool(["link", "status", "--cluster", node.address])
            #expect(run.status == .success)
            #expect(
                run.output == """
                    link        east
                    state       active, 2 mirrors stopped
                    source      east-1:9092, cluster abc
                    topics      *, except tmp-*
                    replicates  acls, groups
                    lag         unknown, 2.5 s behind
                    last drill  none

                    MIRROR  PARTITIONS      LAG  BEHIND  STATE
                    c                3  unknown  900 ms  stopped: forbidden (1 of 3)
                    d                3        7  900 ms  stopped: forbidden (1 of 3)
                    b                3    1,500   2.5 s  mirroring
                    a                3        0    0 ms  mirroring

                    c and 1 other stopped: the source says \\x1bno
                      Mend it.

                    lacking: group billing has members here
                      Stop them.

                    """)
            let json = await tool(["link", "status", "-o", "json", "--cluster", node.address]).json
            let first = try #require((json?["links"] as? [NSDictionary])?.first)
            #expect(first["lagRecordCount"] is NSNull && first["lagMilliseconds"] as? Int == 2_500)
        }
    }

    @Test("a thousand mirrors fit on a screen, and the document has them all")
    func many() async throws {
        try await ScriptedNode.with { node in
            let mirrors = (0..<1_000).map { mirror("t\($0)", lag: 1, behind: $0 == 777 ? 60_000 : 0) }
            node.change { $0.links.status.links = [link(mirrors)] }
            let command = ["link", "status", "--cluster", node.address]
            let lines = await tool(command).output.split(separator: "\n")
            #expect(lines.count == 30 && lines[8].hasPrefix("t777 "))
            #expect(
                lines.suffix(2) == ["and 980 more; --all shows them", "Besides the lag, the standby lacks nothing."])
            #expect(await tool(command + ["--all"]).output.contains("t999 "))
            let links = await tool(command + ["-o", "json"]).json?["links"] as? [NSDictionary]
            #expect((links?.first?["mirrors"] as? [Any])?.count == 1_000)
        }
    }

    @Test("a source lists the clusters that mirror it, and an empty cluster says how to begin")
    func list() async throws {
        try await ScriptedNode.with { node in
            let command = ["link", "list", "--cluster", node.address]
            #expect(await tool(command).output.contains("To make one: myelin --cluster \(node.address) link create"))
            node.change {
                $0.links.status.copies = ["a", "b"].map { name in
                    .with { ($0.topic, $0.clusterID, $0.link, $0.region) = (name, "xyz", "east", "eu-north") }
                }
            }
            #expect(
                await tool(command).output == """
                    COPIES IN CLUSTER  REGION    ITS LINK  TOPICS
                    xyz                eu-north  east      a, b

                    """)
        }
    }

    @Test("create takes lists as people type them, sends an absolute path, and shows what it made and what not")
    func create() async throws {
        try await ScriptedNode.with { node in
            let command = ["link", "create", "east", "--source", "e1:9092, e2:9092", "--cluster", node.address]
            let run = await tool(
                command + ["--topics", " a, b,", "--topics", "c*", "--source-config", "./e.properties"])
            #expect(
                run.output == """
                    created link east from east-1:9092
                    12 new mirrors with 24 partitions: t1, t2, t3, t4, t5, t6, t7, t8, t9, t10 and 2 more
                    lacking: group billing has members here
                      Stop them.

                    """)
            let request = try #require(node.read { $0.links.creations.first })
            #expect(request.source == ["e1:9092", "e2:9092"] && request.topics == ["a", "b", "c*"])
            #expect(request.propertiesPath == FileManager.default.currentDirectoryPath + "/e.properties")
            #expect(await tool(command).status == .usage)
        }
    }

    @Test("alter sends only what was named, and refuses to do nothing")
    func alter() async throws {
        try await ScriptedNode.with { node in
            let place = ["east", "--cluster", node.address]
            #expect(await tool(["link", "alter"] + place).status == .usage)
            #expect(await tool(["link", "alter", "--no-source-config"] + place).status == .success)
            #expect(await tool(["link", "pause", "--dry-run"] + place).output.hasPrefix("would pause link east"))
            #expect(await tool(["link", "resume", "-o", "json"] + place).json?["changed"] as? Bool == true)
            #expect(node.read { $0.links.alterations.map(\.propertiesPath) } == ["", nil, nil])
            #expect(node.read { $0.links.alterations.map(\.isPaused) } == [nil, true, false])
        }
    }

    @Test("a failover changes nothing without consent, and an empty list of topics does not mean all")
    func failover() async throws {
        try await ScriptedNode.with { node in
            let command = ["link", "failover", "east", "--cluster", node.address]
            let unasked = await tool(command)
            #expect(unasked.status == .usage)
            #expect(
                unasked.errors.contains("Warning: the source still answers.")
                    && unasked.errors.contains("1,200 records"))
            #expect(
                await tool(command + ["--dry-run", "--yes"]).output.contains("This would make 1 topic of link east"))
            #expect(await tool(command + ["--topics", "", "--yes"]).status == .usage)
            #expect(await tool(command + ["--yes"]).output.contains("Failed over 1 topic of link east"))
            #expect(
                await tool(["link", "promote", "east", "--reverse", "-y", "--cluster", node.address]).status == .success
            )
            #expect(node.read { $0.links.takeovers.map(\.validateOnly) } == [true, true, false, false])
            #expect(node.read { $0.links.takeovers.map { $0.isPlanned && $0.reverse } } == [false, false, false, true])
        }
    }

    @Test("a plan with a loss tells it once, with the command that accepts it, and goes no further")
    func losses() async throws {
        try await ScriptedNode.with { node in
            let command = ["link", "promote", "lossy", "--cluster", node.address]
            let plan = await tool(command)
            #expect(plan.status == .failure && plan.output.hasSuffix("myelin --cluster \(node.address) link go\n"))
            #expect(plan.output.ranges(of: busyGroup.problem).count == 1)
            #expect(await tool(command + ["--accept", "group:billing", "--accept", "a,b", "--yes"]).status == .success)
            #expect(node.read { $0.links.takeovers.map(\.accepted) } == [[], ["group:billing", "a,b"]])
            #expect(node.read { $0.links.takeovers.map(\.validateOnly) } == [true, false])
        }
    }

    @Test("a script deletes a link without consent, unless two clusters would then take writes")
    func delete() async throws {
        try await ScriptedNode.with { node in
            let plain = await tool(["link", "delete", "east", "--cluster", node.address])
            #expect(plain.output == "deleted link east and made ordinary topics of 1 mirror: orders\n")
            let risky = await tool(["link", "delete", "old", "--cluster", node.address])
            #expect(risky.status == .usage && risky.errors.contains("Both take writes."))
        }
    }

    @Test("a drill that fails says why, and exits with 1")
    func drill() async throws {
        try await ScriptedNode.with { node in
            let run = await tool(["link", "drill", "east", "--cluster", node.address])
            #expect(run.status == .failure)
            #expect(
                run.output == """
                    CHECK   RESULT    EVIDENCE
                    groups  failed    1 of 1 groups compared
                    acls    left out  not replicated

                    group:billing: group billing has members here
                      Stop them.

                    The drill of link east has failed.

                    """)
        }
    }
}
