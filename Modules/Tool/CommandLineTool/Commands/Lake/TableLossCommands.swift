// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import PortalAPI
import Text

struct TableAcceptLoss: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "accept-loss",
        abstract: "Accepts a table's flaw, or lets a mask delete values that only the table has.",
        discussion: """
            'myelin table describe' shows the loss and its name. A table with an accepted flaw is served as it is. \
            Nothing brings back the values that a mask deletes.

            EXAMPLES:
              myelin table accept-loss shop.orders gap:3f9c2a7b
              myelin table accept-loss shop.orders values:50:3f9c2a7be0d14c55
            """)

    @OptionGroup var topic: PortalTopicArgument

    @Argument(help: "Name of the loss.")
    var loss: String

    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let call = topic.call(LakeEndpoints.acceptLoss, body: LossAcceptance(loss: loss))
        try context.show(try await portal.verbatim(call), as: common.output)
    }
}

struct TableWithdrawMasks: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "withdraw-masks", abstract: "Frees a table from masks that it has learned from schemas.",
        discussion: """
            The table keeps these fields, and all its readers see them. It needs a platform administrator.

            EXAMPLES:
              myelin table withdraw-masks shop.payments discount
            """)

    @OptionGroup var topic: PortalTopicArgument

    @Argument(help: "Learned masks, as the table or its notice names them.")
    var masks: [String]

    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let call = topic.call(LakeEndpoints.withdrawMasks, body: MaskWithdrawal(masks: masks))
        try context.show(try await portal.verbatim(call), as: common.output)
    }
}

extension LakeTableView {
    func flawLines(on terminal: Terminal) -> [String] {
        let rows = (flaws ?? []).map { [Cell($0.name), Cell($0.isAccepted ? "accepted" : "open"), Cell($0.problem)] }
        return Table([.text("FLAW"), .text("STATE"), .text("PROBLEM")], rows).section(on: terminal)
    }

    func lossLines(on terminal: Terminal) -> [String] {
        guard let loss else { return [] }
        let columns = Table(
            [.text("WOULD LOSE VALUES"), .number("ROWS")], loss.columns.map { [Cell($0.name), Cell(count: $0.rows)] })
        let place = "--environment \(environment)"
        var facts = Facts()
        facts.add("to delete them", Cell("myelin table accept-loss \(topic) \(loss.name) \(place)"))
        facts.add("to keep them", "remove or narrow the topic's new mask")
        if !loss.learnedMasks.isEmpty {
            facts.add("learned masks", Cell(loss.learnedMasks.joined(separator: ", ")))
            facts.add("to withdraw one", Cell("myelin table withdraw-masks \(topic) MASK \(place)"))
        }
        return .sections(columns.section(on: terminal), facts.lines(on: terminal))
    }
}
