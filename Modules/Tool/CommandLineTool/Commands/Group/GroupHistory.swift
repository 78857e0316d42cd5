// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import PortalAPI

struct GroupHistory: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "history", abstract: "Shows a group's lag over time, as the portal has seen it.",
        discussion: """
            EXAMPLES:
              myelin group history payments.billing
              myelin group history payments.billing --day
            """)

    @Argument(help: "Group.", completion: .groups)
    var id: String

    @Flag(help: "The last 24 hours in steps of 15 minutes, instead of the last hour by the minute.")
    var day = false

    @OptionGroup var environment: EnvironmentOptions
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let samples = try await portal.verbatimList(
            GroupEndpoints.history, id, query: ["environment": environment.environment, "period": day ? "day" : nil])
        try context.show(Listing(name: "samples", rows: samples, whenEmpty: "no samples"), as: common.output)
    }
}

extension LagSample: TableRow {
    static let columns: [Column] = [.text("TOPIC"), .text("TIME"), .number("LAG")]
    var cells: [Cell] { [Cell(topic), Cell(time.text), Cell(count: lag)] }
}
