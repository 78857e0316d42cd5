// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ArgumentParser
import Text

struct TableForget: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "forget", abstract: "Tells the brokers that the folder of a former table is deleted.",
        discussion: """
            A restore or a failover leaves a table's former folder in the lake, and certificates of erasure name it. \
            Delete that folder with its old versions first, because this command deletes no file. A table that a \
            worker still keeps announces itself again. Asks for confirmation; without a terminal it needs --yes.

            EXAMPLES:
              myelin table forget shop.orders-3f9c2a7b-e0d1-4c55-8a41-07d2b6c19e33
            """)

    @Argument(help: "The table with its uuid, as 'myelin doctor tables' shows it.")
    var name: String

    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var common: CommonOptions

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        var request = Admin.LinkForgetRequest(table: name)
        request.areDeleted = true
        request.validateOnly = true
        let topic = try await node.client.call(Admin.linkForget, request).copies.first?.topic ?? ""
        let table = "table \(name) of topic \(topic)"
        if !confirmation.validateOnly {
            try context.confirm(
                ["This forgets \(table). Erasures will neither wait for it nor name it."], "Is its folder deleted?",
                unless: confirmation.yes)
            request.validateOnly = false
            _ = try await node.client.call(Admin.linkForget, request)
        }
        let document: JSONValue = [
            "name": .string(name), "topic": .string(topic), "forgotten": .boolean(!confirmation.validateOnly),
        ]
        let verb = confirmation.validateOnly ? "would forget" : "forgot"
        try context.show(Sentence("\(verb) \(table)", document), as: common.output)
    }
}
