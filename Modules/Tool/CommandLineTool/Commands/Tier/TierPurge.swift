// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ArgumentParser
import Primitives
import Text
import WireProtocol

struct TierPurge: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "purge", abstract: "Permanently removes a deleted topic from tiered storage.",
        discussion: """
            Takes every deleted topic of the name, or the one of --id, which may also be a topic of a lost cluster. \
            A topic of this cluster that exists is never touched. Says what \
            will be lost and asks; without a terminal it needs --yes.

            EXAMPLES:
              myelin tier purge orders --dry-run
              myelin tier purge orders --yes
            """)

    @Argument(help: "The name that the topic had.")
    var name: String

    @OptionGroup var namesake: NamesakeOptions
    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var common: CommonOptions

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        var purge = try await node.client.call(
            Admin.tierPurge,
            .with {
                $0.name = name
                $0.folderID = namesake.folder
                $0.validateOnly = true
            })
        var verb = "would remove"
        if !confirmation.validateOnly {
            let others = purge.topics.filter { $0.expiresAt == nil }.map {
                "Cluster \($0.clusterID) must not be running. "
            }
            try context.confirm(
                ["\(others.joined())This removes \(loss(purge)) from the object store. It cannot be undone."],
                "Remove the objects?",
                unless: confirmation.yes)
            purge = try await node.client.call(
                Admin.tierPurge,
                .with {
                    $0.name = name
                    $0.folderID = namesake.folder
                })
            verb = purge.isRemoved ? "removed" : "a broker continues removing"
        }
        let document: JSONValue = [
            "topics": .array(purge.topics.map(\.document)), "purged": .boolean(!confirmation.validateOnly),
            "isRemoved": .boolean(purge.isRemoved),
        ]
        try context.show(Sentence("\(verb) \(loss(purge))", document), as: common.output)
    }

    private func loss(_ purge: Admin.TierPurgeResponse) -> String {
        if let lost = purge.topics.first(where: { $0.expiresAt == nil }) {
            return "the objects of topic \(name) of cluster \(lost.clusterID)"
        }
        let size = Wording.bytes(purge.topics.reduce(0) { $0 + ($1.byteCount ?? 0) })
        return "\(size) of \(Wording.count(purge.topics.count, "deleted topic")) named \(name)"
    }
}
