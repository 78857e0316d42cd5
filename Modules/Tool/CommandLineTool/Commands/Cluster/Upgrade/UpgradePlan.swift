// SPDX-License-Identifier: Apache-2.0

import AdminClient
package import AdminProtocol
package import Primitives
import Settings
import WireProtocol

/// A process that an upgrade restarts.
package struct UpgradeNode: Hashable, Sendable, CustomStringConvertible {
    package enum Role: String, Sendable { case controller, broker, portal }

    package let role: Role
    package let id: NodeID
    /// The host that the node registered with.
    package let host: String
    /// As in the node's report.
    package let description: String

    /// - Parameter name: For a portal, which its id does not identify.
    package init(role: Role, id: NodeID, host: String, name: String? = nil) {
        self.role = role
        self.id = id
        self.host = host
        description = name ?? "\(role.rawValue) \(id)"
    }
}

/// What the reports of the nodes say about the restart of one.
package enum RestartEvidence: Equatable, Sendable {
    case restarted
    /// With a clause that names the node.
    case pending(String)
    /// Waiting would not tell more. The upgrade goes on.
    case unknown(String)
}

/// Which nodes are restarted, in which order, and when one is back.
package enum UpgradePlan {
    /// A controller that has been silent for this long is not keeping up. The active one contacts it every 150 ms.
    fileprivate static let silenceMillisecondsMax: Int64 = 1_000

    /// The nodes in restart order. Controllers come first, because a controller understands older brokers. The active
    /// controller is the last of them, so that leadership changes only once.
    package static func nodes(of info: Admin.ClusterInfoResponse) -> [UpgradeNode] {
        let brokers = info.brokers.map { UpgradeNode(role: .broker, id: $0.nodeID, host: $0.rpcHost) }
        // A controller that was removed and stopped stays an observer for a while, and must not be started again.
        let controllers = info.separateControllers.filter { $0.isVoter || $0.isActive || $0.isHeard }
            .sorted { ($0.isActive ? 1 : 0, $0.nodeID) < ($1.isActive ? 1 : 0, $1.nodeID) }
        return controllers.map {
            UpgradeNode(role: .controller, id: $0.nodeID, host: $0.endpoints.first?.host ?? "")
        } + brokers
    }

    /// The portals that run and have told where. They come last, because a new portal may need new brokers.
    package static func portals(in reports: [Admin.NodeReport]) -> [UpgradeNode] {
        reports.filter { $0.role == .portal && $0.error == nil }.map {
            UpgradeNode(role: .portal, id: $0.nodeID, host: $0.host, name: $0.name)
        }
    }

    /// Why a restarted node does not count as back yet; nil if it does.
    ///
    /// - Parameter startedAt: For a broker, the start time of the process that was stopped.
    package static func absence(
        of node: UpgradeNode, since startedAt: Timestamp, in info: Admin.ClusterInfoResponse
    ) -> String? {
        switch node.role {
        case .broker:
            let isBack = info.brokers.contains {
                $0.nodeID == node.id && $0.error == nil && $0.startedAt != startedAt
            }
            return isBack ? nil : "\(node) has not started again"
        case .controller:
            let isBack = info.controllers.contains { $0.nodeID == node.id && ($0.isActive || $0.keepsUp) }
            return isBack ? nil : "\(node) does not keep up"
        case .portal: return nil
        }
    }

    /// Compares the report of a controller or a portal with the one from before its restart.
    package static func evidence(
        of node: UpgradeNode, before: [Admin.NodeReport], after: [Admin.NodeReport]
    ) -> RestartEvidence {
        let old = before.first { $0.name == node.description }
        guard let new = after.first(where: { $0.name == node.description }) else {
            return .pending("\(node) has not started again")
        }
        if let error = new.error { return .pending("\(node): \(error.message)") }
        guard let old, old.error == nil else { return .unknown("it gave no report before the restart") }
        guard new.startedAt != old.startedAt else { return .pending("\(node) has not started again") }
        return new.obstacle.isEmpty || !old.obstacle.isEmpty
            ? .restarted : .pending("\(node) is not ready: \(new.obstacle)")
    }

    /// The command that restarts `node`.
    ///
    /// - Returns: nil if the template uses the host and the host has characters that are unsafe in a shell.
    package static func command(_ template: String, for node: UpgradeNode) -> String? {
        let isHost = node.host.utf8.allSatisfy { byte in
            switch byte {
            case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
                UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "."), UInt8(ascii: "-"), UInt8(ascii: ":"),
                UInt8(ascii: "_"):
                true
            default: false
            }
        }
        guard !template.contains("{host}") || isHost && !node.host.isEmpty && !node.host.hasPrefix("-") else {
            return nil
        }
        return template.replacing("{role}", with: node.role.rawValue).replacing("{id}", with: "\(node.id)")
            .replacing("{host}", with: node.host)
    }

    /// The levels that finalizing leads to; features that are there already are left out.
    package static func finalLevels(of features: [Admin.FeatureInfo]) -> [Admin.FeatureUpdate] {
        features.filter { $0.supportedLevelMax > $0.finalizedLevel }.map { feature in
            .with { ($0.name, $0.level) = (feature.name, feature.supportedLevelMax) }
        }
    }

    /// The levels that the previous release needs; features that are there already are left out.
    static func formerLevels(of features: [Admin.FeatureInfo]) -> [Admin.FeatureUpdate] {
        let level = Int32(MetadataFeature.levelMin)
        return features.filter { $0.name == MetadataFeature.levelName && $0.finalizedLevel > level }.map { feature in
            .with { ($0.name, $0.level) = (feature.name, level) }
        }
    }
}

extension Admin.BrokerInfo {
    /// The host of the broker's RPC endpoint, or of its first endpoint if it lists none for RPC.
    fileprivate var rpcHost: String {
        (endpoints.first { $0.listenerName == "RPC" } ?? endpoints.first)?.host ?? ""
    }
}

extension Admin.ControllerInfo {
    var isHeard: Bool { (0..<UpgradePlan.silenceMillisecondsMax).contains(lastContactMilliseconds) }

    /// Whether the controller was heard from recently and is fewer than 1,000 records behind.
    var keepsUp: Bool { isHeard && (0..<1_000).contains(lagRecordCount) }
}
