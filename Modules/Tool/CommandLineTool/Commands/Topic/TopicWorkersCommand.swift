// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import PortalAPI
import Text

struct TopicWorkersCommand: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "workers", abstract: "Withholds a Kafka Connect storage topic from all but its workers.",
        discussion: """
            It is for storage topics with names of your own. The applications replace those that were named before.

            EXAMPLES:
              myelin topic workers shop.connect-configs --app shop.cdc
              myelin topic workers shop.connect-configs --open
            """)

    @OptionGroup var topic: PortalTopicArgument

    @Option(
        name: .customLong("app"), help: ArgumentHelp("A worker's application. Repeatable.", valueName: "tenant.name"),
        completion: .applications)
    var applications: [String] = []

    @Flag(help: "Make it an ordinary topic again. For platform administrators.")
    var open = false

    @OptionGroup var common: CommonPortalOptions

    func validate() throws {
        guard open == applications.isEmpty else { throw ValidationError("Give either --app or --open.") }
    }

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let name = topic.name
        let query = topic.environment.query
        if open {
            try await portal.perform(PortalCall(TopicEndpoints.openTopic, name, query: query))
        } else {
            let workers = TopicWorkers(applications: applications)
            try await portal.perform(PortalCall(TopicEndpoints.assignWorkers, name, query: query, body: workers))
        }
        try context.show(
            Sentence(
                open ? "opened \(name)" : "only \(applications.joined(separator: ", ")) can use \(name) now",
                ["name": .string(name), "applications": .array(applications.map { .string($0) })]), as: common.output)
    }
}
