// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ArgumentParser
import Text

struct TransactionAbort: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "abort", abstract: "Aborts ongoing transactions and fences their producers.",
        discussion: """
            Consumers with read_committed continue after it. The producer gets an error and starts again. Asks for \
            confirmation; without a terminal it needs --yes.

            EXAMPLES:
              myelin txn abort billing-1 --dry-run
              myelin txn abort billing-1 --yes
            """)

    @Argument(help: "Transactional ids. No patterns: every one has to be named.")
    var ids: [String]

    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var common: CommonOptions

    func validate() throws {
        if ids.isEmpty { throw ValidationError("Name at least one transactional id") }
    }

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        let plan = try await node.client.abortTransactions(ids, validateOnly: true)
        if confirmation.validateOnly { return try await show(plan, "would abort", node, context) }
        for outcome in plan { try await node.check(outcome, about: .transaction(outcome.transactionalID)) }
        try context.confirm(
            [
                "This aborts the open transaction of \(ids.joined(separator: ", ")) on \(node.address.text): what was "
                    + "written in it is never shown to consumers with read_committed."
            ], "Abort the \(Wording.form(for: ids.count, "transaction"))?", unless: confirmation.yes)
        try await show(try await node.client.abortTransactions(ids), "aborted", node, context)
    }

    private func show(
        _ outcomes: [Admin.TransactionOutcome], _ verb: String, _ node: NodeSession, _ context: CommandEnvironment
    ) async throws {
        let report = OutcomeReport(
            outcomes: outcomes, listName: "transactions", line: { "\(verb) the transaction of \($0.transactionalID)" },
            fields: {
                [
                    .init("transactionalId", .string($0.transactionalID)),
                    .init("aborted", .boolean($0.error == nil && !confirmation.validateOnly)),
                ]
            })
        try await node.show(outcomes, report, as: common.output, in: context) {
            .transaction($0.transactionalID)
        }
    }
}
