// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import PortalAPI

struct TopicPromote: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "promote", abstract: "Brings a topic's settings and latest schemas to another environment.",
        discussion: """
            It shows what would change, and asks. Records and access stay where they are.

            EXAMPLES:
              myelin topic promote payments.orders --environment staging --to production --dry-run
              myelin topic promote payments.orders --yes
            """)

    @OptionGroup var topic: PortalTopicArgument

    @Option(
        help: ArgumentHelp(
            "The environment to promote to. Default: the next in the portal's list.", valueName: "name"))
    var to: String?

    @Option(help: "Why a new topic needs an exception, if it breaks a policy there.")
    var reason: String?

    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let wish = PromotionWish(to: to, reason: reason)
        var result = try await portal.verbatim(topic.call(TopicEndpoints.checkPromotion, body: wish))
        if let warning = result.producerWarning { context.console.tell("warning: \(warning)".printable) }
        let obstacle = result.violations.first { !$0.isNegotiable }
        if !confirmation.validateOnly, obstacle == nil, !result.changes.isEmpty {
            let changes = result.changes.map { "\($0.field): \($0.from ?? "-") -> \($0.to)".printable }
            try context.confirm(
                ["This changes \(result.topic) in \(result.to):"] + changes, "Continue?", unless: confirmation.yes)
            result = try await portal.verbatim(topic.call(TopicEndpoints.promote, body: wish))
        }
        try context.show(result, as: common.output)
        if result.maskWarning != nil { context.warnOfRenamings() }
        if let obstacle { throw Failure("the topic cannot be promoted: \(obstacle.field): \(obstacle.rule)") }
    }
}

extension PromotionView: Tabular {
    func lines(on terminal: Terminal) -> [String] {
        guard !changes.isEmpty else { return ["\(topic) in \(to) has everything of \(from) already".printable] }
        let table = Table(
            [.text("WHAT"), .text("BEFORE"), .text("AFTER")],
            changes.map { [Cell($0.field), Cell($0.from ?? "-"), Cell($0.to)] })
        return .sections(
            ["\(topic) from \(from) to \(to)\(creates ? ", where it is new" : "")".printable],
            table.lines(on: terminal),
            violations.filter(\.isNegotiable).map { "needs an exception: \($0.rule)".printable },
            request.map {
                [
                    "request \($0) waits for \(creates ? "the platform's administrators" : "a second person"); promote again for the schemas"
                ]
            }
                ?? [])
    }
}
