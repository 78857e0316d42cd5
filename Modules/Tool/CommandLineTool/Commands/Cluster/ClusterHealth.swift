// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ArgumentParser
import Text

struct ClusterHealth: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "health", abstract: "Shows the cluster's health and the checks behind it.",
        discussion: """
            Exits with 1 when the cluster is unhealthy, so that scripts can wait for it. A degraded cluster serves \
            clients, but something needs attention.

            EXAMPLES:
              myelin cluster health
              until myelin cluster health; do sleep 1; done
              myelin cluster health --output json | jq -r .status
            """)

    @OptionGroup var common: CommonOptions

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        var health = try await node.client.health()
        for index in health.checks.indices {
            health.checks[index].remedy = common.connection.repeated(in: health.checks[index].remedy)
        }
        try context.show(HealthReport(health: health), as: common.output)
        if health.status == .unhealthy { throw UnhealthyResult() }
    }
}

struct HealthReport: Report {
    let health: Admin.HealthResponse

    var document: JSONValue {
        [
            "status": .string("\(health.status)"),
            "checks": .array(
                health.checks.map { check in
                    [
                        "name": .string(check.name), "status": .string(check.status.word),
                        "summary": .string(check.summary),
                        "remedy": .string(check.remedy),
                    ]
                }),
        ]
    }

    func lines(on terminal: Terminal) -> [String] {
        var table = Table([.text("CHECK"), .text("STATUS"), .text("SUMMARY")])
        for check in health.checks {
            table.add([Cell(check.name), Cell(check.status.word, check.status.style), Cell(check.summary)])
        }
        let remedies = health.checks.filter { !$0.remedy.isEmpty }.map { "\($0.name): \($0.remedy)".printable }
        return [health.status.style.applied(to: "\(health.status)", on: terminal), ""] + table.lines(on: terminal)
            + (remedies.isEmpty ? [] : [""] + remedies)
    }
}

extension Admin.HealthStatus {
    fileprivate var word: String { self == .unspecified ? "unknown" : "\(self)" }

    var style: TextStyle {
        switch self {
        case .unspecified: .plain
        case .healthy: .good
        case .degraded: .warning
        case .unhealthy: .bad
        }
    }
}
