// SPDX-License-Identifier: Apache-2.0

package import ArgumentParser
import CommandLineTool
import PortalAPI
import SubscriptionsModel

package let subscriptionCommands: [any ParsableCommand.Type] = [SubscriptionCommand.self]

struct SubscriptionCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "subscription", abstract: "Posts the records of topics to URLs.",
        discussion: """
            EXAMPLES:
              myelin subscription create shop.alerts --topic shop.low-stock --url https://example.com/stock
              myelin subscription list shop
            """,
        subcommands: [
            SubscriptionList.self, SubscriptionShow.self, SubscriptionCreate.self, SubscriptionEditCommand.self,
            SubscriptionReplaceSecret.self, SubscriptionPause.self, SubscriptionResume.self, SubscriptionSkip.self,
            SubscriptionAcceptLoss.self, SubscriptionDelete.self,
        ], defaultSubcommand: SubscriptionList.self)
}

/// Which subscription, and in which cluster.
struct SubscriptionArgument: ParsableArguments, EndpointTarget {
    @Argument(
        help: ArgumentHelp("Name of the subscription, as TENANT.NAME.", valueName: "subscription"),
        transform: { text in
            guard let name = ApplicationName(text) else {
                throw ValidationError("write it with its tenant, as shop.alerts")
            }
            return name
        })
    var name: ApplicationName

    @OptionGroup var environment: EnvironmentOptions

    var names: [String] { [name.tenant, name.name] }
    var query: KeyValuePairs<String, String?> { environment.query }
}

struct RegionOption: ParsableArguments {
    @Option(help: "Region of the URL's server, for a topic with a residency. Needs a platform administrator.")
    var region: String?
}

struct SubscriptionList: ListCommand {
    static let configuration = CommandConfiguration(
        commandName: "list", abstract: "Lists a tenant's subscriptions with their health and lag.",
        discussion: """
            EXAMPLES:
              myelin subscription list
              myelin subscription list shop --output json
            """)
    static let endpoint = SubscriptionEndpoints.list
    static let format = ListFormat<SubscriptionView>("subscriptions", whenEmpty: "{name} has no subscription")

    @OptionGroup var tenant: TenantArgument
    @OptionGroup var environment: EnvironmentOptions
    @OptionGroup var common: CommonPortalOptions

    var target: Target { Target(tenant.name, query: environment.query) }
}

struct SubscriptionShow: DescribeCommand {
    static let configuration = CommandConfiguration(
        commandName: "show", abstract: "Shows a subscription's health and lag, and the cause of a failure.",
        discussion: """
            EXAMPLES:
              myelin subscription show shop.alerts
              myelin subscription show shop.alerts --output json
            """, aliases: ["describe"])
    static let endpoint = SubscriptionEndpoints.show

    @OptionGroup var target: SubscriptionArgument
    @OptionGroup var common: CommonPortalOptions
}

struct SubscriptionCreate: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "create", abstract: "Creates a subscription, and shows the secret of its signatures this once.",
        discussion: """
            For another tenant's topic, it asks the owner for access, and starts once that is approved.

            EXAMPLES:
              myelin subscription create shop.alerts --topic shop.low-stock --url https://example.com/stock
              myelin subscription create crm.orders --topic shop.orders --url https://example.com/in --from earliest
            """)

    @OptionGroup var subscription: SubscriptionArgument

    @Option(help: "Topic whose records are posted.")
    var topic: String

    @Option(help: "Where the records are posted.")
    var url: String

    @Option(help: ArgumentHelp("latest, earliest, an age such as 2h, or a time in UTC.", valueName: "time"))
    var from = "latest"

    @Option(help: "Why it needs another tenant's topic.")
    var purpose: String?

    @Flag(help: "Ask for another tenant's topic without its masks.")
    var unmasked = false

    @OptionGroup var place: RegionOption
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let name = subscription.name
        var new = NewSubscription(name: name.name, topic: topic, url: url, from: from, region: place.region)
        new.masked = unmasked ? false : nil
        new.purpose = purpose
        let call = PortalCall(SubscriptionEndpoints.create, name.tenant, query: subscription.query, body: new)
        try context.show(try await portal.verbatim(call), as: common.output)
    }
}
