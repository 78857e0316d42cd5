// SPDX-License-Identifier: Apache-2.0

import AdminProtocol
import CommandLineTool
import Foundation
import Primitives
import Testing
import WireProtocol

@Suite("whether a node may stop")
struct StopCheckTests {
    private typealias Change = (inout Admin.ClusterInfoResponse) -> Void

    private func check(_ target: StopCheck.Target, _ change: Change = { _ in }) -> StopCheck {
        var info = Admin.ClusterInfoResponse.threeBrokers
        change(&info)
        return StopCheck(of: target, in: info)
    }

    private func partition(on replicas: [Int32], inSync: [Int32]? = nil, adding: [Int32] = []) -> Admin.PartitionInfo {
        var partition = Admin.PartitionInfo()
        partition.topic = "orders"
        partition.replicas = replicas.map { NodeID($0) }
        partition.inSyncReplicas = (inSync ?? replicas).map { NodeID($0) }
        partition.addingReplicas = adding.map { NodeID($0) }
        partition.leaderID = partition.inSyncReplicas.first ?? NodeID.none
        return partition
    }

    @Test("a node's fault keeps every other node from stopping, but not that node")
    func faults() {
        let broker = StopCheck.Target.broker(NodeID(2))
        let controller = StopCheck.Target.controller(NodeID(2))
        let faults: [(StopCheck.Target, String, Change)] = [
            (broker, "is fenced", { $0.brokers[1].isFenced = true }),
            (broker, "is stopping", { $0.brokers[1].isInControlledShutdown = true }),
            (broker, "is unfit (disk_full)", { $0.brokers[1].unfitReason = "disk_full" }),
            (broker, "does not answer", { $0.brokers[1].error = RPCError(.unreachable, "refused") }),
            (controller, "does not keep up", { $0.controllers[1].lagRecordCount = 5_000 }),
            (controller, "does not keep up", { $0.controllers[1].lastContactMilliseconds = -1 }),
            (controller, "does not keep up", { $0.controllers[1].lastContactMilliseconds = 1_000 }),
            (controller, "is unfit (disk_full)", { $0.controllers[1].unfitReason = "disk_full" }),
        ]
        for (faulty, words, change) in faults {
            for target in [.anyNode, .broker(NodeID(1)), .controller(NodeID(1)), broker, controller] {
                #expect(check(target, change).obstacles() == (target == faulty ? [] : ["\(faulty) \(words)"]))
            }
        }
        #expect(check(.anyNode) { $0.brokers[1].isDraining = true }.obstacles().isEmpty)
    }

    @Test("a node that the cluster runs without may stop whatever else is wrong, unless the view may be stale")
    func down() {
        var info = Admin.ClusterInfoResponse.threeBrokers
        info.brokers[1].isFenced = true
        info.controllers[1].lastContactMilliseconds = 60_000
        info.offlinePartitionCount = 1
        var stale = info
        stale.controllerID = NodeID.none
        for id in [NodeID(2), NodeID(9)] {
            for target in [StopCheck.Target.broker(id), .controller(id)] {
                #expect(StopCheck(of: target, in: info).obstacles().isEmpty)
                #expect(StopCheck(of: target, in: stale).obstacles().first == "no controller is active")
            }
        }
    }

    @Test("only the broker that is behind may stop, also during a move, and only if all such partitions are listed")
    func behind() {
        let listed = [partition(on: [1, 2, 3, 4], inSync: [1, 2], adding: [4]), partition(on: [3], inSync: [])]
        func obstacles(_ broker: Int32, total: Int32) -> [String] {
            check(.broker(NodeID(broker))) {
                $0.underReplicatedPartitionCount = total
                $0.offlinePartitionCount = 1
            }.obstacles(underReplicated: listed)
        }
        #expect(obstacles(3, total: 2).isEmpty)
        #expect(obstacles(3, total: 3) == ["1 under-replicated partition"])
        #expect(obstacles(2, total: 2) == ["1 partition without a leader", "2 under-replicated partitions"])
    }

    @Test("a topic without a spare replica is named")
    func interruptedTopics() {
        func found(_ partition: Admin.PartitionInfo, _ inSyncMin: Int?) -> [String] {
            check(.broker(NodeID(1))).interruptions(of: [partition], inSyncMin: inSyncMin.map { ["orders": $0] } ?? [:])
        }
        let refused = ["acks=all is refused where min.insync.replicas needs every replica: orders"]
        #expect(found(partition(on: [1]), 2) == ["partitions with a single replica are offline: orders"])
        #expect(found(partition(on: [2]), 1).isEmpty)
        #expect(found(partition(on: [1, 2]), 1).isEmpty)
        #expect(found(partition(on: [1, 2]), 2) == refused)
        #expect(found(partition(on: [1, 2, 3]), 2).isEmpty)
        #expect(found(partition(on: [1, 2, 3]), 3) == refused)
        #expect(found(partition(on: [1, 2, 3], inSync: [1, 2], adding: [3]), 2) == refused)
        #expect(found(partition(on: [1, 2, 3], adding: [3]), 3).isEmpty)
        #expect(found(partition(on: [1, 2, 3]), nil).first?.contains("could not be read") == true)
    }

    @Test("a voter of a quorum without a spare one may stop, with a warning", arguments: 1...3)
    func smallQuorum(voterCount: Int) {
        let shrink: Change = { $0.controllers.removeLast(3 - voterCount) }
        let voter = check(.controller(NodeID(1)), shrink)
        #expect(voter.obstacles().isEmpty)
        #expect(voter.interruptions(of: [], inSyncMin: [:]).count == (voterCount < 3 ? 1 : 0))
        #expect(check(.broker(NodeID(1)), shrink).interruptions(of: [], inSyncMin: [:]).isEmpty)
    }

    @Test("the command fails with the reason, and succeeds for the broker that is down")
    func command() async throws {
        try await ScriptedNode.with { node in
            node.change { $0.cluster.brokers[2].isFenced = true }
            let refused = await tool(["cluster", "ok-to-stop", "--broker", "1", "--cluster", node.address])
            #expect(refused.status == .failure)
            #expect(refused.errors.contains("broker 1 may not stop now: broker 3 is fenced"))
            let allowed = await tool(["cluster", "ok-to-stop", "--broker", "3", "--cluster", node.address])
            #expect(allowed.status == .success)
            #expect(allowed.output.contains("broker 3 may stop: it is fenced already"))
        }
    }
}
