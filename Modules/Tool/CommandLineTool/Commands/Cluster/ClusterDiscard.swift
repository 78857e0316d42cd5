// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ArgumentParser
import Text
import WireProtocol

struct ClusterDiscard: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "discard", abstract: "Deletes what the object store has of an earlier life of a cluster.",
        discussion: """
            Deletes the snapshots of that life, and the tiered topics that no other life has. It can never be restored \
            afterwards. Its tables stay in the lake. This cluster must own the store. Asks for confirmation; without a \
            terminal it needs --yes.

            EXAMPLES:
              myelin cluster discard q1Sh9ISiazwGINzRvyQ4Ag.5e1f09c2 --dry-run
              myelin cluster discard q1Sh9ISiazwGINzRvyQ4Ag.5e1f09c2 --yes
            """)

    @Argument(help: "The full name that 'myelin cluster lives' shows.")
    var life: String

    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var common: CommonOptions

    func validate() throws {
        guard !life.isEmpty else { throw ValidationError("the name of the life is empty") }
    }

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        var lives = try await node.client.call(
            Admin.clusterLives,
            .with {
                $0.discarded = life
                $0.validateOnly = true
            }
        ).lives
        if !confirmation.validateOnly {
            try context.confirm(
                ["This permanently deletes \(contents(of: lives))."], "Discard it?", unless: confirmation.yes)
            lives = try await node.client.call(Admin.clusterLives, .with { $0.discarded = life }).lives
        }
        let text = "\(confirmation.validateOnly ? "would discard" : "discarded") \(contents(of: lives))"
        let document: JSONValue = ["discarded": .boolean(!confirmation.validateOnly), "lives": .fields(of: lives)]
        try context.show(Sentence(text, document), as: common.output)
    }

    private func contents(of lives: [Admin.StoredLife]) -> String {
        let topics = lives.flatMap(\.tieredTopics).map(\.printable).joined(separator: ", ")
        return "the snapshots of \(life.printable)" + (topics.isEmpty ? "" : ", and its tiered topics: \(topics)")
    }
}
