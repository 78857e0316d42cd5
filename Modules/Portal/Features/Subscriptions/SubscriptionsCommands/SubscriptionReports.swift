// SPDX-License-Identifier: Apache-2.0

import CommandLineTool
import SubscriptionsModel
import Tenancy
import Text

extension SubscriptionView: TableRow, Tabular {
    static var columns: [Column] {
        [.text("SUBSCRIPTION"), .text("TOPIC"), .text("SERVER"), .text("STATE"), .number("LAG"), .text("CAUSE")]
    }

    var cells: [Cell] {
        [
            Cell(application), Cell(topic), Cell(server), stateCell, Cell(lag.map { "\($0)" } ?? ""),
            Cell(health.cause ?? ""),
        ]
    }

    private var stateCell: Cell { Cell(shownState, health.state == .healthy ? .good : .warning) }

    fileprivate var facts: Facts {
        var facts = Facts()
        facts.add("subscription", Cell(application))
        facts.add("state", stateCell)
        facts.add(given: [
            "cause": health.cause, "remedy": health.remedy, "lag": lag.map { Wording.count($0, "record") },
            "topic": topic, "url": url, "server": url == nil ? server : nil, "region": region, "group": group,
        ])
        return facts
    }

    func lines(on terminal: Terminal) -> [String] { .sections(facts.lines(on: terminal), omissions.asWarnings) }
}

extension SubscriptionSecret: Tabular {
    func lines(on terminal: Terminal) -> [String] {
        var facts = subscription.facts
        facts.add("secret", Cell(secret))
        return .sections(
            facts.lines(on: terminal), ["The receiver checks signatures with the secret, which is shown this once."])
    }
}
