// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ArgumentParser
import Primitives
import Text
import WireProtocol

struct ClusterDrain: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "drain", abstract: "Moves every leadership and replica away from a broker.",
        discussion: """
            The others take over without an interruption for clients. Waits until the broker stores nothing; Ctrl-C \
            only stops waiting. Afterwards it can be stopped and unregistered. --undo lets it have partitions again; \
            what has moved stays where it is until the next balance. Copying has a constant rate. --throttle sets \
            another, for example to replace the replicas of a lost broker sooner. The command removes it at the end, \
            so it has to wait.

            EXAMPLES:
              myelin cluster drain 4 --dry-run
              myelin cluster drain 4 --yes
              myelin cluster drain 4 --throttle 50MiB --yes
              myelin cluster drain 4 --undo
            """)

    @Argument(help: "Broker.")
    var id: NodeArgument

    @Flag(help: "End the drain.")
    var undo = false

    @Option(help: ArgumentHelp("Bytes a second that each broker copies.", valueName: "size"))
    var throttle: SizeArgument?

    @Flag(inversion: .prefixedNo, help: "Wait until the broker stores nothing.")
    var wait = true

    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var common: CommonOptions

    func validate() throws {
        guard throttle.map({ $0.byteCount > 0 }) ?? true else { throw ValidationError("--throttle must be above 0") }
        if throttle != nil, !wait { throw ValidationError("--throttle cannot be combined with --no-wait") }
    }

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        if undo { return try await end(node, context) }
        let plan = try await node.client.drainBroker(id.node, validateOnly: true)
        let work = "\(Wording.count(Int64(plan.replicaCount), "replica")), \(plan.leaderCount) of them leaders"
        if confirmation.validateOnly {
            return try context.show(report("planned", plan), as: common.output)
        }
        try context.confirm(
            ["This moves \(work), away from broker \(id.node) of \(node.address.text)."], "Drain the broker?",
            unless: confirmation.yes)
        _ = try await node.client.drainBroker(id.node)
        guard wait else { return try context.show(report("draining", plan), as: common.output) }
        do {
            try await untilEmpty(node, context, Int64(plan.replicaCount))
        } catch {
            if Task.isCancelled { tellInterrupted(context.console) }
            throw error
        }
        try context.show(report("drained", Admin.BrokerDrainResponse()), as: common.output)
    }

    private func report(_ state: String, _ holdings: Admin.BrokerDrainResponse) -> DrainReport {
        DrainReport(id: id.node, state: state, holdings: holdings, connection: common.connection)
    }

    /// Tells the user that the controllers continue the drain on their own, a few partitions at a time.
    private func tellInterrupted(_ console: Console) {
        let command = common.connection.repeated(in: "myelin cluster drain \(id.node)")
        console.tell(
            "broker \(id.node) continues draining, but more slowly without this command",
            advice: ["Wait for it again: \(command) --yes", "Undo it: \(command) --undo"]
                + (throttle == nil
                    ? []
                    : ["Remove its throttle: \(common.connection.repeated(in: "myelin partition move --watch"))"]))
    }

    private func end(_ node: NodeSession, _ context: CommandEnvironment) async throws {
        _ = try await node.client.drainBroker(id.node, undo: true, validateOnly: confirmation.validateOnly)
        let verb = confirmation.validateOnly ? "would end" : "ended"
        try context.show(
            Sentence(
                "\(verb) the drain of broker \(id.node): it may get partitions again",
                ["brokerId": .integer(id.node.rawValue), "state": .string("active")]), as: common.output)
    }

    private func untilEmpty(_ node: NodeSession, _ context: CommandEnvironment, _ total: Int64) async throws {
        let watch = MoveWatch(node: node, context: context, label: "draining broker \(id.node)")
        let bound = MoveThrottle(node: node)
        var throttled: Set<String> = []
        var idleCount = 0
        try await watch.run { moves in
            let info = try await node.client.clusterInfo()
            guard let broker = info.brokers.first(where: { $0.nodeID == id.node }) else {
                throw Failure("broker \(id.node) is not registered any more")
            }
            guard broker.isDraining else {
                throw Failure("another command ended the drain of broker \(id.node)")
            }
            // Only a limited number of partitions move at a time, and asking again starts the next ones.
            if broker.replicaCount > 0 { _ = try await node.client.drainBroker(id.node) }
            let leaving = moves.filter { $0.removingReplicas.contains(id.node) }
            if let throttle {
                let begun = leaving.map(\.outcome).filter { !throttled.contains($0.place) }
                try await bound.set(bytesPerSecond: throttle.byteCount, for: begun)
                throttled.formUnion(begun.map(\.place))
            }
            idleCount = leaving.isEmpty ? idleCount + 1 : 0
            return MoveWatch.Status(
                left: Int64(broker.replicaCount), total: max(total, Int64(broker.replicaCount)), noun: "replica",
                moves: leaving, obstacle: idleCount > 4 ? "nothing moves: no broker that could take more has room" : nil
            )
        }
        if !throttled.isEmpty { try await bound.remove(from: throttled) }
    }
}

extension Admin.PartitionMoveProgress {
    /// The move in the form that `partition move` gets when it starts one.
    fileprivate var outcome: Admin.PartitionMoveOutcome {
        .with {
            ($0.topic, $0.partition, $0.replicas) = (topic, partition, replicas)
            $0.previousReplicas = replicas.filter { !addingReplicas.contains($0) }
        }
    }
}

struct DrainReport: Report {
    let id: NodeID
    let state: String
    /// The leaderships and replicas that the broker still holds.
    let holdings: Admin.BrokerDrainResponse
    let connection: ConnectionOptions

    var document: JSONValue {
        [
            "brokerId": .integer(id.rawValue), "state": .string(state), "leaderCount": .integer(holdings.leaderCount),
            "replicaCount": .integer(holdings.replicaCount),
        ]
    }

    func lines(on terminal: Terminal) -> [String] {
        let count = "\(Wording.count(Int64(holdings.replicaCount), "replica")), \(holdings.leaderCount) of them leaders"
        let sentence =
            switch state {
            case "planned": "would move \(count), away from broker \(id)"
            case "draining": "broker \(id) drains: \(count), are still there"
            default:
                "broker \(id) stores nothing: stop it, then unregister it with: "
                    + connection.repeated(in: "myelin cluster brokers unregister \(id)")
            }
        return [sentence]
    }
}
