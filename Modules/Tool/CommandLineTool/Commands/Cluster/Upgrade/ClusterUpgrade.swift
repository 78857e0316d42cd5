// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ArgumentParser
import Primitives
import Settings
import WireProtocol

struct ClusterUpgrade: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "upgrade", abstract: "Performs a rolling restart or upgrade without downtime.",
        discussion: """
            Install the new version on every machine first. Controllers come first, the active one last of them, then \
            brokers, then portals. Before each node, no partition must have been under-replicated and the quorum complete for 3 s; \
            after it, waits until it has started again and is in sync. Stops at the first node that does not come back; run the \
            same command again to continue. After Ctrl-C the node that is being restarted still comes back, and no \
            other is touched.

            --restart-command is run by /bin/sh with {role}, {id} and {host} replaced, without a terminal: it cannot ask for a \
            password. Without it, brokers are asked to stop and their supervisor must start them again; controllers and portals \
            cannot be asked, so it takes --only brokers.

            At the end it compares the builds of all nodes. When they run the new one, --finalize raises the features. Until then, going back is installing the old \
            version and running the command again. After --finalize, run --rollback first. It is refused if the \
            old version could not read what is stored.

            A cluster must have level 14 of myelin.metadata, as a finalized cluster of 0.6.0 has. Upgrade one that is \
            older to 0.6.0 first, or stop all its nodes and start them with the new version.

            EXAMPLES:
              myelin cluster upgrade --dry-run
              myelin cluster upgrade --only controllers --yes \\
                --restart-command 'systemctl -H root@{host} restart myelin-controller'
              myelin cluster upgrade --only brokers --yes \\
                --restart-command 'systemctl -H root@{host} restart myelin-broker@{id}'
              myelin cluster upgrade --only portals --yes \\
                --restart-command 'systemctl -H root@{host} restart myelin-portal'
              myelin cluster upgrade --finalize
            """)

    @Option(help: ArgumentHelp("Restarts one node.", valueName: "command"))
    var restartCommand: String?

    @Option(help: "Restart these only.")
    var only: UpgradeScope?

    @Option(help: ArgumentHelp("How long one node may take.", valueName: "duration"))
    var timeout = DurationArgument(milliseconds: 300_000)

    @Flag(help: "Raise every feature to the highest level that all nodes can; restart nothing.")
    var finalize = false

    @Flag(help: "Lower myelin.metadata to the level of the previous release; restart nothing.")
    var rollback = false

    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var common: CommonOptions

    func validate() throws {
        if finalize, rollback { throw ValidationError("Give one of --finalize and --rollback") }
        if finalize || rollback, restartCommand != nil || only != nil {
            throw ValidationError("--finalize and --rollback restart nothing: omit --restart-command and --only")
        }
    }

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        let info = try await node.client.clusterInfo()
        if finalize || rollback { return try await changeLevels(info, node, context) }
        if let refusal = info.metadataLevel.flatMap({ MetadataFeature.refusal(ofClusterAt: $0) }) {
            throw Failure(refusal)
        }
        var nodes = UpgradePlan.nodes(of: info).filter { only?.includes($0.role) ?? true }
        // Without a command the brokers can still be restarted, and the verdict names the portals that stay behind.
        if only == .portals || only == nil && (restartCommand != nil || confirmation.validateOnly) {
            nodes += UpgradePlan.portals(in: try await node.client.nodeReports())
        }
        if confirmation.validateOnly {
            let report = UpgradeReport(nodes: nodes, steps: [], outcome: nil, connection: common.connection)
            return try context.show(report, as: common.output)
        }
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
        let restart = RollingRestart(
            roster: roster, context: context, connection: common.connection, restartCommand: restartCommand,
            timeout: .milliseconds(timeout.milliseconds))
        let result: Result<[RollingRestart.Step], any Error>
        do { result = .success(try await restart.run(nodes)) } catch { result = .failure(error) }
        var outcome: UpgradeOutcome?
        if case .success = result { outcome = await UpgradeOutcome(asking: roster) }
        await roster.close()
        let report = UpgradeReport(
            nodes: nodes, steps: try result.get(), outcome: outcome, connection: common.connection)
        try context.show(report, as: common.output)
    }

    private func changeLevels(
        _ info: Admin.ClusterInfoResponse, _ node: NodeSession, _ context: CommandEnvironment
    ) async throws {
        let updates =
            rollback ? UpgradePlan.formerLevels(of: info.features) : UpgradePlan.finalLevels(of: info.features)
        guard !updates.isEmpty else {
            return try context.show(FeatureListReport(features: info.features), as: common.output)
        }
        let list = updates.map { "\($0.name) to level \($0.level)" }.joined(separator: ", ")
        var features = try await node.client.updateFeatures(
            updates, allowsDowngrade: rollback, validateOnly: true)
        if confirmation.validateOnly {
            context.console.note("would set \(list)".printable)
        } else {
            let consequence = rollback ? "" : " The version before this one cannot be gone back to without --rollback."
            try context.confirm(
                ["This sets \(list) for the whole cluster.\(consequence)"], "Change the levels?",
                unless: confirmation.yes)
            features = try await node.client.updateFeatures(updates, allowsDowngrade: rollback)
        }
        try context.show(FeatureListReport(features: features), as: common.output)
    }
}

/// Which nodes an upgrade restarts.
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
