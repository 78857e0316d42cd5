// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import PortalAPI
import Text

struct DerivedPause: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "pause", abstract: "Pauses a derived topic, which keeps its position in the input.",
        discussion: """
            EXAMPLES:
              myelin derived pause shop.large-orders
              myelin derived pause shop.large-orders --environment test
            """)

    @OptionGroup var derived: DerivedArgument
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let answer = try await portal.verbatim(derived.call(DerivedEndpoints.pause))
        try context.show(Sentence("paused derived topic \(derived.name)", answer.document), as: common.output)
    }
}

struct DerivedResume: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "resume", abstract: "Resumes a paused derived topic.",
        discussion: """
            EXAMPLES:
              myelin derived resume shop.large-orders
              myelin derived resume shop.large-orders --environment test
            """)

    @OptionGroup var derived: DerivedArgument
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let answer = try await portal.verbatim(derived.call(DerivedEndpoints.resume))
        try context.show(Sentence("resumed derived topic \(derived.name)", answer.document), as: common.output)
        if let cause = answer.cause { context.console.tell(cause) }
    }
}

struct DerivedReplayCommand: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "replay", abstract: "Processes the input again.",
        discussion: """
            An aggregate computes its totals again. Any other query appends its rows to the output.

            EXAMPLES:
              myelin derived replay shop.large-orders
              myelin derived replay shop.large-orders --from 2h --yes
            """)

    @OptionGroup var derived: DerivedArgument

    @Option(help: ArgumentHelp("earliest, an age such as 2h, or a time in UTC.", valueName: "time"))
    var from = "earliest"

    @Option(help: ArgumentHelp("Accept the loss that a refusal has named.", valueName: "name"))
    var acceptLoss: String?

    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let found = try await portal.call(derived.call(DerivedEndpoints.show))
        let consequence =
            found.aggregate == nil
            ? "The records in \(found.topic) stay, so its readers get rows a second time."
            : "The rows of \(found.topic) stand still until the query has caught up, and are then replaced."
        let change = PortalChange(
            verb: ("start", "started"), object: "a replay of \(found.topic) from \(from)",
            consequences: [consequence],
            call: derived.call(DerivedEndpoints.replay, body: DerivedReplay(from: from, acceptLoss: acceptLoss)),
            fields: ["topic": .string(found.topic), "from": .string(from)])
        try await change.perform(confirmation, at: portal, as: common.output, in: context)
    }
}

struct DerivedAcceptLoss: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "accept-loss", abstract: "Lets a query continue without the input that was deleted unread.",
        discussion: """
            'myelin derived show' names the loss. The output never gets the rows of those records.

            EXAMPLES:
              myelin derived accept-loss shop.large-orders records:100:3f9c2a7b
            """)

    @OptionGroup var derived: DerivedArgument

    @Argument(help: "Name of the loss.")
    var loss: String

    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let answer = try await portal.verbatim(
            derived.call(DerivedEndpoints.acceptLoss, body: LossAcceptance(loss: loss)))
        try context.show(
            Sentence("accepted the loss of derived topic \(derived.name)", answer.document), as: common.output)
    }
}

struct DerivedDelete: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "delete", abstract: "Deletes a derived topic's query. Its output and its dead letters stay.",
        discussion: """
            EXAMPLES:
              myelin derived delete shop.large-orders
              myelin derived delete shop.large-orders --yes
            """, aliases: ["remove"])

    @OptionGroup var derived: DerivedArgument
    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let found = try await portal.call(derived.call(DerivedEndpoints.show))
        let change = PortalChange(
            verb: ("delete", "deleted"), object: "the query of \(found.topic)",
            consequences: ["The topics \(found.topic) and \(found.deadLetterTopic) stay, and get no more records."]
                + (found.aggregate == nil
                    ? [] : ["The states of its groups are deleted, so the totals cannot continue."]),
            call: derived.call(DerivedEndpoints.delete), fields: ["topic": .string(found.topic)])
        try await change.perform(confirmation, at: portal, as: common.output, in: context)
    }
}
