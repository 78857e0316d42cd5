// SPDX-License-Identifier: Apache-2.0

package import ArgumentParser
import PortalAPI
import Usage

struct UsageCommand: ParsableCommand, PortalCommand {
    enum Grouping: String, CaseIterable, ExpressibleByArgument { case day, topic, application }

    static let configuration = CommandConfiguration(
        commandName: "usage", abstract: "Shows what a tenant has used, and which topics changed its cost most.",
        discussion: """
            Usage is counted in whole days of UTC. What other tenants read from your topics is their usage, not yours.

            EXAMPLES:
              myelin usage
              myelin usage payments --by application
              myelin usage payments --from 2027-11-01 --to 2027-11-07 --by day
            """)

    @OptionGroup var tenant: TenantArgument

    @Option(help: ArgumentHelp("First day: a date, a month or an age. Default: this month.", valueName: "time"))
    var from: String?

    @Option(help: ArgumentHelp("Last day, which is included. Default: today.", valueName: "time"))
    var to: String?

    @Option(help: "What each row sums up.")
    var by = Grouping.topic

    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let tenant = try await portal.tenant(tenant.name)
        let costs = try await portal.verbatim(
            PortalCall(UsageEndpoints.costs, tenant, query: ["from": from, "to": to]))
        var report = UsageReport(tenant: tenant, grouping: by, costs: costs)
        var cursor: String?
        repeat {
            let page = try await portal.call(
                PortalCall(
                    UsageEndpoints.usage, tenant,
                    query: [
                        "from": "\(costs.from)", "to": "\(costs.to)", "by": by == .day ? "day" : nil, "cursor": cursor,
                    ]))
            report.add(page)
            cursor = page.next
        } while cursor != nil
        try context.show(report, as: common.output)
    }
}

/// A tenant that an account with only one may leave out.
package struct TenantArgument: ParsableArguments {
    @Argument(
        help: ArgumentHelp("Name of the tenant. Default: your only one.", valueName: "tenant"), completion: .tenants)
    package var name: String?

    package init() {}
}
