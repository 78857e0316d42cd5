// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import PortalAPI

struct DerivedCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "derived", abstract: "Manages derived topics, which a SQL query fills continuously.",
        discussion: """
            EXAMPLES:
              myelin derived preview 'SELECT id FROM shop.orders WHERE cents > 10000'
              myelin derived create shop.large-orders --file large-orders.sql
            """,
        subcommands: [
            DerivedList.self, DerivedShow.self, DerivedPreviewCommand.self, DerivedCreate.self, DerivedEditCommand.self,
            DerivedPause.self, DerivedResume.self, DerivedReplayCommand.self, DerivedAcceptLoss.self,
            DerivedDelete.self,
        ], defaultSubcommand: DerivedList.self)
}

/// Which derived topic, and in which cluster.
struct DerivedArgument: ParsableArguments, EndpointTarget {
    @Argument(
        help: ArgumentHelp("Name of the derived topic, as TENANT.NAME.", valueName: "topic"),
        transform: { text in
            guard let name = ApplicationName(text) else {
                throw ValidationError("write it with its tenant, as shop.large-orders")
            }
            return name
        })
    var name: ApplicationName

    @OptionGroup var environment: EnvironmentOptions

    var names: [String] { [name.tenant, name.name] }
    var query: KeyValuePairs<String, String?> { environment.query }
}

struct DerivedList: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "list", abstract: "Lists a tenant's derived topics with their states.",
        discussion: """
            EXAMPLES:
              myelin derived list
              myelin derived list shop --output json
            """)

    @OptionGroup var tenant: TenantArgument
    @OptionGroup var environment: EnvironmentOptions
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let name = try await portal.tenant(tenant.name)
        let call = PortalCall(DerivedEndpoints.list, name, query: environment.query)
        let rows: [Verbatim<DerivedRow>] = try await portal.items(of: call)
        try context.show(
            Listing(name: "derivedTopics", rows: rows, whenEmpty: "\(name) has no derived topic"), as: common.output)
    }
}

struct DerivedShow: DescribeCommand {
    static let configuration = CommandConfiguration(
        commandName: "show", abstract: "Shows a derived topic's state, lag, cost, columns and query.",
        discussion: """
            EXAMPLES:
              myelin derived show shop.large-orders
              myelin derived show shop.large-orders --output json
            """, aliases: ["describe"])
    static let endpoint = DerivedEndpoints.show

    @OptionGroup var target: DerivedArgument
    @OptionGroup var common: CommonPortalOptions
}
