// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ArgumentParser
import Foundation
import Primitives
import Text
import WireProtocol

struct ClusterBrokers: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "brokers", abstract: "Lists the brokers, or unregisters one.",
        discussion: """
            EXAMPLES:
              myelin cluster brokers
              myelin cluster brokers --output json | jq -r '.brokers[].state'
              myelin cluster brokers unregister 4 --dry-run
            """,
        subcommands: [BrokerList.self, BrokerUnregister.self], defaultSubcommand: BrokerList.self)
}

struct BrokerList: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "list", abstract: "Shows each broker with its state, partitions, size and free space.",
        discussion: """
            A broker that is registered and does not answer is shown with what the others know of it. States: active; fenced \
            (does not lead and is not in sync: stopped, or cut off from the controllers); stopping; draining. An unfit \
            broker also shows the reason, such as disk_full.

            EXAMPLES:
              myelin cluster brokers list
            """)

    @OptionGroup var common: CommonOptions

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        let info = try await node.client.clusterInfo()
        try context.show(
            BrokerListReport(brokers: info.brokers, now: Date.timestamp), as: common.output)
        for broker in info.brokers {
            guard let error = broker.error, !broker.isFenced else { continue }
            context.console.note("myelin: broker \(broker.nodeID) did not answer: \(error.message.printable)")
        }
    }
}

struct BrokerUnregister: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "unregister", abstract: "Unregisters a broker that has no replicas and is permanently stopped.",
        discussion: """
            A broker with replicas is refused: drain it first. So is one that runs: it would register again.

            EXAMPLES:
              myelin cluster brokers unregister 4 --yes
            """)

    @Argument(help: "Broker.")
    var id: NodeArgument

    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var common: CommonOptions

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        try await node.client.unregisterBroker(id.node, validateOnly: true)
        let brokers = try await node.client.clusterInfo().brokers
        if brokers.contains(where: { $0.nodeID == id.node && $0.isRunning }) {
            throw Failure(
                "broker \(id.node) runs and would register again",
                advice: ["Stop it first, then unregister it with the same command."])
        }
        if !confirmation.validateOnly {
            try context.confirm(
                ["In the cluster of \(node.address.text), this unregisters broker \(id.node)."],
                "Unregister the broker?",
                unless: confirmation.yes)
            try await node.client.unregisterBroker(id.node)
        }
        let verb = confirmation.validateOnly ? "would unregister" : "unregistered"
        try context.show(
            Sentence(
                "\(verb) broker \(id.node)",
                ["brokerId": .integer(id.node.rawValue), "unregistered": .boolean(!confirmation.validateOnly)]),
            as: common.output)
    }
}

struct BrokerListReport: Report {
    let brokers: [Admin.BrokerInfo]
    let now: Timestamp

    var document: JSONValue { ["brokers": .array(brokers.map(\.document))] }

    func lines(on terminal: Terminal) -> [String] {
        var table = Table([
            .number("BROKER"), .text("RACK"), .text("STATE"), .number("LEADERS"), .number("REPLICAS"),
            .number("IN SYNC"), .number("SIZE"), .number("FREE"), .text("UP"), .text("VERSION"),
        ])
        // Endpoints get their own table, because they do not fit beside the other columns and must not be cut.
        var endpoints = Table([.number("BROKER"), .text("ENDPOINT")])
        for broker in brokers {
            let isBehind = broker.inSyncCount < broker.replicaCount
            table.add([
                "\(broker.nodeID)", Cell(broker.rack), broker.stateCell, "\(broker.leaderCount)",
                "\(broker.replicaCount)", Cell("\(broker.inSyncCount)", isBehind ? .warning : .plain),
                Cell(broker.error == nil ? Wording.bytes(broker.byteCount) : "-"),
                Cell(broker.freeByteCount.map { Wording.bytes($0) } ?? "-"), Cell(broker.shownUptime(at: now)),
                Cell(broker.version.isEmpty ? "-" : broker.version),
            ])
            for endpoint in broker.endpoints { endpoints.add(["\(broker.nodeID)", Cell(endpoint.shown)]) }
        }
        return table.lines(on: terminal) + [""] + endpoints.lines(on: terminal)
    }
}

extension Admin.BrokerInfo {
    /// Whether the broker answers and is neither fenced nor shutting down.
    fileprivate var isRunning: Bool { !isFenced && !isInControlledShutdown && error == nil }

    /// One word for scripts.
    var state: String {
        if isFenced { return "fenced" }
        if isInControlledShutdown { return "stopping" }
        return isDraining ? "draining" : "active"
    }

    var stateCell: Cell {
        let text = isFenced && isDraining ? "fenced, draining" : state
        if let unfitReason { return Cell("\(text), \(unfitReason.printable)", .bad) }
        if error != nil, !isFenced { return Cell("\(text), no answer", .bad) }
        return Cell(text, isFenced ? .bad : state == "active" ? .good : .warning)
    }

    func shownUptime(at now: Timestamp) -> String {
        guard startedAt > Timestamp(0) else { return "-" }
        return Wording.compactDuration(milliseconds: max(now.rawValue - startedAt.rawValue, 0))
    }

    var document: JSONValue {
        [
            "nodeId": .integer(nodeID.rawValue), "endpoints": .fields(of: endpoints), "rack": .string(rack),
            "version": .string(version), "isFenced": .boolean(isFenced), "startedAt": .time(startedAt),
            "leaderCount": .integer(leaderCount), "replicaCount": .integer(replicaCount),
            "byteCount": .integer(byteCount), "state": .string(state), "inSyncCount": .integer(inSyncCount),
            "isInControlledShutdown": .boolean(isInControlledShutdown), "isDraining": .boolean(isDraining),
            "freeByteCount": .optional(freeByteCount), "error": .error(error),
            "unfitReason": unfitReason.map { .string($0) } ?? .null,
        ]
    }
}

/// The id of a broker or controller on the command line.
struct NodeArgument: ExpressibleByArgument, Sendable {
    let node: NodeID

    init?(argument: String) {
        guard let id = Int32(argument), id >= 0 else { return nil }
        node = NodeID(id)
    }
}
