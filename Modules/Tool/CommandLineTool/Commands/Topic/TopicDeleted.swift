// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import PortalAPI
import Tenancy
import Text

struct TopicDeleted: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "deleted", abstract: "Lists the deleted topics of your tenants that can be undeleted.",
        discussion: """
            EXAMPLES:
              myelin topic deleted
              myelin topic deleted --tenant payments
            """)

    @Option(help: "Only this tenant. Default: all that you may see.", completion: .tenants)
    var tenant: String?

    @OptionGroup var environment: EnvironmentOptions
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let topics = try await portal.list(
            TierEndpoints.deletedTopics, query: ["tenant": tenant, "environment": environment.environment])
        let list = try BodyList(
            "topics", topics, columns: ["TOPIC", "DELETED", "BY", "KEPT UNTIL", "SIZE", "ID"],
            empty: "the object store has no deleted topic of yours"
        ) { [$0.name, $0.deletedAt.text, $0.deletedBy, $0.restorableUntil.text, Wording.bytes($0.sizeBytes), $0.id] }
        try context.show(list, as: common.output)
    }
}

struct TopicUndelete: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "undelete", abstract: "Restores a deleted topic of your tenant through the portal.",
        discussion: """
            The topic gets back what the object store has of it, and its owner, schemas and masks. It needs the role admin. \
            'topic restore' is the command of the cluster's operators.

            EXAMPLES:
              myelin topic undelete payments.orders
            """)

    @OptionGroup var topic: PortalTopicArgument

    @Option(
        parsing: .unconditional,
        help: "Chooses among topics of this name, as 'topic deleted' lists them. Default: the one deleted last.")
    var id: String?

    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let query: KeyValuePairs<String, String?> = ["environment": topic.environment.environment, "id": id]
        let restored = try await portal.verbatim(PortalCall(TierEndpoints.undeleteTopic, topic.name, query: query))
        try context.show(restored, as: common.output)
    }
}

extension CreatedTopic: Tabular {
    func lines(on terminal: Terminal) -> [String] { ["topic \(name) is \(state.rawValue)".printable] }
}
