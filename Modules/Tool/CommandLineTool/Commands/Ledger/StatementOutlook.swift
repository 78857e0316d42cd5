// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Ledger
import PortalAPI
import Text
import Usage

struct StatementOutlook: DescribeCommand {
    static let configuration = CommandConfiguration(
        commandName: "outlook", abstract: "Shows the forecasts and budgets of all tenants, and their reuse.",
        discussion: """
            EXAMPLES:
              myelin statement outlook
            """)
    static let endpoint = LedgerEndpoints.outlook

    @OptionGroup var common: CommonPortalOptions
}

extension OutlookView: Tabular, Priced {
    func lines(on terminal: Terminal) -> [String] {
        var facts = Facts()
        facts.add("month", "\(month)")
        facts.add("forecast", Cell(observed.full(money.text(forecast)), .bold))
        facts.add("tenants with traffic", "\(value.activeTenants) of \(value.tenants)")
        facts.add("links between tenants", "\(value.links)")
        facts.add("read by other tenants", "\(Wording.bytes(value.bytesReused)) of \(Wording.bytes(value.bytesRead))")
        facts.add("SLOs met", "\(value.objectivesMet) of \(value.objectives)")
        let table = Table(
            [.text("TENANT"), .number("SO FAR"), .number("FORECAST"), .number("BUDGET")],
            tenants.map { row -> [Cell] in
                let forecast = row.observed.isTooEarly ? Cell("too early") : cell(row.forecast)
                return [Cell(row.tenant), cell(row.spent), forecast, row.budget.map { cell($0) } ?? "-"]
            })
        return .sections(facts.lines(on: terminal), table.section(on: terminal))
    }
}
