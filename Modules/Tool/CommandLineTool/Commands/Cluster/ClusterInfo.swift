// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ArgumentParser
package import Foundation
package import Primitives
import Text

struct ClusterInfo: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "info", abstract: "Shows brokers, controllers, features and totals.",
        discussion: """
            EXAMPLES:
              myelin cluster info
              myelin cluster info --output json | jq '.brokers[].endpoints'
            """)

    @OptionGroup var common: CommonOptions

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        let info = try await node.client.clusterInfo()
        try context.show(ClusterInfoReport(info: info, now: Date.timestamp), as: common.output)
    }
}

extension Date {
    /// The wall clock as records count time.
    package static var timestamp: Timestamp { Timestamp(Int64(Date().timeIntervalSince1970 * 1000)) }
}

struct ClusterInfoReport: Report {
    let info: Admin.ClusterInfoResponse
    let now: Timestamp

    func lines(on terminal: Terminal) -> [String] {
        var facts = Facts()
        facts.add("cluster", Cell(info.clusterID))
        facts.add("controller", info.controllerID.rawValue < 0 ? Cell("none", .bad) : "\(info.controllerID)")
        facts.add("answered by", "node \(info.answeringNodeID)")
        facts.add("topics", "\(Wording.grouped(Int64(info.topicCount))) and \(info.internalTopicCount) internal")
        facts.add("partitions", "\(Wording.grouped(Int64(info.partitionCount)))")
        facts.add("under-replicated", count(info.underReplicatedPartitionCount, .warning))
        facts.add("offline", count(info.offlinePartitionCount, .bad))
        return facts.lines(on: terminal) + [""]
            + BrokerListReport(brokers: info.brokers, now: now).lines(on: terminal) + featureLines(terminal)
    }

    private func count(_ value: Int32, _ style: TextStyle) -> Cell { Cell("\(value)", value == 0 ? .plain : style) }

    private func featureLines(_ terminal: Terminal) -> [String] {
        info.features.isEmpty ? [] : [""] + FeatureListReport(features: info.features).lines(on: terminal)
    }

    var document: JSONValue {
        [
            "clusterId": .string(info.clusterID), "controllerId": .integer(info.controllerID.rawValue),
            "answeringNodeId": .integer(info.answeringNodeID.rawValue),
            "topicCount": .integer(info.topicCount), "internalTopicCount": .integer(info.internalTopicCount),
            "partitionCount": .integer(info.partitionCount),
            "underReplicatedPartitionCount": .integer(info.underReplicatedPartitionCount),
            "offlinePartitionCount": .integer(info.offlinePartitionCount),
            "brokers": .array(info.brokers.map(\.document)), "controllers": .array(info.controllers.map(\.document)),
            "features": .fields(of: info.features),
        ]
    }
}

extension Admin.Endpoint {
    var shown: String { "\(listenerName)://\(host.contains(":") ? "[\(host)]" : host):\(port)" }
}
