// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ArgumentParser
import Primitives
import Text
import WireProtocol

struct TierCheck: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "check", abstract: "Tests access to the object store from every broker.",
        discussion: """
            Each broker writes, reads, lists and deletes a small object, and looks for one that another broker wrote. \
            Also warns of settings of the bucket that keep deleted records or can remove live ones. Exits with 1 if a \
            broker fails.

            EXAMPLES:
              myelin tier check
            """)

    @OptionGroup var common: CommonOptions

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        let brokers = try await node.client.call(Admin.tierCheck, .init()).brokers
        let report = OutcomeReport(
            outcomes: brokers, listName: "brokers",
            line: { "broker \($0.nodeID) can use \($0.url) (4 requests in \($0.checkMilliseconds) ms)" },
            fields: {
                $0.fields.filter { $0.name != "error" } + [
                    .init("checkMilliseconds", .integer($0.checkMilliseconds)), .init("hazards", .strings($0.hazards)),
                ]
            })
        for hazard in Set(brokers.flatMap(\.hazards)).sorted() { context.console.tell(hazard) }
        try await node.show(brokers, report, as: common.output, in: context) { .other("broker \($0.nodeID)") }
    }
}
