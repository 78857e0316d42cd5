// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import PortalAPI
import Text

struct RankingCommand: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "ranking", abstract: "Shows the most important topics of this month.",
        discussion: """
            For platform administrators.

            EXAMPLES:
              myelin ranking
              myelin ranking --by cost --limit 50
            """)

    @Option(help: "readers, traffic or cost.")
    var by = "readers"

    @Option(help: "How many topics, up to 500.")
    var limit = 10

    @OptionGroup var environment: EnvironmentOptions
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let query: KeyValuePairs = ["environment": environment.environment, "by": by, "limit": "\(limit)"]
        let topics = try await portal.call(PortalCall(PlatformEndpoints.importantTopics, query: query))
        try context.show(RankingReport(topics: topics.items), as: common.output)
    }
}

private struct RankingReport: Report {
    let topics: [ImportantTopic]

    var document: JSONValue {
        let items = topics.map { topic -> JSONValue in
            [
                "topic": .string(topic.topic), "tenant": .string(topic.tenant),
                "readerCount": .integer(topic.readerCount),
                "readingTenantCount": .integer(topic.readingTenantCount), "writtenBytes": .integer(topic.writtenBytes),
                "readBytes": .integer(topic.readBytes), "cost": .integer(topic.cost),
            ]
        }
        return ["topics": .array(items)]
    }

    func lines(on terminal: Terminal) -> [String] {
        guard !topics.isEmpty else { return ["no topic has been used this month"] }
        var table = Table([.text("TOPIC"), .number("READERS"), .number("WRITTEN"), .number("READ"), .number("COST")])
        for topic in topics {
            table.add([
                Cell(topic.topic), Cell("\(topic.readerCount)"), Cell(Wording.bytes(topic.writtenBytes)),
                Cell(Wording.bytes(topic.readBytes)), Cell(topic.costText),
            ])
        }
        return table.lines(on: terminal)
    }
}
