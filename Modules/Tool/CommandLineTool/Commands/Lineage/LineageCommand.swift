// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import PortalAPI

struct LineageCommand: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "lineage", abstract: "Shows where a topic's data comes from and where it goes.",
        discussion: """
            It shows the clients that the brokers have seen, not those that have access to the topic.

            EXAMPLES:
              myelin lineage payments.orders --depth 3
              myelin lineage payments.orders --impact
              myelin lineage --openlineage > events.jsonl
            """)

    @Argument(help: "Name of the topic. Only --openlineage works without it.", completion: .topics)
    var topic: String?

    @Option(help: "How many applications in a row to follow, from 1 to 10. Default: 2.")
    var depth: Int?

    @Option(help: "How many days to look back, including today.")
    var days = 30

    @Flag(help: "Show the impact of deleting the topic.")
    var impact = false

    @Flag(help: "Print one OpenLineage event a line for each application of your tenants that uses the topic.")
    var openlineage = false

    @Option(help: ArgumentHelp("Namespace of the events' datasets. Default: kafka://host:port.", valueName: "uri"))
    var namespace: String?

    @OptionGroup var environment: EnvironmentOptions
    @OptionGroup var common: CommonPortalOptions

    func validate() throws {
        if topic == nil, !openlineage { throw ValidationError("Name a topic") }
        if [depth != nil, impact, openlineage].count(where: { $0 }) > 1 {
            throw ValidationError("Give only one of --depth, --impact and --openlineage")
        }
        if namespace != nil, !openlineage { throw ValidationError("--namespace needs --openlineage") }
    }

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        guard let topic, !openlineage else { return try await printEvents(of: portal, in: context) }
        let query: KeyValuePairs = ["environment": environment.environment, "days": "\(days)"]
        if impact {
            let impact = try await portal.verbatim(PortalCall(LineageEndpoints.impact, topic, query: query))
            try context.show(impact, as: common.output)
        } else {
            let lineage = try await portal.verbatim(
                PortalCall(LineageEndpoints.lineage, topic, query: query).adding("depth", depth.map(String.init)))
            try context.show(lineage, as: common.output)
        }
    }

    private func printEvents(of portal: PortalSession, in context: CommandEnvironment) async throws {
        // A mistyped topic must not look like one that no application uses.
        if let topic { try await portal.perform(PortalCall(TopicEndpoints.topic, topic, query: environment.query)) }
        let query: KeyValuePairs = ["environment": environment.environment, "days": "\(days)", "namespace": namespace]
        let account = try await portal.call(PortalCall(AccountEndpoints.me))
        var events: [Verbatim<JobEvent>] = []
        if account.isPlatformAdmin {
            events = try await portal.items(of: PortalCall(LineageEndpoints.allEvents, query: query))
        } else {
            for membership in account.tenants {
                events += try await portal.items(
                    of: PortalCall(LineageEndpoints.tenantEvents, membership.tenant, query: query))
            }
        }
        for event in events where topic == nil || (event.inputs + event.outputs).contains(where: { $0.name == topic }) {
            try context.console.print(event.document.jsonLine)
        }
    }
}

private struct JobEvent: Decodable {
    struct Dataset: Decodable { var name: String }

    var inputs, outputs: [Dataset]
}
