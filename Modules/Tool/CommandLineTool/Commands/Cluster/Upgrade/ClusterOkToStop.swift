// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ArgumentParser
import Primitives
import Text
import WireProtocol

struct ClusterOkToStop: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "ok-to-stop", abstract: "Checks whether a broker or controller may stop now.",
        discussion: """
            Exits with 0 if all other nodes have been up, fit and in sync for 3 s, or if the cluster already runs \
            without this node. Otherwise it exits with 1 and gives the reason. Without --broker or --controller, it \
            answers for any one node. It reserves nothing, so stop one node at a time.

            It also names what the stop interrupts in a healthy cluster, such as a topic with a single replica. That \
            does not change the exit code.

            EXAMPLES:
              myelin cluster ok-to-stop
              myelin cluster ok-to-stop --broker 2 && systemctl restart myelin-broker@2
              myelin cluster ok-to-stop --controller 1 --wait --timeout 30m
            """)

    @Option(help: ArgumentHelp("The broker that is to stop.", valueName: "id"))
    var broker: NodeArgument?

    @Option(help: ArgumentHelp("The controller that is to stop.", valueName: "id"))
    var controller: NodeArgument?

    @Flag(help: "Wait until the node may stop.")
    var wait = false

    @Option(help: ArgumentHelp("The time limit of --wait.", valueName: "duration"))
    var timeout = DurationArgument(milliseconds: 600_000)

    @OptionGroup var common: CommonOptions

    func validate() throws {
        if broker != nil, controller != nil { throw ValidationError("Give one of --broker and --controller") }
    }

    private var target: StopCheck.Target {
        if let broker { return .broker(broker.node) }
        if let controller { return .controller(controller.node) }
        return .anyNode
    }

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        let roster = try Roster(node.client, await node.client.clusterInfo(), at: node.address)
        let result: Result<StopReport, any Error>
        do { result = .success(try await report(asking: roster, in: context)) } catch { result = .failure(error) }
        await roster.close()
        try context.show(try result.get(), as: common.output)
    }

    private func report(asking roster: Roster, in context: CommandEnvironment) async throws -> StopReport {
        let patience = Duration.milliseconds(wait ? timeout.milliseconds : 0)
        let restart = RollingRestart(
            roster: roster, context: context, connection: common.connection, restartCommand: nil, timeout: patience)
        let info = try await restart.untilMayStop(target)
        let check = StopCheck(of: target, in: info)
        var report = StopReport(target: target, exemption: check.exemption, activeController: info.controllerID)
        guard check.exemption == nil else { return report }
        do {
            // No second attempt: the verdict would be old by then.
            report.interruptions = try await roster.ask(until: .now) { client in
                let partitions = try await client.partitions(includingInternal: true)
                let inSyncMin = try await Self.inSyncMin(of: partitions, client)
                return check.interruptions(of: partitions, inSyncMin: inSyncMin)
            }
        } catch let error as RPCError where error.code != .cancelled && !error.isRetryable {
            // The list of a large cluster can exceed a limit, which must not block its upgrade.
            report.interruptions = check.interruptions(of: [], inSyncMin: [:])
            report.interruptions.append("topics may be interrupted; they were not checked: \(error.message)")
        }
        return report
    }

    private static func inSyncMin(
        of partitions: [Admin.PartitionInfo], _ client: AdminClient
    ) async throws -> [String: Int] {
        let topics = Set(partitions.map(\.topic)).sorted().map(Admin.ConfigResource.topic)
        guard !topics.isEmpty else { return [:] }
        return try await client.describeConfigs(topics, names: ["min.insync.replicas"]).reduce(into: [:]) {
            $0[$1.resource.name] = $1.entries.first?.value.flatMap { Int($0) }
        }
    }
}

private struct StopReport: Report {
    let target: StopCheck.Target
    let exemption: String?
    let activeController: NodeID
    var interruptions: [String] = []

    var document: JSONValue {
        [
            "controllerId": .integer(activeController.rawValue), "isDown": .boolean(exemption != nil),
            "interruptions": .strings(interruptions),
        ]
    }

    func lines(on terminal: Terminal) -> [String] {
        ["\(target) may stop: \(exemption ?? "all other nodes are up and in sync")"]
            + interruptions.map { TextStyle.warning.applied(to: "While it is down, \($0)".printable, on: terminal) }
    }
}
