// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ArgumentParser
import Primitives
import WireProtocol

struct ClusterUpgrade: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "upgrade", abstract: "Performs a rolling upgrade without downtime.",
        discussion: """
            Install the new version on every machine first. The nodes restart as in 'myelin cluster restart', whose help \
            explains the order and --restart-command.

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

    @OptionGroup var restart: RestartOptions

    @Flag(help: "Raise every feature to the highest level that all nodes can; restart nothing.")
    var finalize = false

    @Flag(help: "Lower myelin.metadata to the level of the previous release; restart nothing.")
    var rollback = false

    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var common: CommonOptions

    func validate() throws {
        if finalize, rollback { throw ValidationError("Give one of --finalize and --rollback") }
        if finalize || rollback, restart.restartCommand != nil || restart.only != nil {
            throw ValidationError("--finalize and --rollback restart nothing: omit --restart-command and --only")
        }
    }

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        let info = try await node.client.clusterInfo()
        if finalize || rollback { return try await changeLevels(info, node, context) }
        let (restarts, outcome) = try await restart.run(info, node, confirmation, common.connection, in: context) {
            await UpgradeOutcome(asking: $0)
        }
        let report = UpgradeReport(restarts: restarts, outcome: outcome, connection: common.connection)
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
