// SPDX-License-Identifier: Apache-2.0

import AdminClient
package import AdminProtocol
package import Primitives
import Text
import WireProtocol

/// Decides whether a node may stop. It may if all other nodes are healthy, or if the cluster already runs without it.
///
/// - SeeAlso: docs/guides/upgrade.md
package struct StopCheck: Sendable {
    package enum Target: Hashable, Sendable, CustomStringConvertible {
        case anyNode
        case broker(NodeID)
        case controller(NodeID)

        package var description: String {
            switch self {
            case .anyNode: "any one node"
            case .broker(let id): "broker \(id)"
            case .controller(let id): "controller \(id)"
            }
        }
    }

    private static let namedTopicCountMax = 5

    private let target: Target
    private let info: Admin.ClusterInfoResponse

    package init(of target: Target = .anyNode, in info: Admin.ClusterInfoResponse) {
        self.target = target
        self.info = info
    }

    /// Why the cluster does not rely on the target, as a clause; nil if it may.
    package var exemption: String? {
        // Without an active controller, the answering broker's view may be stale.
        guard info.controllerID.rawValue >= 0 else { return nil }
        switch target {
        case .anyNode: return nil
        case .broker(let id):
            guard let broker = info.brokers.first(where: { $0.nodeID == id }) else { return "it is not registered" }
            return broker.isFenced ? "it is fenced already" : nil
        case .controller(let id):
            guard id != info.controllerID else { return nil }
            guard let voter = voters.first(where: { $0.nodeID == id }) else { return "it is not a voter" }
            return voter.isHeard ? nil : "the quorum runs without it already"
        }
    }

    /// The problems that must clear before the target may stop. Its own do not count, because a restart may end them.
    ///
    /// - Parameter underReplicated: Shows which partitions lack only the target. All others count, listed or not.
    package func obstacles(underReplicated: [Admin.PartitionInfo] = []) -> [String] {
        guard exemption == nil else { return [] }
        return quorumObstacles + brokerObstacles + partitionObstacles(underReplicated)
    }

    /// What is unavailable while the target is down, although nothing is wrong. Waiting cannot change that, so it is no
    /// obstacle: one topic with a single replica would otherwise block every upgrade.
    ///
    /// - Parameter inSyncMin: `min.insync.replicas` by topic.
    package func interruptions(of partitions: [Admin.PartitionInfo], inSyncMin: [String: Int]) -> [String] {
        guard exemption == nil else { return [] }
        var offline: Set<String> = []
        var refusing: Set<String> = []
        var unknown: Set<String> = []
        for partition in partitions where partition.inSyncReplicas.contains(where: { includes(.broker($0)) }) {
            let remainingCount = partition.inSyncReplicas.count - 1
            if remainingCount == 0 {
                offline.insert(partition.topic)
            } else if let configured = inSyncMin[partition.topic] {
                // Leaders cap the setting in the same way.
                if remainingCount < min(configured, partition.expectedReplicas.count) {
                    refusing.insert(partition.topic)
                }
            } else {
                unknown.insert(partition.topic)
            }
        }
        let losesQuorum = voters.count < 3 && voters.contains { includes(.controller($0.nodeID)) }
        return [
            losesQuorum ? "no controller is active, because the quorum has fewer than three voters" : nil,
            Self.list(offline).map { "partitions with a single replica are offline: \($0)" },
            Self.list(refusing).map { "acks=all is refused where min.insync.replicas needs every replica: \($0)" },
            Self.list(unknown).map { "acks=all may be refused where min.insync.replicas could not be read: \($0)" },
        ].compactMap(\.self)
    }

    private var voters: [Admin.ControllerInfo] { info.controllers.filter(\.isVoter) }

    private func includes(_ node: Target) -> Bool { target == .anyNode || target == node }

    private var quorumObstacles: [String] {
        guard info.controllerID.rawValue >= 0 else { return ["no controller is active"] }
        return voters.filter { target != .controller($0.nodeID) }.compactMap { voter in
            if let reason = voter.unfitReason { return "controller \(voter.nodeID) is unfit (\(reason))" }
            return voter.isActive || voter.keepsUp ? nil : "controller \(voter.nodeID) does not keep up"
        }
    }

    private var brokerObstacles: [String] {
        info.brokers.filter { target != .broker($0.nodeID) }.compactMap { broker in
            if broker.isFenced || broker.isInControlledShutdown { return "broker \(broker.nodeID) is \(broker.state)" }
            if let reason = broker.unfitReason { return "broker \(broker.nodeID) is unfit (\(reason))" }
            // A broker that has crashed stays in the in-sync sets until its session ends.
            return broker.error == nil ? nil : "broker \(broker.nodeID) does not answer"
        }
    }

    private func partitionObstacles(_ underReplicated: [Admin.PartitionInfo]) -> [String] {
        let own = underReplicated.filter { $0.missingReplicas.map(Target.broker) == [target] }
        let offlineCount = Int(info.offlinePartitionCount) - own.count { $0.leaderID == NodeID.none }
        let behindCount = max(Int(info.underReplicatedPartitionCount), underReplicated.count) - own.count
        return [
            offlineCount > 0 ? Wording.count(Int64(offlineCount), "partition") + " without a leader" : nil,
            behindCount > 0 ? Wording.count(Int64(behindCount), "under-replicated partition") : nil,
        ].compactMap(\.self)
    }

    private static func list(_ topics: Set<String>) -> String? {
        guard !topics.isEmpty else { return nil }
        let named = topics.sorted().prefix(namedTopicCountMax).joined(separator: ", ")
        return topics.count > namedTopicCountMax ? "\(named) and \(topics.count - namedTopicCountMax) more" : named
    }
}

extension Admin.PartitionInfo {
    /// Leaves out the replicas that a move is adding, because the partition does not need them yet.
    fileprivate var expectedReplicas: [NodeID] { replicas.filter { !addingReplicas.contains($0) } }

    fileprivate var missingReplicas: [NodeID] { expectedReplicas.filter { !inSyncReplicas.contains($0) } }
}
