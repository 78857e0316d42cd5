// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Ledger
import PortalAPI
import Text
import Usage

struct TopicCostsCommand: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "costs", abstract: "Shows what a topic costs, and what would save cross-zone traffic.",
        discussion: """
            It asks the portal. The savings are estimated from the last seven days.

            EXAMPLES:
              myelin topic costs payments.orders
              myelin topic costs payments.orders --month 2027-11
            """)

    @OptionGroup var topic: PortalTopicArgument

    @Option(help: "\(Month.help) Default: this month.")
    var month: Month?

    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let call = topic.call(UsageEndpoints.topicCosts).adding("month", month.map { "\($0)" })
        let costs = try await portal.verbatim(call)
        try context.show(costs, as: common.output)
    }
}

extension TopicCosts: Priced, Tabular {
    func lines(on terminal: Terminal) -> [String] {
        var facts = Facts()
        facts.add("topic", Cell(topic))
        facts.add("month", "\(month)")
        facts.add("cost", Cell(money.text(sum)))
        if credit < 0 { facts.add("credit", Cell(money.text(-credit))) }
        var byMeter = Table([.text("METER"), .number("\(currency)")])
        for meter in meters { byMeter.add([Cell(meter.name), cell(meter.amount)]) }
        var byUser = Table([.text("APPLICATION"), .text("PAYER"), .number("\(currency)")])
        for user in users {
            let name: String = user.application.isEmpty ? "(none)" : user.application
            byUser.add([Cell(name), Cell(user.payer), cell(user.amount)])
        }
        return .sections(
            facts.lines(on: terminal), byMeter.section(on: terminal), byUser.section(on: terminal),
            savingsLines(on: terminal), warnings.asWarnings)
    }

    private func savingsLines(on terminal: Terminal) -> [String] {
        guard let savings else { return [] }
        var table = Table([.text("SETTING"), .number("TRAFFIC"), .number("SAVES A MONTH"), .text("APPLICATIONS")])
        for item in savings.items {
            let verdict = item.verdict(money: { money.text($0) })
            let names: String = item.applications.joined(separator: ", ")
            table.add([Cell(item.setting), Cell(Wording.bytes(item.bytes)), Cell(verdict), Cell(names)])
        }
        let heading = "avoidable traffic between zones (\(savings.observed.text))"
        let notes: [String] = savings.items.map { "\($0.setting): \($0.summary)".printable }
        return .sections([heading] + table.lines(on: terminal), notes)
    }
}
