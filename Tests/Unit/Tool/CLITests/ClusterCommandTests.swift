// SPDX-License-Identifier: Apache-2.0

import AdminProtocol
import CommandLineTool
import Foundation
import Primitives
import Testing
import WireProtocol

@Suite("commands that look at a cluster and change it")
struct ClusterCommandTests {
    @Test("brokers are a table for people and stable JSON for programs")
    func brokers() async throws {
        try await ScriptedNode.with { node in
            node.change {
                $0.cluster.brokers[0].unfitReason = "disk_full"
                $0.cluster.brokers[1].isFenced = true
                $0.cluster.brokers[2].isDraining = true
                $0.cluster.brokers[2].endpoints[0].host = "broker-3.kafka.eu-central.example.org"
            }
            let run = await tool(["cluster", "brokers", "--cluster", node.address], terminal: Terminal(width: 100))
            #expect(run.status == .success, "\(run.errors)")
            #expect(run.output.contains("2  r2    fenced"))
            #expect(run.output.contains("3  PLAINTEXT://broker-3.kafka.eu-central.example.org:9092\n"))
            let json = await tool(["cluster", "brokers", "-o", "json", "--cluster", node.address])
            let brokers = try #require(json.json?["brokers"] as? [NSDictionary])
            #expect(brokers.map { $0["state"] as? String } == ["active", "fenced", "draining"])
            #expect(brokers.map { $0["unfitReason"] as? String } == ["disk_full", nil, nil])
            #expect(run.output.contains("active, disk_full"))
            #expect(
                Set(brokers[0].allKeys as? [String] ?? []) == [
                    "nodeId", "endpoints", "rack", "version", "isFenced", "startedAt", "leaderCount", "replicaCount",
                    "byteCount", "state", "inSyncCount", "isInControlledShutdown", "isDraining", "freeByteCount",
                    "error", "unfitReason",
                ])
        }
    }

    @Test("a quorum without an active controller is not well")
    func controllers() async throws {
        try await ScriptedNode.with { node in
            let well = await tool(["cluster", "controllers", "--cluster", node.address])
            #expect(well.status == .success)
            #expect(well.output.contains("1  c1:9191  active     7  100"))
            node.change { $0.cluster.controllerID = NodeID(-1) }
            node.change { state in
                for index in state.cluster.controllers.indices {
                    state.cluster.controllers[index].endpoints[0].host = "127.0.0.1"
                    // Discard: nobody listens.
                    state.cluster.controllers[index].endpoints[0].port = 9
                }
            }
            let leaderless = await tool(["cluster", "controllers", "--cluster", node.address])
            #expect(leaderless.status == .failure)
            #expect(leaderless.errors.contains("no answer from controller 1 at 127.0.0.1:9"), "\(leaderless.errors)")
        }
    }

    @Test("a rehearsed change of the quorum says what it would do")
    func validatedVote() async throws {
        try await ScriptedNode.with { node in
            let arguments = ["cluster", "controllers", "remove", "2", "--dry-run", "--cluster", node.address]
            #expect(await tool(arguments).errors == "would take the vote of controller 2\n")
        }
    }

    @Test("a broker that runs is not forgotten")
    func unregistration() async throws {
        try await ScriptedNode.with { node in
            let arguments = ["cluster", "brokers", "unregister", "3", "--yes", "--cluster", node.address]
            let refused = await tool(arguments)
            #expect(refused.status == .failure)
            #expect(refused.errors.contains("broker 3 runs and would register again"), "\(refused.errors)")
            #expect(node.read(\.unregistered).isEmpty)
            node.change { $0.cluster.brokers[2].isFenced = true }
            #expect(await tool(arguments).output == "unregistered broker 3\n")
            #expect(node.read(\.unregistered) == [NodeID(3)])
        }
    }

    @Test("a move names its replicas, is rehearsed first, and waits until nothing moves")
    func move() async throws {
        try await ScriptedNode.with { node in
            let arguments = ["partition", "move", "orders:1", "--replicas", "2,3", "--cluster", node.address]
            let dry = await tool(arguments + ["--dry-run"])
            #expect(dry.output == "would move orders-1 from 1 to 2, 3, 400 B to copy\n")
            #expect(await tool(arguments).status == .usage)
            #expect(node.read(\.moved).isEmpty)
            node.change { $0.cluster.brokers[2].isFenced = true }
            let waiting = await tool(arguments + ["--dry-run"])
            #expect(waiting.errors.contains("the copy waits for broker 3, which is not alive"), "\(waiting.errors)")
            node.change { $0.cluster.brokers[2].isFenced = false }
            let done = await tool(arguments + ["--yes"])
            #expect(done.output == "moved orders-1 from 1 to 2, 3, 400 B copied\n", "\(done.errors)")
            #expect(node.read { $0.moved.map(\.replicas) } == [[NodeID(2), NodeID(3)]])
            #expect(node.read(\.moves).isEmpty)
        }
    }

    @Test("who calls a partition orders-0, as messages do, is told how to write it")
    func partitionName() async throws {
        try await ScriptedNode.with { node in
            for command in [["move", "--replicas", "2"], ["cancel"], ["elect-leader"]] {
                let run = await tool(["partition"] + command + ["orders-0", "--cluster", node.address])
                #expect(run.status == .failure)
                #expect(run.errors.contains("A partition is written orders:0"), "\(command): \(run.errors)")
            }
        }
    }

    @Test("--from and --to replace one broker, and leave alone what does not have it")
    func replacement() async throws {
        try await ScriptedNode.with { node in
            let arguments = ["partition", "move", "orders", "--to", "3", "--yes", "--cluster", node.address]
            let none = await tool(arguments + ["--from", "2"])
            #expect(none.errors.contains("none of these partitions has a replica on broker 2"))
            let unknown = await tool(arguments + ["--from", "9"])
            #expect(unknown.errors.contains("there is no broker 9"))
            let done = await tool(arguments + ["--from", "1", "-o", "json"])
            #expect(done.status == .success)
            #expect(node.read { $0.moved.map(\.replicas) } == [[NodeID(3)], [NodeID(3)]])
        }
    }

    @Test("a throttle is set before the move and taken away behind it")
    func throttle() async throws {
        try await ScriptedNode.with { node in
            let run = await tool([
                "partition", "move", "orders:0", "--replicas", "2", "--throttle", "1MiB", "--yes", "--cluster",
                node.address,
            ])
            #expect(run.status == .success, "\(run.errors)")
            let changes = node.read(\.configChanges).map { change in
                change.alterations.map { "\(change.resource.name) \($0.operation) \($0.name)=\($0.value)" }
            }
            let rates = ["leader", "follower"].map { "\($0).replication.throttled.rate=" }
            func broker(_ id: Int, _ operation: String, _ value: String) -> [String] {
                rates.map { "\(id) \(operation) \($0)\(value)" }
            }
            func topic(_ operation: String, _ source: String, _ target: String) -> [String] {
                [
                    "orders \(operation) follower.replication.throttled.replicas=\(target)",
                    "orders \(operation) leader.replication.throttled.replicas=\(source)",
                ]
            }
            #expect(
                changes == [
                    broker(1, "set", "1048576"), broker(2, "set", "1048576"), topic("append", "0:1", "0:2"),
                    broker(1, "delete", ""), broker(2, "delete", ""), topic("delete", "", ""),
                ])
        }
    }

    /// Partition 0 goes from broker 1 to 2, partition 1 from 1 to 3.
    private static let throttled = [
        "orders leader.replication.throttled.replicas": "0:1,1:1",
        "orders follower.replication.throttled.replicas": "0:2,1:3",
        "1 leader.replication.throttled.rate": "1000", "2 follower.replication.throttled.rate": "1000",
        "3 follower.replication.throttled.rate": "1000",
    ]

    @Test("watching takes away the throttle that a move has left, but no list that no move writes")
    func abandonedThrottle() async throws {
        try await ScriptedNode.with { node in
            let arguments = ["partition", "move", "--watch", "--cluster", node.address]
            node.change { $0.settings = Self.throttled }
            #expect(await tool(arguments).output == "nothing moves\n")
            #expect(node.read(\.settings).isEmpty)
            let all = [
                "orders leader.replication.throttled.replicas": "*", "1 leader.replication.throttled.rate": "1000",
            ]
            node.change { $0.settings = all }
            #expect(await tool(arguments).status == .success)
            #expect(node.read(\.settings) == all)
        }
    }

    @Test("cancelling takes away the throttle of what it cancels, and leaves that of other moves")
    func cancelledThrottle() async throws {
        try await ScriptedNode.with { node in
            node.change {
                $0.settings = Self.throttled
                $0.moves = [.with { ($0.topic, $0.replicas) = ("orders", [NodeID(2)]) }]
            }
            let run = await tool(["partition", "cancel", "orders:0", "--yes", "--cluster", node.address])
            #expect(run.status == .success, "\(run.errors)")
            #expect(
                node.read(\.settings) == [
                    "orders leader.replication.throttled.replicas": "1:1",
                    "orders follower.replication.throttled.replicas": "1:3",
                    "1 leader.replication.throttled.rate": "1000", "3 follower.replication.throttled.rate": "1000",
                ])
        }
    }

    /// What a terminal sees of moves while they go on.
    private func watchMoves(of node: ScriptedNode) async throws -> String {
        let watch = Task {
            await tool(
                ["partition", "move", "--watch", "--cluster", node.address],
                terminal: Terminal(isErrorTerminal: true, width: 120))
        }
        // The first answer comes too early for a bar; the third is asked for when the second was shown.
        while node.read(\.moveQuestionCount) < 3 { try await Task.sleep(for: .milliseconds(10)) }
        node.change { $0.holdsMoves = false }
        return await watch.value.errors
    }

    @Test("a move to a broker that is not alive says what it waits for")
    func absentBroker() async throws {
        try await ScriptedNode.with { node in
            node.change {
                $0.cluster.brokers[2].isFenced = true
                $0.holdsMoves = true
                $0.moves = [.with { ($0.topic, $0.addingReplicas, $0.bytesLeft) = ("orders", [NodeID(3)], 100) }]
                $0.topics[0].partitions[0].addingReplicas = [NodeID(3)]
                $0.topics[0].partitions[0].offlineReplicas = [NodeID(3)]
            }
            let list = await tool(["partition", "list", "--moving", "--cluster", node.address])
            #expect(list.output.contains("a move waits for broker 3, which is not alive"))
            let shown = try await watchMoves(of: node)
            #expect(shown.contains("waits for broker 3, which is not alive; 0 of 1 partition"), "\(shown)")
        }
    }

    @Test("the progress of a move counts what is copied of a partition")
    func progress() async throws {
        try await ScriptedNode.with { node in
            node.change {
                $0.holdsMoves = true
                $0.moves = [.with { ($0.topic, $0.byteCount, $0.bytesLeft) = ("orders", 200, 50) }]
            }
            let shown = try await watchMoves(of: node)
            #expect(shown.contains("75 % 0 of 1 partition, 50 B left"), "\(shown)")
        }
    }

    @Test("cancelling takes back what moves, and fails where nothing does")
    func cancel() async throws {
        try await ScriptedNode.with { node in
            let arguments = ["partition", "cancel", "orders", "--yes", "--cluster", node.address]
            #expect(await tool(arguments).status == .failure)
            node.change { $0.moves = [.with { ($0.topic, $0.replicas) = ("orders", [NodeID(2)]) }] }
            #expect(await tool(arguments).status == .success)
            #expect(node.read { $0.moved.map(\.replicas) } == [[]])
        }
    }

    @Test("a preferred leader is elected at once, an unclean one only after a yes")
    func election() async throws {
        try await ScriptedNode.with { node in
            let arguments = ["partition", "elect-leader", "orders", "--cluster", node.address]
            let preferred = await tool(arguments)
            #expect(preferred.output == "1 leads orders-0, 2 did\n")
            let election = node.read(\.election)
            node.change {
                $0.election.previousLeaderID = NodeID(1)
                $0.election.error = RPCError(.refused, "it has that leader", reason: "ELECTION_NOT_NEEDED")
            }
            let settled = await tool(arguments)
            #expect(settled.status == .success)
            #expect(settled.output == "orders-0 is already led by its preferred leader, 1\n")
            node.change { $0.election = election }
            let refused = await tool(arguments + ["--unclean"])
            #expect(refused.status == .usage)
            #expect(refused.errors.contains("loses every record of orders-0"))
            #expect(node.read { $0.elections.filter { $0.type == .unclean }.allSatisfy(\.validateOnly) })
            #expect(await tool(arguments + ["--unclean", "--yes"]).status == .success)
            #expect(node.read { $0.elections.last?.validateOnly } == false)
        }
    }

    @Test("draining says what moves, waits until the broker is empty, and can be taken back")
    func drain() async throws {
        try await ScriptedNode.with { node in
            let arguments = ["cluster", "drain", "3", "--cluster", node.address]
            let dry = await tool(arguments + ["--dry-run"])
            #expect(dry.output == "would move 6 replicas, 2 of them leaders, away from broker 3\n")
            #expect(await tool(arguments).status == .usage)
            let done = await tool(arguments + ["--yes"])
            let forget = "myelin --cluster \(node.address) cluster brokers unregister 3"
            #expect(
                done.output == "broker 3 stores nothing: stop it, then unregister it with: \(forget)\n",
                "\(done.errors)")
            let undone = await tool(arguments + ["--undo"])
            #expect(undone.output == "ended the drain of broker 3: it may get partitions again\n")
            #expect(node.read { $0.drains.last?.undo } == true)
        }
    }

    @Test("the throttle of a drain is set for what moves, and taken away at the end")
    func throttledDrain() async throws {
        try await ScriptedNode.with { node in
            node.change { state in
                state.holdsMoves = true
                state.moves = [
                    .with {
                        ($0.topic, $0.replicas) = ("orders", [NodeID(1), NodeID(3), NodeID(2)])
                        ($0.addingReplicas, $0.removingReplicas) = ([NodeID(2)], [NodeID(3)])
                    }
                ]
            }
            let arguments = ["cluster", "drain", "3", "--throttle", "50MiB", "--yes", "--cluster", node.address]
            let drain = Task { await tool(arguments) }
            let rate = "leader.replication.throttled.rate"
            while node.read({ $0.settings["3 \(rate)"] }) == nil { try await Task.sleep(for: .milliseconds(10)) }
            #expect(node.read { $0.settings["3 \(rate)"] } == "52428800")
            #expect(node.read { $0.settings["orders follower.replication.throttled.replicas"] } == "0:2")
            node.change { $0.holdsMoves = false }
            #expect(await drain.value.status == .success)
            #expect(node.read { $0.settings["3 \(rate)"] } == nil)
            #expect(await tool(arguments + ["--no-wait"]).status == .usage)
        }
    }

    @Test("who stops waiting for a drain learns that it goes on, how to wait again and how to take it back")
    func interruptedDrain() async throws {
        try await ScriptedNode.with { node in
            node.change { $0.holdsMoves = true }
            let drain = Task { await tool(["cluster", "drain", "3", "--yes", "--cluster", node.address]) }
            while node.read(\.moveQuestionCount) == 0 { try await Task.sleep(for: .milliseconds(10)) }
            drain.cancel()
            let run = await drain.value
            #expect(run.status == .interrupted)
            #expect(run.errors.contains("broker 3 continues draining"), "\(run.errors)")
            for option in ["--yes", "--undo"] {
                #expect(run.errors.contains("myelin --cluster \(node.address) cluster drain 3 \(option)\n"))
            }
        }
    }

    @Test("the plan of a balance is only shown, unless it is to be applied")
    func balance() async throws {
        try await ScriptedNode.with { node in
            let plan = await tool(["cluster", "balance", "--cluster", node.address])
            #expect(plan.output.contains("orders          0  1    2     1.0 KiB  broker 1 leads 6 more than broker 2"))
            #expect(plan.output.hasPrefix("1 move to make\n"))
            let refused = await tool(["cluster", "balance", "--apply", "--cluster", node.address])
            #expect(refused.status == .usage)
            let done = await tool(["cluster", "balance", "--apply", "--yes", "-o", "json", "--cluster", node.address])
            #expect(done.json?["isApplied"] as? Bool == true)
            #expect(done.errors == "balanced after 1 move\n")
            node.change { $0.isBalanced = false }
            let again = await tool(["cluster", "balance", "--apply", "--yes", "--cluster", node.address])
            #expect(again.output.hasPrefix("1 move begun\n"))
        }
    }

    @Test("an upgrade asks each broker to stop and waits until it has started again")
    func upgrade() async throws {
        try await ScriptedNode.with { node in
            let arguments = ["cluster", "upgrade", "--only", "brokers", "--cluster", node.address]
            let dry = await tool(arguments + ["--dry-run"])
            #expect(
                dry.output
                    == "would restart broker 1 on b1\nwould restart broker 2 on b2\nwould restart broker 3 on b3\n")
            let done = await tool(arguments + ["--yes"])
            #expect(done.status == .success, "\(done.errors)")
            #expect(node.read(\.stopped) == [NodeID(1), NodeID(2), NodeID(3)])
            #expect(done.errors.contains("broker 3 is back and in sync after"))
            #expect(done.output.contains("6 of 6 nodes compared") && done.output.contains("upgrade --finalize"))
            #expect(done.output.contains("the leaders are balanced after 1 election\n"))
            #expect(node.read(\.elections).map(\.type) == [.preferred])
        }
    }

    @Test("a restart fails if it cannot balance the leaders, and says how to do that without restarting again")
    func restart() async throws {
        try await ScriptedNode.with { node in
            node.change {
                $0.cluster.brokers.removeLast(2)
                $0.election.error = RPCError(.invalidRequest, "orders-0: broker 1 is not in sync")
            }
            let arguments = ["cluster", "restart", "--only", "brokers", "--cluster", node.address]
            #expect(await tool(arguments + ["--dry-run"]).output == "would restart broker 1 on b1\n")
            #expect(node.read(\.elections).isEmpty)
            let run = await tool(arguments + ["--yes"])
            #expect(run.status == .failure && node.read(\.stopped) == [NodeID(1)])
            #expect(run.output.contains("the leaders are not balanced: orders-0: broker 1 is not in sync\n"))
            #expect(run.output.contains("partition elect-leader --all") && !run.output.contains("upgrade"))
        }
    }

    @Test("a cluster below the lowest metadata level is not restarted, but can be finalized")
    func lowLevel() async throws {
        try await ScriptedNode.with { node in
            node.change {
                $0.cluster.features = [
                    .with { ($0.name, $0.finalizedLevel, $0.supportedLevelMax) = ("myelin.metadata", 13, 14) }
                ]
            }
            for options in [["--dry-run"], ["--only", "brokers", "--yes"]] {
                let run = await tool(["cluster", "upgrade", "--cluster", node.address] + options)
                #expect(run.status == .failure && run.errors.contains("the cluster has level 13"), "\(run.errors)")
            }
            #expect(node.read(\.stopped).isEmpty)
            let finalized = await tool(["cluster", "upgrade", "--finalize", "--yes", "--cluster", node.address])
            #expect(finalized.status == .success, "\(finalized.errors)")
        }
    }

    @Test("an upgrade touches nothing while partitions are under-replicated")
    func unwell() async throws {
        try await ScriptedNode.with { node in
            node.change { $0.cluster.underReplicatedPartitionCount = 2 }
            let run = await tool([
                "cluster", "upgrade", "--only", "brokers", "--yes", "--timeout", "100ms", "--cluster", node.address,
            ])
            #expect(run.status == .failure)
            #expect(run.errors.contains("broker 1 is not restarted: 2 under-replicated partitions"))
            #expect(node.read(\.stopped).isEmpty)
        }
    }

    @Test("an upgrade that stopped the only broker says so when nothing starts it again")
    func unsupervised() async throws {
        try await ScriptedNode.with { node in
            node.change { $0.isAlone = true }
            let run = await tool([
                "cluster", "upgrade", "--only", "brokers", "--yes", "--timeout", "100ms", "--cluster", node.address,
            ])
            #expect(run.status == .failure)
            #expect(
                run.errors.contains("broker 1 was stopped, and nothing has started it again: the node is gone"),
                "\(run.errors)")
        }
    }

    @Test("asked to end, an upgrade waits for the node that it stopped, and stops no other")
    func interruptedUpgrade() async throws {
        try await ScriptedNode.with { node in
            node.change { $0.startsStopped = false }
            let upgrade = Task {
                await tool(["cluster", "upgrade", "--only", "brokers", "--yes", "--cluster", node.address])
            }
            while node.read(\.stopped).isEmpty { try await Task.sleep(for: .milliseconds(10)) }
            upgrade.cancel()
            node.change { $0.cluster.brokers[0].startedAt = Timestamp(2_000) }
            let run = await upgrade.value
            #expect(run.status == .interrupted)
            #expect(run.errors.contains("broker 1 is back and in sync after"))
            #expect(run.errors.contains("stopped before broker 2"))
            #expect(node.read(\.stopped) == [NodeID(1)])
        }
    }

    @Test("a restart command leads a session of its own, so that the terminal's Ctrl-C does not reach it")
    func session() async throws {
        try await ScriptedNode.with { node in
            let command = "test $(cut -d ' ' -f 6 /proc/$$/stat) = $$ && exit 7"
            let run = await tool(
                ["cluster", "upgrade", "--yes", "--restart-command", command, "--cluster", node.address])
            #expect(run.errors.contains("ended with status 7"), "\(run.errors)")
        }
    }

    @Test("a restart command that fails ends the upgrade, and controllers need one")
    func restartCommand() async throws {
        try await ScriptedNode.with { node in
            let arguments = ["cluster", "upgrade", "--yes", "--cluster", node.address]
            let refused = await tool(arguments)
            #expect(refused.status == .usage)
            #expect(refused.errors.contains("controller 2 cannot be asked to restart"))
            let planned = await tool(arguments + ["--dry-run"])
            #expect(planned.output.hasPrefix("would restart controller 2 on c2\n"), "\(planned.output)")
            let failed = await tool(arguments + ["--restart-command", "test {role}-{id}-{host} = x"])
            #expect(failed.status == .failure)
            #expect(failed.errors.contains("'test controller-2-c2 = x' ended with status 1"))
        }
    }

    @Test("a controller that answers once after its restart and then no more holds up the next one")
    func silentController() async throws {
        let restarts = FileManager.default.temporaryDirectory.appending(path: "myelin-up-\(UUID().uuidString)").path
        defer { try? FileManager.default.removeItem(atPath: restarts) }
        try await ScriptedNode.with { node in
            let upgrade = Task {
                await tool([
                    "cluster", "upgrade", "--only", "controllers", "--yes", "--timeout", "1s", "--restart-command",
                    "echo {id} >>\(restarts)", "--cluster", node.address,
                ])
            }
            while !FileManager.default.fileExists(atPath: restarts) { try await Task.sleep(for: .milliseconds(10)) }
            node.change { $0.silentSince = ContinuousClock.now }
            let run = await upgrade.value
            #expect(run.status == .failure)
            #expect(
                run.errors.contains("controller 2 was restarted, and controller 2 does not keep up"), "\(run.errors)")
            #expect(try String(contentsOfFile: restarts, encoding: .utf8) == "2\n")
        }
    }

    @Test("finalizing raises features to what every node can")
    func finalize() async throws {
        try await ScriptedNode.with { node in
            let run = await tool(["cluster", "upgrade", "--finalize", "--yes", "--cluster", node.address])
            #expect(run.status == .success, "\(run.errors)")
            let request = try #require(node.read { $0.levels.last })
            #expect(request.updates.map(\.level) == [15])
            #expect(!request.allowsDowngrade && !request.validateOnly)
        }
    }

    @Test("rolling back lowers only the metadata level, and only if that is above the previous release's")
    func rollback() async throws {
        try await ScriptedNode.with { node in
            let arguments = ["cluster", "upgrade", "--rollback", "--yes", "--cluster", node.address]
            node.change { $0.cluster.features.append(.with { ($0.name, $0.finalizedLevel) = ("other", 20) }) }
            #expect(await tool(arguments).status == .success)
            #expect(node.read(\.levels).isEmpty)
            node.change { $0.cluster.features[0].finalizedLevel = 15 }
            let run = await tool(arguments)
            #expect(run.status == .success, "\(run.errors)")
            let request = try #require(node.read { $0.levels.last })
            #expect(request.updates.map { "\($0.name)=\($0.level)" } == ["myelin.metadata=14"])
            #expect(request.allowsDowngrade && !request.validateOnly)
        }
    }

    @Test("unsetting a misspelt setting is refused, and any other unknown one succeeds with a warning")
    func misspeltUnset() async throws {
        try await ScriptedNode.with { node in
            let words = ["config", "alter", "--topic", "orders", "--cluster", node.address, "--unset"]
            let misspelt = await tool(words + ["retension.ms"])
            #expect(misspelt.status == .failure && node.read(\.configChanges).isEmpty)
            #expect(misspelt.errors.contains("did you mean 'retention.ms'?"))
            let unknown = await tool(words + ["qqq"])
            #expect(unknown.status == .success && unknown.errors.contains("warning"))
            #expect(await tool(words + ["retention.ms"]).errors.isEmpty)
        }
    }
}

@Suite("the plan of an upgrade")
struct UpgradePlanTests {
    @Test("controllers come first, the active one last of them; one inside a broker goes with it")
    func order() {
        var info = Admin.ClusterInfoResponse.threeBrokers
        #expect(
            UpgradePlan.nodes(of: info).map(\.description) == [
                "controller 2", "controller 3", "controller 1", "broker 1", "broker 2", "broker 3",
            ])
        info.brokers[0].endpoints += info.controllers[0].endpoints
        #expect(
            UpgradePlan.nodes(of: info).map(\.description).prefix(3) == ["controller 2", "controller 3", "broker 1"])
    }

    @Test("a controller without a vote is restarted too, and waited for")
    func observer() {
        var info = Admin.ClusterInfoResponse.threeBrokers
        info.controllers.append(
            .with {
                $0.nodeID = NodeID(4)
                $0.endpoints = [.with { ($0.listenerName, $0.host, $0.port) = ("RPC", "c4", 9191) }]
            })
        let observer = UpgradeNode(role: .controller, id: NodeID(4), host: "c4")
        #expect(UpgradePlan.nodes(of: info).contains(observer))
        #expect(UpgradePlan.absence(of: observer, since: Timestamp(0), in: info) == nil)
        info.controllers[3].lastContactMilliseconds = 60_000
        #expect(UpgradePlan.absence(of: observer, since: Timestamp(0), in: info) == "controller 4 does not keep up")
        #expect(!UpgradePlan.nodes(of: info).contains(observer), "it was removed and stopped")
    }

    @Test("only a new start time shows a restart, and a portal must be ready again")
    func evidence() {
        let before = Admin.NodeReport.with { ($0.role, $0.host, $0.port) = (.portal, "p1", 8080) }
        let portal = UpgradePlan.portals(in: [before])[0]
        func evidence(_ after: Admin.NodeReport...) -> RestartEvidence {
            UpgradePlan.evidence(of: portal, before: [before], after: after)
        }
        #expect(evidence() == .pending("portal p1:8080 has not started again"))
        #expect(evidence(before) == evidence())
        var after = before
        after.startedAt = Timestamp(1)
        #expect(evidence(after) == .restarted)
        after.obstacle = "no rows"
        #expect(evidence(after) == .pending("portal p1:8080 is not ready: no rows"))
        let silent = Admin.NodeReport(missing: .portal, .none, because: RPCError(.unreachable, "no route"))
        #expect(UpgradePlan.portals(in: [silent]).isEmpty)
    }

    @Test("a host that a shell would take for more than a host is put into no command")
    func shell() {
        func command(_ host: String) -> String? {
            UpgradePlan.command("ssh {host} x {role}@{id}", for: UpgradeNode(role: .broker, id: NodeID(4), host: host))
        }
        #expect(command("b-1.example") == "ssh b-1.example x broker@4")
        #expect(command("fe80::1") == "ssh fe80::1 x broker@4")
        for host in ["", "a;reboot", "$(x)", "-oProxyCommand=x", "a b", "`x`"] {
            #expect(command(host) == nil, "\(host)")
        }
    }

    @Test("an estimate needs two observations, follows the last seconds, and knows a standstill")
    func estimate() {
        var estimate = MoveEstimate()
        estimate.observe(left: 1_000, at: 0)
        #expect(estimate.bytesPerSecond == nil)
        estimate.observe(left: 900, at: 1_000_000_000)
        #expect(estimate.bytesPerSecond == 100)
        #expect(estimate.millisecondsLeft == 9_000)
        for second in 2...30 { estimate.observe(left: 900, at: Int64(second) * 1_000_000_000) }
        #expect(estimate.bytesPerSecond == nil)
    }
}
