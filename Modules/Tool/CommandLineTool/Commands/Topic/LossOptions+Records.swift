// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import Text

extension LossOptions {
    /// Like `requireAcceptance`, and says what is lost where it does not ask. A dry run only says so.
    func pass(_ losses: [Admin.Flaw], isDryRun: Bool, isAgreed: Bool = false, in context: CommandEnvironment) throws {
        if !isDryRun, !isAgreed { try requireAcceptance(of: losses, in: context) }
        for loss in losses where isDryRun || isAgreed || accept.contains(loss.name) {
            context.console.note("\(loss.problem).".printable + (isDryRun ? " This needs --accept \(loss.name)" : ""))
        }
    }

    /// Returns only if each loss of records is accepted: by its name, or by an answer at the terminal.
    /// - SeeAlso: docs/contributing/decisions/0082-nothing-deleted-unasked.md
    func requireAcceptance(of losses: [Admin.Flaw], in context: CommandEnvironment) throws {
        let open = losses.filter { !accept.contains($0.name) }
        guard !open.isEmpty else { return }
        let lines = open.map { "\($0.problem).".printable }
        guard context.terminal.isInteractive else {
            let options = open.map { "--accept \($0.name)" }.joined(separator: " ")
            throw Failure.usage(
                "nothing was done, because records would be lost", advice: lines + ["To delete them, add: \(options)"])
        }
        try context.confirm(lines, "Delete the records?", unless: false)
    }
}

extension ConfigChangeOptions {
    /// Says which records these changes destroy, and returns only if that is accepted or this is a dry run.
    ///
    /// - Parameter topic: The topic that the command names. Only then is `--yes` enough.
    func confirm(
        _ loss: Admin.Flaw?, of topic: String?, _ confirmation: ConfirmationOptions, _ losses: LossOptions,
        on cluster: some ClusterSession, in context: CommandEnvironment
    ) async throws {
        guard var loss else { return }
        if let topic, let fate = try await cluster.describeTopics([topic]).first?.fateOfCopies {
            loss.problem += ". \(fate.dropLast())"
        }
        let isAgreed = topic != nil && confirmation.yes
        try losses.pass([loss], isDryRun: confirmation.validateOnly, isAgreed: isAgreed, in: context)
    }
}
