// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Primitives

struct AuditTail: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "tail", abstract: "Prints the newest records of the audit log.",
        discussion: """
            EXAMPLES:
              myelin audit tail
              myelin audit tail --follow
              myelin audit tail --max 1000 --output json
            """)

    @Option(name: [.customShort("n"), .long], help: ArgumentHelp("How many.", valueName: "count"))
    var max: Int64 = 20

    @Flag(name: .shortAndLong, help: "Wait for new ones until Ctrl-C.")
    var follow = false

    @OptionGroup var common: CommonOptions

    func validate() throws {
        if max < 0 { throw ValidationError("--max is \(max); the minimum is 0") }
    }

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        let printer = AuditPrinter(output: common.output, context: context)
        try await node.readAudit(
            from: max == 0 ? .latest : .countFromEnd(max), until: follow ? nil : .latest, { try printer.print($0) },
            pause: { try context.console.flush() })
    }
}
