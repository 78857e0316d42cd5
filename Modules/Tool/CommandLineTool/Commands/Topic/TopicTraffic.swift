// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import PortalAPI

struct TopicTraffic: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "traffic", abstract: "Shows the records written in each minute of the last three hours.",
        discussion: """
            EXAMPLES:
              myelin topic traffic payments.orders
            """)

    @Argument(help: "Topic.", completion: .topics)
    var name: String

    @OptionGroup var environment: EnvironmentOptions
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let samples = try await portal.verbatimList(
            TopicEndpoints.traffic, name, query: ["environment": environment.environment])
        try context.show(Listing(name: "samples", rows: samples, whenEmpty: "no samples"), as: common.output)
    }
}

extension TrafficSample: TableRow {
    static let columns: [Column] = [.text("TIME"), .number("RECORDS")]
    var cells: [Cell] { [Cell(time.text), Cell(count: records)] }
}
