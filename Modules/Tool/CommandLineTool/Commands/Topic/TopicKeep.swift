// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Ledger
import PortalAPI
import Text

struct TopicKeep: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "keep", abstract: "Gives a topic of the portal infinite retention, in tiered storage.",
        discussion: """
            It shows what that will cost beside the cost on disks, and asks. The brokers' disks then hold the last day, \
            unless the topic has a local retention of its own.

            EXAMPLES:
              myelin topic keep payments.orders --dry-run
              myelin topic keep payments.orders --per-day 5GiB --yes
            """)

    @OptionGroup var topic: PortalTopicArgument

    @Option(help: ArgumentHelp("Bytes a day to estimate the cost with. Default: the recent rate.", valueName: "size"))
    var perDay: SizeArgument?

    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        var change = TopicChange()
        (change.keepForEver, change.expectedBytesPerDay) = (true, perDay.map { Int64($0.byteCount) })
        let check = try await portal.call(topic.call(TopicEndpoints.checkEdit, body: change))
        if let violation = check.violations.first {
            throw Failure("\(topic.name) cannot be kept forever: '\(violation.field)' \(violation.rule)")
        }
        if !confirmation.validateOnly {
            try context.confirm(
                ["This keeps \(topic.name) forever.".printable] + (check.storageCost.map { [$0.summary] } ?? []),
                "Continue?", unless: confirmation.yes)
            try await portal.perform(topic.call(TopicEndpoints.editTopic, body: change))
        }
        let cost = try check.storageCost.map { (value: $0, document: try JSONValue(parsing: $0.json())) }
        try context.show(
            KeepReport(name: topic.name, isChanged: !confirmation.validateOnly, cost: cost), as: common.output)
    }
}

extension StorageCost: Priced {
    var summary: String { summary(size: { Wording.bytes($0) }, money: money.text) }
}

private struct KeepReport: Report {
    let name: String
    let isChanged: Bool
    /// Nil for a compacted topic.
    let cost: (value: StorageCost, document: JSONValue)?

    var document: JSONValue {
        ["name": .string(name), "changed": .boolean(isChanged), "storageCost": cost?.document ?? .null]
    }

    func lines(on terminal: Terminal) -> [String] {
        let outcome = "\(name) \(isChanged ? "is" : "would be") kept forever".printable
        guard let cost = cost?.value else { return [outcome] }
        let table = Table(
            [.text("AFTER"), .number("SIZE"), .number("WITH TIERED STORAGE"), .number("LOCAL DISKS ONLY")],
            cost.items.map {
                [
                    Cell(Wording.count(Int64($0.months), "month")), Cell(Wording.bytes($0.bytes)),
                    cost.cell($0.withStore ?? $0.onDisks), cost.cell($0.onDisks),
                ]
            })
        let basis = "\(cost.basis)" + (cost.observed.map { "; \($0.text)" } ?? "")
        let heading = "storage in \(cost.currency) a month, at \(Wording.bytes(cost.bytesPerDay)) a day (\(basis))"
        return .sections([outcome], [heading] + table.lines(on: terminal))
    }
}
