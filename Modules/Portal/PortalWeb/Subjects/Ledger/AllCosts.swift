// SPDX-License-Identifier: Apache-2.0

internal import Ledger
internal import PortalService
internal import Primitives
internal import Tenancy
internal import Text
internal import Usage

/// The bills of all teams in one month, as the parts of a page.
struct AllCosts {
    private let bills: [Bill]
    private let tariff: Tariff
    /// Nil unless the month is the running one.
    private let outlook: Outlook?
    private let forecasts: [String: Outlook.Forecast]
    private let sum: Int64
    /// The entries of the company's list, by the code as the bills spell it.
    private let listed: [String: CostCentre]

    init(_ monthly: Monthly<[Bill]>, _ outlook: Outlook?, _ centres: [CostCentre]) {
        (bills, tariff, self.outlook) = (monthly.value.withUnifiedCostCentres, monthly.tariff, outlook)
        let byID = Dictionary(centres.map { ($0.id, $0) }) { $1 }
        listed = bills.reduce(into: [:]) { $0[$1.costCentre] = byID[CostCentre.id(of: $1.costCentre)] }
        forecasts = Dictionary((outlook?.forecasts ?? []).map { ($0.tenant, $0) }) { $1 }
        sum = bills.clampedSum(\.sum)
    }

    var tiles: Tiles {
        var facts = [
            Fact(fact: outlook == nil ? "Total" : "This month so far", figure: money(sum), meaning: tariff.mode.meaning)
        ]
        if let outlook {
            let budgets = outlook.forecasts.filter { $0.budget != nil }
            let overCount = budgets.count(where: \.isOverBudget)
            let youngCount = Int64(outlook.forecasts.count(where: \.period.isTooEarly))
            facts.append(
                Fact(
                    "Forecast", money(outlook.forecast), during: outlook.forecasts.period,
                    remark: youngCount > 0 ? "too early for \(Wording.count(youngCount, "team"))" : nil))
            // A team that has spent its budget is over it however short the period is.
            let count = "\(overCount) of \(budgets.count)"
            facts.append(
                Fact(
                    fact: "Heading over budget",
                    figure: budgets.isEmpty ? "No budgets" : overCount > 0 ? count : budgets.period.show(count),
                    meaning: budgets.isEmpty ? "each team can set its own" : "teams that have a budget",
                    isWarning: overCount > 0))
        }
        let assigned = bills.filter { !$0.costCentre.isEmpty }.clampedSum(\.sum)
        facts.append(Fact(fact: "Allocated", figure: Words.share(assigned, of: sum), meaning: "has a cost centre"))
        return Tiles(facts)
    }

    var chart: Panel? {
        outlook.map { Panel("Cost by day", chart: Chart(costs: $0.amounts, on: $0.days, in: $0.currency)) }
    }

    var centres: Panel {
        let rows = bills.shares(\.sum, by: \.costCentre).map { share -> [TableView.Cell] in
            let teams = UsagePath.costs.with("month", tariff.month).with("search", name(ofCentre: share.name))
            return [
                .init(name(ofCentre: share.name), href: teams), .init(money(share.amount)),
                .init(
                    Words.share(share.amount, of: sum),
                    drawing: MeterBar(Double(share.amount) / Double(max(1, sum))).html),
            ]
        }
        return Panel(
            title: "By cost centre",
            table: TableView(["Cost centre", "Amount", "Share"], rows: rows, sum: ["Total", money(sum), ""]))
    }

    func teams(_ visit: Visit) -> Panel {
        let query = ListQuery(visit, sortedBy: "-amount")
        let search = CostCentre.id(of: visit.values["search"])
        var found = bills.filter { bill in
            guard !search.isEmpty, !bill.payerName.contains(search) else { return true }
            let names = [bill.costCentre, name(ofCentre: bill.costCentre), listed[bill.costCentre]?.name ?? ""]
            return names.contains { $0.lowercased() == search }
        }
        func sort(by amount: (Bill) -> Int64) {
            let amounts = found.map(amount)
            found = found.indices.sorted { amounts[$0] < amounts[$1] }.map { found[$0] }
        }
        switch query.sortKey {
        case "team": break
        case "forecast": sort { forecasts[$0.tenant]?.amount ?? 0 }
        default: sort(by: \.sum)
        }
        var columns: [TableView.Column] = [.text("Team", sortKey: "team"), .figure("Amount", sortKey: "amount")]
        if outlook != nil { columns += [.figure("Forecast", sortKey: "forecast"), .figure("Budget")] }
        let list = ListView(
            query, columns: columns, rows: query.page(of: query.isDescending ? found.reversed() : found).map(row),
            total: found.count, filters: [.text("search", "Team or cost centre", visit.values)],
            empty: "No team matches.")
        return Panel("By team", [list])
    }

    /// Cells beyond the table's columns are left out.
    private func row(_ bill: Bill) -> [TableView.Cell] {
        let forecast = forecasts[bill.tenant]
        var budget = TableView.Cell("–")
        if let terms = forecast?.budget {
            let isExceeded = terms.level(at: bill.sum) == .exceeded
            budget = .init(
                money(terms.amount), note: isExceeded ? "exceeded" : "\(Words.share(bill.sum, of: terms.amount)) used",
                isWarning: isExceeded)
        }
        return [
            .init(bill.payerName, note: name(ofCentre: bill.costCentre), href: bill.href), .init(money(bill.sum)),
            forecast?.cell(in: tariff.currency) ?? .init("–"), budget,
        ]
    }

    private func money(_ amount: Int64) -> String { tariff.currency.words(amount) }

    private func name(ofCentre code: String) -> String { code.isEmpty ? "No cost centre" : listed[code]?.words ?? code }
}
