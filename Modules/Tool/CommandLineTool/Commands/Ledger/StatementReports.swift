// SPDX-License-Identifier: Apache-2.0

import Ledger
import PortalAPI
import Text
import Usage

extension StatementView: Priced {}

extension StatementView.Line {
    fileprivate var quantityText: String {
        switch unit {
        case "": ""
        case "bytes": Wording.bytes(quantity)
        case "byte-hours": "\(Wording.bytes(quantity))·h"
        case "partition-seconds": "\(Wording.fixed(Double(quantity) / 3600, digits: 4)) h"
        default: Wording.grouped(quantity)
        }
    }
}

struct StatementReport: Report {
    let statement: Verbatim<StatementView>
    /// nil for every line.
    let grouping: StatementShow.Grouping?

    var document: JSONValue { statement.document }

    func lines(on terminal: Terminal) -> [String] {
        let statement = statement.value
        var facts = Facts()
        facts.add("tenant", Cell(statement.tenant))
        facts.add("month", "\(statement.month), \(statement.state), \(statement.mode)")
        if !statement.costCentre.isEmpty { facts.add("cost centre", Cell(statement.costCentre)) }
        facts.add("plan", "\(statement.plan)\(statement.hasDefaultPrices ? ", with the built-in prices" : "")")
        facts.add("sum", Cell(statement.money.text(statement.sum), .bold))
        return .sections(facts.lines(on: terminal), table.section(on: terminal), statement.warnings.asWarnings)
    }

    private var table: Table {
        let statement = statement.value
        if let grouping { return statement.table(of: statement.groups, by: grouping.rawValue.uppercased()) }
        // A topic and its copy have the same name.
        let namesEnvironments = Set(statement.lines.map(\.environment)).subtracting([""]).count > 1
        return Table(
            [
                .text("ITEM"), .text("TOPIC"), .text("APPLICATION"), .number("QUANTITY"),
                .number("\(statement.currency)"),
            ],
            statement.lines.map { line in
                let place = namesEnvironments && !line.topic.isEmpty ? " in \(line.environment)" : ""
                return [
                    Cell(line.description), Cell(line.topic + place), Cell(line.application), Cell(line.quantityText),
                    statement.cell(line.amount),
                ]
            })
    }
}

extension BillView: TableRow, Priced {
    static let columns: [Column] = [.text("MONTH"), .text("STATE"), .text("PLAN"), .number("SUM")]
    var cells: [Cell] { ["\(month)", Cell(state.rawValue), Cell(plan), Cell(money.text(sum))] }
}

extension AllStatements: Tabular, Priced {
    func lines(on terminal: Terminal) -> [String] {
        var facts = Facts()
        facts.add("month", "\(month), \(state), \(mode)")
        facts.add("sum", Cell(money.text(sum), .bold))
        let tenants = Table(
            [.text("TENANT"), .text("COST CENTRE"), .text("PLAN"), .number("\(currency)")],
            tenants.sorted { ($0.costCentre, $0.tenant) < ($1.costCentre, $1.tenant) }.map {
                [Cell($0.tenant), Cell($0.costCentre), Cell($0.plan), cell($0.sum)]
            })
        return .sections(
            facts.lines(on: terminal), table(of: costCentres, by: "COST CENTRE").section(on: terminal),
            tenants.section(on: terminal), warnings.asWarnings)
    }
}

extension TrialBalance: Tabular, Priced {
    func lines(on terminal: Terminal) -> [String] {
        let table = Table(
            [.text("ACCOUNT"), .number("DEBIT"), .number("CREDIT")],
            accounts.map { [Cell($0.account), cell($0.debit), cell($0.credit)] }
                + [[Cell("total", .bold), cell(debit), cell(credit)]])
        return .sections(["\(month), \(state), in \(currency)"], table.lines(on: terminal), warnings.asWarnings)
    }
}

extension Priced {
    fileprivate func table(of shares: [ShareView], by title: String) -> Table {
        Table(
            [.text(title), .number("\(currency)")],
            shares.map { [Cell($0.name.isEmpty ? "(none)" : $0.name), cell($0.amount)] })
    }
}
