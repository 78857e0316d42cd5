// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import PortalAPI
import Tenancy
import Text

struct IdleCommand: ListCommand {
    static let configuration = CommandConfiguration(
        commandName: "idle", abstract: "Lists topics, groups, applications and subjects that no client uses.",
        discussion: """
            EXAMPLES:
              myelin idle
              myelin idle --tenant payments --for 90d
            """)
    static let endpoint = RetirementEndpoints.idleThings
    static let format = ListFormat<IdleItem>("idle", whenEmpty: "nothing has been unused for that long")

    @Option(help: "Only this tenant. Default: all that you may see.", completion: .tenants)
    var tenant: String?

    @Option(name: .customLong("for"), help: ArgumentHelp("Unused for at least this long.", valueName: "duration"))
    var age = WholeSeconds(count: 30 * 86_400)

    @OptionGroup var environment: EnvironmentOptions
    @OptionGroup var common: CommonPortalOptions

    var target: Target {
        Target(
            query: [
                "environment": environment.environment, "tenant": tenant, "days": "\(age.count / 86_400)",
                "seconds": "\(age.count % 86_400)",
            ])
    }
}

extension IdleItem: TableRow {
    static let columns: [Column] = [.text("KIND"), .text("NAME"), .number("IDLE FOR"), .text("TO REMOVE IT")]
    var cells: [Cell] {
        [
            Cell(kind.rawValue), Cell(name), Cell(Wording.compactDuration(milliseconds: idleSeconds * 1000)),
            Cell(step.map { "being retired: \($0.rawValue)" } ?? command ?? "myelin retire start \(name.quoted)"),
        ]
    }
}
