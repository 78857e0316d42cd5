// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ArgumentParser
import Primitives
import Settings
import WireProtocol

/// The rolling restart of a whole cluster, which `cluster restart` and `cluster upgrade` share.
struct RestartOptions: ParsableArguments {
    @Option(help: ArgumentHelp("Restarts one node.", valueName: "command"))
    var restartCommand: String?

    @Option(help: "Restart these only.")
    var only: UpgradeScope?

    @Option(help: ArgumentHelp("How long one node may take.", valueName: "duration"))
    var timeout = DurationArgument(milliseconds: 300_000)

    /// Restarts the chosen nodes, and then gives leadership back to the preferred leaders.
    ///
    /// - Parameter inspect: Asks the cluster after the restarts. Its answer is nil for a dry run.
    func run<Finding>(
        _ info: Admin.ClusterInfoResponse, _ node: NodeSession, _ confirmation: ConfirmationOptions,
        _ connection: ConnectionOptions, in context: CommandEnvironment, inspect: (Roster) async -> Finding
    ) async throws -> (RestartReport, Finding?) {
        if let refusal = info.metadataLevel.flatMap({ MetadataFeature.refusal(ofClusterAt: $0) }) {
            throw Failure(refusal)
        }
        var nodes = UpgradePlan.nodes(of: info).filter { only?.includes($0.role) ?? true }
        // Without a command the brokers can still be restarted. The portals then keep running.
        if only == .portals || only == nil && (restartCommand != nil || confirmation.validateOnly) {
            nodes += UpgradePlan.portals(in: try await node.client.nodeReports())
        }
        if confirmation.validateOnly { return (RestartReport(nodes: nodes, steps: nil, leaders: nil), nil) }
        if restartCommand == nil, let other = nodes.first(where: { $0.role != .broker }) {
            throw Failure.usage(
                "\(other) cannot be asked to restart",
                advice: [
                    "Say how with --restart-command, or restart the \(other.role)s by hand and add --only brokers."
                ])
        }
        try context.confirm(
            [
                "This restarts \(nodes.map(\.description).joined(separator: ", ")) of \(node.address.text), one after "
                    + "the other."
            ], "Restart them?", unless: confirmation.yes || nodes.isEmpty)
        let roster = try Roster(node.client, info, at: node.address)
        let limit = Duration.milliseconds(timeout.milliseconds)
        let restart = RollingRestart(
            roster: roster, context: context, connection: connection, restartCommand: restartCommand, timeout: limit)
        let steps: [RollingRestart.Step]
        do { steps = try await restart.run(nodes) } catch {
            await roster.close()
            throw error
        }
        var leaders: LeaderReturn?
        if steps.contains(where: { $0.node.role == .broker }) {
            leaders = await LeaderReturn(electing: roster, connection, within: limit)
        }
        let finding = await inspect(roster)
        await roster.close()
        return (RestartReport(nodes: nodes, steps: steps, leaders: leaders), finding)
    }
}

/// Which nodes a rolling restart takes.
enum UpgradeScope: String, CaseIterable, ExpressibleByArgument, Sendable {
    case brokers, controllers, portals

    func includes(_ role: UpgradeNode.Role) -> Bool {
        switch self {
        case .brokers: role == .broker
        case .controllers: role == .controller
        case .portals: role == .portal
        }
    }
}
