// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ArgumentParser
import Text
import WireProtocol

struct LinkDelete: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "delete", abstract: "Removes a link, and makes its mirrors ordinary topics.",
        discussion: """
            No topic and no record is deleted. The mirrors take writes from then on and cannot become mirrors again, and \
            no failback can follow. They lack what they would after a failover, and the command lists that. To move \
            clients here, use 'myelin link promote'. At a terminal the command asks. A script needs --yes only if \
            another cluster has taken over the link's topics.

            EXAMPLES:
              myelin link delete east --dry-run
              myelin link delete east
            """, aliases: ["remove"])

    @Argument(help: "The link.", completion: .links)
    var name: String

    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var common: CommonOptions

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        if !confirmation.yes, !confirmation.validateOnly {
            let plan = try await node.client.call(
                Admin.linkDelete,
                .with {
                    $0.name = name
                    $0.validateOnly = true
                })
            let asks = !plan.warnings.isEmpty || context.terminal.isInteractive && !plan.releasedTopics.isEmpty
            let losses = context.terminal.isInteractive ? plan.losses(on: context.terminal) : []
            try context.confirm(
                losses + plan.warnings.map(\.printable) + [
                    "This ends \(mirrors(plan)). They keep their records, and take writes."
                ],
                "Delete link \(name)?", unless: !asks)
        }
        let deletion = try await node.client.call(
            Admin.linkDelete,
            .with {
                $0.name = name
                $0.validateOnly = confirmation.validateOnly
            })
        var text = "\(confirmation.validateOnly ? "would delete" : "deleted") link \(name)"
        if !deletion.releasedTopics.isEmpty {
            text += " and \(confirmation.validateOnly ? "make" : "made") ordinary topics of \(mirrors(deletion))"
        }
        let document: JSONValue = [
            "name": .string(name), "deleted": .boolean(!confirmation.validateOnly),
            "releasedTopics": .strings(deletion.releasedTopics), "warnings": .strings(deletion.warnings),
            "verdict": deletion.verdict.checks.isEmpty ? .null : deletion.verdict.document,
        ]
        let lines = deletion.losses(on: context.terminal) + [text.printable]
        try context.show(
            DeletionReport(document: document.noting(omittedCount: deletion.omittedCount), text: lines),
            as: common.output)
        for warning in deletion.warnings { context.console.tell(warning) }
    }

    private func mirrors(_ deletion: Admin.LinkDeleteResponse) -> String {
        let count = Wording.count(Int64(deletion.releasedTopics.count) + deletion.omittedCount, "mirror")
        return "\(count): \(deletion.releasedTopics.abridged(besides: deletion.omittedCount))"
    }
}

private struct DeletionReport: Report {
    let document: JSONValue
    let text: [String]

    func lines(on terminal: Terminal) -> [String] { text }
}

extension Admin.LinkDeleteResponse {
    fileprivate func losses(on terminal: Terminal) -> [String] {
        verdict.checks.isEmpty ? [] : verdict.lines(on: terminal) + [""]
    }
}

struct LinkForget: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "forget", abstract: "On a source: forgets the copies of a target that is permanently gone.",
        discussion: """
            A source remembers where its topics are mirrored, and an erasure waits for each of those copies. A target \
            whose link still runs announces its copies again. Certificates of erasure and privacy requests name a \
            forgotten copy, and one whose link or topic was deleted, until you pass --deleted. Asks for confirmation; \
            without a terminal it needs --yes.

            EXAMPLES:
              myelin link forget east --dry-run
              myelin link forget east --target 3vQ1XKyeTjWcE0yC7Hq2lA --yes
              myelin link forget east --deleted --topics orders
            """)

    @Argument(help: "The name of the link on that target, as 'myelin link list' shows it here.")
    var name: String

    @Option(
        parsing: .unconditional,
        help: ArgumentHelp("The target's cluster id, if several have a link of the name.", valueName: "id"))
    var target: String?

    @Flag(help: "The mirrors no longer exist, so certificates of erasure need not name them.")
    var deleted = false

    @Option(help: ArgumentHelp("Only the copies of these topics, which may be deleted.", valueName: "a,b"))
    var topics: [CommaList] = []

    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var common: CommonOptions

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        var request = Admin.LinkForgetRequest.with {
            ($0.name, $0.clusterID, $0.validateOnly) = (name, target ?? "", true)
            ($0.areDeleted, $0.topics) = (deleted, topics.items)
        }
        var answer = try await node.client.call(Admin.linkForget, request)
        if !confirmation.validateOnly {
            try context.confirm(
                ["This forgets \(phrase(answer)). Erasures will neither reach them nor wait for them."],
                deleted ? "Are their records destroyed?" : "Is that cluster permanently gone?", unless: confirmation.yes
            )
            request.validateOnly = false
            answer = try await node.client.call(Admin.linkForget, request)
        }
        let document: JSONValue = [
            "copies": .array(answer.copies.map(\.document)), "forgotten": .boolean(!confirmation.validateOnly),
        ]
        let verb = confirmation.validateOnly ? "would forget" : "forgot"
        try context.show(
            Sentence("\(verb) \(phrase(answer))", document.noting(omittedCount: answer.omittedCount)), as: common.output
        )
    }

    private func phrase(_ answer: Admin.LinkForgetResponse) -> String {
        let topics = answer.copies.map(\.topic).abridged(besides: answer.omittedCount)
        return "the copies of \(topics) in \(answer.copies.first?.place ?? "link \(name)")"
    }
}
