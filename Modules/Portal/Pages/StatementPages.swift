// SPDX-License-Identifier: Apache-2.0

internal import Ledger
internal import PortalAPI
internal import Tenancy
internal import Transport
internal import Usage

// The statement of one team, the statements of all teams, and the prices behind them.
extension PortalPages {
    @Sendable func showStatement(_ visit: Visit) async throws -> PageAnswer {
        let (team, month) = (try visit.part("team"), try Month.read(try visit.part("month")))
        let monthly = try await service.statement(of: team, in: month, for: visit.account)
        let (statement, bill) = (monthly.value, monthly.value.bill)
        let money = bill.currency.words
        func panel(_ title: String, _ heading: String, by grouping: Statement.Grouping, rest: String) -> Panel {
            let rows = statement.groups(by: grouping).map {
                [TableView.Cell($0.name.isEmpty ? rest : $0.name), .init(money($0.amount))]
            }
            return Panel(
                title: title, table: TableView([heading, "Amount"], rows: rows, sum: ["Sum", money(bill.sum)]))
        }
        var report = ReportView(
            heading: "Statement of \(bill.payerName), \(Words.month(month))", intro: monthly.tariff.explanation,
            buttons: Self.downloads("tenants/\(team.formEncoded)/statements/\(month)"),
            links: [PageLink("Prices", "/prices")], warnings: monthly.warnings,
            facts: [
                Fact(fact: "Sum", figure: money(bill.sum), meaning: bill.mode.meaning),
                Fact(
                    fact: "Cost centre", figure: bill.costCentre.isEmpty ? "None" : bill.costCentre,
                    meaning: bill.costCentre.isEmpty ? "the team has named none" : "of the team"),
                Fact(
                    fact: "Plan", figure: bill.plan,
                    meaning: bill.hasDefaultPrices ? "built-in prices" : "from the price book"),
            ])
        if try await service.store.read({ try $0.find(Tenant.self, team) }) != nil {
            report.links.insert(PageLink("Costs of \(team)", "/teams/\(team)/costs"), at: 0)
        }
        report.panels =
            bill.isEmpty
            ? [Panel(title: "Nothing was used in this month", text: Self.whoPays)]
            : [
                Panel(title: "By what was used", table: statement.meterTable),
                panel("By application", "Application", by: .application, rest: "Storage, credits and everything else"),
                panel("By topic", "Topic", by: .product, rest: "Minimum and corrections"),
            ]
        return .page(PageView(report, at: .costs))
    }

    func showAllStatements(_ visit: Visit) async throws -> PageAnswer {
        let month = try visit.values.filled("month").map(Month.read) ?? .current
        let monthly = try await service.bills(in: month, for: visit.account)
        let (bills, money) = (monthly.value, monthly.tariff.currency.words)
        let first = try await service.priceBook().books.firstMonth
        let neighbours = [month.advanced(by: -1), month.advanced(by: 1)].filter { first <= $0 && $0 <= .current }
        let sum = money(bills.reduce(0) { $0 + $1.sum })
        func name(ofCentre name: String) -> String { name.isEmpty ? "No cost centre" : name }
        let centres = bills.shares(\.sum, by: \.costCentre).map {
            [TableView.Cell(name(ofCentre: $0.name)), .init(money($0.amount))]
        }
        let teams = bills.sorted { $0.sum > $1.sum }.map {
            [TableView.Cell($0.payerName, note: name(ofCentre: $0.costCentre), href: $0.href), .init(money($0.sum))]
        }
        let report = ReportView(
            heading: "Costs of all teams, \(Words.month(month))", intro: monthly.tariff.explanation,
            buttons: Self.downloads("statements/\(month)"),
            links: neighbours.map { PageLink(Words.month($0), "/costs?month=\($0)") }
                + [PageLink("Idle things", "/idle"), PageLink("Prices", "/prices")],
            warnings: monthly.warnings, facts: [Fact(fact: "Sum", figure: sum, meaning: monthly.tariff.mode.meaning)],
            panels: bills.isEmpty
                ? [Panel(title: "No team has used anything in this month", text: Self.whoPays)]
                : [
                    Panel(
                        title: "By cost centre",
                        table: TableView(["Cost centre", "Amount"], rows: centres, sum: ["Sum", sum])),
                    Panel(title: "By team", table: TableView(["Team", "Amount"], rows: teams, sum: ["Sum", sum])),
                ], hasColumns: true)
        return .page(PageView(report, at: .costs))
    }

    /// The API serves the files, and accepts the browser's session.
    private static func downloads(_ path: String) -> [PageLink] {
        [("Download CSV", "csv"), ("Download FOCUS", "focus")].map {
            PageLink($0, "\(APIServer.prefix)\(path)?format=\($1)")
        }
    }

    @Sendable func showPrices(_ visit: Visit) async throws -> PageAnswer {
        let book = try await service.priceBook()
        let shown = try visit.values.filled("from").map(Month.read)
        let version = book.versions.last { $0.month == shown } ?? book.current
        let versions = book.versions.map {
            PageLink($0.title, "/prices?from=\($0.month)", isCurrent: $0.month == version.month)
        }
        let report = ReportView(
            heading: "Prices",
            intro: "\(version.title)\(version.month == book.current.month ? ", which apply now" : ""). "
                + "A team is on the first plan unless the platform’s administrators have chosen another. "
                + "A GiB is about 1.07 GB.",
            links: versions.count > 1 ? versions : [], panels: version.plans.map { $0.panel(in: book.books.currency) })
        return .page(PageView(report, at: .costs))
    }
}

extension Statement {
    fileprivate var meterTable: TableView? {
        let money = bill.currency.words
        let charges = bill.charges.map {
            [
                TableView.Cell($0.meter.words), .init($0.meter.words(Int64(clamping: $0.quantity))),
                .init(money($0.amount)),
            ]
        }
        let others = lines.filter { $0.item == nil }.map {
            [TableView.Cell($0.description), .init(""), .init(money($0.amount))]
        }
        return TableView(["What", "Quantity", "Amount"], rows: charges + others, sum: ["Sum", "", money(bill.sum)])
    }
}

extension Plan {
    fileprivate func panel(in currency: Currency) -> Panel {
        let rows = rates.flatMap { rate in
            rate.tiers.map { tier in
                [
                    TableView.Cell(
                        rate.meter.words,
                        note: rate.tiers.count > 1 ? "from \(Words.grouped(tier.from)) of the month’s units on" : nil),
                    .init(
                        "\(rate.meter == .reuse ? "−" : "")\(tier.price) \(currency)", note: "per \(rate.unit.words)"),
                ]
            }
        }
        let least = minimum > 0 ? "A month costs at least \(currency.words(minimum)). " : ""
        return Panel(
            title: "Plan \(name)", text: "\(least)What is not listed is free.",
            table: TableView(["What", "Price"], rows: rows))
    }
}

extension PriceVersion {
    fileprivate var title: String { isDefault ? "Built-in prices" : "Prices from \(Words.month(month))" }
}
