// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import PortalAPI
import Text

struct RisksCommand: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "risks", abstract: "Lists the risks of topics.",
        discussion: """
            For platform administrators. The most urgent kind comes first.

            EXAMPLES:
              myelin risks
              myelin risks --kind noOwner --output json
            """)

    @Option(help: "underReplicated, oneReplica, noOwner, breaksPolicy, skewed or noSchema.")
    var kind: String?

    @OptionGroup var environment: EnvironmentOptions
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let risks = try await portal.list(
            PlatformEndpoints.risks, query: ["environment": environment.environment, "kind": kind])
        try context.show(RisksReport(risks: risks), as: common.output)
    }
}

private struct RisksReport: Report {
    let risks: [RiskView]

    var document: JSONValue {
        let items = risks.map { risk -> JSONValue in
            [
                "kind": .string(risk.kind.rawValue), "topic": .string(risk.topic), "tenant": .string(risk.tenant),
                "text": .string(risk.text),
            ]
        }
        return ["risks": .array(items)]
    }

    func lines(on terminal: Terminal) -> [String] {
        guard !risks.isEmpty else { return ["no topic runs such a risk"] }
        var table = Table([.text("RISK"), .text("TOPIC"), .text("WHY")])
        for risk in risks { table.add([Cell(risk.kind.rawValue), Cell(risk.topic), Cell(risk.text)]) }
        return table.lines(on: terminal)
    }
}
