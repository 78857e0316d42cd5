// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import CommandLineTool
import PortalAPI
import ReviewsModel
import Text

struct DecisionOptions: ParsableArguments {
    @Argument(help: "The items, as 'review items' shows them.")
    var items: [String]

    @Option(help: "A sentence for the report.")
    var comment: String?

    @OptionGroup var review: ReviewOption

    /// Decides on each item that the portal accepts, and then fails if it has refused any.
    func decide(
        _ decision: ReviewEntry.Decision, at portal: PortalSession, as format: OutputFormat,
        in context: CommandEnvironment
    ) async throws {
        var all = ReviewOutcome()
        for start in stride(from: 0, to: items.count, by: ReviewDecision.itemCountMax) {
            let some = Array(items.dropFirst(start).prefix(ReviewDecision.itemCountMax))
            let body = ReviewDecision(decision, items: some, comment: comment)
            let outcome = try await portal.call(PortalCall(ReviewEndpoints.decide, review.id, body: body))
            all.decided += outcome.decided
            all.refused += outcome.refused
        }
        try context.show(DecisionReport(outcome: all, document: try JSONValue(parsing: all.json())), as: format)
        var failures = Failures()
        for refusal in all.refused { failures.add(Failure("item \(refusal.item) was not decided: \(refusal.reason)")) }
        try failures.throwIfAny()
    }
}

private struct DecisionReport: Report {
    let outcome: ReviewOutcome
    let document: JSONValue

    func lines(on terminal: Terminal) -> [String] {
        var table = Table(ReviewEntry.columns)
        for entry in outcome.decided { table.add(entry.cells) }
        return outcome.decided.isEmpty ? [] : table.lines(on: terminal)
    }
}

struct ReviewKeep: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "keep", abstract: "Confirms that access is still needed. Nobody confirms their own.",
        discussion: """
            EXAMPLES:
              myelin review keep 5d41402abc4b2a76 9e107d9d372bb682 --comment "Monthly closing"
            """)

    @OptionGroup var options: DecisionOptions
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        try await options.decide(.keep, at: portal, as: common.output, in: context)
    }
}

struct ReviewRevoke: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "revoke", abstract: "Ends access: a product's grant after its notice period, all else at once.",
        discussion: """
            EXAMPLES:
              myelin review revoke 5d41402abc4b2a76 --comment "Unused since May" --yes
            """)

    @OptionGroup var options: DecisionOptions
    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        if confirmation.validateOnly || !confirmation.yes {
            let ids = Set(options.items.map { ReviewEntry.id(typed: $0) })
            let chosen = try await portal.list(ReviewEndpoints.items, options.review.id).filter { ids.contains($0.id) }
            if let unknown = ids.subtracting(chosen.map(\.id)).min() {
                throw Failure("there is no item '\(unknown)' that you decide on")
            }
            let names = chosen.map {
                "\($0.kind.rawValue) \($0.holder) (\($0.right), \($0.target); \($0.use.rawValue))"
            }
            guard !confirmation.validateOnly else {
                let document: JSONValue = ["items": .array(chosen.map { .string($0.id) }), "revoked": false]
                return try context.show(
                    Sentence("would revoke \(names.joined(separator: ", "))", document), as: common.output)
            }
            try context.confirm(["This ends \(names.joined(separator: ", "))."], "Continue?", unless: false)
        }
        try await options.decide(.revoke, at: portal, as: common.output, in: context)
    }
}
