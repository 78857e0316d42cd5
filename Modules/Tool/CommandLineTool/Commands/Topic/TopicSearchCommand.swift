// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import PortalAPI
import Tenancy
import Text

struct TopicSearchCommand: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "search",
        abstract: "Finds topics in the portal's catalogue, by name, description, schema field or tag.",
        discussion: """
            EXAMPLES:
              myelin topic search iban
              myelin topic search --mine --sort rate
            """)

    @Argument(help: "Words that a topic has to match. Default: all topics.")
    var words: [String] = []

    @Option(help: "Only the topics of this tenant.", completion: .tenants)
    var tenant: String?

    @Flag(help: "Only the topics of your tenants.")
    var mine = false

    @Option(help: ArgumentHelp("Only open, internal, confidential or personal topics.", valueName: "word"))
    var classification: String?

    @Option(help: ArgumentHelp("Only this cluster, as the portal calls it.", valueName: "name"))
    var environment: String?

    @Option(help: ArgumentHelp("By name, or with the highest first by rate, size or written.", valueName: "order"))
    var sort: String?

    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let topics = try await portal.verbatimList(
            TopicEndpoints.topics,
            query: [
                "search": words.joined(separator: " "), "tenant": tenant, "mine": mine ? "true" : nil,
                "classification": classification, "environment": environment, "sort": sort,
            ])
        try context.show(Listing(name: "topics", rows: topics, whenEmpty: "no topic matches"), as: common.output)
    }
}

extension TopicItem: TableRow {
    static let columns: [Column] = [
        .text("TOPIC"), .text("ENVIRONMENT"), .text("CLASSIFICATION"), .number("RECORDS/H"), .number("SIZE"),
        .text("WRITTEN"), .text("DESCRIPTION"),
    ]
    var cells: [Cell] {
        [
            isRetiring == true ? Cell("\(name) (being retired)", .warning) : Cell(name), Cell(environment),
            Cell(classification.rawValue),
            activity.map { $0.observed?.isTooEarly == true ? Cell("too early") : Cell(count: $0.recordsPerHour) }
                ?? Cell("-"),
            Cell(activity?.sizeBytes.map(Wording.bytes) ?? "-"),
            activity?.lastWrittenAt.map(Cell.init(ago:)) ?? Cell("-"),
            Cell(description),
        ]
    }
}
