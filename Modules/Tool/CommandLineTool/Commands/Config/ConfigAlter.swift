// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ArgumentParser
import ServiceSettings
import Settings
import Text
import WireProtocol

struct ConfigAlter: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "alter", abstract: "Changes settings of a topic, a group, a broker or a subscription.",
        discussion: """
            All changes of one call are made, or none. What cannot change while a broker runs is refused. A change that \
            destroys records says how many and asks; without a terminal it needs --accept, or for a topic --yes.

            EXAMPLES:
              myelin config alter --topic orders --set retention.ms=86400000
              myelin config alter --broker all --set log.retention.ms=604800000 --dry-run
              myelin config alter --broker 2 --set log.level=warning
              myelin config alter --topic orders --unset retention.ms
              myelin config alter --group jobs --set share.auto.offset.reset=earliest
              myelin config alter --client-metrics all --set 'metrics=*'
            """)

    @OptionGroup var resourceOptions: ConfigResourceOptions
    @OptionGroup var changes: ConfigChangeOptions

    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var losses: LossOptions
    @OptionGroup var common: CommonOptions

    private var validateOnly: Bool { confirmation.validateOnly }

    func validate() throws {
        if resourceOptions.resource == nil {
            throw ValidationError("Say whose settings: --topic, --group, --broker or --client-metrics")
        }
        if changes.alterations.isEmpty {
            throw ValidationError("Nothing to change: give --set, --unset, --append or --subtract")
        }
    }

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        guard let resource = resourceOptions.resource else { return }
        let alteration = Admin.ConfigResourceAlteration.with {
            ($0.resource, $0.alterations) = (resource, changes.alterations)
        }
        try changes.checkUnsetNames(of: resource.type, in: context)
        let outcomes: [Admin.ConfigOutcome]
        switch try await node.loss(ofAltering: resource, changes.alterations, isDryRun: validateOnly) {
        case .failure(let error): outcomes = [.with { ($0.resource, $0.error) = (resource, error) }]
        case .success(let loss):
            let topic = resource.type == .topic ? resource.name : nil
            try await changes.confirm(loss, of: topic, confirmation, losses, on: node, in: context)
            outcomes = try await node.client.alterConfigs([alteration], validateOnly: validateOnly)
        }
        let report = OutcomeReport(
            outcomes: outcomes, listName: "resources",
            line: {
                "\(validateOnly ? "would change" : "changed") \($0.resource.shown): "
                    + changes.summaries.joined(separator: ", ")
            },
            fields: {
                [
                    .init("resource", .fields(of: $0.resource)),
                    .init("changed", .boolean($0.error == nil && !validateOnly)),
                ]
            })
        warn(about: resource, in: context)
        try await node.show(outcomes, report, as: common.output, in: context) { $0.resource.subject }
    }

    /// Warns about a cluster-wide setting made on one broker, which has no effect or makes partitions differ by broker.
    private func warn(about resource: Admin.ConfigResource, in context: CommandEnvironment) {
        guard resource.type == .broker, !resource.name.isEmpty else { return }
        for alteration in changes.alterations where alteration.operation != .delete {
            guard let definition = SettingsTable.node[alteration.name], definition.scope == .clusterWide else {
                continue
            }
            let isOfTopics = SettingsTable.topic.definitions.contains {
                $0.brokerSettings.contains { $0.name == definition.name }
            }
            guard isOfTopics || definition.effect == .onControllers else { continue }
            context.console.tell(
                definition.effect == .onControllers
                    ? "\(definition.name) changes nothing on one broker: the cluster has one value"
                    : "\(definition.name) is cluster-wide: with a value for \(resource.shown) alone, partitions differ by broker",
                advice: ["For all brokers: --broker all"])
        }
    }
}
