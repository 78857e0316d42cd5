// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ArgumentParser
import ClusterSecurity
import Text

struct UserEndPassword: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "end-password", abstract: "Removes the older of a user's two passwords; its connections end.",
        discussion: """
            EXAMPLES:
              myelin user password orders --generate --keep-old
              myelin user end-password orders
              myelin user end-password orders --newer
            """)

    @Argument(help: "Name of the user.", completion: .users)
    var name: String

    @Flag(help: "Remove the newer password instead.")
    var newer = false

    @OptionGroup var common: CommonOptions

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        let user = try await node.users(named: [name])[0]
        guard user.passwordLabels.count > 1 else {
            throw Failure(
                "user '\(name)' does not have two passwords",
                advice: ["Add one: myelin user password \(name.quoted) --keep-old"])
        }
        let label = user.passwordLabels[newer ? 1 : 0]
        let mechanisms = user.credentials.filter { $0.labels.contains(label) }
            .compactMap { SaslMechanism(rawValue: $0.mechanism) }
        for mechanism in node.ownLast(mechanisms) {
            try await node.client.removePassword(labeled: label, of: name, for: mechanism)
        }
        let ended = newer ? "newer" : "older"
        try context.show(
            Sentence("ended the \(ended) password of \(name)", ["name": .string(name), "ended": .string(ended)]),
            as: common.output)
    }
}
